import { type KafkaClient, LATEST, offsetsAt, partitionKey } from '../../../client/index.ts';
import type { TopicSnapshot } from '../snapshot/index.ts';

/**
 * The partitions in which an open transaction hides records from `read_committed` consumers, with the first hidden
 * offset and the count.
 */
export async function heldRecords(client: KafkaClient, { name: topic, partitions }: TopicSnapshot) {
  // Partitions without a leader would only delay the answer.
  const asked = partitions.filter(({ endOffset }) => endOffset !== null).map(({ partition }) => ({ topic, partition }));
  // Read the end offsets first, or records that arrive in between would count as hidden.
  const ends = await offsetsAt(client, asked, LATEST);
  const stable = await offsetsAt(client, asked, LATEST, { isStable: true });
  return asked.flatMap((each) => {
    const [end, offset] = [ends.get(partitionKey(each)), stable.get(partitionKey(each))];
    const isHeld = typeof end === 'number' && typeof offset === 'number' && offset < end;
    return isHeld ? [{ partition: each.partition, offset, records: end - offset }] : [];
  });
}
