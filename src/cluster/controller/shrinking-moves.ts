import { type Clock, sleep } from '../../base/index.ts';
import type { Metadata, MetadataState, PartitionMove } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { areEnough } from '../balance/replica-condition.ts';
import type { Survey, Surveyor } from '../balance/survey.ts';

/** A node that has just started gets this long to check small replicas, and to be seen in sync. */
const PATIENCE_MS = 3_000;
const SURVEY_EVERY_MS = 500;

/**
 * Returns a function that says why a user's move must not begin: it makes no new copy, and gives up a replica that may
 * be the only intact one. A new copy is checked while it is made.
 */
export async function guardOfIntactReplicas(
  moves: readonly PartitionMove[],
  { metadata, surveyor, clock }: { readonly metadata: Metadata; readonly surveyor: Surveyor; readonly clock: Clock },
): Promise<(move: PartitionMove) => string | undefined> {
  if (moves.every((move) => droppedWithoutCopy(move, metadata.state).length === 0)) return () => undefined;
  for (const endMs = clock.monotonicMs() + PATIENCE_MS; ; await sleep(clock, SURVEY_EVERY_MS)) {
    const survey = await surveyor.survey(() => ({ freedom: 'repair' }));
    const guard = (move: PartitionMove) => refusalOf(move, droppedWithoutCopy(move, metadata.state), survey);
    if (clock.monotonicMs() >= endMs || moves.every((move) => guard(move) === undefined)) return guard;
  }
}

function droppedWithoutCopy({ topic, partition, replicas: kept }: PartitionMove, state: MetadataState): NodeId[] {
  const assignment = state.assignment(state.topic(topic)?.id ?? '', partition);
  if (assignment === undefined || kept === null || !kept.every((node) => assignment.holders.includes(node))) return [];
  return assignment.replicas.filter((node) => !kept.includes(node) && !assignment.lost.includes(node));
}

function refusalOf(move: PartitionMove, dropped: readonly NodeId[], { conditionOf }: Survey): string | undefined {
  const kept = move.replicas ?? [];
  if (areEnough(kept.map((node) => conditionOf(node, move)))) return undefined;
  const damaged = kept.filter((node) => conditionOf(node, move) === 'damaged');
  // A replica that does not answer is given up on request, unless the others are known to need it.
  const useful = ['intact', 'unchecked', ...(damaged.length > 0 ? ['unknown'] : [])];
  const better = dropped.filter((node) => useful.includes(conditionOf(node, move)));
  if (better.length === 0) return undefined;
  const risk = `so broker ${better.join(' or ')} may have the only intact records of ${move.topic}-${move.partition}`;
  return damaged.length > 0
    ? `The replica on broker ${damaged.join(' and ')} is damaged, ${risk}. Keep that broker, or wait for the repair.`
    : `No replica on broker ${kept.join(' or ')} is in sync and checked for damage since its start, ${risk}. Keep that broker, or try again later.`;
}
