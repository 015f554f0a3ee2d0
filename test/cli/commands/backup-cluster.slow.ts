import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaClient, RawPartition } from '../../../src/client/index.ts';
import { batchHeader, buildBatch, iterateBatches } from '../../../src/protocol/index.ts';
import { startTestCluster, startTestServer } from '../../../src/server/testing.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';

const VALUE_BYTES = 100_000;

test('a restored topic is complete on each of its replicas, also if nodes stop meanwhile', () =>
  withFolder(async (folder) => {
    await using cluster = await startTestCluster({ nodes: 3, topics: [{ name: 'orders', partitions: 3 }] });
    const environment = { CHRONIK_BOOTSTRAP_SERVERS: cluster.bootstrapServers };
    const run = async (...args: string[]): Promise<void> => {
      const { code, stderr } = await runInProcess(args, { environment });
      assert.equal(code, 0, stderr);
    };
    const brokers = cluster.bootstrapServers.split(',').map((address) => {
      const [host, port] = address.split(':');
      return { host: host!, port: Number(port) };
    });
    const client = new KafkaClient(brokers);
    const logOf = async (topic: string, partition: number): Promise<RawPartition> =>
      new RawPartition(client, { topic, partition }, (await client.metadata([topic])).topics[0]!.topicId);
    /** Offset and size of each batch. */
    const contents = async (topic: string, partition: number): Promise<string[]> => {
      const log = await logOf(topic, partition);
      const batches: string[] = [];
      for (let offset = 0; ;) {
        const { bytes, lastStableOffset } = await log.fetch(offset, 1 << 26);
        for (const at of iterateBatches(bytes)) {
          batches.push(`${batchHeader.baseOffset(bytes, at)} ${batchHeader.sizeBytes(bytes, at)}`);
          offset = batchHeader.lastOffset(bytes, at) + 1;
        }
        if (offset === lastStableOffset) return batches;
      }
    };
    const allInSync = (topic: string): Promise<unknown> =>
      eventually(async () => {
        const { partitions } = (await client.metadata([topic])).topics[0]!;
        return partitions.every(({ isrNodes }) => isrNodes.length === 3);
      }, `all replicas of ${topic} are in sync`);
    for (const partition of [0, 1, 2]) {
      const log = await logOf('orders', partition);
      // With gaps, as compaction leaves them.
      for (let at = 0, end = 0; at < 60; at++)
        end = await log.restore(
          buildBatch([{ value: Buffer.alloc(VALUE_BYTES, at) }], { baseOffset: end + 7 }),
          0,
          end,
        );
    }
    await run('backup', 'orders', '--to', folder);
    await using alone = await startTestServer();
    const elsewhere = ['restore', 'orders', '--from', folder, '--bootstrap', alone.bootstrapServers];
    assert.match((await runInProcess(elsewhere)).stderr, /orders gets 1 replica instead of 3/);
    const restoring = run('restore', 'orders', '--from', folder, '--as', 'copy');
    // Replicas are placed on the nodes that run when the topic is created.
    await eventually(async () => (await client.metadata(['copy'])).topics[0]?.partitions.length === 3, 'copy exists');
    await cluster.stopNode(2);
    await restoring;
    await cluster.startNode(2);
    await allInSync('copy');
    const expected = await Promise.all([0, 1, 2].map((partition) => contents('orders', partition)));
    // Whoever leads the partitions has all of it.
    for (const nodeId of [1, 3]) {
      await cluster.stopNode(nodeId);
      for (const partition of [0, 1, 2]) assert.deepEqual(await contents('copy', partition), expected[partition]);
      await cluster.startNode(nodeId);
      await allInSync('copy');
    }
    client.close();
  }));
