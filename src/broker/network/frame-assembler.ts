import { SharedBuffer } from '../../base/index.ts';
import { ApiKey } from '../../protocol/index.ts';
import { InvalidRequest } from '../requests/invalid-request.ts';
import type { RequestMemory } from './request-memory.ts';

/**
 * Receives each frame without its size prefix, and owns it. `memory`, which contains it, may be released when the receiver
 * no longer refers to the frame.
 */
type OnFrame = (frame: Buffer, memory: SharedBuffer | undefined) => void;

const SIZE_BYTES = 4;
/**
 * A frame up to this size gets its whole buffer at once while the node has plenty of memory: untouched pages cost
 * nothing.
 */
const WHOLE_FRAME_BYTES_MAX = 2 * 1024 * 1024;
const FIRST_PIECE_BYTES = 16 * 1024;
/** Growing fourfold copies at most a third of the bytes a second time. */
const GROWTH = 4;
/** If at least this much of a frame is missing, it is read directly into the frame, without a copy. */
const DIRECT_READ_BYTES_MIN = 16 * 1024;

/**
 * Splits the bytes of one connection into frames (`int32 size` and that many bytes), each in a contiguous buffer of its
 * own.
 *
 * A frame that arrives within one read is copied once; the rest of a large one is read from the socket directly into
 * its buffer ({@link target}). The announced size is checked before anything is allocated, and memory for a large frame
 * is claimed only as its bytes arrive, so that a thousand incomplete requests which announce 100 MB hold next to
 * nothing.
 */
export class FrameAssembler {
  readonly #memory: RequestMemory;
  readonly #frameBytesMin: () => number;
  readonly #frameBytesMax: () => number;
  readonly #onFrame: OnFrame;
  /** Collects a size prefix that is split over two reads. */
  readonly #size = Buffer.alloc(SIZE_BYTES);
  #sizeFilled = 0;
  /** The used part of #pooled. */
  #frame: Buffer | undefined;
  #pooled: Buffer | undefined;
  #frameBytes = 0;
  #filled = 0;
  #target: Buffer | undefined;

  constructor(memory: RequestMemory, frameBytesMin: () => number, frameBytesMax: () => number, onFrame: OnFrame) {
    this.#memory = memory;
    this.#frameBytesMin = frameBytesMin;
    this.#frameBytesMax = frameBytesMax;
    this.#onFrame = onFrame;
  }

  /** Memory of the incomplete frame. */
  get heldBytes(): number {
    return this.#frame?.length ?? 0;
  }

  /** Buffer for the next read, in place of the shared one. Undefined if no large frame is incomplete. */
  target(): Buffer | undefined {
    const frame = this.#frame;
    if (frame === undefined || this.#frameBytes - this.#filled < DIRECT_READ_BYTES_MIN) {
      this.#target = undefined;
      return undefined;
    }
    if (this.#filled === frame.length) this.#grow(frame);
    this.#target = this.#frame!.subarray(this.#filled);
    return this.#target;
  }

  /**
   * Processes `length` bytes from the start of `chunk`, which may be the {@link target}. Throws {@link InvalidRequest}.
   */
  accept(chunk: Buffer, length: number): void {
    if (this.#target !== undefined && chunk === this.#target) {
      this.#filled += length;
      this.#finish();
      return;
    }
    let position = 0;
    while (position < length) {
      if (this.#frame !== undefined) position = this.#fill(chunk, position, length);
      else if (this.#sizeFilled > 0 || length - position < SIZE_BYTES)
        position = this.#collectSize(chunk, position, length);
      else {
        const sizeBytes = chunk.readInt32BE(position);
        this.#check(sizeBytes);
        const start = position + SIZE_BYTES;
        const end = start + sizeBytes;
        if (end <= length) {
          position = end;
          this.#copy(chunk, start, end);
        } else {
          this.#begin(sizeBytes, length - start);
          position = start;
        }
      }
    }
  }

  /** Releases the memory of the incomplete frame; `accept` must not be called afterwards. */
  discard(): void {
    if (this.#frame === undefined) return;
    this.#memory.releaseAssembling(this.#frame.length);
    // Not released to the pool: a read into it may be in progress.
    this.#frame = undefined;
    this.#pooled = undefined;
    this.#target = undefined;
  }

  #copy(chunk: Buffer, start: number, end: number): void {
    const sizeBytes = end - start;
    const isProduce = sizeBytes >= 2 && chunk.readInt16BE(start) === ApiKey.Produce;
    const { frames, copies } = this.#memory;
    if (!isProduce && !frames.holds(sizeBytes)) {
      this.#onFrame(this.#memory.copyFrame(chunk, start, end), undefined);
      return;
    }
    const memory = copies.copy(chunk, start, end);
    this.#onFrame(memory.bytes.subarray(copies.at, copies.at + sizeBytes), memory);
  }

  #check(sizeBytes: number): void {
    if (sizeBytes < this.#frameBytesMin() || sizeBytes > this.#frameBytesMax()) {
      throw new InvalidRequest(
        `a request announces ${sizeBytes} bytes; allowed are ${this.#frameBytesMin()} to ${this.#frameBytesMax()} (socket.request.max.bytes)`,
      );
    }
  }

  #collectSize(chunk: Buffer, position: number, length: number): number {
    let next = position;
    while (this.#sizeFilled < SIZE_BYTES && next < length) this.#size[this.#sizeFilled++] = chunk[next++]!;
    if (this.#sizeFilled === SIZE_BYTES) {
      this.#sizeFilled = 0;
      const sizeBytes = this.#size.readInt32BE(0);
      this.#check(sizeBytes);
      this.#begin(sizeBytes, length - next);
    }
    return next;
  }

  #begin(sizeBytes: number, arrivedBytes: number): void {
    const plenty = sizeBytes <= WHOLE_FRAME_BYTES_MAX && this.#memory.usedBytes + sizeBytes < this.#memory.bytesMax / 4;
    const capacity = plenty ? sizeBytes : Math.min(sizeBytes, Math.max(FIRST_PIECE_BYTES, arrivedBytes * GROWTH));
    this.#pooled = this.#memory.frames.acquire(capacity);
    this.#frame = this.#pooled.subarray(0, capacity);
    this.#memory.claimAssembling(capacity);
    this.#frameBytes = sizeBytes;
    this.#filled = 0;
  }

  #fill(chunk: Buffer, position: number, length: number): number {
    let frame = this.#frame!;
    const take = Math.min(length - position, this.#frameBytes - this.#filled);
    while (this.#filled + take > frame.length) frame = this.#grow(frame);
    chunk.copy(frame, this.#filled, position, position + take);
    this.#filled += take;
    this.#finish();
    return position + take;
  }

  #grow(frame: Buffer): Buffer {
    const capacity = Math.min(this.#frameBytes, frame.length * GROWTH);
    const { frames } = this.#memory;
    const larger = frames.acquire(capacity);
    frame.copy(larger, 0, 0, this.#filled);
    this.#memory.claimAssembling(capacity - frame.length);
    frames.release(this.#pooled!);
    this.#pooled = larger;
    this.#frame = larger.subarray(0, capacity);
    return this.#frame;
  }

  #finish(): void {
    if (this.#filled < this.#frameBytes) return;
    const frame = this.#frame!;
    const memory = new SharedBuffer(this.#pooled!, this.#memory.frames);
    this.#frame = undefined;
    this.#pooled = undefined;
    this.#target = undefined;
    this.#memory.releaseAssembling(frame.length);
    this.#onFrame(frame, memory);
  }
}
