import {
  coreParts,
  type Layer,
  logParts,
  makePlan,
  type Parts,
  type Plan,
  type RunResult,
  runGroup,
} from '../../../sim/index.ts';
import { createRaftNode, type ProtocolRules, type RaftNode } from '../../../src/raft/index.ts';

/** A deliberate bug, which the simulator must find. */
export interface Mutant {
  readonly name: string;
  /** What is wrong, and how it affects users. */
  readonly bug: string;
  /** A seed from 1 to this one must find it. */
  readonly seedsMax: number;
  /** Needs too many seeds for the unit tests; `table.ts` runs it. */
  readonly isRare?: true;
  /** The layer whose runs find it. Default: the bare core. */
  readonly layer?: Layer;
  /** Changes each plan. */
  readonly adapt?: (plan: Plan) => Plan;
  readonly parts: Parts;
}

const SOUND: Readonly<Record<Layer, Parts>> = {
  core: coreParts(createRaftNode),
  log: logParts(createRaftNode),
};

/** The core with one of its rules replaced. */
export function withRules(rules: Partial<ProtocolRules>): Parts {
  return coreParts((config) => createRaftNode({ ...config, rules }));
}

/** The core with a wrapper around its interface, and optionally with some rules replaced. */
export function withNode(wrap: (node: RaftNode) => RaftNode, rules: Partial<ProtocolRules> = {}): Parts {
  return coreParts((config) => wrap(createRaftNode({ ...config, rules })));
}

/** A proxy for `node` in which `changes` replaces members. */
export function changed(node: RaftNode, changes: Partial<RaftNode>): RaftNode {
  return new Proxy(node, {
    get(target, name) {
      const own = Reflect.get(changes, name);
      if (own !== undefined) return own;
      const value = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Returns the first run that finds the mutant, up to `seedsMax`. */
export async function firstCatch({ parts, seedsMax, layer = 'core', adapt }: Mutant): Promise<RunResult | undefined> {
  for (let seed = 1; seed <= seedsMax; seed++) {
    const drawn = makePlan(seed, layer);
    const plan = adapt?.(drawn) ?? drawn;
    const result = await runGroup(plan, parts);
    if (result.failure === undefined) continue;
    // A seed that fails without the deliberate bug proves nothing about it.
    if ((await runGroup(plan, SOUND[layer])).failure === undefined) return result;
  }
  return undefined;
}
