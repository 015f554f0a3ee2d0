/** Measures the time to plan for 10,000 partitions, and the latency of producers while a new node gets its share. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { silentLogger, systemClock } from '../src/base/index.ts';
import { Balancer, type BalancerOptions } from '../src/cluster/balance/balancer.ts';
import { Surveyor, type SurveyorOptions } from '../src/cluster/balance/survey.ts';
import { ServerConfig } from '../src/config/index.ts';
import { type Metadata, MetadataState } from '../src/metadata/index.ts';
import { Cluster } from '../test/support/system/cluster.ts';
import { expect, until } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { chronikCluster } from '../test/support/system/tools.ts';
import { rdload } from './rdload.ts';

const usage = `node bench/moves.ts [options] measures the planner, and the producers' latency during moves

  --megabytes N  size of the topic that moves (default 2000; the disk needs four times as much)
  --seconds N    duration of each measurement; the moves must take longer (default 6)
  --rate N       replica.move.max.bytes.per.second, if not the default
  --plan-only    start no cluster`;

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '2000' },
    seconds: { type: 'string', default: '6' },
    rate: { type: 'string' },
    'plan-only': { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

/** 100 topics of 100 partitions with three replicas on five nodes, and a sixth node without any. */
function largeCluster(): MetadataState {
  const state = new MetadataState();
  state.apply({ kind: 'cluster-created', clusterId: 'large', balances: true });
  for (const nodeId of [1, 2, 3, 4, 5, 6]) {
    state.apply({ kind: 'broker-registered', nodeId, host: '', port: 0, rack: `rack-${nodeId % 3}` });
  }
  const replicas = Array.from({ length: 100 }, (_, at) => [0, 1, 2].map((next) => ((at + next) % 5) + 1));
  for (let topic = 0; topic < 100; topic++) {
    state.apply({ kind: 'topic-created', id: `${topic}`, name: `t${topic}`, internal: false, replicas, configs: {} });
    const partitions = replicas.map((nodes, at) => [at, nodes[0]!, 1, nodes] as const);
    state.apply({ kind: 'leaders-changed', topics: [{ id: `${topic}`, partitions }] });
  }
  return state;
}

/** Times the controller's work from asking the nodes for their sizes, which respond at once, to the first move. */
async function measurePlanner(): Promise<void> {
  const state = largeCluster();
  const metadata = { state, featureLevelsKnown: { min: 1, max: 1 }, onChange: () => () => {} } as unknown as Metadata;
  const sizeOf = (topic: number, at: number): number => (((topic * 100 + at) * 37) % 200) * 2 ** 20;
  const sizes = JSON.stringify({
    sizes: state.topics().map(({ id, partitions }, topic) => [id, partitions.map((_, at) => sizeOf(topic, at))]),
  });
  const pauses = monitorEventLoopDelay({ resolution: 1 });
  let beganMs: number | undefined;
  const call = async (): Promise<unknown> => {
    beganMs ??= performance.now();
    return JSON.parse(sizes);
  };
  const common = { metadata, clock: systemClock };
  const surveyor = new Surveyor({ ...common, calls: { serve: () => {}, call } } as unknown as SurveyorOptions);
  const firstMove = Promise.withResolvers<void>();
  const reassign = async (): Promise<[]> => {
    firstMove.resolve();
    return [];
  };
  const config = new ServerConfig(new Map([['balancer.delay.ms', '0']]));
  const options = { ...common, surveyor, config, topics: { reassign }, isAtReserve: () => false, logger: silentLogger };
  const balancer = new Balancer({ ...options, members: { demote: async () => {} } } satisfies BalancerOptions);
  const keepAlive = setInterval(() => {}, 1_000);
  pauses.enable();
  balancer.begin();
  await firstMove.promise;
  const tookMs = performance.now() - beganMs!;
  balancer.end();
  // The monitor sees the last pause in the next turn of the event loop.
  await sleep(10);
  pauses.disable();
  clearInterval(keepAlive);
  const pauseMs = (pauses.max / 1e6).toFixed(1);
  console.log(`plan for 10,000 partitions: ${tookMs.toFixed(0)} ms, longest pause ${pauseMs} ms`);
}

async function measureMoves(cluster: Cluster): Promise<void> {
  const { bootstrap } = cluster;
  const [bulk, live] = [
    { t: 'bulk', p: 24 },
    { t: 'live', p: 6 },
  ] as const;
  for (const topic of [bulk, live]) await rdload(bootstrap, 'create', { ...topic, f: 3 });
  await rdload(bootstrap, 'produce', { ...bulk, n: Number(values.megabytes) * 1_000, s: 1_000, a: 'all' });
  const p99 = async (): Promise<number> =>
    (await rdload(bootstrap, 'latency', { ...live, r: 1_000, d: values.seconds, s: 1_000, a: 'all' }))['p99Ms']!;
  const isMoving = async (): Promise<boolean> =>
    (await chronikCluster(cluster.nodes, ['status'])).includes('Balancer moving');
  const copied = async (): Promise<number> => {
    const urls = cluster.nodes.map(({ address }) => `http://${address.host}:${address.kafkaPort + 1000}/metrics`);
    const texts = await Promise.all(urls.map(async (url) => (await fetch(url)).text()));
    return texts.reduce(
      (sum, text) => sum + Number(/^chronik_raft_replica_move_bytes_total\S* (\S+)/m.exec(text)![1]),
      0,
    );
  };
  // The first round warms up.
  await p99();
  const normal = await p99();
  cluster.join();
  await cluster.formed(30_000);
  await until(60_000, 'moves begin', isMoving);
  const [before, beganMs] = [await copied(), performance.now()];
  const moving = await p99();
  const megabytesPerSecond = ((await copied()) - before) / (performance.now() - beganMs) / 1_000;
  expect(await isMoving(), 'the moves ended before the measurement did: raise --megabytes');
  const ratio = (moving / normal).toFixed(1);
  console.log(
    `producers' p99: ${normal.toFixed(1)} ms normally, ${moving.toFixed(1)} ms during moves at ${megabytesPerSecond.toFixed(0)} MB/s (${ratio} times)`,
  );
}

if (values.help) console.log(usage);
else await measurePlanner();
if (!values.help && !values['plan-only']) {
  const directory = temporaryDirectory('moves');
  let cluster: Cluster | undefined;
  try {
    const settings = {
      'balancer.delay.ms': '2000',
      ...(values.rate && { 'replica.move.max.bytes.per.second': values.rate }),
    };
    cluster = await Cluster.start({ kind: 'chronik', directory: directory.path, joiners: 1, settings });
    await measureMoves(cluster);
  } finally {
    await cluster?.killAll();
    directory.remove();
  }
}
