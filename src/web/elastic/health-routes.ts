import { setTimeout as sleep } from 'node:timers/promises';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { disconnectSignal } from '../api/index.ts';
import { chosenTopics, durationMs, Options } from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { CAT_PARAMETERS, sendTable } from './cat-table.ts';
import { choiceIn } from './search-parameters.ts';

type Request = FastifyRequest<{ Params: { topic?: string }; Querystring: Readonly<Record<string, string>> }>;

/** From the worst to the best. */
const STATES = ['red', 'yellow', 'green'] as const;
const WAIT_MS_MAX = 60_000;
const POLL_INTERVAL_MS = 500;

/** Red if a partition has no leader, yellow if a replica is not in sync. */
export function healthOf(partitions: MetadataResponseTopic['partitions']): (typeof STATES)[number] {
  if (partitions.some(({ leaderId }) => leaderId < 0)) return 'red';
  return partitions.every(({ replicaNodes, isrNodes }) => isrNodes.length >= replicaNodes.length) ? 'green' : 'yellow';
}

/** Routes for cluster health and refresh, which clients call before they search. */
export function healthRoutes(app: FastifyInstance): void {
  const tags = ['Search'];
  const schema = { tags, summary: 'Whether partitions have leaders, and replicas in sync', response: ANSWERS.health };
  const config = { parameters: ['wait_for_status', 'timeout', 'master_timeout', 'local'] };
  for (const url of ['/_cluster/health', '/_cluster/health/:topic']) app.get(url, { schema, config }, health);
  app.get<{ Querystring: Record<string, string> }>(
    '/_cat/health',
    { schema: { tags, summary: 'The health as a table' }, config: { parameters: ['format', 'v', ...CAT_PARAMETERS] } },
    async ({ query, services: { kafka } }, reply) => {
      const status = healthOf((await chosenTopics(kafka, '')).flatMap(({ partitions }) => partitions));
      const nodes = String((await kafka.metadata([])).brokers.length);
      return sendTable(reply, [{ cluster: 'chronik', status, 'node.total': nodes }], query);
    },
  );
  for (const url of ['/_refresh', '/:topic/_refresh'])
    app.route({
      method: ['GET', 'POST'],
      url,
      schema: {
        tags,
        summary: 'Does nothing: records are found as soon as they are written',
        response: ANSWERS.refreshed,
      },
      config: { access: 'read' },
      handler: refresh,
    });
}

async function health({ params, query, services: { kafka } }: Request, reply: FastifyReply): Promise<FastifyReply> {
  const options = new Options(query, 'health');
  const wanted = STATES.indexOf(options.choice('wait_for_status', STATES) ?? 'red');
  const endMs = performance.now() + Math.min(WAIT_MS_MAX, durationMs(options.string('timeout') ?? '30s'));
  const signal = disconnectSignal(reply);
  const partitionsNow = async (): Promise<MetadataResponseTopic['partitions']> =>
    (await chosenTopics(kafka, params.topic ?? '')).flatMap(({ partitions }) => partitions);
  let partitions = await partitionsNow();
  const isWaiting = (): boolean => STATES.indexOf(healthOf(partitions)) < wanted;
  while (isWaiting() && performance.now() < endMs && !signal.aborted) {
    await sleep(POLL_INTERVAL_MS);
    partitions = await partitionsNow();
  }
  const nodes = (await kafka.metadata([])).brokers.length;
  const led = partitions.filter(({ leaderId }) => leaderId >= 0);
  const replicas = partitions.reduce((sum, { replicaNodes }) => sum + replicaNodes.length, 0);
  const active = led.reduce((sum, { isrNodes }) => sum + isrNodes.length, 0);
  // Typed clients need all of these, also those that have no counterpart here.
  return reply.code(isWaiting() ? 408 : 200).send({
    cluster_name: 'chronik',
    status: healthOf(partitions),
    timed_out: isWaiting(),
    number_of_nodes: nodes,
    number_of_data_nodes: nodes,
    active_primary_shards: led.length,
    active_shards: active,
    relocating_shards: 0,
    initializing_shards: 0,
    unassigned_shards: replicas - active,
    unassigned_primary_shards: partitions.length - led.length,
    delayed_unassigned_shards: 0,
    number_of_pending_tasks: 0,
    number_of_in_flight_fetch: 0,
    task_max_waiting_in_queue_millis: 0,
    active_shards_percent_as_number: replicas === 0 ? 100 : (100 * active) / replicas,
  });
}

async function refresh({ params, query, services: { kafka } }: Request): Promise<object> {
  const topics = await chosenTopics(kafka, params.topic ?? '', choiceIn(query));
  const total = topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
  return { _shards: { total, successful: total, failed: 0 } };
}
