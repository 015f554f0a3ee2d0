import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../../api/index.ts';
import { type Uuid, ZERO_UUID } from '../../../base/index.ts';
import {
  type AlterShareGroupOffsetsRequestTopic,
  type AlterShareGroupOffsetsResponseTopicInput,
  alterShareGroupOffsetsApi,
} from '../../../protocol/generated/alter-share-group-offsets.ts';
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponseInput,
  ErrorCode,
} from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import { planShareReset, refusedPlan, type TopicLookup } from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';
import { onGroup } from './access.ts';

/** Lets the group start as a new one does, by share.auto.offset.reset. */
const UNINITIALIZED = -1;
const OFFSET_NEGATIVE = 'The start offset must not be less than -1.';

/** AlterShareGroupOffsets, version 0: sets the start offsets of a share group without members, or creates it with them. */
export function alterShareGroupOffsetsHandler(
  groups: GroupCoordinator,
): ApiHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponseInput> {
  return {
    api: alterShareGroupOffsetsApi,
    minVersion: 0,
    maxVersion: 0,
    access: onGroup(AclOperation.Read, (errorCode) => ({ errorCode, responses: [] })),
    async handle(context, { groupId, topics }) {
      if (groupId === '') return { errorCode: ErrorCode.INVALID_GROUP_ID, responses: [] };
      const checked = topics.map((topic) => check(context, groups.topics, topic));
      const wanted = offsetsByTopic(checked);
      const partitions = new Map(
        [...wanted].map(([topicId, { name, offsets }]) => [topicId, { name, partitions: [...offsets.keys()] }]),
      );
      const plan = await ask(groups.runtime, groupId, refusedPlan, (core, reply) =>
        planShareReset(core, groupId, partitions, reply),
      );
      const { errorCode, errorMessage, group } = plan;
      if (group === undefined) return { errorCode, errorMessage, responses: [] };
      const started = await groups.shareStates.start(
        group,
        plan.stateEpoch,
        plan.partitions,
        (topicId, partition) => wanted.get(topicId)!.offsets.get(partition)!,
      );
      if (started.errorCode !== ErrorCode.NONE) return { errorCode: started.errorCode, responses: [] };
      const failures = new Map(started.outcomes.map((each) => [`${each.topicId}/${each.partition}`, each]));
      const responses = checked.map(({ topicId, response }) => ({
        ...response,
        partitions: response.partitions.map((partition) => {
          const outcome = failures.get(`${topicId}/${partition.partitionIndex}`);
          return partition.errorCode !== ErrorCode.NONE || outcome === undefined
            ? partition
            : { ...partition, errorCode: outcome.errorCode, errorMessage: outcome.errorMessage };
        }),
      }));
      return { errorCode, responses };
    },
  };
}

interface CheckedTopic {
  readonly topicId: Uuid;
  readonly name: string;
  /** The offsets to set, by partition. */
  readonly offsets: ReadonlyMap<number, number>;
  readonly response: AlterShareGroupOffsetsResponseTopicInput;
}

/** A request may name a topic several times. */
function offsetsByTopic(checked: readonly CheckedTopic[]): ReadonlyMap<Uuid, Pick<CheckedTopic, 'name' | 'offsets'>> {
  const topics = new Map<Uuid, { name: string; offsets: Map<number, number> }>();
  for (const { topicId, name, offsets } of checked) {
    if (offsets.size === 0) continue;
    const topic = topics.get(topicId) ?? { name, offsets: new Map<number, number>() };
    for (const [partition, offset] of offsets) topic.offsets.set(partition, offset);
    topics.set(topicId, topic);
  }
  return topics;
}

function check(
  context: RequestContext,
  topics: TopicLookup,
  { topicName: name, partitions }: AlterShareGroupOffsetsRequestTopic,
): CheckedTopic {
  const refused = context.authorize(AclOperation.Read, AclResource.Topic, name);
  const topic = refused === ErrorCode.NONE ? topics.byName(name) : undefined;
  const offsets = new Map<number, number>();
  const results = partitions.map(({ partitionIndex, startOffset }) => {
    if (refused !== ErrorCode.NONE) return { partitionIndex, errorCode: refused };
    if (topic === undefined || partitionIndex < 0 || partitionIndex >= topic.partitionCount) {
      return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
    }
    if (startOffset < UNINITIALIZED)
      return { partitionIndex, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: OFFSET_NEGATIVE };
    offsets.set(partitionIndex, startOffset);
    return { partitionIndex, errorCode: ErrorCode.NONE };
  });
  const topicId = topic?.id ?? ZERO_UUID;
  return { topicId, name, offsets, response: { topicName: name, topicId, partitions: results } };
}
