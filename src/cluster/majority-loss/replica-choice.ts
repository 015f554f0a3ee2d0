import { isDeepStrictEqual } from 'node:util';
import { type BatchSource, describeOffsets, LogError, type OffsetRange, type PartitionLog } from '../../log/index.ts';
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

/** The usable replicas in the order in which they would win an election, but forks of the history last. */
export function newestFirst<Replica extends Candidate>(replicas: readonly Replica[]): Replica[] {
  const usable = replicas.filter(({ log }) => isUsable(log));
  const rank = (replica: Replica): number => Number(usable.some((other) => isSuperseded(replica, other)));
  return usable.toSorted(
    (a, b) => rank(a) - rank(b) || b.log.lastTerm - a.log.lastTerm || b.log.lastIndex - a.log.lastIndex,
  );
}

/**
 * An old copy that was started can have elected itself, in a later term than the logs that have passed it. If both have
 * committed entries of their own, a known copy gives way, and otherwise the one with fewer records.
 */
function isSuperseded(replica: Candidate, other: Candidate): boolean {
  if (hasCommitted(replica.log, other.log)) return false;
  if (hasCommitted(other.log, replica.log)) return true;
  if (replica.isOldCopy !== other.isOldCopy) return replica.isOldCopy;
  return replica.log.committedOffset < other.log.committedOffset;
}

/** Whether `log` has all entries that `other` knows to be committed. */
function hasCommitted(log: PartitionLog, other: PartitionLog): boolean {
  const index = other.commitIndex;
  return index < log.firstIndex - 1 || log.termAt(index) === other.termAt(index);
}

/**
 * The newest replica, repaired from the others. If damage remains, an intact one with its committed entries is better.
 * The others are deleted, and opening a log does not read its older segments, so they are checked here.
 */
export async function replicaToKeep<Replica extends Candidate>(
  replicas: readonly Replica[],
  isSole = replicas.length === 1,
): Promise<{ readonly replica: Replica; readonly damage?: string } | undefined> {
  const [newest, ...older] = newestFirst(replicas);
  if (newest === undefined) return undefined;
  // The recovery reads the logs of the coordinators, and must know whether they lack records.
  if (isSole && !coordinatorTopics.has(newest.log.id.topic)) return { replica: newest };
  await repairFrom(
    newest.log,
    older.filter((other) => hasCommitted(newest.log, other.log)),
  ).catch(unlessDamaged);
  // The check takes a log offline if it cannot be continued.
  if (newest.log.failure !== undefined) return await replicaToKeep(older, false);
  const damage = damageOf(newest.log);
  if (damage === undefined) return { replica: newest };
  for (const replica of older.filter(({ log }) => hasCommitted(log, newest.log))) {
    if ((await replica.log.damage.find().catch(unlessDamaged))?.length === 0) return { replica };
  }
  return { replica: newest, damage };
}

/** Repairs damaged batches with those of other replicas. */
async function repairFrom(damaged: PartitionLog, others: readonly Candidate[]): Promise<void> {
  if ((await damaged.damage.find()).length === 0) return;
  // The stored commit index may lag, but batches with the same offsets and epochs are the same.
  const has = (log: PartitionLog, { fromOffset: from, toOffset: to }: OffsetRange): boolean =>
    to <= log.committedOffset ||
    (to <= log.logEndOffset && isDeepStrictEqual(log.epochsIn(from, to), damaged.epochsIn(from, to)));
  const sourceOf =
    ({ log }: Candidate): BatchSource =>
    async (range) =>
      has(log, range) ? await log.damage.supply(range).catch(unlessLacking) : undefined;
  await damaged.damage.repair(others.map(sourceOf));
}

function damageOf({ damage, logStartOffset }: PartitionLog): string | undefined {
  const ranges = damage.ranges.filter(({ toOffset }) => toOffset > logStartOffset);
  return ranges.length === 0 ? undefined : `${describeOffsets(ranges)} cannot be read`;
}

/** After other errors the replica may still have the records, and would be deleted with them. */
function unlessLacking(error: unknown): undefined {
  if (!(error instanceof LogError && ['damaged', 'offset-out-of-range'].includes(error.reason))) throw error;
}

function unlessDamaged(error: unknown): undefined {
  if (!(error instanceof LogError && error.reason === 'damaged')) throw error;
}
