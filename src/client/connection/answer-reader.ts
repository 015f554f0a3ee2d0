/** Maximum response size. Data of another protocol usually reads as a larger size. */
const ANSWER_BYTES_MAX = 256 * 1024 * 1024;
const SIZE_BYTES = 4;
const CORRELATION_ID_BYTES = 4;

/**
 * Splits the bytes of a connection into responses. Keeps no reference to a chunk, so the socket can reuse its buffer.
 */
export class AnswerReader {
  readonly #size = Buffer.alloc(SIZE_BYTES);
  readonly #onAnswer: (answer: Buffer) => void;
  /** The buffer being filled: the size prefix or the response. */
  #target: Buffer = this.#size;
  #filled = 0;

  constructor(onAnswer: (answer: Buffer) => void) {
    this.#onAnswer = onAnswer;
  }

  /** Returns false if the bytes are not in the Kafka protocol. */
  add(chunk: Buffer): boolean {
    for (let at = 0; at < chunk.length;) {
      const target = this.#target;
      const count = chunk.copy(target, this.#filled, at);
      at += count;
      this.#filled += count;
      if (this.#filled < target.length) break;
      if (target === this.#size) {
        const sizeBytes = target.readInt32BE(0);
        if (sizeBytes < CORRELATION_ID_BYTES || sizeBytes > ANSWER_BYTES_MAX) return false;
        this.#target = Buffer.allocUnsafe(sizeBytes);
      } else {
        this.#target = this.#size;
        this.#onAnswer(target);
      }
      this.#filled = 0;
    }
    return true;
  }
}
