import type { Writable } from 'node:stream';

/** Records are written together up to this many bytes. */
const PIECE_BYTES = 64 * 1024;

/** Writes to standard output, or a stream like it, and waits for each write to complete. */
export class Printer {
  readonly #output: Writable;
  #isOpen = true;

  constructor(output: Writable) {
    this.#output = output;
  }

  /** False once the reader has closed the pipe, as `head` does. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Writes in order, and waits when the reader is slower. Resolves with false when the reader is gone. */
  async print(texts: Iterable<Buffer>): Promise<boolean> {
    let piece: Buffer[] = [];
    let bytes = 0;
    for (const text of texts) {
      piece.push(text);
      bytes += text.length;
      if (bytes < PIECE_BYTES) continue;
      if (!(await this.#write(Buffer.concat(piece)))) return false;
      piece = [];
      bytes = 0;
    }
    return piece.length === 0 || (await this.#write(Buffer.concat(piece)));
  }

  async #write(bytes: Buffer): Promise<boolean> {
    const error = await new Promise<Error | null | undefined>((resolve) => this.#output.write(bytes, resolve));
    if (error == null) return true;
    this.#isOpen = false;
    if ((error as NodeJS.ErrnoException).code === 'EPIPE') return false;
    throw error;
  }
}
