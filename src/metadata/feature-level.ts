import type { NodeId } from '../raft/index.ts';
import type { FeatureLevels } from './types.ts';

/** From this level on, all members ignore a `reassignment-completed` event that is out of date (see `isOvertaken`). */
export const OVERTAKEN_MOVES_LEVEL = 3;

/** Data format 5, with replica ids. The metadata of an older cluster is replayed without them up to this level. */
export const SAFETY_LEVEL = 8;

/** Data format 6. No node serves clients below this level, so only the replay of stored metadata checks for it. */
export const SCALE_LEVEL = 9;

/** Returns the error message for a node that does not support the feature level of its cluster. */
export function unsupportedLevel(nodeId: NodeId, { min, max }: FeatureLevels, level: number): string {
  const remedy = level < min ? 'upgrade the other nodes first' : 'start it with the release of the other nodes';
  return `Node ${nodeId} supports feature levels ${min} to ${max}, its cluster uses level ${level}: ${remedy}.`;
}
