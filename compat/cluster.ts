/**
 * Tests three nodes as real processes with real clients: formation, failover, restarts, reads from followers,
 * membership, Apache Kafka's tools, wrong configurations, and unknown clients at the Raft port.
 */
import { damage } from './cluster/damage.ts';
import { disks } from './cluster/disks.ts';
import { failovers } from './cluster/failover.ts';
import { lifecycle } from './cluster/lifecycle.ts';
import { limits } from './cluster/limits.ts';
import { losses } from './cluster/losses.ts';
import { membership } from './cluster/membership.ts';
import { metrics } from './cluster/metrics.ts';
import { reads } from './cluster/reads.ts';
import { refusals } from './cluster/refusals.ts';
import { runScenarios } from './cluster/run-scenarios.ts';
import type { Scenario } from './cluster/scenario.ts';
import { schemas } from './cluster/schemas.ts';
import { tools } from './cluster/tools.ts';
import { transactions } from './cluster/transactions.ts';
import { unattended } from './cluster/unattended.ts';
import { upgrades } from './cluster/upgrade.ts';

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
