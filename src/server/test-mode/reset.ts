import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  allGroups,
  allTransactions,
  changePasswords,
  changeQuotas,
  deleteAcls,
  deleteGroup,
  fenceProducer,
  type KafkaClient,
  listQuotas,
  listUsers,
  ResourceType,
  transactionState,
} from '../../client/index.ts';
import { applyPlan, planSeed, type Seed } from '../../seed/index.ts';
import { localQueries } from '../seeding/local-queries.ts';
import { localRegistry } from '../seeding/local-registry.ts';
import type { ClientGate } from './clients/client-gate.ts';
import type { Participant } from './clients/members.ts';
import type { Epochs } from './epochs.ts';
import { describeGroup, removeMembers } from './groups.ts';
import type { TestNodes } from './nodes.ts';
import { endingTransaction, endsOf, logEndsOf, missingCoordinators, userTopics } from './settle.ts';
import type { TestClock } from './test-clock.ts';
import { CLUSTER_WAIT_MS, waitUntil } from './wait.ts';

/** For a consumer that may have ended without a word. Java's sends a heartbeat every 3 s, and reconnects within 1 s. */
const ABSENT_MEMBER_WAIT_MS = 4_000;
/** The longest pause between the retries of Java's and librdkafka's producers, by default. */
const RETRY_WAIT_MS = 1_000;

/** What a reset works on. */
export interface TestState {
  readonly nodes: TestNodes;
  readonly gate: ClientGate;
  readonly epochs: Epochs;
  readonly clock: TestClock;
}

/** Resolves when all nodes know the result. Throws InputError. */
export async function applySeed(nodes: TestNodes, client: KafkaClient, seed: Seed): Promise<void> {
  const { server } = nodes;
  const target = { client, registry: localRegistry(client, server.config), queries: localQueries(server) };
  await applyPlan(await planSeed(seed, target));
  await catchUp(nodes);
}

/**
 * Deletes what clients have created, and applies the seeds. The nodes keep running: after a restart with empty disks,
 * clients that outlive the reset would meet lower epochs, and their producer ids would be given out again. Returns
 * warnings about clients that may carry something into the next test.
 */
export async function reset({ nodes, gate, epochs, clock }: TestState, seeds: readonly Seed[]): Promise<string[]> {
  for (const id of nodes.ids) if (nodes.state(id) === 'isolated') await nodes.reconnect(id);
  await nodes.start(...nodes.ids);
  await allRegistered(nodes);
  const client = nodes.client();
  try {
    gate.hold('joins');
    await catchUp(nodes);
    const coordinators = () => missingCoordinators(nodes, 'groups') ?? missingCoordinators(nodes, 'transactions');
    await waitUntil('the coordinators', coordinators, CLUSTER_WAIT_MS);
    const warnings = (await Promise.all([emptyGroups(client, gate), awaitRetries(gate)])).flat();
    // A Metadata request would create a deleted topic again, with the default settings.
    gate.hold('all');
    await waitUntil('requests', () => gate.inProgress[0]).catch(() => {
      warnings.push(...gate.inProgress.map((request) => `a request ${request} has not ended before the reset`));
    });
    const { answers } = nodes.server;
    for (const { name } of await answers.savedQueries({ name: null })) await answers.deleteQuery({ name });
    await endTransactions(nodes, client);
    for (const { group } of (await allGroups(client)).groups) await deleteGroup(client, group);
    const deleted = logEndsOf(nodes);
    await deleteAllTopics(nodes, gate, epochs);
    await deleteSettings(nodes, client);
    await catchUp(nodes);
    clock.nextTest();
    for (const seed of seeds) await applySeed(nodes, client, seed);
    // Requests that are in the sockets by now were sent before the reset returned.
    await nextTurn();
    gate.nextTest(deleted, endsOf(nodes));
    return warnings;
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

/** A consumer that still runs must notice its removal before the topics change, or it would read records twice. */
async function emptyGroups(client: KafkaClient, { members, connections }: ClientGate): Promise<string[]> {
  const removed = new Set<string | undefined>();
  for (const { group, state } of (await allGroups(client)).groups) {
    const described = state === 'EMPTY' ? undefined : await describeGroup(client, group);
    if (described === undefined) continue;
    await removeMembers(client, group, described);
    for (const { member } of described.members) removed.add(member);
  }
  const sinceMs = performance.now();
  const isAwaited = ({ connection, memberId }: Participant): boolean =>
    (removed.has(memberId) && !connection.signal.aborted) || performance.now() - sinceMs < ABSENT_MEMBER_WAIT_MS;
  await waitUntil('consumers', () => (members.believers().some(isAwaited) ? 'silent' : undefined)).catch(() => {});
  const silent = members.believers().filter(({ connection }) => connections.hasClient(connection.clientId));
  const warnings = silent.map(
    ({ group, connection }) =>
      `the client ${connection.clientId} has sent no heartbeat to the group ${group} during the reset, so it may get records of the next test twice: close it before the reset`,
  );
  return [...new Set(warnings)];
}

/** A retry cannot be told from a new write, so it should come while the old topic exists. */
async function awaitRetries({ writes, connections }: ClientGate): Promise<string[]> {
  const pending = () => writes.failed.filter(({ connection }) => connections.isPresent(connection));
  const look = () => pending().find(({ atMs }) => performance.now() - atMs < RETRY_WAIT_MS)?.partition;
  await waitUntil('producers', look, RETRY_WAIT_MS).catch(() => {});
  return pending()
    .filter(({ connection }) => connections.hasClient(connection.clientId))
    .map(
      ({ connection, partition }) =>
        `the last write of the client ${connection.clientId} to ${partition} has failed, and it may send it again in the next test: flush or close the producer before the reset`,
    );
}

/** A late marker would take an offset of the new topic. */
async function endTransactions(nodes: TestNodes, client: KafkaClient): Promise<void> {
  for (const { transactionalId, state } of (await allTransactions(client)).transactions) {
    const open = state === 'ONGOING' ? await transactionState(client, transactionalId) : undefined;
    if (open !== undefined) await fenceProducer(client, open);
  }
  await waitUntil('transactions to end', () => endingTransaction(nodes), CLUSTER_WAIT_MS);
}

/** Through the controller, because `delete.topic.enable` is for clients. */
async function deleteAllTopics(nodes: TestNodes, { topicIds }: ClientGate, epochs: Epochs): Promise<void> {
  await catchUp(nodes);
  const topics = userTopics(nodes);
  for (const topic of topics) {
    epochs.note(topic.name, nodes.servers);
    topicIds.keep(topic);
  }
  epochs.nextTest();
  await Promise.all(topics.map(({ id }) => nodes.server.parts.node.controller.deleteTopic(id)));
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
