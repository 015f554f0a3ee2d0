import {
  EARLIEST,
  findOffsets,
  groupByLeader,
  type KafkaClient,
  KafkaError,
  type TopicPartition,
} from '../../client/index.ts';
import { fetchApi } from '../../protocol/generated/fetch.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';

/** The last Fetch version in which the leader never redirects to a preferred replica. */
const FETCH_VERSION = 10;

/**
 * The message format of the oldest batch of a partition, which has the oldest format; undefined if there is none.
 * `Fetcher` cannot tell, since it knows only the current format.
 */
export function oldestFormat(
  client: KafkaClient,
  at: TopicPartition,
  startOffset: number,
): Promise<number | undefined> {
  const { topic, partition } = at;
  let fetchOffset = startOffset;
  return client.retry(async () => {
    const leaders = await groupByLeader(client, [at], (_, error) => {
      throw error;
    });
    const leader = await client.broker([...leaders.keys()][0]!);
    // Brokers return the first batch whatever its size.
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 1 }] }];
    const { responses } = await leader.ask(fetchApi, { maxWaitMs: 0, minBytes: 0, maxBytes: 1, topics }, FETCH_VERSION);
    const { errorCode = ErrorCode.REQUEST_TIMED_OUT, records = null } = responses[0]?.partitions[0] ?? {};
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      fetchOffset = (await findOffsets(client, topic, [partition], EARLIEST, true)).get(partition)!.offset;
      throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE);
    }
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    return records === null || records.length <= batchHeader.MAGIC_AT ? undefined : batchHeader.magic(records, 0);
  });
}
