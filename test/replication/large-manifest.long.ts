import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { TestCluster } from './support/cluster.ts';

/** Their manifest has about 70 MB. */
const ABORTED = 1_100_000;

test('a partition with a million aborted transactions reaches a replica as a snapshot', async () => {
  const settings = { retentionMs: -1, segmentBytesMax: 25_000, fileDeleteDelayMs: 0 };
  const cluster = new TestCluster(3, {
    nodes: [1, 2, 3],
    settings,
    commitsLogStart: () => true,
    tailBytesMax: 1 << 17,
  });
  const transactionsOf = (node: number) => (cluster.log(node) as UnifiedLog).entryLog.state.transactions;
  await cluster.until(() => cluster.leader() === 1);
  await cluster.append(['first']);
  cluster.kill(3);
  for (let at = 0; at < 10; at++) await cluster.append(['z'.repeat(20_000)]);
  cluster.world.machine(1).run(() => void cluster.partition(1)!.deleteRecordsBefore(8));
  await cluster.runFor(3_000);
  // Writing them would take minutes.
  const aborted = Array.from({ length: ABORTED }, (_, at) => {
    const firstOffset = 10_000_000 + 2 * at;
    return { producerId: 1_000, firstOffset, lastOffset: firstOffset + 1 };
  });
  transactionsOf(1).load({ open: [], aborted });
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true && cluster.log(3).logEndOffset === 11, 3_000);
  cluster.crash(3);
  cluster.restart(3);
  await cluster.until(() => cluster.nodes.get(3)?.isReady === true);
  assert.equal(transactionsOf(3).abortedIn(0, 1e9).length, ABORTED);
});
