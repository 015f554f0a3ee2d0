import type { TransactionalProducer } from '../../../runtime/index.ts';
import { transactionalCommitError as classicCommitError } from '../classic/validate.ts';
import { commitError as consumerCommitError, MEMBER_EPOCH_VERSION } from '../consumer/validate.ts';
import { ErrorCode } from '../error-code.ts';
import type { GroupCore } from '../group-core.ts';
import { allWith, type CommitCommand, type CommitResult, checkPartitions } from './commit.ts';

/** From this version of TxnOffsetCommit on, producers know the errors of consumer groups (KIP-1319). */
const GROUP_ERRORS_VERSION = 6;

/**
 * Writes offsets as a part of the producer's transaction, and calls `reply` when they are durable. They count when the
 * transaction is committed.
 */
export function commitInTransaction(
  core: GroupCore,
  producer: TransactionalProducer,
  command: CommitCommand,
  reply: (result: CommitResult) => void,
): void {
  const refusal = admit(core, command);
  if (refusal !== ErrorCode.NONE) {
    reply(allWith(command, errorFor(command, refusal)));
    return;
  }
  const checked = checkPartitions(core, command);
  const errorCodes = checked.errorCodes.map((codes) => codes.map((errorCode) => errorFor(command, errorCode)));
  if (checked.offsets.length === 0) {
    reply(errorCodes);
    return;
  }
  core.persistInTransaction(producer, checked.offsets, (errorCode) =>
    reply(errorCode === ErrorCode.NONE ? errorCodes : allWith(command, errorCode)),
  );
}

function admit(core: GroupCore, command: CommitCommand): number {
  const group = core.groups.get(command.groupId);
  if (group === undefined) return command.generationIdOrMemberEpoch < 0 ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND;
  if (group.kind === 'share') return ErrorCode.GROUP_ID_NOT_FOUND;
  // Producers from before KIP-447, and those that know only the group id, name no member by which to fence them.
  const isAnonymous = command.memberId === '' && command.groupInstanceId === null;
  if (isAnonymous && command.generationIdOrMemberEpoch < 0) return ErrorCode.NONE;
  if (group.kind === 'classic') return classicCommitError(group, command);
  return consumerCommitError(group, { ...command, apiVersion: MEMBER_EPOCH_VERSION });
}

function errorFor({ apiVersion }: CommitCommand, errorCode: number): number {
  const isNew = errorCode === ErrorCode.GROUP_ID_NOT_FOUND || errorCode === ErrorCode.STALE_MEMBER_EPOCH;
  return isNew && apiVersion < GROUP_ERRORS_VERSION ? ErrorCode.ILLEGAL_GENERATION : errorCode;
}
