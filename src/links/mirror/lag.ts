const MARKS_MAX = 32;

/** Tracks the last time at which a mirror had all records of its source. */
export class Lag {
  completeMs: number;
  /** Source end offsets that the mirror has not reached, each with the last time it was seen; ascending. */
  #marks: { readonly endOffset: number; seenMs: number }[] = [];

  constructor(completeMs: number) {
    this.completeMs = completeMs;
  }

  observe(copiedTo: number, sourceEndOffset: number, seenMs: number): void {
    const last = this.#marks.at(-1);
    if (last?.endOffset === sourceEndOffset) last.seenMs = seenMs;
    else this.#marks.push({ endOffset: sourceEndOffset, seenMs });
    while (this.#marks.length > 0 && this.#marks[0]!.endOffset <= copiedTo)
      this.completeMs = this.#marks.shift()!.seenMs;
    if (this.#marks.length > MARKS_MAX) this.#marks = this.#marks.filter((_, at) => at % 2 === 0);
  }
}
