import { backoffMs } from '../../base/index.ts';
import type { SearchablePartition } from '../api/index.ts';
import { epochAt, type LogSource, logRecords, restOf } from '../store/index.ts';
import { ServiceError } from './embedding-service.ts';
import { covering, type NamedFile } from './file-names.ts';
import { newVectors, type Recipe } from './new-vectors.ts';
import type { TextBatches } from './text-batches.ts';
import type { VectorRows } from './vector-file.ts';
import type { VectorFolder } from './vector-folder.ts';

const [PAUSE_MS, PAUSE_MS_MAX] = [1_000, 15_000];
/** Failed records are tried again after this time, which doubles with each round: a schema may have arrived late. */
const [RETRY_MS, RETRY_MS_MAX] = [60_000, 86_400_000];

/** Makes the vectors of a partition that this node leads. One step at a time. */
export class PartitionMaker {
  /** Of the last step. */
  error: Error | undefined;
  /** When the last step ended, plus the pause after an error; infinite during a step. */
  readyMs = 0;
  readonly #folder: VectorFolder;
  readonly #log: LogSource;
  readonly #batches: TextBatches;
  #failures = 0;
  /** Vectors that were paid for, and could not be written. */
  #unwritten: { readonly file: Omit<NamedFile, 'name'>; readonly rows: VectorRows } | undefined;
  /** The current round through the failed records: when it begins, and the offset that it has reached. */
  #retry: { readonly round: number; readonly atMs: number; from: number } | undefined;

  constructor(folder: VectorFolder, log: LogSource, batches: TextBatches) {
    this.#folder = folder;
    this.#log = log;
    this.#batches = batches;
  }

  /** The next step, or undefined if there is nothing to do. `files`: all that exist, which this node must have. */
  nextStep(led: SearchablePartition, files: readonly NamedFile[]): ((recipe: Recipe) => Promise<boolean>) | undefined {
    if (this.#unwritten !== undefined) return () => this.#run(() => this.#write());
    const [gap] = restOf([led], covering(files, led));
    if (gap !== undefined) return (recipe) => this.#run(() => this.#fill(led, gap, recipe));
    this.error = undefined;
    const failed = this.#dueFailures(led, files);
    return failed && ((recipe) => this.#run(() => this.#tryAgain(led, failed, recipe)));
  }

  /** Returns whether it has advanced. */
  async #run(step: () => Promise<boolean>): Promise<boolean> {
    this.readyMs = Number.POSITIVE_INFINITY;
    try {
      const hasAdvanced = await step();
      [this.error, this.#failures, this.readyMs] = [undefined, 0, performance.now()];
      return hasAdvanced;
    } catch (error) {
      this.error = error as Error;
      const askedMs = error instanceof ServiceError ? error.retryAfterMs : 0;
      this.readyMs = performance.now() + Math.max(askedMs, backoffMs(++this.#failures, PAUSE_MS, PAUSE_MS_MAX));
      return false;
    }
  }

  async #fill(led: SearchablePartition, { from, to }: Record<'from' | 'to', number>, recipe: Recipe): Promise<boolean> {
    const { partition } = led;
    const made = await newVectors(logRecords(this.#log, led, from, to), { partition, from }, recipe, this.#batches);
    const { next } = made;
    if (next > from) {
      const file = { partition, first: from, next, epoch: epochAt(led, next - 1), createdMs: Date.now() };
      this.#unwritten = { file, rows: made };
      // A rate limit that lets some texts through needs only a short pause.
      this.#failures = 0;
      await this.#write();
    }
    if ('error' in made) throw made.error;
    return next > from;
  }

  #dueFailures(led: SearchablePartition, files: readonly NamedFile[]): NamedFile | undefined {
    const reaches = (from: number) => (file: NamedFile) => (this.#folder.head(file).failedOffsets.at(-1) ?? -1) >= from;
    const startRound = (round: number): void => {
      this.#retry = { round, atMs: performance.now() + backoffMs(round, RETRY_MS, RETRY_MS_MAX), from: 0 };
    };
    if (!files.some(reaches(led.from))) this.#retry = undefined;
    else if (this.#retry === undefined) startRound(1);
    if (this.#retry === undefined || performance.now() < this.#retry.atMs) return undefined;
    const file = files.find(reaches(Math.max(led.from, this.#retry.from)));
    if (file === undefined) startRound(this.#retry.round + 1);
    return file;
  }

  async #tryAgain(led: SearchablePartition, named: NamedFile, recipe: Recipe): Promise<boolean> {
    const retry = this.#retry!;
    using file = this.#folder.open(named);
    const { failedOffsets: before, failure } = file.head;
    const due = before.filter((offset) => offset >= Math.max(led.from, retry.from));
    const [from, to] = [due[0]!, Math.min(led.to, due.at(-1)! + 1)];
    const which = { partition: led.partition, from, only: new Set(due) };
    const made = await newVectors(logRecords(this.#log, led, from, to), which, recipe, this.#batches);
    retry.from = made.next;
    const again = new Set(made.failedOffsets);
    const failedOffsets = before.filter((offset) => offset < from || offset >= made.next || again.has(offset));
    if (failedOffsets.length < before.length) {
      const rows = [...file.rows(), ...made.rows].sort((a, b) => a.offset - b.offset);
      this.#unwritten = { file: { ...named, createdMs: named.createdMs + 1 }, rows: { rows, failedOffsets, failure } };
      await this.#write();
    }
    if ('error' in made) throw made.error;
    return made.next > from;
  }

  async #write(): Promise<true> {
    await this.#folder.write(this.#unwritten!.file, this.#unwritten!.rows);
    this.#unwritten = undefined;
    return true;
  }
}
