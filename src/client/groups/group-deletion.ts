import { deleteGroupsApi } from '../../protocol/generated/delete-groups.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';

const { NONE, GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP } = ErrorCode;

/** Deletes a group without members, with its offsets. */
export async function deleteGroup(client: KafkaClient, group: string): Promise<void> {
  let wasLost = false;
  const code = await client.retry(async () => {
    const coordinator = await client.coordinator(group);
    const answer = await coordinator.ask(deleteGroupsApi, { groupsNames: [group] }).catch((error: unknown) => {
      wasLost = true;
      throw error;
    });
    const { errorCode } = answer.results[0]!;
    if (isRetriable(errorCode)) throw new KafkaError(errorCode);
    return errorCode;
  });
  // After a lost response, "not found" may mean that an earlier attempt deleted the group.
  if (code === NONE || (code === GROUP_ID_NOT_FOUND && wasLost)) return;
  if (code === NON_EMPTY_GROUP) throw hasMembers(group);
  if (code === GROUP_ID_NOT_FOUND) throw noGroup(group);
  throw new KafkaError(code, undefined, `group ${group}`);
}

export function hasMembers(group: string): ExplainedError {
  return new ExplainedError(NON_EMPTY_GROUP, `group ${group} has members: stop its consumers first`);
}

export function noGroup(group: string): ExplainedError {
  return new ExplainedError(GROUP_ID_NOT_FOUND, `group ${group} does not exist`);
}
