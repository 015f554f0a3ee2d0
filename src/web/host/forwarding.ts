import type { FastifyInstance } from 'fastify';
import { forwardedFor } from '../../base/index.ts';
import { actorOf } from '../api/index.ts';

/** Has the clients of a request for a change tell the nodes whose change it is. */
export function forwardVisitors(app: FastifyInstance): void {
  app.addHook('preHandler', (request, _, done) => {
    // The routes for signing in have no services.
    if ((request.routeOptions.config.access ?? 'read') === 'read' || !request.services) {
      done();
      return;
    }
    const { principal, host } = actorOf(request);
    forwardedFor.run(`${principal} from ${host}`, () => done());
  });
}
