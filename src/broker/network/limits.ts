import type { Logger } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { readAddressLimits } from './address-limits.ts';

/** Limits of a node and of its connections, in bytes and milliseconds. */
export interface ConnectionLimits {
  /** A request that announces more is rejected before anything is allocated (socket.request.max.bytes). */
  requestBytesMax: number;
  /** Request size limit for clients that have yet to authenticate (sasl.server.max.receive.size). */
  loginBytesMax: number;
  /** Connections of the node (max.connections). */
  connectionsMax: number;
  /** New connections per second (max.connection.creation.rate). Above it, they wait. */
  connectionRateMax: number;
  /** The limits of listeners that have their own settings, by listener name. */
  listeners: ReadonlyMap<string, { readonly connectionsMax: number; readonly connectionRateMax: number }>;
  /** Maximum number of connections that have yet to authenticate (connection.login.max). */
  pendingLoginsMax: number;
  /** Time limit for authentication, including the handshake (connection.login.timeout.ms). */
  loginMsMax: number;
  /** Connections of one address (max.connections.per.ip), and its exceptions (max.connections.per.ip.overrides). */
  connectionsPerAddressMax: number;
  connectionsPerAddressOverrides: ReadonlyMap<string, number>;
  /** A connection that is idle for longer is closed (connections.max.idle.ms); negative: never. */
  idleMsMax: number;
  /**
   * Memory of all requests that are being received or processed (queued.max.request.bytes). At the limit, sockets are
   * not read.
   */
  requestMemoryBytesMax: number;
  /**
   * Maximum in-flight requests per connection (connection.inflight.requests.max). At the limit, the connection is not
   * read.
   */
  connectionRequestsMax: number;
  /**
   * Maximum in-flight request bytes per connection (connection.inflight.bytes.max). A single larger request is still
   * received.
   */
  connectionRequestBytesMax: number;
  /** Responses of one connection that its client has not read. Above the limit, its requests are not processed. */
  connectionOutgoingBytesMax: number;
}

const INT_MAX = 2_147_483_647;
/** Limits what a client may leave unread, not the size of a response: one response may exceed it. */
const CONNECTION_OUTGOING_BYTES_MAX = 1024 * 1024;

/** Reads the present limits from the configuration. `listeners`: the names of all. */
export function readLimits(config: LiveConfig, logger: Logger, listeners: readonly string[]): ConnectionLimits {
  const onUnknown = (host: string): void =>
    logger.warn({}, `max.connections.per.ip.overrides has no effect for ${host}: no address was found for that name`);
  const requestBytesMax = config.number('socket.request.max.bytes');
  const requestMemory = config.number('queued.max.request.bytes');
  return {
    requestBytesMax,
    loginBytesMax: config.number('sasl.server.max.receive.size'),
    connectionsMax: config.number('max.connections'),
    connectionRateMax: rateOf(config.number('max.connection.creation.rate')),
    listeners: new Map(listeners.map((name) => [name, listenerLimits(config, name)])),
    pendingLoginsMax: config.number('connection.login.max'),
    loginMsMax: config.number('connection.login.timeout.ms'),
    connectionsPerAddressMax: config.number('max.connections.per.ip'),
    connectionsPerAddressOverrides: readAddressLimits(config.string('max.connections.per.ip.overrides'), onUnknown),
    idleMsMax: config.number('connections.max.idle.ms'),
    // One request of the largest size must always fit, or it could never be received.
    requestMemoryBytesMax: requestMemory < 0 ? Number.POSITIVE_INFINITY : Math.max(requestMemory, requestBytesMax),
    connectionRequestsMax: config.number('connection.inflight.requests.max'),
    connectionRequestBytesMax: config.number('connection.inflight.bytes.max'),
    connectionOutgoingBytesMax: CONNECTION_OUTGOING_BYTES_MAX,
  };
}

/** The limits that a listener can have of its own. */
export function listenerLimits(config: LiveConfig, listener: string) {
  const own = (setting: string): number => Number(config.listenerText(listener, setting));
  return { connectionsMax: own('max.connections'), connectionRateMax: rateOf(own('max.connection.creation.rate')) };
}

/** Kafka's default is the largest number, which means no limit. */
function rateOf(setting: number): number {
  return setting >= INT_MAX ? Number.POSITIVE_INFINITY : setting;
}
