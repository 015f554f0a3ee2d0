import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http';
import { type Logger, listenOn, METRICS_CONTENT_TYPE, systemClock } from '../base/index.ts';
import { setCertificates } from '../security/index.ts';
import { refusalOf } from './access.ts';
import { type MetricsQuery, parseMetricsQuery } from './metrics-query.ts';
import { Page } from './page.ts';
import type { HttpOptions, HttpServer, TlsFiles } from './types.ts';

const CONNECTIONS_MAX = 64;
const REQUEST_TIMEOUT_MS = 10_000;
/** Interval for checking whether the certificate files have changed. */
const RENEWAL_CHECK_MS = 10_000;
/** Maximum number of metrics pages that exist at once. Scrapes with the same query share a page. */
const PAGES_MAX = 3;

/**
 * Loaded this way because an import would evaluate all exports of node:http, with its WebSocket client: 12 MB and 30 ms
 * for nothing.
 */
const { createServer } = process.getBuiltinModule('node:http');

/**
 * Serves `/metrics`, `/clients`, `/health/live`, and `/health/ready` with its short form `/health`. Uses no framework:
 * one would take 20 MB, and could not be loaded once the files of the package have been replaced. Rejects with the
 * system's error if the address can't be used.
 */
export async function startHttp(options: HttpOptions): Promise<HttpServer> {
  const { host, port, logger, access = {}, tls } = options;
  const sendMetrics = metricsSender(options);

  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = 'GET', url = '/' } = request;
    const [path, query] = url.split('?', 2) as [string, string | undefined];
    const route = method === 'GET' || method === 'HEAD' ? path : undefined;
    const isGuarded = route === '/metrics' || route === '/clients';
    const refusal = isGuarded ? await refusalOf(request, access) : undefined;
    if (refusal !== undefined) {
      if (refusal.challenges.length > 0) response.setHeader('www-authenticate', refusal.challenges);
      sendText(response, refusal.status, refusal.reason);
    } else if (route === '/metrics' && method === 'HEAD') {
      response.writeHead(200, { 'content-type': METRICS_CONTENT_TYPE }).end();
    } else if (route === '/metrics') {
      await sendMetrics(new URLSearchParams(query), response);
    } else if (route === '/clients') {
      const page = options.clients?.(new URLSearchParams(query).get('id'));
      sendJson(response, page === undefined ? 404 : 200, page ?? { error: 'there is no such client here' });
    } else if (route === '/health/live') {
      if (options.isLive?.() === false) sendJson(response, 503, { status: 'not live' });
      else sendJson(response, 200, { status: 'live' });
    } else if (route === '/health' || route === '/health/ready') {
      const parameters = new URLSearchParams(query);
      const next = parameters.get('next') === 'lower' ? 'lower' : 'any';
      const reason = options.notReady() ?? (parameters.has('replicas') ? options.restartGate?.(next) : undefined);
      // Load balancers do not authenticate, so only the reason is protected: it names other nodes.
      const isStranger = reason !== undefined && (await refusalOf(request, access)) !== undefined;
      if (reason === undefined) sendJson(response, 200, { status: 'ready' });
      else sendJson(response, 503, isStranger ? { status: 'not ready' } : { status: 'not ready', reason });
    } else {
      sendJson(response, 404, { message: `Route ${method}:${url} not found`, error: 'Not Found', statusCode: 404 });
    }
  };

  const onRequest: RequestListener = (request, response) => {
    answer(request, response).catch((error: unknown) => {
      logger.error({ err: error }, 'cannot answer an HTTP request');
      if (response.headersSent) response.destroy();
      else sendJson(response, 500, { error: 'Internal Server Error', statusCode: 500 });
    });
  };
  const { address, servers, close } = await listenOn({ host, port }, () => {
    const server = serverFor(tls, onRequest);
    server.maxConnections = CONNECTIONS_MAX;
    server.requestTimeout = REQUEST_TIMEOUT_MS;
    server.headersTimeout = REQUEST_TIMEOUT_MS;
    return server;
  });
  const renewals = tls === undefined ? [] : servers.map((server) => renewCertificate(server as never, tls, logger));
  return {
    port: address.port,
    close() {
      for (const renewal of renewals) clearInterval(renewal);
      for (const server of servers) server.closeAllConnections();
      return close();
    },
  };
}

function serverFor(tls: TlsFiles | undefined, listener: RequestListener): Server {
  if (tls === undefined) return createServer(listener);
  const options = tls.options();
  const server = process.getBuiltinModule('node:https').createServer(options, listener);
  setCertificates(server, options);
  return server;
}

function renewCertificate(
  server: { setSecureContext(options: object): void },
  tls: TlsFiles,
  logger: Logger,
): NodeJS.Timeout {
  let version = tls.version();
  return setInterval(() => {
    const found = tls.version();
    if (found === version) return;
    try {
      setCertificates(server, tls.options());
      version = found;
    } catch (error) {
      logger.warn({}, `${(error as Error).message} The metrics port keeps its certificate.`);
    }
  }, RENEWAL_CHECK_MS).unref();
}

/** Returns a function that sends pages of metrics. Simultaneous scrapes with the same query share a page. */
function metricsSender({ metrics, notReady, clock = systemClock }: HttpOptions) {
  const pages = new Map<Page, string>();
  /** Resolves with the page, or why there is none now. */
  const pageOf = async (query: MetricsQuery): Promise<Page | string> => {
    const key = JSON.stringify([query.partitions, [...query.topics], [...query.names]]);
    for (const [page, itsKey] of pages) if (itsKey === key && page.isOpen) return page;
    const text = await metrics(query);
    if (text === undefined) return notReady() ?? 'there are no metrics now';
    if (pages.size >= PAGES_MAX) {
      // Slow readers of a finished page must not prevent a new one.
      const old = [...pages.keys()].find(({ isMade }) => isMade);
      if (old === undefined) return `${PAGES_MAX} other pages of metrics are being generated; try again in a moment`;
      old.abort();
      pages.delete(old);
    }
    const page = new Page(text, clock);
    pages.set(page, key);
    return page;
  };
  return async (parameters: URLSearchParams, response: ServerResponse): Promise<void> => {
    const query = parseMetricsQuery(parameters);
    if (typeof query === 'string') {
      sendText(response, 400, query);
      return;
    }
    const page = await pageOf(query);
    if (typeof page === 'string') {
      response.setHeader('retry-after', '1');
      sendText(response, 503, page);
      return;
    }
    response.setHeader('content-type', METRICS_CONTENT_TYPE);
    try {
      await page.sendTo(response);
    } finally {
      if (!page.hasReaders) pages.delete(page);
    }
  };
}

function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json; charset=utf-8' }).end(JSON.stringify(body));
}

function sendText(response: ServerResponse, status: number, sentence: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${sentence}\n`);
}
