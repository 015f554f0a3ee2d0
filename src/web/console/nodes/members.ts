import { formatAddress, HttpError } from '../../../base/index.ts';
import { logBytesOf } from '../../../client/index.ts';
import type { MemberFacts, WebServices } from '../../api/index.ts';
import { chronikCommand, counted, listed, type Preview, sized } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { followCluster, withCluster } from './cluster-client.ts';
import type { Operations } from './operations.ts';

/** How long a node may take to join. */
const JOIN_MS = 600_000;

/** Returns the command that starts a new node, and waits for that node to join. */
export function addNode(
  services: WebServices,
  operations: Operations,
  nodeId: number,
  isDryRun: boolean,
): Promise<Preview & { readonly start: string }> {
  return withCluster(services, async (_, { members }) => {
    if (members.some((member) => member.nodeId === nodeId))
      throw new HttpError(409, `node ${nodeId} is a member already; choose another id`);
    if (!isDryRun)
      operations.start(`Add node ${nodeId}`, (signal) =>
        followCluster(services, (client) => client.addNode(nodeId, JOIN_MS, signal)),
      );
    const peers = members.map((each) => `${each.nodeId}@${formatAddress(each.raftHost, each.raftPort)}`).join(',');
    return {
      effects: [
        `Waits up to 10 minutes until node ${nodeId} has joined.`,
        'It gets partitions of new topics from then on. A rebalance gives it its share of the others.',
      ],
      /** The command for the machine of the new node. */
      start: `chronik-server raft-cluster --node-id ${nodeId} --raft-addr 0.0.0.0:5001 --peers "${peers}"`,
      command: chronikCommand(services.node.facts, 'cluster', 'add-node', nodeId),
    };
  });
}

/** Moves everything away from a node, then removes it from the cluster. */
export async function removeNode(
  services: WebServices,
  operations: Operations,
  nodeId: number,
  isDryRun: boolean,
): Promise<Preview> {
  const { topics } = await snapshotsOf(services).latest();
  const held = [...topics.values()].flatMap(({ name, partitions }) =>
    partitions.filter(({ replicas }) => replicas.includes(nodeId)).map((each) => ({ ...each, topic: name })),
  );
  return withCluster(services, async (_, { members }) => {
    const { state } = memberOf(members, nodeId);
    if (members.length === 1) throw new HttpError(409, `node ${nodeId} is the only one`);
    if (!isDryRun)
      operations.start(`Remove node ${nodeId}`, (signal) =>
        followCluster(services, async function* (client) {
          // A removed node gets no more updates, not even of its removal, so ask the remaining nodes.
          const staying = members.filter((each) => each.nodeId !== nodeId && each.state === 'up');
          await client.prefer(staying.map(({ raftHost, raftPort }) => formatAddress(raftHost, raftPort)));
          yield* client.removeNode(nodeId, signal);
        }),
      );
    const others = members.length - 1;
    // Where every other node has a replica already, there is none to copy.
    const moved = held.filter(({ replicas }) => replicas.length <= others);
    const bytes = moved.reduce((sum, each) => sum + logBytesOf(each), 0);
    const lost = held.filter(({ replicas }) => replicas.length === 1 && state === 'fenced');
    const short = held.filter(({ replicas }) => replicas.length > others);
    const names = listed(lost.map(({ topic, partition }) => `${topic}-${partition}`));
    return {
      effects: [
        moved.length === 0
          ? `Removes node ${nodeId}. Nothing needs to be copied.`
          : `Moves ${counted(moved.length, 'replica')} (${sized(bytes)}) from node ${nodeId} to the others, then removes it.`,
        `${counted(others, 'node')} ${others === 1 ? 'stays' : 'stay'}. The process of node ${nodeId} ends by itself; its data folder is of no more use.`,
      ],
      warnings: [
        ...(lost.length > 0
          ? [`Node ${nodeId} is away and has the only copy of ${counted(lost.length, 'partition')}: ${names}.`]
          : []),
        ...(short.length > 0
          ? [`${counted(short.length, 'partition')} will have fewer replicas: there are not enough other nodes.`]
          : []),
      ],
      command: chronikCommand(services.node.facts, 'cluster', 'remove-node', nodeId),
      confirm: `node ${nodeId}`,
    };
  });
}

/** Cancels a node's ongoing removal. */
export function cancelRemoval(services: WebServices, nodeId: number, isDryRun: boolean): Promise<Preview> {
  return withCluster(services, async (client, { members }) => {
    if (memberOf(members, nodeId).state !== 'draining') return { effects: [] };
    if (!isDryRun) await client.cancelRemoval(nodeId);
    return {
      effects: [`Node ${nodeId} stays in the cluster. Replicas that have moved away stay where they are.`],
      command: chronikCommand(services.node.facts, 'cluster', 'remove-node', nodeId, '--cancel'),
    };
  });
}

function memberOf(members: readonly MemberFacts[], nodeId: number): MemberFacts {
  const member = members.find((each) => each.nodeId === nodeId);
  if (member === undefined)
    throw new HttpError(404, `there is no node ${nodeId}; there are ${members.map((each) => each.nodeId).join(', ')}`);
  return member;
}
