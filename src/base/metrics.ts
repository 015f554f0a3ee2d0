/** One sample of a metric family in Prometheus' text format. */
export interface MetricSample {
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
  /** Only in histograms. */
  readonly suffix?: '_bucket' | '_sum' | '_count';
}

/**
 * A metric and the source of its values. Modules count with plain numbers, and a scrape collects the values, so that
 * counting costs one addition.
 */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  collect(): Iterable<MetricSample>;
}

/** A family with a single value. */
export function plainFamily(name: string, help: string, type: 'counter' | 'gauge', value: () => number): MetricFamily {
  return { name, help, type, collect: () => [{ labels: {}, value: value() }] };
}

/** Counts of observations by upper bound, cumulative only when read. Uses fixed memory: one number for each bound. */
export class HistogramCounts {
  readonly bounds: readonly number[];
  /** Not a typed array, which takes three times the memory at this size; each partition has several. */
  readonly #counts: number[];
  #sum = 0;

  /** `bounds`: ascending upper bounds, inclusive; larger values count for +Inf. */
  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.#counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    let place = 0;
    while (place < this.bounds.length && value > this.bounds[place]!) place++;
    this.#counts[place]!++;
    this.#sum += value;
  }

  /** Length of the array that `addTo` needs. */
  get length(): number {
    return this.#counts.length + 1;
  }

  /** Adds the counts, followed by the sum of the observed values, to the totals of histograms with the same bounds. */
  addTo(totals: Float64Array): void {
    for (let place = 0; place < this.#counts.length; place++) totals[place]! += this.#counts[place]!;
    totals[this.#counts.length]! += this.#sum;
  }

  /** Creates a histogram from totals of `addTo`. */
  static fromTotals(bounds: readonly number[], totals: Float64Array): HistogramCounts {
    const histogram = new HistogramCounts(bounds);
    for (let place = 0; place <= bounds.length; place++) histogram.#counts[place] = totals[place]!;
    histogram.#sum = totals[bounds.length + 1]!;
    return histogram;
  }

  get count(): number {
    return this.#counts.reduce((total, count) => total + count, 0);
  }

  get sum(): number {
    return this.#sum;
  }

  *samples(labels: Readonly<Record<string, string | number>>): Iterable<MetricSample> {
    let cumulative = 0;
    for (let place = 0; place <= this.bounds.length; place++) {
      cumulative += this.#counts[place]!;
      const le = place < this.bounds.length ? this.bounds[place]! : '+Inf';
      yield { labels: { ...labels, le }, value: cumulative, suffix: '_bucket' };
    }
    yield { labels, value: this.#sum, suffix: '_sum' };
    yield { labels, value: cumulative, suffix: '_count' };
  }
}

/** Upper bounds in seconds, for requests as well as disk syncs: 100 µs to 10 s. */
export const LATENCY_BOUNDS_SECONDS: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
