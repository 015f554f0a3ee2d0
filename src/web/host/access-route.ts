import type { FastifyInstance, FastifyRequest } from 'fastify';

const schema = {
  tags: ['node'],
  summary: 'Tell whether the console may make changes from where this request comes',
  response: {
    200: {
      type: 'object',
      properties: {
        mayChange: { type: 'boolean' },
        reason: { type: 'string', description: 'Why not, and what allows it' },
      },
    },
  },
};

/** `refusal` says why a change by this requester would be refused. */
export function addAccessRoute(app: FastifyInstance, refusal: (request: FastifyRequest) => string | undefined): void {
  app.get('/_api/access', { schema }, async (request) => {
    const reason = refusal(request);
    return { mayChange: reason === undefined, reason };
  });
}
