import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildBatch } from '../../src/protocol/index.ts';
import { PeriodicTasks, type PeriodicTasksOptions } from '../../src/replication/periodic-tasks.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { TestCluster } from './support/cluster.ts';

function canWait({ isQuiesced = true, leaderId = 1, waiting = 0, isUnderWay = false }): boolean {
  const parts = { group: { isQuiesced, leaderId }, appends: { waiting }, transfers: { isUnderWay } };
  const options = { ...parts, clock: new ManualClock(), active: new Set() };
  return new PeriodicTasks(options as unknown as PeriodicTasksOptions).canWait;
}

test('only the checks of an idle partition with a leader wait for a failover', () => {
  assert.equal(canWait({}), true);
  for (const busy of [{ isQuiesced: false }, { leaderId: -1 }, { waiting: 1 }, { isUnderWay: true }]) {
    assert.equal(canWait(busy), false, JSON.stringify(busy));
  }
});

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };

async function run(cluster: TestCluster, nodeId: number, action: () => Promise<unknown>): Promise<void> {
  let isDone = false;
  cluster.world.machine(nodeId).run(() => void action().then(() => (isDone = true)));
  await cluster.until(() => isDone);
}

async function write(cluster: TestCluster, count: number, timestamp: number): Promise<void> {
  const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 12 } as const;
  for (let at = 0; at < count; at++) {
    const batch = buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp }]);
    await run(cluster, 1, () => cluster.partition(1)!.append(batch, options));
  }
}

for (const [task, limits, left] of [
  ['retention', { retentionMs: 60_000 }, 0],
  ['compaction', { ...COMPACTED, maxCompactionLagMs: 60_000 }, 1],
] as const) {
  test(`${task} reaches records without a timestamp on a quiet node`, async () => {
    const cluster = new TestCluster(8, { nodes: [1], settings: { ...limits, segmentMsMax: 60_000 } });
    await cluster.until(() => cluster.leader() === 1);
    await write(cluster, 5, -1);
    await cluster.runFor(1_200_000);
    assert.equal((await cluster.values(1)).length, left);
  });
}
