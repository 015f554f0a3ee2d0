import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { KafkaClient } from '../../../client/index.ts';
import { disconnectSignal, FairLimiter, onClose } from '../../api/index.ts';
import type { MessagesContext } from '../context.ts';
import { formatCursor } from '../reading/cursor.ts';
import { localMatcher, readFilter } from '../reading/matches.ts';
import { resolvePlace } from '../reading/place.ts';
import { tailEvents } from '../reading/tail-events.ts';
import { TailReader } from '../reading/tail-reader.ts';
import { filterQuery, type RecordQuery, recordQuery, topicParams, viewQuery } from './record-query.ts';

const TAILS_MAX = 50;

/** New records as they arrive. */
export function tailRoutes(app: FastifyInstance, context: MessagesContext): void {
  const tails = new FairLimiter(TAILS_MAX);
  const turns = new FairLimiter(1);
  app.get<{ Params: { topic: string }; Querystring: RecordQuery & { rate: number } }>(
    '/_api/topics/:topic/tail',
    {
      schema: {
        tags: ['records'],
        summary: 'New records as server-sent events',
        description:
          'Each event is a record. An event of the type `skipped` has the number of records that were left out, because the reader or `rate` is slower than the topic. One of the type `caveats` has `gaps`, `faults` and `warnings` as in …/records, whenever they change. A browser that reconnects goes on where it was.',
        produces: ['text/event-stream'],
        params: topicParams,
        querystring: {
          type: 'object',
          properties: {
            partitions: recordQuery.partitions,
            isolation: recordQuery.isolation,
            ...filterQuery,
            ...viewQuery,
            rate: { type: 'integer', minimum: 0, default: 0, description: 'records a second, at most; 0: no limit' },
          },
        },
      },
    },
    async ({ params: { topic }, query, services, headers }, reply) => {
      const user = services.user?.name;
      if (!tails.hasRoom(user)) throw new HttpError(429, `the limit of ${TAILS_MAX} tails is reached: try again later`);
      void tails.enter(user);
      onClose(reply, () => tails.leave(user));
      const signal = disconnectSignal(reply);
      const { kafka } = services;
      const last = headers['last-event-id'];
      const filter = await readFilter(topic, query, context);
      const start =
        typeof last === 'string' && last !== ''
          ? { cursor: last }
          : { from: 'latest' as const, order: 'oldest' as const };
      const { ranges, gaps, resumes, topicId, readUncommitted } = await resolvePlace(kafka, topic, {
        ...query,
        ...start,
      });
      const positions = new Map([...resumes, ...ranges.map(({ partition, from }) => [partition, from] as const)]);
      const unplaced = gaps.filter(({ partition }) => !positions.has(partition));
      // Nothing is opened before the first event is asked for: of a client that has left, nobody would close it.
      const events = async function* (): AsyncGenerator<string, void> {
        const client = new KafkaClient([services.node.facts.kafka], 'chronik-console-tail');
        const chosen =
          query.partitions === undefined ? undefined : [...ranges, ...gaps].map(({ partition }) => partition);
        const reader = new TailReader(client, topic, positions, chosen, { readUncommitted, unplaced });
        const matcher = filter && (await localMatcher(filter, context));
        try {
          const mark = (): string => formatCursor('oldest', reader.topicId ?? topicId, reader.positions);
          yield* tailEvents({
            reader,
            topic,
            decoder: context.sides.forTopic(topic).decoder,
            matcher,
            query,
            signal,
            mark,
            turns,
            user,
          });
        } finally {
          client.close();
        }
      };
      reply.headers({ 'cache-control': 'no-store', 'x-accel-buffering': 'no' });
      // One event after the other: what the client has not taken yet stays in the topic.
      return reply
        .type('text/event-stream; charset=utf-8')
        .send(Readable.from(events(), { objectMode: true, highWaterMark: 1 }));
    },
  );
}
