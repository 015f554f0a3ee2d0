/** A result that holds memory until it is released. */
interface Held {
  release(): void;
}

/** Runs reads of segments whose files compaction and snapshots may replace at any time. */
export class StableReads {
  #replacements = 0;
  #renaming: Promise<void> | undefined;

  /** How often segments were replaced or removed since the start. */
  get replacements(): number {
    return this.#replacements;
  }

  /** Called when segments were replaced or removed. */
  replaced(): void {
    this.#replacements++;
  }

  /** Resolves when no files are being renamed. */
  async renamed(): Promise<void> {
    await this.#renaming?.catch(() => undefined);
  }

  /** Runs `rename`, which renames segment files. Reads that fail meanwhile are repeated afterwards. */
  async whileRenaming(rename: () => Promise<void>): Promise<void> {
    this.#renaming = rename();
    try {
      await this.#renaming;
    } finally {
      this.#renaming = undefined;
      this.#replacements++;
    }
  }

  /**
   * Returns the result of `read`. Repeats it if segments were replaced meanwhile, since it may have read the new file
   * with the index of the old one.
   */
  async run<T>(read: () => Promise<T>): Promise<T> {
    for (;;) {
      const before = this.#replacements;
      try {
        const result = await read();
        if (before === this.#replacements) return result;
        if (isHeld(result)) result.release();
      } catch (error) {
        if (this.#renaming !== undefined) await this.#renaming;
        if (before === this.#replacements) throw error;
      }
    }
  }
}

export function isHeld(result: unknown): result is Held {
  return typeof result === 'object' && result !== null && 'release' in result;
}
