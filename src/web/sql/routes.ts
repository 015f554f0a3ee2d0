// The parameters and responses of the routes, from which /openapi.json is made.
import type { Parameters } from './messages.ts';

export const FORMATS = ['json', 'ndjson', 'csv', 'parquet', 'events'] as const;
export type AnswerFormat = (typeof FORMATS)[number];

const common = {
  query: { type: 'string', minLength: 1, maxLength: 1_000_000, description: 'A query such as select * from orders' },
  limit: {
    type: 'integer',
    minimum: 0,
    description: 'Rows at most. Default for json and events: the LIMIT of the query, else 1000; for the others: all',
  },
  timeout_secs: {
    type: 'number',
    minimum: 0,
    maximum: 86_400,
    description: 'Default: query.timeout.secs. 0 means the maximum, query.timeout.max.secs',
  },
  format: { type: 'string', enum: FORMATS, description: 'Default: as the header Accept says, else json' },
  allow_partial: {
    type: 'boolean',
    description: 'Leaves out partitions that cannot be read, with a warning. Default: such a query fails',
  },
  time_zone: {
    type: 'string',
    maxLength: 64,
    description: 'Such as Europe/Berlin: the zone of times without an offset, and of days. Default: UTC',
  },
};

const parameters = {
  description: 'Values for ? and $1 as a list, for $name as an object',
  anyOf: [{ type: 'array' }, { type: 'object', additionalProperties: true }],
};

const text = { type: 'string' };
const listOf = (items: object, description?: string): object => ({ type: 'array', items, description });

const result = {
  description: 'The rows in the format json; docs/sql.md describes the others.',
  type: 'object',
  required: ['columns', 'column_types', 'rows', 'row_count', 'execution_time_ms', 'truncated'],
  properties: {
    columns: listOf(text),
    column_types: listOf(text, 'As SQL names them'),
    rows: listOf({ type: 'object', additionalProperties: true }),
    row_count: { type: 'integer' },
    execution_time_ms: { type: 'integer' },
    truncated: { type: 'boolean', description: 'There are more rows than the limit' },
    warnings: listOf(text, 'What the result leaves out or approximates; absent if there is nothing'),
    hints: listOf(text, 'How to make the query faster; absent if there is nothing'),
  },
};

const failure = {
  description: 'The query has failed.',
  type: 'object',
  additionalProperties: true,
  properties: {
    error: text,
    error_type: text,
    status: { type: 'integer' },
    position: { type: 'integer', description: 'The character of the query, from 0' },
    hint: text,
  },
};

export const queryByPost = {
  tags: ['SQL'],
  summary: 'Run a query over topics',
  body: {
    type: 'object',
    required: ['query'],
    properties: { ...common, parameters },
  },
  response: { 200: result, 400: failure },
};

export const queryByGet = {
  tags: ['SQL'],
  summary: 'Run a query over topics, for links and downloads',
  querystring: { type: 'object', required: ['query'], properties: common },
  response: { 200: result, 400: failure },
};

export const explain = {
  tags: ['SQL'],
  summary: 'Show how a query would be run',
  body: {
    type: 'object',
    required: ['query'],
    properties: {
      query: common.query,
      parameters,
      physical: { type: 'boolean', description: 'Also the physical plan' },
    },
  },
  response: { 200: { type: 'object', properties: { logical_plan: text, physical_plan: text } }, 400: failure },
};

export const tables = {
  tags: ['SQL'],
  summary: 'List the tables',
  querystring: {
    type: 'object',
    properties: {
      filter: { type: 'string', description: 'Only names that contain this' },
      readable: { type: 'boolean', description: 'Leaves out the topics that the user may describe, but not read' },
      limit: { type: 'integer', minimum: 1 },
    },
  },
  response: {
    200: {
      type: 'object',
      properties: {
        total: { type: 'integer' },
        tables: listOf({
          type: 'object',
          properties: {
            name: { type: 'string', description: 'As a query needs it' },
            topic: { type: ['string', 'null'] },
            table_type: { type: 'string', enum: ['TOPIC', 'VIEW', 'METADATA'] },
          },
        }),
      },
    },
  },
};

export const describe = {
  tags: ['SQL'],
  summary: 'Show the columns of a table',
  params: { type: 'object', properties: { table: { type: 'string' } } },
  response: {
    200: {
      type: 'object',
      properties: {
        table: text,
        columns: listOf({ type: 'object', properties: { name: text, data_type: text, nullable: { type: 'boolean' } } }),
      },
    },
  },
};

export interface QueryInput {
  readonly query: string;
  readonly limit?: number;
  readonly timeout_secs?: number;
  readonly format?: AnswerFormat;
  readonly allow_partial?: boolean;
  readonly time_zone?: string;
  readonly parameters?: Parameters;
}
