import { formatAddress } from '../../base/index.ts';
import { parseClusterPeers, parseRaftPeers, splitList, unquoted } from '../../config/index.ts';
import { bootstrapBrokers, refusedAsUsage } from './addresses.ts';
import { type Context, type Contexts, contextOf } from './contexts.ts';

/** Where the commands find the cluster, if nothing says it. */
export const DEFAULT_BOOTSTRAP = 'localhost:9092';
export const DEFAULT_NODE = 'localhost:9093';

/** One cluster for every command. */
export interface ClusterChoice {
  /** Kafka addresses, separated by commas. Undefined where only Raft addresses are named: the members know them. */
  readonly bootstrap?: string;
  /** Raft addresses. Undefined where only brokers are named: they know them too. */
  readonly nodes?: readonly string[];
  /** Settings of Kafka's clients for encryption and the login. */
  readonly settings?: Readonly<Record<string, string>>;
  /** What named the cluster. */
  readonly source: string;
}

export interface ClusterFlags {
  readonly bootstrap?: string | undefined;
  readonly context?: string | undefined;
  /** What the file of --command-config has as bootstrap.servers. */
  readonly fileServers?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The cluster that is meant. The first of these says it: --bootstrap, --context, CHRONIK_BOOTSTRAP_SERVERS or CHRONIK_CLI_NODES,
 * the file of --command-config, CHRONIK_CONTEXT, the peers that also start a server (CHRONIK_CLUSTER_PEERS or CHRONIK_RAFT_PEERS), the context in use, and at last
 * this machine.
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
  return { bootstrap: DEFAULT_BOOTSTRAP, nodes: [DEFAULT_NODE], source: 'default' };
}

/** Undefined also where a compose file sets it to nothing. `docker --env-file` keeps the quotes around a value. */
function variable(environment: Environment, name: string): string | undefined {
  return unquoted(environment[name] ?? '').trim() || undefined;
}

function ofContext({ bootstrap, nodes, settings }: Context, source: string): ClusterChoice {
  const more = { ...(nodes === undefined ? {} : { nodes }), ...(settings === undefined ? {} : { settings }) };
  return { bootstrap: bootstrap.join(','), ...more, source };
}

/** The members as a server's own variables name them, so that the shell of a node needs nothing else. */
function peersOf(environment: Environment): ClusterChoice | undefined {
  const list = (name: string): readonly string[] => splitList(variable(environment, name) ?? '');
  const peers = refusedAsUsage(() => [
    ...parseClusterPeers(list('CHRONIK_CLUSTER_PEERS'), 'CHRONIK_CLUSTER_PEERS'),
    ...parseRaftPeers(list('CHRONIK_RAFT_PEERS'), 'CHRONIK_RAFT_PEERS'),
  ]);
  if (peers.length === 0) return undefined;
  const brokers = peers.flatMap(({ host, kafkaPort }) => (kafkaPort === null ? [] : formatAddress(host, kafkaPort)));
  return {
    // Peers with a Raft port alone say nothing of the other: it is then the usual one of each host.
    bootstrap: (brokers.length > 0 ? brokers : peers.map(({ host }) => formatAddress(host, 9092))).join(','),
    nodes: peers.map(({ host, raftPort }) => formatAddress(host, raftPort)),
    source: list('CHRONIK_CLUSTER_PEERS').length > 0 ? 'CHRONIK_CLUSTER_PEERS' : 'CHRONIK_RAFT_PEERS',
  };
}
