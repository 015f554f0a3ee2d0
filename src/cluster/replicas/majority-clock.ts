import type { Clock } from '../../base/index.ts';
import type { TimestampMs } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';

/**
 * The time by which data expires: this node's wall clock, but no later than that of a majority of the voters. One clock
 * that is ahead thus deletes nothing. The others' clocks are continued with the monotonic one.
 */
export class MajorityClock {
  readonly #nodeId: NodeId;
  readonly #clock: Clock;
  /** Each node's wall clock less this node's monotonic one. The time that its answer took makes it too low, which is safe. */
  readonly #offsetsMs = new Map<NodeId, number>();

  constructor(nodeId: NodeId, clock: Clock) {
    this.#nodeId = nodeId;
    this.#clock = clock;
  }

  /** Takes an answer that has just arrived. Release 0.5 and earlier do not tell their time, and count as agreeing. */
  note(node: NodeId, wallMs = Number.POSITIVE_INFINITY): void {
    this.#offsetsMs.set(node, wallMs - this.#clock.monotonicMs());
  }

  /** The clock of a node that does not answer may have been corrected since. */
  forget(node: NodeId): void {
    this.#offsetsMs.delete(node);
  }

  /** 0 without the answers of a majority. */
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
