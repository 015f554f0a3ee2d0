import type { LogEvent, Logger } from '../../base/index.ts';
import type { DamageReports } from '../damage-reports.ts';
import type { FileCache } from '../disk/file-cache.ts';
import type { EntryLog } from '../entries/entry-log.ts';
import type { Segment } from '../segment/segment.ts';
import type { SegmentSet } from '../segment/segment-set.ts';
import { type DamagedRange, surveySegment } from './damage-survey.ts';
import { describeOffsets } from './types.ts';

export interface KnownDamageOptions {
  readonly files: FileCache;
  readonly logger: Logger;
  readonly damage: DamageReports;
}

export interface DamagedSegment {
  readonly segment: Segment;
  readonly ranges: readonly DamagedRange[];
  /** What the read that met the damage has found. */
  readonly cause: string;
  /** The cause, and the offsets. */
  readonly message: string;
}

/** Remembers and reports where the segments of a log are damaged. Nothing is stored: after a restart, reads find it again. */
export class KnownDamage {
  /** See LogDamage. */
  refusedReads = 0;
  readonly #options: KnownDamageOptions;
  readonly #entryLog: EntryLog;
  readonly #segments: SegmentSet;
  readonly #known = new WeakMap<Segment, DamagedSegment>();
  readonly #surveys = new Map<Segment, Promise<void>>();

  constructor(options: KnownDamageOptions, entryLog: EntryLog, segments: SegmentSet) {
    this.#options = options;
    this.#entryLog = entryLog;
    this.#segments = segments;
  }

  of(segment: Segment): DamagedSegment | undefined {
    return this.#known.get(segment);
  }

  /** The damaged segments that still have readable offsets, oldest first. */
  list(): readonly DamagedSegment[] {
    const { all, startOffset } = this.#segments;
    if (this.#entryLog.removed) return [];
    return all.flatMap((segment) => (segment.nextOffset > startOffset ? (this.#known.get(segment) ?? []) : []));
  }

  /** Finds out which batches of the segment are damaged now. Errors: DiskError. */
  survey(segment: Segment, cause: string): Promise<void> {
    const running =
      this.#surveys.get(segment) ?? this.#survey(segment, cause).finally(() => this.#surveys.delete(segment));
    this.#surveys.set(segment, running);
    return running;
  }

  /** Reports that damage is over. `message` says what was done. */
  noteEnded(message: string, event?: LogEvent): void {
    const { id } = this.#entryLog;
    this.#options.logger.warn({ event, topic: id.topic, partition: id.partition }, message);
    const [left] = this.list();
    if (left === undefined) this.#options.damage.repaired(id, message);
    else this.#report(left);
  }

  async #survey(segment: Segment, cause: string): Promise<void> {
    const { files, logger } = this.#options;
    const isInLog = (): boolean => !this.#entryLog.removed && this.#segments.all.includes(segment);
    const ranges = await this.#segments.reads.run(async () => (isInLog() ? await surveySegment(files, segment) : []));
    if (!isInLog() || this.#entryLog.failure !== undefined) return;
    const before = this.#known.get(segment);
    if (ranges.length === 0) {
      if (this.#known.delete(segment)) this.noteEnded(`${cause}. The file can be read again`);
      return;
    }
    const found = { segment, ranges, cause, message: `${cause}; ${describeOffsets(ranges)} cannot be read` };
    const isNews = before?.message !== found.message;
    // Before the segment counts as damaged, so that a report of damage that has expired since is seen to be over.
    if (isNews) this.#report(found);
    this.#known.set(segment, found);
    const { topic, partition } = this.#entryLog.id;
    if (isNews) logger.error({ topic, partition }, `${found.message}. The replica stays in use`);
  }

  #report({ message }: DamagedSegment): void {
    this.#options.damage.found(this.#entryLog.id, 'unrepaired', message, () => this.list().length === 0);
  }
}
