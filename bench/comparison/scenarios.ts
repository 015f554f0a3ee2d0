import { pause } from '../../test/support/system/expect.ts';
import type { Figures } from '../metrics.ts';
import { memoryOf } from './costs.ts';
import { LIMITED_BYTES_PER_SECOND } from './limited-disk.ts';
import {
  type Context,
  connect,
  consume,
  failover,
  fill,
  fixedRate,
  produce,
  shareGroup,
  type ToolOptions,
  transactions,
} from './loads.ts';
import type { SetupName } from './setups.ts';

/** A bound for Chronik's figure divided by Apache Kafka's, or for Chronik's own. Only the terminal shows it. */
export type Target = { readonly atLeast: number } | { readonly atMost: number } | { readonly figureAtMost: number };

export interface Metric {
  readonly unit: string;
  readonly digits: number;
  readonly target?: Target;
}

export interface Scenario {
  readonly name: string;
  readonly title: string;
  readonly setup: SetupName;
  /** Its share of the run's time, with both brokers and their start. The warm-up ends early to keep it. */
  readonly seconds: number;
  readonly metrics: Readonly<Record<string, Metric>>;
  /** The figures that must stop improving. Without any, there is no warm-up and a single round. */
  readonly settles: readonly string[];
  /** Fewer and longer measured rounds: each is `length` times a round of the warm-up. */
  readonly sustained?: { readonly rounds: number; readonly length: number };
  readonly prepare?: (context: Context) => Promise<unknown>;
  readonly round: (context: Context) => Promise<Figures>;
}

const THROUGHPUT: Metric = { unit: 'MB/s', digits: 0 };
const CPU: Metric = { unit: 's/GB', digits: 2 };
const LATENCY: Metric = { unit: 'ms', digits: 1 };
const WRITTEN: Metric = { unit: 'bytes per byte', digits: 2 };
const MEMORY: Metric = { unit: 'MB', digits: 0 };
const UNTHROTTLED = {
  setup: 'one node',
  settles: ['throughput', 'cpu'],
  metrics: { throughput: THROUGHPUT, cpu: CPU },
} as const;
const PRODUCE_TARGETS = {
  throughput: { ...THROUGHPUT, target: { atLeast: 1.2 } },
  cpu: { ...CPU, target: { atMost: 0.6 } },
};
const RATE_METRICS = {
  p50: LATENCY,
  p99: { ...LATENCY, target: { atMost: 1 } },
  p999: LATENCY,
  cpu: { unit: '% of a core', digits: 0 },
};
const RATE_SECONDS = 5;
/** MB/s. With more requests, three JVMs and the clients use up two cores. */
const CLUSTER_RATE = 3;

function producing(options: ToolOptions): Pick<Scenario, 'round'> {
  return { round: (context) => produce(context, options) };
}

function consuming(options: ToolOptions): Pick<Scenario, 'prepare' | 'round'> {
  return { prepare: (context) => fill(context, options), round: (context) => consume(context, options) };
}

function rate(megabytesPerSecond: number, seconds: number): Scenario {
  return {
    name: `rate-${megabytesPerSecond}`,
    title: `${megabytesPerSecond} MB/s, 100 partitions, 4 producers, 4 consumers`,
    setup: 'one node',
    seconds,
    metrics: RATE_METRICS,
    // The higher percentiles of a short round vary too much to show a trend.
    settles: ['cpu', 'p50'],
    prepare: (context) => connect(context, 100, 4),
    round: (context) => fixedRate(context, megabytesPerSecond, RATE_SECONDS),
  };
}

function limitedDisk(name: string, producers: number): Scenario {
  return {
    name,
    title: `produce 1 KB to a disk of ${LIMITED_BYTES_PER_SECOND / 1e6} MB/s, ${producers === 1 ? '1 producer' : `${producers} producers`}`,
    setup: 'limited disk',
    seconds: 400,
    metrics: { throughput: { ...THROUGHPUT, target: { atLeast: 0.85 } }, written: WRITTEN },
    // The disk sets the pace long before the CPU has settled, so the CPU is not reported.
    settles: ['throughput'],
    sustained: { rounds: 3, length: 8 },
    ...producing({ megabytes: 500, producers, untilOnDisk: true }),
  };
}

/** In the order of a run. Those of a setup are adjacent, because they share its brokers. */
export const scenarios: readonly Scenario[] = [
  {
    name: 'first-minute',
    title: 'first minute',
    setup: 'new node',
    seconds: 40,
    metrics: { start: { unit: 'ms', digits: 0 }, memory: MEMORY, throughput: THROUGHPUT, cpu: CPU },
    settles: [],
    round: async (context) => {
      await pause(3_000 * context.scale);
      const memory = memoryOf(context.subject, 'now');
      const { throughput, cpu } = await produce(context, { megabytes: 500 });
      return { start: context.subject.startMs!, memory, throughput: throughput!, cpu: cpu! };
    },
  },
  {
    ...UNTHROTTLED,
    name: 'produce-1k',
    title: 'produce 1 KB',
    seconds: 200,
    metrics: { ...PRODUCE_TARGETS, written: { ...WRITTEN, target: { figureAtMost: 1.2 } }, memory: MEMORY },
    ...producing({ megabytes: 500 }),
  },
  {
    ...UNTHROTTLED,
    name: 'produce-100b',
    title: 'produce 100 B',
    seconds: 110,
    metrics: PRODUCE_TARGETS,
    ...producing({ megabytes: 200, recordBytes: 100 }),
  },
  {
    ...UNTHROTTLED,
    name: 'produce-batches',
    title: 'produce 1 KB in batches of 512 KB',
    seconds: 110,
    metrics: PRODUCE_TARGETS,
    ...producing({ megabytes: 500, batchBytes: 512 << 10 }),
  },
  {
    ...UNTHROTTLED,
    name: 'consume',
    title: 'consume 1 KB',
    seconds: 80,
    metrics: { throughput: THROUGHPUT, cpu: PRODUCE_TARGETS.cpu },
    ...consuming({ megabytes: 1_500 }),
  },
  // The higher rate first: it warms the code that both use sooner.
  rate(30, 180),
  rate(10, 160),
  {
    ...UNTHROTTLED,
    name: 'transactions',
    title: 'transactions of 10 records, 32 producers',
    seconds: 130,
    metrics: { throughput: { unit: 'per second', digits: 0 }, cpu: { unit: 'ms each', digits: 2 } },
    round: (context) => transactions(context, 32, 3),
  },
  {
    ...UNTHROTTLED,
    name: 'share-group',
    title: 'share group of 4 members, 1 KB',
    seconds: 110,
    round: (context) => shareGroup(context, 300),
  },
  {
    ...UNTHROTTLED,
    name: 'tls-produce',
    title: 'produce 1 KB with TLS',
    seconds: 120,
    ...producing({ megabytes: 300, tls: true }),
  },
  {
    ...UNTHROTTLED,
    name: 'tls-consume',
    title: 'consume 1 KB with TLS',
    seconds: 80,
    ...consuming({ megabytes: 800, tls: true }),
  },
  {
    name: 'three-nodes',
    title: `three nodes, ${CLUSTER_RATE} MB/s, 12 partitions, 1 producer, 1 consumer`,
    setup: 'three nodes',
    seconds: 290,
    metrics: { ...RATE_METRICS, cpu: { ...RATE_METRICS.cpu, target: { atMost: 0.5 } } },
    settles: ['cpu', 'p50'],
    prepare: async (context) => {
      await connect(context, 12, 1);
      // At the low rate alone, the compilers would need many minutes to find the hot code.
      await fixedRate(context, 3 * CLUSTER_RATE, context.subject.kind === 'kafka' ? 80 : 15);
    },
    round: (context) => fixedRate(context, CLUSTER_RATE, RATE_SECONDS),
  },
  {
    name: 'failover',
    title: 'kill -9 of a leader among three nodes',
    setup: 'three nodes',
    seconds: 30,
    metrics: { gap: { unit: 'ms', digits: 0 } },
    settles: [],
    round: failover,
  },
  // Last, because their measured rounds take as long as they take.
  limitedDisk('limited-disk-4', 4),
  limitedDisk('limited-disk', 1),
];
