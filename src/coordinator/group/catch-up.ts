import { Steps, succeedsWithin, type Uuid, ZERO_UUID } from '../../base/index.ts';
import type { RuntimeOptions } from '../runtime/index.ts';
import type { GroupCore } from './core/index.ts';

/** The unknown topic may be a deleted one, and groups must work without a controller. */
const CATCH_UP_MS_MAX = 5_000;

/**
 * Catches up with the controller if the loaded state has progress for a partition that this node does not know. The
 * previous coordinator may have had newer metadata, and this one would report that progress as absent.
 */
export async function catchUpWithState(
  core: GroupCore,
  { controller, clock }: Pick<RuntimeOptions, 'controller' | 'clock'>,
): Promise<void> {
  const steps = new Steps(clock);
  for (const [topicId, partition] of partitionsWithProgress(core)) {
    if (topicId !== ZERO_UUID && partition >= (core.env.topics.byId(topicId)?.partitionCount ?? 0)) {
      await succeedsWithin(clock, CATCH_UP_MS_MAX, controller.catchUp());
      return;
    }
    if (steps.isOver) await steps.next();
  }
}

function* partitionsWithProgress({ offsets, pendingOffsets, groups }: GroupCore): Iterable<readonly [Uuid, number]> {
  for (const groupId of offsets.groupIds()) {
    for (const { partition, value } of offsets.ofGroup(groupId)) yield [value.topicId, partition];
  }
  for (const groupId of pendingOffsets.groupIds()) {
    for (const { partition, value: pending } of pendingOffsets.ofGroup(groupId)) {
      for (const { value } of pending) yield [value.topicId, partition];
    }
  }
  for (const group of groups.values()) {
    if (group.kind !== 'share') continue;
    for (const [topicId, { partitions }] of [...group.states.initializing, ...group.states.initialized]) {
      for (const partition of partitions) yield [topicId, partition];
    }
  }
}
