import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { NONE, TestCluster } from './support/cluster.ts';

test('a replica with other committed entries than its leader stops, keeps them, and says so', async () => {
  const errors: string[] = [];
  const logger = { ...silentLogger, error: (_: unknown, message: string) => void errors.push(message) };
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], logger });
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(500);
  const goBack = [1, 2].map((node) => cluster.world.disk(node).snapshot());
  for (const value of ['a', 'b', 'c']) assert.equal((await cluster.append([value])).errorCode, NONE);
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 3);

  // A majority returns with old copies of its disks, and goes on from there.
  const reconnect = cluster.isolate(3);
  for (const node of [1, 2]) cluster.crash(node);
  for (const each of goBack) each();
  for (const node of [1, 2]) cluster.restart(node);
  await cluster.until(() => cluster.leader() !== undefined);
  for (const value of ['w', 'x', 'y', 'z']) assert.equal((await cluster.append([value])).errorCode, NONE);
  reconnect();
  await cluster.runFor(15_000);

  assert.equal(cluster.partition(3)!.status.failure?.reason, 'diverged');
  assert.deepEqual(cluster.partition(cluster.leader()!)!.status.isr, [1, 2]);
  assert.equal(errors.filter((each) => /orders-0 has other committed records here/.test(each)).length, 1);

  cluster.isolate(3);
  cluster.crash(3);
  cluster.restart(3);
  await cluster.until(() => cluster.partition(3) !== undefined);
  assert.equal(cluster.partition(3)!.status.logEndOffset, 3);
});
