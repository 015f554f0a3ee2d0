import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits } from '../../base/index.ts';
import { KafkaError } from '../../client/index.ts';
import { configureRoutes, statusOf, unpacked, type WebServices } from '../api/index.ts';
import { parseBody, SearchError } from '../search/index.ts';
import { COMMON_PARAMETERS } from './search-parameters.ts';

const JSON_TYPE = /^application\/(?:vnd\.elasticsearch\+)?json/;
const LINES_TYPE = /^application\/(?:vnd\.elasticsearch\+)?x-ndjson/;
/** Routes that get their body unparsed: as lines, or to store it. */
const TAKES_TEXT = /\/_(?:msearch|doc)$|\/events$|\/_(?:doc|create)\/:id$/;

/** Adapts routes to Elasticsearch's clients: their content types, the header that they check, and the error format. */
export function speakElastic(app: FastifyInstance, { logger }: Pick<WebServices, 'logger'>): void {
  configureRoutes(app, { parameters: COMMON_PARAMETERS, checksBody: true });
  app.removeAllContentTypeParsers();
  // Numbers keep all their digits, which JSON.parse would not do.
  app.addContentTypeParser(JSON_TYPE, { parseAs: 'string' }, async (request: FastifyRequest, text: string) => {
    // The Java client sends NDJSON with the content type of JSON.
    if (TAKES_TEXT.test(request.routeOptions.url ?? '')) return text;
    request.reserveMemory(checkJsonLimits(text));
    return text.trim() === '' ? undefined : parseBody(text);
  });
  app.addContentTypeParser(LINES_TYPE, { parseAs: 'string' }, async (_: FastifyRequest, text: string) => text);
  app.addHook('onRequest', async (_, reply) => void reply.header('x-elastic-product', 'Elasticsearch'));
  // Elasticsearch reads the body of a GET, which Fastify would drop. The route is already chosen here.
  app.addHook('onRequest', async ({ raw, headers }) => {
    const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
    if (raw.method === 'GET' && hasBody) raw.method = 'POST';
  });
  app.addHook('preParsing', unpacked);
  app.setErrorHandler((error: Error, request, reply) => {
    const answer = errorAnswer(error);
    if (answer.status === 500) logger.error({ err: error, url: request.url }, 'cannot answer a search');
    void sendJson(reply.code(answer.status), JSON.stringify(answer));
  });
}

export interface ErrorAnswer {
  readonly error: { readonly root_cause: readonly unknown[]; readonly type: string; readonly reason: string };
  readonly status: number;
}

export function errorAnswer(error: Error): ErrorAnswer {
  const type = error instanceof SearchError ? error.type : typeOf(error, statusOf(error));
  const cause = { type, reason: error.message };
  return { error: { root_cause: [cause], ...cause }, status: statusOf(error) };
}

function typeOf(error: Error, status: number): string {
  if (status === 404) return error instanceof KafkaError ? 'index_not_found_exception' : 'resource_not_found_exception';
  if (status === 400 || status === 413 || status === 415) return 'illegal_argument_exception';
  if (status === 429) return 'es_rejected_execution_exception';
  return status === 403 ? 'security_exception' : 'exception';
}

export function sendJson(reply: FastifyReply, text: string): FastifyReply {
  return reply.type('application/json; charset=utf-8').send(text);
}
