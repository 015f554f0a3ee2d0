// Where ports listen if no setting names their host: on the loopback addresses, unless a setting shows that other
// machines are meant to connect.
import { isLoopback } from '../base/index.ts';
import { isWildcard, type Peer, parseHost } from './addresses.ts';
import type { Given } from './given.ts';
import { clientListeners, listenersOf } from './listeners.ts';
import { ConfigError } from './names.ts';

/**
 * The host in bind.addr, without brackets; undefined when that is not set. Throws ConfigError if it has a port, because
 * kafka.port sets the port.
 */
export function boundHost(given: Given): string | undefined {
  const text = given.text('bind.addr');
  if (text === null) return undefined;
  const label = given.label('bind.addr');
  const { host, port } = parseHost(text, label);
  if (port === null) return host;
  throw new ConfigError(`Invalid value "${text}" for ${label}: it must be an address without a port. Set kafka.port.`);
}

/** The host of the first listener, as `listeners` and bind.addr name it; '*' if neither does. */
export function firstListenerHost(given: Given): string {
  const [bound, listeners] = [boundHost(given), clientListeners(given, 'listeners') ?? []];
  const named = listeners[0]?.host ?? '*';
  if (bound === undefined || named === '*') return bound ?? named;
  // One of several listeners may be on a narrow address because it needs no login.
  const wouldWiden = listeners.length > 1 && isWildcard(bound);
  return wouldWiden || given.outranks('listeners', 'bind.addr') ? named : bound;
}

/** The host for Kafka clients, if neither bind.addr nor `listeners` is set. `advertised`: the host that they are told. */
export function defaultClientHost(given: Given, advertised: string, peers: readonly Peer[]): string {
  return given.has('secure') ? '*' : hostFor(given, advertised, peers);
}

/** The host of the Raft port, if its own setting names none. `own`: the host at which the others find this node. */
export function defaultRaftHost(given: Given, own: string | undefined, others: readonly Peer[]): string {
  const bound = boundHost(given);
  if (bound !== undefined) return bound;
  // The first node of a cluster knows no peer, so it follows the ports of its clients.
  const isForOthers = given.has('secure') || listenersOf(given, 'listeners').some(({ host }) => !isLoopback(host));
  if (own === undefined && others.length === 0 && isForOthers) return '*';
  return hostFor(given, own ?? 'localhost', others);
}

function hostFor(given: Given, own: string, peers: readonly Peer[]): string {
  // A container's loopback address is not that of its host, which decides what it publishes.
  if (given.flag('container') || !isLoopback(own) || peers.some(({ host }) => !isLoopback(host))) return '*';
  return /^127\.(?!0\.0\.1$)/.test(own) ? own : 'localhost';
}
