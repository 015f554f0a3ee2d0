import type { Clock } from '../../base/index.ts';
import type { DiskSpace } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';

const METHOD = 'replication.disk-full';
const ANNOUNCE_MS_MIN = 500;
/** An announcement is repeated every second and expires by itself, so nothing is left by a lost call or a restart. */
const VALID_MS = 2_500;
const NOTHING = Buffer.alloc(0);

export interface DiskPressureOptions {
  readonly nodeId: NodeId;
  readonly space: DiskSpace;
  readonly clock: Clock;
  readonly transport: Transport | undefined;
  /** The nodes that share a partition with this one. */
  readonly peers: () => Iterable<NodeId>;
  readonly isGone: (peer: NodeId) => boolean;
  /** Whether a topic may use the reserve. */
  readonly isInternal: (topic: string) => boolean;
}

/** Knows which nodes have reached the reserve of their disk, and tells the others when this one has. */
export class DiskPressure {
  readonly #options: DiskPressureOptions;
  readonly #fullUntilMs = new Map<NodeId, number>();
  #announcedMs = Number.NEGATIVE_INFINITY;

  constructor(options: DiskPressureOptions) {
    this.#options = options;
    options.space.onMeasured(() => this.#announce());
    options.transport?.serve(METHOD, (from) => {
      this.#fullUntilMs.set(from, options.clock.monotonicMs() + VALID_MS);
      return NOTHING;
    });
  }

  isAtReserve(node: NodeId): boolean {
    return node === this.#options.nodeId ? this.#options.space.isAtReserve : this.#isPeerFull(node);
  }

  get isAnyFull(): boolean {
    return this.#options.space.isAtReserve || this.isAnyPeerFull;
  }

  get isAnyPeerFull(): boolean {
    return this.#fullUntilMs.size > 0 && [...this.#fullUntilMs.keys()].some((peer) => this.#isPeerFull(peer));
  }

  /** Whether the node has no room for records of the topic. */
  isFull(node: NodeId, topic: string): boolean {
    return this.isAtReserve(node) && !this.#options.isInternal(topic);
  }

  isFullHere(topic: string): boolean {
    return this.isFull(this.#options.nodeId, topic);
  }

  /** The nodes whose disks keep this leader from accepting records that `needed` voters must store; mostly none. */
  obstacles(topic: string, voters: readonly NodeId[], needed: number): readonly NodeId[] | undefined {
    if (this.isFullHere(topic)) return [this.#options.nodeId];
    if (this.#fullUntilMs.size === 0) return undefined;
    const full = voters.filter((node) => this.isFull(node, topic));
    return full.length > 0 && this.#countWithRoom(topic, voters) < needed ? full : undefined;
  }

  /**
   * Whether this follower must not store `bytes` of records, which take room in the write-ahead log and in a segment.
   * If its group needs it for a majority, it has more room for those that are not committed, because markers and
   * membership changes follow them. That room ends too: the leader may have accepted any amount before it was told.
   */
  refusesAsFollower(topic: string, voters: readonly NodeId[], areCommitted: boolean, bytes: number): boolean {
    const { space } = this.#options;
    if (!this.isFullHere(topic)) return false;
    this.#announce();
    const isNeeded = !areCommitted && 2 * this.#countWithRoom(topic, voters) <= voters.length;
    return !(isNeeded ? space.hasLastRoomFor(2 * bytes) : space.hasRoomFor(2 * bytes));
  }

  /** Whether a snapshot of this size fits beside the log that it replaces. */
  hasRoomFor(topic: string, bytes: number): boolean {
    return this.#options.isInternal(topic) || this.#options.space.hasRoomFor(bytes);
  }

  #isPeerFull(peer: NodeId): boolean {
    if (this.#options.clock.monotonicMs() < (this.#fullUntilMs.get(peer) ?? Number.NEGATIVE_INFINITY)) return true;
    this.#fullUntilMs.delete(peer);
    return false;
  }

  #countWithRoom(topic: string, voters: readonly NodeId[]): number {
    const { nodeId, isGone } = this.#options;
    return voters.filter((node) => !this.isFull(node, topic) && (node === nodeId || !isGone(node))).length;
  }

  #announce(): void {
    const { nodeId, space, clock, transport, peers } = this.#options;
    const nowMs = clock.monotonicMs();
    // A quota does not show in the free space.
    const lacksRoom = space.isAtReserve || space.isFull;
    if (transport === undefined || !lacksRoom || nowMs - this.#announcedMs < ANNOUNCE_MS_MIN) return;
    this.#announcedMs = nowMs;
    for (const peer of peers()) {
      if (peer !== nodeId) transport.call(peer, METHOD, NOTHING, { timeoutMs: ANNOUNCE_MS_MIN }).catch(() => {});
    }
  }
}
