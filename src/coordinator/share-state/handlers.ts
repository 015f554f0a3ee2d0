import {
  AclOperation,
  AclResource,
  type AnyApiHandler,
  type ApiHandler,
  CLUSTER_RESOURCE,
  type RequestContext,
} from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';
import { deleteShareGroupStateApi } from '../../protocol/generated/delete-share-group-state.ts';
import { initializeShareGroupStateApi } from '../../protocol/generated/initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../../protocol/generated/read-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../../protocol/generated/read-share-group-state-summary.ts';
import { writeShareGroupStateApi } from '../../protocol/generated/write-share-group-state.ts';
import { type Api, ErrorCode } from '../../protocol/index.ts';
import { ask, askEach, type CoordinatorRuntime, readOne } from '../runtime/index.ts';
import type { ShareStateCore, StoredState } from './core.ts';
import { coordinatorKey, type SharePartition, type ShareStateRecord } from './model.ts';
import { DONE, deleteState, initializeState, type Outcome, readState, refuse, writeState } from './operations.ts';

type Runtime = CoordinatorRuntime<ShareStateCore, ShareStateRecord>;

/** The five APIs have the same structure; they differ in what they say about a partition. */
interface StateRequest<Item> {
  readonly groupId: string;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly Item[] }[];
}

interface StateResponse<Result> {
  readonly results: readonly { readonly topicId: Uuid; readonly partitions: readonly Result[] }[];
}

/** Initialize-, Read-, Write-, Delete- and ReadShareGroupStateSummary, with which brokers use this coordinator. */
export function shareStateHandlers(runtime: Runtime): readonly AnyApiHandler[] {
  const change = (key: SharePartition, work: (core: ShareStateCore, reply: (outcome: Outcome) => void) => void) =>
    ask<ShareStateCore, ShareStateRecord, Outcome>(runtime, coordinatorKey(key), refuse, work);
  return [
    handlerOf(runtime, initializeShareGroupStateApi, (key, item) =>
      change(key, (core, reply) => initializeState(core, key, item, reply)),
    ),
    handlerOf(runtime, readShareGroupStateApi, async (key, { leaderEpoch }) => {
      const { outcome, state } = await ask(runtime, coordinatorKey(key), failedRead, (core, reply) =>
        readState(core, key, leaderEpoch, (result, found) => reply({ outcome: result, state: found })),
      );
      const { stateEpoch = 0, startOffset = 0, stateBatches = [] } = state?.value ?? {};
      return { ...outcome, stateEpoch, startOffset, stateBatches };
    }),
    handlerOf(runtime, writeShareGroupStateApi, (key, item) =>
      change(key, (core, reply) => writeState(core, key, item, reply)),
    ),
    handlerOf(runtime, deleteShareGroupStateApi, (key) => change(key, (core, reply) => deleteState(core, key, reply))),
    handlerOf(runtime, readShareGroupStateSummaryApi, async (key) => {
      const { outcome, state } = await readOne(runtime, coordinatorKey(key), failedRead, (core) => ({
        outcome: DONE,
        state: core.get(key),
      }));
      const { stateEpoch = 0, leaderEpoch = 0, startOffset = -1, deliveryCompleteCount = -1 } = state?.value ?? {};
      return { ...outcome, stateEpoch, leaderEpoch: Math.max(0, leaderEpoch), startOffset, deliveryCompleteCount };
    }),
  ];
}

function failedRead(errorCode: number): { readonly outcome: Outcome; readonly state: StoredState | undefined } {
  return { outcome: refuse(errorCode), state: undefined };
}

function handlerOf<Item extends { readonly partition: number }, Result extends Outcome>(
  runtime: Runtime,
  api: Api<StateRequest<Item>, never, unknown, never>,
  handlePartition: (key: SharePartition, item: Item) => Promise<Result>,
): ApiHandler<StateRequest<Item>, StateResponse<Result & { readonly partition: number }>> {
  return {
    api: api as unknown as Api,
    minVersion: api.minVersion,
    maxVersion: api.maxVersion,
    access: refuseClients,
    async handle(_context, { groupId, topics }) {
      const items = topics.flatMap(({ topicId, partitions }) => partitions.map((item) => ({ topicId, item })));
      const answers = await askEach(runtime, items, async ({ topicId, item }) => {
        const { partition } = item;
        return { ...(await handlePartition({ groupId, topicId, partition }, item)), partition };
      });
      const results: { topicId: Uuid; partitions: (Result & { readonly partition: number })[] }[] = [];
      let at = 0;
      for (const { topicId, partitions } of topics) {
        results.push({ topicId, partitions: answers.slice(at, at + partitions.length) });
        at += partitions.length;
      }
      return { results };
    },
  };
}

/** Rejects requests from clients: only brokers may use these APIs. */
function refuseClients<Item extends { readonly partition: number }>(
  context: RequestContext,
  { topics }: StateRequest<Item>,
): StateResponse<never> | undefined {
  const errorCode = context.authorize(AclOperation.ClusterAction, AclResource.Cluster, CLUSTER_RESOURCE);
  if (errorCode === ErrorCode.NONE) return undefined;
  const refused = topics.map(({ topicId, partitions }) => ({
    topicId,
    // Only ReadShareGroupState has batches.
    partitions: partitions.map(({ partition }) => ({ partition, ...refuse(errorCode), stateBatches: [] })),
  }));
  return { results: refused as unknown as StateResponse<never>['results'] };
}
