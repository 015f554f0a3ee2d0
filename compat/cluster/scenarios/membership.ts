import { freePort } from '../../../test/support/free-port.ts';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { contains, equal, expect, until } from '../../../test/support/system/expect.ts';
import { clusterload } from '../../../test/support/system/load.ts';
import { chronikCluster, kafkaTool, runProgram } from '../../../test/support/system/tools.ts';
import { allInSync, ms, type Scenario } from './scenario.ts';

/** Number of replicas of the topic on each node, by node id. */
async function replicaCounts(cluster: Cluster, topic: string): Promise<Map<number, number>> {
  const description = await cluster.describe();
  const counts = new Map<number, number>();
  for (const { replicas } of description?.topics.get(topic) ?? [])
    for (const id of replicas) counts.set(id, (counts.get(id) ?? 0) + 1);
  return counts;
}

/** Deletes the node's data folder. */
async function wipe(node: ClusterNode): Promise<void> {
  await runProgram('rm', ['-rf', `${node.logFile.replace(/\.log$/, '')}/data`]);
}

export const membership: Readonly<Record<string, Scenario>> = {
  'add-and-remove-node': {
    shows:
      'a fourth node joins under load and gets replicas; a node is drained and removed; nothing is lost, no error seen',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster({ joiners: 1, settings: { 'balancer.enable': 'false' } });
      const load = await stage.franz(cluster, { topic: 'shared', partitions: 8, rate: 100, racks: ['rack-2'] });
      const fourth = cluster.join();
      const began = performance.now();
      await chronikCluster([cluster.node(1)], ['add-node', '4']);
      stage.tell(`joined in ${ms(performance.now() - began)}`);
      await cluster.formed(20_000);
      contains(await chronikCluster([cluster.node(2)], ['status']), [/\b4\b.*up/]);
      await chronikCluster([cluster.node(2)], ['rebalance']);
      await allInSync(cluster, 60_000);
      equal((await replicaCounts(cluster, 'shared')).get(4), 6, 'replicas at the new node');

      const leaving = cluster.node(1);
      await chronikCluster([fourth], ['remove-node', '1']);
      cluster.leave(leaving);
      equal((await replicaCounts(cluster, 'shared')).get(1), undefined, 'replicas at the removed node');
      await leaving.stop();
      await allInSync(cluster, 60_000);
      expect(load.stat.error === '', `a client saw: ${load.stat.error}`);
      stage.tell(`longest gap ${load.stat.longestGapMs} ms`);
      await stage.settle(cluster, load);
    },
  },

  'balance-and-repair': {
    shows: 'with two event loops on each node, a new node gets its share and a lost one is replaced without a command',
    chronikOnly: true,
    run: async (stage) => {
      const settings = { 'balancer.delay.ms': '1000', 'balancer.node.away.ms': '2000', cores: '2' };
      const cluster = await stage.cluster({ joiners: 1, settings });
      const load = await stage.franz(cluster, { topic: 'tended', partitions: 8, rate: 50, racks: ['rack-2'] });
      const held = async (id: number): Promise<number> => {
        const counts = await replicaCounts(cluster, 'tended');
        return (counts.get(id) ?? 0) + (counts.get(1_000_000 + id) ?? 0);
      };
      cluster.join();
      const sharedMs = await until(60_000, 'the new node has its share', async () => (await held(4)) >= 4);
      stage.tell(`shared after ${ms(sharedMs)}`);
      await allInSync(cluster, 60_000);

      const lost = cluster.node(1);
      await lost.kill();
      cluster.leave(lost);
      const isRepaired = async (): Promise<boolean> => (await held(4)) === 8 && (await held(1)) === 0;
      stage.tell(`repaired after ${ms(await until(60_000, 'the lost replicas are rebuilt', isRepaired))}`);
      await allInSync(cluster, 60_000);
      await stage.settle(cluster, load);
    },
  },

  'follower-moves-away': {
    shows: 'consumers that read from a follower go on when its replica is removed and the leader stays',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster({ settings: { 'auto.leader.rebalance.enable': 'false' } });
      const topics = ['orders', 'payments'] as const;
      await (await stage.franz(cluster, { topic: 'payments', partitions: 1, records: 0 })).ended(30_000);
      await (await stage.franz(cluster, { topic: 'orders', partitions: 1, records: 0 })).ended(30_000);
      await allInSync(cluster);
      for (const topic of topics) await chronikCluster(cluster.nodes, ['transfer-leader', topic, '0', '--to', '1']);
      const options = { partitions: 1, rate: 100, racks: ['rack-2'] };
      const loads = [
        await stage.franz(cluster, { ...options, topic: 'orders' }),
        await stage.librdkafka(cluster, { ...options, topic: 'payments' }),
      ];
      const readOn = (when: string): Promise<number> => {
        const before = loads.map(({ stat }) => stat.read);
        return until(30_000, `both read ${when}`, () => loads.every(({ stat }, at) => stat.read > before[at]! + 100));
      };
      await readOn('from the follower');
      await chronikCluster(cluster.nodes, ['reassign', ...topics.map((topic) => `${topic}:0=1,3`)]);
      stage.tell(`100 more records after ${ms(await readOn('after the move'))}`);
      for (const load of loads) await stage.settle(cluster, load);
    },
  },

  'transfer-leader': {
    shows: '`chronik cluster transfer-leader` moves a leader under load without an error at a client',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster({ settings: { 'auto.leader.rebalance.enable': 'false' } });
      const load = await stage.franz(cluster, { topic: 'led', partitions: 1, rate: 500 });
      await allInSync(cluster);
      for (let turn = 0; turn < 6; turn++) {
        const leader = await cluster.leader('led', 0);
        const next = (leader.id % 3) + 1;
        await chronikCluster(cluster.nodes, ['transfer-leader', 'led', '0', '--to', `${next}`]);
        await until(5000, `node ${next} leads`, async () => (await cluster.leader('led', 0)).id === next);
      }
      equal(load.stat.error, '', 'error at the client');
      stage.tell(`longest gap ${load.stat.longestGapMs} ms`);
      await stage.settle(cluster, load);
    },
  },

  'moved-nodes': {
    shows:
      'nodes come back with another port for their peers, which are configured with the old ones, one without its data, then one after the other: all find each other, also when all start again',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster();
      const load = await stage.franz(cluster, { topic: 'followed', partitions: 4, rate: 100 });
      await allInSync(cluster);
      const lost = cluster.node(3);
      await lost.kill();
      await wipe(lost);
      lost.raftPort = await freePort();
      lost.launch();
      await cluster.formed(30_000);
      await allInSync(cluster, 90_000);
      for (const node of cluster.nodes) {
        equal(await node.stop(), 0, 'exit code');
        node.raftPort = await freePort();
        const began = performance.now();
        node.launch();
        await cluster.formed(20_000);
        stage.tell(`node ${node.id} is back after ${ms(performance.now() - began)}`);
        await allInSync(cluster);
      }
      await stage.settle(cluster, load);
      await cluster.stopAll();
      await cluster.launch();
      stage.tell(`formed again in ${ms(cluster.formedMs)}`);
      await allInSync(cluster);
      await stage.verify(cluster, load.options);
    },
  },

  'wiped-node': {
    shows: 'a node that lost its disk comes back empty, is not taken for its old self, and gets everything again',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster();
      const load = await stage.franz(cluster, { topic: 'kept', partitions: 4, rate: 200 });
      await until(20_000, 'some records are there', () => load.stat.acked > 2000);
      const node = cluster.node(3);
      await node.kill();
      await wipe(node);
      node.launch();
      await cluster.formed(30_000);
      const took = await allInSync(cluster, 90_000);
      stage.tell(`in sync again after ${ms(took)}`);
      await stage.settle(cluster, load);
    },
  },

  'standalone-becomes-cluster': {
    shows:
      'a standalone server with data and offsets becomes the first node of three; all is kept, and survives its loss',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.plan();
      const first = cluster.node(1);
      first.launchAlone();
      await until(20_000, 'the standalone server answers', async () => (await first.describe()) !== undefined);
      const load = await stage.franz(cluster, { topic: 'kept', partitions: 4, replicas: 1, rate: 0, records: 5000 });
      await load.ended(60_000);
      const read = ['--topic', 'kept', '--group', 'readers', '--from-beginning', '--max-messages', '20000'];
      await kafkaTool(first.bootstrap, 'consumer.ConsoleConsumer', [...read, '--timeout-ms', '30000']);
      equal(await first.stop(), 0, 'exit code');

      await cluster.launch();
      stage.tell(`formed in ${ms(cluster.formedMs)}`);
      await chronikCluster(cluster.nodes, ['rebalance', '--replication-factor', '3']);
      await until(60_000, 'three replicas of everything', async () => {
        const description = await cluster.describe();
        return [...description!.topics.values()].flat().every(({ replicas }) => replicas.length === 3);
      });
      await allInSync(cluster, 60_000);
      await stage.verify(cluster, load.options);
      const offsets = async (bootstrap: string): Promise<number> => {
        const parameters = ['--describe', '--group', 'readers', '--offsets'];
        const rows = (await kafkaTool(bootstrap, 'consumer.group.ConsumerGroupCommand', parameters)).split('\n');
        return rows
          .filter((row) => row.startsWith('readers'))
          .reduce((sum, row) => sum + Number(row.split(/\s+/)[3]), 0);
      };
      equal(await offsets(cluster.node(2).bootstrap), 20_000, 'committed offsets');
      await first.kill();
      equal(await offsets(cluster.node(3).bootstrap), 20_000, 'committed offsets without the first node');
      const { code, output } = await runProgram(
        clusterload,
        ['verify', '-topic', 'kept', '-partitions', '4', '-history', load.options.history],
        { environment: { COMPAT_BOOTSTRAP: `${cluster.node(2).bootstrap},${cluster.node(3).bootstrap}` } },
      );
      expect(code === 0 && output.includes('"lost":0'), `without the first node: ${output}`);
    },
  },
};
