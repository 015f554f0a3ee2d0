import { type Clock, sleep } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { GroupCoordinator, GroupOffsets } from '../../coordinator/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { RpcError } from '../../transport/index.ts';

const METHOD = 'recovery.offsets';
const CALL_TIMEOUT_MS = 15_000;
/** Maximum time to wait for a group's coordinator; a new cluster must first create the offsets topic. */
const COORDINATOR_WAIT_MS = 60_000;
const RETRY_MS = 200;
/** A call between nodes holds 16 MiB, and each offset can have 4 KiB of metadata by default. */
const OFFSETS_PER_CALL = 500;
const REASONS: ReadonlyMap<number, string> = new Map([
  [ErrorCode.UNSTABLE_OFFSET_COMMIT, 'an open transaction has one of them'],
  [ErrorCode.UNKNOWN_TOPIC_ID, 'it reads a new topic that has the name of a restored one'],
]);

export function serveOffsets(calls: NodeCalls, groups: Pick<GroupCoordinator, 'restoreOffsets'>): void {
  calls.serve(METHOD, async (offsets: GroupOffsets): Promise<void> => {
    const errorCode = await groups.restoreOffsets(offsets);
    if (errorCode === ErrorCode.NONE) return;
    throw new ApiError(
      errorCode,
      `Its offsets are not restored: ${REASONS.get(errorCode) ?? 'its coordinator is not ready'}.`,
    );
  });
}

export interface RestoreOffsetsOptions {
  readonly calls: NodeCalls;
  readonly groups: Pick<GroupCoordinator, 'findNode'>;
  readonly clock: Clock;
}

/** Commits the offsets at the coordinator of the group. Rejects with ApiError. */
export async function restoreGroup(options: RestoreOffsetsOptions, { group, offsets }: GroupOffsets): Promise<void> {
  for (let from = 0; from < offsets.length; from += OFFSETS_PER_CALL)
    await sendOffsets(options, { group, offsets: offsets.slice(from, from + OFFSETS_PER_CALL) });
}

async function sendOffsets(options: RestoreOffsetsOptions, offsets: GroupOffsets): Promise<void> {
  const { calls, groups, clock } = options;
  const deadlineMs = clock.monotonicMs() + COORDINATOR_WAIT_MS;
  for (;;) {
    const nodeId = await groups.findNode(offsets.group);
    try {
      if (nodeId !== undefined) return await calls.call(nodeId, METHOD, offsets, CALL_TIMEOUT_MS);
    } catch (error) {
      if (!(error instanceof RpcError || error instanceof ApiError)) throw error;
      if (clock.monotonicMs() > deadlineMs) {
        throw new ApiError(ErrorCode.COORDINATOR_NOT_AVAILABLE, `The group ${offsets.group}: ${error.message}`);
      }
    }
    if (clock.monotonicMs() > deadlineMs) {
      throw new ApiError(ErrorCode.COORDINATOR_NOT_AVAILABLE, `The group ${offsets.group} has no coordinator.`);
    }
    await sleep(clock, RETRY_MS);
  }
}
