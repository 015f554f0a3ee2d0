import type { Clock } from '../../base/index.ts';
import type { RequestMetrics } from '../../broker/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import type { HistoryMetric, NodeHistory } from '../../web/api/index.ts';
import { PartitionRounds } from './partition-round.ts';
import { RequestTotals } from './request-totals.ts';

const INTERVAL_MS = 10_000;
/** One hour of samples. */
const SAMPLES = 360;

/** The order of the values of a sample. */
const METRICS: readonly HistoryMetric[] = [
  'recordsIn',
  'bytesIn',
  'bytesOut',
  'requests',
  'errors',
  'produceMs',
  'connections',
  'partitionsLed',
  'underReplicated',
  'leaderless',
  'cpu',
  'memoryBytes',
  'diskBytes',
  'loopBusy',
  'loopDelayMs',
];

interface Sources {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly broker: Pick<RequestMetrics, 'apis' | 'connectionsOpen'>;
  readonly partitions: Pick<ReplicaManager, 'all'>;
}

/**
 * The last hour of a node's most important figures, so that the console has charts without Prometheus. Takes 22 KB, and
 * a fraction of a millisecond every ten seconds.
 */
export class HistoryRecorder {
  readonly #sources: Sources;
  readonly #requests: RequestTotals;
  readonly #partitions: PartitionRounds;
  /** Ring buffer of samples. NaN means no value. */
  readonly #values = new Float32Array(SAMPLES * METRICS.length).fill(Number.NaN);
  #count = 0;
  #lastMs: number;
  #lastWallMs: number;
  #timer: { cancel(): void };
  /** Totals at the last sample. */
  #before = { requests: 0, errors: 0, bytesIn: 0, bytesOut: 0, cpuMicros: 0 };
  #loop = performance.eventLoopUtilization();
  #records = { total: 0, leadership: -1, atMs: 0, perSecond: Number.NaN };

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#requests = new RequestTotals(sources.broker);
    this.#partitions = new PartitionRounds(sources.partitions);
    this.#lastMs = sources.clock.monotonicMs();
    this.#lastWallMs = sources.clock.wallMs();
    this.#noteTotals();
    if (this.#partitions.step()) this.#noteRecords(this.#lastMs);
    this.#timer = this.#setTimer();
  }

  stop(): void {
    this.#timer.cancel();
  }

  read(): NodeHistory {
    const length = Math.min(this.#count, SAMPLES);
    const first = this.#count - length;
    const metrics = METRICS.map((name, place) => [
      name,
      Array.from({ length }, (_, at) => shown(this.#values[((first + at) % SAMPLES) * METRICS.length + place]!)),
    ]);
    const { nodeId } = this.#sources;
    return { nodeId, intervalMs: INTERVAL_MS, endMs: this.#lastWallMs, metrics: Object.fromEntries(metrics) };
  }

  #setTimer(): { cancel(): void } {
    const { clock } = this.#sources;
    const dueMs = clock.monotonicMs() + INTERVAL_MS;
    return clock.setTimer(INTERVAL_MS, () => {
      this.#sample(clock.monotonicMs() - dueMs);
      this.#timer = this.#setTimer();
    });
  }

  #sample(lateMs: number): void {
    const { clock, broker } = this.#sources;
    const nowMs = clock.monotonicMs();
    const seconds = (nowMs - this.#lastMs) / 1_000;
    // A machine that slept leaves a gap.
    const missed = Math.min(SAMPLES, Math.round((seconds * 1_000) / INTERVAL_MS) - 1);
    for (let at = 0; at < missed; at++) this.#startSample();
    this.#lastMs = nowMs;
    this.#lastWallMs = clock.wallMs();

    const { requests, errors, bytesIn, bytesOut, cpuMicros } = this.#before;
    this.#noteTotals();
    if (this.#partitions.step()) this.#noteRecords(nowMs);
    const loop = performance.eventLoopUtilization();
    const { led, underReplicated, leaderless, diskBytes } = this.#partitions.latest;
    const now = this.#before;
    const values = this.#values;
    let at = this.#startSample();
    values[at++] = this.#records.perSecond;
    values[at++] = (now.bytesIn - bytesIn) / seconds;
    values[at++] = (now.bytesOut - bytesOut) / seconds;
    values[at++] = (now.requests - requests) / seconds;
    values[at++] = (now.errors - errors) / seconds;
    values[at++] = this.#requests.produceQuantileMs(0.99);
    values[at++] = broker.connectionsOpen;
    values[at++] = led;
    values[at++] = underReplicated;
    values[at++] = leaderless;
    values[at++] = (now.cpuMicros - cpuMicros) / 1e6 / seconds;
    values[at++] = process.memoryUsage.rss();
    values[at++] = diskBytes;
    values[at++] = (loop.active - this.#loop.active) / (seconds * 1_000);
    values[at++] = Math.max(0, lateMs);
    this.#loop = loop;
  }

  /** Starts a new sample, and returns the index of its first value. */
  #startSample(): number {
    const at = (this.#count++ % SAMPLES) * METRICS.length;
    this.#values.fill(Number.NaN, at, at + METRICS.length);
    return at;
  }

  #noteTotals(): void {
    this.#requests.update();
    const { requests, errors, bytesIn, bytesOut } = this.#requests;
    const { user, system } = process.cpuUsage();
    this.#before = { requests, errors, bytesIn, bytesOut, cpuMicros: user + system };
  }

  /** Updates the record rate. The rate is NaN while leaders change or topics are created. */
  #noteRecords(nowMs: number): void {
    const { records: total, leadership } = this.#partitions.latest;
    const before = this.#records;
    const isComparable = leadership === before.leadership && nowMs > before.atMs;
    const perSecond = isComparable ? Math.max(0, total - before.total) / ((nowMs - before.atMs) / 1_000) : Number.NaN;
    this.#records = { total, leadership, atMs: nowMs, perSecond };
  }
}

/** Rounds to four significant digits, which are enough for a chart. */
function shown(value: number): number | null {
  return Number.isNaN(value) ? null : Number(value.toPrecision(4));
}
