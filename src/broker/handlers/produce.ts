import { AclOperation, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { FairSteps, type TransferableBuffer } from '../../base/index.ts';
import { produceApi } from '../../protocol/generated/produce.ts';
import {
  batchHeader,
  ErrorCode,
  type ProduceRequest,
  type ProduceRequestPartitionProduceData,
  type ProduceRequestTopicProduceData,
  type ProduceResponseInput,
  type ProduceResponsePartitionProduceResponseInput,
} from '../../protocol/index.ts';
import type { AppendOptions, AppendResult, Partition } from '../../replication/index.ts';
import { LeaderHints } from '../partitions/leader-hint.ts';
import { findPartition, findPartitionById } from '../partitions/partition-lookup.ts';
import { BatchChecks } from '../produce/batch-checks.ts';
import { ProduceTransaction } from '../produce/produce-transaction.ts';
import { UnacknowledgedBatches } from '../produce/unacknowledged-batches.ts';
import { CloseConnection } from '../requests/close-connection.ts';
import type { BrokerServices, HandlerServices } from '../types.ts';

type PartitionAnswer = ProduceResponsePartitionProduceResponseInput;

/** The state that the batches of one request share. */
interface Appending {
  readonly services: HandlerServices;
  readonly context: RequestContext;
  readonly transaction: ProduceTransaction | undefined;
  readonly checks: BatchChecks;
  readonly unacknowledged: UnacknowledgedBatches | undefined;
}

const FIRST_VERSION_BY_TOPIC_ID = 13;
/** Kafka's own tools may write to internal topics with this client id. */
const ADMIN_CLIENT_ID = '__admin_client';

/**
 * Produce, versions 3 to 13: one batch for each partition. The next request of the connection may begin when all
 * batches have their position in the log, so that requests are appended in order. The response waits for the
 * acknowledgements.
 */
export function produceHandler(services: HandlerServices): ApiHandler<ProduceRequest, ProduceResponseInput> {
  const connections = new WeakMap<object, UnacknowledgedBatches>();
  const unacknowledgedOf = ({ connection }: RequestContext): UnacknowledgedBatches | undefined => {
    if (connection === undefined) return undefined;
    if (!connections.has(connection)) connections.set(connection, new UnacknowledgedBatches());
    return connections.get(connection);
  };
  return {
    api: produceApi,
    minVersion: 3,
    maxVersion: 13,
    access: 'each',
    handle(context, request) {
      const { acks, transactionalId } = request;
      if (acks !== 0 && acks !== 1 && acks !== -1) {
        return refuseAll(request, ErrorCode.INVALID_REQUIRED_ACKS, `acks must be -1 (all), 0 or 1, not ${acks}`);
      }
      const transaction =
        transactionalId === null ? undefined : new ProduceTransaction(services, context, transactionalId);
      const errorCode = transaction?.errorOf(request) ?? ErrorCode.NONE;
      if (errorCode !== ErrorCode.NONE) {
        return acks === 0 ? closeOnError([refusal(0, errorCode, null)]) : refuseAll(request, errorCode, null);
      }
      const options: AppendOptions = {
        acks,
        origin: 'client',
        timeoutMs: Math.max(0, request.timeoutMs),
        apiVersion: context.apiVersion,
        // The steps replace these in copies, which is fast only if they add no property.
        followsUnacknowledged: false,
        recordsVerdict: undefined,
        guard: undefined,
      };
      const checks = new BatchChecks(services, context);
      const appending = { services, context, transaction, checks, unacknowledged: unacknowledgedOf(context) };
      const only = onlyPartition(request);
      if (only !== undefined && acks !== 0) {
        const count = counterOf(services, request.topicData[0]!, only);
        const outcome = append(appending, request.topicData[0]!, only, options, context.buffer);
        letNextBegin(appending);
        if (!(outcome instanceof Promise)) return respondOne(services, context.listener, request, count(outcome));
        return outcome.then((result) =>
          respondOne(services, context.listener, request, count(accepted(only.index, result))),
        );
      }
      const answers = appendAll(appending, request, options);
      return acks === 0
        ? answers.then(closeOnError)
        : answers.then((each) => respond(services, context.listener, request, each));
    },
  };
}

/** Appends in steps, so that a request for a thousand partitions does not block the event loop. */
async function appendAll(
  appending: Appending,
  request: ProduceRequest,
  options: AppendOptions,
): Promise<PartitionAnswer[]> {
  const steps = new FairSteps(appending.services.clock);
  const answers: (PartitionAnswer | Promise<PartitionAnswer>)[] = [];
  try {
    for (const topic of request.topicData) {
      for (const data of topic.partitionData) {
        if (steps.isOver) {
          // Failures are reported when all batches were appended.
          Promise.all(answers).catch(() => {});
          await steps.next();
        }
        const count = counterOf(appending.services, topic, data);
        const outcome = append(appending, topic, data, options);
        answers.push(
          outcome instanceof Promise ? outcome.then((result) => count(accepted(data.index, result))) : count(outcome),
        );
      }
    }
    letNextBegin(appending);
    return await Promise.all(answers);
  } catch (error) {
    // The request's buffer is reused when the request ends, so a failure must wait for the batches that need it.
    await Promise.allSettled(answers);
    throw error;
  }
}

/** Returns what counts a batch once it has its answer. The log may have reused the batch's memory by then. */
function counterOf(
  { traffic }: HandlerServices,
  { name, topicId }: ProduceRequestTopicProduceData,
  { records }: ProduceRequestPartitionProduceData,
): (answer: PartitionAnswer) => PartitionAnswer {
  const sizeBytes = records?.length ?? 0;
  const recordCount = sizeBytes < batchHeader.HEADER_BYTES ? 0 : batchHeader.recordsCount(records!, 0);
  return (answer) => {
    traffic.of(name, topicId).produced(answer.errorCode, sizeBytes, recordCount);
    return answer;
  };
}

/** Batches whose records or transaction are being verified must have their position in the log first. */
function letNextBegin({ context, transaction, checks }: Appending): void {
  const appending = checks.done?.then(() => transaction?.appending) ?? transaction?.appending;
  if (appending === undefined) {
    context.letNextBegin();
    return;
  }
  const begin = (): void => context.letNextBegin();
  // The request itself reports a failure.
  appending.then(begin, begin);
}

function onlyPartition(request: ProduceRequest): ProduceRequestPartitionProduceData | undefined {
  if (request.topicData.length !== 1) return undefined;
  const { partitionData } = request.topicData[0]!;
  return partitionData.length === 1 ? partitionData[0] : undefined;
}

/** Returns an error response, or the partition's append result. */
function append(
  appending: Appending,
  topic: ProduceRequestTopicProduceData,
  data: ProduceRequestPartitionProduceData,
  options: AppendOptions,
  memory?: TransferableBuffer,
): PartitionAnswer | Promise<AppendResult> {
  const { unacknowledged } = appending;
  const batch = unacknowledged?.add(topic.name || topic.topicId, data.index, data.records);
  if (batch === undefined) return checkAndWrite(appending, topic, data, options, memory);
  const ordered = batch.followsUnacknowledged ? { ...options, followsUnacknowledged: true } : options;
  const outcome = checkAndWrite(appending, topic, data, ordered, memory);
  const settle = ({ errorCode }: Pick<AppendResult, 'errorCode'>): void => unacknowledged!.settle(batch, errorCode);
  // The request itself reports a failure.
  if (outcome instanceof Promise) outcome.then(settle, () => {});
  else settle(outcome);
  return outcome;
}

function checkAndWrite(
  { services, context, transaction, checks }: Appending,
  topic: ProduceRequestTopicProduceData,
  data: ProduceRequestPartitionProduceData,
  options: AppendOptions,
  memory?: TransferableBuffer,
): PartitionAnswer | Promise<AppendResult> {
  const partition =
    context.apiVersion >= FIRST_VERSION_BY_TOPIC_ID
      ? findPartitionById(services, context, AclOperation.Write, topic.topicId, data.index)
      : findPartition(services, context, AclOperation.Write, topic.name, data.index);
  if (typeof partition === 'number') return refusal(data.index, partition, null);
  if (isInternal(services, partition) && context.clientId !== ADMIN_CLIENT_ID) {
    return refusal(data.index, ErrorCode.INVALID_TOPIC_EXCEPTION, `${partition.topic} is written by the broker only`);
  }
  if (data.records === null || data.records.length === 0) {
    return refusal(
      data.index,
      ErrorCode.INVALID_RECORD,
      'a produce request carries one record batch for each partition',
    );
  }
  const { records } = data;
  return checks.pass(partition, records, (recordsVerdict) => {
    const checked = recordsVerdict === undefined ? options : { ...options, recordsVerdict };
    return transaction === undefined
      ? partition.append(records, checked, memory)
      : transaction.append(partition, records, checked, memory);
  });
}

/** The names of internal topics begin with two underscores; this check avoids the lookup for all others. */
function isInternal(services: BrokerServices, partition: Partition): boolean {
  return partition.topic.startsWith('__') && services.metadata.topic(partition.topic)?.internal === true;
}

function accepted(index: number, result: AppendResult): PartitionAnswer {
  return {
    index,
    errorCode: result.errorCode,
    baseOffset: result.baseOffset,
    logAppendTimeMs: result.logAppendTimeMs,
    logStartOffset: result.logStartOffset,
    recordErrors:
      result.recordErrors.length === 0
        ? undefined
        : result.recordErrors.map((error) => ({ batchIndex: error.batchIndex, batchIndexErrorMessage: error.message })),
    errorMessage: result.errorMessage,
  };
}

function refusal(index: number, errorCode: number, errorMessage: string | null): PartitionAnswer {
  return { index, errorCode, baseOffset: -1, errorMessage };
}

function refuseAll(request: ProduceRequest, errorCode: number, errorMessage: string | null): ProduceResponseInput {
  return {
    responses: request.topicData.map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitionResponses: topic.partitionData.map((data) => refusal(data.index, errorCode, errorMessage)),
    })),
  };
}

/** Fast path for the usual request, with one batch for one partition. */
function respondOne(
  services: BrokerServices,
  listener: string,
  request: ProduceRequest,
  answer: PartitionAnswer,
): ProduceResponseInput {
  if (answer.errorCode !== ErrorCode.NONE) return respond(services, listener, request, [answer]);
  const { name, topicId } = request.topicData[0]!;
  return { responses: [{ name, topicId, partitionResponses: [answer] }] };
}

function respond(
  services: BrokerServices,
  listener: string,
  request: ProduceRequest,
  answers: readonly PartitionAnswer[],
): ProduceResponseInput {
  const hints = new LeaderHints(services, listener);
  let next = 0;
  const responses = request.topicData.map(({ name, topicId, partitionData }) => {
    const partitionResponses = partitionData.map(({ index }) => {
      const answer = answers[next++]!;
      if (answer.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return answer;
      const topic = name !== '' ? name : (services.metadata.topicById(topicId)?.name ?? '');
      const currentLeader = hints.leaderFor(answer.errorCode, topic, index, services.partitions.get(topic, index));
      return { ...answer, currentLeader };
    });
    return { name, topicId, partitionResponses };
  });
  return { responses, nodeEndpoints: hints.endpoints() };
}

/**
 * With acks=0 there is no response: after an error the connection is closed, and the client asks for the metadata
 * again.
 */
function closeOnError(answers: readonly PartitionAnswer[]): undefined {
  const failed = answers.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed.length === 0) return undefined;
  const { errorCode, errorMessage } = failed[0]!;
  throw new CloseConnection(
    `a produce request with acks=0 failed with error ${errorCode}: ${errorMessage ?? ''}`,
    failed.map((each) => each.errorCode),
  );
}
