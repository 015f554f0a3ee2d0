/** Measures the time to plan moves for 10,000 partitions. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger, systemClock } from '../src/base/index.ts';
import { Balancer, type BalancerOptions } from '../src/cluster/balance/balancer.ts';
import { Surveyor, type SurveyorOptions, type Usage } from '../src/cluster/balance/survey.ts';
import { ServerConfig } from '../src/config/index.ts';
import { type Metadata, MetadataState } from '../src/metadata/index.ts';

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
    withoutRoom: [],
    damaged: [],
    checked: {},
    inSync: Object.fromEntries(
      state.topics().map(({ id, partitions }) => [id, partitions.map((_, at) => state.assignment(id, at)!.replicas)]),
    ),
  } satisfies Usage);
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

await measurePlanner();
