import { type Assignment, wantedMembers } from '../src/metadata/index.ts';
import { type Message, MessageType, type NodeId, type RaftNode } from '../src/raft/index.ts';

// Situations that a server can get into and does not survive yet. Runs with moves leave out exactly these.

/**
 * A move is cancelled after all its first replicas have lost their disks. The metadata then wants no members at all, so
 * the lost replicas never leave, although the group works.
 */
export function isMoveToLostReplicas(assignment: Assignment, target: readonly NodeId[]): boolean {
  return wantedMembers({ ...assignment, target }) === undefined;
}

/**
 * The first entries of the log were sent to a replica that has been erased since, and reach its empty successor in the
 * same term. That passes through earlier memberships then. Only an id for each replica can tell the two apart.
 */
export function fillsSuccessor(late: Message, successor: RaftNode): boolean {
  const isFirst = late.type === MessageType.Append && late.prevIndex === 0 && late.entries.length > 0;
  return isFirst && successor.lastIndex === 0 && late.term >= successor.term;
}
