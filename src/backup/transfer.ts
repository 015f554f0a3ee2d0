/** Progress of a backup or restore, counted in offsets, since sizes are not known in advance. */
export class Transfer {
  #totalOffsets = 0;
  #doneOffsets = 0;
  #bytes = 0;

  get totalOffsets(): number {
    return this.#totalOffsets;
  }
  get doneOffsets(): number {
    return this.#doneOffsets;
  }
  get bytes(): number {
    return this.#bytes;
  }

  expect(offsets: number): void {
    this.#totalOffsets += offsets;
  }

  /** Removes from the total the offsets that an earlier run has transferred. */
  skip(offsets: number): void {
    this.#totalOffsets -= offsets;
  }

  add(offsets: number, bytes: number): void {
    this.#doneOffsets += offsets;
    this.#bytes += bytes;
  }
}
