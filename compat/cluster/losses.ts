import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster, ClusterNode } from '../../test/support/system/cluster.ts';
import { contains, equal, until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { chronikCluster, runProgram } from '../../test/support/system/tools.ts';
import { allInSync, type Scenario } from './scenario.ts';

function dataOf(node: ClusterNode): string {
  return join(node.logFile.replace(/\.log$/, ''), 'data');
}

/** Runs a program of this release, and returns its output. Throws if it fails. */
async function run(program: string, parameters: readonly string[], input = ''): Promise<string> {
  const { code, output } = await runProgram(join(repositoryRoot, 'bin', program), parameters, { input });
  equal(code, 0, `exit code of ${program} ${parameters.join(' ')} (${output})`);
  return output;
}

function chronik(cluster: Cluster, parameters: readonly string[], input = ''): Promise<string> {
  return run('chronik', [...parameters, '-b', cluster.bootstrap], input);
}

/** Creates the topic `kept` with one record, and waits until all replicas have it. */
async function writeFirst(cluster: Cluster): Promise<void> {
  await chronik(cluster, ['topic', 'create', 'kept', '--partitions', '1', '--config', 'min.insync.replicas=3']);
  await allInSync(cluster);
  await chronik(cluster, ['produce', 'kept'], 'first-record\n');
}

export const losses: Readonly<Record<string, Scenario>> = {
  'all-addresses-changed': {
    shows: 'all nodes stop, and start with their data at other addresses',
    chronikOnly: true,
    run: async (stage) => {
      const before = await stage.cluster();
      // Planned while the first cluster runs, so that it gets other ports.
      const after = await stage.plan();
      await writeFirst(before);
      await before.stopAll();
      for (const node of before.nodes) renameSync(dataOf(node), dataOf(after.node(node.id)));
      await after.launch();
      await allInSync(after);
      await chronik(after, ['produce', 'kept'], 'second-record\n');
      contains(await chronik(after, ['consume', 'kept']), ['first-record\nsecond-record']);
      const addresses = after.nodes.map(({ address }) => `${address.host}:${address.raftPort}`);
      contains(await chronikCluster(after.nodes, ['status']), addresses);
    },
  },

  'only-replica-lost': {
    shows: 'a partition whose only replica is lost is reported, and restarts empty in its topic',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster();
      await chronik(cluster, ['topic', 'create', 'single', '--partitions', '1', '--replication-factor', '1']);
      await chronik(cluster, ['produce', 'single'], 'lost-record\n');
      const node = await cluster.leader('single', 0);
      await node.kill();
      rmSync(dataOf(node), { recursive: true });
      await cluster.launch();
      contains(await chronikCluster(cluster.nodes, ['status']), ['have lost their data']);
      await chronikCluster(cluster.nodes, ['restart-partition', 'single', '0', '--accept-data-loss']);
      await allInSync(cluster);
      await chronik(cluster, ['produce', 'single'], 'new-record\n');
      const read = await chronik(cluster, ['consume', 'single']);
      equal([read.includes('lost-record'), read.includes('new-record')], [false, true], `records in ${read}`);
    },
  },

  'majority-lost': {
    shows: 'two of three nodes are lost: the third recovers, they cannot return, and empty ones take their place',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster();
      const [survivor, lost] = [cluster.node(1), [cluster.node(2), cluster.node(3)]];
      await writeFirst(cluster);
      await Promise.all(lost.map((node) => node.kill()));
      await until(30_000, 'the survivor reports the loss', async () =>
        (await chronik(cluster, ['cluster', 'status'])).includes('no controller'),
      );
      await survivor.stop();

      const recover = (flag: string): Promise<string> => run('chronik-server', ['--data-dir', dataOf(survivor), flag]);
      contains(await recover('--recover'), ['their data: 2, 3', 'kept-0 ends at 1', 'Nothing was changed']);
      contains(await recover('--recover=accept-data-loss'), ['Recovered.']);
      survivor.launch();
      await until(30_000, 'the survivor serves', async () => (await survivor.describe())?.brokers.length === 1);
      await chronik(cluster, ['produce', 'kept'], 'second-record\n');

      for (const node of lost) node.launch();
      const exits = await Promise.all(lost.map((node) => node.exited(20_000)));
      for (const [at, node] of lost.entries()) {
        equal(exits[at]?.code, 1, `exit code of node ${node.id}`);
        contains(node.log(), [`recovered without node ${node.id}`]);
        rmSync(dataOf(node), { recursive: true });
      }
      await cluster.launch();
      await chronikCluster([survivor], ['rebalance', '--replication-factor', '3']);
      await allInSync(cluster);
      await survivor.stop();
      contains(await chronik(cluster, ['consume', 'kept']), ['first-record\nsecond-record']);
    },
  },
};
