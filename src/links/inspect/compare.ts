import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { EARLIEST, findOffsets, type KafkaClient, LATEST, type TopicPartition } from '../../client/index.ts';
import { batchHeader, type KafkaRecord } from '../../protocol/index.ts';
import { BatchCursor, recordsOf } from './batch-cursor.ts';

/** Limit for unmatched keys; about 200 MB of memory. */
const UNMATCHED_KEYS_MAX = 2_000_000;
/** Positions in a batch header. Batches are compared from the attributes to the producer id, and from the count on. */
const [ATTRIBUTES_AT, PRODUCER_AT, COUNT_AT] = [21, 43, 57];

export type Side = 'source' | 'copy';

export interface Comparison extends TopicPartition {
  readonly clients: Readonly<Record<Side, KafkaClient>>;
  readonly topicIds: Readonly<Record<Side, string>>;
  readonly from: number;
  readonly to: number;
  readonly isCompacted: boolean;
  /** A promoted topic has its own retention; a mirror deletes only what the source has deleted. */
  readonly isPromoted: boolean;
  readonly signal: AbortSignal | undefined;
  readonly onProgress: (offsets: number) => void;
}

export interface Difference {
  readonly offset: number;
  readonly message: string;
}

/**
 * Compares the committed records of a partition on both sides. Each side compacts by itself, so a record may be on one
 * side only, if it is a tombstone or a later record has its key.
 */
export class PartitionComparison {
  /** Number of records that are equal on both sides. */
  records = 0;
  /** Number of records that compaction has removed from one side. */
  compacted = 0;
  /** Number of records only at the source, which a since-removed tombstone may have deleted after the promotion. */
  uncomparable = 0;
  readonly #task: Comparison;
  readonly #cursors: Readonly<Record<Side, BatchCursor>>;
  /** Records on one side only that no later record has replaced so far, by the digest of their key. */
  readonly #unmatched = new Map<string, { readonly offset: number; readonly side: Side }>();

  constructor(task: Comparison) {
    this.#task = task;
    this.#cursors = { source: this.#cursor('source', task.from), copy: this.#cursor('copy', task.from) };
  }

  /** The offset from which the source returned no records, although it ends later. */
  get unreadFrom(): number | undefined {
    return this.#cursors.source.unreadFrom;
  }

  /** Returns the first difference. Rejects if the comparison cannot be completed. */
  async run(): Promise<Difference | undefined> {
    const { from, to, signal, onProgress } = this.#task;
    const { source, copy } = this.#cursors;
    for (let offset = from; offset < to;) {
      signal?.throwIfAborted();
      const [theirs, ours] = await Promise.all([source.batch(offset, to), copy.batch(offset, to)]);
      const start = Math.min(to, Math.max(source.logStartOffset, copy.logStartOffset));
      const ends = [theirs, ours].map((batch) => (batch === undefined ? to : batchHeader.lastOffset(batch, 0) + 1));
      const end = start > offset ? start : Math.min(to, ...ends);
      const difference = start > offset ? await this.#checkStart(offset) : this.#compare(theirs, ours, offset, end);
      if (difference !== undefined) return difference;
      onProgress(end - offset);
      offset = end;
    }
    return this.#checkUnmatched();
  }

  async #checkStart(offset: number): Promise<Difference | undefined> {
    const { logStartOffset } = this.#cursors.copy;
    if (this.#task.isPromoted || logStartOffset <= offset) return undefined;
    const start = Math.max(offset, await this.#offsetAt('source', EARLIEST));
    return start < logStartOffset ? { offset: start, message: `the copy begins at ${logStartOffset}` } : undefined;
  }

  #compare(theirs: Buffer | undefined, ours: Buffer | undefined, from: number, to: number): Difference | undefined {
    if (
      theirs !== undefined &&
      ours !== undefined &&
      this.#unmatched.size === 0 &&
      isSameWithin(theirs, ours, from, to)
    ) {
      this.records += batchHeader.recordsCount(ours, 0);
      return undefined;
    }
    const [atSource, inCopy] = [recordsOf(theirs, from, to), recordsOf(ours, from, to)];
    for (let [s, c] = [0, 0]; s < atSource.length || c < inCopy.length;) {
      const offset = Math.min(atSource[s]?.offset ?? to, inCopy[c]?.offset ?? to);
      const source = atSource[s]?.offset === offset ? atSource[s++] : undefined;
      const copy = inCopy[c]?.offset === offset ? inCopy[c++] : undefined;
      const message =
        source !== undefined && copy !== undefined
          ? this.#both(source, copy)
          : this.#alone((source ?? copy)!, source === undefined ? 'copy' : 'source');
      if (message !== undefined) return { offset, message };
    }
    return undefined;
  }

  #both(source: KafkaRecord, copy: KafkaRecord): string | undefined {
    const fields = ['timestamp', 'key', 'value', 'headers'] as const;
    const field = fields.find((name) => !isDeepStrictEqual(source[name], copy[name]));
    if (field !== undefined) return `the records have different ${field === 'headers' ? field : `${field}s`}`;
    this.records++;
    this.#replace(source);
    return undefined;
  }

  #alone(record: KafkaRecord, side: Side): string | undefined {
    if (!this.#task.isCompacted) return onlyAt(side);
    this.compacted++;
    this.#replace(record);
    // Compaction also removes records without a key.
    if (record.key === null || record.value === null) return undefined;
    if (this.#unmatched.size >= UNMATCHED_KEYS_MAX)
      throw new Error(`more than ${UNMATCHED_KEYS_MAX} keys are compacted on one side only: try again later`);
    this.#unmatched.set(digestOf(record.key), { offset: record.offset, side });
    return undefined;
  }

  #replace({ key }: KafkaRecord): void {
    if (key !== null && this.#unmatched.size > 0) this.#unmatched.delete(digestOf(key));
  }

  /** Searches after the range for records that replace the unmatched ones, then checks whether the rest still exist. */
  async #checkUnmatched(): Promise<Difference | undefined> {
    const { to, isPromoted, signal } = this.#task;
    let removedHere = 0;
    for (const side of ['source', 'copy'] as const) {
      const end = this.#unmatched.size === 0 ? 0 : await this.#offsetAt(side, LATEST);
      const cursor = this.#cursor(side, to);
      for (let offset = to; offset < end && this.#unmatched.size > 0;) {
        signal?.throwIfAborted();
        const batch = await cursor.batch(offset, end);
        for (const record of recordsOf(batch, offset, end)) this.#replace(record);
        offset = batch === undefined ? end : batchHeader.lastOffset(batch, 0) + 1;
      }
      if (side === 'copy' && isPromoted) removedHere = end - to - cursor.stored;
    }
    const cursors = { source: this.#cursor('source', 0), copy: this.#cursor('copy', 0) };
    for (const { offset, side } of this.#unmatched.values()) {
      if (recordsOf(await cursors[side].batch(offset, offset + 1), offset, offset + 1).length === 0) continue;
      // Each record that compaction has removed after the promotion may have been the tombstone of one key.
      if (side === 'copy' || this.uncomparable >= removedHere)
        return { offset, message: `${onlyAt(side)}, and no later record has its key` };
      this.uncomparable++;
    }
    return undefined;
  }

  #cursor(side: Side, offset: number): BatchCursor {
    const { clients, topic, topicIds, partition } = this.#task;
    return new BatchCursor(clients[side], { topic, topicId: topicIds[side], partition, offset });
  }

  async #offsetAt(side: Side, timestamp: number): Promise<number> {
    const { clients, topic, partition } = this.#task;
    return (await findOffsets(clients[side], topic, [partition], timestamp, false)).get(partition)!.offset;
  }
}

/**
 * Whether the batches lie within the range, and are equal except for leader epoch and producer, which links replace.
 */
function isSameWithin(a: Buffer, b: Buffer, from: number, to: number): boolean {
  const base = batchHeader.baseOffset(a, 0);
  if (base !== batchHeader.baseOffset(b, 0) || base < from || batchHeader.lastOffset(a, 0) >= to) return false;
  const isSame = (start: number, end?: number): boolean => a.subarray(start, end).equals(b.subarray(start, end));
  return isSame(ATTRIBUTES_AT, PRODUCER_AT) && isSame(COUNT_AT);
}

function onlyAt(side: Side): string {
  return `only the ${side} has a committed record there`;
}

function digestOf(key: Buffer): string {
  return hash('sha1', key, 'base64');
}
