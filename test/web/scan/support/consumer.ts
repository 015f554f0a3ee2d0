import type { KafkaClient } from '../../../../src/client/index.ts';
import { fetchApi } from '../../../../src/protocol/generated/fetch.ts';
import { batchHeader, iterateBatches, type KafkaRecord, readRecords } from '../../../../src/protocol/index.ts';

export interface ConsumedRecord extends KafkaRecord {
  readonly partition: number;
}

/** Reads [from, to) of a partition as simply as a consumer can: through Fetch, with the list of aborted transactions. */
export async function consume(
  kafka: KafkaClient,
  topic: string,
  { partition, from, to }: { readonly partition: number; readonly from: number; readonly to: number },
  readUncommitted: boolean,
): Promise<ConsumedRecord[]> {
  const broker = await kafka.anyBroker();
  const found: ConsumedRecord[] = [];
  const aborting = new Set<number>();
  for (let offset = from; offset < to;) {
    const request = {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: readUncommitted ? 0 : 1,
      topics: [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1 << 20 }] }],
    };
    const { records, abortedTransactions } = (await broker.ask(fetchApi, request, 12)).responses[0]!.partitions[0]!;
    if (records === null || records.length === 0) break;
    const aborted = [...(abortedTransactions ?? [])].sort((a, b) => a.firstOffset - b.firstOffset);
    for (const at of iterateBatches(records)) {
      const lastOffset = batchHeader.lastOffset(records, at);
      while (aborted.length > 0 && aborted[0]!.firstOffset <= lastOffset) aborting.add(aborted.shift()!.producerId);
      offset = lastOffset + 1;
      const producerId = batchHeader.producerId(records, at);
      if (batchHeader.isControl(records, at)) {
        aborting.delete(producerId);
        continue;
      }
      if (batchHeader.isTransactional(records, at) && aborting.has(producerId)) continue;
      for (const record of readRecords(records, at, { uncompressedBytesMax: 1 << 28 }))
        if (record.offset >= from && record.offset < to) found.push({ ...record, partition });
    }
  }
  return found;
}
