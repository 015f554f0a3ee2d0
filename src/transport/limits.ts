import { DEFAULT_LIMITS } from '../base/index.ts';

/** Limits and timeouts of a transport. Sizes in bytes are for one peer, queue sizes for one connection. */
export interface TransportLimits {
  /**
   * Must exceed the largest client request, whose records are sent in one frame. See TransportOptions.requestBytesMax.
   */
  readonly frameBytesMax: number;
  readonly controlQueueBytesMax: number;
  readonly dataQueueBytesMax: number;
  readonly callQueueBytesMax: number;
  /** Largest write of one connection to the network. */
  readonly writeBytesMax: number;
  /** Calls that are sent and not answered. Further ones wait, within the next two limits. */
  readonly callsMax: number;
  readonly waitingCallsMax: number;
  readonly waitingCallBytesMax: number;
  readonly callBytesMax: number;
  /** Total payload of the calls from one peer that are being executed. */
  readonly servedBytesMax: number;
  readonly pingIntervalMs: number;
  readonly silentAfterMs: number;
  /** A connection that receives nothing for this long is closed and opened again, since the peer may have moved. */
  readonly abandonAfterMs: number;
  readonly connectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  readonly backoffMsMin: number;
  readonly backoffMsMax: number;
  /** Incoming connections that have not identified themselves. */
  readonly unidentifiedMax: number;
  readonly unidentifiedPerAddressMax: number;
}

const MIB = 1024 * 1024;

export const defaultLimits: TransportLimits = {
  frameBytesMax: 128 * MIB,
  controlQueueBytesMax: 4 * MIB,
  dataQueueBytesMax: 32 * MIB,
  callQueueBytesMax: 64 * MIB,
  writeBytesMax: MIB,
  callsMax: DEFAULT_LIMITS.peerCallsMax,
  waitingCallsMax: 10_000,
  waitingCallBytesMax: 64 * MIB,
  callBytesMax: 16 * MIB,
  servedBytesMax: 64 * MIB,
  pingIntervalMs: 200,
  silentAfterMs: 600,
  abandonAfterMs: 3_000,
  connectTimeoutMs: 2_000,
  handshakeTimeoutMs: 2_000,
  backoffMsMin: 20,
  backoffMsMax: 1_000,
  unidentifiedMax: 256,
  unidentifiedPerAddressMax: 64,
};
