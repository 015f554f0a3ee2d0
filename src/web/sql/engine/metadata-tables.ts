import {
  allGroups,
  committedOffsets,
  describeSettings,
  EARLIEST,
  groupState,
  type KafkaClient,
  LATEST,
  type ListedGroup,
  offsetsAt,
  partitionKey,
  partitionSizes,
  ResourceType,
  type TopicPartition,
  UNKNOWN_SIZE,
} from '../../../client/index.ts';
import { describeConfigsApi } from '../../../protocol/generated/describe-configs.ts';
import { lagOf } from '../../../protocol/index.ts';
import type { SqlColumn } from '../messages.ts';
import { METADATA_TABLES } from '../metadata-names.ts';
import { queryError } from '../sql-error.ts';
import type { DuckThread } from './duck-thread.ts';

type Row = Readonly<Record<string, unknown>>;

interface MetadataTable {
  /** Names and types of the columns. */
  readonly columns: Readonly<Record<string, string>>;
  read(kafka: KafkaClient): Promise<readonly Row[]>;
}

/** Maximum number of groups queried concurrently. */
const GROUPS_AT_ONCE = 16;
const SIZE_COLUMNS = { size_bytes: 'BIGINT', index_size_bytes: 'BIGINT', remote_size_bytes: 'BIGINT' };
const SOURCES = ['', 'topic', 'broker', 'all brokers', 'file or flag', 'default'];

/** Tables about the cluster itself, in the schema `chronik`. Read when a query names them. */
const metadataTables: Readonly<Record<(typeof METADATA_TABLES)[number], MetadataTable>> = {
  topics: {
    columns: {
      topic: 'VARCHAR',
      partitions: 'INTEGER',
      replicas: 'INTEGER',
      internal: 'BOOLEAN',
      records: 'BIGINT',
      current_table: 'VARCHAR',
      ...SIZE_COLUMNS,
    },
    async read(kafka) {
      const partitions = await readPartitions(kafka);
      const { topics } = await kafka.metadata(null);
      const compacted = await compactedOf(
        kafka,
        topics.flatMap(({ name, isInternal }) => (isInternal ? [] : name!)),
      );
      const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
      /** Null unless all partitions have the figure. */
      const total = (topic: string | null, column: string): number | null =>
        byTopic
          .get(topic ?? '')
          ?.reduce<number | null>(
            (sum, row) => (sum === null || row[column] === null ? null : sum + Number(row[column])),
            0,
          ) ?? null;
      return topics.map(({ name, isInternal, partitions }) => ({
        topic: name,
        partitions: partitions.length,
        replicas: partitions[0]?.replicaNodes.length ?? 0,
        internal: isInternal,
        ...Object.fromEntries(['records', ...Object.keys(SIZE_COLUMNS)].map((column) => [column, total(name, column)])),
        // Every topic has this table, but only a compacted one is likely to need it.
        current_table: compacted.has(name!) ? `${name}__current` : null,
      }));
    },
  },
  partitions: {
    columns: {
      topic: 'VARCHAR',
      partition: 'INTEGER',
      leader: 'INTEGER',
      leader_epoch: 'INTEGER',
      replicas: 'INTEGER[]',
      in_sync: 'INTEGER[]',
      start_offset: 'BIGINT',
      end_offset: 'BIGINT',
      records: 'BIGINT',
      ...SIZE_COLUMNS,
    },
    read: readPartitions,
  },
  nodes: {
    columns: { node: 'INTEGER', host: 'VARCHAR', port: 'INTEGER', rack: 'VARCHAR', controller: 'BOOLEAN' },
    async read(kafka) {
      const { brokers, controllerId } = await kafka.metadata([]);
      return brokers.map(({ nodeId, host, port, rack }) => ({
        node: nodeId,
        host,
        port,
        rack,
        controller: nodeId === controllerId,
      }));
    },
  },
  groups: {
    columns: { group_id: 'VARCHAR', type: 'VARCHAR', state: 'VARCHAR', protocol: 'VARCHAR', coordinator: 'INTEGER' },
    async read(kafka) {
      const groups = await completeGroupList(kafka);
      return groups.map(({ group, type, state, protocol, coordinator }) => ({
        group_id: group,
        type,
        state,
        protocol,
        coordinator: coordinator.nodeId,
      }));
    },
  },
  members: {
    columns: {
      group_id: 'VARCHAR',
      member: 'VARCHAR',
      instance: 'VARCHAR',
      client: 'VARCHAR',
      host: 'VARCHAR',
      topic: 'VARCHAR',
      partition: 'INTEGER',
    },
    read: (kafka) =>
      forEachGroup(kafka, async (group) => {
        const state = await groupState(kafka, group);
        return (state?.members ?? []).flatMap(({ member, instance, client, host, assigned }) => {
          const partitions = assigned === null || assigned.length === 0 ? [{ topic: null, partition: null }] : assigned;
          return partitions.map((each) => ({ group_id: group, member, instance, client, host, ...each }));
        });
      }),
  },
  lag: {
    columns: {
      group_id: 'VARCHAR',
      topic: 'VARCHAR',
      partition: 'INTEGER',
      committed_offset: 'BIGINT',
      end_offset: 'BIGINT',
      lag: 'BIGINT',
    },
    async read(kafka) {
      const committed = await forEachGroup(kafka, async (group) => {
        const offsets = await committedOffsets(kafka, group);
        return offsets.map((each) => ({ group_id: group, ...each }));
      });
      const ends = await offsetsAt(kafka, distinct(committed), LATEST);
      return committed.map(({ group_id, topic, partition, committed }) => {
        const end = numberOf(ends.get(partitionKey({ topic, partition })));
        return { group_id, topic, partition, committed_offset: committed, end_offset: end, lag: lagOf(committed, end) };
      });
    },
  },
  settings: {
    columns: { resource: 'VARCHAR', name: 'VARCHAR', setting: 'VARCHAR', value: 'VARCHAR', source: 'VARCHAR' },
    async read(kafka) {
      const { brokers } = await kafka.metadata([]);
      const { topics } = await kafka.metadata(null);
      const resources = [
        ...brokers.map(({ nodeId }) => ({ resourceType: ResourceType.Broker, resourceName: String(nodeId) })),
        ...topics.map(({ name }) => ({ resourceType: ResourceType.Topic, resourceName: name ?? '' })),
      ];
      const settings = await describeSettings(kafka, resources);
      return resources.flatMap(({ resourceType, resourceName }, index) =>
        settings[index]!.map(({ name, value, configSource }) => ({
          resource: resourceType === ResourceType.Topic ? 'topic' : 'broker',
          name: resourceName,
          setting: name,
          value,
          source: SOURCES[configSource] ?? null,
        })),
      );
    },
  },
};

/** The columns of each table, by its name. */
export function metadataColumns(): ReadonlyMap<string, readonly SqlColumn[]> {
  const listed = ({ columns }: MetadataTable): SqlColumn[] =>
    Object.entries(columns).map(([name, type]) => ({ name, type }));
  return new Map(METADATA_TABLES.map((name) => [name, listed(metadataTables[name])]));
}

/** Reads a table into the engine. Throws SqlError if there is none of that name. */
export async function fillTable(name: string, kafka: KafkaClient, duck: DuckThread): Promise<void> {
  if (!(METADATA_TABLES as readonly string[]).includes(name)) {
    const hint = `there are ${METADATA_TABLES.join(', ')}`;
    throw queryError(`there is no table chronik.${name}`, { type: 'TableNotFound', status: 404, hint });
  }
  const table = metadataTables[name as keyof typeof metadataTables];
  const shape = JSON.stringify([table.columns]);
  const rows = JSON.stringify(await table.read(kafka));
  await duck.ask(fill(name, shape), [rows]);
}

function fill(name: string, shape: string): string {
  return `create or replace table chronik.${name} as select unnest(from_json($1::varchar, '${shape}'), recursive := true)`;
}

async function readPartitions(kafka: KafkaClient): Promise<(Row & { topic: string })[]> {
  const { topics } = await kafka.metadata(null);
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ topic: name ?? '', partition: each.partitionIndex, each })),
  );
  const [starts, ends] = await Promise.all([EARLIEST, LATEST].map((at) => offsetsAt(kafka, partitions, at)));
  const sizes = await partitionSizes(kafka, partitions);
  return partitions.map(({ topic, partition, each }) => {
    const key = partitionKey({ topic, partition });
    const start = numberOf(starts!.get(key));
    const end = numberOf(ends!.get(key));
    const size = sizes.get(key) ?? UNKNOWN_SIZE;
    return {
      topic,
      partition,
      leader: each.leaderId < 0 ? null : each.leaderId,
      leader_epoch: each.leaderEpoch,
      replicas: each.replicaNodes,
      in_sync: each.isrNodes,
      start_offset: start,
      end_offset: end,
      records: start === null || end === null ? null : end - start,
      size_bytes: size.sizeBytes,
      index_size_bytes: size.indexSizeBytes,
      // A partition has no part in the store until its first upload.
      remote_size_bytes: size.sizeBytes === null ? null : (size.remoteSizeBytes ?? 0),
    };
  });
}

/** Leaves out the topics whose settings the user may not see. */
async function compactedOf(kafka: KafkaClient, topics: readonly string[]): Promise<ReadonlySet<string>> {
  const resources = topics.map((resourceName) => ({
    resourceType: ResourceType.Topic,
    resourceName,
    configurationKeys: ['cleanup.policy'],
  }));
  const { results } = await kafka.ask(describeConfigsApi, { resources });
  return new Set(
    results.flatMap(({ resourceName, configs }) => (configs[0]?.value?.includes('compact') ? resourceName : [])),
  );
}

function numberOf(offset: unknown): number | null {
  return typeof offset === 'number' ? offset : null;
}

function distinct(partitions: readonly TopicPartition[]): TopicPartition[] {
  return [...new Map(partitions.map((each) => [partitionKey(each), each])).values()];
}

async function completeGroupList(kafka: KafkaClient): Promise<readonly ListedGroup[]> {
  const { groups, silent } = await allGroups(kafka);
  if (silent.length === 0) return groups;
  const hint = 'check `chronik cluster status`, and run the query again';
  throw queryError(`the groups of ${silent.join(', ')} could not be listed`, {
    status: 503,
    type: 'ServiceUnavailable',
    hint,
  });
}

async function forEachGroup<Found>(
  kafka: KafkaClient,
  read: (group: string) => Promise<readonly Found[]>,
): Promise<Found[]> {
  const groups = await completeGroupList(kafka);
  const found: Found[] = [];
  for (let next = 0; next < groups.length; next += GROUPS_AT_ONCE) {
    const some = groups.slice(next, next + GROUPS_AT_ONCE);
    for (const rows of await Promise.all(some.map(({ group }) => read(group)))) for (const row of rows) found.push(row);
  }
  return found;
}
