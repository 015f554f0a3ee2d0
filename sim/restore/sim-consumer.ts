import { EARLIEST, groupByLeader, KafkaError, LATEST, offsetsAt, type TopicPartition } from '../../src/client/index.ts';
import { fetchApi } from '../../src/protocol/generated/fetch.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { type Api, batchHeader, buildBatch, ErrorCode, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import type { Bounds } from './model.ts';
import type { SimClient } from './sim-client.ts';

/** Empty answers in a row after which a consumer counts as stuck. They take longer than two stalled reads. */
const EMPTY_MAX = 80;

export interface SeenRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

/** Sends a request to the leader, and again after errors that pass. A new topic may be unknown for a moment. */
export function askLeader<Request, Input, Response, Output, Result extends { readonly errorCode: number }>(
  client: SimClient,
  place: TopicPartition,
  [api, request, version]: readonly [Api<Request, Input, Response, Output>, Input, number],
  resultOf: (response: Response) => Result,
): Promise<Result> {
  const failure = (code: number): KafkaError => {
    const passes = code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.CONCURRENT_TRANSACTIONS;
    return new KafkaError(
      passes ? ErrorCode.LEADER_NOT_AVAILABLE : code,
      `error ${code}`,
      `${place.topic}-${place.partition}`,
    );
  };
  return client.retry(async () => {
    const [leader] = (await groupByLeader(client, [place], () => {})).keys();
    if (leader === undefined) throw failure(ErrorCode.LEADER_NOT_AVAILABLE);
    const result = resultOf(await (await client.broker(leader)).ask(api, request, version));
    if (result.errorCode !== ErrorCode.NONE) throw failure(result.errorCode);
    return result;
  });
}

/** Returns the offset of the batch. */
export async function produce(
  client: SimClient,
  place: TopicPartition,
  records: Buffer,
  {
    transactionalId = null,
    version = 12,
  }: { readonly transactionalId?: string | null; readonly version?: number } = {},
): Promise<number> {
  const topicData = [{ name: place.topic, partitionData: [{ index: place.partition, records }] }];
  const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData };
  const answer = await askLeader(
    client,
    place,
    [produceApi, request, version],
    ({ responses }) => responses[0]!.partitionResponses[0]!,
  );
  return answer.baseOffset;
}

export async function boundsOf(client: SimClient, place: TopicPartition): Promise<Bounds> {
  const at = (timestamp: number, isStable = false): Promise<number> =>
    client.retry(async () => {
      const [offset] = (await offsetsAt(client, [place], timestamp, { isStable })).values();
      if (typeof offset === 'number') return offset;
      throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, offset?.message, place.topic);
    });
  return { startOffset: await at(EARLIEST), stableOffset: await at(LATEST, true), highWatermark: await at(LATEST) };
}

/** What Kafka's Java consumer returns with `read_committed`. It must get to the high watermark. */
export async function readCommitted(client: SimClient, place: TopicPartition, bytesMax: number): Promise<SeenRecord[]> {
  const { topic, partition } = place;
  const { startOffset, stableOffset, highWatermark } = await boundsOf(client, place);
  check(stableOffset === highWatermark, 'no restored transaction stays open', () => {
    return `${topic}-${partition} is stable up to ${stableOffset}, and ends at ${highWatermark}`;
  });
  const seen: SeenRecord[] = [];
  for (let [offset, empty] = [startOffset, 0]; offset < highWatermark;) {
    const topics = [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: bytesMax }] }];
    const request = { maxWaitMs: 100, minBytes: 1, isolationLevel: 1, topics };
    const answer = await askLeader(
      client,
      place,
      [fetchApi, request, 12],
      ({ responses }) => responses[0]!.partitions[0]!,
    );
    const bytes = answer.records ?? Buffer.alloc(0);
    empty = bytes.length === 0 ? empty + 1 : 0;
    check(empty < EMPTY_MAX, 'a restored partition can be read to its end', () => {
      return `${topic}-${partition} has nothing at offset ${offset}, and ends at ${highWatermark}`;
    });
    const announced = (answer.abortedTransactions ?? []).toSorted((a, b) => a.firstOffset - b.firstOffset);
    const aborted = new Set<number>();
    for (const at of iterateBatches(bytes)) {
      const [from, producerId] = [offset, batchHeader.producerId(bytes, at)];
      offset = batchHeader.lastOffset(bytes, at) + 1;
      while (announced.length > 0 && announced[0]!.firstOffset < offset) aborted.add(announced.shift()!.producerId);
      if (batchHeader.isControl(bytes, at)) aborted.delete(producerId);
      else if (!batchHeader.isTransactional(bytes, at) || !aborted.has(producerId))
        seen.push(...recordsOf(bytes, at, from));
    }
  }
  return seen;
}

function recordsOf(bytes: Buffer, at: number, from: number): SeenRecord[] {
  return readRecords(bytes, at, { uncompressedBytesMax: 1 << 20 })
    .filter(({ offset }) => offset >= from)
    .map(({ offset, key, value }) => ({ offset, key: String(key), value: value === null ? null : String(value) }));
}

/** A new record gets an offset from `from` on, and consumers get to it. */
export async function checkWritable(client: SimClient, place: TopicPartition, from: number): Promise<void> {
  const record = { key: Buffer.from('new'), value: Buffer.from('new'), timestamp: client.environment.clock.wallMs() };
  const offset = await produce(client, place, buildBatch([record]));
  const name = `${place.topic}-${place.partition}`;
  check(
    offset >= from,
    'lost offsets are not used again',
    () => `${name} had offsets up to ${from}, and gives out ${offset}`,
  );
  const last = (await readCommitted(client, place, 1 << 20)).at(-1);
  check(
    last?.offset === offset,
    'a restored partition can be read to its end',
    () => `${name} does not show its new record`,
  );
}
