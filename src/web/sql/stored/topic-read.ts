import { isSystemError } from '../../../base/index.ts';
import { usableParts } from '../../columns/index.ts';
import type { ScanRange } from '../../scan/index.ts';
import { readsOnlyNewest } from '../engine/newest.ts';
import type { EngineParts } from '../engine/parts.ts';
import type { Syntax } from '../engine/syntax.ts';
import type { TopicTable } from '../engine/topic-table.ts';
import type { Parameters } from '../messages.ts';
import { joinedRanges, probedRanges, probeOf } from './narrowing.ts';
import { endsEarly, showsWholeRecords } from './query-forms.ts';
import { StoredTopic, UnusableError } from './stored-topic.ts';
import { storedRows, type ViewParts } from './stored-view.ts';

/** Opening more parts takes longer than a scan usually needs for the first matches. */
const FEW_PARTS = 200;

/**
 * Where a query gets the records of one table, in all its attempts. It begins with the columns of the store. If it needs
 * more than they hold, they still select the records that it reads from the log.
 */
export class TopicRead {
  /** The offsets to scan. They are fixed at the start, so that the query sees the data as of then. */
  ranges: readonly ScanRange[];
  /** Number of offsets that the store has saved from the scan. */
  indexedRecords = 0;
  readonly #all: readonly ScanRange[];
  readonly #parts: EngineParts;
  #stored: StoredTopic | undefined;
  #needsRecords = false;
  #unresolved: string | undefined;
  #used: StoredTopic | undefined;

  constructor(ranges: readonly ScanRange[], parts: EngineParts) {
    this.#all = ranges;
    this.ranges = ranges;
    this.#parts = parts;
  }

  get usesColumns(): boolean {
    return this.#stored !== undefined;
  }

  async findStore({ topic, topicId, format }: TopicTable, syntax: Syntax): Promise<void> {
    const { store, decoder } = this.#parts;
    const isBrief = endsEarly(syntax);
    if (store === undefined || format !== undefined || syntax.isDescription || this.#all.length === 0) return;
    if (isBrief && syntax.statement['where_clause'] == null) return;
    const own = decoder.forTopic(topic);
    const fingerprintOf = async (key: number | string): Promise<string> => {
      this.#unresolved = (await own.whyUnresolved(key)) ?? this.#unresolved;
      return own.fingerprint(key);
    };
    const partitions = await store.partitionsOf(topic, topicId);
    try {
      const found = await usableParts(partitions, this.#all, { fingerprintOf, onInvalid: store.invalidate });
      if (found.length === 0 || (isBrief && found.length > FEW_PARTS)) return;
      const stored = new StoredTopic(found, this.#all, store.folder, store.invalidate);
      if (readsOnlyNewest(syntax, stored.rest)) return;
      this.#use(stored);
      this.#needsRecords = showsWholeRecords(syntax);
    } catch (error) {
      if (!isSystemError(error)) throw error;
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
    [this.#stored, this.#used, this.ranges, this.indexedRecords] = [undefined, undefined, this.#all, 0];
  }

  /**
   * The query for the rows that come from columns, if any. It may change `ranges`. `createView` gives the table's name
   * to a query.
   */
  async storedRows(
    view: ViewParts,
    { syntax, parameters }: { readonly syntax: Syntax; readonly parameters: Parameters },
    createView: (rows: string) => Promise<void>,
  ): Promise<string | undefined> {
    const stored = this.#stored;
    if (stored === undefined) return undefined;
    try {
      if (!this.#needsRecords) return storedRows(stored, view, syntax);
      const { duck } = this.#parts;
      const probe = await probeOf(syntax, parameters, duck);
      if (probe !== undefined) await createView(storedRows(stored, view, probe.syntax));
      // If the probe fails, the query itself reports the error or adapts its columns.
      const found = probe && (await probedRanges(probe, stored.offsetCount, duck).catch(() => undefined));
      if (found === undefined) this.giveUp();
      else {
        this.#stored = undefined;
        this.ranges = joinedRanges([...found, ...stored.rest]);
      }
    } catch (error) {
      if (!(error instanceof UnusableError)) throw error;
      this.giveUp();
    }
    return undefined;
  }

  /** The first undecodable record that the columns have stood for, with the reason. */
  undecoded(side: 'key' | 'value'): { readonly place: string; readonly reason: string } | undefined {
    for (const { partition, to, description } of this.#used?.parts ?? []) {
      const { offset = to, reason = '' } = description.undecoded[side] ?? {};
      if (offset < to) return { place: `partition ${partition}, offset ${offset}`, reason };
    }
    return undefined;
  }

  /** `Decoded.unresolved` of some of these records. */
  get unresolved(): string | undefined {
    return this.#used && this.#unresolved;
  }

  #use(stored: StoredTopic): void {
    this.ranges = stored.rest;
    this.indexedRecords = stored.offsetCount;
    if (stored.parts.length > 0) [this.#stored, this.#used] = [stored, stored];
  }
}
