import { Limiter, type Logger, sleep } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { GroupContext } from './group/group-types.ts';
import type { RaftPartition } from './raft-partition.ts';

/**
 * When this node stops, it asks a replica that did not take over once more. Each attempt costs the partition an
 * election.
 */
const ATTEMPTS_MAX = 2;
/** A partition takes no records during its transfer, and many concurrent transfers make each one slower. */
const TRANSFERS_AT_ONCE = 128;
/**
 * A transfer costs every replica's node about 1 ms. Begun all at once, thousands would keep the records of all partitions
 * waiting, while a partition that waits for its transfer loses nothing. The pause grows when this node's turns do.
 */
const TRANSFERS_PER_STEP = 8;
const STEP_MS = 4;

/** See ReplicaManager.transferAllLeaderships. `isClosed`: the node does not wait any longer. */
export async function transferAllLeaderships(
  partitions: () => Iterable<RaftPartition>,
  { nodeId, clock, logger, scheduler, stopping }: GroupContext,
  timeoutMs: number,
  isClosed: () => boolean,
): Promise<void> {
  const beganMs = clock.monotonicMs();
  let isOverdue = timeoutMs === 0;
  const overdue = new Promise<void>((resolve) => scheduler.after(timeoutMs, resolve)).then(() => {
    isOverdue = true;
  });
  const peers = new Set([...partitions()].flatMap(({ replicas }) => replicas));
  peers.delete(nodeId);
  await Promise.race([stopping?.announce(peers), overdue]);
  const attempts = new Map<RaftPartition, number>();
  const turns = new Limiter(TRANSFERS_AT_ONCE);
  const successorOf = (partition: RaftPartition): NodeId | undefined => {
    const isOver = isOverdue || isClosed() || attempts.get(partition) === ATTEMPTS_MAX;
    return partition.isLeader && !isOver ? partition.successor() : undefined;
  };
  const transfer = async (partition: RaftPartition): Promise<void> => {
    const successor = successorOf(partition);
    if (successor === undefined) return;
    attempts.set(partition, attempts.get(partition)! + 1);
    await partition.transferLeadership(successor);
  };
  const transferInSteps = async (led: readonly RaftPartition[]): Promise<void> => {
    const begun: Promise<void>[] = [];
    for (const partition of led) {
      await turns.enter();
      begun.push(transfer(partition).finally(() => turns.leave()));
      if (begun.length % TRANSFERS_PER_STEP === 0) await sleep(clock, STEP_MS);
      if (isOverdue || isClosed()) break;
    }
    await Promise.all(begun);
  };
  for (;;) {
    const led = [...partitions()].filter((partition) => successorOf(partition) !== undefined);
    if (led.length === 0) break;
    for (const partition of led) attempts.set(partition, attempts.get(partition) ?? 0);
    // Partitions in use go first, in case the time does not suffice for all.
    led.sort((a, b) => Number(a.group.isQuiesced) - Number(b.group.isQuiesced));
    await Promise.race([transferInSteps(led), overdue]);
  }
  const kept = [...attempts.keys()].filter(({ isLeader }) => isLeader).length;
  const [handedOver, tookMs] = [attempts.size - kept, Math.round(clock.monotonicMs() - beganMs)];
  if (peers.size > 0)
    logger.info(
      { partitions: handedOver, tookMs },
      `handed over the leadership of ${handedOver} partitions in ${tookMs} ms`,
    );
  warnOfKept(kept, timeoutMs, logger);
}

function warnOfKept(partitions: number, timeoutMs: number, logger: Logger): void {
  if (partitions === 0) return;
  logger.warn(
    { partitions, timeoutMs },
    `no other replica took over the leadership of ${partitions} partitions in time; they elect a leader when this node is gone`,
  );
}
