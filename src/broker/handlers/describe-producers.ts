import { AclOperation, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { describeProducersApi } from '../../protocol/generated/describe-producers.ts';
import {
  type DescribeProducersRequest,
  type DescribeProducersResponseInput,
  type DescribeProducersResponsePartitionResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { findPartition } from '../partitions/partition-lookup.ts';
import type { BrokerServices } from '../types.ts';

/**
 * DescribeProducers, version 0: the producer state of partitions (KIP-664). Followers respond too, because tools ask
 * one broker for all its partitions.
 */
export function describeProducersHandler(
  services: BrokerServices,
): ApiHandler<DescribeProducersRequest, DescribeProducersResponseInput> {
  return {
    api: describeProducersApi,
    minVersion: 0,
    maxVersion: 0,
    access: 'each',
    async handle(context, request) {
      const topics = request.topics.map(async ({ name, partitionIndexes }) => ({
        name,
        partitions: await Promise.all(partitionIndexes.map((index) => answerOf(services, context, name, index))),
      }));
      return { topics: await Promise.all(topics) };
    },
  };
}

async function answerOf(
  services: BrokerServices,
  context: RequestContext,
  topic: string,
  partitionIndex: number,
): Promise<DescribeProducersResponsePartitionResponseInput> {
  const partition = findPartition(services, context, AclOperation.Read, topic, partitionIndex);
  if (typeof partition === 'number') return refusal(partitionIndex, partition);
  if (partition.status.failure !== undefined) return refusal(partitionIndex, ErrorCode.KAFKA_STORAGE_ERROR);
  const activeProducers = (await partition.activeProducers()).map((producer) => ({
    // May be a bigint, which the codec encodes exactly.
    producerId: producer.producerId as number,
    producerEpoch: producer.producerEpoch,
    lastSequence: producer.lastSequence,
    lastTimestamp: producer.lastTimestampMs,
    coordinatorEpoch: producer.coordinatorEpoch,
    currentTxnStartOffset: producer.currentTxnStartOffset,
  }));
  return { partitionIndex, errorCode: ErrorCode.NONE, errorMessage: null, activeProducers };
}

function refusal(partitionIndex: number, errorCode: number): DescribeProducersResponsePartitionResponseInput {
  return { partitionIndex, errorCode, errorMessage: null, activeProducers: [] };
}
