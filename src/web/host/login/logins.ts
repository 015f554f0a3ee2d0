import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { oidcSettings } from '../../../security/index.ts';
import type { ActAs, PortLogins, WebHost, WebLogin, WebModule } from '../../api/index.ts';
import { Audit } from './audit.ts';
import { authenticate, type LoginParts } from './authentication.ts';
import { BrowserSessions } from './browser-sessions.ts';
import { ClusterLogin } from './cluster-login.ts';
import { FailedPasswords } from './failed-passwords.ts';
import { ConnectionLogins } from './port-logins.ts';
import { addRevocationRoute } from './revocation-route.ts';
import { addSessionRoutes } from './session-routes.ts';
import { Sessions } from './sessions.ts';
import { SingleSignOn } from './single-sign-on.ts';

/** Requires authentication for all requests to `app`. The result has the routes with which browsers sign in and out. */
export function requireLogins(
  app: FastifyInstance,
  host: WebHost,
  login: WebLogin,
): Required<WebModule> & { readonly ports: PortLogins; readonly actAs: ActAs } {
  const cluster = new ClusterLogin(host.facts, login, host.config);
  const browsers = new BrowserSessions(host);
  const sessions = new Sessions(host, cluster, browsers);
  const parts: LoginParts = {
    browsers,
    sessions,
    audit: new Audit(host),
    failures: new FailedPasswords(),
    checksAudience: cluster.checksAudience,
  };
  const oidc = oidcSettings(host.config);
  const provider = oidc && new SingleSignOn(host, oidc, parts);
  app.addHook('onRequest', (request, reply) => authenticate(parts, request, reply));
  const ports = new ConnectionLogins(host, login, parts);
  return {
    ports,
    async actAs(session, address, end) {
      const visit = (await sessions.find(session!, address))?.at(address);
      if (visit === undefined) throw new HttpError(503, 'the session of the owner has just ended');
      return { services: visit.services, release: visit.hold(end) };
    },
    routes(scope) {
      addSessionRoutes(scope, parts, cluster.hasPasswords, provider);
      addRevocationRoute(scope, browsers);
      provider?.routes(scope);
    },
    isBusy: () => sessions.isBusy || browsers.isBusy,
    close() {
      ports.close();
      return sessions.close();
    },
  };
}
