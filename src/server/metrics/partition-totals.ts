import { type Clock, HistogramCounts, labelsText, Rates, sampleText } from '../../base/index.ts';
import type {
  AnyPartitionMetric,
  DurationMetric,
  Follower,
  FollowerMetric,
  NodeMetric,
  PartitionMetric,
  Replica,
  Total,
} from '../../replication/index.ts';

/** Limit for the partitions that are listed by name for one alarm. */
const NAMED_MAX = 100;

/**
 * Sums of counters that never decrease, not even when a partition leaves this node together with its counts: a rate
 * would show that as a jump.
 */
class Growth {
  readonly totals: Float64Array;
  #before: Float64Array | undefined;

  constructor(length: number) {
    this.totals = new Float64Array(length);
  }

  update(sums: Float64Array): void {
    for (let at = 0; at < sums.length; at++) {
      this.totals[at]! += Math.max(0, sums[at]! - (this.#before?.[at] ?? 0));
    }
    this.#before = sums;
  }
}

/**
 * Adds up the metrics of all partitions of a node in one pass, and keeps what counters and rates need until the next
 * scrape.
 */
export class PartitionTotals {
  readonly #clock: Clock;
  readonly #nodeId: number;
  readonly #growths = new Map<AnyPartitionMetric, Growth>();
  readonly #rates: Rates<Growth>;

  constructor(clock: Clock, nodeId: number) {
    this.#clock = clock;
    this.#nodeId = nodeId;
    this.#rates = new Rates(clock);
  }

  scan(metrics: readonly AnyPartitionMetric[]): Scan {
    return new Scan(metrics, this.#nodeId, this.#clock.monotonicMs(), {
      grown: (metric, sums) => this.#grown(metric, sums).totals,
      perSecond: (metric, sum) => {
        const growth = this.#grown(metric, Float64Array.of(sum));
        return this.#rates.perSecond(growth, growth.totals[0]!);
      },
    });
  }

  #grown(metric: AnyPartitionMetric, sums: Float64Array): Growth {
    let growth = this.#growths.get(metric);
    if (growth === undefined) {
      growth = new Growth(sums.length);
      this.#growths.set(metric, growth);
    }
    growth.update(sums);
    return growth;
  }
}

interface Memory {
  readonly grown: (metric: AnyPartitionMetric, sums: Float64Array) => Float64Array;
  readonly perSecond: (metric: AnyPartitionMetric, sum: number) => number;
}

/** One pass over the partitions. */
class Scan {
  readonly #metrics: readonly AnyPartitionMetric[];
  readonly #nodeId: number;
  readonly #memory: Memory;
  readonly #nowMs: number;
  /** Totals by index of the metric; NaN while no partition has a value. */
  readonly #values: Float64Array;
  readonly #places = new Map<AnyPartitionMetric, number>();
  readonly #ofFollowers = new Map<number, Float64Array>();
  readonly #durations = new Map<DurationMetric, { readonly bounds: readonly number[]; readonly sums: Float64Array }>();
  readonly #named = new Map<string, string[]>();

  constructor(metrics: readonly AnyPartitionMetric[], nodeId: number, nowMs: number, memory: Memory) {
    this.#nowMs = nowMs;
    this.#metrics = metrics;
    this.#nodeId = nodeId;
    this.#memory = memory;
    this.#values = new Float64Array(metrics.length).fill(Number.NaN);
    for (const [place, metric] of metrics.entries()) this.#places.set(metric, place);
  }

  /** Processes metric after metric, so that the machine code of each stays cached for all these partitions. */
  add(replicas: readonly Replica[], followers: readonly (readonly Follower[])[]): void {
    for (let place = 0; place < this.#metrics.length; place++) {
      const metric = this.#metrics[place]!;
      if (metric.kind === 'follower') this.#addFollowers(metric, place, followers);
      else if (metric.kind === 'duration') for (const replica of replicas) this.#addDurations(metric, replica);
      else this.#addValues(metric, place, replicas, followers);
    }
  }

  #addValues(
    metric: PartitionMetric | NodeMetric,
    place: number,
    replicas: readonly Replica[],
    followers: readonly (readonly Follower[])[],
  ): void {
    const total = metric.kind === 'node' ? 'sum' : metric.total;
    const alarm = metric.kind === 'node' ? undefined : metric.alarm;
    let all = this.#values[place]!;
    for (let at = 0; at < replicas.length; at++) {
      const replica = replicas[at]!;
      const value = metric.value(replica, followers[at]!, this.#nowMs);
      if (value === alarm) this.#name(metric.name, replica, value);
      all = joined(total, all, value);
    }
    this.#values[place] = all;
  }

  #addFollowers(metric: FollowerMetric, place: number, followers: readonly (readonly Follower[])[]): void {
    for (const ofPartition of followers) {
      for (const follower of ofPartition) {
        const values = this.#valuesOf(follower.nodeId);
        values[place] = joined(metric.total, values[place]!, metric.value(follower));
      }
    }
  }

  /** The samples of a metric. Call it when all partitions have been added. */
  text(metric: AnyPartitionMetric): string {
    const place = this.#places.get(metric)!;
    const value = this.#values[place]!;
    const node = `node_id="${this.#nodeId}"`;
    switch (metric.kind) {
      case 'node':
        return sampleText(metric.name, node, Number.isNaN(value) ? 0 : value);
      case 'partition':
        return (
          this.#named.get(metric.name)?.join('') ?? this.#total(metric, metric.labels === 'node' ? node : '', value)
        );
      case 'follower': {
        let text = '';
        for (const [id, values] of this.#ofFollowers) {
          text += sampleText(metric.name, `${node},follower_id="${id}"`, values[place]!);
        }
        return text;
      }
      case 'duration':
        return this.#histogram(metric, metric.labels === 'node' ? { node_id: this.#nodeId } : {});
    }
  }

  #total(metric: PartitionMetric, labels: string, value: number): string {
    if (Number.isNaN(value)) return '';
    let shown = value;
    if (metric.isRate === true) shown = this.#memory.perSecond(metric, value);
    else if (metric.type === 'counter') [shown = 0] = this.#memory.grown(metric, Float64Array.of(value));
    return sampleText(metric.name, labels, shown);
  }

  #histogram(metric: DurationMetric, labels: Readonly<Record<string, number>>): string {
    const found = this.#durations.get(metric);
    if (found === undefined) return '';
    const counts = HistogramCounts.fromTotals(found.bounds, this.#memory.grown(metric, found.sums));
    let text = '';
    for (const { labels: all, suffix, value } of counts.samples(labels)) {
      text += sampleText(metric.name + suffix, labelsText(all), value);
    }
    return text;
  }

  #addDurations(metric: DurationMetric, replica: Replica): void {
    const counts = metric.counts(replica);
    if (counts === undefined) return;
    let found = this.#durations.get(metric);
    if (found === undefined) {
      found = { bounds: counts.bounds, sums: new Float64Array(counts.length) };
      this.#durations.set(metric, found);
    }
    counts.addTo(found.sums);
  }

  #name(metric: string, { topic, partition }: Replica, value: number): void {
    const named = this.#named.get(metric) ?? [];
    this.#named.set(metric, named);
    if (named.length < NAMED_MAX) named.push(sampleText(metric, labelsText({ topic, partition }), value));
  }

  #valuesOf(follower: number): Float64Array {
    let values = this.#ofFollowers.get(follower);
    if (values === undefined) {
      values = new Float64Array(this.#metrics.length).fill(Number.NaN);
      this.#ofFollowers.set(follower, values);
    }
    return values;
  }
}

/** Combines two values, of which NaN means no value. */
function joined(total: Total, all: number, value: number): number {
  if (Number.isNaN(value)) return all;
  if (Number.isNaN(all)) return value;
  if (total === 'sum') return all + value;
  return total === 'min' ? Math.min(all, value) : Math.max(all, value);
}
