import { type PartitionLag, partitionKey } from '../client/index.ts';

const HOUR_MS = 3_600_000;
/** Distance of the samples that are kept. */
const SPACING_MS = 10_000;
/** Numbers in memory, for all groups together: 12 MB. At the limit, the group that nobody has looked at for longest is forgotten. */
const NUMBERS_MAX = 1_500_000;
/** Partitions of a group whose lag is kept one by one; of others only the sum is. */
const PARTITIONS_MAX = 500;
/** Rates are taken over this long, because consumers commit every few seconds only. */
const RATE_MS = 60_000;
const RATE_MS_MIN = 8_000;
/** After this long without a sample, the history has a gap that those of the nodes can fill. */
const GAP_MS = 60_000;

/** What a node has recorded of a group and one of its topics: sums over the partitions. */
export interface RecordedLag {
  readonly timeMs: number;
  readonly topic: string;
  readonly lag: number;
  readonly committed: number;
  readonly end: number;
  /** In the newest sample: the partitions with lag, and since when they have been at their offsets. */
  readonly standing?: readonly { readonly partition: number; readonly offset: number; readonly sinceMs: number }[];
}

export interface WatchedPartition extends PartitionLag {
  /**
   * Of a share group: its start offset plus the records that it has finished beyond that. Lag and end offset come from different requests,
   * so only bounds are known.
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
}

interface Sample extends LagSums {
  /** Lag by partition, at the places of `partitions`; -1 where it was not known. */
  readonly lags: Float64Array;
}

interface History {
  readonly places: Map<string, number>;
  samples: Sample[];
  lookedMs: number;
  /** Since when the group has not moved in each partition, as far as it was watched. */
  readonly still: Map<string, Bounds & { readonly committed: number | null; readonly sinceMs: number }>;
  /** When each partition was last seen without lag. */
  readonly caughtUp: Map<string, number>;
}

export interface LagRates {
  /** Records per second that the group has finished, and that producers have added; null before there are two samples. */
  readonly readPerSecond: number | null;
  readonly writtenPerSecond: number | null;
  /** Growth of the lag. */
  readonly lagPerSecond: number | null;
}

export const UNKNOWN_RATES: LagRates = { readPerSecond: null, writtenPerSecond: null, lagPerSecond: null };

/** The last hour of the lag of groups that somebody has looked at. */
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
   * Fills the time since the last sample with what the nodes have recorded; to be followed by `note`. Only the topics of `partitions`
   * count, which are those that the user may see.
   */
  fillGap(
    group: string,
    nowMs: number,
    partitions: readonly WatchedPartition[],
    recorded: readonly RecordedLag[],
  ): void {
    // Another request may have filled it meanwhile.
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

  /** Notes a sample. `isLook`: a person is looking, so that the group stays longer. */
  note(group: string, ms: number, partitions: readonly WatchedPartition[], isLook: boolean): void {
    const history = this.#historyOf(group, ms);
    if (isLook) history.lookedMs = ms;
    const last = history.samples.at(-1);
    if (last !== undefined && ms <= last.ms) return;
    watchOffsets(history, ms, partitions);
    const [beforeLast, sample] = [history.samples.at(-2), sampleOf(history, ms, partitions)];
    // The newest sample moves until it is far enough from the one before it.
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

  /** Groups that somebody has looked at in the last hour, the latest first. */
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

  /** Since when, at least, the group has finished nothing in a partition. */
  stillSince(group: string, partition: PartitionLag): number | undefined {
    return this.#groups.get(group)?.still.get(partitionKey(partition))?.sinceMs;
  }

  /** When the partition was last seen without lag; 0 if never. */
  caughtUpAt(group: string, partition: PartitionLag): number {
    return this.#groups.get(group)?.caughtUp.get(partitionKey(partition)) ?? 0;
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

function sampleOf({ places, still }: History, ms: number, partitions: readonly PartitionLag[]): Sample {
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
  return { ms, lag, committed, end, lags };
}

/** Before the first commit nothing has been read, so reading begins at the start of the log. */
function positionOf({ progress, committed, logStartOffset, endOffset }: WatchedPartition): Bounds {
  const offset = committed ?? logStartOffset ?? endOffset ?? 0;
  return progress ?? { min: offset, max: offset };
}

function overlap(a: Bounds, b: Bounds): boolean {
  return a.min <= b.max && b.min <= a.max;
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
 * The rates of the last minute. Without members, a single jump of the offsets is a reset, not reading; consumers that
 * assign partitions themselves are no members either, but commit again and again.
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
  const [read, written] = [last.committed - first.committed, last.end - first.end];
  return {
    // Offsets that were set back are no reading.
    readPerSecond: read < 0 ? null : read / seconds,
    writtenPerSecond: written < 0 ? null : written / seconds,
    lagPerSecond: (last.lag - first.lag) / seconds,
  };
}

function valueOrNull(value: number | undefined): number | null {
  return value === undefined || value < 0 ? null : value;
}
