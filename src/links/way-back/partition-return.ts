import { isDeepStrictEqual } from 'node:util';
import { EARLIEST, findOffsets, type KafkaClient, sendRecords, type TopicPartition } from '../../client/index.ts';
import { batchHeader, type KafkaRecord } from '../../protocol/index.ts';
import { BatchCursor, recordsOf } from '../inspect/batch-cursor.ts';
import type { Side } from '../inspect/compare.ts';
import { LateRecords } from './late-records.ts';

/** Batch size; well below the usual max.message.bytes, since the batches are not compressed. */
const BATCH_BYTES = 256 * 1024;
/** An upper bound for the lengths, the offset and the timestamp of a record, or for the lengths of a header. */
const FIELD_BYTES = 32;
const TOO_MANY =
  'the source has more than a million late writes, too many to find their copies here: leave the topic out with --topics';

export interface ReturnedPartition extends TopicPartition {
  readonly clients: Readonly<Record<Side, KafkaClient>>;
  readonly topicIds: Readonly<Record<Side, string>>;
  /** The offset where mirroring ended. Both sides have the same records below it. */
  readonly from: number;
  /** The end offset in this cluster. */
  readonly to: number;
  /** False if the source gives each record the time of its arrival. */
  readonly keepsTimestamps: boolean;
  /** Whether the source compacts the topic. */
  readonly isCompacted: boolean;
  /** Records that fail this test do not count on either side. */
  readonly counts: (record: KafkaRecord) => boolean;
  readonly signal: AbortSignal | undefined;
}

/** How far a partition has gone back. */
export interface Progress {
  /** The offsets after the last returned record, in this cluster and at the source. */
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  /** Number of returned records. */
  readonly records: number;
}

/** Where the source has the records that were written here. */
export interface Matching {
  readonly progress: Progress;
  /** The local offset of the first record that the source lacks. */
  readonly lacking: number | undefined;
  /** Number of records that only the source has, after those of earlier returns. */
  readonly others: number;
  /** Compaction or retention at the source has removed records of an earlier return. */
  readonly isPartlyRemoved: boolean;
  /** The records that the source lacks. Can be read once. */
  unsent(): AsyncIterable<KafkaRecord>;
  /** Translates one of the requested local offsets to the source's offset. */
  offsetAtSource(offset: number): number;
  /** The first record at or after an offset of the source that only the source has. */
  otherFrom(offset: number): number | undefined;
}

/**
 * Searches the source for this cluster's records, in order, so that a return can be interrupted and repeated at any
 * point. Copies of late writes count as found. `asked`: local offsets to translate. `recorded`: what the link knows of earlier returns.
 */
export async function match(
  task: ReturnedPartition,
  sourceEnd: number,
  asked: readonly number[],
  recorded?: Progress,
): Promise<Matching> {
  const pending = asked.filter((offset) => offset > task.from).sort((a, b) => b - a);
  const translated = new Map<number, number>();
  const translateUpTo = (offset: number, atSource: number): void => {
    while (pending.length > 0 && pending.at(-1)! <= offset) translated.set(pending.pop()!, atSource);
  };
  const otherRanges: [from: number, to: number][] = [];
  const late = new LateRecords(task);
  /** A group that has not read the copy of a late write goes on at its original. The others have read that. */
  const noteCopy = (offset: number, atSource: number): void => {
    translateUpTo(offset, atSource);
    for (const [each, at] of translated) translated.set(each, Math.min(at, atSource));
    const index = otherRanges.findIndex(([from, to]) => from <= atSource && atSource < to);
    if (index === -1) return;
    const [from, to] = otherRanges[index]!;
    const parts: typeof otherRanges = [
      [from, atSource],
      [atSource + 1, to],
    ];
    otherRanges.splice(index, 1, ...parts.filter((part) => part[0] < part[1]));
  };
  const search = async (start: Progress, to: number, sourceTo: number) => {
    const ours = recordsBetween(task, 'copy', start.endOffset, to);
    let [progress, others] = [start, 0];
    /** The next record here that is not the copy of a late write. */
    const nextOwn = async (): Promise<KafkaRecord | undefined> => {
      for (;;) {
        const { value: record } = await ours.next();
        const atSource = record && late.take(record);
        if (record === undefined || atSource === undefined) return record;
        noteCopy(record.offset, atSource);
        progress = { ...progress, endOffset: record.offset + 1, records: progress.records + 1 };
        if (atSource >= start.sourceEndOffset) others--;
      }
    };
    let wanted = await nextOwn();
    for await (const record of recordsBetween(task, 'source', start.sourceEndOffset, sourceTo)) {
      const { offset } = record;
      if (wanted !== undefined && isSame(record, wanted, task.keepsTimestamps)) {
        translateUpTo(wanted.offset, offset);
        progress = { endOffset: wanted.offset + 1, sourceEndOffset: offset + 1, records: progress.records + 1 };
        late.supersede(record);
        wanted = await nextOwn();
        continue;
      }
      others++;
      if (wanted !== undefined || to < task.to) late.add(record);
      const last = otherRanges.at(-1);
      if (last !== undefined && last[1] >= progress.sourceEndOffset) last[1] = offset + 1;
      else otherRanges.push([offset, offset + 1]);
    }
    return { progress, others, lacking: wanted?.offset };
  };

  const nothing = { endOffset: task.from, sourceEndOffset: task.from, records: 0 };
  const earlier = recorded ?? nothing;
  const keptEnd = Math.min(earlier.sourceEndOffset, sourceEnd);
  const kept = await search(nothing, earlier.endOffset, keptEnd);
  const hasGaps = kept.progress.records + kept.others < keptEnd - task.from;
  const hasLost =
    keptEnd < earlier.sourceEndOffset || (kept.lacking !== undefined && !(await mayHaveRemoved(task, hasGaps)));
  if (recorded !== undefined && hasLost) return match(task, sourceEnd, asked);
  // If the returned records took up all of these offsets, none of them is a record that only the source has.
  if (earlier.records === earlier.sourceEndOffset - task.from) otherRanges.length = 0;
  // Offsets after a removed record translate to its place, so that no group skips a record.
  translateUpTo(earlier.endOffset - 1, kept.progress.sourceEndOffset);
  // Behind a removed record, returned ones have counted as late writes.
  if (kept.lacking !== undefined) late.clear();
  const found = await search(earlier, task.to, sourceEnd);
  return {
    ...found,
    isPartlyRemoved: kept.lacking !== undefined,
    async *unsent() {
      if (late.isFull) throw new Error(TOO_MANY);
      for await (const record of recordsBetween(task, 'copy', found.lacking ?? task.to, task.to)) {
        if (late.take(record) !== undefined) continue;
        late.supersede(record);
        yield record;
      }
    },
    offsetAtSource: (offset) =>
      offset <= task.from ? offset : (translated.get(offset) ?? found.progress.sourceEndOffset),
    otherFrom(offset) {
      const range = otherRanges.find(([, to]) => to > offset);
      return range && Math.max(offset, range[0]);
    },
  };
}

/** Whether compaction or retention at the source explains a missing record. `hasGaps`: some offsets have no record. */
async function mayHaveRemoved(task: ReturnedPartition, hasGaps: boolean): Promise<boolean> {
  const { clients, topic, partition, from } = task;
  if (task.isCompacted && hasGaps) return true;
  return (await findOffsets(clients.source, topic, [partition], EARLIEST, true)).get(partition)!.offset > from;
}

export type SentRecord = Pick<KafkaRecord, 'key' | 'value' | 'headers' | 'timestamp'>;

/** Sends records to the same partition of the source. Returns their number. */
export async function send(
  task: ReturnedPartition,
  records: AsyncIterable<SentRecord> | Iterable<SentRecord>,
): Promise<number> {
  let [batch, batchBytes, sent] = [[] as SentRecord[], 0, 0];
  const flush = async (): Promise<void> => {
    const inputs = batch.map(({ key, value, headers, timestamp }) => ({ key, value, headers, timestamp }));
    sent += (await sendRecords(task.clients.source, task, inputs)).length;
    [batch, batchBytes] = [[], 0];
  };
  for await (const record of records) {
    const bytes = [record, ...record.headers].reduce(
      (sum, { key, value }) => sum + FIELD_BYTES + Buffer.byteLength(key ?? '') + (value?.length ?? 0),
      0,
    );
    if (batchBytes + bytes > BATCH_BYTES) await flush();
    batch.push(record);
    batchBytes += bytes;
  }
  if (batch.length > 0) await flush();
  return sent;
}

/** Whether committed records follow the task's range, up to `end`. Transaction markers do not count. */
export async function hasLaterRecords(task: ReturnedPartition, end: number): Promise<boolean> {
  return (await recordsBetween(task, 'copy', task.to, end).next()).done !== true;
}

export async function* recordsBetween(
  { clients, topic, topicIds, partition, counts, signal }: ReturnedPartition,
  side: Side,
  from: number,
  to: number,
): AsyncGenerator<KafkaRecord, undefined> {
  const cursor = new BatchCursor(clients[side], { topic, topicId: topicIds[side], partition, offset: from });
  for (let offset = from; offset < to;) {
    signal?.throwIfAborted();
    const batch = await cursor.batch(offset, to);
    if (batch === undefined) return;
    yield* recordsOf(batch, offset, to).filter(counts);
    offset = batchHeader.lastOffset(batch, 0) + 1;
  }
}

function isSame(a: KafkaRecord, b: KafkaRecord, hasTimestamps: boolean): boolean {
  if (hasTimestamps && a.timestamp !== b.timestamp) return false;
  return isDeepStrictEqual([a.key, a.value, a.headers], [b.key, b.value, b.headers]);
}
