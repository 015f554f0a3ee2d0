import { formatAddress } from '../../base/index.ts';
import { parseClusterPeers, parseRaftPeers, splitList, unquoted } from '../../config/index.ts';
import { bootstrapBrokers, refusedAsUsage } from './addresses.ts';
import { type Context, type Contexts, contextOf } from './contexts.ts';

export const DEFAULT_BOOTSTRAP = 'localhost:9092';
/** The Raft ports of the manual's examples, and the default one. */
const USUAL_NODES = ['localhost:9093', 'localhost:9193', 'localhost:9293', 'localhost:5001'];

/** The cluster that commands connect to. */
export interface ClusterChoice {
  /** Kafka addresses, separated by commas. Undefined if only Raft addresses are given; the members then supply them. */
  readonly bootstrap?: string;
  /** Raft addresses. Undefined if only brokers are given; the brokers then supply them. */
  readonly nodes?: readonly string[];
  /** Raft addresses to try if the brokers do not tell theirs, as while a cluster forms. */
  readonly usualNodes?: readonly string[];
  /** Kafka client settings for TLS and authentication. */
  readonly settings?: Readonly<Record<string, string>>;
  /** The option, variable or context that selected the cluster. */
  readonly source: string;
}

export interface ClusterFlags {
  readonly bootstrap?: string | undefined;
  readonly context?: string | undefined;
  /** The value of bootstrap.servers in the --command-config file. */
  readonly fileServers?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Selects the cluster, in this order of precedence: --bootstrap, --context, CHRONIK_BOOTSTRAP_SERVERS or
 * CHRONIK_CLI_NODES, the --command-config file, CHRONIK_CONTEXT, a server's peers (CHRONIK_CLUSTER_PEERS or
 * CHRONIK_RAFT_PEERS), the current context, and localhost.
 */
export async function chooseCluster(
  flags: ClusterFlags,
  environment: Environment,
  readContexts: () => Promise<Contexts>,
): Promise<ClusterChoice> {
  if (flags.bootstrap !== undefined) return { bootstrap: flags.bootstrap, source: '--bootstrap' };
  if (flags.context !== undefined) return ofContext(contextOf(await readContexts(), flags.context), '--context');
  const peers = peersOf(environment);
  const servers = variable(environment, 'CHRONIK_BOOTSTRAP_SERVERS');
  const members = splitList(variable(environment, 'CHRONIK_CLI_NODES') ?? '');
  const nodes = members.length > 0 ? { nodes: members } : {};
  if (servers !== undefined) return { ...peers, bootstrap: servers, ...nodes, source: 'CHRONIK_BOOTSTRAP_SERVERS' };
  if (members.length > 0) return { ...peers, nodes: members, source: 'CHRONIK_CLI_NODES' };
  if (flags.fileServers !== undefined) {
    bootstrapBrokers({ bootstrap: flags.fileServers }, 'bootstrap.servers of --command-config');
    return { bootstrap: flags.fileServers, source: '--command-config' };
  }
  const named = variable(environment, 'CHRONIK_CONTEXT');
  if (named !== undefined) return ofContext(contextOf(await readContexts(), named), 'CHRONIK_CONTEXT');
  if (peers !== undefined) return peers;
  const contexts = await readContexts();
  if (contexts.current !== undefined) return ofContext(contextOf(contexts, contexts.current), 'chronik context use');
  return { bootstrap: DEFAULT_BOOTSTRAP, usualNodes: USUAL_NODES, source: 'default' };
}

/**
 * Reads a variable; undefined if empty, as compose files may set it. Strips quotes, which `docker --env-file` keeps.
 */
function variable(environment: Environment, name: string): string | undefined {
  return unquoted(environment[name] ?? '').trim() || undefined;
}

function ofContext({ bootstrap, nodes, settings }: Context, source: string): ClusterChoice {
  const more = { ...(nodes === undefined ? {} : { nodes }), ...(settings === undefined ? {} : { settings }) };
  return { bootstrap: bootstrap.join(','), ...more, source };
}

/** Reads the members from the server's own variables, so that commands in a node's shell need no options. */
function peersOf(environment: Environment): ClusterChoice | undefined {
  const list = (name: string): readonly string[] => splitList(variable(environment, name) ?? '');
  const peers = refusedAsUsage(() => [
    ...parseClusterPeers(list('CHRONIK_CLUSTER_PEERS'), 'CHRONIK_CLUSTER_PEERS'),
    ...parseRaftPeers(list('CHRONIK_RAFT_PEERS'), 'CHRONIK_RAFT_PEERS'),
  ]);
  if (peers.length === 0) return undefined;
  const brokers = peers.flatMap(({ host, kafkaPort }) => (kafkaPort === null ? [] : formatAddress(host, kafkaPort)));
  return {
    // If the peers name only Raft ports, assume the default Kafka port on each host.
    bootstrap: (brokers.length > 0 ? brokers : peers.map(({ host }) => formatAddress(host, 9092))).join(','),
    nodes: peers.map(({ host, raftPort }) => formatAddress(host, raftPort)),
    source: list('CHRONIK_CLUSTER_PEERS').length > 0 ? 'CHRONIK_CLUSTER_PEERS' : 'CHRONIK_RAFT_PEERS',
  };
}
