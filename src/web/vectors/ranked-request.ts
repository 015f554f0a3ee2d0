// Runs the parts of a request that rank records by themselves: `knn`, `semantic` and `retriever`. Each is replaced by
// a query for the records that it has found, so that sorting, aggregations and hits work as in any other search.
import { idOf, isObject, type JsonObject, listOf, Options, onlyEntry, SearchError } from '../search/index.ts';
import { type KnnClause, NEIGHBORS_MAX, parseKnn, parseSemantic } from './knn-request.ts';
import type { NearestSearch } from './nearest-search.ts';

/** Maximum number of such parts in one request, since each is a search of its own. */
const PARTS_MAX = 16;
const DEPTH_MAX = 32;
/** The options in which a query has other queries that may rank by themselves. */
const INNER: Readonly<Record<string, readonly string[]>> = {
  bool: ['must', 'should', 'filter', 'must_not'],
  dis_max: ['queries'],
  constant_score: ['filter'],
};

/** Ids of records, the best first. */
export interface Ranking {
  readonly ids: readonly string[];
  readonly weight: number;
}

export function needsRanking(body: unknown): body is JsonObject {
  return isObject(body) && ('knn' in body || 'retriever' in body || hasKnn(body['query'], 0));
}

function hasKnn(query: unknown, depth: number): boolean {
  if (!isObject(query) || depth > DEPTH_MAX) return false;
  return Object.entries(query).some(
    ([name, value]) =>
      name === 'knn' ||
      name === 'semantic' ||
      (Object.hasOwn(INNER, name) &&
        isObject(value) &&
        INNER[name]!.some((option) => listOf(value[option]).some((each) => hasKnn(each, depth + 1)))),
  );
}

/** Reciprocal rank fusion: the scores by id, the best first. */
export function fused(rankings: readonly Ranking[], constant: number): [id: string, score: number][] {
  const scores = new Map<string, number>();
  for (const { ids, weight } of rankings)
    for (const [at, id] of ids.entries()) scores.set(id, (scores.get(id) ?? 0) + weight / (constant + at + 1));
  return [...scores].sort(([, a], [, b]) => b - a);
}

export class RankedRequest {
  readonly #search: NearestSearch;
  readonly #expression: string;
  #parts = 0;

  constructor(search: NearestSearch, expression: string) {
    this.#search = search;
    this.#expression = expression;
  }

  /** Returns a request without such parts. Throws SearchError, KafkaError. */
  async plain({ knn, retriever, query, ...rest }: JsonObject): Promise<JsonObject> {
    const options = new Options(rest, 'search');
    const size = Math.min(
      NEIGHBORS_MAX,
      (options.integer('size', 0, NEIGHBORS_MAX) ?? 10) + (options.integer('from', 0, NEIGHBORS_MAX) ?? 0),
    );
    if (options.has('pit')) throw new SearchError('[knn], [semantic] and [retriever] do not go with [pit]');
    if (retriever !== undefined && (knn ?? query) !== undefined)
      throw new SearchError('[retriever] does not go with [query] or [knn]', 'illegal_argument_exception');
    const queries = [...listOf(query), ...listOf(knn).map((each) => ({ knn: each }))];
    const joined = queries.length === 1 ? queries[0] : { bool: { should: queries } };
    const plain =
      retriever === undefined ? await this.#query(joined, size, 0) : await this.#retriever(retriever, size, []);
    return { ...rest, sort: rest['sort'] ?? '_score', query: plain };
  }

  /** `outer`: the filters of retrievers, which apply before the nearest records are chosen. */
  async #query(query: unknown, size: number, depth: number, outer: readonly unknown[] = []): Promise<unknown> {
    if (!hasKnn(query, depth)) return query;
    const [name, value] = onlyEntry(query, 'query');
    if (name === 'knn' || name === 'semantic')
      return this.#knn((name === 'knn' ? parseKnn : parseSemantic)(value, size), outer);
    const options = { ...(value as JsonObject) };
    for (const option of INNER[name]!.filter((each) => each in options)) {
      const plain: unknown[] = [];
      for (const each of listOf(options[option])) plain.push(await this.#query(each, size, depth + 1, outer));
      options[option] = Array.isArray(options[option]) ? plain : plain[0];
    }
    return { [name]: options };
  }

  async #knn({ common, ...knn }: KnnClause, outer: readonly unknown[]): Promise<unknown> {
    this.#countPart();
    const filter = [...outer, ...knn.filter];
    if (filter.some((each) => hasKnn(each, 0)))
      throw new SearchError('the [filter] of [knn] cannot have another [knn]');
    const found = await this.#search.nearest({ ...knn, filter });
    return { chronik_scores: { scores: found.map((each) => [idOf(each), each.score]), ...common } };
  }

  /** `filter`: that of the retrievers around it. */
  async #retriever(retriever: unknown, size: number, outer: readonly unknown[]): Promise<unknown> {
    const [name, value] = onlyEntry(retriever, 'retriever');
    if (name === 'knn') return this.#knn(parseKnn(value, size), outer);
    if (name !== 'standard' && name !== 'rrf')
      throw new SearchError(`unknown retriever [${name}]; there are standard, knn, rrf`);
    this.#countPart();
    const options = new Options(value, name);
    const filter = [...outer, ...listOf(options.any('filter'))];
    if (name === 'rrf') return this.#fusion(options, size, filter);
    const query = options.any('query') ?? { match_all: {} };
    options.end();
    return this.#query({ bool: { must: query, filter } }, size, 0, filter);
  }

  async #fusion(options: Options, size: number, filter: readonly unknown[]): Promise<unknown> {
    const window = options.integer('rank_window_size', Math.max(1, size), NEIGHBORS_MAX) ?? Math.max(10, size);
    const constant = options.integer('rank_constant', 1, Number.MAX_SAFE_INTEGER) ?? 60;
    const retrievers = listOf(options.any('retrievers'));
    options.end();
    if (retrievers.length === 0) throw options.wrong('retrievers', 'a list of retrievers');
    const rankings: Ranking[] = [];
    for (const each of retrievers) {
      const weighted = new Options(isObject(each) && 'retriever' in each ? each : { retriever: each }, 'retrievers');
      const [retriever, weight = 1] = [weighted.any('retriever'), weighted.number('weight')];
      weighted.end();
      if (weight < 0) throw weighted.wrong('weight', 'a number that is not negative');
      const query = await this.#retriever(retriever, window, filter);
      const { hits } = await this.#search.search(this.#expression, {
        query,
        sort: '_score',
        size: window,
        _source: false,
      });
      rankings.push({ ids: hits.map(idOf), weight });
    }
    return { chronik_scores: { scores: fused(rankings, constant).slice(0, window) } };
  }

  #countPart(): void {
    if (++this.#parts > PARTS_MAX)
      throw new SearchError(
        `a request may have ${PARTS_MAX} retrievers and searches for vectors`,
        'illegal_argument_exception',
      );
  }
}
