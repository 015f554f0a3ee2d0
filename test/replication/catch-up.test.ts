import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstSeed, seedCount } from '../support/seeds.ts';
import { type ClusterOptions, NONE, TestCluster } from './support/cluster.ts';

const NODES = [1, 2, 3];
const VALUE = 'x'.repeat(250_000);
const BATCHES = 24;

interface Trouble {
  readonly options?: Partial<ClusterOptions>;
  /** Runs while the follower's disk is writing the first records that it had missed. */
  readonly meanwhile?: (cluster: TestCluster, follower: number) => Promise<void>;
}

const TROUBLES: Record<string, Trouble> = {
  'its disk takes several heartbeats for a write': {},
  'the leader reads them from segments': { options: { tailBytesMax: 1 << 20 } },
  "they overflow the leader's send queue": { options: { transportLimits: { dataQueueBytesMax: 3 << 20 } } },
  'it is silent for a moment': {
    async meanwhile(cluster, follower) {
      cluster.world.slowDisk(follower, Number.POSITIVE_INFINITY);
      const reconnect = cluster.isolate(follower);
      await cluster.runFor(900);
      reconnect();
      await cluster.runFor(1_000);
      cluster.world.slowDisk(follower, 300_000);
    },
  },
};

for (const [name, { options, meanwhile }] of Object.entries(TROUBLES)) {
  test(`a follower is sent the records that it missed only once, also if ${name}`, async () => {
    for (let seed = firstSeed(); seed < firstSeed() + seedCount(1); seed++) {
      const cluster = new TestCluster(seed, { nodes: NODES, walBytesMax: 16 << 20, ...options });
      await cluster.until(() => cluster.leader() !== undefined, 30_000);
      await cluster.append(['first']);
      const leader = cluster.leader()!;
      const follower = NODES.find((node) => node !== leader)!;
      cluster.kill(follower);
      for (let count = 0; count < BATCHES; count++) assert.equal((await cluster.append([VALUE])).errorCode, NONE);

      const { metrics } = cluster.nodes.get(leader)!.transport;
      const before = metrics.bytesSent;
      cluster.world.slowDisk(follower, 300_000);
      cluster.restart(follower);
      const hasBegun = () => cluster.partition(follower) !== undefined && cluster.log(follower).lastIndex > BATCHES / 2;
      await cluster.until(hasBegun, 120_000, 'half of the records');
      await meanwhile?.(cluster, follower);
      const isComplete = () => cluster.log(follower).durableIndex === cluster.log(leader).lastIndex;
      await cluster.until(isComplete, 120_000, 'all records');

      const ratio = (metrics.bytesSent - before) / (BATCHES * VALUE.length);
      assert.ok(ratio >= 1 && ratio < 1.05, `seed ${seed}: ${ratio.toFixed(2)} bytes were sent for each missed byte`);
    }
  });
}
