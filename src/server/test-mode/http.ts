import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpError } from '../../base/index.ts';
import type { RegistryFault } from './faults.ts';
import { HOST } from './port-pool.ts';
import { type RegistryRequest, registryRequest, respondWithStatus } from './registry-faults.ts';

// An `import` would also load the WebSocket client of the module.
const http = process.getBuiltinModule('node:http');

const PREFIX = '/test/';
const BODY_BYTES_MAX = 64 << 20;
const LOCAL_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/i;
/** The parameters of a query that are numbers. */
const NUMBERS = ['id', 'partition', 'count', 'timeoutMs'];

export interface HttpTarget {
  /** Resolves with JSON text. Throws HttpError. */
  call(route: string, fields: unknown): Promise<string>;
  /** The URL of the web process of a node that runs. Throws HttpError. */
  consoleUrl(): string;
  faultFor(request: RegistryRequest): RegistryFault | undefined;
  /** Counts the resets that have begun. */
  resets(): number;
}

/**
 * The port of the test mode. It answers the routes below /test/ in this process, without waiting for the web process,
 * and passes all other requests to that.
 */
export async function serveTestRoutes(target: HttpTarget): Promise<{ readonly url: string; close(): void }> {
  const server = http.createServer((request, response) => {
    answer(target, request, response).catch((error: Error) => {
      respond(response, error instanceof HttpError ? error.statusCode : 500, JSON.stringify({ error: error.message }));
    });
  });
  // Clients keep their connections between tests, and would race with the server closing one.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, HOST), 'listening');
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}

async function answer(target: HttpTarget, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, url = '/', headers } = request;
  if (!url.startsWith(PREFIX)) return answerOfWeb(target, request, response);
  // Browsers name the page behind a request. The check of Host stops a site that makes its own name point here.
  const isFromPage = headers.origin !== undefined || (headers['sec-fetch-site'] ?? 'none') !== 'none';
  if (isFromPage || !LOCAL_HOST.test(headers.host ?? ''))
    throw new HttpError(403, `the test routes are for programs that call ${HOST}, not for web pages`);
  const { pathname, searchParams } = new URL(url, `http://${HOST}`);
  const query = [...searchParams].map(([name, text]) => [
    name,
    NUMBERS.includes(name) && /^\d+$/.test(text) ? Number(text) : text,
  ]);
  const body = await readBody(request);
  const fields = query.length === 0 ? body : { ...Object.fromEntries(query), ...(body as object) };
  respond(response, 200, await target.call(`${method} ${pathname.slice(PREFIX.length)}`, fields));
}

async function readBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  if (bytes > BODY_BYTES_MAX)
    throw new HttpError(413, `the body has more than ${BODY_BYTES_MAX} bytes: use a producer`);
  try {
    return bytes === 0 ? {} : parseExactly(Buffer.concat(chunks).toString());
  } catch (error) {
    throw new HttpError(400, `the body is not JSON: ${(error as Error).message}`);
  }
}

/** Records keep the digits of 9007199254740993 and 1.50. */
function parseExactly(text: string): unknown {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
  return JSON.parse(text, (_, value: unknown, context?: { readonly source: string }) =>
    typeof value === 'number' && String(value) !== context!.source ? rawJSON(context!.source) : value,
  );
}

function respond(response: ServerResponse, status: number, json: string): void {
  if (response.headersSent) response.destroy();
  else response.writeHead(status, { 'content-type': 'application/json' }).end(`${json}\n`);
}

async function answerOfWeb(target: HttpTarget, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const ofRegistry = registryRequest(request);
  const fault = ofRegistry && target.faultFor(ofRegistry);
  const to = new URL(target.consoleUrl());
  if (fault === undefined && to.protocol === 'https:') return redirect(to, request, response);
  const work = (): Promise<IncomingMessage> => forward(to, request, response);
  if (fault === undefined) return relay(await work(), response);
  const { action, after = action === 'lose-response', status } = fault.rule;
  if (after && to.protocol === 'https:')
    throw new HttpError(409, 'a fault that does the work first needs a schema registry without HTTPS');
  const resets = target.resets();
  const early = after ? await work() : undefined;
  if (action === 'delay') await fault.pause();
  // A reset ends the delay, and the request must not change the next test's schemas.
  if (action === 'delay' && resets === target.resets())
    return to.protocol === 'https:' ? redirect(to, request, response) : relay(early ?? (await work()), response);
  early?.resume();
  if (action === 'error') respondWithStatus(response, status!);
  else response.destroy();
}

function redirect(to: URL, { url = '/' }: IncomingMessage, response: ServerResponse): void {
  response.writeHead(307, { location: to.origin + url }).end();
}

/** The headers stay as they are, so that the web process applies its own rules for pages of other sites. */
async function forward(to: URL, request: IncomingMessage, response: ServerResponse): Promise<IncomingMessage> {
  const { method, url: path = '/', headers } = request;
  if (response.destroyed) throw new HttpError(400, 'the client has closed the connection');
  const onward = http.request(to, { method, path, headers });
  // Errors before the response reject the wait below; later ones end the response.
  onward.on('error', () => {});
  response.once('close', () => response.writableFinished || onward.destroy());
  request.pipe(onward);
  const [result] = (await once(onward, 'response')) as [IncomingMessage];
  return result.on('error', () => response.destroy());
}

function relay(result: IncomingMessage, response: ServerResponse): void {
  response.writeHead(result.statusCode!, result.rawHeaders).flushHeaders();
  result.pipe(response);
}
