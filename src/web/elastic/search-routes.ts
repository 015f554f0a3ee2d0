import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { checkJsonLimits } from '../../base/index.ts';
import { disconnectSignal } from '../api/index.ts';
import type { SearchEngine } from '../search/index.ts';
import {
  durationMs,
  isObject,
  type JsonObject,
  parseBody,
  Scroll,
  SearchError,
  streamAnswer,
} from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { withinDays } from './days.ts';
import { errorAnswer, sendJson } from './elastic.ts';
import { pathFilter } from './filter-path.ts';
import { checkParameters, choiceIn, parameterSchema, requestBody, SEARCH_PARAMETERS } from './search-parameters.ts';

type Query = Readonly<Record<string, string | undefined>>;
type Request = FastifyRequest<{ Params: { topic?: string }; Querystring: Query }>;

const TAGS = ['Search'];
const topicParameter = {
  type: 'object',
  properties: { topic: { type: 'string', description: 'Topics, separated by commas; * stands for any text' } },
} as const;
/** Maximum number of searches in one `_msearch`. */
const REQUESTS_MAX = 100;

/** `_search`, `_count` and `_msearch`. */
export function searchRoutes(app: FastifyInstance, engine: SearchEngine): void {
  const search = async (request: Request, reply: FastifyReply): Promise<FastifyReply> => {
    const { query, params, body } = request;
    const signal = disconnectSignal(reply);
    const expression = params.topic ?? '';
    const { scroll, filter_path: paths, ...others } = query;
    const joined = await withinDays(request.services, expression, requestBody(others, body));
    if (query['stream'] !== undefined && query['stream'] !== 'false') {
      if ((scroll ?? paths) !== undefined)
        throw new SearchError('[stream] does not go with [scroll] or [filter_path]', 'illegal_argument_exception');
      const prepared = await engine.prepareRanked(request.services, expression, joined, signal, choiceIn(query));
      const lines = withErrors(streamAnswer(engine, prepared, signal, query['values'] === 'text'));
      return reply.type('application/x-ndjson').header('cache-control', 'no-store').send(Readable.from(lines));
    }
    const [filter, choice] = [pathFilter(paths), choiceIn(query)];
    if (scroll === undefined)
      return sendJson(reply, filter(await engine.answer(request.services, expression, joined, signal, choice)));
    durationMs(scroll);
    return sendJson(reply, filter(await new Scroll(engine, request.services, signal).open(expression, joined, choice)));
  };
  const count = async (request: Request, reply: FastifyReply): Promise<FastifyReply> => {
    const { query, params, body } = request;
    const { source_form: _, ...given } = await withinDays(request.services, params.topic, requestBody(query, body));
    const [unknown] = Object.keys(given).filter(
      (name) => !['query', 'min_score', 'terminate_after', 'timeout', 'current'].includes(name),
    );
    if (unknown !== undefined) throw new SearchError(`[count] does not support [${unknown}]`);
    const counting = { track_total_hits: true, ...given, size: 0 };
    const text = await engine.answer(
      request.services,
      params.topic ?? '',
      counting,
      disconnectSignal(reply),
      choiceIn(query),
    );
    const { hits, timed_out: isTimedOut, _shards, warnings, hints } = JSON.parse(text);
    if (isTimedOut)
      throw new SearchError(
        'counting took too long: give more time with timeout=5m, or ask for less',
        'timeout_exception',
        504,
      );
    return sendJson(reply, JSON.stringify({ count: hits.total.value, _shards, warnings, hints }));
  };
  const several = async (request: Request, reply: FastifyReply): Promise<FastifyReply> => {
    const signal = disconnectSignal(reply);
    const startMs = performance.now();
    const answers: string[] = [];
    request.reserveMemory(checkJsonLimits(String(request.body ?? '')));
    for (const { expression, header, body } of pairs(String(request.body ?? ''), request.params.topic ?? '')) {
      if (signal.aborted) break;
      try {
        checkParameters(header, ['index']);
        const choice = choiceIn({ ...request.query, ...header });
        const text = await engine.answer(
          request.services,
          expression,
          await withinDays(request.services, expression, requestBody(request.query, body)),
          signal,
          choice,
        );
        answers.push(`${text.slice(0, -1)},"status":200}`);
      } catch (error) {
        answers.push(JSON.stringify(errorAnswer(error as Error)));
      }
    }
    return sendJson(reply, `{"took":${Math.round(performance.now() - startMs)},"responses":[${answers.join(',')}]}`);
  };

  const config = { access: 'read', parameters: SEARCH_PARAMETERS } as const;
  for (const prefix of ['', '/:topic']) {
    const schema = (summary: string, response: object): object => ({
      tags: TAGS,
      response,
      summary: `${summary} ${prefix === '' ? 'all topics' : 'some topics'}`,
      ...(prefix === '' ? {} : { params: topicParameter }),
    });
    const found = { ...schema('Search', ANSWERS.search), querystring: parameterSchema };
    app.route({ method: ['GET', 'POST'], url: `${prefix}/_search`, schema: found, config, handler: search });
    app.route({
      method: ['GET', 'POST'],
      url: `${prefix}/_count`,
      schema: schema('Count matches in', ANSWERS.count),
      config,
      handler: count,
    });
    const list = schema('Several searches in', ANSWERS.several);
    app.route({ method: ['GET', 'POST'], url: `${prefix}/_msearch`, schema: list, config, handler: several });
  }
}

/** Reports an error as a line, because the status has already been sent. */
async function* withErrors(lines: AsyncIterable<string>): AsyncGenerator<string, void> {
  try {
    yield* lines;
  } catch (error) {
    yield `${JSON.stringify(errorAnswer(error as Error))}\n`;
  }
}

/** Parses alternating header and body lines. */
function* pairs(
  text: string,
  topics: string,
): Generator<{ expression: string; header: JsonObject; body: unknown }, void> {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  if (lines.length % 2 === 1)
    throw new SearchError('[_msearch] needs two lines for each search: a header, which may be {}, and the request');
  if (lines.length > 2 * REQUESTS_MAX) throw new SearchError(`[_msearch] may have ${REQUESTS_MAX} searches`);
  for (let at = 0; at < lines.length; at += 2) {
    const header = parseBody(lines[at]!);
    if (!isObject(header)) throw new SearchError(`[_msearch] needs an object as the header of search ${at / 2 + 1}`);
    const index = header['index'] ?? undefined;
    const expression = index === undefined ? topics : [index].flat().join(',');
    yield { expression, header, body: parseBody(lines[at + 1]!) };
  }
}
