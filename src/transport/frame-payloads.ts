import type { Entry } from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';

/**
 * Payloads of up to this size are copied. That costs less than a buffer of their own in the write, and a slow peer does
 * not keep the requests in memory of which they are a small part.
 */
const COPIED_BYTES_MAX = 64 * 1024;
const CHUNK_BYTES = 256 * 1024;
/**
 * Larger payloads are split. The network reports progress by piece, so with larger ones a slow peer would look dead.
 */
const PIECE_BYTES_MAX = 1024 * 1024;
const EMPTY = Buffer.alloc(0);

/** One buffer of the data to write. */
export interface Piece {
  readonly bytes: Buffer;
  /** Called once the bytes are no longer needed. */
  readonly done: (() => void) | undefined;
}

/** Whether the transport reads the bytes of an entry after `send` has returned. */
export function readsLater({ data }: Entry): boolean {
  return data.length > COPIED_BYTES_MAX;
}

/** Collects the payloads of the open frame, which follow its head when that is complete. */
export class FramePayloads {
  sizeBytes = 0;
  readonly #pool: FrameMemory;
  #pieces: Piece[] = [];
  /** Copies fill it up to #at; those from #pieceAt on are not part of a piece yet. */
  #chunk: Buffer = EMPTY;
  #at = 0;
  #pieceAt = 0;

  constructor(pool: FrameMemory) {
    this.#pool = pool;
  }

  add(data: Buffer): void {
    this.sizeBytes += data.length;
    if (data.length <= COPIED_BYTES_MAX) {
      if (this.#at + data.length > this.#chunk.length) this.#renew(data.length);
      this.#chunk.set(data, this.#at);
      this.#at += data.length;
      return;
    }
    this.#cut();
    for (let at = 0; at < data.length; at += PIECE_BYTES_MAX)
      this.#pieces.push({ bytes: data.subarray(at, at + PIECE_BYTES_MAX), done: undefined });
  }

  /** Calls `done` once everything up to here is no longer needed. */
  notify(done: (() => void) | undefined): void {
    if (done === undefined) return;
    this.#cut();
    this.#pieces.push({ bytes: EMPTY, done });
  }

  /** Ends the frame by copying its payloads to `target`. Returns false, and does nothing, if they are in several pieces. */
  moveTo(target: Buffer, at: number): boolean {
    if (this.#pieces.length > 0) return false;
    if (this.sizeBytes > 0) this.#chunk.copy(target, at, this.#pieceAt, this.#at);
    this.#at = this.#pieceAt;
    this.sizeBytes = 0;
    return true;
  }

  /** Ends the frame by adding its payloads to `pieces`. */
  takeInto(pieces: Piece[]): void {
    this.#cut();
    for (const piece of this.#pieces) pieces.push(piece);
    this.#pieces = [];
    this.sizeBytes = 0;
  }

  #cut(): void {
    if (this.#at === this.#pieceAt) return;
    this.#pieces.push({ bytes: this.#chunk.subarray(this.#pieceAt, this.#at), done: undefined });
    this.#pieceAt = this.#at;
  }

  /** Chunks double up to `CHUNK_BYTES`, since most connections carry few payloads. */
  #renew(neededBytes: number): void {
    const full = this.#chunk;
    if (full !== EMPTY) this.notify(() => this.#pool.release(full));
    this.#chunk = this.#pool.acquire(Math.min(CHUNK_BYTES, 2 * Math.max(neededBytes, full.length, 2048)));
    this.#at = 0;
    this.#pieceAt = 0;
  }
}
