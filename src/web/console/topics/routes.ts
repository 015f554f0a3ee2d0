import type { FastifyInstance, FastifySchema } from 'fastify';
import { AclOperation } from '../../../api/index.ts';
import { HttpError } from '../../../base/index.ts';
import type { WebServices } from '../../api/index.ts';
import { listQuery } from '../list.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { Activities } from './activity.ts';
import { consumersOf } from './consumers.ts';
import { findTopic, linksOfTopics } from './find-topic.ts';
import { heldRecords } from './held-records.ts';
import { LastWrites } from './last-writes.ts';
import { listTopics, summaryOf, type TopicsQuery } from './list-topics.ts';
import { producersOf } from './producers.ts';
import { partitionsWithReplicas } from './replicas.ts';
import { Retentions, UNKNOWN_RETENTION } from './retention.ts';
import { tieringOf } from './tiering.ts';

interface TopicRoute {
  Params: { topic: string };
}

export const topicParams = {
  type: 'object',
  properties: { topic: { type: 'string', minLength: 1, maxLength: 249 } },
  required: ['topic'],
} as const;

const schemaOf = (summary: string): FastifySchema => ({ tags: ['topics'], summary, params: topicParams });

function createCaches(services: WebServices) {
  const { kafka } = services;
  const retentions = new Retentions(kafka, () => snapshotsOf(services).changes);
  const linksOf = (topics: readonly string[]) => linksOfTopics(services, topics);
  const unsearchable = async (topics: readonly string[]): Promise<ReadonlySet<string>> =>
    new Set(await services.host.ownNode.ask('unsearchableTopics', topics));
  return { retentions, linksOf, unsearchable, lastWrites: new LastWrites(kafka), activities: new Activities(kafka) };
}

const cachesOf = (services: WebServices) => services.own.get(createCaches);
const find = (services: WebServices, name: string) => findTopic(services.kafka, snapshotsOf(services), name);

/** Read-only routes for topics. */
export function topicRoutes(app: FastifyInstance): void {
  app.get<{ Querystring: TopicsQuery }>(
    '/_api/topics',
    {
      schema: {
        tags: ['topics'],
        summary: 'Topics with their traffic, size and lag',
        querystring: {
          type: 'object',
          properties: {
            ...listQuery,
            internal: { type: 'boolean', default: false },
            problems: { type: 'boolean', default: false, description: 'only topics that lack a leader or a replica' },
          },
        },
      },
    },
    async ({ query, services }) => listTopics(await snapshotsOf(services).latest(), cachesOf(services), query),
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic',
    { schema: schemaOf('Summary of a topic') },
    async ({ params, services }) => {
      const { topic, snapshot } = await find(services, params.topic);
      const { retentions, lastWrites, linksOf, unsearchable } = cachesOf(services);
      const [kept, writes, links, unindexed] = await Promise.all([
        retentions.of([topic.name]),
        lastWrites.of([topic], snapshot),
        linksOf([topic.name]),
        unsearchable([topic.name]),
      ]);
      const lastWriteMs = writes.get(topic.name) ?? null;
      return {
        ...summaryOf(topic, snapshot),
        id: topic.id,
        lastWriteMs,
        link: links.get(topic.name) ?? null,
        isSearchable: !topic.isInternal && unindexed.size === 0,
        ...(kept.get(topic.name) ?? UNKNOWN_RETENTION),
      };
    },
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/held',
    { schema: schemaOf('Partitions in which an open transaction holds records back') },
    async ({ params, services }) => ({
      partitions: await heldRecords(services.kafka, (await find(services, params.topic)).topic),
    }),
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/samples',
    { schema: schemaOf('A sample key and value as JSON text, for those that have a schema') },
    async ({ params, services }) => {
      const { topic } = await find(services, params.topic);
      const [described] = (await services.kafka.metadata([topic.name], true)).topics;
      if (((described?.topicAuthorizedOperations ?? 0) & (1 << AclOperation.Write)) === 0)
        throw new HttpError(403, `sending a record needs Write on the topic ${topic.name}`);
      const sample = async (side: string): Promise<string | undefined> => {
        const schema = await services.schemas.latest?.(`${topic.name}-${side}`);
        // Loaded lazily, because it imports the schema parsers.
        return schema && JSON.stringify(await (await import('./sample-value.ts')).sampleValue(schema), null, 2);
      };
      return { key: await sample('key'), value: await sample('value') };
    },
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/partitions',
    { schema: schemaOf('Partitions of a topic with their replicas') },
    async ({ params, services }) => {
      const { topic, snapshot } = await find(services, params.topic);
      const nodes = snapshot.brokers.map(({ nodeId }) => nodeId);
      return { nodes, partitions: await partitionsWithReplicas(services.kafka, topic, snapshot) };
    },
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/tiering',
    { schema: schemaOf('Copy lag, last error and recovery point of a tiered topic') },
    async ({ params, services }) => {
      const { topic } = await find(services, params.topic);
      return tieringOf(topic, await services.node.ask('copyStates', topic.name));
    },
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/activity',
    { schema: schemaOf('Messages of the last hour, by the time of the records') },
    async ({ params, services }) => cachesOf(services).activities.of((await find(services, params.topic)).topic),
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/consumers',
    { schema: schemaOf('Groups that read a topic, with their lag') },
    async ({ params, services }) => {
      const { topic, snapshot } = await find(services, params.topic);
      return consumersOf(topic.name, snapshot);
    },
  );

  app.get<TopicRoute>(
    '/_api/topics/:topic/producers',
    { schema: schemaOf('Idempotent and transactional producers of a topic') },
    async ({ params, services }) => producersOf(services.kafka, (await find(services, params.topic)).topic),
  );
}
