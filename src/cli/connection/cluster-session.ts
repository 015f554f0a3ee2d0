import { once } from 'node:events';
import { AdminClient, AdminError } from '../../admin/index.ts';
import { formatAddress } from '../../base/index.ts';
import { BrokerUnavailableError, KafkaError, tlsFailure } from '../../client/index.ts';
import { parseClusterPeers, parseHostPort, parseRaftPeers, splitList } from '../../config/index.ts';
import { describeConfigsApi } from '../../protocol/generated/describe-configs.ts';
import { ErrorCode, errorInfo } from '../../protocol/index.ts';
import { CommandError, UsageError } from '../failure.ts';
import type { GlobalOptions } from './session.ts';
import { withKafka } from './with-kafka.ts';

/** Options of the commands that use the nodes' Raft ports. */
export interface ClusterOptions extends GlobalOptions {
  /** Raft addresses as --node gives them, separated by commas. */
  readonly node?: string;
  /** Raft addresses of the chosen cluster, if they are known. */
  readonly nodes?: readonly string[];
  /** See ClusterChoice. */
  readonly usualNodes?: readonly string[];
}

/** Returns the Raft addresses: from --node, else from the chosen cluster, else from its brokers' settings. */
export async function nodeAddresses(options: ClusterOptions): Promise<readonly string[]> {
  if (options.node !== undefined) return checkedAddresses(splitList(options.node), '--node');
  if (options.nodes !== undefined) return checkedAddresses(options.nodes, 'a node');
  const found = await raftAddresses(options).catch((error: unknown) => {
    if (options.usualNodes === undefined) throw error;
    return options.usualNodes;
  });
  if (found.length > 0) return found;
  throw new CommandError(
    `the broker at ${options.bootstrap} names no Raft port: a standalone server has none, see chronik cluster info. Else name a member with --node HOST:PORT`,
  );
}

function checkedAddresses(addresses: readonly string[], label: string): string[] {
  return addresses.map((address) => {
    try {
      const { host, port } = parseHostPort(address, label);
      return formatAddress(host, port);
    } catch {
      throw new UsageError(`"${address}" for ${label} must be HOST:PORT, the port being the node's Raft port`);
    }
  });
}

const HANDSHAKE_MS_MAX = 2_000;
const BROKER = 4;
const RAFT_SETTINGS = ['cluster.peers', 'raft.peers', 'raft.addr', 'raft.port'];

/** Raft addresses that the brokers have in their configuration. */
function raftAddresses(options: GlobalOptions): Promise<string[]> {
  return withKafka(options, async (client) => {
    const { brokers } = await client.metadata([]);
    const found = new Set<string>();
    let unreachable: BrokerUnavailableError | undefined;
    for (const broker of brokers) {
      const resources = [{ resourceType: BROKER, resourceName: `${broker.nodeId}`, configurationKeys: RAFT_SETTINGS }];
      let connection: Awaited<ReturnType<typeof client.broker>>;
      try {
        connection = await client.broker(broker);
      } catch (error) {
        if (!(error instanceof BrokerUnavailableError)) throw error;
        // Without a controller, dead nodes stay in the list of brokers.
        unreachable ??= error;
        continue;
      }
      const { results } = await connection.ask(describeConfigsApi, { resources });
      const refused = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
      if (refused !== undefined)
        throw new KafkaError(
          refused.errorCode,
          'cannot ask for the Raft ports of the nodes; name one with --node HOST:PORT',
        );
      const settings = new Map(results.flatMap(({ configs }) => configs.map(({ name, value }) => [name, value ?? ''])));
      const list = (name: string): readonly string[] => splitList(settings.get(name) ?? '');
      // Prefer the broker's advertised host, which works from here; peer names may resolve only inside the cluster.
      const own =
        /:(\d+)$/.exec(settings.get('raft.addr') ?? '')?.[1] ||
        settings.get('raft.port') ||
        parseClusterPeers(list('cluster.peers'), 'cluster.peers').find(({ nodeId }) => nodeId === broker.nodeId)
          ?.raftPort;
      if (own !== undefined) found.add(formatAddress(broker.host, Number(own)));
      for (const peer of parseRaftPeers(list('raft.peers'), 'raft.peers'))
        found.add(formatAddress(peer.host, peer.raftPort));
    }
    if (found.size === 0 && unreachable !== undefined) throw unreachable;
    return [...found];
  });
}

/** Runs `work` with a connection to the first node that responds, and always closes it. */
export async function withCluster<Result>(
  options: ClusterOptions,
  work: (client: AdminClient) => Promise<Result>,
): Promise<Result> {
  const addresses = await nodeAddresses(options);
  let client: AdminClient | undefined;
  try {
    client = await connect(addresses, options);
    return await work(client);
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    const refusals = client === undefined ? await Promise.all(addresses.map((each) => tlsRefusal(each, options))) : [];
    throw new CommandError(refusals.find((each) => each !== undefined) ?? explainAdmin(error, client === undefined));
  } finally {
    client?.close();
  }
}

/** Connects to a node. With a client certificate, tries TLS first, since it is unknown whether the nodes use it. */
async function connect(addresses: readonly string[], { security }: ClusterOptions): Promise<AdminClient> {
  const tls = security?.tls;
  if (tls?.cert !== undefined) {
    try {
      return await AdminClient.connect(addresses, tls);
    } catch (error) {
      if (!(error instanceof AdminError)) throw error;
    }
  }
  return AdminClient.connect(addresses);
}

/** Requests the members' Kafka addresses through a Raft port. */
export async function brokerAddresses(options: ClusterOptions): Promise<string> {
  const { members } = await withCluster(options, (client) => client.status());
  return members.map(({ host, port }) => formatAddress(host, port)).join(',');
}

/**
 * Explains a failed connection to a TLS port; undefined for other ports. Needed because gRPC does not distinguish a
 * failed handshake from an absent node.
 */
async function tlsRefusal(address: string, { security }: ClusterOptions): Promise<string | undefined> {
  const needed = `${address} encrypts (TLS), and takes this command only with a trusted certificate of a super user: check ssl.keystore.location in --command-config`;
  const { host, port } = parseHostPort(address, 'a node');
  const socket = process.getBuiltinModule('node:tls').connect({ host, port, ...security?.tls });
  try {
    await once(
      socket.on('error', () => {}),
      'secureConnect',
      { signal: AbortSignal.timeout(HANDSHAKE_MS_MAX) },
    );
    return needed;
  } catch (error) {
    const failure = tlsFailure(error);
    // The Raft port may be plaintext even if the Kafka listeners use TLS.
    if (failure === undefined || failure.includes('does not speak TLS')) return undefined;
    return security?.tls === undefined ? needed : `${address}: ${failure}`;
  } finally {
    socket.destroy();
  }
}

function explainAdmin(error: AdminError, unconnected: boolean): string {
  if (unconnected) {
    return `${error.message}. Name the Raft port of a running member with --node HOST:PORT; a standalone server has none: see chronik cluster info`;
  }
  const { kafkaErrorCode } = error;
  const name = kafkaErrorCode === undefined ? undefined : errorInfo.get(kafkaErrorCode)?.name;
  return name === undefined ? error.message : `${error.message} (${name})`;
}
