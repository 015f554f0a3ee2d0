const GROUP = ['first entries for an erased replica are dropped below feature level 8'] as const;

const LOG = [
  'damage of the last write counts as a torn write',
  'a log with a flipped bit refuses to start',
  'a read fails with its log',
  'a read meets a flipped bit in a segment',
] as const;

const CLUSTER = [
  'a voter that has lost data is dropped without a replacement',
  'a voter with repairable damage is dropped without a replacement',
  'the removal of a node lowers the number of voters',
  'replicas are not compared because retention overtook the comparison',
] as const;

const RESTORE = [
  'a topic is not compared because the store has nothing of it',
  'a restore is repeated because a stall outlasted a replaced object',
] as const;

const LINKS = ['a group is not checked because a promotion overtook its trial'] as const;

/**
 * The cases in which a check tolerates what it otherwise reports, by the layer that can meet them. A check passes one to
 * its `Trace` only if it would fail, or check more, without it. A count that jumps means that runs check less.
 */
export const EXCUSES = {
  core: GROUP,
  log: [...GROUP, ...LOG],
  cluster: CLUSTER,
  balanced: CLUSTER,
  tiered: CLUSTER,
  restore: RESTORE,
  links: [...CLUSTER, ...LINKS],
  recovery: [],
} as const;

export type Excuse = (typeof EXCUSES)[keyof typeof EXCUSES][number];
