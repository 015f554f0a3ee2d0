import type { MetadataState, PartitionMove } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { areEnough } from '../balance/replica-condition.ts';
import type { Survey, Surveyor } from '../balance/survey.ts';

/**
 * Returns a function that says why a user's move must not begin: it makes no new copy, and gives up a replica that may
 * be the only intact one. A new copy is checked while it is made.
 */
export async function guardOfIntactReplicas(
  moves: readonly PartitionMove[],
  state: () => MetadataState,
  surveyor: Surveyor,
): Promise<(move: PartitionMove) => string | undefined> {
  if (moves.every((move) => droppedWithoutCopy(move, state()).length === 0)) return () => undefined;
  const survey = await surveyor.survey(() => ({ freedom: 'repair' }));
  return (move) => refusalOf(move, droppedWithoutCopy(move, state()), survey);
}

function droppedWithoutCopy({ topic, partition, replicas: kept }: PartitionMove, state: MetadataState): NodeId[] {
  const assignment = state.assignment(state.topic(topic)?.id ?? '', partition);
  if (assignment === undefined || kept === null || !kept.every((node) => assignment.holders.includes(node))) return [];
  return assignment.replicas.filter((node) => !kept.includes(node));
}

function refusalOf(move: PartitionMove, dropped: readonly NodeId[], { conditionOf }: Survey): string | undefined {
  const kept = move.replicas ?? [];
  const conditions = kept.map((node) => conditionOf(node, move));
  const better = dropped.filter((node) => conditionOf(node, move) !== 'damaged');
  if (better.length === 0 || areEnough(conditions)) return undefined;
  const risk = `so broker ${better.join(' or ')} may have the only intact records of ${move.topic}-${move.partition}`;
  const damaged = kept.filter((_, at) => conditions[at] === 'damaged');
  if (damaged.length > 0)
    return `The replica on broker ${damaged.join(' and ')} is damaged, ${risk}. Keep that broker, or wait for the repair.`;
  if (conditions[0] === 'unchecked' && kept.length === 1)
    return `Broker ${kept[0]} has not checked its replica since its start, ${risk}. Try again when the check is done, or keep two replicas.`;
  return undefined;
}
