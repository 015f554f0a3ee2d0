// The consumers of the lost cluster may have joined their groups here before the restore.
import { sleep } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { RpcError } from '../../transport/index.ts';
import type { RestoreOffsetsOptions } from './restore-offsets.ts';

const REVOKE = 'recovery.revoke';
const REBALANCE = 'recovery.rebalance';
const CALL_TIMEOUT_MS = 5_000;
/** Several heartbeats, at the default intervals of both group protocols. */
const REVOKE_WAIT_MS = 20_000;
const POLL_MS = 200;

type Revocation = Awaited<ReturnType<GroupCoordinator['revokeDeleted']>>;

interface Request {
  readonly group: string;
  readonly topics?: readonly string[];
}

export function serveRunningGroups(
  calls: NodeCalls,
  groups: Pick<GroupCoordinator, 'rebalance' | 'revokeDeleted'>,
): void {
  calls.serve(REVOKE, ({ group, topics = [] }: Request) => groups.revokeDeleted(group, topics));
  calls.serve(REBALANCE, ({ group }: Request) => groups.rebalance(group));
}

/**
 * Waits until the members of a group have given up the empty topics that the restore has deleted. They would keep their
 * position there, instead of the restored offset. Resolves with false if they may not have.
 */
export async function awaitRevocation(
  options: RestoreOffsetsOptions,
  group: string,
  topics: readonly string[],
): Promise<boolean> {
  const { clock } = options;
  const deadlineMs = clock.monotonicMs() + REVOKE_WAIT_MS;
  for (let expected = 0; clock.monotonicMs() < deadlineMs; await sleep(clock, POLL_MS)) {
    const { isHeld = true, members = 0 } = (await ask<Revocation>(options, REVOKE, { group, topics })) ?? {};
    expected = Math.max(expected, members);
    if (!isHeld && members === expected) return true;
  }
  return false;
}

/** Makes a classic group look for its topics again. librdkafka does that by itself only every five minutes. */
export async function rebalance(options: RestoreOffsetsOptions, group: string): Promise<void> {
  await ask(options, REBALANCE, { group });
}

/** Undefined if the coordinator does not answer. */
async function ask<Answer>(
  { calls, groups }: RestoreOffsetsOptions,
  method: string,
  request: Request,
): Promise<Answer | undefined> {
  const nodeId = await groups.findNode(request.group);
  try {
    return nodeId === undefined
      ? undefined
      : await calls.call<Request, Answer>(nodeId, method, request, CALL_TIMEOUT_MS);
  } catch (error) {
    if (error instanceof RpcError || error instanceof ApiError) return undefined;
    throw error;
  }
}
