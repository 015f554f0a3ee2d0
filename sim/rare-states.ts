const GROUP = [] as const;

const LOG = [] as const;

const CLUSTER = [] as const;

const TIERED = [] as const;

const RESTORE = [] as const;

const RECOVERY = [] as const;

/**
 * The states in which defects hide, by the layer that must reach them. Runs report them to their `Trace`. A generator
 * that no longer reaches one has stopped testing it.
 */
export const RARE_STATES = {
  core: GROUP,
  log: LOG,
  cluster: CLUSTER,
  balanced: [],
  tiered: TIERED,
  restore: RESTORE,
  links: [],
  recovery: RECOVERY,
} as const;

export type RareState = (typeof RARE_STATES)[keyof typeof RARE_STATES][number];
