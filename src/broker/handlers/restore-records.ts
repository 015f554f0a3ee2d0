import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { LogError } from '../../log/index.ts';
import { restoreRecordsApi } from '../../protocol/generated/restore-records.ts';
import {
  batchHeader,
  ErrorCode,
  type RestoreRecordsRequest,
  type RestoreRecordsResponseInput,
} from '../../protocol/index.ts';
import type { AppendResult, Partition } from '../../replication/index.ts';
import { findPartition, leaderError } from '../partitions/partition-lookup.ts';
import { prepareRestored } from '../produce/restored-batches.ts';
import type { BrokerServices } from '../types.ts';

/**
 * RestoreRecords, version 0, which only Chronik has: appends record batches of a backup with the offsets that they
 * have. The log must end at `logEndOffset`, so that neither a repeated request nor somebody else's records can get
 * between them. Raises the log start to `logStartOffset`. A caller can give a topic any content, so it takes the
 * permissions to write to the topic and to alter it.
 */
export function restoreRecordsHandler(
  services: BrokerServices,
): ApiHandler<RestoreRecordsRequest, RestoreRecordsResponseInput> {
  return {
    api: restoreRecordsApi,
    minVersion: 0,
    maxVersion: 0,
    access: 'each',
    async handle(context, request) {
      const partition = find(services, context, request);
      if (typeof partition === 'number') return { errorCode: partition };
      if (services.metadata.topic(partition.topic)?.internal === true)
        return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, `${partition.topic} is written by the broker only`);
      if (partition.settings.isLinked)
        return refusal(ErrorCode.POLICY_VIOLATION, `${partition.topic} is the copy of a link, which is read-only`);
      if (partition.settings.remoteSource !== '')
        return refusal(
          ErrorCode.POLICY_VIOLATION,
          `${partition.topic} is attached or being restored, and is read-only`,
        );
      return restore(services, partition, request);
    },
  };
}

function find(
  services: BrokerServices,
  context: RequestContext,
  { topic, partition: index }: RestoreRecordsRequest,
): Partition | number {
  const refused = context.authorize(AclOperation.Alter, AclResource.Topic, topic);
  if (refused !== ErrorCode.NONE) return refused;
  const partition = findPartition(services, context, AclOperation.Write, topic, index);
  return typeof partition === 'number' ? partition : leaderError(partition) || partition;
}

async function restore(
  services: BrokerServices,
  partition: Partition,
  { records, logStartOffset, logEndOffset, timeoutMs }: RestoreRecordsRequest,
): Promise<RestoreRecordsResponseInput> {
  const { segmentBytesMax } = partition.settings;
  const bytes = records ?? Buffer.alloc(0);
  const batches = await prepareRestored(services, bytes, logEndOffset, segmentBytesMax);
  if ('errorCode' in batches) return batches;
  await services.partitions.waitForRoom();
  const endOffset = partition.status.logEndOffset;
  if (endOffset !== logEndOffset) {
    const message = `the log of ${partition.topic}-${partition.partition} ends at offset ${endOffset}, not at ${logEndOffset}: something else was written to it`;
    return { ...refusal(ErrorCode.OFFSET_OUT_OF_RANGE, message), logEndOffset: endOffset };
  }
  // The caller has found the batches of its earlier attempt in the log, and takes this response for their commit.
  if (batches.length === 0 && partition.status.highWatermark < endOffset) {
    return refusal(ErrorCode.REQUEST_TIMED_OUT, `${partition.topic}-${partition.partition} is not replicated yet`);
  }
  const ends = [endOffset, ...batches.map((batch) => batchHeader.lastOffset(batch, 0) + 1)];
  const results = await Promise.all(batches.map((batch, at) => append(partition, batch, ends[at]!, timeoutMs)));
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed !== undefined) return refusal(failed.errorCode, failed.errorMessage);
  return startAt(partition, logStartOffset, ends.at(-1)!);
}

function append(partition: Partition, batch: Buffer, copiedTo: number, timeoutMs: number): Promise<AppendResult> {
  return partition.append(batch, {
    acks: -1,
    origin: 'coordinator',
    timeoutMs: Math.max(0, timeoutMs),
    apiVersion: -1,
    baseOffset: batchHeader.baseOffset(batch, 0),
    copiedTo,
  });
}

/** Deletes the records that the original log had deleted, even if a batch spans its start offset. */
async function startAt(
  partition: Partition,
  offset: number,
  logEndOffset: number,
): Promise<RestoreRecordsResponseInput> {
  const { logStartOffset, highWatermark } = partition.status;
  const target = Math.min(offset, highWatermark);
  try {
    if (target > logStartOffset) await partition.deleteRecordsBefore(target);
    return { errorCode: ErrorCode.NONE, logEndOffset };
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    return refusal(ErrorCode.KAFKA_STORAGE_ERROR, error.message);
  }
}

function refusal(errorCode: number, errorMessage: string | null): RestoreRecordsResponseInput {
  return { errorCode, errorMessage };
}
