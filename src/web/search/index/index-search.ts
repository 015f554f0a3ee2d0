import type { UsablePart } from '../../store/index.ts';
import { shapeAt } from '../../store/index.ts';
import { Collector, needsOnlyBest } from '../collect/collector.ts';
import { type Document, idOf, type Place } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { selectRows } from '../query/clause.ts';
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
  /** Words often answer for fields that have no columns, so a part with gaps is tried until one has failed. */
  readonly #gaps: { areAvoided: boolean };
  /** Records that the words found, still to be checked against the query. */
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
    const isOldestFirst = this.#request.sort.time === 'oldest';
    const timed = reader.parts.map((part) => ({ part, bestMs: bestTimeOf(part, isOldestFirst) }));
    for (const { part, bestMs } of timed.sort((a, b) => (isOldestFirst ? a.bestMs - b.bestMs : b.bestMs - a.bestMs))) {
      if (part.description.rowCount === 0 || this.#hasEnough(bestMs)) reader.covered.push(part);
      else await reader.read(part, (table) => this.#searchColumns(part, table) || this.#collectCandidates(part));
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

  #searchColumns({ from, to, isExact }: UsablePart, table: Table): boolean {
    const { clause, needed, mayReadAll, hasScores } = this.#request;
    const read = mayReadAll ? [findField('*')] : needed;
    if (!isExact || (this.#gaps.areAvoided && read.some((field) => table.lacks(field)))) return false;
    if (hasScores && needed.some((field) => table.isSparse(field))) return false;
    let rows: Rows | undefined;
    try {
      this.#collector.noteUndecodedRows(table, table.rowsIn(from, to));
      rows = selectRows(clause, table, table.rowsIn(from, to));
      this.#collector.addRows(table, rows);
      return true;
    } catch (error) {
      if (!(error instanceof GapError)) throw error;
      if (rows === undefined) return false;
      this.#gaps.areAvoided = true;
      throw new StartAgain(error.message);
    }
  }

  /** False if a scan finds the matches faster. */
  #collectCandidates(part: UsablePart): boolean {
    if (part.description.undecoded.value !== undefined && this.#collector.readsValues) return false;
    const countMax = this.#candidatesMax - this.#candidates.length;
    const found = this.#reader.findWords(part, this.#request.clause.prefilter, countMax);
    for (const offset of found?.offsets ?? [])
      this.#candidates.push({ topic: this.#topic, partition: part.partition, offset, timestamp: 0 });
    return found !== undefined;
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
}

function bestTimeOf({ description }: UsablePart, isOldestFirst: boolean): number {
  const chunk = shapeAt(description.shape, ['_timestamp'])?.columns.integer;
  return (isOldestFirst ? chunk?.min : chunk?.max) ?? 0;
}

function isDocument(place: Place): place is Document {
  return 'value' in place;
}
