import type { ScanRange } from '../../scan/index.ts';
import { Collector } from '../collect/collector.ts';
import { type Document, idOf, type Place } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { possibleRows } from '../query/clause.ts';
import { compileTask, type SearchRequest } from '../request/search-request.ts';
import type { SearchTask } from '../request/task.ts';
import type { Rows } from '../table/rows.ts';
import { GapError, type Table } from '../table/table.ts';
import type { SearchResult } from './messages.ts';
import { type LookUp, type PartReader, type ReaderTools, readParts, StartAgain } from './part-reader.ts';
import type { RecordFetcher } from './record-fetcher.ts';

/** Up to this many candidates are read individually; more only if they are a small share. Otherwise a scan is faster. */
const READS_MAX = 500;
const READS_SHARE = 1 / 300;
const READS_LIMIT = 20_000;

interface Tools extends ReaderTools {
  readonly records: Pick<RecordFetcher, 'read'>;
}

/** Answers one search from the store, as far as it goes. */
export function searchIndexes(lookUp: LookUp, task: SearchTask, tools: Tools): Promise<SearchResult> {
  const gaps = { areAvoided: false };
  return readParts(lookUp, tools, (reader) => new IndexSearch(task, reader, gaps).run(tools.records));
}

class IndexSearch {
  readonly #topic: string;
  readonly #reader: PartReader;
  readonly #request: SearchRequest;
  readonly #collector: Collector;
  /** A query often does without the values that have no columns, so a part with gaps is tried until one has failed. */
  readonly #gaps: { areAvoided: boolean };
  /** Records that can match, still to be checked against the query. */
  readonly #candidates: Place[] = [];
  readonly #candidatesMax: number;
  #isComplete = true;

  constructor(task: SearchTask, reader: PartReader, gaps: { areAvoided: boolean }) {
    this.#topic = task.topic;
    this.#reader = reader;
    this.#gaps = gaps;
    this.#request = compileTask(task);
    this.#collector = new Collector(this.#request);
    const offsets = reader.parts.reduce((sum, { from, to }) => sum + to - from, 0);
    this.#candidatesMax = Math.min(READS_LIMIT, Math.max(READS_MAX, offsets * READS_SHARE));
  }

  async run(records: Tools['records']): Promise<SearchResult> {
    const [reader, collector] = [this.#reader, this.#collector];
    const { isDescending, bestIn } = this.#request.sort.keys[0]!;
    // Parts without a bound can hold anything, and come first.
    const sign = isDescending ? -1 : 1;
    const ranked = reader.parts.map((part) => ({
      part,
      best: bestIn?.(reader.describe(part)) ?? -sign * Number.MAX_VALUE,
    }));
    for (const { part, best } of ranked.sort((a, b) => sign * (a.best - b.best))) {
      if (part.summary.rowCount === 0 || this.#hasEnough(best)) reader.covered.push(part);
      else await reader.read(part, (table, range) => this.#search(table, range, part.isExact));
    }
    const isStopped = (): boolean => reader.isStopped;
    await records.read(this.#candidates, (document) => void collector.add(document), isStopped);
    const contents = new Map<string, Document>();
    const bare = collector.places().filter((place) => !isDocument(place));
    await records.read(bare, (document) => void contents.set(idOf(document), document), isStopped);
    return {
      findings: collector.findings((place) => (isDocument(place) ? place : contents.get(idOf(place)))),
      rest: reader.rest,
      records: reader.covered.reduce((sum, { from, to }) => sum + to - from, 0),
      isComplete: this.#isComplete,
    };
  }

  /** False if a scan has to find the matches, or finds them faster. */
  #search(table: Table, { from, to }: ScanRange, isExact: boolean): boolean {
    const { clause, needed, mayReadAll } = this.#request;
    const all = table.rowsIn(from, to);
    if (isExact && this.#isOutscored(table, from)) return true;
    const found = this.#reader.repeatable(() => possibleRows(clause, table, all));
    const lacksValues =
      this.#gaps.areAvoided && (mayReadAll ? [findField('*')] : needed).some((field) => table.lacks(field));
    if (!isExact || !found.isExact || lacksValues)
      return (found.rows.length < all.length || all.length === 0) && this.#addCandidates(table, found.rows);
    try {
      this.#collector.noteUndecodedRows(table, all);
      this.#collector.addRows(table, found.rows);
      return true;
    } catch (error) {
      if (!(error instanceof GapError)) throw error;
      this.#gaps.areAvoided = true;
      throw new StartAgain(error.message);
    }
  }

  #addCandidates(table: Table, rows: Rows): boolean {
    const { description, partition } = table.source;
    if (description.undecoded.value !== undefined && this.#collector.readsValues) return false;
    if (this.#candidates.length + rows.length > this.#candidatesMax) return false;
    for (const row of rows)
      this.#candidates.push({ topic: this.#topic, partition, offset: table.offsetOf(row), timestamp: 0 });
    return true;
  }

  /** Whether the matches of a table need neither be counted nor ranked. */
  #isOutscored(table: Table, from: number): boolean {
    const { hasScores, needed } = this.#request;
    if (!hasScores || !this.#hasCounted() || needed.some((field) => table.lacks(field))) return false;
    if (table.source.description.undecoded.value !== undefined) return false;
    if (this.#reader.repeatable(() => this.#collector.couldScore(table, from))) return false;
    this.#isComplete = false;
    return true;
  }

  #hasCounted(): boolean {
    const { countMax, from, size, aggregations, collectsPlaces } = this.#request;
    return aggregations.isEmpty && !collectsPlaces && this.#collector.total >= Math.max(countMax, from + size);
  }

  /** `best`: the best first sort value of all records that are left. */
  #hasEnough(best: number): boolean {
    const { size, hasScores } = this.#request;
    if (hasScores || !this.#hasCounted()) return false;
    if (size > 0 && this.#collector.couldRank(best)) return false;
    this.#isComplete = false;
    return true;
  }
}

function isDocument(place: Place): place is Document {
  return 'value' in place;
}
