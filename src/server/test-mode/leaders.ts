import { HttpError } from '../../base/index.ts';
import { chosenPartitions, type KafkaClient, type TopicPartition } from '../../client/index.ts';
import type { Server } from '../server.ts';
import type { TestNodes } from './nodes.ts';
import { CLUSTER_WAIT_MS, waitUntil } from './wait.ts';

/** Moves the leadership to `wanted`, or to another replica that runs. Resolves when all nodes tell clients so. */
export async function moveLeader(
  nodes: TestNodes,
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  wanted: number | undefined,
): Promise<{ readonly from: number; readonly node: number }> {
  await chosenPartitions(client, topic, [partition]);
  const name = `${topic}-${partition}`;
  const imageOn = ({ parts }: Server) => parts.node.metadata.topic(topic)?.partitions[partition];
  const isLeader = (server: Server): boolean => server.partitions.get(topic, partition)?.status.isLeader === true;
  await waitUntil(`a leader of ${name}`, () => (nodes.servers.some(isLeader) ? undefined : 'no running node leads it'));
  const leader = nodes.servers.find(isLeader)!;
  const replicas = imageOn(leader)!.replicas.filter((id) => nodes.servers.some(({ nodeId }) => nodeId === id));
  const node = wanted ?? replicas.find((id) => id !== leader.nodeId);
  if (node === undefined || !replicas.includes(node))
    throw new HttpError(
      409,
      `${name} cannot move to ${node === undefined ? 'another node' : `node ${node}`}: the nodes that run and have a replica are ${replicas.join(', ')}`,
    );
  const transfer = async (): Promise<string | undefined> => {
    const present = nodes.servers.find(isLeader);
    if (present?.nodeId !== node) await present?.partitions.get(topic, partition)?.transferLeadership(node);
    const named = nodes.servers.map((server) => imageOn(server)?.leaderId);
    return named.every((id) => id === node) ? undefined : `the nodes name ${named.join(', ')} as the leader`;
  };
  await waitUntil(`node ${node} to lead ${name}`, transfer, CLUSTER_WAIT_MS);
  return { from: leader.nodeId, node };
}

/** The partition whose leader is the coordinator of a group or a transactional id. */
export async function coordinatorPartition(nodes: TestNodes, key: string, isGroup: boolean): Promise<TopicPartition> {
  const { groups, transactions } = nodes.server.parts.coordinators;
  const { runtime } = isGroup ? groups : transactions;
  await runtime.find(key);
  return { topic: isGroup ? '__consumer_offsets' : '__transaction_state', partition: runtime.partitionFor(key) };
}
