import { isSystemError } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { DamagedStoreError, describePart, hasAllOffsets, type Marks, usableParts } from '../../store/index.ts';
import { readsOnlyNewest } from '../engine/newest.ts';
import type { EngineParts } from '../engine/parts.ts';
import { endsEarly, showsWholeRecords } from '../engine/query-forms.ts';
import type { Syntax } from '../engine/syntax.ts';
import { DECODED_KEY, type TopicTable } from '../engine/topic-table.ts';
import type { Parameters, TopicMarks } from '../messages.ts';
import { chunkOf, type Suspect, suspectsIn } from './misfits.ts';
import { joinedRanges, probedRanges, probeOf } from './narrowing.ts';
import type { DescribedPart } from './parquet-rows.ts';
import { partsMeeting } from './part-choice.ts';
import { MISFITS_MAX, StoredTopic, UnusableError } from './stored-topic.ts';
import { storedRows, type ViewParts } from './stored-view.ts';

/** Opening more parts takes longer than a scan usually needs for the first matches. */
const FEW_PARTS = 200;
/** Each failure of a part repeats the checks of the others. After so many, all are scanned. */
const FAILURES_MAX = 10;
const IRREGULAR: Suspect = { path: ['_is_irregular'], kind: 'boolean' };

export interface ReadQuery {
  readonly syntax: Syntax;
  readonly parameters: Parameters;
  /** The table's view leaves out some of the rows. */
  readonly hasHiddenRows?: boolean;
}

/**
 * Where a query gets the records of one table, in all its attempts. It begins with the columns of the store. If it needs
 * more than they hold, they still select the records that it reads from the log.
 */
export class TopicRead {
  /** The offsets to scan. They are fixed at the start, so that the query sees the data as of then. */
  ranges: readonly ScanRange[];
  /** Number of offsets that the store has saved from the scan. */
  indexedRecords = 0;
  /** All offsets of the query. */
  readonly all: readonly ScanRange[];
  readonly marked: TopicMarks | null;
  /** The records that count, unless all do. */
  readonly marks: Marks | undefined;
  readonly #parts: EngineParts;
  #stored: StoredTopic | undefined;
  #needsRecords = false;
  #failures = 0;
  #unresolved: string | undefined;

  constructor(ranges: readonly ScanRange[], parts: EngineParts, marked: TopicMarks | null) {
    const ends = new Map(marked?.ranges.map(({ partition, to }) => [partition, to]));
    const withMarks = ranges.map((range) => ({ ...range, to: Math.min(range.to, ends.get(range.partition) ?? 0) }));
    this.all = marked === null ? ranges : withMarks.filter(({ from, to }) => from < to);
    this.ranges = this.all;
    this.marked = marked;
    const countsAll = ({ partition, from, to }: ScanRange): boolean =>
      hasAllOffsets(marked!.marks.get(partition)!, from, to);
    this.marks = marked === null || this.all.every(countsAll) ? undefined : marked.marks;
    this.#parts = parts;
  }

  get usesColumns(): boolean {
    return this.#stored !== undefined && !this.#needsRecords;
  }

  async findStore({ topic, topicId, format, hasEncodedKeys }: TopicTable, syntax: Syntax): Promise<void> {
    const { store, decoder } = this.#parts;
    const isBrief = endsEarly(syntax);
    if (store === undefined || format !== undefined || syntax.isDescription || this.all.length === 0) return;
    if (syntax.statement['where_clause'] == null && (isBrief || readsOnlyNewest(syntax, this.all))) return;
    const own = decoder.forTopic(topic);
    const fingerprintOf = async (key: number | string): Promise<string> => {
      this.#unresolved = (await own.whyUnresolved(key)) ?? this.#unresolved;
      return own.fingerprint(key);
    };
    const partsMax = isBrief ? FEW_PARTS : Number.POSITIVE_INFINITY;
    const partitions = await store.partitionsOf({ topic, topicId, ranges: this.all, partsMax });
    try {
      const usable = await usableParts(partitions, this.all, { fingerprintOf, onInvalid: store.invalidate });
      if (usable.length === 0 || usable.length > partsMax) return;
      const found = usable.map((part) => ({ ...part, description: describePart(part.path) }));
      const needsKeys = syntax.words.has(DECODED_KEY) || (syntax.hasStar && hasEncodedKeys);
      const irregular = found.map(({ description }) => chunkOf(description.shape, IRREGULAR)?.values ?? 0);
      const areFew = irregular.reduce((sum, count) => sum + count) <= MISFITS_MAX;
      const alike = found.filter((part, at) => isLikeRecords(part, needsKeys) && (areFew || irregular[at] === 0));
      const stored = new StoredTopic(alike, this.all, store);
      if (readsOnlyNewest(syntax, stored.rest)) return;
      this.#use(stored);
      this.#needsRecords = showsWholeRecords(syntax);
    } catch (error) {
      if (error instanceof DamagedStoreError) store.invalidate({ kind: 'damaged', path: error.cause as string });
      else if (!isSystemError(error)) throw error;
      this.giveUp((error as Error).message);
    }
  }

  /** The query has asked the columns for a value that only the records have. */
  needRecords(): void {
    this.#needsRecords = true;
  }

  /** Scans everything. */
  giveUp(problem?: string): void {
    if (problem !== undefined)
      this.#parts.store!.report(`SQL cannot read the columns of a topic, and scans it: ${problem}`);
    [this.#stored, this.ranges, this.indexedRecords] = [undefined, this.all, 0];
  }

  /**
   * The query for the rows that come from columns, if any. It may change `ranges`. `createView` gives the table's name
   * to a query.
   */
  async storedRows(
    view: ViewParts,
    query: ReadQuery,
    createView: (rows: string) => Promise<void>,
  ): Promise<string | undefined> {
    const [stored, { syntax, parameters, hasHiddenRows = false }] = [this.#stored, query];
    if (stored === undefined) return undefined;
    try {
      const misfits = await stored.misfits((shape) => suspectsIn(shape, view.table, view.columns, syntax));
      const scanned = [...misfits, ...(await stored.misfits(() => [IRREGULAR]))];
      this.ranges = joinedRanges([...scanned, ...stored.rest]);
      const { duck } = this.#parts;
      const parts = await partsMeeting(view.conditions, stored.parts, view.columns, duck);
      if (!this.#needsRecords) return await storedRows(stored, parts, view, syntax, scanned);
      // Each attempt probes again, since wider types can change the conditions and the order.
      const probe = await probeOf(syntax, parameters, duck, hasHiddenRows);
      if (probe !== undefined) await createView(await storedRows(stored, parts, view, probe.syntax, scanned));
      // If the probe fails, the query itself reports the error or adapts its columns.
      const found = probe && (await probedRanges(probe, stored.offsetCount, duck).catch(() => undefined));
      if (found === undefined) this.giveUp();
      else this.ranges = joinedRanges([...found, ...this.ranges]);
    } catch (error) {
      if (!(error instanceof UnusableError)) throw error;
      stored.leaveOut(++this.#failures < FAILURES_MAX ? error.parts : stored.parts);
      this.#use(stored);
      return this.storedRows(view, query, createView);
    }
    return undefined;
  }

  /** The first undecodable record that the columns have stood for, with the reason. */
  undecoded(side: 'key' | 'value'): { readonly place: string; readonly reason: string } | undefined {
    for (const { partition, to, description } of this.#stored?.parts ?? []) {
      const { offset = to, reason = '' } = description.undecoded[side] ?? {};
      if (offset < to) return { place: `partition ${partition}, offset ${offset}`, reason };
    }
    return undefined;
  }

  /** `Decoded.unresolved` of some of these records. */
  get unresolved(): string | undefined {
    return this.#stored && this.#unresolved;
  }

  #use(stored: StoredTopic): void {
    this.ranges = stored.rest;
    this.indexedRecords = stored.offsetCount;
    this.#stored = stored.parts.length > 0 ? stored : undefined;
  }
}

/** A part knows only its first undecodable record, so it cannot say whether there is one after that. */
function isLikeRecords({ isExact, description, from }: DescribedPart, needsKeys: boolean): boolean {
  const { key, value } = description.undecoded;
  const firstOffsets = [value?.offset ?? from, (needsKeys ? key?.offset : undefined) ?? from];
  return isExact && Math.min(...firstOffsets) >= from;
}
