import { z } from 'zod';
import { toJson } from '../../../decoding/index.ts';
import { path } from '../routes.ts';
import { name, queryInput, tool } from './tool.ts';

/** The limit of the search API for `from` plus `size`. */
const WINDOW = 10_000;

interface SearchAnswer {
  readonly timed_out: boolean;
  readonly correction?: object;
  readonly warnings?: readonly string[];
  readonly hits: { readonly total: { readonly value: number; readonly relation: string }; readonly hits: unknown[] };
  readonly aggregations?: object;
}

interface SqlAnswer {
  readonly row_count: number;
  readonly truncated: boolean;
  readonly warnings?: readonly string[];
}

export const queryTools = [
  tool(
    'search',
    'Search records of one or more topics by their words and fields, as with Elasticsearch, or by meaning. The newest hits come first, or the nearest.',
    {
      query: queryInput.optional(),
      meaning: name
        .optional()
        .describe('Finds the texts nearest in meaning, in topics with vector.enabled. A query then filters them'),
      topics: name.default('*').describe('Names with commas between them; * stands for any text'),
      size: z.int().min(0).default(10).describe('Hits to return'),
      from: z.int().min(0).default(0).describe('Hits to skip; from plus size is at most 10000'),
      fields: z.array(name).optional().describe('Only these fields of each hit, such as value.status'),
      current: z.boolean().optional().describe('Only the newest record of each key, and no deleted keys'),
      aggregations: z
        .record(z.string(), z.unknown())
        .optional()
        .describe('As in Elasticsearch: {"cities":{"terms":{"field":"city.keyword"}}}'),
    },
    async ({ query, meaning, topics, size, from, fields, current, aggregations }, routes) => {
      if ((query ?? meaning) === undefined) throw new Error('give query, meaning or both');
      const words = query === undefined ? undefined : { chronik_query: { query } };
      // The comma keeps a topic with the name of another route, such as subjects, from reaching that route.
      const {
        warnings = [],
        correction: _,
        ...answer
      } = await routes.post<SearchAnswer>(path`/${topics},/_search`, {
        query: meaning === undefined ? words : { semantic: { query: meaning, filter: words } },
        size,
        from,
        current,
        _source: fields,
        source_form: 'record',
        aggs: aggregations,
      });
      const { total, hits } = answer.hits;
      const end = from + hits.length;
      const isExact = total.relation === 'eq';
      return {
        answer,
        gaps: [
          answer.timed_out && 'The time ran out: hits, total and aggregations cover only a part of the records.',
          ...warnings,
          !isExact && `The total is a lower bound: at least ${total.value} records match. For exact counts use sql.`,
          size > 0 &&
            end < total.value + (isExact || hits.length < size ? 0 : 1) &&
            `More hits ${isExact || end < total.value ? '' : 'may '}follow: ${howToContinue(end, size)}.`,
          /"sum_other_doc_count":[1-9]/.test(toJson(answer.aggregations)) &&
            'A terms aggregation has more values than buckets (sum_other_doc_count): raise its size.',
        ],
      };
    },
  ),
  tool(
    'sql',
    'Run a read-only query in the SQL of DuckDB. Every topic is a table with a column for each field of its values, and _key, _value, _headers, _partition, _offset and _timestamp. "describe TOPIC" lists the columns. TOPIC__current has only the current record of each key. The cluster is in chronik.topics, chronik.partitions, chronik.nodes, chronik.groups, chronik.members, chronik.lag and chronik.settings.',
    {
      query: name,
      limit: z.int().min(1).max(100_000).default(100).describe('Rows to return'),
      allow_partial: z
        .boolean()
        .optional()
        .describe('Leave out partitions and records that cannot be read, instead of failing'),
    },
    async (input, routes) => {
      const { warnings = [], ...answer } = await routes.post<SqlAnswer>('/_sql', { ...input, format: 'json' });
      const cut = `These are the first ${answer.row_count} rows: raise limit, or aggregate in the query.`;
      return { answer, gaps: [answer.truncated && cut, ...warnings] };
    },
  ),
  tool(
    'list_saved_queries',
    'List the saved queries: views for sql, saved searches, schedules, and alerts with their states, firing groups and errors.',
    {},
    async (_, routes) => ({ answer: await routes.get('/_api/queries') }),
  ),
  tool(
    'run_saved_query',
    'Return the rows of a saved query now, over its window if it has one. It writes nothing and notifies nobody.',
    { name, limit: z.int().min(1).max(9_999).default(100).describe('Rows to return') },
    async ({ name, limit }, routes) => {
      const { warnings = [], ...answer } = await routes.post<SqlAnswer>(path`/_api/queries/${name}/run`, { limit });
      return { answer, gaps: [answer.truncated && 'There are more rows: raise limit.', ...warnings] };
    },
  ),
];

function howToContinue(end: number, size: number): string {
  if (end >= WINDOW) return 'narrow the query, for example by time';
  return `continue with from=${end}${end + size > WINDOW ? ` and size=${WINDOW - end}` : ''}`;
}
