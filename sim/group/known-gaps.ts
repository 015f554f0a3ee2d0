import { type Message, MessageType } from '../../src/raft/index.ts';
import type { Replica } from './replica.ts';

/**
 * A situation that a server does not survive below feature level 8, and that runs therefore leave out there: the first
 * entries of the log were sent to a replica that has been erased since, and reach its empty successor in the same term.
 * That passes through earlier memberships then. Only a replica id tells the two apart.
 */
export function fillsSuccessor(late: Message, { node, replicaId }: Replica): boolean {
  const isFirst = late.type === MessageType.Append && late.prevIndex === 0 && late.entries.length > 0;
  return replicaId === 0 && isFirst && node.lastIndex === 0 && late.term >= node.term;
}
