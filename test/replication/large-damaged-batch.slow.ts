import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NONE, TestCluster } from './support/cluster.ts';

const MB = 1 << 20;

test('a damaged batch that is larger than the answer to a call is repaired', async () => {
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    settings: { maxMessageBytes: 20 * MB },
    tailBytesMax: 64 * MB,
    walBytesMax: 32 * MB,
  });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['x'.repeat(17 * MB)], { timeoutMs: 30_000 })).errorCode, NONE);
  await cluster.until(() => cluster.log(2).committedOffset === 1);
  let isStored = false;
  cluster.world.machine(2).run(async () => {
    await cluster.log(2).closeSegment();
    await cluster.nodes.get(2)!.logs.checkpoint();
    isStored = true;
  });
  await cluster.until(() => isStored);
  cluster.kill(2);
  cluster.world.disk(2).rot('orders-0/00000000000000000000.log', 5_000);
  cluster.restart(2);

  const state = (): string | undefined => cluster.nodes.get(2)?.logs.damage.list()[0]?.state;
  await cluster.until(() => state() !== undefined, 10_000, 'the damage to be found');
  await cluster.until(() => state() !== 'unrepaired', 20_000, 'the repair');
});
