import { toJson } from '../../../decoding/index.ts';
import { NO_OFFSETS, offsetTest } from '../../store/index.ts';
import { type Document, kept as keptDocument, type Place } from '../document/document.ts';
import { givenId } from '../document/field.ts';
import { ceilingOf, NO_MATCH, scoreMatches } from '../query/clause.ts';
import { contendersOf } from '../query/contenders.ts';
import { SearchError } from '../request/search-error.ts';
import type { SearchRequest } from '../request/search-request.ts';
import { comparePlaces, type Ranked } from '../request/sort.ts';
import { firstFrom, NO_ROWS, type Rows } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import { Best } from './best.ts';
import { markedRows } from './marked-rows.ts';
import { PlaceList, type Places } from './places.ts';
import { type Matches, rowsAbove, rowsAfter } from './ranking.ts';
import { type UndecodedRecord, undecodedTest } from './undecoded.ts';

/** Maximum characters of the hits that one thread sends to the main thread. */
const HITS_LENGTH_MAX = 64 * 1024 * 1024;

/** Number of rows of a table that are ranked before a limit rules others out. */
const FIRST_ROWS = 64;

/** A hit as a thread sends it: rendered where the record was decoded. */
export interface FoundHit extends Ranked {
  readonly score: number;
  /** The id that the document was given, if any. */
  readonly id: string | undefined;
  /** The `_source` as JSON; undefined if not requested. */
  readonly source: string | undefined;
  readonly fields: string | undefined;
  readonly highlight: string | undefined;
  /** Names of the queries that the hit matches. */
  readonly matched: readonly string[];
}

/** The results of one thread, which can be sent to other threads and merged. */
export interface Findings {
  /** The hits are left out, because their text exceeds the limit. `mergeFindings` throws then. */
  readonly isTooLarge?: boolean;
  /** Records were left out that cannot be among the best: the total is a lower bound. */
  readonly isCut?: boolean;
  /** Some of the best records were deleted before they were read, so the next best are missing. */
  readonly lacksHits?: boolean;
  /** `Decoded.unresolved` of some record in the searched ranges. */
  readonly unresolved?: string | undefined;
  /** For each partition, a record that is missing from the result because its value cannot be decoded. */
  readonly undecoded?: readonly UndecodedRecord[];
  /** With `collectsPlaces`. */
  readonly places?: readonly Places[] | undefined;
  readonly total: number;
  readonly scoreMax: number;
  /** The best hits, in order. */
  readonly hits: readonly FoundHit[];
  readonly aggregations: readonly unknown[];
  /** Estimated memory of `aggregations`. */
  readonly aggregationBytes: number;
}

/** A possible hit. If it lacks the record's content, that is read at the end, provided it is still among the best. */
type Candidate = Ranked & { readonly score: number; readonly document: Document };

const kept = (candidate: Candidate): Candidate => ({ ...candidate, document: keptDocument(candidate.document) });

/** Counts, sorts and aggregates the documents that match. */
export class Tally {
  readonly #request: SearchRequest;
  readonly #best: Best<Candidate>;
  readonly #rendered = new WeakMap<Document, FoundHit>();
  readonly #aggregations: unknown[];
  readonly #places: PlaceList | undefined;
  readonly #missesUndecoded: ReturnType<typeof undecodedTest>;
  readonly #undecoded = new Map<number, UndecodedRecord>();
  /** By partition. */
  readonly #counts = new Map<number, (offset: number) => boolean>();
  #total = 0;
  #scoreMax = 0;
  #isCut = false;

  /** `last`: see `SearchTask.earlier`. */
  constructor(request: SearchRequest, last?: Ranked & { readonly score: number }) {
    this.#request = request;
    this.#aggregations = request.aggregations.start();
    this.#best = new Best<Candidate>(request, last as Candidate | undefined);
    this.#missesUndecoded = undecodedTest(request);
    this.#places = request.collectsPlaces ? new PlaceList() : undefined;
  }

  get total(): number {
    return this.#total;
  }

  get readsValues(): boolean {
    return this.#missesUndecoded !== undefined;
  }

  /** Whether `addCount` may replace `addRows`. */
  get needsOnlyCount(): boolean {
    const { size, aggregations, hasScores, marks, collectsPlaces } = this.#request;
    return size === 0 && aggregations.isEmpty && !hasScores && marks === undefined && !collectsPlaces;
  }

  addCount(matches: number): void {
    this.#total += matches;
  }

  /** Notes the rows, matching or not, whose values cannot be decoded. */
  noteUndecodedRows(table: Table, rows: Rows): void {
    if (this.readsValues) for (const [document, reason] of table.undecoded(rows)) this.#noteUndecoded(document, reason);
  }

  #noteUndecoded(document: Document, reason: string): void {
    const { partition, offset } = document;
    if (offset >= (this.#undecoded.get(partition)?.offset ?? Infinity) || this.#isSuperseded(partition, offset)) return;
    if (this.#missesUndecoded?.(document, reason) === true)
      this.#undecoded.set(partition, { partition, offset, reason });
  }

  /** Returns whether the document matches. */
  add(document: Document): boolean {
    const { clause, minScore } = this.#request;
    if (this.#isSuperseded(document.partition, document.offset)) return false;
    if (document.undecoded !== undefined) this.#noteUndecoded(document, document.undecoded);
    // Elasticsearch's scores have 32 bits. Rounding also makes a sum independent of the order of its terms.
    const score = Math.fround(clause.score(document));
    if (score === NO_MATCH || score < Math.fround(minScore)) return false;
    this.#count(document, score);
    return true;
  }

  /** Adds rows that `selectRows` has found. Their hits have only a location, and are read at the end. */
  addRows(table: Table, found: Rows, areContenders = false): void {
    const { aggregations, hasScores, marks, minScore, size } = this.#request;
    const rows = marks === undefined ? found : markedRows(marks, table, found);
    if (rows.length === 0) return;
    const isRanked = !hasScores || minScore > 0 || areContenders || this.#couldScore(table, table.offsetOf(rows[0]!));
    const matches = hasScores && isRanked ? this.#scored(table, rows) : { table, rows, scores: undefined };
    this.#total += matches.rows.length;
    this.#places?.addRows(table, matches.rows);
    aggregations.addRows(this.#aggregations, table, matches.rows);
    if (isRanked && size > 0) this.#rankRows(matches);
  }

  /** Those of the rows, which begin at `offset`, that can be among the best by their scores. Undefined if many can. */
  contenders(table: Table, rows: Rows, offset: number): Rows | undefined {
    const { clause, wanted } = this.#request;
    const least = this.#leastScore(table, offset);
    if (least <= 0) return undefined;
    // Repeated texts give many equal scores, which the ceiling rules out faster.
    const mayBeFew = clause.score.columns?.contenders !== undefined && !wanted.hasRepeatedTexts(table);
    const few = mayBeFew ? contendersOf(clause, table, rows, roundedUpTo(least)) : undefined;
    return few ?? (this.#couldScore(table, offset) ? undefined : NO_ROWS);
  }

  #couldScore(table: Table, offset: number): boolean {
    const least = this.#leastScore(table, offset);
    return least <= 0 || !(Math.fround(ceilingOf(this.#request.clause, table)) < least);
  }

  /** The score that a row of the table from this offset on needs to be among the best. */
  #leastScore(table: Table, offset: number): number {
    const { sort } = this.#request;
    const { name, isDescending } = sort.keys[0]!;
    const last = name === '_score' && isDescending ? this.#best.last() : undefined;
    if (last === undefined || !Number.isFinite(last.score)) return 0;
    const winsTies = sort.keys.length > 1 || comparePlaces(sort, { ...table.source, offset }, last) < 0;
    return winsTies ? last.score : neighbor(last.score, 1);
  }

  #scored(table: Table, rows: Rows): Matches {
    const scores = new Float32Array(scoreMatches(this.#request.clause, table, rows));
    const least = Math.fround(this.#request.minScore);
    let most = 0;
    for (let at = 0; at < scores.length; at++) if (scores[at]! > most) most = scores[at]!;
    if (most >= least) this.#scoreMax = Math.max(this.#scoreMax, most);
    if (least <= 0) return { table, rows, scores };
    return {
      table,
      rows: rows.filter((_, at) => scores[at]! >= least),
      scores: scores.filter((each) => each >= least),
    };
  }

  #rankRows(matches: Matches): void {
    const { table, rows, scores } = matches;
    const { keys } = this.#request.sort;
    const { topic, partition } = table.source;
    const readers = keys.map(
      (key) => key.ofRows?.(table) ?? ((row: number, score: number) => key.valueOf(table.document(row), score)),
    );
    // Most rows are ruled out by the best of those before. Values often ascend, so the last rows come first then.
    const isBackward = keys[0]!.isDescending && keys[0]!.name !== '_score';
    for (let [left, count] = [rowsAfter(this.#request, matches), FIRST_ROWS]; left.length > 0; count *= 4) {
      const some = isBackward ? left.subarray(-count) : left.subarray(0, count);
      left = isBackward ? left.subarray(0, -some.length) : left.subarray(count);
      const last = this.#best.last();
      const contenders = last === undefined ? some : rowsAbove(this.#request, matches, some, last);
      for (const row of isBackward ? contenders.toReversed() : contenders) {
        table.tick();
        const score = scores?.[firstFrom(rows, row)] ?? 0;
        const offset = table.offsetOf(row);
        // Only its place is known until the record is read.
        const document = { topic, partition, offset, timestamp: 0 } as Document;
        this.#best.add({ sort: readers.map((read) => read(row, score)), topic, partition, offset, score, document });
      }
    }
  }

  #isSuperseded(partition: number, offset: number): boolean {
    const { marks } = this.#request;
    if (marks === undefined) return false;
    return !this.#counts.getOrInsertComputed(partition, () => offsetTest(marks.get(partition) ?? NO_OFFSETS))(offset);
  }

  #count(document: Document, score: number): void {
    const { aggregations, size } = this.#request;
    this.#total++;
    this.#places?.add(document.partition, document.offset);
    if (score > this.#scoreMax) this.#scoreMax = score;
    if (!aggregations.isEmpty) aggregations.add(this.#aggregations, document);
    if (size > 0) this.#rank(document, score);
  }

  #rank(document: Document, score: number): void {
    const { topic, partition, offset } = document;
    const values = this.#request.sort.keys.map((key) => key.valueOf(document, score));
    this.#best.add({ sort: values, topic, partition, offset, score, document }, kept);
  }

  /** Whether a document with this first sort value could be among the best. */
  couldRank(value: number): boolean {
    return this.#best.couldRank(value);
  }

  /**
   * Whether a record is too new to matter. A scan for the oldest cannot end early, since any record may be older than
   * those before.
   */
  skips(timestamp: number): boolean {
    const { sort, countMax } = this.#request;
    if (sort.time !== 'oldest' || this.#total <= countMax) return false;
    if (!needsOnlyBest(this.#request) || !this.#best.isOutranked(timestamp)) return false;
    this.#isCut = true;
    return true;
  }

  /** The locations of the best documents, in order. */
  places(): readonly Place[] {
    return this.#best.sorted().map(({ document }) => document);
  }

  /** The results so far. `read` loads the content of documents that have only a location. */
  findings(read: (place: Place) => Document | undefined = (place) => place as Document): Findings {
    const hits: FoundHit[] = [];
    let length = 0;
    let lacksHits = false;
    for (const candidate of this.#best.sorted()) {
      const hit = this.#render(candidate, read);
      lacksHits ||= hit === undefined;
      if (hit === undefined) continue;
      length += textLength(hit);
      if (length > HITS_LENGTH_MAX) break;
      hits.push(hit);
    }
    return {
      places: this.#places?.all,
      undecoded: [...this.#undecoded.values()],
      total: this.#total,
      isCut: this.#isCut,
      lacksHits,
      scoreMax: this.#scoreMax,
      ...(length > HITS_LENGTH_MAX ? { hits: [], isTooLarge: true } : { hits }),
      aggregations: this.#aggregations,
      aggregationBytes: this.#request.aggregations.bytes,
    };
  }

  #render(
    { document: found, ...ranked }: Candidate,
    read: (place: Place) => Document | undefined,
  ): FoundHit | undefined {
    const known = this.#rendered.get(found);
    if (known !== undefined) return known;
    const document = read(found);
    if (document === undefined) return undefined;
    const { source: filter, fields, highlight, named } = this.#request;
    const source = filter(document);
    const single = fields?.(document);
    const marked = highlight?.(document);
    const hit = {
      ...ranked,
      id: givenId(document),
      source: source === undefined ? undefined : toJson(source),
      fields: single === undefined ? undefined : toJson(single),
      highlight: marked === undefined ? undefined : JSON.stringify(marked),
      matched: [...named].filter(([, { score }]) => score(document) !== NO_MATCH).map(([name]) => name),
    };
    this.#rendered.set(found, hit);
    return hit;
  }
}

/** The next higher or lower score. */
function neighbor(score: number, step: 1 | -1): number {
  const scores = Float32Array.of(score);
  new Int32Array(scores.buffer)[0]! += step;
  return scores[0]!;
}

/** Just below the lowest number that is rounded to this score. */
function roundedUpTo(score: number): number {
  return ((score + neighbor(score, -1)) / 2) * (1 - 1e-12);
}

/** Whether, after `countMax` matches, only the records with the best timestamps matter. */
export function needsOnlyBest({ sort, aggregations, hasScores }: SearchRequest): boolean {
  return sort.time !== undefined && aggregations.isEmpty && !hasScores;
}

export function textLength({ source, fields, highlight }: FoundHit): number {
  return (source?.length ?? 0) + (fields?.length ?? 0) + (highlight?.length ?? 0);
}

/** The best hits of several results, and of `others`. Throws SearchError. */
export function bestHits(request: SearchRequest, all: readonly Findings[], others: Findings['hits']): Findings['hits'] {
  const lists = all.map(({ hits }) => hits);
  const own = bestOfLists(request, lists);
  // The limit must not depend on how many threads have found the hits.
  if (all.some(({ isTooLarge }) => isTooLarge) || own.reduce((sum, hit) => sum + textLength(hit), 0) > HITS_LENGTH_MAX)
    throw new SearchError('the hits have more than 64 MB: lower size, or choose fields with _source');
  return bestOfLists(request, [others, own]);
}

function bestOfLists(request: SearchRequest, all: readonly Findings['hits'][]): Findings['hits'] {
  const lists = all.filter(({ length }) => length > 0);
  if (lists.length <= 1) return lists[0] ?? [];
  const best = new Best<FoundHit>(request);
  for (const hits of lists) for (const hit of hits) best.add(hit);
  return best.sorted();
}

/** Merges the results of several threads or topics, and further hits. */
export function mergeFindings(
  request: SearchRequest,
  all: readonly Findings[],
  others: Findings['hits'] = [],
): Findings {
  const hits = bestHits(request, all, others);
  const aggregations = request.aggregations.start();
  let total = 0;
  let scoreMax = 0;
  for (const findings of all) {
    total += findings.total;
    scoreMax = Math.max(scoreMax, findings.scoreMax);
    request.aggregations.merge(aggregations, findings.aggregations);
  }
  const places = all.flatMap((each) => each.places ?? []);
  return { places, total, scoreMax, hits, aggregations, aggregationBytes: request.aggregations.bytes };
}
