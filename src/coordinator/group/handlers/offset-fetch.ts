import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { type Clock, FairSteps, type Uuid, ZERO_UUID } from '../../../base/index.ts';
import { offsetFetchApi, writeOffsetFetchResponseGroup } from '../../../protocol/generated/offset-fetch.ts';
import {
  EncodedItems,
  ErrorCode,
  type OffsetFetchRequest,
  type OffsetFetchResponseGroupInput,
  type OffsetFetchResponseInput,
  type OffsetFetchResponsePartitionsInput,
  type OffsetFetchResponseTopicsInput,
  Writer,
} from '../../../protocol/index.ts';
import { readEach } from '../../runtime/index.ts';
import { type FetchCommand, fetchOffsets, type GroupCore } from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { HELD, type JoinGate } from '../join-gate.ts';
import type { MetadataTopics } from '../topics.ts';
import { divideByAccess } from './access.ts';

/**
 * From version 2 a response has a top-level error, from 8 a request names several groups, from 10 it identifies topics
 * by id only.
 */
const TOP_LEVEL_ERROR_VERSION = 2;
const BATCHED_VERSION = 8;
const TOPIC_ID_VERSION = 10;

/** More groups than this are encoded in steps: administrators ask for all at once. */
const GROUPS_AT_ONCE = 100;

interface AskedTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitionIndexes: readonly number[];
}

interface AskedGroup {
  readonly groupId: string;
  readonly memberId: string | null;
  readonly memberEpoch: number;
  readonly topics: readonly AskedTopic[] | null;
}

/** OffsetFetch, versions 1 to 10: the committed offsets of one or several groups. */
export function offsetFetchHandler(
  coordinator: GroupCoordinator,
): ApiHandler<OffsetFetchRequest, OffsetFetchResponseInput> {
  const { runtime, topics } = coordinator;
  return {
    api: offsetFetchApi,
    minVersion: 1,
    maxVersion: 10,
    access: 'each',
    async handle(context, request) {
      const { apiVersion } = context;
      const groupOf = ({ groupId }: AskedGroup) => groupId;
      const fail = ({ groupId }: AskedGroup, errorCode: number) => ({ groupId, errorCode, topics: [] });
      const fetchAll = async (groups: readonly AskedGroup[]): Promise<readonly OffsetFetchResponseGroupInput[]> => {
        const steps = new FairSteps(runtime.clock);
        const { allowed, refused } = divideByAccess(context, AclOperation.Describe, groups, { groupOf, refuse: fail });
        if (steps.isOver) await steps.next();
        const read = (core: GroupCore, group: AskedGroup): OffsetFetchResponseGroupInput =>
          fetchGroup(context, core, topics, group, request.requireStable);
        const fetched = await readEach(runtime, allowed, {
          keyOf: groupOf,
          fail,
          read: (core, group): OffsetFetchResponseGroupInput | Promise<OffsetFetchResponseGroupInput> => {
            const found = read(core, group);
            const holding = group.topics === null ? undefined : heldRead(coordinator.joinGate, core, found);
            if (holding === undefined) return found;
            return holding.then(async (reason) =>
              reason === undefined
                ? (await readEach(runtime, [group], { keyOf: groupOf, fail, read }))[0]!
                : fail(group, HELD),
            );
          },
        });
        return [...refused, ...(await Promise.all(fetched))];
      };
      if (apiVersion >= BATCHED_VERSION) {
        const groups = await fetchAll(request.groups);
        return { groups: groups.length > GROUPS_AT_ONCE ? await encode(runtime.clock, groups, apiVersion) : groups };
      }
      const asked = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
      const [group] = await fetchAll([{ groupId: request.groupId, memberId: null, memberEpoch: -1, topics: asked }]);
      const { errorCode = ErrorCode.NONE, topics: found } = group!;
      if (errorCode !== ErrorCode.NONE && apiVersion < TOP_LEVEL_ERROR_VERSION) {
        return { topics: (asked ?? []).map((topic) => ({ name: topic.name, partitions: failed(topic, errorCode) })) };
      }
      return { errorCode, topics: found.map(({ name = '', partitions }) => ({ name, partitions })) };
    },
  };
}

/** Without an offset, a consumer would begin where auto.offset.reset says, and skip what it has not read at the source. */
function heldRead(
  gate: JoinGate | undefined,
  core: GroupCore,
  { groupId = '', topics = [] }: OffsetFetchResponseGroupInput,
): Promise<string | undefined> | undefined {
  if (gate === undefined) return undefined;
  const partitions = topics.flatMap(({ name: topic = '', partitions = [] }) =>
    partitions
      .filter(({ committedOffset, errorCode }) => committedOffset === -1 && errorCode === ErrorCode.NONE)
      .map(({ partitionIndex: partition = 0 }) => ({ topic, partition })),
  );
  const group = core.groups.get(groupId);
  if (partitions.length === 0 || group?.kind === 'share') return undefined;
  return gate.holdRead({ group: groupId, hasMembers: group?.isDeletable === false, partitions });
}

async function encode(
  clock: Clock,
  groups: readonly OffsetFetchResponseGroupInput[],
  apiVersion: number,
): Promise<readonly OffsetFetchResponseGroupInput[]> {
  const steps = new FairSteps(clock);
  const errorCodes: number[] = [];
  const writer = new Writer({ onErrorCode: (errorCode) => errorCodes.push(errorCode) });
  const chunks: Buffer[] = [];
  for (const group of groups) {
    writeOffsetFetchResponseGroup(writer, group, apiVersion);
    if (!steps.isOver) continue;
    chunks.push(...writer.take());
    await steps.next();
  }
  return new EncodedItems(groups.length, [...chunks, ...writer.take()], errorCodes);
}

function fetchGroup(
  context: RequestContext,
  core: GroupCore,
  topics: MetadataTopics,
  asked: AskedGroup,
  requireStable: boolean,
): OffsetFetchResponseGroupInput {
  const { groupId, memberId, memberEpoch } = asked;
  const byId = context.apiVersion >= TOPIC_ID_VERSION;
  const refused: OffsetFetchResponseTopicsInput[] = [];
  const wanted = asked.topics && named(context, topics, asked.topics, refused);
  const command = { groupId, memberId, memberEpoch, requireStable, topics: wanted };
  const { errorCode, topics: fetched } = fetchOffsets(core, command);
  if (errorCode !== ErrorCode.NONE) return { groupId, errorCode, topics: [] };
  const found = fetched.flatMap(({ topic, partitions }) => {
    const topicId = topics.byName(topic)?.id;
    if (byId && topicId === undefined) return [];
    // Named topics are authorized already. A list of all topics omits those that the client may not describe.
    if (asked.topics === null && describeError(context, topic) !== ErrorCode.NONE) return [];
    return [
      {
        name: topic,
        topicId,
        partitions: partitions.map((fetched) => ({
          partitionIndex: fetched.partition,
          committedOffset: fetched.offset,
          committedLeaderEpoch: fetched.leaderEpoch,
          metadata: fetched.metadata,
          errorCode: fetched.errorCode,
        })),
      },
    ];
  });
  return { groupId, errorCode, topics: [...found, ...refused] };
}

/**
 * The requested topics by name, with their current ids, so that offsets of a deleted topic with the same name are not
 * returned for them. Adds to `refused` those with an unknown id or without permission.
 */
function named(
  context: RequestContext,
  topics: MetadataTopics,
  asked: readonly AskedTopic[],
  refused: OffsetFetchResponseTopicsInput[],
): NonNullable<FetchCommand['topics']> {
  const byId = context.apiVersion >= TOPIC_ID_VERSION;
  return asked.flatMap((wanted) => {
    const topic = byId ? topics.byId(wanted.topicId) : topics.byName(wanted.name);
    const name = topic?.name ?? wanted.name;
    const isUnknown = topic === undefined && byId;
    const errorCode = isUnknown ? ErrorCode.UNKNOWN_TOPIC_ID : describeError(context, name);
    if (errorCode !== ErrorCode.NONE) {
      refused.push({ name, topicId: wanted.topicId, partitions: failed(wanted, errorCode) });
      return [];
    }
    return [{ topic: name, topicId: topic?.id ?? ZERO_UUID, partitions: wanted.partitionIndexes }];
  });
}

function describeError(context: RequestContext, topic: string): number {
  return context.authorize(AclOperation.Describe, AclResource.Topic, topic);
}

function failed(asked: AskedTopic, errorCode: number): OffsetFetchResponsePartitionsInput[] {
  return asked.partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode,
  }));
}
