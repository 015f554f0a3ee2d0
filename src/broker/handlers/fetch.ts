import type { ApiHandler } from '../../api/index.ts';
import { fetchApi } from '../../protocol/generated/fetch.ts';
import {
  ErrorCode,
  type FetchRequest,
  type FetchResponseFetchableTopicResponseInput,
  type FetchResponseInput,
  type FetchResponsePartitionDataInput,
} from '../../protocol/index.ts';
import { type FetchContext, NO_SESSION, openContext } from '../fetch/fetch-context.ts';
import { FetchReader } from '../fetch/fetch-reader.ts';
import { type FetchTerms, fetchTerms } from '../fetch/fetch-terms.ts';
import { gather } from '../fetch/fetch-wait.ts';
import type { PartitionFetch } from '../fetch/partition-fetch.ts';
import { LeaderHints } from '../partitions/leader-hint.ts';
import type { HandlerServices } from '../types.ts';

const NO_RECORDS = Buffer.alloc(0);

/**
 * Fetch, versions 4 to 18. The response refers to buffers of the log, which are released after it
 * was sent.
 */
export function fetchHandler(services: HandlerServices): ApiHandler<FetchRequest, FetchResponseInput> {
  return {
    api: fetchApi,
    minVersion: 4,
    maxVersion: 18,
    access: 'each',
    handle(context, request) {
      const terms = fetchTerms(services, context, request);
      const fetchContext = openContext(services, request, terms);
      const { errorCode, set } = fetchContext;
      if (errorCode !== ErrorCode.NONE) return { errorCode, sessionId: NO_SESSION, responses: [] };
      context.onSent(() => {
        for (const fetch of set.fetches) fetch.release();
      });
      const gathering = gather(new FetchReader(services, terms, set));
      if (gathering === undefined) {
        const finding = terms.readCommitted ? findAborted(set.fetches) : undefined;
        if (finding === undefined) return respond(services, fetchContext, terms);
        return finish(services, fetchContext, terms, finding);
      }
      const found = gathering.then(() => (terms.readCommitted ? findAborted(set.fetches) : undefined));
      return finish(services, fetchContext, terms, found);
    },
  };
}

async function finish(
  services: HandlerServices,
  fetchContext: FetchContext,
  terms: FetchTerms,
  gathering: Promise<void>,
): Promise<FetchResponseInput> {
  try {
    await gathering;
  } catch (error) {
    fetchContext.set.abandon();
    throw error;
  }
  return respond(services, fetchContext, terms);
}

/** Synchronous if this node knows the aborted transactions of all partitions. */
function findAborted(fetches: readonly PartitionFetch[]): undefined | Promise<void> {
  const pending: Promise<void>[] = [];
  for (const fetch of fetches) {
    const finding = fetch.findAborted();
    if (finding !== undefined) pending.push(finding);
  }
  return pending.length === 0 ? undefined : Promise.all(pending).then(() => undefined);
}

function respond(services: HandlerServices, context: FetchContext, terms: FetchTerms): FetchResponseInput {
  const { byTopicId } = terms;
  const { session, set, expectedEpoch } = context;
  const incremental = expectedEpoch !== undefined;
  if (session !== undefined && incremental && session.epoch !== expectedEpoch) {
    set.abandon();
    return { errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH, sessionId: session.id, responses: [] };
  }
  const hints = new LeaderHints(services, terms.context.listener);
  const responses: { topic: string; topicId: string; partitions: FetchResponsePartitionDataInput[] }[] = [];
  for (const fetch of set.fetches) {
    const hasChanged = fetch.session?.report(fetch) ?? true;
    if (incremental && !hasChanged) continue;
    services.traffic.of(fetch.topic, fetch.topicId).fetched(fetch.errorCode, fetch.sizeBytes);
    const last = responses.at(-1);
    const answer = answerOf(services, fetch, hints, terms);
    if (last !== undefined && (byTopicId ? last.topicId === fetch.topicId : last.topic === fetch.topic)) {
      last.partitions.push(answer);
    } else responses.push({ topic: fetch.topic, topicId: fetch.topicId, partitions: [answer] });
  }
  set.settle();
  return {
    errorCode: ErrorCode.NONE,
    sessionId: context.sessionId,
    responses: responses satisfies FetchResponseFetchableTopicResponseInput[],
    nodeEndpoints: hints.endpoints(),
  };
}

function answerOf(
  services: HandlerServices,
  fetch: PartitionFetch,
  hints: LeaderHints,
  { rack }: FetchTerms,
): FetchResponsePartitionDataInput {
  const { errorCode, divergingEpoch, request, partition } = fetch;
  const topic =
    partition?.topic ?? (fetch.topic !== '' ? fetch.topic : (services.metadata.topicById(fetch.topicId)?.name ?? ''));
  const currentLeader = hints.leaderFor(errorCode, topic, request.partition, partition);
  // The consumer was sent to a replica that has moved away since. Kafka raises the leader epoch then, but a Raft term
  // stays the same, so franz-go would keep asking here.
  const isStranded =
    rack !== '' && partition === undefined && currentLeader?.leaderEpoch === request.currentLeaderEpoch;
  return {
    partitionIndex: request.partition,
    errorCode,
    highWatermark: fetch.highWatermark,
    lastStableOffset: fetch.lastStableOffset,
    logStartOffset: fetch.logStartOffset,
    divergingEpoch:
      divergingEpoch === undefined
        ? undefined
        : { epoch: divergingEpoch.leaderEpoch, endOffset: divergingEpoch.endOffset },
    preferredReadReplica: isStranded ? currentLeader?.leaderId : fetch.preferredReadReplica,
    currentLeader,
    // Like Kafka: an empty list for a partition that was not found, null for read_uncommitted.
    abortedTransactions: fetch.abortedTransactions ?? (partition === undefined ? [] : null),
    records: recordsOf(fetch),
  };
}

function recordsOf(fetch: PartitionFetch): Buffer | readonly Buffer[] {
  const { reads } = fetch;
  if (reads.length === 0) return NO_RECORDS;
  if (reads.length === 1) return reads[0]!.buffers;
  return reads.flatMap((read) => read.buffers);
}
