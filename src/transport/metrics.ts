import { HistogramCounts, LATENCY_BOUNDS_SECONDS } from '../base/index.ts';
import { MessageType, type NodeId } from '../raft/index.ts';

/** Kinds of traffic between nodes, as they appear in metrics. */
export type RpcType = 'append_entries' | 'vote' | 'heartbeat' | 'snapshot' | 'call' | 'other';
/**
 * `rejected`: the peer responded and rejected the request. `dropped`: not sent, because there was no connection or the
 * queue was full.
 */
export type RpcStatus = 'success' | 'rejected' | 'timeout' | 'error' | 'dropped';

const SIZE_BOUNDS_BYTES: readonly number[] = [64, 256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304];

/** Counters for one kind of traffic; they only increase. */
export interface RpcCounters {
  /** Messages queued on a connection. */
  sent: number;
  received: number;
  /** By result: responses of the peer, and messages dropped here. */
  readonly outcomes: Map<RpcStatus, number>;
  /** Time from sending to the response, in seconds, by result. Only a sample of the Raft messages is measured. */
  readonly durationSeconds: Map<RpcStatus, HistogramCounts>;
  /** Encoded sizes of the messages sent. */
  readonly sizeBytes: HistogramCounts;
}

/** Counters of a node's transport. All of them only increase, except `queueBytes`, which is a current value. */
export class TransportMetrics {
  readonly rpcs: ReadonlyMap<RpcType, RpcCounters>;
  /** Errors by peer (-1: unknown) and type: `refused`, `reset`, `timeout`, `handshake`, `protocol`, `corrupt`… */
  readonly errors = new Map<NodeId, Map<string, number>>();
  bytesSent = 0;
  bytesReceived = 0;
  writes = 0;
  /** Without responses, which `append_entries` includes. */
  appendsSent = 0;
  connectionsOpened = 0;
  connectionsAccepted = 0;
  unidentifiedRefused = 0;
  queueBytes = 0;

  constructor() {
    const types: readonly RpcType[] = ['append_entries', 'vote', 'heartbeat', 'snapshot', 'call', 'other'];
    this.rpcs = new Map(types.map((type) => [type, newCounters()]));
  }

  counters(type: RpcType): RpcCounters {
    return this.rpcs.get(type)!;
  }

  outcome(type: RpcType, status: RpcStatus, seconds?: number): void {
    const { outcomes, durationSeconds } = this.counters(type);
    outcomes.set(status, (outcomes.get(status) ?? 0) + 1);
    if (seconds === undefined) return;
    let histogram = durationSeconds.get(status);
    if (histogram === undefined) {
      histogram = new HistogramCounts(LATENCY_BOUNDS_SECONDS);
      durationSeconds.set(status, histogram);
    }
    histogram.observe(seconds);
  }

  /** Begins to count for a peer. A counter that exists before the first error lets `rate()` see that error. */
  addPeer(peer: NodeId): void {
    if (!this.errors.has(peer)) this.errors.set(peer, new Map([['refused', 0]]));
  }

  error(peer: NodeId, type: string): void {
    this.addPeer(peer);
    const ofPeer = this.errors.get(peer)!;
    ofPeer.set(type, (ofPeer.get(type) ?? 0) + 1);
  }
}

function newCounters(): RpcCounters {
  return {
    sent: 0,
    received: 0,
    outcomes: new Map(),
    durationSeconds: new Map(),
    sizeBytes: new HistogramCounts(SIZE_BOUNDS_BYTES),
  };
}

/** The kind of traffic of each Raft message type; a response has the kind of its request. */
export const rpcTypeOf: readonly RpcType[] = (() => {
  const types: RpcType[] = new Array(Math.max(...Object.values(MessageType)) + 1).fill('other');
  types[MessageType.Append] = 'append_entries';
  types[MessageType.AppendResponse] = 'append_entries';
  types[MessageType.Cached] = 'append_entries';
  for (const type of [
    MessageType.Vote,
    MessageType.VoteResponse,
    MessageType.PreVote,
    MessageType.PreVoteResponse,
    MessageType.TimeoutNow,
  ]) {
    types[type] = 'vote';
  }
  types[MessageType.Heartbeat] = 'heartbeat';
  types[MessageType.HeartbeatResponse] = 'heartbeat';
  types[MessageType.Snapshot] = 'snapshot';
  return types;
})();
