import { pause } from '../../test/support/system/expect.ts';
import type { Figures } from '../metrics.ts';
import { memoryOf } from './costs.ts';
import { ROUND_TRIP_MS } from './distance.ts';
import {
  type Context,
  consume,
  drain,
  latency,
  type Producers,
  produce,
  shareGroup,
  sustain,
  transactions,
} from './loads.ts';
import { failover, moves, trickle } from './replication-loads.ts';
import type { SetupName } from './setups.ts';
import type { Side } from './sides.ts';

/** A bound for Chronik's figure divided by Apache Kafka's, or for Chronik's own. Only the terminal shows it. */
export type Target = { readonly atLeast: number } | { readonly atMost: number } | { readonly figureAtMost: number };

export interface Metric {
  readonly unit: string;
  readonly digits: number;
  readonly target?: Target;
}

export interface Load {
  /** The figures that must stop improving in the warm-up. */
  readonly settles: readonly string[];
  readonly round: (context: Context) => Promise<Figures>;
}

export interface Scenario {
  readonly name: string;
  readonly title: string;
  readonly setup: SetupName;
  readonly sides: readonly Side[];
  readonly metrics: Readonly<Record<string, Metric>>;
  /** About the time of its measured rounds, for which the warm-up leaves room. */
  readonly seconds: number;
  /** The load that warms the brokers up for it. Scenarios that have the same one share the warm-up. */
  readonly warmUp?: Load;
  /** Measured once with this, instead of in several rounds of the load above. */
  readonly once?: Load['round'];
  /** It runs only when it is named, and is not published. */
  readonly isExtra?: true;
}

/** Seconds for the start of the brokers and their warm-up. Time that one setup leaves goes to the next. */
export const WARM_UP_SECONDS: Readonly<Record<SetupName, number>> = {
  'new node': 25,
  'growing cluster': 100,
  'limited disk': 90,
  'two limited disks': 90,
  'one node': 330,
  'distant nodes': 120,
  'three nodes': 460,
};

const THROUGHPUT: Metric = { unit: 'MB/s', digits: 0 };
const CPU: Metric = { unit: 's/GB', digits: 1 };
const LOAD: Metric = { unit: '% of a core', digits: 0 };
const LATENCY: Metric = { unit: 'ms', digits: 1 };
const MEMORY: Metric = { unit: 'MB', digits: 0 };
const VOLUME: Metric = { unit: 'GB', digits: 1 };
const PRODUCED = { throughput: THROUGHPUT, cpu: CPU, written: { unit: 'bytes per byte', digits: 1 } };

const DEFAULTS: readonly Side[] = ['chronik', 'kafka'];
const WITH_CACHING: readonly Side[] = [...DEFAULTS, 'caching'];
const ALL_SETTINGS: readonly Side[] = [...WITH_CACHING, 'flushing'];
const ONE: Producers = { producers: 1, partitions: 6 };
const MANY: Producers = { producers: 16, partitions: 48, isKeyed: true };
const STEADY: Producers = { producers: 1, partitions: 12 };
const LZ4: Producers = { producers: 1, partitions: 12, isKeyed: true, codec: 'lz4' };
const ZSTD: Producers = { ...LZ4, codec: 'zstd' };
const BACKLOG_GIGABYTES = 5;
/** Six times Kafka's heap, which is the larger memory limit of the two. */
const SUSTAINED_GIGABYTES = 6;

function unthrottled(round: Load['round']): Load {
  return { settles: ['throughput', 'cpu'], round };
}

function burst(name: string, setup: SetupName, producers: Producers, seconds: number): Scenario {
  return {
    name,
    title: `${setup}, ${producers.producers === 1 ? '1 producer' : `${producers.producers} producers`}`,
    setup,
    sides: ALL_SETTINGS,
    metrics: PRODUCED,
    seconds: 14 * seconds + 36,
    warmUp: unthrottled((context) => produce(context, producers, seconds)),
  };
}

function compressed(name: string, setup: SetupName, producers: Producers): Scenario {
  return {
    name,
    title: `${setup}, 1 producer of JSON with ${producers.codec}`,
    setup,
    sides: setup === 'one node' ? WITH_CACHING : DEFAULTS,
    metrics: { throughput: THROUGHPUT, cpu: CPU },
    seconds: 45,
    warmUp: unthrottled((context) => produce(context, producers, 3)),
  };
}

function fixedRate(name: string, setup: SetupName, load: Producers, megabytesPerSecond: number): Scenario {
  const nodes = setup === 'distant nodes' ? `three nodes with a round trip of ${ROUND_TRIP_MS} ms` : setup;
  return {
    name,
    title: `${nodes}, ${megabytesPerSecond} MB/s${load.codec === undefined ? '' : ` of JSON with ${load.codec}`}`,
    setup,
    sides: setup === 'one node' ? WITH_CACHING : DEFAULTS,
    metrics: { p50: LATENCY, p99: LATENCY, p999: LATENCY, cpu: LOAD },
    seconds: 60,
    // The higher percentiles of a short round vary too much to show a trend.
    warmUp: { settles: ['cpu', 'p50'], round: (context) => latency(context, load, megabytesPerSecond, 4) },
  };
}

const oneProducer = burst('produce-1', 'one node', ONE, 3);
const steady: Load = { settles: ['cpu'], round: (context) => trickle(context, 500, 3) };
const ONE_NODE = { setup: 'one node', sides: DEFAULTS, metrics: { throughput: THROUGHPUT, cpu: CPU } } as const;

/** In the order of a run. Those of a setup are adjacent. Kafka's cluster is last, so that it gets all time left. */
export const scenarios: readonly Scenario[] = [
  {
    name: 'start',
    title: 'a new node',
    setup: 'new node',
    sides: DEFAULTS,
    metrics: { start: { unit: 'ms', digits: 0 }, memory: MEMORY },
    seconds: 5,
    once: async ({ subject, scale }) => {
      await pause(2_000 * scale);
      return { start: subject.startMs!, memory: memoryOf(subject, 'now') };
    },
  },
  {
    name: 'steady',
    title: 'three nodes, 500 records a second without linger',
    setup: 'growing cluster',
    sides: ['chronik', 'before'],
    metrics: { cpu: LOAD },
    seconds: 45,
    warmUp: steady,
  },
  {
    name: 'single',
    title: 'three idle nodes, a single record',
    setup: 'growing cluster',
    sides: ['chronik', 'before'],
    metrics: { appends: { unit: 'messages', digits: 1, target: { figureAtMost: 2.05 } } },
    seconds: 15,
    once: (context) => trickle(context, 6, 4),
  },
  {
    name: 'moves',
    title: 'a fourth node joins three',
    setup: 'growing cluster',
    sides: ['chronik'],
    metrics: {
      normal: LATENCY,
      moving: LATENCY,
      ratio: { unit: 'times', digits: 1, target: { figureAtMost: 2 } },
      copied: THROUGHPUT,
    },
    seconds: 60,
    once: moves,
  },
  {
    name: 'limited-disk',
    title: 'sustained, on a limited disk',
    setup: 'limited disk',
    sides: DEFAULTS,
    metrics: { throughput: THROUGHPUT, gigabytes: VOLUME },
    seconds: 170,
    // The disk sets the pace long before the CPU has settled, so the CPU is not reported.
    warmUp: { settles: ['throughput'], round: (context) => sustain(context, ONE, 0.4) },
    once: (context) => sustain(context, ONE, SUSTAINED_GIGABYTES),
  },
  {
    name: 'wal-disk',
    title: 'sustained, on a limited disk, with wal.dir on another',
    setup: 'two limited disks',
    sides: DEFAULTS,
    metrics: { throughput: THROUGHPUT, gigabytes: VOLUME },
    seconds: 120,
    warmUp: { settles: ['throughput'], round: (context) => sustain(context, ONE, 0.4) },
    once: (context) => sustain(context, ONE, SUSTAINED_GIGABYTES),
    isExtra: true,
  },
  oneProducer,
  burst('produce-16', 'one node', MANY, 3),
  compressed('lz4', 'one node', LZ4),
  compressed('zstd', 'one node', ZSTD),
  {
    ...ONE_NODE,
    name: 'tls',
    title: 'one node, 1 producer with TLS',
    sides: WITH_CACHING,
    seconds: 45,
    warmUp: unthrottled((context) => produce(context, { ...ONE, isEncrypted: true }, 3)),
  },
  {
    ...ONE_NODE,
    name: 'consume',
    title: 'one node, replay of 48 partitions by 1 consumer',
    seconds: 25,
    warmUp: unthrottled((context) => consume(context, 1_200)),
  },
  fixedRate('latency', 'one node', STEADY, 10),
  fixedRate('zstd-latency', 'one node', { ...ZSTD, producers: 4, partitions: 24 }, 1),
  {
    ...ONE_NODE,
    name: 'drain',
    title: `a group catches up with ${BACKLOG_GIGABYTES} GB`,
    metrics: { seconds: { unit: 's', digits: 1 }, throughput: THROUGHPUT, share: { unit: '%', digits: 0 } },
    seconds: 90,
    warmUp: oneProducer.warmUp!,
    once: (context) => drain(context, ONE, BACKLOG_GIGABYTES),
  },
  {
    name: 'sustained',
    title: 'sustained',
    setup: 'one node',
    sides: WITH_CACHING,
    metrics: { ...PRODUCED, memory: MEMORY, gigabytes: VOLUME },
    seconds: 120,
    warmUp: oneProducer.warmUp!,
    once: (context) => sustain(context, ONE, SUSTAINED_GIGABYTES),
  },
  {
    ...ONE_NODE,
    name: 'transactions',
    title: 'transactions of 10 records, 32 producers',
    metrics: { throughput: { unit: 'per second', digits: 0 }, cpu: { unit: 'ms each', digits: 2 } },
    seconds: 40,
    warmUp: unthrottled((context) => transactions(context, 32, 3)),
    isExtra: true,
  },
  {
    ...ONE_NODE,
    name: 'share-group',
    title: 'share group of 4 members',
    seconds: 40,
    warmUp: unthrottled((context) => shareGroup(context, 300)),
    isExtra: true,
  },
  fixedRate('distant-latency', 'distant nodes', LZ4, 1),
  burst('cluster-1', 'three nodes', ONE, 5),
  burst('cluster-16', 'three nodes', MANY, 5),
  compressed('cluster-lz4', 'three nodes', LZ4),
  // With more requests, three JVMs and the clients use up two cores.
  fixedRate('cluster-latency', 'three nodes', LZ4, 1),
  {
    name: 'failover',
    title: '`kill -9` of a leader',
    setup: 'three nodes',
    sides: [...DEFAULTS, 'before'],
    metrics: { gap: { unit: 'ms', digits: 0 }, longest: { unit: 'ms', digits: 0 } },
    seconds: 190,
    once: failover,
  },
];

export const published = scenarios.filter(({ isExtra }) => isExtra === undefined);
