import { type Entry, EntryKind, type Index, type Term } from '../../raft/index.ts';
import type { LogError, Offset } from '../types.ts';
import { FLAG_CARRIED, type Frame } from '../wal/wal-format.ts';

/** An entry that was written directly to its segment, as the replay finds it. */
export interface FoundEntry {
  readonly segmentBase: Offset;
  /** Undefined if the file has other bytes there: the entry was replaced later in the log, or it is damaged. */
  readonly batch: Buffer | undefined;
  /** File and position, for error messages. */
  readonly where: string;
}

/** The part of a log that replay needs. */
export interface ReplayedLog {
  readonly name: string;
  readonly failure: LogError | undefined;
  readonly flushedIndex: Index;
  readonly lastIndex: Index;
  readonly lastTerm: Term;
  readonly logEndOffset: Offset;
  /** See EntryLog. */
  readonly isReplacing: boolean;
  holds(index: Index, term: Term): boolean;
  truncateFrom(index: Index): void;
  /**
   * Appends an entry that is on disk: in the WAL file of this generation, and in the segment with this base offset
   * unless it is -1.
   */
  restore(entry: Entry, generation: number, segmentBase: Offset): void;
}

/**
 * Restores the entries of a log from the write-ahead log at the start, in the order in which they were written. That
 * can differ from the order of the log: entries are truncated and replaced, and those that could not be flushed were
 * carried forward, behind younger ones.
 */
export class EntryReplay {
  readonly #log: ReplayedLog;
  /** Index of an entry that was found before entries that precede it in the log; 0 if there is none. */
  #gapEnd: Index = 0;
  /** The location at which an entry was expected but not found. */
  #lostAt: string | undefined;
  /** Intact batches in segments that were skipped, and that no later frame has replaced; oldest first. */
  readonly #skipped: { readonly index: Index; readonly segmentBase: Offset }[] = [];

  constructor(log: ReplayedLog) {
    this.#log = log;
  }

  /** Replays a frame with an entry. `found`: the batch that it refers to, if it does not contain the entry itself. */
  replay(frame: Frame, generation: number, found?: FoundEntry): void {
    const log = this.#log;
    if (log.failure !== undefined) return;
    const { index, term, kind } = frame;
    const isCarried = (frame.flags & FLAG_CARRIED) !== 0;
    // The term of a flushed entry may be forgotten, so `holds` does not cover it.
    if (isCarried && (index <= log.flushedIndex || log.holds(index, term))) return;
    while (!isCarried && (this.#skipped.at(-1)?.index ?? -1) >= index) this.#skipped.pop();
    const keptIndex = Math.max(index - 1, log.flushedIndex);
    if (keptIndex < log.lastIndex) log.truncateFrom(keptIndex + 1);
    // This frame also replaces the later entries that were skipped so far.
    if (index <= log.flushedIndex) this.forget();
    // An entry of a lower term than the last one was replaced later; otherwise the last one could not exist.
    if (index <= log.flushedIndex || term < log.lastTerm) return;
    const data = found === undefined ? frame.payload : found.batch;
    // Its offsets can follow other entries than the flushed ones even if its term is higher than theirs.
    const overlaps = kind === EntryKind.Data && frame.extra < log.logEndOffset;
    const isNext = index === log.lastIndex + 1 && !overlaps;
    if (!isNext || data === undefined) {
      // The missing entries come later in the write-ahead log: either they were carried forward, together with this
      // one, or others replaced them.
      this.#gapEnd = index;
      // A batch behind a gap is skipped anyway, so nothing keeps it in its file.
      if (isNext) this.#lostAt = found?.where;
      else if (found?.batch !== undefined) this.#skipped.push({ index, segmentBase: found.segmentBase });
      return;
    }
    // A carried entry stays in its segment: a later replay may restore it from the frame that this one has skipped.
    const written = found ?? this.#skipped.find((skipped) => skipped.index === index);
    if (index >= this.#gapEnd || !isCarried) this.forget();
    const { isReplacing } = log;
    log.restore({ index, term, kind, data }, generation, written?.segmentBase ?? -1);
    // A carried entry is not the replacement that is awaited, so the skipped entries may still be remnants.
    if (isReplacing && this.#gapEnd !== 0) log.truncateFrom(index + 1);
  }

  /** Forgets what was missing so far: it is not needed any more. */
  forget(): void {
    this.#gapEnd = 0;
    this.#lostAt = undefined;
    this.#skipped.length = 0;
  }

  /**
   * After the last frame: base offset of the segment with a remnant of truncated entries, which a later replay may
   * restore once the entries before it are flushed.
   */
  get remnantBase(): Offset | undefined {
    const { lastIndex, flushedIndex } = this.#log;
    if (lastIndex === flushedIndex || this.damage !== undefined) return undefined;
    return this.#skipped.find(({ index }) => index > lastIndex)?.segmentBase;
  }

  /** After the last frame: describes what is missing; undefined if nothing is. */
  get damage(): string | undefined {
    if (this.#gapEnd === 0) return undefined;
    // A remnant of truncated entries: the WAL files with the first of them were free to be reused.
    if (this.#lostAt === undefined && this.#log.isReplacing) return undefined;
    const { name, lastIndex } = this.#log;
    const reason = this.#lostAt === undefined ? '' : `: what was written to ${this.#lostAt} is not there`;
    return `${name}: the write-ahead log holds entry ${this.#gapEnd}, but ends at ${lastIndex} before it${reason}`;
  }
}
