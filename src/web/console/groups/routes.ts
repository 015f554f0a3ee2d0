import type { FastifyInstance } from 'fastify';
import { Decoder } from '../../../decoding/index.ts';
import { disconnectSignal, type RedriveQuery, redriveQuerySchema, type WebServices } from '../../api/index.ts';
import { listQuery } from '../list.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { changeOffsets, previewChange } from './change-offsets.ts';
import { removeGroup, removeMember, removeOffsets } from './deletions.ts';
import { describeGroup, lagChart } from './describe-group.ts';
import { LagSampler } from './lag-sampler.ts';
import { type GroupsQuery, groupListOf } from './list-groups.ts';
import { type OffsetChange, offsetChangeSchema } from './offset-plan.ts';
import { redriveGroup } from './redrive.ts';
import { UnreadAge } from './unread-age.ts';

interface Params {
  readonly group: string;
}
interface DryRun {
  readonly dryRun: boolean;
}

const tags = ['groups'];
const params = { type: 'object', properties: { group: { type: 'string' } } } as const;
const dryRun = { type: 'boolean', default: false, description: 'only tell what would happen' } as const;
const dryRunQuery = { type: 'object', properties: { dryRun } } as const;
/** Lines in the chart of partitions. */
const CHART_LINES_MAX = 5;

const createSampler = (services: WebServices): LagSampler => new LagSampler(services);
const createAges = ({ kafka }: WebServices): UnreadAge => new UnreadAge(kafka);
const samplerOf = (services: WebServices): LagSampler => services.own.get(createSampler);

/** Routes that show and change groups of all types. */
export function groupRoutes(app: FastifyInstance): void {
  const change = { access: 'change' } as const;
  /** The lists should show a change at once. */
  const changed = async <Result>(services: WebServices, work: Promise<Result>, isDone: boolean): Promise<Result> => {
    const result = await work;
    if (isDone)
      await snapshotsOf(services)
        .renew()
        .catch(() => {});
    return result;
  };

  app.get<{ Querystring: GroupsQuery }>(
    '/_api/groups',
    {
      schema: {
        tags,
        summary: 'Groups of all types with members, lag and its trend',
        querystring: {
          type: 'object',
          properties: {
            ...listQuery,
            state: { type: 'string', description: 'in capitals, such as STABLE or EMPTY' },
            type: { enum: ['classic', 'consumer', 'share', 'streams'] },
            topic: { type: 'string', description: 'only groups that read this topic' },
            problems: { type: 'boolean', default: false, description: 'only groups with a problem' },
          },
        },
      },
    },
    ({ query, services }) => groupListOf(services).page(query),
  );

  app.get<{ Params: Params }>(
    '/_api/groups/:group',
    { schema: { tags, summary: 'A group: problems, members, and the lag of each partition', params } },
    async ({ params: { group }, services }) => {
      const sampler = samplerOf(services);
      const ages = services.own.get(createAges);
      const described = await describeGroup(services, { history: sampler.history, ages }, group);
      sampler.start();
      return described;
    },
  );

  app.get<{ Params: Params }>(
    '/_api/groups/:group/lag',
    {
      schema: {
        tags,
        summary: 'Lag over the last hour',
        description:
          'Samples are 10 s apart while somebody looks, and otherwise 30 s. Single partitions are sampled from the first look on.',
        params,
      },
    },
    ({ params: { group }, services }) => {
      const sampler = samplerOf(services);
      sampler.start();
      return lagChart(services, sampler.history, group, CHART_LINES_MAX);
    },
  );

  app.post<{ Params: Params; Querystring: DryRun; Body: OffsetChange }>(
    '/_api/groups/:group/offsets',
    {
      config: change,
      schema: {
        tags,
        summary: 'Set the committed offsets of a group without members',
        params,
        querystring: dryRunQuery,
        body: offsetChangeSchema,
      },
    },
    ({ params: { group }, query, body, services }) =>
      query.dryRun
        ? previewChange(services, new Decoder(services.schemas), group, body)
        : changed(services, changeOffsets(services, group, body), true),
  );

  app.delete<{ Params: Params & { readonly topic: string }; Querystring: DryRun }>(
    '/_api/groups/:group/topics/:topic/offsets',
    {
      config: change,
      schema: {
        tags,
        summary: 'Delete the committed offsets of a topic',
        params: { type: 'object', properties: { group: { type: 'string' }, topic: { type: 'string' } } },
        querystring: dryRunQuery,
      },
    },
    ({ params: { group, topic }, query, services }) =>
      changed(services, removeOffsets(services.kafka, group, topic, query.dryRun), !query.dryRun),
  );

  app.delete<{ Params: Params; Querystring: DryRun }>(
    '/_api/groups/:group',
    { config: change, schema: { tags, summary: 'Delete a group without members', params, querystring: dryRunQuery } },
    async ({ params: { group }, query, services }) => {
      const answer = await changed(services, removeGroup(services, group, query.dryRun), !query.dryRun);
      if (!query.dryRun) samplerOf(services).history.forget(group);
      return answer;
    },
  );

  app.post<{ Params: Params; Querystring: RedriveQuery }>(
    '/_api/groups/:group/redrive',
    {
      config: change,
      schema: {
        tags,
        summary: 'Send the dead letters of a share group back to the topics where they come from',
        params,
        querystring: redriveQuerySchema,
      },
    },
    ({ params: { group }, query, services }, reply) => redriveGroup(services, group, query, disconnectSignal(reply)),
  );

  app.delete<{ Params: Params & { readonly member: string }; Querystring: DryRun }>(
    '/_api/groups/:group/members/:member',
    {
      config: change,
      schema: {
        tags,
        summary: 'Take a member out of a group',
        params: { type: 'object', properties: { group: { type: 'string' }, member: { type: 'string' } } },
        querystring: dryRunQuery,
      },
    },
    ({ params: { group, member }, query, services }) =>
      changed(services, removeMember(services.kafka, group, member, query.dryRun), !query.dryRun),
  );
}
