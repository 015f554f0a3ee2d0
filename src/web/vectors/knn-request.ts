// Reads the forms of a search for the nearest vectors: those of Elasticsearch, and that of OpenSearch.
import { VECTOR_DIMENSIONS_MAX, type VectorMetric } from '../../config/index.ts';
import { isObject, listOf, Options, onlyEntry, SearchError } from '../search/index.ts';
import { closenessOfScore } from './closeness.ts';
import { vectorOf } from './record-content.ts';

/** As in Elasticsearch. */
export const NEIGHBORS_MAX = 10_000;

export interface Knn {
  /** Undefined: the field of the topic's settings. */
  readonly field?: string | undefined;
  /** A vector, or a text that the embedding service turns into one. */
  readonly target: Float32Array | string;
  /** The model that the request expects. */
  readonly model?: string | undefined;
  readonly count: number;
  /** Queries that apply before the nearest are chosen. */
  readonly filter: readonly unknown[];
  readonly closenessMin?: ((metric: VectorMetric) => number) | undefined;
}

/** With the options that every query has. */
export type KnnClause = Knn & { readonly common: { readonly boost?: unknown; readonly _name?: unknown } };

/** `size`: the number of hits that the search returns, and skips. */
export function parseKnn(value: unknown, size: number): KnnClause {
  const entries = isObject(value) ? Object.values(value) : [];
  const isOpenSearch = entries.length === 1 && isObject(entries[0]) && 'vector' in entries[0];
  return isOpenSearch ? openSearchKnn(...onlyEntry(value, 'knn')) : elasticsearchKnn(new Options(value, 'knn'), size);
}

function elasticsearchKnn(options: Options, size: number): KnnClause {
  const count = options.integer('k', 1, NEIGHBORS_MAX) ?? Math.max(1, size);
  // The search reads as many candidates as it needs.
  options.integer('num_candidates', options.has('k') ? count : 1, NEIGHBORS_MAX);
  if (options.has('query_vector') === options.has('query_vector_builder'))
    throw new SearchError('[knn] needs either [query_vector] or [query_vector_builder]', 'illegal_argument_exception');
  const target = options.has('query_vector') ? { target: vectorIn(options, 'query_vector') } : builtTarget(options);
  const similarity = options.number('similarity');
  const closenessMin =
    similarity === undefined
      ? undefined
      : (metric: VectorMetric) => (metric === 'euclidean' ? -(similarity ** 2) : similarity);
  return finish(options, { field: options.string('field'), ...target, count, closenessMin });
}

function builtTarget(knn: Options): Pick<Knn, 'target' | 'model'> {
  const builder = new Options(knn.any('query_vector_builder'), 'query_vector_builder');
  const given = builder.any('text_embedding');
  builder.end();
  const options = new Options(given, 'text_embedding');
  const built = { target: textIn(options, 'model_text'), model: options.string('model_id') };
  options.end();
  return built;
}

function openSearchKnn(field: string, value: unknown): KnnClause {
  const options = new Options(value, 'knn');
  const [count, score, distance] = [
    options.integer('k', 1, NEIGHBORS_MAX),
    options.number('min_score'),
    options.number('max_distance'),
  ];
  if ([count, score, distance].filter((each) => each !== undefined).length !== 1)
    throw new SearchError(
      '[knn] needs exactly one of [k], [min_score] and [max_distance]',
      'illegal_argument_exception',
    );
  if (score !== undefined && score <= 0) throw options.wrong('min_score', 'a number above 0');
  const closenessMin = (metric: VectorMetric): number => {
    // OpenSearch takes `max_distance` as the least product.
    if (metric === 'dot') return distance ?? closenessOfScore(metric, score!);
    if (score !== undefined && score > 1) throw options.wrong('min_score', `at most 1 for the metric ${metric}`);
    if (score !== undefined) return closenessOfScore(metric, score);
    if (distance! < 0) throw options.wrong('max_distance', `at least 0 for the metric ${metric}`);
    // Its other distances are 1 minus the cosine, and the square of the Euclidean distance.
    return Number(metric === 'cosine') - distance!;
  };
  // As `num_candidates`.
  const method = new Options(options.any('method_parameters') ?? {}, 'method_parameters');
  method.integer('ef_search', 1, Number.MAX_SAFE_INTEGER);
  method.end();
  options.only('ignore_unmapped', false);
  options.only('expand_nested_docs', false);
  const limit = count === undefined ? { count: NEIGHBORS_MAX, closenessMin } : { count };
  return finish(options, { field, target: vectorIn(options, 'vector'), ...limit });
}

/** Elasticsearch's query for a text. `k` and `filter` are Chronik's own, and `field` is optional. */
export function parseSemantic(value: unknown, size: number): KnnClause {
  const options = new Options(value, 'semantic');
  const count = options.integer('k', 1, NEIGHBORS_MAX) ?? Math.max(10, size);
  return finish(options, { field: options.string('field'), target: textIn(options, 'query'), count });
}

function finish(options: Options, knn: Omit<Knn, 'filter'>): KnnClause {
  const common = { boost: options.any('boost'), _name: options.any('_name') };
  const filter = listOf(options.any('filter'));
  options.end();
  return { ...knn, filter, common };
}

export function vectorIn(options: Options, name: string): Float32Array {
  const values = options.any(name);
  const hasLength = Array.isArray(values) && values.length > 0 && values.length <= VECTOR_DIMENSIONS_MAX;
  const vector = hasLength ? vectorOf(values) : undefined;
  if (vector === undefined) throw options.wrong(name, `a list of 1 to ${VECTOR_DIMENSIONS_MAX} numbers`);
  return vector;
}

export function textIn(options: Options, name: string): string {
  const text = options.string(name)?.trim();
  if (text === undefined || text === '') throw options.wrong(name, 'a text');
  return text;
}
