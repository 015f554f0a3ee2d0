import type { ApiHandler, RequestContext } from '../../api/index.ts';
import { produceApi } from '../../protocol/generated/produce.ts';
import {
  ErrorCode,
  type ProduceRequest,
  type ProduceResponseInput,
  type ProduceResponsePartitionProduceResponseInput,
  type ProduceResponseTopicProduceResponseInput,
} from '../../protocol/index.ts';
import { LeaderHints } from '../partitions/leader-hint.ts';
import { ProduceBatches, type ProducedBatch, type ProducedTopic } from '../produce/produce-batches.ts';
import { ProduceTransaction } from '../produce/produce-transaction.ts';
import { RefusedBatches } from '../produce/refused-batches.ts';
import { CloseConnection } from '../requests/close-connection.ts';
import type { HandlerServices } from '../types.ts';

type PartitionAnswer = ProduceResponsePartitionProduceResponseInput;

/**
 * Produce, versions 3 to 13: one batch for each partition. The next request of the connection may begin when all
 * batches have their position in the log, so that requests are appended in order. The response waits for the
 * acknowledgements.
 */
export function produceHandler(services: HandlerServices): ApiHandler<ProduceRequest, ProduceResponseInput> {
  const connections = new WeakMap<object, RefusedBatches>();
  const newRefused = (): RefusedBatches => new RefusedBatches();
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
      const { connection } = context;
      const refused = connection && connections.getOrInsertComputed(connection, newRefused);
      const batches = new ProduceBatches(services, context, request, transaction, refused);
      const answer = (): ProduceResponseInput | undefined => {
        const response = respond(services, context, batches.topics);
        return acks === 0 ? closeOnError(response.responses.flatMap((each) => each.partitionResponses)) : response;
      };
      return batches.start()?.then(answer) ?? answer();
    },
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

/** Counts the batches too. */
function respond(
  services: HandlerServices,
  { listener }: RequestContext,
  topics: readonly ProducedTopic[],
): ProduceResponseInput {
  const hints = new LeaderHints(services, listener);
  const responses = topics.map(({ data: { name, topicId }, batches }): ProduceResponseTopicProduceResponseInput => {
    const counts = services.traffic.of(name, topicId);
    let hasErrors = false;
    for (const { errorCode, records, baseOffset, lastOffset } of batches) {
      counts.produced(errorCode, records.length, lastOffset - baseOffset + 1);
      hasErrors ||= errorCode !== ErrorCode.NONE;
    }
    // Only a batch with an error has `recordErrors`, whose fields have other names in a response.
    const accepted = batches as readonly Omit<ProducedBatch, 'recordErrors'>[];
    const partitionResponses = hasErrors ? batches.map((batch) => answerOf(services, hints, batch)) : accepted;
    return { name, topicId, partitionResponses };
  });
  return { responses, nodeEndpoints: hints.endpoints() };
}

function answerOf(services: HandlerServices, hints: LeaderHints, batch: ProducedBatch): PartitionAnswer {
  const { index, errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset } = batch;
  const recordErrors = batch.recordErrors.map(({ batchIndex, message }) => ({
    batchIndex,
    batchIndexErrorMessage: message,
  }));
  const answer = { index, errorCode, baseOffset, logAppendTimeMs, logStartOffset, recordErrors, errorMessage };
  if (errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return answer;
  const { name, topicId } = batch.topic.data;
  const topic = name !== '' ? name : (services.metadata.topicById(topicId)?.name ?? '');
  return { ...answer, currentLeader: hints.leaderFor(errorCode, topic, index, services.partitions.get(topic, index)) };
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
