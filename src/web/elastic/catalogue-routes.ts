import type { FastifyInstance, FastifyReply } from 'fastify';
import {
  EARLIEST,
  type KafkaClient,
  KafkaError,
  LATEST,
  offsetsAt,
  type PartitionSize,
  partitionKey,
  partitionSizes,
  type TopicPartition,
} from '../../client/index.ts';
import { createTopicsApi } from '../../protocol/generated/create-topics.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { plannedTopic } from '../ingest/index.ts';
import { chosenTopics, Options, SearchError } from '../search/index.ts';
import type { IndexStatus } from '../store/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { CAT_PARAMETERS, sendTable, sizeText } from './cat-table.ts';
import { healthOf } from './health-routes.ts';
import { invalidIndexName } from './refused-routes.ts';
import { choiceIn } from './search-parameters.ts';
import { addMapping } from './setup/install.ts';
import { readPlan } from './setup/templates.ts';

const TAGS = ['Search'];
const CREATE_TIMEOUT_MS = 30_000;

/** Routes that present topics as indices. */
export function catalogueRoutes(app: FastifyInstance, statusOf: (topic: string) => IndexStatus | undefined): void {
  const list = async (
    expression: string,
    query: Readonly<Record<string, string>>,
    reply: FastifyReply,
  ): Promise<FastifyReply> => {
    const { kafka } = reply.request.services;
    const topics = await chosenTopics(kafka, expression, choiceIn(query));
    const [counts, sizes] = await Promise.all([
      recordCounts(kafka, topics),
      partitionSizes(kafka, topics.flatMap(partitionsOf)),
    ]);
    const all = topics.map((topic) => {
      const own = partitionsOf(topic).map((partition) => sizes.get(partitionKey(partition)));
      return rowOf(topic, counts.get(topic.name!), own, statusOf(topic.name!), query);
    });
    return sendTable(reply, all, query);
  };
  const catSchema = {
    tags: TAGS,
    summary: 'Topics with their sizes, and the lag of their search index',
    response: ANSWERS.indices,
    querystring: {
      type: 'object',
      properties: { format: { type: 'string' }, v: { type: 'string', description: 'with names of the columns' } },
    },
  };
  const catOptions = { schema: catSchema, config: { parameters: CAT_PARAMETERS } };
  app.get<{ Querystring: Record<string, string> }>('/_cat/indices', catOptions, ({ query }, reply) =>
    list('', query, reply),
  );
  app.get<{ Params: { topic: string }; Querystring: Record<string, string> }>(
    '/_cat/indices/:topic',
    catOptions,
    ({ params, query }, reply) => list(params.topic, query, reply),
  );

  resolveRoute(app);

  app.head<{ Params: { topic: string } }>(
    '/:topic',
    {
      schema: { tags: TAGS, summary: 'Whether topics exist' },
      config: { parameters: ['local', 'flat_settings', 'include_defaults'] },
    },
    async ({ params, services: { kafka } }, reply) => {
      await chosenTopics(kafka, params.topic);
      return reply.send();
    },
  );

  app.put<{ Params: { topic: string } }>(
    '/:topic',
    {
      schema: { tags: TAGS, summary: 'Create a searchable topic', response: ANSWERS.created },
      config: { access: 'change', parameters: ['timeout', 'master_timeout', 'wait_for_active_shards'] },
    },
    async ({ params: { topic }, body, services }) => {
      // Such a name is a route of Elasticsearch, as in PUT /_mapping.
      if (topic.startsWith('_')) throw invalidIndexName(topic, "must not start with '_'");
      const options = new Options(body ?? {}, 'create index');
      const { mapping, partitions, replicas, policy, retentionMs } = readPlan(options);
      options.end();
      if ((policy ?? retentionMs) !== undefined)
        throw new SearchError(
          '[create index] does not support [lifecycle]: name it in a template, or set retention.ms',
        );
      const planned = await plannedTopic(services, topic);
      const topicId = await createTopic(services.kafka, {
        ...planned,
        ...(partitions !== undefined && { partitions }),
        ...(replicas !== undefined && { replicationFactor: replicas + 1 }),
      });
      await addMapping(services, topicId, mapping);
      return { acknowledged: true, shards_acknowledged: true, index: topic };
    },
  );
  app.delete(
    '/:topic',
    { schema: { tags: TAGS, summary: 'Refused', hide: true }, config: { access: 'read' } },
    async () => {
      throw new SearchError(
        'topics are not deleted here: use the console or `chronik topic delete`',
        'illegal_argument_exception',
      );
    },
  );
}

function resolveRoute(app: FastifyInstance): void {
  app.get<{ Params: { topic: string }; Querystring: Record<string, string> }>(
    '/_resolve/index/:topic',
    {
      schema: { tags: TAGS, summary: 'The topics that names and patterns stand for', response: ANSWERS.resolved },
      config: { parameters: ['expand_wildcards', 'ignore_unavailable', 'allow_no_indices'] },
    },
    async ({ params, query, services: { kafka } }) => {
      const topics = await chosenTopics(kafka, params.topic, { ...choiceIn(query), ignoresUnavailable: true });
      const names = topics.map(({ name }) => name!).sort();
      return { indices: names.map((name) => ({ name, attributes: ['open'] })), aliases: [], data_streams: [] };
    },
  );
}

/** Returns the id of the topic. */
async function createTopic(
  kafka: KafkaClient,
  { name, partitions: numPartitions, replicationFactor, settings }: Awaited<ReturnType<typeof plannedTopic>>,
): Promise<string> {
  const configs = [{ name: 'searchable', value: 'true' }, ...settings.map(([name, value]) => ({ name, value }))];
  const request = {
    topics: [{ name, numPartitions, replicationFactor, assignments: [], configs }],
    timeoutMs: CREATE_TIMEOUT_MS,
  };
  const { topics } = await (await kafka.controller()).ask(createTopicsApi, request);
  const { errorCode, errorMessage, topicId } = topics[0]!;
  if (errorCode === ErrorCode.NONE) return topicId;
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw new KafkaError(errorCode, errorMessage);
  const isThere = errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
  const reason = errorMessage ?? `the topic ${name} cannot be created`;
  throw new SearchError(reason, isThere ? 'resource_already_exists_exception' : 'illegal_argument_exception');
}

function partitionsOf({ name, partitions }: MetadataResponseTopic): TopicPartition[] {
  return partitions.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex }));
}

/** Leaves out the topics with a partition that does not answer at once. */
async function recordCounts(
  kafka: KafkaClient,
  topics: readonly MetadataResponseTopic[],
): Promise<ReadonlyMap<string, number>> {
  const partitions = topics.flatMap(partitionsOf);
  const [starts, ends] = await Promise.all([
    offsetsAt(kafka, partitions, EARLIEST, { patienceMs: 500 }),
    offsetsAt(kafka, partitions, LATEST, { patienceMs: 500 }),
  ]);
  const counts = new Map<string, number>();
  const unknown = new Set<string>();
  for (const partition of partitions) {
    const [start, end] = [starts.get(partitionKey(partition)), ends.get(partitionKey(partition))];
    if (typeof start === 'number' && typeof end === 'number')
      counts.set(partition.topic, (counts.get(partition.topic) ?? 0) + end - start);
    else unknown.add(partition.topic);
  }
  for (const topic of unknown) counts.delete(topic);
  return counts;
}

function rowOf(
  topic: MetadataResponseTopic,
  records: number | undefined,
  sizes: readonly (PartitionSize | undefined)[],
  status: IndexStatus | undefined,
  query: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const { partitions } = topic;
  const sumOf = (part: 'sizeBytes' | 'indexSizeBytes' | 'remoteSizeBytes'): string => {
    const known = sizes.flatMap((each) => each?.[part] ?? []);
    return known.length < sizes.length
      ? ''
      : sizeText(
          known.reduce((sum, bytes) => sum + bytes, 0),
          query,
        );
  };
  const size = sumOf('sizeBytes');
  return {
    health: healthOf(partitions),
    status: 'open',
    index: topic.name!,
    uuid: topic.topicId,
    pri: String(partitions.length),
    rep: String(Math.max(0, (partitions[0]?.replicaNodes.length ?? 1) - 1)),
    'docs.count': records === undefined ? '' : String(records),
    'docs.deleted': '0',
    'store.size': size,
    'pri.store.size': size,
    'index.size': sumOf('indexSizeBytes'),
    'remote.size': sumOf('remoteSizeBytes'),
    searchable: String(status !== undefined),
    'index.lag': status === undefined ? '-' : String(status.lagRecords),
  };
}
