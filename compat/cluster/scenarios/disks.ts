import { execFileSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { contains, equal, expect, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { chronikCluster, type Run, runProgram } from '../../../test/support/system/tools.ts';
import { refuses } from './refusals.ts';
import { allInSync, metricsOf, type Scenario } from './scenario.ts';

const WAIT_MS = 60_000;
export const SMALL_FILES = { 'wal.bytes': '16777216', 'wal.file.bytes': '2097152', 'log.segment.bytes': '1048576' };
const MEGABYTE = `${'x'.repeat(99_999)}\n`.repeat(10);

export function folderOf(node: ClusterNode): string {
  return node.logFile.replace(/\.log$/, '');
}

export async function chronik(bootstrap: string, command: string): Promise<void> {
  const { code, output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), [
    ...command.split(' '),
    '-b',
    bootstrap,
  ]);
  equal(code, 0, `chronik ${command}: ${output}`);
}

/** Writes to the topic `big`, and gives up after a few retries. */
function produce({ bootstrap }: Cluster, input: string): Promise<Run> {
  return runProgram('kcat', ['-b', bootstrap, '-P', '-t', 'big', '-X', 'retries=5', '-X', 'acks=all'], { input });
}

export async function isAtReserve(node: ClusterNode): Promise<boolean> {
  return /^chronik_disk_reserve_reached\S* 1$/m.test(await metricsOf(node));
}

async function isReady({ address }: ClusterNode): Promise<boolean> {
  return (await fetch(`http://${address.host}:${address.kafkaPort + 1000}/health/ready`)).ok;
}

/** Runs `act`, which can mount a disk in memory on a node's folder. Afterwards kills the nodes and unmounts. */
export async function withSmallDisks(
  cluster: Cluster,
  act: (mount: (folder: string, megabytes: number) => void) => Promise<void>,
): Promise<void> {
  const mounted: string[] = [];
  try {
    await act((folder, megabytes) => {
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${megabytes}m`, 'none', folder]);
      mounted.push(folder);
    });
  } finally {
    await cluster.killAll();
    for (const folder of mounted) execFileSync('umount', ['--lazy', folder]);
  }
}

/** Node 1 has the smallest disk. */
async function fillAndFree(cluster: Cluster): Promise<void> {
  const first = cluster.node(1);
  const lacksMajority = async (): Promise<boolean> =>
    (await isAtReserve(cluster.node(2))) || isAtReserve(cluster.node(3));
  await chronik(cluster.bootstrap, 'topic create big --partitions 3 --replication-factor 3');
  let refusal = '';
  for (let rounds = 0; !refusal.includes('Disk error') || !(await lacksMajority()); rounds++) {
    expect(rounds < 60, `producers are not refused: ${refusal}`);
    refusal = (await produce(cluster, MEGABYTE.repeat(4))).output;
  }
  expect(!cluster.nodes.some((node) => node.log().includes('ENOSPC')), 'a disk has filled up');
  // The state is logged with the next measurement.
  await until(WAIT_MS, 'the reserve is logged', () => /has only its reserve left .* topics: big/.test(first.log()));

  equal(await first.stop(), 0, 'exit code');
  await cluster.launch();
  await chronik(first.bootstrap, 'topic create other --replication-factor 3');
  await chronik(first.bootstrap, 'consume big --group readers --max 1');
  // The larger disks can have room again by now.
  contains(await chronikCluster([first], ['status']), [/disk of node 1(, [23])* full/, /The disk of node 1 .* big/]);
  await chronik(first.bootstrap, 'config set topic:big retention.ms=1000');
  await until(WAIT_MS, 'writes resume', async () => (await produce(cluster, 'again\n')).code === 0);
  await allInSync(cluster, WAIT_MS);
}

/** Another program takes the rest of node 1's disk, including the reserve. */
async function fillFromOutside(cluster: Cluster): Promise<void> {
  const first = cluster.node(1);
  const ballast = join(folderOf(first), 'ballast');
  await first.stop();
  first.prepare();
  try {
    writeFileSync(ballast, Buffer.alloc(64 << 20));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
  await cluster.launch();
  rmSync(ballast);
  await until(WAIT_MS, 'node 1 is ready', async () => (await isReady(first)) && !(await isAtReserve(first)));
}

export const disks: Readonly<Record<string, Scenario>> = {
  'disk-reserve': {
    shows: 'producers stop at the reserve of small disks; restarts, offsets and commands work, and writes resume',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.plan({ settings: SMALL_FILES });
      await withSmallDisks(cluster, async (mount) => {
        for (const node of cluster.nodes) mount(folderOf(node), node.id === 1 ? 50 : 70);
        await cluster.launch();
        await fillAndFree(cluster);
        await fillFromOutside(cluster);
      });
    },
  },

  'copied-folder': {
    shows:
      'a copy of a data folder is refused beside its running node, and is rebuilt when it replaces the folder later',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.cluster();
      const load = await stage.franz(cluster, { topic: 'kept', partitions: 2, rate: 200 });
      const node = cluster.node(3);
      const [data, copy] = [join(folderOf(node), 'data'), join(dirname(node.logFile), 'odd', 'data')];
      await until(WAIT_MS, 'there are records', () => load.stat.acked > 200);
      await node.stop();
      cpSync(data, copy, { recursive: true });
      await cluster.launch();
      await allInSync(cluster, WAIT_MS);
      await refuses(stage, await cluster.odd({ id: 3 }), /Two nodes have the id 3: this data folder is a copy/);
      await node.stop();
      rmSync(data, { recursive: true });
      cpSync(copy, data, { recursive: true });
      await cluster.launch();
      contains(node.log(), ['The data folder of node 3 is an old copy']);
      await until(WAIT_MS, 'the replicas are rebuilt', async () =>
        /^chronik_damaged_replicas\S* 0$/m.test(await metricsOf(node)),
      );
      await allInSync(cluster, WAIT_MS);
      await stage.settle(cluster, load);
    },
  },
};
