import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { LogError } from '../../log/index.ts';
import { deleteRecordsApi } from '../../protocol/generated/delete-records.ts';
import {
  type DeleteRecordsRequest,
  type DeleteRecordsRequestDeleteRecordsPartition,
  type DeleteRecordsResponseDeleteRecordsPartitionResultInput,
  type DeleteRecordsResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { knowsHighWatermark } from '../partitions/leader-epochs.ts';
import { leaderError, localPartition, restoringError } from '../partitions/partition-lookup.ts';
import { asRefusal, withinTimeout } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

type PartitionAnswer = DeleteRecordsResponseDeleteRecordsPartitionResultInput;

/** Deletes everything up to the high watermark. */
const TO_HIGH_WATERMARK = -1;

/** DeleteRecords, versions 0 to 2: raises the log start offset of partitions. */
export function deleteRecordsHandler(
  services: BrokerServices,
): ApiHandler<DeleteRecordsRequest, DeleteRecordsResponseInput> {
  return {
    api: deleteRecordsApi,
    minVersion: 0,
    maxVersion: 2,
    access: 'each',
    async handle(context, request) {
      const topics = request.topics.map(async ({ name, partitions }) => ({
        name,
        partitions: await Promise.all(
          partitions.map((partition) =>
            answerInTime(
              services,
              partition.partitionIndex,
              request.timeoutMs,
              deleteIn(services, context, name, partition),
            ),
          ),
        ),
      }));
      return { topics: await Promise.all(topics) };
    },
  };
}

async function deleteIn(
  services: BrokerServices,
  context: RequestContext,
  topic: string,
  asked: DeleteRecordsRequestDeleteRecordsPartition,
): Promise<PartitionAnswer> {
  const { partitionIndex } = asked;
  const refused = context.authorize(AclOperation.Delete, AclResource.Topic, topic);
  if (refused !== ErrorCode.NONE) return refusal(partitionIndex, refused);
  if (services.metadata.topic(topic)?.internal === true) {
    return refusal(partitionIndex, ErrorCode.INVALID_TOPIC_EXCEPTION);
  }
  const partition = localPartition(services, topic, partitionIndex);
  if (typeof partition === 'number') return refusal(partitionIndex, partition);
  const errorCode = leaderError(partition) || restoringError(partition);
  if (errorCode !== ErrorCode.NONE) return refusal(partitionIndex, errorCode);
  // A compacted topic keeps the latest record of each key; only compaction may remove records.
  const { cleanupCompact, cleanupDelete, isLinked } = partition.settings;
  if ((cleanupCompact && !cleanupDelete) || isLinked) return refusal(partitionIndex, ErrorCode.POLICY_VIOLATION);
  const { highWatermark, logStartOffset } = partition.status;
  const needsEnd = asked.offset === TO_HIGH_WATERMARK || asked.offset > highWatermark;
  // Clients retry this error.
  if (needsEnd && !knowsHighWatermark(partition)) return refusal(partitionIndex, ErrorCode.LEADER_NOT_AVAILABLE);
  const offset = asked.offset === TO_HIGH_WATERMARK ? highWatermark : asked.offset;
  if (offset < 0 || offset > highWatermark) return refusal(partitionIndex, ErrorCode.OFFSET_OUT_OF_RANGE);
  try {
    // Also below the start of this replica: the others may still have these records.
    const lowWatermark = offset > 0 ? await partition.deleteRecordsBefore(offset) : logStartOffset;
    return { partitionIndex, errorCode: ErrorCode.NONE, lowWatermark };
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    const outOfRange = error.reason === 'offset-out-of-range';
    return refusal(partitionIndex, outOfRange ? ErrorCode.OFFSET_OUT_OF_RANGE : ErrorCode.KAFKA_STORAGE_ERROR);
  }
}

/**
 * Responds with an error after `timeoutMs`, while the deletion continues. 0 stands for request.timeout.ms, because a
 * deletion that waits for no other node is not late.
 */
async function answerInTime(
  services: BrokerServices,
  partitionIndex: number,
  timeoutMs: number,
  answer: Promise<PartitionAnswer>,
): Promise<PartitionAnswer> {
  try {
    return await withinTimeout(services, timeoutMs, answer);
  } catch (error) {
    return refusal(partitionIndex, asRefusal(error).errorCode);
  }
}

function refusal(partitionIndex: number, errorCode: number): PartitionAnswer {
  return { partitionIndex, errorCode, lowWatermark: -1 };
}
