import type { Machine } from '../world/machine.ts';
import { SeededRandom } from '../world/random.ts';
import type { BrokerNode } from './broker-node.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { ClusterStream } from './cluster-swarm.ts';
import type { Stage } from './stage.ts';

const DAY_MS = 86_400_000;
const STEPS = 8;
/** Long enough for a round of the periodic tasks. */
const STEP_US = 600_000;

/**
 * Lets the days pass in steps: all wall clocks advance, the nodes run for a moment, and now and then one restarts. Weeks
 * of their timers would cost hours, so monotonic clocks do not advance.
 */
export async function passQuietDays(
  { seed, quietDays = 0 }: ClusterPlan,
  { world }: Stage,
  nodes: readonly BrokerNode[],
  machines: readonly Machine[],
): Promise<void> {
  const random = new SeededRandom(seed, ClusterStream.quiet);
  for (let step = 0; step < STEPS; step++) {
    for (const machine of machines) machine.jumpWallClock((quietDays * DAY_MS) / STEPS);
    if (random.permille(300)) random.pick(nodes.filter(({ owner }) => owner === undefined)).restart(0);
    await world.runFor(STEP_US);
  }
  while (nodes.some(({ isDoomed }) => isDoomed)) await world.runFor(STEP_US);
}
