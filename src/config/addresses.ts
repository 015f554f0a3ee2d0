import { isIPv6 } from 'node:net';
import { formatAddress } from '../base/index.ts';
import { ConfigError } from './names.ts';

/** A member of the cluster as the configuration names it. */
export interface Peer {
  readonly nodeId: number;
  readonly host: string;
  readonly raftPort: number;
  /** Null when only the Raft address is configured; the metadata then has the port. */
  readonly kafkaPort: number | null;
}

/** An address to listen on or to connect to. IPv6 hosts have no brackets. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Whether `host` stands for all addresses of the machine: valid to listen on, but not to connect to. */
export function isWildcard(host: string): boolean {
  return host === '*' || host === '0.0.0.0' || /^[0:]+$/.test(host);
}

/** A host name, an IPv4 address, or * for all addresses. Does not match leftovers of quotes, URLs or templates. */
const NAME = /^(\*|[\p{L}\p{N}_-][\p{L}\p{N}_.-]*)$/u;
const PORT = /^\d{1,5}$/;
/** Node ids are 32-bit integers in Kafka's protocol. */
const NODE_ID_MAX = 2 ** 31 - 1;

/** Returns a valid host without the brackets of IPv6; undefined when `text` is not a host. */
function hostOf(text: string): string | undefined {
  const inner = /^\[(.*)\]$/.exec(text)?.[1];
  if (inner !== undefined) return isIPv6(inner) ? inner : undefined;
  return isIPv6(text) || NAME.test(text) ? text : undefined;
}

/**
 * Splits `host:port:port`; returns undefined when the text has another form. An IPv6 address may have brackets; without
 * them, at least its last `portsMin` groups are read as ports.
 */
function splitAddress(
  text: string,
  portsMin: number,
): { readonly host: string; readonly ports: readonly number[] } | undefined {
  let host = text.trim();
  const ports: number[] = [];
  while (ports.length < portsMin || hostOf(host) === undefined) {
    const colon = host.lastIndexOf(':');
    const port = host.slice(colon + 1);
    if (colon < 0 || !PORT.test(port) || Number(port) > 65_535) return undefined;
    ports.unshift(Number(port));
    host = host.slice(0, colon);
  }
  return { host: hostOf(host)!, ports };
}

/**
 * Parses `host` or `host:port`; an IPv6 address without brackets has no port. `label` is the key as the user wrote it.
 * Throws ConfigError.
 */
export function parseHost(text: string, label: string): { readonly host: string; readonly port: number | null } {
  const address = splitAddress(text, 0);
  if (address === undefined || address.ports.length > 1) {
    throw new ConfigError(`Invalid value "${text}" for ${label}: it must be host or host:port, with IPv6 in brackets.`);
  }
  return { host: address.host, port: address.ports[0] ?? null };
}

/**
 * Parses `host:port`; returns undefined when it is invalid. Like Kafka, it takes the last part as the port even when an
 * IPv6 address has no brackets.
 */
export function hostAndPort(text: string): Address | undefined {
  const address = splitAddress(text, 1);
  return address?.ports.length === 1 ? { host: address.host, port: address.ports[0]! } : undefined;
}

/** Like `hostAndPort`, but throws ConfigError when the text is invalid. */
export function parseHostPort(text: string, label: string): Address {
  const address = hostAndPort(text);
  if (address === undefined) throw new ConfigError(`Invalid value "${text}" for ${label}: it must be host:port.`);
  return address;
}

/**
 * Parses a bootstrap address of a client: `host:port`, or `host` for `defaultPort`. As in Kafka, a listener's name
 * before it, such as `SASL_SSL://`, is ignored. Throws ConfigError.
 */
export function parseBootstrap(text: string, label: string, defaultPort: number): Address {
  const plain = text.trim().replace(/^(?!https?:)[\w.%-]+:\/\//i, '');
  const address = hostAndPort(plain);
  if (address !== undefined) return address;
  const { host, port } = parseHost(plain, label);
  return { host, port: port ?? defaultPort };
}

/**
 * Parses all members as `id@host:kafkaPort:raftPort`, or without ids, which are then the positions, counted from 1.
 * Throws ConfigError.
 */
export function parseClusterPeers(items: readonly string[], label: string): readonly Peer[] {
  const withIds = items.filter((item) => item.includes('@')).length;
  if (withIds > 0 && withIds < items.length) {
    throw new ConfigError(`Invalid value for ${label}: some peers have an id and some have none. Give one to each.`);
  }
  const peers = items.map((item, position) => {
    const [id, rest] = withIds > 0 ? splitId(item) : [position + 1, item];
    const address = splitAddress(rest, 2);
    if (id === undefined || address === undefined || address.ports.length > 2) {
      const form = withIds > 0 ? 'id@host:kafkaPort:raftPort' : 'host:kafkaPort:raftPort';
      throw new ConfigError(`Invalid value "${item}" for ${label}: each peer must be ${form}.`);
    }
    const [kafkaPort, raftPort] = address.ports;
    return { nodeId: id, host: address.host, kafkaPort: kafkaPort!, raftPort: raftPort! };
  });
  refuseRepeatedId(peers, label);
  return peers;
}

/** Splits `id@rest`; the id is undefined when it is no node id. */
function splitId(item: string): readonly [id: number | undefined, rest: string] {
  const [id, rest = ''] = item.trim().split('@');
  return [/^(0|[1-9]\d{0,9})$/.test(id!) && Number(id) <= NODE_ID_MAX ? Number(id) : undefined, rest];
}

function refuseRepeatedId(peers: readonly Peer[], label: string): void {
  const twice = peers.find((peer, position) => peers.findIndex((other) => other.nodeId === peer.nodeId) < position);
  if (twice !== undefined) throw new ConfigError(`Invalid value for ${label}: node id ${twice.nodeId} is named twice.`);
}

/** Parses the other members as `id@host:raftPort` or `id@host:raftPort:kafkaPort`. Throws ConfigError. */
export function parseRaftPeers(items: readonly string[], label: string): readonly Peer[] {
  const peers = items.map((item) => parseRaftPeer(item, label));
  refuseRepeatedId(peers, label);
  return peers;
}

function parseRaftPeer(item: string, label: string): Peer {
  const [id, rest] = splitId(item);
  const address = splitAddress(rest, 1);
  if (id === undefined || address === undefined || address.ports.length > 2) {
    throw new ConfigError(`Invalid value "${item}" for ${label}: each peer must be id@host:raftPort.`);
  }
  const { host, ports } = address;
  // Without brackets, the end of an IPv6 address could be the first of two ports.
  const other = rest.includes('[') ? undefined : splitAddress(rest, 2);
  if (isIPv6(host) && other !== undefined) {
    const readings = `${id}@${formatAddress(host, ports[0]!)} or ${id}@${formatAddress(other.host, other.ports.join(':'))}`;
    throw new ConfigError(`Invalid value "${item}" for ${label}: write its IPv6 address in brackets, ${readings}.`);
  }
  return { nodeId: id, host, raftPort: ports[0]!, kafkaPort: ports[1] ?? null };
}
