import { AclOperation, AclResource } from '../api/index.ts';
import {
  changePasswords,
  commitOffsets,
  committedOffsets,
  createAcls,
  existingTopics,
  type KafkaClient,
  listAcls,
  listUsers,
  noPartition,
  partitionKey,
  ResourceType,
} from '../client/index.ts';
import { AclPermission, type AclRule, aclKey, PatternType } from '../security/index.ts';
import { planQueries, type SeedQueries } from './plan-queries.ts';
import { planSchemas, type SeedRegistry } from './plan-schemas.ts';
import { planSettings } from './plan-settings.ts';
import { planRecords, planTopic, type TopicPlan } from './plan-topics.ts';
import type { Seed, SeedGroup } from './seed.ts';
import { at, type Step } from './step.ts';

export type { Step };

/** The cluster that a seed is applied to. */
export interface SeedTarget {
  readonly client: KafkaClient;
  /** Asked only if the seed uses schemas. */
  readonly registry: SeedRegistry;
  readonly queries: SeedQueries;
}

/** Compares a seed with the cluster, and lets the cluster validate the changes. Changes nothing. Throws InputError. */
export async function planSeed(seed: Seed, { client, registry, queries }: SeedTarget): Promise<Step[]> {
  const steps = await planClusterSettings(client, seed);
  const schemas = await planSchemas(seed.schemas, registry);
  const hasSchemas = schemas.every(({ run }) => run === undefined);
  const topics = new Map<string, TopicPlan>();
  const records: Step[] = [];
  for (const topic of seed.topics) {
    const plan = await at(topic.place, () => planTopic(client, topic));
    topics.set(topic.name, plan);
    records.push(...(await at(topic.place, () => planRecords(client, topic, plan, registry, hasSchemas))));
  }
  steps.push(...schemas, ...[...topics.values()].flatMap((plan) => plan.steps), ...records);
  for (const group of seed.groups) steps.push(...(await at(group.place, () => planGroup(client, group, topics))));
  // ACLs come late, because they may take permissions from the user who applies the seed. The owners of queries need them.
  steps.push(...(await planUsers(client, seed)), ...(await planAcls(client, seed)));
  return [...steps, ...(await planQueries(seed.queries, queries))];
}

/** Stops at the first step that fails, with InputError. */
export async function applyPlan(steps: readonly Step[]): Promise<void> {
  for (const { place, run } of steps) if (run !== undefined) await at(place, run);
}

async function planClusterSettings(client: KafkaClient, { settings }: Seed): Promise<Step[]> {
  if (settings.length === 0) return [];
  const { brokers } = await client.metadata([]);
  const all = { resourceType: ResourceType.Broker, resourceName: '' };
  // Only a broker shows the settings that it was started with.
  return planSettings(client, 'setting', all, settings, { ...all, resourceName: String(brokers[0]!.nodeId) });
}

/** A committed offset is never overwritten: the group would skip records or read them again. */
async function planGroup(
  client: KafkaClient,
  group: SeedGroup,
  topics: ReadonlyMap<string, TopicPlan>,
): Promise<Step[]> {
  const { name } = group;
  const steps = await planSettings(
    client,
    'group',
    { resourceType: ResourceType.Group, resourceName: name },
    group.configs,
  );
  if (group.offsets.length === 0) return steps;
  const committed = new Map((await committedOffsets(client, name)).map((each) => [partitionKey(each), each.committed]));
  for (const { topic, partition, offset, place } of group.offsets) {
    await at(place, async () => {
      const count = topics.get(topic)?.partitions ?? (await existingTopics(client, [topic]))[0]!.partitions.length;
      if (partition >= count) throw noPartition(topic, count, partition);
    });
    const present = committed.get(partitionKey({ topic, partition }));
    const step = { kind: 'offset', name, place, detail: `${topic}-${partition} at ${present ?? offset}` } as const;
    const run = (): Promise<void> => commitOffsets(client, name, topic, [{ partition, after: offset }]);
    if (present === undefined) steps.push({ ...step, action: 'create', run });
    else steps.push({ ...step, action: present === offset ? 'none' : 'keep' });
  }
  return steps;
}

/** Brokers do not reveal passwords, so that those of existing users cannot be compared. */
async function planUsers(client: KafkaClient, { users }: Seed): Promise<Step[]> {
  if (users.length === 0) return [];
  const present = new Set((await at(users[0]!.place, () => listUsers(client))).map(({ name }) => name));
  return users.map(({ name, password, place }): Step => {
    if (present.has(name)) return { action: 'keep', kind: 'user', name, detail: 'has a password already', place };
    return {
      action: 'create',
      kind: 'user',
      name,
      detail: '',
      place,
      run: () => changePasswords(client, name, password),
    };
  });
}

async function planAcls(client: KafkaClient, { acls }: Seed): Promise<Step[]> {
  if (acls.length === 0) return [];
  const present = new Set((await at(acls[0]!.place, () => listAcls(client))).map(aclKey));
  return acls.map(({ rule, place }): Step => {
    const step = { kind: 'acl', name: rule.principal, detail: aclText(rule), place } as const;
    if (present.has(aclKey(rule))) return { ...step, action: 'none' };
    return { ...step, action: 'create', run: () => createAcls(client, [rule]) };
  });
}

function aclText({ permission, operation, resourceType, resourceName, patternType, host }: AclRule): string {
  const nameOf = (codes: object, code: number): string => Object.entries(codes).find(([, each]) => each === code)![0];
  const resource = `${nameOf(AclResource, resourceType)} ${resourceName}${patternType === PatternType.Prefixed ? '*' : ''}`;
  const from = host === '*' ? '' : ` from ${host}`;
  return `${nameOf(AclPermission, permission)} ${nameOf(AclOperation, operation)} on ${resource}${from}`;
}
