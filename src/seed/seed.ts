import { readFileSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../api/index.ts';
import { HttpError, strictText } from '../base/index.ts';
import {
  completeDefinition,
  DEFINITION_FIELDS,
  type Definition,
  LIST_FIELDS,
  TEXT_FIELDS,
} from '../saved-queries/index.ts';
import { ACL_PRESETS, AclPermission, type AclRule, PatternType, presetAcls, problemOf } from '../security/index.ts';
import { Fields, InputError, type Locate } from './fields.ts';
import { recordJson } from './record-json.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

interface Placed {
  /** Where the user wrote it, such as `seed.yaml:12`. */
  readonly place: string;
}

export interface SeedSetting extends Placed {
  readonly name: string;
  readonly value: string;
}

export interface SeedRecord extends Placed {
  /** The record as the HTTP API takes it. */
  readonly json: string;
}

export interface SeedTopic extends Placed {
  readonly name: string;
  readonly partitions: number | undefined;
  readonly replicationFactor: number | undefined;
  readonly configs: readonly SeedSetting[];
  readonly records: readonly SeedRecord[];
}

export interface SeedSchema extends Placed {
  readonly subject: string;
  readonly type: 'AVRO' | 'PROTOBUF' | 'JSON';
  readonly schema: string;
  readonly references: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
}

export interface SeedGroup extends Placed {
  readonly name: string;
  readonly configs: readonly SeedSetting[];
  readonly offsets: readonly (Placed & {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  })[];
}

export interface SeedQuery extends Placed {
  readonly name: string;
  readonly owner: string | undefined;
  readonly definition: Definition;
}

/** What a cluster is to have. */
export interface Seed {
  readonly settings: readonly SeedSetting[];
  readonly topics: readonly SeedTopic[];
  readonly schemas: readonly SeedSchema[];
  readonly users: readonly (Placed & { readonly name: string; readonly password: string })[];
  readonly acls: readonly (Placed & { readonly rule: AclRule })[];
  readonly groups: readonly SeedGroup[];
  readonly queries: readonly SeedQuery[];
}

export const EMPTY_SEED: Seed = { settings: [], topics: [], schemas: [], users: [], acls: [], groups: [], queries: [] };

const SCHEMA_TYPES = { avro: 'AVRO', protobuf: 'PROTOBUF', json: 'JSON' } as const;
const TYPE_OF_EXTENSION: Readonly<Record<string, keyof typeof SCHEMA_TYPES>> = {
  '.avsc': 'avro',
  '.proto': 'protobuf',
};
const ACL_RESOURCES = ['topics', 'groups', 'transactionalIds', 'cluster', 'schemas'];

/** Checks the content of a seed file. Files of schemas are relative to `folder`. Throws InputError. */
export function seedOf(content: unknown, locate: Locate, environment: Environment, folder = '.'): Seed {
  const seed = new Fields(content, Object.keys(EMPTY_SEED), locate);
  const topics = seed.objects('topics', ['name', 'partitions', 'replicationFactor', 'configs', 'records'], 'name');
  const schemas = seed.objects('schemas', ['subject', 'type', 'schema', 'file', 'references']);
  const users = seed.objects('users', ['name', 'password', 'passwordVariable']);
  const acls = seed.objects('acls', [
    'principal',
    'preset',
    'operations',
    ...ACL_RESOURCES,
    'prefixed',
    'host',
    'deny',
  ]);
  return {
    settings: seed.settings('settings'),
    topics: distinct(topics.map(topicOf)),
    schemas: schemas.map((schema) => schemaOf(schema, folder)),
    users: distinct(users.map((user) => userOf(user, environment))),
    acls: acls.flatMap(aclsOf),
    groups: distinct(seed.objects('groups', ['name', 'configs', 'offsets']).map(groupOf)),
    queries: distinct(seed.objects('queries', ['name', 'owner', ...DEFINITION_FIELDS]).map(queryOf)),
  };
}

/** Reads `name:partitions:replicas:cleanup policy`, as in KAFKA_CREATE_TOPICS. Throws InputError. */
export function topicsOfList(list: string, place: string): SeedTopic[] {
  const entries = list.split(/[\s,;]+/).filter((entry) => entry !== '');
  return entries.map((entry) => {
    const [, name, partitions, replicas, policy] = /^([^:]+)(?::(\d*)(?::(\d*)(?::(\w+))?)?)?$/.exec(entry) ?? [];
    if (name === undefined)
      throw new InputError(`${place}: "${entry}" must be NAME[:PARTITIONS[:REPLICAS[:compact]]], such as orders:3:1`);
    return {
      place,
      name,
      partitions: partitions ? Number(partitions) : undefined,
      replicationFactor: replicas ? Number(replicas) : undefined,
      configs: policy === undefined ? [] : [{ name: 'cleanup.policy', value: policy, place }],
      records: [],
    };
  });
}

/** Adds topics without records. One that is declared already gains what it left open. Throws InputError. */
export function withTopics(seed: Seed, added: readonly SeedTopic[]): Seed {
  const topics = new Map(seed.topics.map((topic) => [topic.name, topic]));
  for (const topic of added) {
    const first = topics.get(topic.name) ?? topic;
    const agreed = <Value>(field: string, declared: Value | undefined, value: Value | undefined): Value | undefined => {
      if (declared === undefined || value === undefined || declared === value) return declared ?? value;
      throw new InputError(
        `${topic.place}: ${topic.name} has ${field} ${value}, but ${declared} at ${first.place}; remove one of them`,
      );
    };
    const configs = [...first.configs];
    for (const setting of topic.configs) {
      const declared = configs.find(({ name }) => name === setting.name);
      if (declared === undefined) configs.push(setting);
      else agreed(setting.name, declared.value, setting.value);
    }
    const partitions = agreed('partitions', first.partitions, topic.partitions);
    const replicationFactor = agreed('replicationFactor', first.replicationFactor, topic.replicationFactor);
    topics.set(topic.name, { ...first, partitions, replicationFactor, configs });
  }
  return { ...seed, topics: [...topics.values()] };
}

function distinct<Item extends Placed & { readonly name: string }>(items: Item[]): Item[] {
  for (const [first, second] of Map.groupBy(items, ({ name }) => name).values())
    if (second !== undefined) throw new InputError(`${second.place}: ${second.name} is already at ${first!.place}`);
  return items;
}

function topicOf(topic: Fields): SeedTopic {
  return {
    place: topic.place(),
    name: topic.requiredText('name'),
    partitions: topic.integer('partitions', 1),
    replicationFactor: topic.integer('replicationFactor', 1, 32_767),
    configs: topic.settings('configs'),
    records: topic.list('records').map((record, index) => {
      return { json: recordJson(record), place: topic.place('records', index) };
    }),
  };
}

function schemaOf(fields: Fields, folder: string): SeedSchema {
  const [given, file] = [fields.any('schema'), fields.text('file')];
  if ((given === undefined) === (file === undefined)) throw fields.mistake('a schema needs either schema or file');
  let schema = typeof given === 'string' ? given : JSON.stringify(given);
  try {
    if (file !== undefined) schema = strictText(readFileSync(resolve(folder, file)));
  } catch (error) {
    throw fields.mistake(`cannot read the schema: ${(error as Error).message}`, 'file');
  }
  if (schema.trim() === '') throw fields.mistake('the schema is empty');
  const type = fields.choice('type', ['avro', 'protobuf', 'json']) ?? TYPE_OF_EXTENSION[extname(file ?? '')] ?? 'avro';
  const references = fields.objects('references', ['name', 'subject', 'version']).map((reference) => ({
    name: reference.requiredText('name'),
    subject: reference.requiredText('subject'),
    version: reference.integer('version', 1) ?? reference.missing('version'),
  }));
  return {
    place: fields.place(),
    subject: fields.requiredText('subject'),
    type: SCHEMA_TYPES[type],
    schema,
    references,
  };
}

function userOf(user: Fields, environment: Environment): Seed['users'][number] {
  const variable = user.text('passwordVariable');
  if (variable !== undefined && user.any('password') !== undefined)
    throw user.mistake('a user has either password or passwordVariable');
  const password = variable === undefined ? user.requiredText('password') : environment[variable];
  if (!password) throw user.mistake(`the environment variable ${variable} is not set`, 'passwordVariable');
  return { place: user.place(), name: user.requiredText('name'), password };
}

/** The fields are the options of `chronik acl add`. */
function aclsOf(acl: Fields): Seed['acls'] {
  const preset = acl.choice('preset', ACL_PRESETS);
  const common = { principal: acl.requiredText('principal'), host: acl.text('host') ?? '*' };
  const [topics, groups, transactionalIds] = [acl.texts('topics'), acl.texts('groups'), acl.texts('transactionalIds')];
  const [isPrefixed, hasCluster, hasSchemas] = [acl.flag('prefixed'), acl.flag('cluster'), acl.flag('schemas')];
  const schemasTopic = hasSchemas ? '_schemas' : undefined;
  const operations = acl.texts('operations').map((name) => {
    if (Object.hasOwn(AclOperation, name)) return AclOperation[name as keyof typeof AclOperation];
    throw acl.mistake(`unknown operation "${name}"; there are ${Object.keys(AclOperation).join(', ')}`, 'operations');
  });
  if ((preset === undefined) === (operations.length === 0))
    throw acl.mistake('an ACL needs either preset or operations');
  if (preset !== undefined && acl.flag('deny')) throw acl.mistake('a preset cannot be denied: name the operations');
  const patternType = isPrefixed ? PatternType.Prefixed : PatternType.Literal;
  const named = (resourceType: AclResource, names: readonly string[], pattern: PatternType = patternType) =>
    names.map((resourceName) => ({ resourceType, resourceName, patternType: pattern }));
  const resources = [
    ...named(AclResource.Topic, topics),
    ...named(AclResource.Group, groups),
    ...named(AclResource.TransactionalId, transactionalIds),
    ...named(AclResource.Cluster, hasCluster ? [CLUSTER_RESOURCE] : [], PatternType.Literal),
    ...named(AclResource.Topic, schemasTopic === undefined ? [] : [schemasTopic], PatternType.Literal),
  ];
  if (resources.length === 0) throw acl.mistake(`an ACL needs one of ${ACL_RESOURCES.join(', ')}`);
  const permission = acl.flag('deny') ? AclPermission.Deny : AclPermission.Allow;
  const rules =
    preset === undefined
      ? resources.flatMap((each) => operations.map((operation) => ({ ...each, ...common, operation, permission })))
      : presetAcls({ preset, ...common, topics, groups, transactionalIds, isPrefixed, schemasTopic, hasCluster });
  if (typeof rules === 'string') throw acl.mistake(rules);
  const problem = rules.map(problemOf).find((each) => each !== undefined);
  if (problem !== undefined) throw acl.mistake(problem);
  return rules.map((rule) => ({ place: acl.place(), rule }));
}

function groupOf(group: Fields): SeedGroup {
  const offsets = group.objects('offsets', ['topic', 'partition', 'offset']).map((each) => ({
    place: each.place(),
    topic: each.requiredText('topic'),
    partition: each.integer('partition') ?? 0,
    offset: each.integer('offset', 0, Number.MAX_SAFE_INTEGER) ?? each.missing('offset'),
  }));
  return { place: group.place(), name: group.requiredText('name'), configs: group.settings('configs'), offsets };
}

function queryOf(query: Fields): SeedQuery {
  const name = query.requiredText('name');
  const given = Object.fromEntries([
    ...TEXT_FIELDS.map((field) => [field, query.text(field)]),
    ...LIST_FIELDS.map((field) => [
      field,
      typeof query.any(field) === 'string' ? [query.text(field)] : query.texts(field),
    ]),
    ...['above', 'below'].map((field) => [field, query.number(field)]),
    ...['newRecords', 'silent'].map((field) => [field, query.flag(field)]),
  ]);
  try {
    return { place: query.place(), name, owner: query.text('owner'), definition: completeDefinition(name, given) };
  } catch (error) {
    throw error instanceof HttpError ? query.mistake(error.message) : error;
  }
}
