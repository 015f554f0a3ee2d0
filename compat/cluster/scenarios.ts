/**
 * Tests three nodes as real processes with real clients: formation, failover, restarts, reads from followers,
 * membership, Apache Kafka's tools, wrong configurations, and unknown clients at the Raft port.
 */
import { damage } from './scenarios/damage.ts';
import { disks } from './scenarios/disks.ts';
import { failovers } from './scenarios/failover.ts';
import { lifecycle } from './scenarios/lifecycle.ts';
import { limits } from './scenarios/limits.ts';
import { losses } from './scenarios/losses.ts';
import { membership } from './scenarios/membership.ts';
import { metrics } from './scenarios/metrics.ts';
import { reads } from './scenarios/reads.ts';
import { refusals } from './scenarios/refusals.ts';
import { runScenarios } from './scenarios/run-scenarios.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { schemas } from './scenarios/schemas.ts';
import { tools } from './scenarios/tools.ts';
import { transactions } from './scenarios/transactions.ts';
import { unattended } from './scenarios/unattended.ts';
import { upgrades } from './scenarios/upgrade.ts';

const scenarios: Readonly<Record<string, Scenario>> = {
  ...lifecycle,
  ...failovers,
  ...reads,
  ...tools,
  ...transactions,
  ...schemas,
  ...membership,
  ...damage,
  ...disks,
  ...unattended,
  ...losses,
  ...limits,
  ...metrics,
  ...refusals,
  ...upgrades,
};

await runScenarios('cluster', scenarios);
