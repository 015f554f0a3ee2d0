import { isLoopback } from '../base/index.ts';
import {
  type Address,
  isWildcard,
  type Peer,
  parseClusterPeers,
  parseHost,
  parseHostPort,
  parseRaftPeers,
} from './addresses.ts';
import { defaultRaftHost } from './default-hosts.ts';
import type { Given } from './given.ts';
import { advertisedListener, controllerListener } from './listeners.ts';
import { ConfigError } from './names.ts';

/** The distance between the default Kafka ports of members on one host. */
const KAFKA_PORT_DISTANCE = 100;
const KAFKA_PORT_FIRST = 9092;
/** As in the original Chronik Stream. */
const RAFT_PORT_DEFAULT = 5001;

/** This node and the other members of its cluster, as configured on this node. */
export interface Members {
  readonly nodeId: number;
  /** The entry of this node in the list of peers; undefined when the list has only the others. */
  readonly own: Peer | undefined;
  /** The other members in the list of peers. */
  readonly others: readonly Peer[];
  /** The address on which this node listens for the other members. */
  readonly raft: Address;
  /** The host at which the others reach this node: from the list of peers, or else from the other settings. */
  readonly host: string;
  /** The port for clients when none is set: members on one host get different ports. */
  readonly kafkaPortDefault: number;
  /** Whether another member runs on this node's host. */
  readonly sharesHost: boolean;
}

/** Returns all configured members, even when this node is to run alone. Throws ConfigError. */
export function namedPeers(given: Given): readonly Peer[] {
  const positional = given.items('cluster.peers');
  const numbered = given.items('raft.peers');
  if (positional.length > 0 && numbered.length > 0) {
    throw new ConfigError(
      `Conflict: ${given.label('cluster.peers')} and ${given.label('raft.peers')} both name the peers. Set only one of them.`,
    );
  }
  const peers = [
    ...parseClusterPeers(positional, given.label('cluster.peers')),
    ...parseRaftPeers(numbered, given.label('raft.peers')),
  ];
  refuseSharedAddresses(peers, given.label(positional.length > 0 ? 'cluster.peers' : 'raft.peers'));
  return peers;
}

/**
 * Finds this node in the list of peers and determines its Raft address. `hostName` is the name of the machine, which
 * the others get when no setting names the host of this node, unless all of them run on this machine. Throws
 * ConfigError.
 */
export function resolveMembers(given: Given, peers: readonly Peer[], hostName: string): Members {
  const nodeId = ownId(given);
  if (nodeId === undefined) {
    throw new ConfigError('A member of a cluster needs its id: set --node-id, CHRONIK_NODE_ID or node_id in the file.');
  }
  const own = peers.find((peer) => peer.nodeId === nodeId);
  if (given.has('cluster.peers') && own === undefined) {
    throw new ConfigError(`Node id ${nodeId} is not in ${given.label('cluster.peers')}${idsOf(given, peers)}`);
  }
  const others = peers.filter((peer) => peer.nodeId !== nodeId);
  const raft = raftAddress(given, own, others);
  const host = own?.host ?? hostOfOwn(given, raft, others, hostName);
  const sharesHost = others.some((peer) => onOneHost(peer.host, host));
  const firstId = nodeId === 0 || others.some((peer) => peer.nodeId === 0) ? 0 : 1;
  const beside = sharesHost ? (nodeId - firstId) * KAFKA_PORT_DISTANCE : 0;
  return { nodeId, own, others, raft, host, sharesHost, kafkaPortDefault: KAFKA_PORT_FIRST + beside };
}

/** Ends the message for an id that is not in cluster.peers: says which ids the list has. */
function idsOf(given: Given, peers: readonly Peer[]): string {
  const items = given.items('cluster.peers');
  if (items[0]!.includes('@')) return `, which names ${peers.map((peer) => peer.nodeId).join(', ')}.`;
  return `: its ids are positions, from 1 to ${peers.length}. Other ids are written before the host, as in ${items.map((item, at) => `${at}@${item}`).join(',')}.`;
}

/**
 * The id of this node, from node.id or broker.id; undefined when neither is set. Throws ConfigError when they differ.
 */
export function ownId(given: Given): number | undefined {
  const [nodeId, brokerId] = [given.number('node.id'), given.number('broker.id')];
  if (nodeId !== null && brokerId !== null && nodeId !== brokerId) {
    throw new ConfigError(
      `Conflict: ${given.label('node.id')} is ${nodeId} and ${given.label('broker.id')} is ${brokerId}. They are one setting: set node.id only.`,
    );
  }
  return nodeId ?? brokerId ?? undefined;
}

/** Whether two host names certainly belong to the same machine. */
export function onOneHost(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase() || (isLoopback(one) && isLoopback(other));
}

function raftAddress(given: Given, own: Peer | undefined, others: readonly Peer[]): Address {
  const address = given.text('raft.addr');
  const port = given.number('raft.port');
  if (address !== null) {
    const parsed = parseHostPort(address, given.label('raft.addr'));
    if (parsed.port === 0) {
      throw new ConfigError(
        `Invalid value "${address}" for ${given.label('raft.addr')}: its port must be one that the other members can name, not 0.`,
      );
    }
    if (port !== null && port !== parsed.port) {
      throw new ConfigError(
        `Conflict: ${given.label('raft.addr')} says port ${parsed.port} and ${given.label('raft.port')} says ${port}. Set raft.addr only.`,
      );
    }
    return parsed;
  }
  const controller = controllerListener(given);
  const listener = port === null && controller?.port !== 0 ? controller : undefined;
  if (listener !== undefined && listener.host !== '*') return listener;
  const found = port ?? listener?.port ?? own?.raftPort;
  // With a default, a member whose list of peers is missing would wait for ever.
  if (found === undefined && others.length === 0 && given.flag('cluster.enabled') && !given.flag('bootstrap')) {
    throw new ConfigError(
      'A member of a cluster needs its peers: set CHRONIK_CLUSTER_PEERS with all members, or --peers. The first member may have --bootstrap instead.',
    );
  }
  return { host: defaultRaftHost(given, own?.host ?? advertisedHost(given), others), port: found ?? RAFT_PORT_DEFAULT };
}

/** The configured host at which clients reach this node; undefined when there is none. */
export function advertisedHost(given: Given): string | undefined {
  const address = given.text('advertised.addr');
  if (address !== null) return parseHost(address, given.label('advertised.addr')).host;
  return advertisedListener(given)?.host;
}

function hostOfOwn(given: Given, raft: Address, others: readonly Peer[], hostName: string): string {
  const advertised = advertisedHost(given);
  if (advertised !== undefined) return advertised;
  if (!isWildcard(raft.host)) return raft.host;
  const allHere = others.length > 0 && others.every((peer) => isLoopback(peer.host));
  return allHere ? 'localhost' : hostName;
}

/**
 * Rejects two members with the same address, since one of them could never listen, and addresses to which nobody can
 * connect.
 */
function refuseSharedAddresses(peers: readonly Peer[], label: string): void {
  const taken = new Map<string, number>();
  for (const { nodeId, host, raftPort, kafkaPort } of peers) {
    if (isWildcard(host)) {
      throw new ConfigError(
        `Invalid value for ${label}: ${host} is no address to connect to; give node ${nodeId} a host name or an IP address.`,
      );
    }
    const name = isLoopback(host) ? 'localhost' : host.toLowerCase();
    for (const port of kafkaPort === null ? [raftPort] : [kafkaPort, raftPort]) {
      const other = taken.get(`${name}:${port}`);
      if (port === 0 || other !== undefined) {
        throw new ConfigError(
          port === 0
            ? `Invalid value for ${label}: node ${nodeId} has port 0; it must be one that the others can name.`
            : `Invalid value for ${label}: ${host}:${port} is named twice, for node ${other} and node ${nodeId}.`,
        );
      }
      taken.set(`${name}:${port}`, nodeId);
    }
  }
}
