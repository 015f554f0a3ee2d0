import { type BatchSource, describeOffsets, LogError, type PartitionLog } from '../../log/index.ts';
import { coordinatorTopics } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';

/** A surviving replica. */
export interface Candidate {
  readonly nodeId: NodeId;
  readonly log: PartitionLog;
  /** Its data folder is known to be an old copy. */
  readonly isOldCopy: boolean;
}

export function isUsable(log: PartitionLog | undefined): log is PartitionLog {
  return log !== undefined && log.failure === undefined && log.lastIndex > 0;
}

/**
 * The replicas with the log that would win an election. An old copy that was started can have a later term than the
 * logs that have passed it. It shows by its mark, or by lacking records that another replica knows to be committed.
 */
export function newest<Replica extends Candidate>(replicas: readonly Replica[]): Replica[] {
  const usable = replicas.filter(({ log }) => isUsable(log));
  const committedOffset = Math.max(...usable.map(({ log }) => log.committedOffset));
  const sorted = usable
    .filter(({ log }) => log.logEndOffset >= committedOffset)
    .sort(
      (a, b) =>
        Number(a.isOldCopy) - Number(b.isOldCopy) ||
        b.log.lastTerm - a.log.lastTerm ||
        b.log.lastIndex - a.log.lastIndex,
    );
  const [first] = sorted;
  return sorted.filter(
    ({ log }) => log.logEndOffset === first!.log.logEndOffset && log.latestEpoch === first!.log.latestEpoch,
  );
}

/**
 * One of the newest replicas, if possible an intact or repaired one: skipping its damage loses less than an older
 * replica would. The others are deleted, and opening a log does not read its older segments, so they are checked here.
 */
export async function replicaToKeep<Replica extends Candidate>(
  replicas: readonly Replica[],
): Promise<{ readonly replica: Replica; readonly damage?: string | undefined } | undefined> {
  // The recovery reads the logs of the coordinators, and must know whether they lack records.
  if (replicas.length === 1 && !coordinatorTopics.has(replicas[0]!.log.id.topic)) return { replica: replicas[0]! };
  // A check takes a log offline if it cannot be continued.
  for (let best = newest(replicas); best.length > 0; best = newest(replicas)) {
    for (const replica of best) {
      if ((await replica.log.damage.find().catch(unlessDamaged))?.length === 0) return { replica };
    }
    const replica = best.find(({ log }) => isUsable(log));
    if (replica === undefined) continue;
    await repairFrom(replica.log, replicas).catch(unlessDamaged);
    if (isUsable(replica.log)) return { replica, damage: damageOf(replica.log) };
  }
  return undefined;
}

/** Repairs damaged batches with those of other replicas. */
export async function repairFrom(damaged: PartitionLog, replicas: readonly Candidate[]): Promise<void> {
  if ((await damaged.damage.find()).length === 0) return;
  const sourceOf =
    ({ log }: Candidate): BatchSource =>
    async (range) =>
      log.committedOffset < range.toOffset ? undefined : await log.damage.supply(range).catch(() => undefined);
  await damaged.damage.repair(replicas.filter(({ log }) => log !== damaged).map(sourceOf));
}

function damageOf({ damage, logStartOffset }: PartitionLog): string | undefined {
  const ranges = damage.ranges.filter(({ toOffset }) => toOffset > logStartOffset);
  return ranges.length === 0 ? undefined : `${describeOffsets(ranges)} cannot be read`;
}

function unlessDamaged(error: unknown): undefined {
  if (!(error instanceof LogError && error.reason === 'damaged')) throw error;
}
