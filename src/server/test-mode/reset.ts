import {
  allGroups,
  allTransactions,
  changePasswords,
  changeQuotas,
  deleteAcls,
  deleteGroup,
  deleteTopics,
  fenceProducer,
  type KafkaClient,
  listQuotas,
  listUsers,
  ResourceType,
  topicRefusal,
  transactionState,
} from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { applyPlan, planSeed, type Seed } from '../../seed/index.ts';
import { localRegistry } from '../seeding/local-registry.ts';
import type { ClientGate } from './client-gate.ts';
import { describeGroup, removeMembers } from './groups.ts';
import type { TestNodes } from './nodes.ts';
import { CLUSTER_WAIT_MS, waitUntil } from './wait.ts';

/** Resolves when all nodes know the result. Throws InputError. */
export async function applySeed(nodes: TestNodes, client: KafkaClient, seed: Seed): Promise<void> {
  await applyPlan(await planSeed(seed, { client, registry: localRegistry(client, nodes.server.config) }));
  await catchUp(nodes);
}

/**
 * Deletes what clients have created, and applies the seed again. The nodes keep running: after a restart with empty
 * disks, clients that outlive the reset would meet lower epochs, and their producer ids would be given out again.
 */
export async function reset(nodes: TestNodes, gate: ClientGate, seed: Seed): Promise<void> {
  for (const id of nodes.ids) if (nodes.state(id) === 'isolated') await nodes.reconnect(id);
  await nodes.start(...nodes.ids);
  await allRegistered(nodes);
  const client = nodes.client();
  try {
    gate.hold('joins');
    await catchUp(nodes);
    await emptyGroups(client, gate);
    // A Metadata request would create a deleted topic again, with the default settings.
    gate.hold('all');
    await abortTransactions(client);
    for (const { group } of (await allGroups(client)).groups) await deleteGroup(client, group);
    await deleteAllTopics(nodes, client);
    await deleteSettings(nodes, client);
    await catchUp(nodes);
    await applySeed(nodes, client, seed);
  } finally {
    gate.release();
    client.close();
  }
}

/** Resolves when each node tells clients of all others. */
export function allRegistered(nodes: TestNodes): Promise<void> {
  const look = (): string | undefined => {
    const counts = nodes.servers.map(({ parts }) => parts.node.metadata.brokers.size);
    return counts.every((count) => count >= nodes.ids.length) ? undefined : `they know ${counts.join(', ')} brokers`;
  };
  return waitUntil('the nodes to find each other', look, CLUSTER_WAIT_MS);
}

async function catchUp(nodes: TestNodes): Promise<void> {
  await Promise.all(nodes.servers.map(({ parts }) => parts.node.controller.catchUp()));
}

/** A consumer that still runs must notice its removal before the topics change, or it would keep its old position. */
async function emptyGroups(client: KafkaClient, gate: ClientGate): Promise<void> {
  const removed: string[] = [];
  for (const { group, state } of (await allGroups(client)).groups) {
    const described = state === 'EMPTY' ? undefined : await describeGroup(client, group);
    if (described === undefined) continue;
    await removeMembers(client, group, described);
    removed.push(...described.members.map(({ member }) => member));
  }
  const isUnaware = (member: string): boolean => gate.isMember(member);
  // A consumer that sends no heartbeats does not fetch either, so that the reset can go on without it.
  await waitUntil('consumers', () => (removed.some(isUnaware) ? 'some are silent' : undefined)).catch(() => {});
}

async function abortTransactions(client: KafkaClient): Promise<void> {
  for (const { transactionalId, state } of (await allTransactions(client)).transactions) {
    const open = state === 'ONGOING' ? await transactionState(client, transactionalId) : undefined;
    if (open !== undefined) await fenceProducer(client, open);
  }
}

async function deleteAllTopics(nodes: TestNodes, client: KafkaClient): Promise<void> {
  const { metadata } = nodes.server.parts.node;
  const names = metadata.topics().flatMap(({ name, internal }) => (internal ? [] : [name]));
  const refused = (await deleteTopics(client, names)).find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (refused !== undefined) throw topicRefusal(refused);
}

/** Also users, ACLs and quotas. */
async function deleteSettings(nodes: TestNodes, client: KafkaClient): Promise<void> {
  const { config, parts } = nodes.server;
  const { metadata, controller } = parts.node;
  for (const type of [ResourceType.Broker, ResourceType.Group, ResourceType.ClientMetrics])
    for (const name of metadata.configuredResources(type)) {
      const removals = new Map([...metadata.dynamicConfigs(type, name).keys()].map((key) => [key, null]));
      await controller.alterConfigs(type, name, removals, { validateOnly: false });
    }
  for (const { name } of await listUsers(client)) await changePasswords(client, name, null);
  for (const { entity, values } of await listQuotas(client))
    await changeQuotas(client, entity, new Map([...values.keys()].map((key) => [key, null])));
  if (config.string('authorizer.class.name') !== '') await deleteAcls(client, {});
}
