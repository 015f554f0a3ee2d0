import type { Uuid } from '../../../../../base/index.ts';
import type { PartitionsByTopic } from '../../../records/assignment.ts';
import { balance } from './balance.ts';
import { AssignmentBuilder } from './collect.ts';
import { LeastLoaded } from './least-loaded.ts';
import type { AssignmentInput } from './types.ts';

/**
 * The uniform assignment for members with different subscriptions. Members keep what they had and are still subscribed
 * to, the least loaded subscribers get the other partitions, and then the loads are balanced.
 */
export function assignUnevenly(input: AssignmentInput): Map<string, PartitionsByTopic> {
  const subscribers = new Map<Uuid, string[]>();
  for (const { memberId, topicIds } of input.members) {
    for (const topicId of topicIds) {
      const ids = subscribers.get(topicId);
      if (ids === undefined) subscribers.set(topicId, [memberId]);
      else ids.push(memberId);
    }
  }
  const builder = new AssignmentBuilder(input.members.map((member) => member.memberId));
  const loads = new Map(input.members.map((member) => [member.memberId, 0]));
  const taken = keepPrevious(input, builder, loads);
  for (const [topicId, candidates] of subscribers) {
    const leastLoaded = new LeastLoaded(candidates, loads);
    for (let partition = 0; partition < input.partitionCount(topicId); partition++) {
      if (taken.get(topicId)?.has(partition) === true) continue;
      builder.add(leastLoaded.take(), topicId, partition);
    }
  }
  balance(builder, subscribers, loads);
  return builder.build();
}

function keepPrevious(
  input: AssignmentInput,
  builder: AssignmentBuilder,
  loads: Map<string, number>,
): Map<Uuid, Set<number>> {
  const taken = new Map<Uuid, Set<number>>();
  for (const { memberId, topicIds, previous } of input.members) {
    for (const [topicId, partitions] of previous) {
      if (!topicIds.has(topicId)) continue;
      const takenOfTopic = taken.getOrInsertComputed(topicId, () => new Set());
      for (const partition of partitions) {
        if (partition >= input.partitionCount(topicId) || takenOfTopic.has(partition)) continue;
        takenOfTopic.add(partition);
        builder.add(memberId, topicId, partition);
        loads.set(memberId, loads.get(memberId)! + 1);
      }
    }
  }
  return taken;
}
