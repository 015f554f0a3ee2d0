import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import type { BrowserSessions } from './browser-sessions.ts';

const schema = {
  tags: ['session'],
  summary: 'End all sessions of a user, on all nodes',
  querystring: {
    type: 'object',
    required: ['principal'],
    properties: { principal: { type: 'string', pattern: '^User:.', description: 'As in User:sso:ada' } },
  },
  response: { 200: { type: 'object', properties: { ended: { type: 'integer' } } } },
};

/**
 * For an account that is disabled at the provider, or a cookie that may be stolen. Denying ACLs do not stop a super
 * user.
 */
export function addRevocationRoute(app: FastifyInstance, browsers: BrowserSessions): void {
  app.delete<{ Querystring: { principal: string } }>(
    '/_api/access/sessions',
    { schema, config: { access: 'change' } },
    async ({ query, services }) => {
      if (!(await services.node.ask('mayChangeCluster', null)))
        throw new HttpError(403, 'this needs Alter on the cluster');
      return { ended: await browsers.endAll(query.principal.slice('User:'.length)) };
    },
  );
}
