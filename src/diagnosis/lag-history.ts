import { type PartitionLag, partitionKey, type TopicPartition } from '../client/index.ts';

const HOUR_MS = 3_600_000;
/** Interval between retained samples. */
const SPACING_MS = 10_000;
/** Maximum count of stored numbers for all groups (12 MB). At the limit, the least recently viewed group is evicted. */
const NUMBERS_MAX = 1_500_000;
/** Maximum number of a group's partitions whose lag is stored individually; the rest count only in the sum. */
const PARTITIONS_MAX = 500;
/** Window for rates; long enough for consumers that commit only every few seconds. */
const RATE_MS = 60_000;
const RATE_MS_MIN = 8_000;
/** After this long without a sample, the history has a gap that the nodes' recordings can fill. */
const GAP_MS = 60_000;

/** A node's sample of a group in one topic, summed over the partitions. */
export interface RecordedLag {
  readonly timeMs: number;
  readonly topic: string;
  readonly lag: number;
  readonly committed: number;
  readonly end: number;
  /** Only in the newest sample: the partitions with lag, and since when their offsets have not changed. */
  readonly standing?: readonly { readonly partition: number; readonly offset: number; readonly sinceMs: number }[];
}

export interface WatchedPartition extends PartitionLag {
  /**
   * A share group's start offset plus the records that it has finished beyond that. Lag and end offset come from
   * different requests, so only bounds are known.
   */
  readonly progress?: Bounds;
}

interface Bounds {
  readonly min: number;
  readonly max: number;
}

/** A group at one moment. The growth of the sums of its committed offsets and of the end offsets gives the rates. */
export interface LagSums {
  readonly ms: number;
  readonly lag: number;
  readonly committed: number;
  readonly end: number;
  /** How much of the growth of `committed` has passed over deleted records. */
  readonly skipped?: number;
}

/** Records that were deleted before a group read them, and that it has passed over since. */
export interface Skipped extends TopicPartition {
  readonly records: number;
  readonly atMs: number;
}

interface Sample extends LagSums {
  /** Lag by partition, indexed by `places`; -1 if unknown. */
  readonly lags: Float64Array;
}

interface History {
  readonly places: Map<string, number>;
  samples: Sample[];
  lookedMs: number;
  /** For each partition, since when the group has been observed without progress. */
  readonly still: Map<string, Bounds & { readonly committed: number | null; readonly sinceMs: number }>;
  /** When each partition was last seen without lag. */
  readonly caughtUp: Map<string, number>;
  /** The start of each partition in which it was last seen beyond the committed offset. */
  readonly overtaken: Map<string, number>;
  readonly skipped: Map<string, Skipped>;
  skippedTotal: number;
}

export interface LagRates {
  /**
   * Records per second that the group has finished, and that producers have added; null before there are two samples.
   */
  readonly readPerSecond: number | null;
  readonly writtenPerSecond: number | null;
  /** Growth of the lag. */
  readonly lagPerSecond: number | null;
}

export const UNKNOWN_RATES: LagRates = { readPerSecond: null, writtenPerSecond: null, lagPerSecond: null };

/** The last hour of lag of the groups that users have viewed. */
export class LagHistory {
  readonly #groups = new Map<string, History>();
  readonly #numbersMax: number;
  readonly #keptMs: number;
  #numbers = 0;

  constructor({ numbersMax = NUMBERS_MAX, keptMs = HOUR_MS } = {}) {
    this.#keptMs = keptMs;
    this.#numbersMax = numbersMax;
  }

  /** Whether the group was not sampled lately. */
  hasGap(group: string, nowMs: number): boolean {
    return nowMs - (this.#groups.get(group)?.samples.at(-1)?.ms ?? Number.NEGATIVE_INFINITY) > GAP_MS;
  }

  /**
   * Fills the time since the last sample with what the nodes have recorded; to be followed by `note`. Only the topics
   * of `partitions` count, which are those that the user may see.
   */
  fillGap(
    group: string,
    nowMs: number,
    partitions: readonly WatchedPartition[],
    recorded: readonly RecordedLag[],
  ): void {
    // Another request may have filled the gap meanwhile.
    if (!this.hasGap(group, nowMs)) return;
    const history = this.#historyOf(group, nowMs);
    const visible = new Set(partitions.map(({ topic }) => topic));
    const lastMs = history.samples.at(-1)?.ms ?? Number.NEGATIVE_INFINITY;
    // Rates between samples that are close together would be noise.
    const usable = recorded
      .filter(({ topic, timeMs }) => visible.has(topic) && timeMs > lastMs && timeMs <= nowMs - SPACING_MS)
      .sort((a, b) => a.timeMs - b.timeMs);
    for (const [ms, topics] of Map.groupBy(usable, ({ timeMs }) => timeMs)) {
      const sum = (field: 'lag' | 'committed' | 'end'): number => topics.reduce((all, each) => all + each[field], 0);
      history.samples.push({
        ms,
        lag: sum('lag'),
        committed: sum('committed'),
        end: sum('end'),
        skipped: history.skippedTotal,
        lags: Float64Array.of(-1),
      });
      this.#numbers++;
    }
    history.still.clear();
    const current = new Map(partitions.map((each) => [partitionKey(each), each]));
    for (const { topic, standing = [] } of recorded)
      for (const { partition, offset, sinceMs } of standing) {
        const key = partitionKey({ topic, partition });
        const now = current.get(key);
        const then = { min: offset, max: offset };
        if (now !== undefined && overlap(positionOf(now), then))
          history.still.set(key, { ...then, committed: now.committed, sinceMs });
      }
    const caughtUp = new Map(usable.filter(({ lag }) => lag === 0).map(({ topic, timeMs }) => [topic, timeMs]));
    for (const [key, { topic }] of current) if (caughtUp.has(topic)) history.caughtUp.set(key, caughtUp.get(topic)!);
  }

  /** Records a sample. `isLook`: a user is viewing the group, which delays its eviction. */
  note(group: string, ms: number, partitions: readonly WatchedPartition[], isLook: boolean): void {
    const history = this.#historyOf(group, ms);
    if (isLook) history.lookedMs = ms;
    const last = history.samples.at(-1);
    if (last !== undefined && ms <= last.ms) return;
    watchDeletions(history, ms, partitions);
    watchOffsets(history, ms, partitions);
    const [beforeLast, sample] = [history.samples.at(-2), sampleOf(history, ms, partitions)];
    // Replace the newest sample until it is far enough from the previous one.
    if (last !== undefined && beforeLast !== undefined && last.ms - beforeLast.ms < SPACING_MS) {
      history.samples.pop();
      this.#numbers -= last.lags.length;
    }
    history.samples.push(sample);
    this.#numbers += sample.lags.length;
    const oldest = history.samples.findIndex((each) => each.ms > ms - this.#keptMs);
    for (const old of history.samples.splice(0, oldest)) this.#numbers -= old.lags.length;
    while (this.#numbers > this.#numbersMax && this.#groups.size > 1) this.#forgetOldest(group);
  }

  /** The groups viewed in the last hour, most recent first. */
  followed(nowMs: number): readonly { readonly group: string; readonly sampledMs: number }[] {
    return [...this.#groups]
      .filter(([, { lookedMs }]) => nowMs - lookedMs < HOUR_MS)
      .sort(([, a], [, b]) => b.lookedMs - a.lookedMs)
      .map(([group, { samples }]) => ({ group, sampledMs: samples.at(-1)?.ms ?? 0 }));
  }

  forget(group: string): void {
    for (const { lags } of this.#groups.get(group)?.samples ?? []) this.#numbers -= lags.length;
    this.#groups.delete(group);
  }

  /** The time since which the group is known to have made no progress in a partition. */
  stillSince(group: string, partition: PartitionLag): number | undefined {
    return this.#groups.get(group)?.still.get(partitionKey(partition))?.sinceMs;
  }

  /** When the partition was last seen without lag; 0 if never. */
  caughtUpAt(group: string, partition: PartitionLag): number {
    return this.#groups.get(group)?.caughtUp.get(partitionKey(partition)) ?? 0;
  }

  /** What the group has passed over in the last hour, as far as a sample has shown it. */
  skipped(group: string, nowMs: number): readonly Skipped[] {
    return [...(this.#groups.get(group)?.skipped.values() ?? [])].filter(({ atMs }) => nowMs - atMs < HOUR_MS);
  }

  rates(group: string, hasMembers = true): LagRates {
    return ratesOf(this.#groups.get(group)?.samples ?? [], hasMembers);
  }

  /** Times and values for a chart. `partitions` has the lag of those that are furthest behind now. */
  chart(group: string, partitionsMax: number) {
    const { samples = [], places = new Map<string, number>() } = this.#groups.get(group) ?? {};
    const latest = samples.at(-1)?.lags;
    const worst = [...places]
      .map(([key, place]) => ({ key, place, lag: latest?.[place] ?? -1 }))
      .filter(({ lag }) => lag > 0)
      .sort((a, b) => b.lag - a.lag)
      .slice(0, partitionsMax);
    return {
      times: samples.map(({ ms }) => ms),
      lag: samples.map(({ lag }) => lag),
      read: samples.map((each, at) => (at === 0 ? null : ratesBetween(samples[at - 1]!, each).readPerSecond)),
      written: samples.map((each, at) => (at === 0 ? null : ratesBetween(samples[at - 1]!, each).writtenPerSecond)),
      partitions: worst.map(({ key, place }) => ({
        partition: key.replace(':', '-'),
        lag: samples.map(({ lags }) => valueOrNull(lags[place])),
      })),
      partitionsKept: places.size,
    };
  }

  #historyOf(group: string, nowMs: number): History {
    const history = this.#groups.get(group) ?? {
      places: new Map(),
      samples: [],
      lookedMs: nowMs,
      still: new Map(),
      caughtUp: new Map(),
      overtaken: new Map(),
      skipped: new Map(),
      skippedTotal: 0,
    };
    this.#groups.set(group, history);
    return history;
  }

  #forgetOldest(except: string): void {
    let oldest: string | undefined;
    for (const [group, { lookedMs }] of this.#groups) {
      if (group !== except && (oldest === undefined || lookedMs < this.#groups.get(oldest)!.lookedMs)) oldest = group;
    }
    if (oldest !== undefined) this.forget(oldest);
  }
}

function sampleOf({ places, still, skippedTotal }: History, ms: number, partitions: readonly PartitionLag[]): Sample {
  for (const each of partitions) {
    const key = partitionKey(each);
    if (!places.has(key) && places.size < PARTITIONS_MAX) places.set(key, places.size);
  }
  const lags = new Float64Array(places.size).fill(-1);
  let [lag, committed, end] = [0, 0, 0];
  for (const each of partitions) {
    const place = places.get(partitionKey(each));
    if (place !== undefined && each.lag !== null) lags[place] = each.lag;
    lag += each.lag ?? 0;
    if (each.endOffset === null) continue;
    end += each.endOffset;
    committed += still.get(partitionKey(each))!.max;
  }
  return { ms, lag, committed, end, skipped: skippedTotal, lags };
}

/** Before the first commit nothing has been read, so reading begins at the start of the log. */
function positionOf({ progress, committed, logStartOffset, endOffset }: WatchedPartition): Bounds {
  const offset = committed ?? logStartOffset ?? endOffset ?? 0;
  return progress ?? { min: offset, max: offset };
}

function overlap(a: Bounds, b: Bounds): boolean {
  return a.min <= b.max && b.min <= a.max;
}

/** Compares with the previous sample, so it must precede `watchOffsets`. */
function watchDeletions(history: History, ms: number, partitions: readonly WatchedPartition[]): void {
  const { still, overtaken, skipped } = history;
  for (const { topic, partition, committed, logStartOffset, progress } of partitions) {
    if (committed === null || logStartOffset === null || progress !== undefined) continue;
    const key = partitionKey({ topic, partition });
    const [start, before] = [overtaken.get(key), still.get(key)?.committed ?? null];
    if (start !== undefined && before !== null && committed >= start) {
      const earlier = skipped.get(key);
      const records = start - before + (earlier !== undefined && ms - earlier.atMs < HOUR_MS ? earlier.records : 0);
      skipped.set(key, { topic, partition, records, atMs: ms });
      history.skippedTotal += start - before;
    }
    if (committed < logStartOffset) overtaken.set(key, logStartOffset);
    else overtaken.delete(key);
  }
}

function watchOffsets({ still, caughtUp }: History, ms: number, partitions: readonly WatchedPartition[]): void {
  for (const each of partitions) {
    const key = partitionKey(each);
    const known = still.get(key);
    const position = positionOf(each);
    const { committed } = each;
    if (each.lag === 0) caughtUp.set(key, ms);
    // Without lag, an offset has no reason to move.
    if (known === undefined || known.committed !== committed || each.lag === 0)
      still.set(key, { ...position, committed, sinceMs: ms });
    // Without an offset or a leader, the position changes although nothing was read.
    else if (!overlap(known, position))
      still.set(key, { ...position, committed, sinceMs: each.progress === undefined ? known.sinceMs : ms });
  }
}

/**
 * The rates of the last minute. Without members, a single jump of the offsets is a reset, not progress. Consumers that
 * assign partitions themselves are not members either, but commit repeatedly.
 */
export function ratesOf(samples: readonly LagSums[], hasMembers: boolean): LagRates {
  const last = samples.at(-1);
  const recent = samples.filter(({ ms }) => last!.ms - ms <= RATE_MS);
  const [first] = recent;
  if (last === undefined || first === undefined || last.ms - first.ms < RATE_MS_MIN) return UNKNOWN_RATES;
  const jumps = recent.filter(({ committed }, at) => at > 0 && committed !== recent[at - 1]!.committed).length;
  const rates = ratesBetween(first, last);
  return hasMembers || jumps !== 1 ? rates : { ...rates, readPerSecond: 0, lagPerSecond: rates.writtenPerSecond };
}

function ratesBetween(first: LagSums, last: LagSums): LagRates {
  const seconds = (last.ms - first.ms) / 1_000;
  const skipped = (last.skipped ?? 0) - (first.skipped ?? 0);
  const [read, written] = [last.committed - first.committed - skipped, last.end - first.end];
  return {
    // Rewound offsets give no read rate.
    readPerSecond: read < 0 ? null : read / seconds,
    writtenPerSecond: written < 0 ? null : written / seconds,
    lagPerSecond: (last.lag - first.lag + skipped) / seconds,
  };
}

function valueOrNull(value: number | undefined): number | null {
  return value === undefined || value < 0 ? null : value;
}
