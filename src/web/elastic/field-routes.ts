import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { disconnectSignal } from '../api/index.ts';
import type { SearchEngine } from '../search/index.ts';
import {
  chosenTopics,
  listOf,
  type Mapping,
  mappingsOf,
  Options,
  SearchError,
  shortNamePattern,
  typesIn,
} from '../search/index.ts';
import { ANSWERS } from './answer-schemas.ts';
import { choiceIn } from './search-parameters.ts';

type Request = FastifyRequest<{ Params: { topic?: string }; Querystring: Readonly<Record<string, string>> }>;

/** Maximum topics in one request for fields, since each needs a read. */
const TOPICS_MAX = 1_000;
const NAMES_MAX = 1_024;

/** The fields of topics, in the two forms that Elasticsearch has for them. */
export function fieldRoutes(app: FastifyInstance, engine: SearchEngine): void {
  const mappings = async ({ params, query, services }: Request, reply: FastifyReply): Promise<Map<string, Mapping>> => {
    const signal = disconnectSignal(reply);
    const topics = await chosenTopics(services.kafka, params.topic ?? '', { ...choiceIn(query), needsRead: true });
    if (topics.length > TOPICS_MAX)
      throw new SearchError(`fields are looked up in at most ${TOPICS_MAX} topics at a time: name fewer`);
    return mappingsOf(engine, services, topics, signal);
  };
  const mapping = async (request: Request, reply: FastifyReply): Promise<object> => {
    return Object.fromEntries([...(await mappings(request, reply))].map(([name, own]) => [name, { mappings: own }]));
  };
  const capabilities = async (request: Request, reply: FastifyReply): Promise<object> => {
    const body = new Options(request.body ?? {}, 'field_caps');
    const names = listOf(body.any('fields') ?? request.query['fields']).flatMap((each) => String(each).split(','));
    body.end();
    if (names.length === 0 || names.length > NAMES_MAX) throw body.wrong('fields', `1 to ${NAMES_MAX} names, or *`);
    return capabilitiesOf(await mappings(request, reply), names);
  };
  for (const prefix of ['', '/:topic']) {
    const about = {
      tags: ['Search'],
      summary: `Fields of ${prefix === '' ? 'all ' : ''}topics, from their newest records`,
    };
    const config = { parameters: ['master_timeout', 'local'] };
    for (const name of ['_mapping', '_mappings'])
      app.get(`${prefix}/${name}`, { schema: { ...about, response: ANSWERS.mapping }, config }, mapping);
    app.route({
      method: ['GET', 'POST'],
      url: `${prefix}/_field_caps`,
      schema: { ...about, response: ANSWERS.capabilities },
      config: { access: 'read', parameters: ['fields'] },
      handler: capabilities,
    });
  }
}

function capabilitiesOf(mappings: ReadonlyMap<string, Mapping>, names: readonly string[]): object {
  const patterns = names.map((name) => shortNamePattern(name, false));
  /** Undefined if no pattern matches. Most topics have the same fields. */
  const shownNames = new Map<string, string | undefined>();
  const shortOf = (full: string): string | undefined =>
    patterns.some((matches) => matches(full)) ? full.replace(/^value\./, '') : undefined;
  const topics = [...mappings.keys()];
  const all = [...new Set(mappings.values())].flatMap((mapping) =>
    typesIn(mapping, '').flatMap(([full, type]) => {
      const short = shownNames.getOrInsertComputed(full, shortOf);
      if (short === undefined) return [];
      // A field of the value is given under the name that it was asked for.
      const isShort = names.includes(short) && !Object.hasOwn(mapping.properties ?? {}, short);
      return isShort || !names.includes(short) || short === full
        ? [{ name: isShort ? short : full, type, mapping }]
        : [];
    }),
  );
  const fields = Array.from(
    Map.groupBy(all, ({ name }) => name),
    ([name, found]) => {
      const types = Map.groupBy(found, ({ type }) => type);
      const described = Array.from(types, ([type, own]) => {
        const having = new Set(own.map(({ mapping }) => mapping));
        const indices = types.size > 1 ? topics.filter((topic) => having.has(mappings.get(topic)!)) : undefined;
        return [type, { type, searchable: type !== 'object', aggregatable: type !== 'object', indices }];
      });
      return [name, Object.fromEntries(described)];
    },
  );
  return { indices: topics, fields: Object.fromEntries(fields) };
}
