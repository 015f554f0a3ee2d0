import type { Uuid } from '../../../base/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import { endShareDeletion, planShareDeletion, refusedPlan } from '../core/index.ts';
import type { GroupCoordinator } from '../group-coordinator.ts';

interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * Deletes the progress of a share group without members in some topics, or in all with null. `failures`: the topics whose
 * states could not all be deleted; the group remembers them for the next attempt. `found`: the topics that had some.
 */
export async function deleteShareStates(
  { runtime, shareStates }: GroupCoordinator,
  groupId: string,
  topicIds: ReadonlySet<Uuid> | null,
): Promise<Failure & { readonly found: ReadonlySet<Uuid>; readonly failures: ReadonlyMap<Uuid, Failure> }> {
  const { errorCode, errorMessage, group, partitions } = await ask(runtime, groupId, refusedPlan, (core, reply) =>
    planShareDeletion(core, groupId, topicIds, reply),
  );
  const failures = new Map<Uuid, Failure>();
  const found = new Set(partitions.keys());
  if (group === undefined) return { errorCode, errorMessage, found, failures };
  for (const outcome of await shareStates.delete(group, partitions)) {
    const failure = { errorCode: outcome.errorCode, errorMessage: outcome.errorMessage };
    if (failure.errorCode !== ErrorCode.NONE) failures.set(outcome.topicId, failure);
  }
  const deleted = new Set([...partitions.keys()].filter((topicId) => !failures.has(topicId)));
  const code = await ask(
    runtime,
    groupId,
    (failure) => failure,
    (core, reply) => endShareDeletion(core, group, deleted, reply),
  );
  return { errorCode: code, errorMessage: null, found, failures };
}
