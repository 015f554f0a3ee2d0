import { groupByLeader, type KafkaClient, KafkaError } from '../../client/index.ts';
import { listOffsetsApi } from '../../protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** Timestamp of ListOffsets for the newest record (KIP-734). */
export const MAX_TIMESTAMP = -3;

/** An offset and the timestamp of its record; both -1 if there is none. */
export interface FoundOffset {
  readonly offset: number;
  readonly timestamp: number;
}

/**
 * Asks the leaders for the offset at a timestamp (or EARLIEST, LATEST) in each partition. The end that consumers see is the last stable
 * offset, with `readUncommitted` the high watermark. Throws KafkaError if a partition has no leader for a while.
 */
export function findOffsets(
  kafka: KafkaClient,
  topic: string,
  partitions: readonly number[],
  timestamp: number,
  readUncommitted: boolean,
): Promise<Map<number, FoundOffset>> {
  if (partitions.length === 0) return Promise.resolve(new Map());
  return kafka.retry(async () => {
    const wanted = partitions.map((partition) => ({ topic, partition }));
    const byLeader = await groupByLeader(kafka, wanted, ({ partition }, { code }) => {
      throw new KafkaError(code, undefined, `${topic}-${partition}`);
    });
    const found = new Map<number, FoundOffset>();
    const ask = async (leader: { readonly host: string; readonly port: number }, led: typeof wanted): Promise<void> => {
      const asked = led.map(({ partition }) => ({ partitionIndex: partition, timestamp }));
      const request = {
        replicaId: -1,
        isolationLevel: readUncommitted ? 0 : 1,
        topics: [{ name: topic, partitions: asked }],
      };
      const { topics } = await (await kafka.broker(leader)).ask(listOffsetsApi, request);
      for (const { partitionIndex, errorCode, offset, timestamp } of topics[0]?.partitions ?? []) {
        if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, `${topic}-${partitionIndex}`);
        found.set(partitionIndex, { offset, timestamp });
      }
    };
    await Promise.all([...byLeader].map(([leader, led]) => ask(leader, led)));
    return found;
  });
}
