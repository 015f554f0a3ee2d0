import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import { batchOf, NONE, ORDERS, TestCluster } from './support/cluster.ts';

const QUIET = { ...ORDERS, topic: 'quiet', topicId: 'AAAAAAAAAAAAAAAAAAAAAw' };
const LARGE = 'z'.repeat(20_000);

test('a quiesced partition elects another leader when its leader has no disk space for a record', async () => {
  const cluster = new TestCluster(34, { nodes: [1, 2, 3], partitions: [ORDERS, QUIET], tailBytesMax: 1 << 17 });
  await cluster.until(() => cluster.leader(ORDERS) === 1 && cluster.leader(QUIET) === 1);
  cluster.world.disk(1).capacityBytes = 0;
  // The busy partition finds the disk full, so another node leads it.
  for (let at = 0; cluster.leader(ORDERS) === 1; at++) {
    assert.ok(at < 400, 'the disk never was full');
    await cluster.append([`${at}-${LARGE}`], { timeoutMs: 1_000 });
  }
  await cluster.until(() => ![undefined, 1].includes(cluster.leader(ORDERS)), 10_000, 'another leader');
  const { metrics } = cluster.nodes.get(1)!.replicas.get(QUIET.topic, QUIET.partition)!;
  await cluster.runFor(5_000);
  for (let at = 0; at === 0 || metrics.storageFailures === 0; at++) {
    assert.ok(at < 100, 'the disk never was full');
    assert.equal(cluster.leader(QUIET), 1);
    const answer = await appendToQuiet(cluster, `${at}-${LARGE}`);
    // The followers may have the records that the leader could not write, and may have committed them first.
    if (answer !== NONE) assert.equal(answer, ErrorCode.REQUEST_TIMED_OUT);
    await cluster.runFor(5_000);
  }
  await cluster.until(() => ![undefined, 1].includes(cluster.leader(QUIET)), 10_000, 'another leader');
});

async function appendToQuiet(cluster: TestCluster, value: string): Promise<number> {
  let answer: number | undefined;
  cluster.world.machine(1).run(() => {
    const options = { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
    const appending = cluster.partition(1, QUIET)!.append(batchOf([value]), options);
    void appending.then(({ errorCode }) => {
      answer = errorCode;
    });
  });
  await cluster.until(() => answer !== undefined);
  return answer!;
}
