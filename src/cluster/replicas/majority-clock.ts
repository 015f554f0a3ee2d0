import type { Clock } from '../../base/index.ts';
import type { TimestampMs } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';

/**
 * Keeps one wrong clock from deleting anything: data is stamped no earlier, and expires by no later time, than a majority
 * of the voters has reached. The others' clocks are continued with the monotonic one.
 */
export class MajorityClock {
  /** For components that stamp what expires: the node's clock, with the majority's time if that is later. */
  readonly forStamps: Clock;
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  /** Each node's wall clock less this node's monotonic one. The time that its answer took makes it too low, which is safe. */
  readonly #offsetsMs = new Map<NodeId, number>();
  /** The offset that a majority of the voters has reached without this node. */
  #floorMs = Number.NEGATIVE_INFINITY;

  constructor(nodeId: NodeId, clock: Clock) {
    this.#nodeId = nodeId;
    this.#clock = clock;
    this.forStamps = {
      wallMs: () => Math.max(clock.wallMs(), Math.floor(clock.monotonicMs() + this.#floorMs)),
      monotonicMs: () => clock.monotonicMs(),
      cpuMs: () => clock.cpuMs?.() ?? 0,
      setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
    };
  }

  /** Takes an answer that has just arrived. Release 0.5 and earlier do not tell their time, and count as agreeing. */
  note(node: NodeId, wallMs = Number.POSITIVE_INFINITY): void {
    this.#offsetsMs.set(node, wallMs - this.#clock.monotonicMs());
  }

  /** The clock of a node that does not answer may have been corrected since. */
  forget(node: NodeId): void {
    this.#offsetsMs.delete(node);
  }

  /**
   * Sets the time of `forStamps` after a round of answers. Too few answers can only lower it, so that it outlasts the
   * restart of a peer, but not the correction of its clock.
   */
  adjustStamps(voters: readonly NodeId[]): void {
    const others = voters.filter((node) => node !== this.#nodeId);
    const offsets = others.map((node) => this.#offsetsMs.get(node) ?? this.#floorMs).filter(Number.isFinite);
    this.#floorMs = offsets.sort((a, b) => b - a)[Math.floor(voters.length / 2)] ?? Number.NEGATIVE_INFINITY;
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
