import { readdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { contains, expect, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { chronikCluster, runProgram } from '../../../test/support/system/tools.ts';
import { rot } from './damage.ts';
import { folderOf, isAtReserve, SMALL_FILES, withSmallDisks } from './disks.ts';
import { ms, type Scenario, type Stage } from './scenario.ts';

const WAIT_MS = 90_000;
const DISK_MEGABYTES = 100;
const TOPIC = 'stored';
/** About 1.5 MB in each partition. */
const STORED = { partitions: 24, records: 700, size: 4_000 };
const SETTINGS = {
  ...SMALL_FILES,
  'disk.reserve.bytes': `${12 << 20}`,
  'balancer.delay.ms': '1000',
  'balancer.node.away.ms': '3000',
  'log.scrub.interval.ms': '2000',
  'memory.tail.bytes': '4194304',
};

interface Status {
  readonly healthy: boolean;
  readonly balancer?: { readonly state: string };
  readonly members: readonly { readonly state: string; readonly partitionsLed: number }[];
}

async function statusOf({ nodes }: Cluster): Promise<Status> {
  return JSON.parse(await chronikCluster(nodes, ['status', '--output', 'json'])) as Status;
}

function leadersOf({ members }: Status): readonly number[] {
  return members.filter(({ state }) => state === 'up').map(({ partitionsLed }) => partitionsLed);
}

function partitionsOn(node: ClusterNode): readonly string[] {
  return readdirSync(join(folderOf(node), 'data')).filter((name) => new RegExp(`^${TOPIC}-\\d+$`).test(name));
}

/** Sizes of a partition's segment files. */
function segmentsOf(node: ClusterNode, partition: string): readonly number[] {
  const folder = join(folderOf(node), 'data', partition);
  const names = readdirSync(folder).filter((name) => name.endsWith('.log'));
  return names.map((name) => statSync(join(folder, name)).size);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** The largest distance from the average, as a share of it. */
function unevenness(values: readonly number[]): number {
  const average = sum(values) / values.length;
  return Math.max(...values.map((value) => Math.abs(value - average))) / average;
}

/** Another program leaves 8 MiB of the node's disk, which is less than the reserve. Returns its file. */
function fillFromOutside(node: ClusterNode): string {
  const ballast = join(folderOf(node), 'ballast');
  const { bavail, bsize } = statfsSync(folderOf(node));
  writeFileSync(ballast, Buffer.alloc(bavail * bsize - (8 << 20)));
  return ballast;
}

async function survive(stage: Stage, cluster: Cluster): Promise<void> {
  const step = async (what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> =>
    stage.tell(`${what} after ${ms(await until(WAIT_MS, what, isTrue))}`);
  const isAtRest = async (): Promise<boolean> => {
    const { healthy, balancer } = await statusOf(cluster);
    return healthy && balancer?.state === 'idle';
  };
  const [filled, rotting, lost] = [cluster.node(1), cluster.node(2), cluster.node(3)];
  const stored = await stage.franz(cluster, { topic: TOPIC, ...STORED, rate: 0, codec: 'none' });
  await until(WAIT_MS, 'the records are stored', () => stored.stat.acked === STORED.partitions * STORED.records);
  await stored.finish();
  const load = await stage.franz(cluster, { topic: 'live', partitions: 8, rate: 50, racks: ['rack-2'] });

  const ballast = fillFromOutside(filled);
  await until(WAIT_MS, 'the disk is at its reserve', () => filled.log().includes('has only its reserve left'));
  await step('moves have freed the disk', async () => !(await isAtReserve(filled)) && isAtRest());
  rmSync(ballast);

  await lost.kill();
  cluster.leave(lost);
  const isRepaired = async (): Promise<boolean> =>
    cluster.nodes.every((node) => partitionsOn(node).length === STORED.partitions) && isAtRest();
  await step('the lost node is replaced', isRepaired);

  const segment = rot(rotting, `${TOPIC}-0`);
  await until(WAIT_MS, 'the damage is found', () => rotting.log().includes(`${segment} is damaged`));
  const joined = cluster.join();
  await cluster.formed(WAIT_MS);
  await step('the new node has its share', async () => partitionsOn(joined).length > 0 && isAtRest());

  await stage.settle(cluster, load);
  await stage.verify(cluster, stored.options);
  // Preferred leaders take over by a periodic check, which can come after the balancer is idle.
  await step('the leaders are even', async () => unevenness(leadersOf(await statusOf(cluster))) <= 0.1);
  const status = await statusOf(cluster);
  expect(status.healthy, 'the cluster is not healthy');
  const chronik = join(repositoryRoot, 'bin', 'chronik');
  const { output } = await runProgram(chronik, ['audit', '--kind', 'move', 'repair', '-b', cluster.bootstrap]);
  contains(output, [/Node:balancer.*repair.*stored-\d+: /]);
  const bytes = cluster.nodes.map((node) => sum(partitionsOn(node).flatMap((name) => segmentsOf(node, name))));
  const leaders = leadersOf(status);
  stage.tell(`${bytes.map((each) => (each / 1e6).toFixed(1))} MB, ${leaders} leaders`);
  expect(unevenness(bytes) <= 0.1 && unevenness(leaders) <= 0.1, 'the cluster is not within 10 % of balance');
}

export const unattended: Readonly<Record<string, Scenario>> = {
  unattended: {
    shows: 'a disk fills, a node is lost, a bit flips and a node joins; without a command it ends healthy and balanced',
    chronikOnly: true,
    run: async (stage) => {
      const cluster = await stage.plan({ nodes: 4, joiners: 1, settings: SETTINGS });
      await withSmallDisks(cluster, async (mount) => {
        for (const id of [1, 2, 3, 4, 5]) mount(join(dirname(cluster.node(1).logFile), `node-${id}`), DISK_MEGABYTES);
        await cluster.launch();
        await survive(stage, cluster);
      });
    },
  },
};
