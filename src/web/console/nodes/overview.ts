import type { KafkaClient } from '../../../client/index.ts';
import { type IsVisible, internalLast, lackingReplicas } from '../../../diagnosis/index.ts';
import { describeQuorumApi } from '../../../protocol/generated/describe-quorum.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { ClusterFacts, WebServices } from '../../api/index.ts';
import { type BrokerSnapshot, snapshotsOf } from '../snapshot/index.ts';
import { visibleTo } from './impaired.ts';

/** Maximum partitions of each kind in the response; the totals count all. */
const LISTED_MAX = 500;
const METADATA_LOG = '__cluster_metadata';

/** The state of the cluster and its nodes. */
export async function clusterOverview(services: WebServices) {
  const { kafka, node } = services;
  const [status, snapshot, quorum] = await Promise.all([
    node.ask('clusterStatus', null),
    snapshotsOf(services).latest(),
    metadataQuorum(kafka),
  ]);
  const disks = new Map(snapshot.brokers.map((broker) => [broker.nodeId, broker]));
  const isVisible = visibleTo(services, snapshot);
  return {
    clusterId: status.clusterId,
    controllerId: status.controllerId,
    isAlone: isAlone(status),
    topics: status.topics,
    partitions: status.partitions,
    members: status.members.map(({ storage: _, ...member }) => ({ ...member, ...diskOf(disks.get(member.nodeId)) })),
    leaderless: cut(status.leaderless, isVisible),
    underReplicated: cut(lackingReplicas(status), isVisible),
    reassignments: cut(status.reassignments, isVisible),
    balancer: status.balancer ?? null,
    metadata: quorum,
  };
}

/** Whether the node was started without a Raft port. */
export function isAlone({ members }: ClusterFacts): boolean {
  return members.every(({ raftPort }) => raftPort === 0);
}

function diskOf(broker: BrokerSnapshot | undefined) {
  const { diskBytes = null, diskFreeBytes = null, logBytes = null, indexBytes = null } = broker ?? {};
  return { diskBytes, diskFreeBytes, logBytes, indexBytes };
}

function cut<Item extends { readonly topic: string }>(items: readonly Item[], isVisible: IsVisible) {
  return { total: items.length, items: internalLast(items.filter(isVisible)).slice(0, LISTED_MAX) };
}

/** The Raft group of the metadata; null while it has no leader. */
async function metadataQuorum(client: KafkaClient) {
  const request = { topics: [{ topicName: METADATA_LOG, partitions: [{ partitionIndex: 0 }] }] };
  const { topics } = await client.ask(describeQuorumApi, request);
  const quorum = topics[0]?.partitions[0];
  if (quorum === undefined || quorum.errorCode !== ErrorCode.NONE) return null;
  const end = Math.max(...quorum.currentVoters.map(({ logEndOffset }) => logEndOffset));
  const replicas = [
    ...quorum.currentVoters.map((each) => ({ ...each, role: 'voter' as const })),
    ...quorum.observers.map((each) => ({ ...each, role: 'learner' as const })),
  ];
  return {
    leaderId: quorum.leaderId,
    term: quorum.leaderEpoch,
    highWatermark: quorum.highWatermark,
    replicas: replicas.map(({ replicaId, role, logEndOffset }) => ({
      nodeId: replicaId,
      role: replicaId === quorum.leaderId ? ('leader' as const) : role,
      behind: Math.max(0, end - logEndOffset),
    })),
  };
}
