import { assert, type BufferPool, SharedCopies } from '../../base/index.ts';

/** A connection that waits for request memory. */
export interface StalledReader {
  resumeReading(): void;
}

const SLAB_BYTES = 64 * 1024;

/**
 * The memory of all requests of a node: a counter with a limit, and the slabs for small frames.
 *
 * The limit may be exceeded by one read for each connection: a connection that finds it exceeded after a read stops
 * reading until memory is released.
 */
export class RequestMemory {
  /** Pool for large frames. Those of Produce requests return to it when the log no longer needs them. */
  readonly frames: BufferPool;
  /** For complete frames that are large, or of Produce requests. The log keeps their batches where they are. */
  readonly copies: SharedCopies;
  /** Counts how often a stalled connection was read again. */
  resumptions = 0;

  #bytesMax: number;
  /** Memory of incomplete frames. */
  #assemblingBytes = 0;
  /** Memory of complete requests, until their responses are sent. */
  #requestBytes = 0;
  #stalled = new Set<StalledReader>();
  /** For other requests. Handlers may keep parts of them, so a slab is left to the garbage collector. */
  #slab = Buffer.alloc(0);
  #slabUsed = 0;

  constructor(bytesMax: number, frames: BufferPool) {
    this.#bytesMax = bytesMax;
    this.frames = frames;
    this.copies = new SharedCopies(frames);
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  set bytesMax(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#wake();
  }

  get usedBytes(): number {
    return this.#assemblingBytes + this.#requestBytes;
  }

  get exhausted(): boolean {
    return this.usedBytes >= this.#bytesMax;
  }

  /** Copies a complete frame that is too small for the pool out of a buffer that will be reused for the next read. */
  copyFrame(source: Buffer, start: number, end: number): Buffer {
    const sizeBytes = end - start;
    if (this.#slabUsed + sizeBytes > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
      this.#slabUsed = 0;
    }
    const frame = this.#slab.subarray(this.#slabUsed, this.#slabUsed + sizeBytes);
    this.#slabUsed += sizeBytes;
    source.copy(frame, 0, start, end);
    return frame;
  }

  claimAssembling(sizeBytes: number): void {
    this.#assemblingBytes += sizeBytes;
  }

  releaseAssembling(sizeBytes: number): void {
    this.#assemblingBytes -= sizeBytes;
    assert(this.#assemblingBytes >= 0, 'the memory of incomplete requests is released once');
    if (this.#stalled.size > 0) this.#wake();
  }

  claimRequest(sizeBytes: number): void {
    this.#requestBytes += sizeBytes;
  }

  releaseRequest(sizeBytes: number): void {
    this.#requestBytes -= sizeBytes;
    assert(this.#requestBytes >= 0, 'the memory of a request is released once');
    if (this.#stalled.size > 0) this.#wake();
  }

  /** Calls `resumeReading` of the reader when there is room again. */
  stall(reader: StalledReader): void {
    this.#stalled.add(reader);
  }

  forget(reader: StalledReader): void {
    this.#stalled.delete(reader);
  }

  #wake(): void {
    for (const reader of this.#stalled) {
      if (this.exhausted) return;
      this.#stalled.delete(reader);
      this.resumptions++;
      reader.resumeReading();
    }
  }
}
