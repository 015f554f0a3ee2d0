/** A metric of the benchmark. Its ratio is Chronik's figure divided by Apache Kafka's. */
export interface Metric {
  /** `variant/id`: a figure of Chronik with other settings, which is compared with Kafka's figure `id`. */
  readonly id: string;
  readonly title: string;
  readonly unit: string;
  /** The ratio to reach, or a maximum for Chronik's own figure. */
  readonly target: { readonly atLeast: number } | { readonly atMost: number } | { readonly figureAtMost: number };
  readonly digits: number;
}

const produceTargets = { throughput: { atLeast: 1.5 }, cpu: { atMost: 0.25 } };

/** Metrics for producing records of 1 KB to this many partitions. */
function produceMetrics(partitions: number): Metric[] {
  const id = `produce-1k-${partitions}p-all`;
  const title = `produce 1 KB, ${partitions} ${partitions === 1 ? 'partition' : 'partitions'}, acks=all`;
  return [
    { id: `${id}.throughput`, title, unit: 'MB/s', target: produceTargets.throughput, digits: 0 },
    { id: `${id}.cpu`, title: `${title}: broker CPU`, unit: 'CPU-s/GB', target: produceTargets.cpu, digits: 2 },
  ];
}

function latencyMetrics(id: string, title: string): Metric[] {
  return [
    { id: `${id}.p50`, title: `${title}: p50`, unit: 'ms', target: { atMost: 1.2 }, digits: 2 },
    { id: `${id}.p99`, title: `${title}: p99`, unit: 'ms', target: { atMost: 1 }, digits: 2 },
  ];
}

/** Metrics for transactions of 10 records over 3 partitions. */
function transactionMetrics(producers: number): Metric[] {
  const id = `transactions-${producers}`;
  const title = `transactions of 10 records over 3 partitions, ${producers} ${producers === 1 ? 'producer' : 'producers'}`;
  return [
    { id: `${id}.throughput`, title, unit: 'per second', target: { atLeast: 1.5 }, digits: 0 },
    { id: `${id}.p50`, title: `${title}: commit, p50`, unit: 'ms', target: { atMost: 1 }, digits: 2 },
    { id: `${id}.p99`, title: `${title}: commit, p99`, unit: 'ms', target: { atMost: 1 }, digits: 2 },
    { id: `${id}.cpu`, title: `${title}: broker CPU`, unit: 'CPU-ms each', target: { atMost: 0.5 }, digits: 2 },
  ];
}

/** Transactions per second at which latencies are compared. Apache Kafka reaches about twice as many on two cores. */
export const STEADY_TRANSACTIONS = 100;

/** Metrics for the same transactions at a rate that every broker keeps up with. */
function steadyTransactionMetrics(producers: number): Metric[] {
  const id = `transactions-${producers}-steady`;
  const title = `${producers} producers, ${STEADY_TRANSACTIONS} transactions per second together`;
  return [
    { id: `${id}.throughput`, title, unit: 'per second', target: { atLeast: 0.95 }, digits: 0 },
    { id: `${id}.p50`, title: `${title}: commit, p50`, unit: 'ms', target: { atMost: 1 }, digits: 2 },
    { id: `${id}.p99`, title: `${title}: commit, p99`, unit: 'ms', target: { atMost: 1 }, digits: 2 },
  ];
}

export const metrics: readonly Metric[] = [
  ...produceMetrics(1),
  ...produceMetrics(12),
  {
    id: 'unsynced/produce-1k-12p-all.throughput',
    title: 'produce 1 KB, 12 partitions, Chronik with wal.sync.enable=false',
    unit: 'MB/s',
    target: { atLeast: 1.6 },
    digits: 0,
  },
  {
    id: 'produce-flushed.throughput',
    title: 'produce 1 KB, 12 partitions, Kafka with flush.messages=1',
    unit: 'MB/s',
    target: { atLeast: 5 },
    digits: 0,
  },
  {
    id: 'produce-100b.throughput',
    title: 'produce 100 B, 1 partition, acks=1',
    unit: 'k msg/s',
    target: { atLeast: 1.2 },
    digits: 0,
  },
  {
    id: 'produce-100b.cpu',
    title: 'produce 100 B: broker CPU',
    unit: 'CPU-s/M msg',
    target: { atMost: 0.6 },
    digits: 2,
  },
  {
    id: 'requests.throughput',
    title: 'one 100 B record a request, 64 connections, acks=all',
    unit: 'k requests/s',
    target: { atLeast: 1.3 },
    digits: 1,
  },
  {
    id: 'two-loops/requests.throughput',
    title: 'one 100 B record a request, Chronik with --cores 2',
    unit: 'k requests/s',
    target: { atLeast: 1.8 },
    digits: 1,
  },
  {
    id: 'consume-1k.throughput',
    title: 'consume 1 KB, 1 partition',
    unit: 'MB/s',
    target: { atLeast: 1.2 },
    digits: 0,
  },
  {
    id: 'consume-1k.cpu',
    title: 'consume 1 KB: broker CPU',
    unit: 'CPU-s/GB',
    target: { atMost: 0.5 },
    digits: 2,
  },
  ...latencyMetrics('latency', 'ack latency at 2,000 msg/s of 200 B, acks=all'),
  ...latencyMetrics('in-memory/latency', 'ack latency, Chronik with its data in /dev/shm'),
  ...transactionMetrics(1),
  ...transactionMetrics(32),
  ...steadyTransactionMetrics(32),
  {
    id: 'share-group.throughput',
    title: 'share group of 4 members, 1 KB, 3 partitions',
    unit: 'k msg/s',
    target: { atLeast: 1.5 },
    digits: 0,
  },
  { id: 'memory.idle', title: 'resident memory, idle', unit: 'MB', target: { atMost: 0.25 }, digits: 0 },
  { id: 'memory.peak', title: 'resident memory, peak of all loads', unit: 'MB', target: { atMost: 0.35 }, digits: 0 },
  { id: 'start', title: 'start to first metadata answer', unit: 'ms', target: { atMost: 0.15 }, digits: 0 },
  {
    id: 'trickle.cpu',
    title: '1,000 partitions, one record a second into each: broker CPU',
    unit: '% of a core',
    target: { atMost: 0.3 },
    digits: 1,
  },
];

/** The figures of one broker in one round, by metric id. */
export type Figures = ReadonlyMap<string, number>;

export interface Comparison {
  readonly metric: Metric;
  readonly chronik: number;
  readonly kafka: number;
  readonly ratio: number;
  readonly reached: boolean;
  readonly rounds: { readonly chronik: readonly number[]; readonly kafka: readonly number[] };
}

/** Medians over the rounds and their ratio, for each metric with any figures. A broker without figures has NaN. */
export function compare(
  chronikRounds: readonly Figures[],
  kafkaRounds: readonly Figures[],
  among: readonly Metric[],
): Comparison[] {
  return among.flatMap((metric) => {
    const pick = (rounds: readonly Figures[], id: string): number[] =>
      rounds.map((figures) => figures.get(id)).filter((figure) => figure !== undefined);
    const plainId = metric.id.replace(/^.*\//, '');
    const rounds = { chronik: pick(chronikRounds, metric.id), kafka: pick(kafkaRounds, plainId) };
    if (rounds.chronik.length === 0 && (rounds.kafka.length === 0 || plainId !== metric.id)) return [];
    const [chronik, kafka] = [median(rounds.chronik), median(rounds.kafka)];
    const ratio = chronik / kafka;
    return [{ metric, chronik, kafka, ratio, reached: isReached(metric, chronik, ratio), rounds }];
  });
}

function isReached({ target }: Metric, chronik: number, ratio: number): boolean {
  if ('figureAtMost' in target) return chronik <= target.figureAtMost;
  return 'atLeast' in target ? ratio >= target.atLeast : ratio <= target.atMost;
}

/** NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  if (sorted.length === 0) return Number.NaN;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

export function targetText({ target, unit }: Metric): string {
  if ('figureAtMost' in target) return `≤ ${target.figureAtMost} ${unit}`.trim();
  return 'atLeast' in target ? `≥ ${target.atLeast}` : `≤ ${target.atMost}`;
}
