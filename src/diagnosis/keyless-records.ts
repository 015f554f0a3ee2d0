import { counted } from '../base/index.ts';
import { Fetcher, type KafkaClient, KafkaError, type RecordDeletion, visibleRecords } from '../client/index.ts';
import { ErrorCode } from '../protocol/index.ts';

const FETCH_BYTES = 1024 * 1024;

/**
 * Says how many records compaction will delete because they have no key; undefined if there are none. Reads about
 * `readBytes` of the `ranges`, from the start of each.
 */
export async function keylessSentence(
  client: KafkaClient,
  ranges: readonly RecordDeletion[],
  readBytes: number,
): Promise<string | undefined> {
  const fetcher = new Fetcher(client);
  let [read, keyless, leftBytes, isComplete] = [0, 0, readBytes, true];
  try {
    for (const [at, { topic, partition, before, after }] of ranges.entries()) {
      const keptBytes = leftBytes - leftBytes / (ranges.length - at);
      let offset = before;
      while (offset < after && leftBytes > Math.max(0, keptBytes)) {
        const maxBytes = Math.ceil(Math.min(FETCH_BYTES, leftBytes - keptBytes));
        const fetched = await fetcher.read({ topic, partition, offset }, { maxBytes, maxWaitMs: 0 });
        // An open transaction holds back the rest.
        if (fetched.nextOffset === offset) break;
        for (const records of visibleRecords(fetched, after)) {
          read += records.length;
          keyless += records.filter(({ key }) => key === null).length;
        }
        leftBytes -= fetched.bytes.length;
        offset = fetched.nextOffset;
      }
      isComplete &&= offset >= after;
    }
  } catch (error) {
    if (!(error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED))) throw error;
    return 'All records without a key will be deleted. Counting them needs Read on the topic.';
  }
  if (!isComplete)
    return `All records without a key will be deleted: ${keyless.toLocaleString('en-US')} of the ${counted(read, 'record')} that were examined, and an unknown number of the others.`;
  return keyless === 0 ? undefined : `${counted(keyless, 'record has', 'records have')} no key and will be deleted.`;
}
