import { NO_ITEMS } from '../../base/index.ts';
import { type Entry, EntryKind, type Index } from '../../raft/index.ts';
import { decodeRemoteHead, type RemoteHead } from '../remote-head.ts';
import type { Offset } from '../types.ts';

/** The newest committed head, and the entry that it comes from. */
export interface RemoteImage {
  readonly index: Index;
  readonly head: RemoteHead;
  /** The largest `beginAt` of all heads so far; 0 if none had one. */
  readonly beginAt: Offset;
}

/** The heads in the entries of a log: the newest committed one counts. */
export class RemoteRecord {
  #committed: RemoteImage | undefined;
  /** Oldest first. */
  #pending: readonly RemoteImage[] = NO_ITEMS;

  get head(): RemoteHead | undefined {
    return this.#committed?.head;
  }

  /** Where the log itself begins, if it continues another one; else 0. */
  get beginAt(): Offset {
    return this.#committed?.beginAt ?? 0;
  }

  /** The same object until another head is committed. */
  get image(): RemoteImage | undefined {
    return this.#committed;
  }

  load(image: RemoteImage | undefined): void {
    this.#committed = image;
    this.#pending = NO_ITEMS;
  }

  append({ index, kind, data }: Entry): void {
    if (kind !== EntryKind.Remote || index <= (this.#committed?.index ?? 0)) return;
    const head = decodeRemoteHead(data);
    const before = this.#pending.at(-1)?.beginAt ?? this.beginAt;
    this.#pending = [...this.#pending, { index, head, beginAt: Math.max(before, head.beginAt ?? 0) }];
  }

  truncateFrom(index: Index): void {
    if (this.#pending.length > 0) this.#pending = this.#pending.filter((each) => each.index < index);
  }

  /** Returns whether another head counts from now on. */
  commitTo(index: Index): boolean {
    if (this.#pending.length === 0 || this.#pending[0]!.index > index) return false;
    this.#committed = this.#pending.findLast((each) => each.index <= index)!;
    this.#pending = this.#pending.filter((each) => each.index > index);
    return true;
  }
}
