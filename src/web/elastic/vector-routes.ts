// The routes `/_vector` of the Rust server of the same name.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { disconnectSignal, statusOf, type VectorTopic, type WebServices } from '../api/index.ts';
import { type Gap, gapWarnings, resolveRange } from '../scan/index.ts';
import { chosenTopics, idOf, listOf, Options, placeOf, SearchError } from '../search/index.ts';
import type { NearestSearch, VectorEngine } from '../vectors/index.ts';
import {
  distanceOf,
  fused,
  type Knn,
  NEIGHBORS_MAX,
  sharedVectors,
  storedCounts,
  textIn,
  vectorIn,
} from '../vectors/index.ts';

type Request = FastifyRequest<{ Params: { topic: string } }>;

/** A hybrid search merges at least this many of each ranking. */
const WINDOW_MIN = 100;
const PREVIEW_LENGTH = 200;
const params = { type: 'object', properties: { topic: { type: 'string' } } } as const;

export function vectorRoutes(app: FastifyInstance, engine: VectorEngine): void {
  const add = (
    method: 'GET' | 'POST' | 'DELETE',
    url: string,
    summary: string,
    answer: (request: Request, signal: AbortSignal) => Promise<object>,
  ): void => {
    app.route({
      method,
      url: `/_vector/${url}`,
      schema: {
        tags: ['Search'],
        summary,
        hide: summary === 'Refused',
        response: { 200: { type: 'object', additionalProperties: true } },
        ...(url.includes(':') && { params }),
      },
      config: { access: 'read' },
      handler: (request, reply) =>
        answer(request as Request, disconnectSignal(reply)).catch((error: Error) => sendError(reply, error)),
    });
  };
  const searching =
    (work: typeof nearest, target: 'query' | 'vector') =>
    async ({ services, params: { topic }, body }: Request, signal: AbortSignal) => {
      const startMs = performance.now();
      const own = await vectorTopic(services, topic);
      const options = new Options(body, '_vector');
      const knn = knnOf(options, target);
      return engine.nearest(
        { services, expression: topic, shared: {}, signal, needsPreviews: true },
        async (search) => ({
          ...(await work(search, knn, own, options)),
          execution_time_ms: Math.round(performance.now() - startMs),
          ...(own.source!.model !== null && { model: own.source!.model }),
          ...(search.warnings.size > 0 && { warnings: [...search.warnings] }),
        }),
      );
    };
  add('POST', ':topic/search', 'The records nearest to a text', searching(nearest, 'query'));
  add('POST', ':topic/search_by_vector', 'The records nearest to a vector', searching(nearest, 'vector'));
  add('POST', ':topic/hybrid', 'The best records by words and by meaning', searching(hybrid, 'query'));
  add(
    'GET',
    ':topic/stats',
    'The number of vectors of a topic, their lag and their failures',
    ({ services, params: { topic } }) => statistics(services, topic),
  );
  add('GET', 'topics', 'The topics with vectors', async ({ services }) => {
    const readable = new Set((await chosenTopics(services.kafka, '*', { needsRead: true })).map(({ name }) => name));
    const all = await services.host.ownNode.ask('vectorTopics', null);
    const topics = all.flatMap(({ topic }) => (readable.has(topic) ? topic : [])).sort();
    const ofTexts = new Set(all.flatMap(({ topic, source }) => (source?.model == null ? [] : topic)));
    return { topics, count: topics.length, text_topics: topics.filter((topic) => ofTexts.has(topic)) };
  });
  const refusing = (message: string) => () => Promise.reject(new SearchError(message));
  add(
    'POST',
    ':topic/backfill',
    'Refused',
    refusing('backfill is not supported: with vector.enabled, old records get their vectors too'),
  );
  add('DELETE', ':topic/index', 'Refused', refusing('deleting the index is not supported: set vector.enabled=false'));
}

function sendError(reply: FastifyReply, error: Error): FastifyReply {
  const status = statusOf(error);
  if (status === 500) throw error;
  return reply
    .code(status)
    .send({ error: error.message, error_type: error instanceof SearchError ? error.type : 'search_error' });
}

async function vectorTopic({ kafka, host }: WebServices, topic: string): Promise<VectorTopic> {
  // A name such as _all is read as a pattern.
  const isReadable = (await chosenTopics(kafka, topic, { needsRead: true })).some(({ name }) => name === topic);
  const [own] = isReadable ? await host.ownNode.ask('vectorTopics', topic) : [];
  if (own?.source != null) return own;
  throw new SearchError(
    `${topic} has no vectors: set vector.enabled=true, and vector.field to its text`,
    'index_not_found_exception',
    404,
  );
}

function knnOf(options: Options, target: 'query' | 'vector'): Knn {
  options.only('rerank', false);
  const partitions = options.any('partitions') ?? undefined;
  const [gte, lte] = [options.number('min_offset'), options.number('max_offset')];
  return {
    target: target === 'query' ? textIn(options, target) : vectorIn(options, target),
    model: options.string('model'),
    count: options.integer('k', 1, NEIGHBORS_MAX) ?? 10,
    filter: [
      ...(partitions === undefined ? [] : [{ terms: { partition: listOf(partitions) } }]),
      ...((gte ?? lte) === undefined ? [] : [{ range: { offset: { gte, lte } } }]),
    ],
  };
}

async function nearest(search: NearestSearch, knn: Knn, _: VectorTopic, options: Options): Promise<object> {
  options.end();
  const results = (await search.nearest(knn)).map(({ partition, offset, metric, closeness, preview }) => ({
    partition,
    offset,
    score: distanceOf(metric, closeness),
    text_preview: preview,
  }));
  return { results, count: results.length, total_vectors: search.vectorCount };
}

async function hybrid(
  search: NearestSearch,
  knn: Knn,
  { topic, source }: VectorTopic,
  options: Options,
): Promise<object> {
  const [vectorWeight, textWeight] = ['vector_weight', 'text_weight'].map((name) => {
    const weight = options.number(name) ?? 0.5;
    if (weight < 0) throw options.wrong(name, 'a number that is not negative');
    return weight;
  });
  const constant = options.integer('rrf_k', 0, Number.MAX_SAFE_INTEGER) ?? 60;
  options.end();
  const [size, { field }] = [Math.max(WINDOW_MIN, knn.count), source!];
  const near = await search.nearest({ ...knn, count: size });
  const query = { bool: { must: { match: { [field]: knn.target } }, filter: knn.filter } };
  const { hits } = await search.search(topic, {
    query,
    sort: '_score',
    size,
    _source: false,
    fields: [field, `${field}.*`],
  });
  const previews = new Map([
    ...hits.map(
      (hit) =>
        [
          idOf(hit),
          Object.values(JSON.parse(hit.fields ?? '{}'))
            .flat()
            .join('\n')
            .slice(0, PREVIEW_LENGTH),
        ] as const,
    ),
    ...near.map((each) => [idOf(each), each.preview] as const),
  ]);
  const [byMeaning, byWords] = [near.map(idOf), hits.map(idOf)];
  const rankings = [
    { ids: byMeaning, weight: vectorWeight! },
    { ids: byWords, weight: textWeight! },
  ];
  const [vectorRanks, textRanks] = rankings.map(({ ids }) => new Map(ids.map((id, at) => [id, at + 1])));
  const results = fused(rankings, constant)
    .slice(0, knn.count)
    .map(([id, score]) => {
      const { partition, offset } = placeOf(id)!;
      return {
        partition,
        offset,
        score,
        vector_rank: vectorRanks!.get(id),
        text_rank: textRanks!.get(id),
        text_preview: previews.get(id),
      };
    });
  return { results, count: results.length, vector_results_count: near.length, text_results_count: hits.length };
}

async function statistics(services: WebServices, topic: string): Promise<object> {
  const own = await vectorTopic(services, topic);
  const store = services.host.shared.get(sharedVectors);
  const gaps: Gap[] = [];
  const ranges = await resolveRange(services.kafka, topic, { onGap: (gap) => void gaps.push(gap) });
  const counts = storedCounts(store.folderOf(own), ranges);
  const sum = (name: 'vectorCount' | 'lagRecords' | 'failedRecords'): number =>
    counts.reduce((total, each) => total + each[name], 0);
  return {
    topic,
    total_vectors: sum('vectorCount'),
    partition_count: ranges.length + gaps.length,
    dimensions: counts.find(({ dimensions }) => dimensions !== null)?.dimensions ?? own.source!.dimensions,
    loading: sum('lagRecords') > 0,
    partitions: counts.map(({ partition, vectorCount }) => ({ partition, vector_count: vectorCount })),
    models: listOf(own.source!.model),
    lag_records: sum('lagRecords'),
    failed_records: sum('failedRecords'),
    last_failure: counts.findLast(({ failure }) => failure !== null)?.failure ?? null,
    error: store.errorOf(own),
    ...(gaps.length > 0 && { warnings: gapWarnings(topic, gaps) }),
  };
}
