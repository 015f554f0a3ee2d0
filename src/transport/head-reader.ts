import { WireError } from './wire.ts';

/** `finish` releases views of larger memory. Buffers of network reads are about this size. */
const KEPT_BYTES_MAX = 256 * 1024;
const NONE = new DataView(new ArrayBuffer(0));

/**
 * Reads the head of a frame. Every read is checked against the end of the head and throws {@link WireError} beyond it.
 */
export class HeadReader {
  #frame: Buffer = Buffer.alloc(0);
  #view: DataView = NONE;
  /** Position of the frame in `#view`. */
  #offset = 0;
  #at = 0;
  #end = 0;

  /** Starts reading at `start`; `end` is exclusive. */
  begin(frame: Buffer, start: number, end: number): void {
    const view = this.#view;
    // Consecutive frames in the same memory share its view.
    if (view.buffer !== frame.buffer) this.#view = new DataView(frame.buffer);
    this.#frame = frame;
    this.#offset = frame.byteOffset;
    this.#at = start;
    this.#end = end;
  }

  /** Releases the reference to the frame. */
  finish(): void {
    this.#frame = EMPTY;
    if (this.#view.byteLength > KEPT_BYTES_MAX) this.#view = NONE;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  byte(): number {
    return this.#frame[this.#take(1)]!;
  }

  flag(): boolean {
    const value = this.byte();
    if (value > 1) throw new WireError('protocol', `a boolean is ${value}`);
    return value === 1;
  }

  count(): number {
    return this.#view.getUint32(this.#offset + this.#take(4), true);
  }

  /** Reads the length of a list whose elements have at least `sizeBytesMin` each. */
  length(sizeBytesMin: number): number {
    const length = this.count();
    if (length * sizeBytesMin > this.remaining)
      throw new WireError('protocol', `${length} things do not fit the frame`);
    return length;
  }

  /** Reads an index, term or id: an integer from 0 to 2^53 - 1. */
  number(): number {
    const value = this.#view.getFloat64(this.#offset + this.#take(8), true);
    if (!Number.isSafeInteger(value) || value < 0)
      throw new WireError('protocol', `${value} is not a number of Raft's`);
    // Without `trunc`, V8 would store the number as a double, and from then on the same field of all such objects.
    return Math.trunc(value);
  }

  uuid(): string {
    const at = this.#take(16);
    return this.#frame.toString('base64url', at, at + 16);
  }

  /** Returns a view of the frame, not a copy. */
  bytes(length: number): Buffer {
    const at = this.#take(length);
    return this.#frame.subarray(at, at + length);
  }

  /** Reads `length` bytes, and returns whether `other` begins with them. */
  matches(other: Buffer, length: number): boolean {
    const frame = this.#frame;
    const from = this.#take(length);
    for (let at = 0; at < length; at++) if (frame[from + at] !== other[at]) return false;
    return true;
  }

  text(length: number): string {
    const at = this.#take(length);
    return this.#frame.toString('utf8', at, at + length);
  }

  #take(sizeBytes: number): number {
    const at = this.#at;
    if (at + sizeBytes > this.#end) throw new WireError('protocol', 'a head ends too early');
    this.#at = at + sizeBytes;
    return at;
  }
}

const EMPTY = Buffer.alloc(0);
