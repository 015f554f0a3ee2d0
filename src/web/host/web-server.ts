import type { Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import { type FastifyInstance, type FastifyRequest, fastify } from 'fastify';
import { KafkaError } from '../../client/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { knownHostNames, OIDC_CALLBACK_PATH } from '../../security/index.ts';
import type { PeerAnswer, PeerRead } from '../api/index.ts';
import {
  type ActAs,
  type MakeWebModule,
  type PortLogins,
  type RouteAccess,
  statusOf,
  type WebHost,
  type WebModule,
  type WebProtocol,
  type WebServices,
} from '../api/index.ts';
import { refuseUnknownElasticRoute } from '../elastic/index.ts';
import { PostgresServer } from '../postgres/index.ts';
import { sharedPeerReads } from '../read/index.ts';
import { refusalOf } from './access.ts';
import { addAccessRoute } from './access-route.ts';
import { Assets } from './assets.ts';
import { answerClientError } from './client-error.ts';
import { readDotNames } from './dot-names.ts';
import { forwardVisitors } from './forwarding.ts';
import { httpsOptions, renewCertificate } from './login/certificate.ts';
import { requireLogins } from './login/logins.ts';
import { addOpenSessionRoute } from './login/session-routes.ts';
import { missingPermission } from './missing-permission.ts';
import { nodeRoutes } from './node-routes.ts';
import { ApiDescription } from './openapi.ts';
import { convertRequests } from './request-encoding.ts';
import { limitRequests } from './request-limits.ts';
import { refuseUnknownOptions } from './unknown-options.ts';
import { makeValidators } from './validation.ts';

/** Maximum size of a request body; about the maximum size of a record. */
const BODY_BYTES_MAX = 16 * 1024 * 1024;
/** Maximum size of a request's URL and headers. A URL may contain filters and queries. */
const HEADER_BYTES_MAX = 64 * 1024;
/** Names of topics have up to 249 characters, each of which may take three in an address. */
const PARAMETER_LENGTH_MAX = 750;
/** Time limit for receiving a request, including its body. */
const REQUEST_TIMEOUT_MS = 60_000;
/** When the server closes, requests in progress have this long to complete. */
const DRAIN_MS = 500;
/** What other sites may link to: the console's page with its files, and the steps of single sign-on. */
const LINKABLE = new Set<unknown>(['/', '/assets/:file', '/_session/oidc', `/${OIDC_CALLBACK_PATH}`]);
const READING = new Set(['GET', 'HEAD', 'OPTIONS']);

type Part = Omit<WebModule, 'routes'>;

/** The HTTP server of the web process and its server for PostgreSQL's clients, for all users. */
export class WebServer {
  readonly app: FastifyInstance;
  readonly description: ApiDescription;
  /** The modules, and whatever else has background work or must be closed. */
  readonly #parts: readonly Part[];
  readonly #postgres: PostgresServer;
  readonly #host: WebHost;
  #requests = 0;
  #onQuiet: (() => void) | undefined;

  private constructor(
    app: FastifyInstance,
    description: ApiDescription,
    parts: readonly Part[],
    postgres: PostgresServer,
    host: WebHost,
  ) {
    this.#host = host;
    this.#postgres = postgres;
    this.app = app;
    this.description = description;
    this.#parts = parts;
    app.server.on('request', (_, response) => {
      this.#requests++;
      response.once('close', () => {
        if (--this.#requests === 0) this.#onQuiet?.();
      });
    });
  }

  /** `anonymous` serves all requests unless users have to authenticate. */
  static async create(anonymous: WebServices, makers: readonly MakeWebModule[]): Promise<WebServer> {
    const { host } = anonymous;
    const { login } = host.facts;
    const http = { maxHeaderSize: HEADER_BYTES_MAX };
    const app = fastify({
      bodyLimit: BODY_BYTES_MAX,
      http,
      // Typed as plain HTTP, since routes see no difference.
      ...(login?.isEncrypted === true && ({ https: { ...http, ...httpsOptions(host, login.listener) } } as object)),
      forceCloseConnections: true,
      requestTimeout: REQUEST_TIMEOUT_MS,
      routerOptions: { maxParamLength: PARAMETER_LENGTH_MAX, ignoreTrailingSlash: true },
      schemaController: {
        // Response schemas are documentation: everything is sent, whether it is described or not. The type of
        // validators is that of Ajv's own, which is not the only one that works.
        compilersFactory: { buildValidator: makeValidators as never, buildSerializer: () => () => JSON.stringify },
      },
      clientErrorHandler: answerClientError,
    });
    readDotNames(app);
    const users = identifyUsers(app, anonymous);
    const refusalOfChange = guard(app, host);
    limitRequests(app, { scale: memoryPlan(host.config).scale });
    convertRequests(app);
    refuseUnknownOptions(app);
    forwardVisitors(app);
    answerErrors(app, host);
    const description = new ApiDescription(login !== undefined);
    description.follow(app);
    nodeRoutes(app, description, new Assets());
    addAccessRoute(app, refusalOfChange);
    await users.routes(app);
    const modules = makers.map((make) => make(host, users.actAs));
    // Each in a context of its own, so that its hooks and parsers don't affect others.
    for (const module of modules) await app.register(async (scope) => module.routes(scope));
    await app.ready();
    // Node starts to watch for slow requests when a server listens. This one gets its connections from elsewhere.
    app.server.emit('listening');
    const postgres = new PostgresServer(anonymous, users.ports);
    return new WebServer(
      app,
      description,
      [postgres, users, ...modules, { close: () => host.shared.close() }],
      postgres,
      host,
    );
  }

  /** Something has to go on although nobody is connected. */
  get isBusy(): boolean {
    return this.#parts.some((part) => part.isBusy?.() === true);
  }

  /** See WebMethods. */
  peerRead(read: PeerRead): Promise<PeerAnswer> {
    return this.#host.shared.get(sharedPeerReads).answer(read);
  }

  accept(socket: Socket, protocol: WebProtocol): void {
    if (protocol === 'postgres') this.#postgres.accept(socket);
    else this.app.server.emit('connection', socket);
  }

  /** Ends requests that don't complete in a moment, such as event streams, then the modules. */
  async close(): Promise<void> {
    if (this.#requests > 0) {
      await new Promise<void>((resolve) => {
        this.#onQuiet = resolve;
        setTimeout(resolve, DRAIN_MS);
      });
    }
    this.app.server.closeAllConnections();
    await this.app.close();
    for (const part of this.#parts) await part.close?.();
  }
}

/** Gives every request the services of its user. */
function identifyUsers(
  app: FastifyInstance,
  anonymous: WebServices,
): WebModule & { readonly ports?: PortLogins; readonly actAs: ActAs } {
  const { host, own } = anonymous;
  const { login } = host.facts;
  app.decorateRequest('services');
  if (login === undefined) {
    app.addHook('onRequest', async (request) => {
      request.services = anonymous;
    });
    const actAs: ActAs = async () => ({ services: anonymous, release() {} });
    return { actAs, routes: addOpenSessionRoute, isBusy: () => own.isBusy, close: () => own.close() };
  }
  const logins = requireLogins(app, host, login);
  const renewal = login.isEncrypted
    ? renewCertificate(app.server as unknown as TlsServer, host, login.listener)
    : undefined;
  return {
    ...logins,
    close() {
      clearInterval(renewal);
      return logins.close();
    },
  };
}

/** Checks every request before its body is read. Returns what tells why a change would be refused. */
function guard(app: FastifyInstance, { config, facts }: WebHost): (request: FastifyRequest) => string | undefined {
  app.addHook('onRoute', ({ method, url, config: route }) => {
    const isReading = [method].flat().every((each) => READING.has(each));
    if (!isReading && route?.access === undefined)
      throw new Error(`${method} ${url} must say who may use it: config.access`);
  });
  const setting = config.string('console.changes');
  // For authenticated users, the ACLs decide, wherever they connect from.
  const changes = facts.login !== undefined && setting === 'local' ? 'all' : setting;
  const refusalFor = (request: FastifyRequest, access: RouteAccess): string | undefined => {
    const { method, headers, socket, routeOptions } = request;
    const requester = { method, headers, address: socket.remoteAddress, isLinkable: LINKABLE.has(routeOptions.url) };
    const hostNames = knownHostNames(config, facts.advertisedHost);
    return refusalOf(requester, access, { changes, hostNames, isContainer: config.boolean('container') });
  };
  app.addHook('onRequest', async (request, reply) => {
    const refusal = refusalFor(request, request.routeOptions.config.access ?? 'read');
    if (refusal !== undefined) return reply.code(403).send({ error: refusal, status: 403 });
  });
  return (request) => refusalFor(request, 'change');
}

function answerErrors(app: FastifyInstance, { logger }: WebHost): void {
  app.setErrorHandler(async (error: Error, request, reply) => {
    const status = statusOf(error);
    const hasLeft = error.name === 'AbortError' && request.socket.destroyed;
    if (status === 500 && !hasLeft) logger.error({ err: error, url: request.url }, 'cannot answer an HTTP request');
    const isRefused = status === 403 && error instanceof KafkaError;
    const message = isRefused ? await missingPermission(request, error) : error.message;
    return reply.code(status).send({ error: message, status });
  });
  app.setNotFoundHandler((request, reply) => {
    if (refuseUnknownElasticRoute(request, reply)) return;
    const address = `${request.method} ${request.url.split('?')[0]}`;
    void reply.code(404).send({ error: `there is nothing at ${address}; /openapi.json lists everything`, status: 404 });
  });
}
