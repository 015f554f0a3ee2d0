import type { ApiHandler, RequestContext } from '../../api/index.ts';
import { sleep } from '../../base/index.ts';
import { shareFetchApi } from '../../protocol/generated/share-fetch.ts';
import {
  ErrorCode,
  type ShareFetchRequest,
  type ShareFetchResponseInput,
  type ShareFetchResponsePartitionDataInput,
} from '../../protocol/index.ts';
import { LeaderHints, UNKNOWN_LEADER } from '../partitions/leader-hint.ts';
import { type AcknowledgeResult, acknowledge } from '../share/acknowledgements.ts';
import { type ShareConsumer, shareConsumer } from '../share/request-checks.ts';
import { CLOSING_EPOCH, OPENING_EPOCH, type SessionPartition, type ShareSession } from '../share/sessions.ts';
import { type PartitionOutcome, ShareFetch } from '../share/share-fetch.ts';
import type { ShareGroups } from '../share/share-groups.ts';
import type { HandlerServices } from '../types.ts';

const NO_RECORDS = Buffer.alloc(0);
const NO_OUTCOMES: ReadonlyMap<SessionPartition, PartitionOutcome> = new Map();
/** ShareAcquireMode: deliver at most the number of records that the request allows (KIP-1206). */
const RECORD_LIMIT = 1;

/**
 * ShareFetch, versions 1 and 2: delivers records to a share consumer, which locks them, and takes acknowledgements of
 * earlier ones (KIP-932). Responds as soon as there is a record, whatever `minBytes` is: its lock has begun.
 */
export function shareFetchHandler(
  services: HandlerServices,
  groups: ShareGroups,
): ApiHandler<ShareFetchRequest, ShareFetchResponseInput> {
  return {
    api: shareFetchApi,
    minVersion: 1,
    maxVersion: 2,
    access: 'each',
    handle(context, request) {
      const consumer = shareConsumer(context, request);
      if (typeof consumer === 'number') return refuse(consumer);
      if (request.isRenewAck && asksForRecords(request)) return refuse(ErrorCode.INVALID_REQUEST);
      const epoch = request.shareSessionEpoch;
      const session =
        epoch === OPENING_EPOCH
          ? openSession(groups, context, consumer, request)
          : groups.sessions.next(consumer.groupId, consumer.memberId, epoch);
      if (session === ErrorCode.SHARE_SESSION_LIMIT_REACHED) return refuseLater(services, request.maxWaitMs);
      if (typeof session === 'number') return refuse(session);
      if (epoch !== CLOSING_EPOCH && !updateSession(groups, session, request)) {
        return refuse(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
      }
      const { topics, isRenewAck } = request;
      const acknowledging = acknowledge(services, groups, context, consumer, topics, isRenewAck);
      if (epoch === CLOSING_EPOCH) return closeSession(services, context.listener, groups, session, acknowledging);
      const fetch =
        request.maxRecords > 0 && request.maxBytes > 0
          ? newFetch(services, groups, context, session, request)
          : undefined;
      context.onSent(() => fetch?.release());
      const fetching = fetch?.run();
      const outcomes = fetch?.outcomes ?? NO_OUTCOMES;
      if (fetching === undefined && acknowledging.length === 0)
        return respond(services, context.listener, groups, session, outcomes, []);
      return Promise.all([Promise.all(acknowledging), fetching]).then(([results]) =>
        respond(services, context.listener, groups, session, outcomes, results),
      );
    },
  };
}

/** A request that renews locks must not ask for records, so that it gets its response at once (KIP-1222). */
function asksForRecords({ maxBytes, minBytes, maxRecords, maxWaitMs }: ShareFetchRequest): boolean {
  return maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0;
}

function openSession(
  groups: ShareGroups,
  context: RequestContext,
  { groupId, memberId }: ShareConsumer,
  { topics }: ShareFetchRequest,
): ShareSession | number {
  const acknowledges = topics.some(({ partitions }) =>
    partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
  );
  if (acknowledges) return ErrorCode.INVALID_REQUEST;
  return groups.sessions.open(groupId, memberId, context.signal);
}

/** Returns false if all sessions together have too many partitions. */
function updateSession(
  { sessions }: ShareGroups,
  session: ShareSession,
  { topics, forgottenTopicsData }: ShareFetchRequest,
): boolean {
  if (topics.length === 0 && forgottenTopicsData.length === 0) return true;
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex } of partitions) session.add(topicId, partitionIndex);
  }
  for (const { topicId, partitions } of forgottenTopicsData) {
    for (const partition of partitions) session.forget(topicId, partition);
  }
  return sessions.touch(session);
}

function newFetch(
  services: HandlerServices,
  groups: ShareGroups,
  context: RequestContext,
  session: ShareSession,
  { maxWaitMs, maxRecords, maxBytes, batchSize, shareAcquireMode }: ShareFetchRequest,
): ShareFetch {
  return new ShareFetch(services, groups, context, session, {
    maxWaitMs,
    recordsMax: maxRecords,
    bytesMax: Math.min(maxBytes, services.config.number('fetch.max.bytes')),
    batchSize,
    isStrict: shareAcquireMode === RECORD_LIMIT,
  });
}

async function closeSession(
  services: HandlerServices,
  listener: string,
  groups: ShareGroups,
  session: ShareSession,
  acknowledging: readonly Promise<AcknowledgeResult>[],
): Promise<ShareFetchResponseInput> {
  const results = await Promise.all(acknowledging);
  groups.sessions.close(session);
  return respond(services, listener, groups, session, NO_OUTCOMES, results);
}

function respond(
  services: HandlerServices,
  listener: string,
  groups: ShareGroups,
  session: ShareSession,
  outcomes: ReadonlyMap<SessionPartition, PartitionOutcome>,
  acknowledged: readonly AcknowledgeResult[],
): ShareFetchResponseInput {
  const hints = new LeaderHints(services, listener);
  const answers = new Map<string, Map<number, ShareFetchResponsePartitionDataInput>>();
  const answer = (
    topicId: string,
    partitionIndex: number,
    { errorCode, partition }: { readonly errorCode: number; readonly partition: PartitionOutcome['partition'] },
    fields: Partial<ShareFetchResponsePartitionDataInput>,
  ): void => {
    const topic = answers.get(topicId) ?? new Map<number, ShareFetchResponsePartitionDataInput>();
    answers.set(topicId, topic);
    const name = partition?.topic ?? services.metadata.topicById(topicId)?.name ?? '';
    const before = topic.get(partitionIndex) ?? {
      partitionIndex,
      errorCode: ErrorCode.NONE,
      acknowledgeErrorCode: ErrorCode.NONE,
      records: NO_RECORDS,
      acquiredRecords: [],
      currentLeader: UNKNOWN_LEADER,
    };
    const currentLeader = hints.leaderFor(errorCode, name, partitionIndex, partition) ?? before.currentLeader;
    topic.set(partitionIndex, { ...before, ...fields, currentLeader });
  };
  for (const [entry, outcome] of outcomes) {
    const { errorCode, errorMessage, delivery } = outcome;
    // An error is repeated until it has passed; a partition without news is left out.
    if (errorCode === ErrorCode.NONE && delivery === undefined && entry.reportedError === errorCode) continue;
    entry.reportedError = errorCode;
    services.traffic.of('', entry.topicId).fetched(errorCode, delivery?.sizeBytes ?? 0);
    if (delivery !== undefined) session.moveToEnd(entry);
    answer(entry.topicId, entry.partition, outcome, {
      errorCode,
      errorMessage,
      records: delivery?.records ?? NO_RECORDS,
      acquiredRecords: delivery?.acquired ?? [],
    });
  }
  for (const result of acknowledged) {
    answer(result.topicId, result.partitionIndex, result, {
      acknowledgeErrorCode: result.errorCode,
      acknowledgeErrorMessage: result.errorMessage,
    });
  }
  return {
    errorCode: ErrorCode.NONE,
    acquisitionLockTimeoutMs: groups.settingsOf(session.groupId).lockDurationMs,
    responses: [...answers].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions.values()] })),
    nodeEndpoints: hints.endpoints(),
  };
}

/** Lets a consumer wait that would try again at once. */
function refuseLater({ clock }: HandlerServices, delayMs: number): Promise<ShareFetchResponseInput> {
  return sleep(clock, delayMs).then(() => refuse(ErrorCode.SHARE_SESSION_LIMIT_REACHED));
}

function refuse(errorCode: number): ShareFetchResponseInput {
  return { errorCode, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] };
}
