import type { FlushQueue, Uuid } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';
import { Grants } from './grants.ts';
import { type ConnectionClass, encodeHello } from './handshake.ts';
import type { TransportLimits } from './limits.ts';
import type { Deliver } from './message-reader.ts';
import type { TransportMetrics } from './metrics.ts';
import type { OutboxShared } from './outbox.ts';
import type { NodeCondition } from './ping.ts';
import type { CallHandler, TransportOptions } from './types.ts';
import { WireError } from './wire.ts';

/** The same warning about the same peer is logged at most once in this time. */
const WARN_AGAIN_MS = 60_000;
/** Number of warnings remembered, so that unknown clients cannot exhaust memory. */
const WARNINGS_MAX = 256;

/** State shared by all connections of a transport. */
export class TransportContext implements OutboxShared {
  readonly options: TransportOptions;
  readonly limits: TransportLimits;
  readonly metrics: TransportMetrics;
  readonly pool: FrameMemory;
  readonly flushQueue: FlushQueue;
  readonly writeBytesMax: number;
  /** Random id of this process, by which peers recognize a restart. */
  readonly life: Uuid;
  readonly handlers = new Map<string, CallHandler>();
  readonly deliver: Deliver;
  readonly grants = new Grants();
  /** See Budgets.onChange. */
  onBudget: (peer: NodeId) => void = () => {};
  /** See Transport.announce. */
  condition: (() => NodeCondition) | undefined;
  /** Called for each ping on a peer's control connection. */
  onCondition: (peer: NodeId, condition: NodeCondition | undefined) => void = () => {};
  #sequence = 0;
  readonly #warnings = new Map<string, number>();

  constructor(parts: {
    readonly options: TransportOptions;
    readonly limits: TransportLimits;
    readonly metrics: TransportMetrics;
    readonly pool: FrameMemory;
    readonly flushQueue: FlushQueue;
    readonly life: Uuid;
    readonly deliver: Deliver;
  }) {
    this.options = parts.options;
    this.limits = parts.limits;
    this.metrics = parts.metrics;
    this.pool = parts.pool;
    this.flushQueue = parts.flushQueue;
    this.writeBytesMax = parts.limits.writeBytesMax;
    this.life = parts.life;
    this.deliver = parts.deliver;
  }

  nowMs(): number {
    return this.options.clock.monotonicMs();
  }

  hello(to: NodeId, ofClass: ConnectionClass): Buffer {
    const { address } = this.options;
    const identity = this.options.identity();
    return encodeHello({
      to,
      class: ofClass,
      life: this.life,
      sequence: ++this.#sequence,
      identity,
      address,
      usesGrants: true,
      joinsAppends: true,
    });
  }

  /**
   * Runs code that parses a peer's bytes and returns the {@link WireError} it throws, if any. Other errors are
   * rethrown.
   */
  problemOf(look: () => void): WireError | undefined {
    try {
      look();
      return undefined;
    } catch (error) {
      if (error instanceof WireError) return error;
      throw error;
    }
  }

  /**
   * Logs a warning unless the same one was logged recently. `peer`: a node id, or the address of an unidentified
   * client.
   */
  warn(peer: NodeId | string, message: string): void {
    const key = `${peer} ${message}`;
    const now = this.nowMs();
    const lastMs = this.#warnings.get(key);
    if (lastMs !== undefined && now - lastMs < WARN_AGAIN_MS) return;
    this.#warnings.delete(key);
    if (this.#warnings.size >= WARNINGS_MAX) {
      const [oldest] = this.#warnings.keys();
      this.#warnings.delete(oldest!);
    }
    this.#warnings.set(key, now);
    const fields =
      typeof peer === 'number' ? { nodeId: this.options.nodeId, peer } : { nodeId: this.options.nodeId, address: peer };
    this.options.logger.warn(fields, message);
  }
}
