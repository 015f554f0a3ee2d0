import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** The outcome of a check that has run to its end. */
export interface Verdict {
  readonly isPassed: boolean;
  /** Undefined if the files differed from their commit. */
  readonly commit: string | undefined;
  readonly seed: number;
  readonly atMs: number;
  readonly seconds: number;
  /** Its lines with `WIDENED` or `REPEATED`. */
  readonly notes: string;
}

/** A file with the last verdict of each check. */
export class Records {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  /** By the name of the check. */
  read(): Readonly<Partial<Record<string, Verdict>>> {
    return existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, 'utf8')) : {};
  }

  clear(): void {
    this.#write({});
  }

  add(name: string, verdict: Verdict): void {
    this.#write({ ...this.read(), [name]: verdict });
  }

  #write(verdicts: object): void {
    const draft = `${this.#file}.${process.pid}`;
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(draft, `${JSON.stringify(verdicts, null, 2)}\n`);
    renameSync(draft, this.#file);
  }
}
