// The collector of a search: its count, its best hits and its aggregations.
import type { Decoder } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import {
  type Collector,
  type LogReader,
  type MakeCollector,
  type PartReader,
  type RecordPlace,
  StartAgain,
} from '../../read/index.ts';
import { offsetCount, type ScanRange } from '../../scan/index.ts';
import type { UsablePart } from '../../store/index.ts';
import { type Document, idOf, type Place, toDocument } from '../document/document.ts';
import { findField } from '../document/field.ts';
import { needsOf } from '../document/needs.ts';
import { countRows, possibleRows } from '../query/clause.ts';
import { RawCheck } from '../query/raw-check.ts';
import { compileTask, type SearchRequest } from '../request/search-request.ts';
import type { SearchTask } from '../request/task.ts';
import { outsideTest, type PartBounds } from '../table/bounds.ts';
import type { Rows } from '../table/rows.ts';
import { GapError, type Table } from '../table/table.ts';
import { threadTables } from '../table/table-cache.ts';
import { storedHits } from './stored-hits.ts';
import { type Findings, Tally } from './tally.ts';

/** Up to this many candidates are read individually; more only if they are a small share. Otherwise a scan is faster. */
const READS_MAX = 500;
const READS_SHARE = 1 / 300;
const READS_LIMIT = 20_000;

/** A query often does without the values that have no columns, so a part with gaps is tried until one has failed. */
const avoidsGaps = new WeakSet<SearchTask>();

class SearchCollector implements Collector<Findings> {
  readonly canSkip?: (batches: Buffer) => boolean;
  readonly #task: SearchTask;
  readonly #decoder: Decoder;
  readonly #cacheBytes: number;
  readonly #request: SearchRequest;
  readonly #tally: Tally;
  readonly #options: Parameters<typeof toDocument>[4];
  readonly #rawForRecords: RawCheck | undefined;
  /** Records that can match, still to be checked against the query. */
  readonly #candidates: RecordPlace[] = [];
  /** The documents of the best rows, by id. */
  readonly #contents = new Map<string, Document>();
  #reader: PartReader | undefined;
  /** The query for rehearsals, which must leave nothing in that of the request. */
  #rehearsed: SearchRequest['clause'] | undefined;
  #candidatesMax = 0;
  #unresolved: string | undefined;
  #isCut = false;

  constructor(task: SearchTask, decoder: Decoder, cacheBytes: number) {
    const request = compileTask(task);
    this.#task = task;
    this.#decoder = decoder;
    this.#cacheBytes = cacheBytes;
    this.#request = request;
    this.#tally = new Tally(request, task.earlier?.last);
    const needs = needsOf(request.needed, request.size > 0);
    this.#options = { needs };
    const raw = RawCheck.of(request.clause.prefilter, request.analyzer, decoder.forTopic(task.topic));
    if (raw !== undefined) this.canSkip = (batches) => raw.canSkip(batches);
    // Reading a few fields costs no more than searching the bytes of a single record.
    this.#rawForRecords = needs?.value.fields === undefined ? raw : undefined;
  }

  async addParts(reader: PartReader): Promise<void> {
    this.#reader = reader;
    this.#candidatesMax = Math.min(READS_LIMIT, Math.max(READS_MAX, offsetCount(reader.parts) * READS_SHARE));
    const tables = threadTables(this.#cacheBytes);
    const { isDescending, bestIn } = this.#request.sort.keys[0]!;
    // Parts without a bound can hold anything, and come first.
    const sign = isDescending ? -1 : 1;
    const ranked = [...reader.parts, ...reader.outlines].map((part) => ({
      part,
      best: (this.#request.size > 0 ? bestIn?.(reader.boundsOf(part)) : undefined) ?? -sign * Number.MAX_VALUE,
    }));
    ranked.sort((a, b) => sign * (a.best - b.best));
    const outside = new Map<UsablePart, boolean>();
    const isOutside = outsideTest(this.#request.clause.prefilter);
    // The table of a part on the disk knows its other bounds, and may be in the cache.
    const isWanted = (part: UsablePart): boolean => {
      const { isOutline, object, times } = part.summary;
      const boundsAt: PartBounds = (isOutline ?? object) === undefined ? (name) => times[name] : reader.boundsOf(part);
      return !outside.getOrInsertComputed(part, () => isOutside(part, boundsAt));
    };
    tables.expect(reader, { parts: ranked.map(({ part }) => part), isWanted }, this.#rehearse);
    for (const { part, best } of ranked) {
      if (part.summary.rowCount === 0 || this.#hasEnough(best) || !isWanted(part)) reader.covered.push(part);
      else if (part.summary.isOutline !== true)
        await tables.read(reader, part, (table, range) => this.#search(table, range, part.isExact));
    }
  }

  readonly #rehearse = (table: Table, rows: Rows): boolean => {
    this.#rehearsed ??= compileTask(this.#task).clause;
    return this.#tally.needsOnlyCount
      ? countRows(this.#rehearsed, table, rows) > 0
      : possibleRows(this.#rehearsed, table, rows).rows.length > 0;
  };

  addRecord(record: KafkaRecord, partition: number): unknown {
    if (this.#tally.skips(record.timestamp) || this.#rawForRecords?.canSkipRecord(record) === true) return;
    const document = toDocument(record, this.#task.topic, partition, this.#decoder, this.#options);
    return document instanceof Promise ? document.then(this.#add) : this.#add(document);
  }

  async finish(log: LogReader): Promise<void> {
    const fetch = (places: readonly RecordPlace[], visit: (document: Document) => unknown): Promise<void> =>
      log.fetch(places, (record, partition) => {
        const document = toDocument(record, this.#task.topic, partition, this.#decoder);
        return document instanceof Promise ? document.then(visit) : visit(document);
      });
    const keep = (document: Document): unknown => this.#contents.set(idOf(document), document);
    await fetch(this.#candidates, this.#add);
    const bare = this.#tally.places().filter((place) => !isDocument(place));
    await storedHits(this.#request, bare, this.#reader!, threadTables(this.#cacheBytes), keep);
    await fetch(
      bare.filter((place) => !this.#contents.has(idOf(place))),
      keep,
    );
  }

  result(): Findings {
    const findings = this.#tally.findings((place) => (isDocument(place) ? place : this.#contents.get(idOf(place))));
    return { ...findings, isCut: findings.isCut === true || this.#isCut, unresolved: this.#unresolved };
  }

  readonly #add = (document: Document): void => {
    this.#unresolved ??= document.unresolved;
    this.#tally.add(document);
  };

  /** False if a scan has to find the matches, or finds them faster. */
  #search(table: Table, { from, to }: ScanRange, isExact: boolean): boolean {
    const { clause, needed, mayReadAll } = this.#request;
    const contenders = isExact ? this.#contenders(table, from, to) : undefined;
    if (contenders?.length === 0) return true;
    const all = contenders ?? table.rowsIn(from, to);
    if (isExact && this.#count(table, all)) return true;
    const found = this.#reader!.repeatable(() => possibleRows(clause, table, all));
    const lacksValues =
      avoidsGaps.has(this.#task) && (mayReadAll ? [findField('*')] : needed).some((field) => table.lacks(field));
    if (!isExact || !found.isExact || lacksValues)
      return (found.rows.length < all.length || all.length === 0) && this.#addCandidates(table, found.rows);
    try {
      this.#tally.noteUndecodedRows(table, all);
      this.#tally.addRows(table, found.rows, contenders !== undefined);
      return true;
    } catch (error) {
      if (!(error instanceof GapError)) throw error;
      avoidsGaps.add(this.#task);
      throw new StartAgain(error.message);
    }
  }

  /** False unless the number of matches is all that the request needs of the table, and its columns decide that. */
  #count(table: Table, rows: Rows): boolean {
    if (!this.#tally.needsOnlyCount || table.source.description.undecoded.value !== undefined) return false;
    try {
      this.#tally.addCount(this.#reader!.repeatable(() => countRows(this.#request.clause, table, rows)));
      return true;
    } catch (error) {
      if (error instanceof GapError) return false;
      throw error;
    }
  }

  #addCandidates(table: Table, rows: Rows): boolean {
    const { description, partition } = table.source;
    if (description.undecoded.value !== undefined && this.#tally.readsValues) return false;
    if (this.#candidates.length + rows.length > this.#candidatesMax) return false;
    for (const row of rows) this.#candidates.push({ partition, offset: table.offsetOf(row) });
    return true;
  }

  /** Set if the other rows of a table need neither be counted nor ranked. */
  #contenders(table: Table, from: number, to: number): Rows | undefined {
    const { hasScores, needed } = this.#request;
    if (!hasScores || !this.#hasCounted() || needed.some((field) => table.lacks(field))) return undefined;
    if (table.source.description.undecoded.value !== undefined) return undefined;
    const rows = this.#reader!.repeatable(() => this.#tally.contenders(table, table.rowsIn(from, to), from));
    this.#isCut ||= rows !== undefined;
    return rows;
  }

  /** `best`: the best first sort value of all records that are left. */
  #hasEnough(best: number): boolean {
    const { size, hasScores } = this.#request;
    if (hasScores || !this.#hasCounted() || (size > 0 && this.#tally.couldRank(best))) return false;
    this.#isCut = true;
    return true;
  }

  #hasCounted(): boolean {
    const { countMax, from, size, aggregations, collectsPlaces } = this.#request;
    const total = this.#tally.total + (this.#task.earlier?.total ?? 0);
    return aggregations.isEmpty && !collectsPlaces && total >= Math.max(countMax, from + size);
  }
}

function isDocument(place: Place): place is Document {
  return 'value' in place;
}

const makeCollector: MakeCollector<SearchTask, Findings> = (task, { decoder, cacheBytes }) =>
  new SearchCollector(task, decoder, cacheBytes);

export default makeCollector;
