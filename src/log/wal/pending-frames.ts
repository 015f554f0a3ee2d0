import { FRAME_BYTES, type Frame, FrameType } from './wal-format.ts';
import type { WalItem } from './wal-item.ts';

/** Limits the size of a write, so that an acknowledgement waits no more than a few milliseconds for it. */
export const COMMIT_BYTES_MAX = 4 << 20;

export function frameBytes({ payload }: Frame): number {
  return FRAME_BYTES + (payload === undefined ? 0 : payload.length);
}

/** The frames that wait for a commit of the write-ahead log, in order. */
export class PendingFrames {
  count = 0;
  bytes = 0;
  /** Keeps its length, since a list that grows anew for each commit allocates three places for each frame. */
  readonly #items: (WalItem | undefined)[] = [];

  push(item: WalItem): void {
    this.#items[this.count++] = item;
    this.bytes += frameBytes(item);
  }

  /** Removes the frames of the next commit. */
  takeCommit(framesMax: number): WalItem[] {
    if (this.bytes <= COMMIT_BYTES_MAX && this.count <= framesMax) return this.takeAll();
    const items = this.#items as WalItem[];
    let bytes = 0;
    let count = 0;
    while (count < this.count && count < framesMax) {
      const next = frameBytes(items[count]!);
      if (count > 0 && bytes + next > COMMIT_BYTES_MAX) break;
      bytes += next;
      count++;
    }
    if (this.#mustStayTogether(count)) bytes += count > 1 ? -frameBytes(items[--count]!) : frameBytes(items[count++]!);
    return this.#take(count, bytes);
  }

  takeAll(): WalItem[] {
    return this.#take(this.count, this.bytes);
  }

  #take(count: number, bytes: number): WalItem[] {
    const items = this.#items;
    const taken = items.slice(0, count) as WalItem[];
    const left = this.count - count;
    for (let at = 0; at < this.count; at++) items[at] = at < left ? items[count + at] : undefined;
    this.count = left;
    this.bytes -= bytes;
    return taken;
  }

  /**
   * Whether the frame at `count` must be in the same commit as the one before it. The commit index of a hard state can
   * refer to the entries that follow it. Without the first of them, which truncates the log, it would seem to refer to
   * the entries that they replace.
   */
  #mustStayTogether(count: number): boolean {
    return this.#items[count - 1]?.type === FrameType.HardState && this.#items[count]?.type === FrameType.Entry;
  }
}
