import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { contains, equal, expect, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { chronikCluster, runProgram } from '../../../test/support/system/tools.ts';
import { python } from '../../clients/checks.ts';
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

function untilBrokers(node: ClusterNode, count: number): Promise<number> {
  return until(30_000, `${count} event loops serve`, async () => (await node.describe())?.brokers.length === count);
}

/** Runs a step of losses.py, and returns its output. */
async function client(cluster: Cluster, ...parameters: readonly string[]): Promise<string> {
  const script = join(import.meta.dirname, 'losses.py');
  const { code, output } = await runProgram(python, [script, cluster.bootstrap, ...parameters]);
  equal(code, 0, `exit code of losses.py ${parameters.join(' ')} (${output})`);
  return output;
}

/** Leaves a tiered topic, a compacted one, transactions, and a group that is ahead of `kept`. */
async function writeEverything(cluster: Cluster): Promise<void> {
  await client(cluster, 'write');
  await until(30_000, 'node 1 has dropped a segment that is in the object store', () => {
    const files = readdirSync(dataOf(cluster.node(1)), { recursive: true, encoding: 'utf8' });
    return !files.some((file) => /tiered-0\/0+\.log$/.test(file));
  });
  await until(
    30_000,
    'the topic is compacted',
    async () => !(await chronik(cluster, ['consume', 'compacted'])).includes('replaced'),
  );
  // The coordinator of the transactional id "b" is lost with node 2; that of "a" survives.
  await chronikCluster(cluster.nodes, ['reassign', '__transaction_state:0=2']);
  await client(cluster, 'open');
  await allInSync(cluster);
}

async function expectEverything(cluster: Cluster, group: string): Promise<void> {
  const read = JSON.parse((await client(cluster, 'read', group)).trim().split('\n').at(-1)!);
  const expected = {
    kept: [...(group === 'ahead' ? [] : ['first-record']), 'second-record'],
    tiered: Array.from({ length: 30 }, (_, at) => String(at)),
    compacted: ['current', 'other'],
    transactions: ['committed', 'after-recovery'],
  };
  equal(read, expected, `what the group ${group} reads`);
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
      await chronikCluster(cluster.nodes, ['restart-partition', 'single', '0', '--accept-data-loss', '--offset', '0']);
      await allInSync(cluster);
      contains(await chronik(cluster, ['audit', 'single']), ['restart-partition', 'offset: none -> 0']);
      await chronik(cluster, ['produce', 'single'], 'new-record\n');
      const read = await chronik(cluster, ['consume', 'single']);
      equal([read.includes('lost-record'), read.includes('new-record')], [false, true], `records in ${read}`);
    },
  },

  'majority-lost': {
    shows: 'two of three nodes are lost: the third recovers, they cannot return, and empty ones take their place',
    chronikOnly: true,
    run: async (stage) => {
      const settings = {
        cores: '2',
        'remote.log.storage.system.enable': 'true',
        'object.store.url': `file://${join(stage.directory, 'store')}`,
        'remote.log.manager.task.interval.ms': '200',
        'log.retention.check.interval.ms': '200',
        'log.cleaner.backoff.ms': '200',
        'offsets.topic.num.partitions': '2',
        'transaction.state.log.num.partitions': '2',
        'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
      };
      const cluster = await stage.cluster({ settings });
      const [survivor, lost] = [cluster.node(1), [cluster.node(2), cluster.node(3)]];
      await untilBrokers(survivor, 6);
      await writeFirst(cluster);
      await writeEverything(cluster);
      const replicated = [...(await cluster.describe())!.topics.values()]
        .flat()
        .filter(({ replicas }) => replicas.length === 3).length;
      await Promise.all(lost.map((node) => node.kill()));
      await until(30_000, 'the survivor reports the loss', async () =>
        (await chronik(cluster, ['cluster', 'status'])).includes('no controller'),
      );
      await survivor.stop();

      const recover = (flag: string): Promise<string> => run('chronik-server', ['--data-dir', dataOf(survivor), flag]);
      const report = await recover('--recover');
      contains(report, [
        'their data: 2, 3.',
        'kept-0 ends at 1',
        'kept-0 continues at 1000000005',
        'Nothing was changed',
      ]);
      equal(report.match(/transactions-0 from/g)?.length, 2, `aborted transactions in ${report}`);
      contains(await recover('--recover=accept-data-loss'), ['Recovered.']);
      survivor.launch();
      await untilBrokers(survivor, 2);
      await chronik(cluster, ['produce', 'kept'], 'second-record\n');
      await chronik(cluster, ['produce', 'transactions'], 'after-recovery\n');
      await expectEverything(cluster, 'ahead');

      for (const node of lost) node.launch();
      const exits = await Promise.all(lost.map((node) => node.exited(20_000)));
      for (const [at, node] of lost.entries()) {
        equal(exits[at]?.code, 1, `exit code of node ${node.id}`);
        contains(node.log(), [`recovered without node ${node.id}`]);
        expect(!node.log().includes('"stack"'), `node ${node.id} prints a stack trace`);
        rmSync(dataOf(node), { recursive: true });
      }
      await chronik(cluster, ['config', 'set', 'broker:', 'balancer.delay.ms=8000']);
      await cluster.launch();
      await untilBrokers(survivor, 6);
      await until(60_000, 'the balancer has added the replicas', async () => {
        const partitions = [...((await cluster.describe())?.topics.values() ?? [])].flat();
        return partitions.filter(({ inSync }) => inSync.length === 3).length >= replicated;
      });
      await allInSync(cluster);
      contains(await chronik(cluster, ['audit', '--kind', 'node']), ['recover', 'nodes: 1,2,3 -> 1']);
      await survivor.stop();
      await expectEverything(cluster, 'new');
    },
  },
};
