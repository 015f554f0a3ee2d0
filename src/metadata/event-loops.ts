import { NO_ITEMS } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';

/** Distance between the ids of the event loops of a node. */
const STEP = 1_000_000;

/** A member of the cluster: a node, or a further event loop of one, which fails together with it. */
export interface EventLoop {
  readonly nodeId: NodeId;
  /** The node to which this event loop belongs; absent for a node's first event loop. */
  readonly owner?: NodeId;
}

export function ownerOf({ nodeId, owner = nodeId }: EventLoop): NodeId {
  return owner;
}

/** The member id of a node's event loop. Loops are numbered from 1, and the first has the node's id. */
export function loopId(nodeId: NodeId, loop: number): NodeId {
  return nodeId + (loop - 1) * STEP;
}

/** The number of the event loop of `owner` that has this member id. */
export function loopOf(member: NodeId, owner: NodeId): number {
  return (member - owner) / STEP + 1;
}

/** The number of different nodes. */
export function countNodes(members: readonly EventLoop[]): number {
  return new Set(members.map(ownerOf)).size;
}

/** The groups of `holders` whose ids are of one node, as during a move between its event loops. `staying` have one each. */
export function twinsOf(holders: readonly NodeId[], staying: readonly NodeId[]): readonly (readonly NodeId[])[] {
  if (holders.length === staying.length) return NO_ITEMS;
  return [...Map.groupBy(holders, (id) => id % STEP).values()].filter(
    (twins) => twins.length > 1 && twins.filter((id) => staying.includes(id)).length <= 1,
  );
}
