import type { ScanRange } from '../../scan/index.ts';
import { Collector, needsOnlyBest } from '../collect/collector.ts';
import { type Document, idOf, type Place } from '../document/document.ts';
import { conditions } from '../query/prefilter.ts';
import { compileTask, type SearchRequest } from '../request/search-request.ts';
import { isDamage } from './damage.ts';
import { type IndexFileState, indexFiles, SCHEMAS_MAX } from './index-file.ts';
import type { Candidates, IndexFileReader } from './index-file-reader.ts';
import type { LookUp, LookUpResult } from './messages.ts';
import type { RecordFetcher } from './record-fetcher.ts';

/**
 * Up to this many candidates are read individually; more only if they are a small share. Otherwise a scan is faster.
 */
const READS_MAX = 500;
const READS_SHARE = 1 / 300;
const READS_LIMIT = 20_000;
/** Number of found records between two checks of whether to continue. */
const CHECK_EVERY = 1_024;

interface Tools {
  readonly records: Pick<RecordFetcher, 'read'>;
  readonly open: (path: string) => IndexFileReader;
  readonly close: (path: string) => void;
  /** The fingerprint of the registry's current schema for an id or GUID. */
  readonly fingerprintOf: (key: number | string) => Promise<string>;
}

/** Answers one search from the index files of some partitions, as far as they go. Rejects on errors other than damage. */
export async function searchIndexes(lookUp: LookUp, tools: Tools): Promise<LookUpResult> {
  // If a file turns out to be damaged after part of it was counted, everything is counted again without it.
  const damaged = new Set<string>();
  for (;;) {
    const count = damaged.size;
    const result = await new IndexSearch(lookUp, tools, damaged).run();
    if (damaged.size === count) return { ...result, damaged: [...damaged] };
  }
}

class IndexSearch {
  readonly #lookUp: LookUp;
  readonly #tools: Tools;
  readonly #request: SearchRequest;
  readonly #collector: Collector;
  readonly #matchesPlace: (place: Place) => boolean;
  /** Whether the request needs the records' content, beyond what the index has. */
  readonly #needsRecords: boolean;
  readonly #covered: ScanRange[] = [];
  readonly #damaged: Set<string>;
  /** Records that the index found, still to be checked against the query. */
  #candidates: Place[] = [];
  #isComplete = true;
  readonly #fingerprints = new Map<number | string, string>();

  constructor(lookUp: LookUp, tools: Tools, damaged: Set<string>) {
    this.#damaged = damaged;
    this.#lookUp = lookUp;
    this.#tools = tools;
    this.#request = compileTask(lookUp.task);
    this.#collector = new Collector(this.#request);
    const { clause, sort, aggregations, hasScores } = this.#request;
    this.#needsRecords = hasScores || !aggregations.isPlace || !sort.keys.every(({ isPlace }) => isPlace);
    const places = conditions(clause.prefilter).flatMap((condition) => {
      const plain = condition.kind === 'maybe' ? condition.of : condition;
      return plain.kind === 'place' ? [plain] : [];
    });
    this.#matchesPlace = (place) => places.every(({ matches }) => matches(place));
  }

  async run(): Promise<Omit<LookUpResult, 'damaged'>> {
    const isNewestFirst = this.#request.sort.time !== 'oldest';
    for (const { partition, folder, from, to, isCompacted } of this.#lookUp.partitions) {
      const paths = indexFiles(folder).filter((path) => !this.#damaged.has(path));
      for (const path of isNewestFirst ? paths.toReversed() : paths) {
        if (this.#isStopped()) break;
        if (await this.#hasCurrentSchemas(path))
          this.#searchIndexFile(path, { partition, from, to }, isCompacted, isNewestFirst);
      }
    }
    const { records } = this.#tools;
    const isStopped = (): boolean => this.#isStopped();
    await records.read(this.#candidates, (document) => void this.#collector.add(document), isStopped);
    const contents = new Map<string, Document>();
    const bare = this.#collector.places().filter((place) => !isDocument(place));
    const keep = (document: Document): void => void contents.set(idOf(document), document);
    await records.read(bare, keep, isStopped);
    return {
      findings: this.#collector.findings((place) => (isDocument(place) ? place : contents.get(idOf(place)))),
      rest: restOf(this.#lookUp.partitions, this.#covered),
      records: this.#covered.reduce((sum, { from, to }) => sum + to - from, 0),
      isComplete: this.#isComplete,
    };
  }

  /**
   * An index file whose records were decoded with other schemas has the wrong words, and is built again like a damaged
   * one.
   */
  async #hasCurrentSchemas(path: string): Promise<boolean> {
    let used: IndexFileState['schemas'];
    try {
      used = this.#tools.open(path).read(({ schemas }) => schemas);
    } catch (error) {
      this.#noteDamageOrThrow(path, error);
      return false;
    }
    if (used.length > SCHEMAS_MAX) return false;
    const unknown = used.filter(([key]) => !this.#fingerprints.has(key));
    await Promise.all(unknown.map(async ([key]) => this.#fingerprints.set(key, await this.#tools.fingerprintOf(key))));
    if (used.every(([key, fingerprint]) => this.#fingerprints.get(key) === fingerprint)) return true;
    this.#damaged.add(path);
    return false;
  }

  #searchIndexFile(path: string, range: ScanRange, isCompacted: boolean, isNewestFirst: boolean): void {
    try {
      const reader = this.#tools.open(path);
      reader.read((state) => {
        const { partition } = range;
        const from = Math.max(range.from, state.first);
        const to = Math.min(range.to, state.next);
        // The indexer may have added records with further schemas since they were checked.
        if (from >= to || state.schemas.some(([key, fingerprint]) => this.#fingerprints.get(key) !== fingerprint))
          return;
        const found = reader.find(this.#request.clause.prefilter, state, from, to, isNewestFirst);
        const isAnswered =
          found.isExact && !isCompacted && !this.#needsRecords
            ? this.#countPlaces(found, partition, from, to, isNewestFirst)
            : this.#collectCandidates(found, partition, to - from);
        if (isAnswered) this.#covered.push({ partition, from, to });
      });
    } catch (error) {
      this.#noteDamageOrThrow(path, error);
    }
  }

  #noteDamageOrThrow(path: string, error: unknown): void {
    this.#tools.close(path);
    if (!isDamage(error)) throw error;
    this.#damaged.add(path);
  }

  #countPlaces(found: Candidates, partition: number, from: number, to: number, isNewestFirst: boolean): boolean {
    const { topic } = this.#lookUp.task;
    const collector = this.#collector;
    if (this.#hasEnough(found.timeFrom(isNewestFirst ? to - 1 : from))) return true;
    let count = 0;
    for (const { offset, timestamp } of found.places()) {
      const place = { topic, partition, offset, timestamp };
      if (this.#matchesPlace(place)) collector.count(place as Document, 1);
      if (++count % CHECK_EVERY !== 0) continue;
      if (this.#isStopped()) break;
      if (this.#hasEnough(found.timeFrom(offset))) break;
    }
    return true;
  }

  /** False if a scan finds the matches faster. */
  #collectCandidates(found: Candidates, partition: number, records: number): boolean {
    // SQLite accepts only an integer as a limit.
    const share = Math.floor(records * READS_SHARE);
    const max = Math.min(READS_LIMIT, Math.max(READS_MAX, share)) - this.#candidates.length;
    if (found.countUpTo(max + 1) > max) return false;
    const { topic } = this.#lookUp.task;
    for (const { offset, timestamp } of found.places()) {
      const place = { topic, partition, offset, timestamp };
      if (this.#matchesPlace(place)) this.#candidates.push(place);
    }
    return true;
  }

  /** `timeMs`: the best time of all records that are left. */
  #hasEnough(timeMs: number): boolean {
    const { countMax, from, size } = this.#request;
    if (!needsOnlyBest(this.#request)) return false;
    if (this.#collector.total < Math.max(countMax, from + size)) return false;
    if (size > 0 && this.#collector.couldRank(timeMs)) return false;
    this.#isComplete = false;
    return true;
  }

  #isStopped(): boolean {
    return Atomics.load(this.#lookUp.stop, 0) !== 0;
  }
}

function isDocument(place: Place): place is Document {
  return 'value' in place;
}

/** The parts of the ranges that are not covered. */
function restOf(ranges: readonly ScanRange[], covered: readonly ScanRange[]): readonly ScanRange[] {
  return ranges.flatMap(({ partition, from, to }) => {
    const own = covered.filter((each) => each.partition === partition).sort((a, b) => a.from - b.from);
    const rest: ScanRange[] = [];
    let next = from;
    for (const each of own) {
      if (each.from > next) rest.push({ partition, from: next, to: each.from });
      next = Math.max(next, each.to);
    }
    return next < to ? [...rest, { partition, from: next, to }] : rest;
  });
}
