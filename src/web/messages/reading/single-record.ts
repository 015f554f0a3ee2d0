import { HttpError } from '../../../base/index.ts';
import { findOffsets, firstRecord, type KafkaClient, KafkaError, LATEST } from '../../../client/index.ts';
import { ErrorCode, type KafkaRecord } from '../../../protocol/index.ts';

interface RecordPlace {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface SingleRecord {
  readonly record: KafkaRecord;
  /** Why consumers with read_committed do not get it: it is in or behind an open transaction, or its transaction was aborted. */
  readonly uncommitted?: 'held' | 'aborted';
}

/** The record at an offset. Throws KafkaError, and HttpError with the reason why there is none. */
export async function readRecord(
  kafka: KafkaClient,
  place: RecordPlace,
  readUncommitted: boolean,
): Promise<SingleRecord> {
  const { topic, partition, offset } = place;
  const name = `${topic}-${partition}`;
  const first = (withUncommitted: boolean): Promise<KafkaRecord | undefined> =>
    firstRecord(kafka, place, withUncommitted).catch((error: unknown) => {
      if (error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE))
        throw new HttpError(404, `${name} has no record at offset ${offset}: it is deleted or not there yet`);
      throw error;
    });
  const committed = await first(false);
  if (committed?.offset === offset) return { record: committed };
  const record = await first(true);
  if (record?.offset !== offset) {
    const next = (readUncommitted ? record : committed)?.offset;
    const reason = 'it is deleted, was removed by compaction, or is the marker that ends a transaction';
    const rest = next === undefined ? ', or does not exist yet' : `. The next one is at ${next}`;
    throw new HttpError(404, `${name} has no record at offset ${offset}: ${reason}${rest}`);
  }
  const lastStableOffset = (await findOffsets(kafka, topic, [partition], LATEST, false)).get(partition)!.offset;
  const isHeld = offset >= lastStableOffset;
  // It may have been written or committed since the first read.
  if (!isHeld && (await first(false))?.offset === offset) return { record };
  if (readUncommitted) return { record, uncommitted: isHeld ? 'held' : 'aborted' };
  const reason = isHeld
    ? `an open transaction holds back the records from offset ${lastStableOffset} on`
    : 'its transaction was aborted';
  throw new HttpError(
    404,
    `${name} has no committed record at offset ${offset}: ${reason}. Read it with isolation=read_uncommitted`,
  );
}
