import type { AdminClient } from '../../../admin/index.ts';
import { formatAddress, HttpError } from '../../../base/index.ts';
import type { LiveConfig } from '../../../config/index.ts';
import { nodeEncryption } from '../../../security/index.ts';
import type { ClusterFacts, LocalNode, WebServices } from '../../api/index.ts';
import { isAlone } from './overview.ts';

/**
 * Runs `work` with an admin (gRPC) connection to a member, preferably this node, for operations that Kafka's protocol
 * lacks.
 */
export async function withCluster<Result>(
  { node, config }: WebServices,
  work: (client: AdminClient, status: ClusterFacts) => Promise<Result>,
): Promise<Result> {
  const status = await node.ask('clusterStatus', null);
  const client = await connect(status, node, config);
  try {
    return await asHttpErrors(() => work(client, status));
  } finally {
    client.close();
  }
}

/** Like `withCluster`, for work that reports its steps. */
export async function* followCluster<Step>(
  { node, config }: WebServices,
  work: (client: AdminClient) => AsyncIterable<Step>,
): AsyncGenerator<Step> {
  const client = await connect(await node.ask('clusterStatus', null), node, config);
  try {
    yield* work(client);
  } finally {
    client.close();
  }
}

async function connect(status: ClusterFacts, node: LocalNode, config: LiveConfig): Promise<AdminClient> {
  if (isAlone(status)) throw new HttpError(409, 'this node is alone: docs/cluster.md says how to start a cluster');
  const mayChange = node.facts.login === undefined || (await node.ask('mayChangeCluster', null));
  if (!mayChange) throw new HttpError(403, 'this needs Alter on the cluster');
  const reachable = status.members.filter(({ state, raftPort }) => state !== 'fenced' && raftPort > 0);
  const own = reachable.filter(({ nodeId }) => nodeId === node.facts.nodeId);
  const others = reachable.filter(({ nodeId }) => nodeId !== node.facts.nodeId);
  const addresses = [...own, ...others].map(({ raftHost, raftPort }) => formatAddress(raftHost, raftPort));
  // Loaded lazily, because most users change nothing.
  const admin = await import('../../../admin/index.ts');
  const encryption = nodeEncryption(config);
  return asHttpErrors(() => admin.AdminClient.connect(addresses, encryption?.client()));
}

/** Converts the cluster's refusals to HTTP errors, since they are not failures of this server. */
async function asHttpErrors<Result>(work: () => Promise<Result>): Promise<Result> {
  const { AdminError } = await import('../../../admin/index.ts');
  try {
    return await work();
  } catch (error) {
    if (error instanceof AdminError) throw new HttpError(409, error.message);
    throw error;
  }
}
