import type { FastifyInstance } from 'fastify';
import { durationMs, Options, openPointInTime, readPointInTime } from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { refuseDays } from './days.ts';
import { choiceIn } from './search-parameters.ts';

type Query = Readonly<Record<string, string | undefined>>;

/** Opens and closes a point in time, which a search names in `pit`. */
export function pointInTimeRoutes(app: FastifyInstance): void {
  const [tags, config] = [['Search'], { access: 'read' } as const];
  app.post<{ Params: { topic: string }; Querystring: Query }>(
    '/:topic/_pit',
    {
      schema: { tags, summary: 'Begin a point in time, for searches without later records', response: ANSWERS.opened },
      config: { ...config, parameters: ['keep_alive'] },
    },
    async ({ params, query, body, services }) => {
      durationMs(new Options(query, 'pit').string('keep_alive') ?? '1m');
      new Options(body ?? {}, 'pit').end();
      await refuseDays(services, params.topic, '[_pit]');
      return openPointInTime(services.kafka, params.topic, choiceIn(query));
    },
  );
  app.delete(
    '/_pit',
    { schema: { tags, summary: 'End a point in time; the server keeps nothing', response: ANSWERS.cleared }, config },
    async ({ body }) => {
      const options = new Options(body ?? {}, 'pit');
      readPointInTime(options.string('id') ?? '');
      options.end();
      return { succeeded: true, num_freed: 1 };
    },
  );
}
