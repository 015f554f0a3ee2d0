import {
  type Clock,
  familyHead,
  familyText,
  labelsText,
  type MetricFamily,
  Rates,
  sampleText,
} from '../../base/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import {
  type AnyPartitionMetric,
  type DurationMetric,
  type Follower,
  type FollowerMetric,
  followersOf,
  type PartitionMetric,
  type Replica,
  type ReplicaManager,
  type Total,
} from '../../replication/index.ts';
import { PartitionTotals } from './partition-totals.ts';

/** Partitions that are read before the generator yields, so that other work can run. */
const ROWS_AT_ONCE = 32;
const TOTAL_WORDS: Readonly<Record<Total, string>> = {
  sum: 'Sum of all partitions.',
  min: 'Smallest of all partitions.',
  max: 'Largest of all partitions.',
};

export interface PartitionPageOptions {
  readonly nodeId: number;
  readonly partitions: Pick<ReplicaManager, 'all'>;
  readonly clock: Clock;
  readonly metrics: readonly AnyPartitionMetric[];
  /** Above this number of partitions, only totals are shown unless a scrape asks for all series. */
  readonly partitionsMax: number;
}

/** A partition with its labels. */
interface Row {
  readonly replica: Replica;
  readonly followers: readonly Follower[];
  /** `partition="topic-0"`. */
  readonly name: string;
  readonly topic: string;
  readonly node: string;
}

/**
 * Metrics of partitions: a series for each if there are few or a scrape asks for it, otherwise totals, in which
 * partitions with an alarm are listed by name.
 */
export class PartitionPage {
  readonly #options: PartitionPageOptions;
  readonly #rates = new Map<AnyPartitionMetric, Rates<Replica>>();
  readonly #totals: PartitionTotals;

  constructor(options: PartitionPageOptions) {
    this.#options = options;
    this.#totals = new PartitionTotals(options.clock, options.nodeId);
    for (const metric of options.metrics) {
      if (metric.kind === 'partition' && metric.isRate === true) this.#rates.set(metric, new Rates(options.clock));
    }
  }

  *text(query: MetricsQuery): Iterable<string> {
    const { metrics, partitions, partitionsMax } = this.#options;
    const { names, topics } = query;
    const chosen = metrics.filter(({ name }) => names.size === 0 || names.has(name));
    const replicas = [...partitions.all()].filter(({ topic }) => topics.size === 0 || topics.has(topic));
    const hasSeries =
      topics.size > 0 ||
      query.partitions === 'all' ||
      (query.partitions === 'auto' && replicas.length <= partitionsMax);
    if (topics.size === 0) {
      const own: readonly (readonly [string, string, number])[] = [
        ['chronik_partitions', 'Partitions that this node has a replica of.', replicas.length],
        [
          'chronik_partition_series',
          '1: each partition has its own series. 0: there are too many, so only totals are shown; see ?partitions=all and ?topic=NAME.',
          hasSeries ? 1 : 0,
        ],
      ];
      for (const [name, help, value] of own) {
        if (names.size === 0 || names.has(name)) yield* familyText(gauge(name, help, value));
      }
    }
    if (hasSeries) yield* this.#ofEach(chosen, replicas, topics.size === 0);
    else yield* this.#ofAll(chosen, replicas);
  }

  *#ofEach(metrics: readonly AnyPartitionMetric[], replicas: readonly Replica[], isWhole: boolean): Iterable<string> {
    const { nodeId, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const rows: Row[] = [];
    for (const replica of replicas) {
      const { topic, partition } = replica;
      const name = labelsText({ partition: `${topic}-${partition}` });
      rows.push({
        replica,
        followers: followersOf(replica, nodeId),
        topic: labelsText({ topic, partition }),
        name,
        node: `node_id="${nodeId}",${name}`,
      });
      if (rows.length % ROWS_AT_ONCE === 0) yield '';
    }
    for (const metric of metrics) {
      if (metric.kind === 'node') {
        if (!isWhole) continue;
        const value = rows.reduce((sum, row) => sum + metric.value(row.replica, row.followers, nowMs), 0);
        yield head(metric) + sampleText(metric.name, `node_id="${nodeId}"`, value);
        continue;
      }
      let text = head(metric);
      for (let at = 0; at < rows.length; at++) {
        text += this.#samples(metric, rows[at]!, nowMs);
        if (at % ROWS_AT_ONCE !== 0) continue;
        yield text;
        text = '';
      }
      yield text;
    }
  }

  #samples(metric: PartitionMetric | FollowerMetric | DurationMetric, row: Row, nowMs: number): string {
    const { name } = metric;
    const labels = row[metric.labels];
    if (metric.kind === 'partition') {
      const value = metric.value(row.replica, row.followers, nowMs);
      if (Number.isNaN(value)) return '';
      return sampleText(name, labels, this.#rates.get(metric)?.perSecond(row.replica, value) ?? value);
    }
    let text = '';
    if (metric.kind === 'follower') {
      for (const follower of row.followers) {
        const ids = `node_id="${this.#options.nodeId}",follower_id="${follower.nodeId}"`;
        text += sampleText(name, `${ids},${row.name}`, metric.value(follower));
      }
      return text;
    }
    const samples = metric.counts(row.replica)?.samples({}) ?? [];
    for (const { labels: more, suffix, value } of samples) {
      const bucket = labelsText(more);
      text += sampleText(name + suffix, bucket === '' ? labels : `${labels},${bucket}`, value);
    }
    return text;
  }

  *#ofAll(metrics: readonly AnyPartitionMetric[], replicas: readonly Replica[]): Iterable<string> {
    const { nodeId } = this.#options;
    const scan = this.#totals.scan(metrics);
    for (let at = 0; at < replicas.length; at += ROWS_AT_ONCE) {
      const some = replicas.slice(at, at + ROWS_AT_ONCE);
      const followers = some.map((replica) => followersOf(replica, nodeId));
      scan.add(some, followers);
      yield '';
    }
    for (const metric of metrics) {
      const total = metric.kind === 'duration' || metric.kind === 'node' ? 'sum' : metric.total;
      yield head(metric, metric.kind === 'node' ? '' : ` ${TOTAL_WORDS[total]}`) + scan.text(metric);
    }
  }
}

function gauge(name: string, help: string, value: number): MetricFamily {
  return { name, help, type: 'gauge', collect: () => [{ labels: {}, value }] };
}

function head(metric: AnyPartitionMetric, more = ''): string {
  const type = metric.kind === 'partition' ? metric.type : metric.kind === 'duration' ? 'histogram' : 'gauge';
  return familyHead({ name: metric.name, help: metric.help + more, type });
}
