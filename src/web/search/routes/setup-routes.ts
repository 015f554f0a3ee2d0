import type { FastifyInstance, FastifyReply } from 'fastify';
import { LogThrottle, systemClock } from '../../../base/index.ts';
import type { WebHost } from '../../api/index.ts';
import { openTopic } from '../../ingest/index.ts';
import { chosenTopics } from '../engine/topics.ts';
import { SearchError } from '../request/search-error.ts';
import { nameProblem } from './bulk/index-targets.ts';

/** What shippers install before they send, and what users can do in its place. */
const SETUPS = {
  template: {
    urls: ['/_index_template', '/_template', '/_component_template'],
    advice: 'topics have no mappings, and their settings are changed with chronik topic alter',
  },
  pipeline: {
    urls: ['/_ingest/pipeline'],
    advice: 'documents are stored as they are sent, so parse them in the shipper',
  },
  policy: { urls: ['/_ilm/policy'], advice: 'the topic setting retention.ms says how long logs are kept' },
} as const;
const NAME_LENGTH_MAX = 200;

const warningLog = ({ logger }: WebHost): LogThrottle => new LogThrottle(logger, systemClock, 10, 600_000);

/** Says in the header that Elasticsearch's clients show, and in the server's log, that something is not applied. */
export function warnOfNoEffect(reply: FastifyReply, kind: keyof typeof SETUPS, name: string): string {
  const shown = name.slice(0, NAME_LENGTH_MAX).replace(/[^\w.@-]/g, '?');
  const warning = `the ${kind} [${shown}] has no effect in Chronik: ${SETUPS[kind].advice}`;
  reply.header('warning', [reply.getHeader('warning') ?? [], `299 Chronik "${warning}"`].flat());
  reply.request.services.host.shared.get(warningLog).warn({ host: reply.request.ip }, warning);
  return warning;
}

/** What log shippers ask before they send. They stop if one of these requests fails. */
export function setupRoutes(app: FastifyInstance): void {
  const tags = ['Search'];
  const parameters = ['master_timeout', 'timeout', 'create', 'local', 'filter_path'];
  app.get(
    '/_license',
    { schema: { tags, summary: 'The answer that Beats and Logstash need before they send' }, config: { parameters } },
    async ({ services }) => ({ license: { uid: services.node.facts.clusterId, status: 'active', type: 'basic' } }),
  );
  for (const kind of ['template', 'pipeline', 'policy'] as const)
    for (const url of SETUPS[kind].urls) {
      const config = { access: 'read', parameters } as const;
      app.route<{ Params: { name: string } }>({
        method: ['PUT', 'POST'],
        url: `${url}/:name`,
        schema: { tags, summary: `Acknowledges a ${kind} with a warning, and does not store it` },
        config,
        handler: async ({ params }, reply) => ({
          acknowledged: true,
          warnings: [warnOfNoEffect(reply, kind, params.name)],
        }),
      });
      const schema = { tags, summary: `Answers 404, since no ${kind} is stored`, hide: true };
      app.get(`${url}/:name`, { schema, config }, async () => {
        throw new SearchError(`no ${kind} is stored: ${SETUPS[kind].advice}`, 'resource_not_found_exception', 404);
      });
    }
  app.get<{ Params: { topic: string } }>(
    '/_data_stream/:topic',
    { schema: { tags, summary: 'Topics as data streams' }, config: { parameters } },
    async ({ params, services }) => ({
      data_streams: (await chosenTopics(services.kafka, params.topic)).map(({ name, topicId }) => ({
        name,
        timestamp_field: { name: '@timestamp' },
        indices: [{ index_name: name, index_uuid: topicId }],
      })),
    }),
  );
  app.put<{ Params: { topic: string } }>(
    '/_data_stream/:topic',
    {
      schema: { tags, summary: 'Create a topic for logs, unless it exists' },
      config: { access: 'change', parameters },
    },
    async ({ params, services }) => {
      const problem = nameProblem(params.topic);
      if (problem !== undefined) throw problem;
      await openTopic(services, params.topic);
      return { acknowledged: true };
    },
  );
}
