import {
  AclOperation,
  AclResource,
  type ApiHandler,
  CLUSTER_RESOURCE,
  type RequestContext,
} from '../../../api/index.ts';
import type { MetadataView } from '../../../metadata/index.ts';
import { addPartitionsToTxnApi } from '../../../protocol/generated/add-partitions-to-txn.ts';
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnRequestAddPartitionsToTxnTopic,
  type AddPartitionsToTxnRequestAddPartitionsToTxnTransaction,
  type AddPartitionsToTxnResponseAddPartitionsToTxnTopicResultInput,
  type AddPartitionsToTxnResponseInput,
  ErrorCode,
} from '../../../protocol/index.ts';
import { ask, askEach } from '../../runtime/index.ts';
import { addPartitions, type PartitionErrors, type Partitions, verifyPartitions } from '../core/index.ts';
import type { TransactionCoordinator } from '../transaction-coordinator.ts';
import { clientErrorOf } from './client-error.ts';

/** From this version on, only brokers send the request, with several transactions (KIP-890). */
const BROKER_VERSION = 4;
const FENCED_VERSION = 2;

type Topics = readonly AddPartitionsToTxnRequestAddPartitionsToTxnTopic[];

/**
 * AddPartitionsToTxn, versions 0 to 5. Clients add partitions to their transaction before they write to them. Brokers
 * verify that, or add the partition for clients that do not.
 */
export function addPartitionsToTxnHandler(
  transactions: TransactionCoordinator,
  metadata: MetadataView,
): ApiHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponseInput> {
  return {
    api: addPartitionsToTxnApi,
    minVersion: 0,
    maxVersion: 5,
    access(context, request) {
      if (context.apiVersion >= BROKER_VERSION) {
        const errorCode = context.authorize(AclOperation.ClusterAction, AclResource.Cluster, CLUSTER_RESOURCE);
        return errorCode === ErrorCode.NONE ? undefined : { errorCode };
      }
      const { v3AndBelowTransactionalId: transactionalId, v3AndBelowTopics: topics } = request;
      const errorCode = context.authorize(AclOperation.Write, AclResource.TransactionalId, transactionalId);
      return errorCode === ErrorCode.NONE ? undefined : { resultsByTopicV3AndBelow: results(topics, () => errorCode) };
    },
    async handle(context, request) {
      if (context.apiVersion < BROKER_VERSION) {
        return { resultsByTopicV3AndBelow: await addForClient(transactions, metadata, context, request) };
      }
      const resultsByTransaction = await askEach(transactions.runtime, request.transactions, async (transaction) => {
        const errorOf = await handleTransaction(transactions, transaction);
        return { transactionalId: transaction.transactionalId, topicResults: results(transaction.topics, errorOf) };
      });
      return { errorCode: ErrorCode.NONE, resultsByTransaction };
    },
  };
}

async function addForClient(
  transactions: TransactionCoordinator,
  metadata: MetadataView,
  context: RequestContext,
  request: AddPartitionsToTxnRequest,
): Promise<AddPartitionsToTxnResponseAddPartitionsToTxnTopicResultInput[]> {
  const { v3AndBelowTopics: topics } = request;
  const refusalOf: PartitionErrors = (topic, partition) => {
    const errorCode = context.authorize(AclOperation.Write, AclResource.Topic, topic);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    const isPresent = metadata.topic(topic)?.partitions[partition] !== undefined;
    return isPresent ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  };
  const refusals = results(topics, refusalOf);
  const isRefused = refusals.some(({ resultsByPartition }) =>
    resultsByPartition.some(({ partitionErrorCode }) => partitionErrorCode !== ErrorCode.NONE),
  );
  // One refused partition refuses all, since the client could not write the rest of its transaction.
  if (isRefused) {
    return results(topics, (topic, partition) => refusalOf(topic, partition) || ErrorCode.OPERATION_NOT_ATTEMPTED);
  }
  const errorCode = await add(transactions, {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    partitions: partitionsOf(topics),
    clientVersion: 0,
  });
  return results(topics, () => clientErrorOf(errorCode, context.apiVersion >= FENCED_VERSION));
}

async function handleTransaction(
  transactions: TransactionCoordinator,
  {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly,
    topics,
  }: AddPartitionsToTxnRequestAddPartitionsToTxnTransaction,
): Promise<PartitionErrors> {
  const command = { transactionalId, producerId, producerEpoch, partitions: partitionsOf(topics) };
  if (!verifyOnly) {
    const errorCode = await add(transactions, { ...command, clientVersion: 2 });
    return () => errorCode;
  }
  if (transactionalId === '') return () => ErrorCode.INVALID_REQUEST;
  const fail = (errorCode: number): PartitionErrors => {
    return () => errorCode;
  };
  return ask(transactions.runtime, transactionalId, fail, (core, reply) => verifyPartitions(core, command, reply));
}

/** Resolves with the error code for all partitions. */
export async function add(
  { runtime }: TransactionCoordinator,
  command: Parameters<typeof addPartitions>[1],
): Promise<number> {
  if (command.transactionalId === '') return ErrorCode.INVALID_REQUEST;
  const fail = (errorCode: number): number => errorCode;
  return ask(runtime, command.transactionalId, fail, (core, reply) => addPartitions(core, command, reply));
}

function partitionsOf(topics: Topics): Partitions {
  const partitions = new Map<string, Set<number>>();
  for (const { name, partitions: numbers } of topics) {
    partitions.set(name, new Set([...(partitions.get(name) ?? []), ...numbers]));
  }
  return partitions;
}

function results(
  topics: Topics,
  errorOf: PartitionErrors,
): AddPartitionsToTxnResponseAddPartitionsToTxnTopicResultInput[] {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorOf(name, partitionIndex),
    })),
  }));
}
