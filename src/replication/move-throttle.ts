import { type BackgroundScheduler, type Lane, Limiter } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { ReplicationMetrics } from './metrics.ts';

/**
 * Concurrent reads for a follower. Each is sent before it is counted, so their number limits the burst at the start of a
 * move. But on a busy node, one after the other reaches only a few MB a second.
 */
const READS_MIN = 2;
const READS_MAX = 8;
const READ_BYTES_PER_SECOND = 6 << 20;
/** Share of a second's bytes in one piece of a throttled copy. Leaders give up on followers that pause for long. */
const PIECE_SECONDS = 0.5;

/** The copy of a partition for a new replica. */
export interface ReplicaCopy {
  readonly topic: string;
  readonly partition: number;
  readonly leader: NodeId;
  readonly follower: NodeId;
}

/** One of Kafka's replication throttles. Copies with the same key share it. */
export interface Throttle {
  readonly key: string;
  readonly bytesPerSecond: number;
}

export interface MoveThrottleOptions {
  readonly background: BackgroundScheduler;
  readonly bytesPerSecondMax: () => number;
  /** A topic that is copied without a limit. */
  readonly exemptTopic: string | undefined;
  /** The throttles of a copy. If it has any, they replace `bytesPerSecondMax`. */
  readonly throttlesOf: (copy: ReplicaCopy) => readonly Throttle[];
  readonly metrics: ReplicationMetrics;
}

/**
 * Limits the rate at which this node copies logs for new replicas: the entries that it reads from disk as a leader, and
 * the snapshots that it fetches. Voters that catch up are not limited, since acknowledgements may wait for them.
 */
export class MoveThrottle {
  readonly #options: MoveThrottleOptions;
  /**
   * Reads queue separately for each follower, and for throttled moves. So a repair does not wait behind a slow move,
   * and no read waits for the budget of another follower.
   */
  readonly #reads = { throttled: new Map<NodeId, Limiter>(), others: new Map<NodeId, Limiter>() };
  readonly #sending: Lane;
  readonly #fetching: Lane;
  readonly #throttles = new Map<string, { readonly lane: Lane; bytesPerSecond: number }>();

  constructor(options: MoveThrottleOptions) {
    this.#options = options;
    this.#sending = options.background.lane('move', options);
    this.#fetching = options.background.lane('move', options);
  }

  appliesTo(topic: string): boolean {
    return topic !== this.#options.exemptTopic;
  }

  /** The largest piece that a copy should transfer at once; infinite unless the copy is throttled. */
  pieceBytesMax(copy: ReplicaCopy): number {
    const rates = this.#options.throttlesOf(copy).map(({ bytesPerSecond }) => bytesPerSecond);
    return Math.ceil(Math.min(...rates) * PIECE_SECONDS);
  }

  isThrottled(copy: ReplicaCopy): boolean {
    return this.#options.throttlesOf(copy).length > 0;
  }

  /** Runs `send` when the limit allows it. `send` returns the bytes that count. */
  send(copy: ReplicaCopy, send: () => Promise<number>): Promise<void> {
    const byFollower = this.#reads[this.isThrottled(copy) ? 'throttled' : 'others'];
    const reads = byFollower.get(copy.follower) ?? new Limiter(this.#readsAtOnce(copy));
    byFollower.set(copy.follower, reads);
    return reads.run(async () => this.#take(copy, await send(), this.#sending));
  }

  /** Resolves when the limit allows the request of another piece of a snapshot. */
  fetch(copy: ReplicaCopy, sizeBytes: number): Promise<void> {
    return this.#take(copy, sizeBytes, this.#fetching);
  }

  #readsAtOnce(copy: ReplicaCopy): number {
    const wanted = this.isThrottled(copy) ? 0 : this.#options.bytesPerSecondMax() / READ_BYTES_PER_SECOND;
    return Math.max(READS_MIN, Math.min(READS_MAX, Math.floor(wanted)));
  }

  async #take(copy: ReplicaCopy, sizeBytes: number, unthrottled: Lane): Promise<void> {
    this.#options.metrics.moveBytes += sizeBytes;
    const lanes = this.#options.throttlesOf(copy).map((throttle) => this.#laneOf(throttle));
    await Promise.all((lanes.length > 0 ? lanes : [unthrottled]).map((lane) => lane.take(sizeBytes)));
  }

  #laneOf({ key, bytesPerSecond }: Throttle): Lane {
    const bytesPerSecondMax = (): number => this.#throttles.get(key)!.bytesPerSecond;
    const lane = this.#throttles.get(key)?.lane ?? this.#options.background.lane('move', { bytesPerSecondMax });
    this.#throttles.set(key, { lane, bytesPerSecond });
    return lane;
  }
}
