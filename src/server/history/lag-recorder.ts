import type { Clock, Logger, Timer } from '../../base/index.ts';
import type { LagLimits, TopicLag } from '../../coordinator/index.ts';
import type { LagSample } from '../../web/api/index.ts';

const INTERVAL_MS = 30_000;
/** One hour of samples. */
const SAMPLES = 120;
/** Values in a sample: lag, committed offsets and end offsets. */
const FIGURES = 3;
/** Limits memory to about 8 MB: 3 KB for each topic of a group, and 70 bytes for each partition with lag. */
const LIMITS: LagLimits = { topicsMax: 2_000, partitionsMax: 20_000, topicsPerGroupMax: 100 };

interface Series {
  /** Ring buffer of samples. Rounds up to `lastRound` in which the group was not measured are NaN. */
  readonly values: Float64Array;
  lastRound: number;
  standing: NonNullable<LagSample['standing']>;
}

interface Sources {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly measure: (limits: LagLimits) => Promise<ReadonlyMap<string, readonly TopicLag[]>>;
  readonly isDeleted: (group: string) => boolean;
}

/**
 * Records the last hour of lag of the groups that this node coordinates or has coordinated. Uses no memory without
 * groups.
 */
export class LagRecorder {
  readonly #sources: Sources;
  readonly #limits: LagLimits;
  /** By group, then by topic. */
  readonly #groups = new Map<string, Map<string, Series>>();
  /** Ring buffer with the end time of each round. */
  readonly #times: number[] = [];
  #round = -1;
  #timer: Timer | undefined;

  constructor(sources: Sources, limits = LIMITS) {
    this.#sources = sources;
    this.#limits = limits;
    this.#setTimer();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Returns the group's samples, ordered by topic and then by time. */
  read(group: string): LagSample[] {
    const samples: LagSample[] = [];
    for (const [topic, { values, lastRound, standing }] of this.#groups.get(group) ?? [])
      for (let round = Math.max(0, this.#round - SAMPLES + 1); round <= lastRound; round++) {
        const at = (round % SAMPLES) * FIGURES;
        const timeMs = this.#times[round % SAMPLES]!;
        if (!Number.isNaN(values[at]))
          samples.push({
            timeMs,
            topic,
            lag: values[at]!,
            committed: values[at + 1]!,
            end: values[at + 2]!,
            ...(round === lastRound ? { standing } : {}),
          });
      }
    return samples;
  }

  #setTimer(): void {
    const { clock, logger, measure } = this.#sources;
    this.#timer = clock.setTimer(INTERVAL_MS, () => {
      void measure(this.#limits)
        .then((lags) => this.#note(lags))
        .catch((error: unknown) => logger.debug({ err: error }, 'cannot record the lag of groups'))
        .finally(() => {
          if (this.#timer !== undefined) this.#setTimer();
        });
    });
  }

  #note(lags: ReadonlyMap<string, readonly TopicLag[]>): void {
    const round = ++this.#round;
    const nowMs = this.#sources.clock.wallMs();
    this.#times[round % SAMPLES] = nowMs;
    for (const [group, topics] of lags) {
      const known = this.#groups.getOrInsertComputed(group, () => new Map<string, Series>());
      for (const { topic, lag, committed, end, behind } of topics) {
        const series: Series = known.get(topic) ?? {
          values: new Float64Array(SAMPLES * FIGURES).fill(Number.NaN),
          lastRound: round,
          standing: [],
        };
        known.set(topic, series);
        for (let missed = series.lastRound + 1; missed < round; missed++)
          series.values[(missed % SAMPLES) * FIGURES] = Number.NaN;
        series.values.set([lag, committed, end], (round % SAMPLES) * FIGURES);
        series.lastRound = round;
        const before = new Map(series.standing.map((each) => [each.partition, each]));
        series.standing = behind.map(({ partition, offset }) => {
          const last = before.get(partition);
          return last?.offset === offset ? last : { partition, offset, sinceMs: nowMs };
        });
      }
    }
    this.#forget();
  }

  /** Drops deleted groups, series older than an hour and, above the limit, the least recently measured series. */
  #forget(): void {
    const stale: { readonly group: string; readonly topic: string; readonly lastRound: number }[] = [];
    let count = 0;
    for (const [group, topics] of this.#groups) {
      const isMeasured = [...topics.values()].some(({ lastRound }) => lastRound === this.#round);
      if (!isMeasured && this.#sources.isDeleted(group)) {
        this.#groups.delete(group);
        continue;
      }
      count += topics.size;
      for (const [topic, series] of topics) {
        if (series.lastRound === this.#round) continue;
        series.standing = [];
        stale.push({ group, topic, lastRound: series.lastRound });
      }
    }
    for (const { group, topic, lastRound } of stale.sort((a, b) => a.lastRound - b.lastRound)) {
      if (count-- <= this.#limits.topicsMax && this.#round - lastRound < SAMPLES) return;
      const topics = this.#groups.get(group)!;
      topics.delete(topic);
      if (topics.size === 0) this.#groups.delete(group);
    }
  }
}
