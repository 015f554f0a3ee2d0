import { type Clock, withTurnBudget } from '../../base/index.ts';
import type { TimestampMs } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';

/**
 * Keeps one wrong clock from deleting anything. Data expires only by a time that a majority of the voters has reached,
 * and is never stamped earlier than that time. Between their answers, the clocks of the other voters are advanced with
 * this node's monotonic clock.
 *
 * Example: two of three voters say 12:00. If this node says 18:00, its records still expire as of 12:00. If it says
 * 06:00, it stamps a tombstone with 12:00, so that the other nodes do not remove it six hours early.
 */
export class MajorityClock {
  /** For components that stamp what expires: the node's clock, with the majority's time if that is later. */
  readonly forStamps: Clock;
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  /** Each node's wall clock minus this node's monotonic clock. A slow answer makes the value too low, which is safe. */
  readonly #offsetsMs = new Map<NodeId, number>();
  /** The offset that a majority of the voters has reached without this node. */
  #floorMs = Number.NEGATIVE_INFINITY;

  constructor(nodeId: NodeId, clock: Clock) {
    this.#nodeId = nodeId;
    this.#clock = clock;
    const wallMs = (): number => Math.max(clock.wallMs(), Math.floor(clock.monotonicMs() + this.#floorMs));
    this.forStamps = { ...withTurnBudget(clock), wallMs };
  }

  /** Takes an answer that has just arrived. */
  note(node: NodeId, wallMs: TimestampMs): void {
    this.#offsetsMs.set(node, wallMs - this.#clock.monotonicMs());
  }

  /** The clock of a node that does not answer may have been corrected since. */
  forget(node: NodeId): void {
    this.#offsetsMs.delete(node);
  }

  /**
   * Sets the time of `forStamps` after a round of answers. A voter that has not answered counts with the previous
   * result. So that time survives the restart of a peer, but falls when a peer answers with a corrected clock.
   */
  adjustStamps(voters: readonly NodeId[]): void {
    const others = voters.filter((node) => node !== this.#nodeId);
    const offsets = others.map((node) => this.#offsetsMs.get(node) ?? this.#floorMs).filter(Number.isFinite);
    this.#floorMs = offsets.sort((a, b) => b - a)[Math.floor(voters.length / 2)] ?? Number.NEGATIVE_INFINITY;
  }

  /** How far this node's clock is ahead of those of `nodes`, for each that has told its time. */
  leadsMs(nodes: readonly NodeId[]): readonly (readonly [NodeId, number])[] {
    const ownMs = this.#clock.wallMs() - this.#clock.monotonicMs();
    const leads = nodes.map((node) => [node, ownMs - (this.#offsetsMs.get(node) ?? Number.NaN)] as const);
    return leads.filter(([node, ms]) => node !== this.#nodeId && Number.isFinite(ms));
  }

  /** The time by which data expires; 0 without the answers of a majority. */
  nowMs(voters: readonly NodeId[]): TimestampMs {
    const ownMs = this.#clock.wallMs();
    const monotonicMs = this.#clock.monotonicMs();
    const timeOf = (node: NodeId): TimestampMs =>
      node === this.#nodeId
        ? ownMs
        : Math.min(ownMs, Math.ceil(monotonicMs + (this.#offsetsMs.get(node) ?? -monotonicMs)));
    return voters.map(timeOf).sort((a, b) => b - a)[Math.floor(voters.length / 2)] ?? 0;
  }
}
