/** The parameters of the routes, from which /openapi.json is made. */

export const FORMATS = ['json', 'ndjson', 'csv', 'parquet', 'events'] as const;
export type AnswerFormat = (typeof FORMATS)[number];

const common = {
  query: { type: 'string', minLength: 1, maxLength: 1_000_000, description: 'A query such as select * from orders' },
  limit: {
    type: 'integer',
    minimum: 0,
    description: 'Rows at most. Default for json and events: the LIMIT of the query, else 1000; for the others: all',
  },
  timeout_secs: { type: 'number', exclusiveMinimum: 0, maximum: 86_400, description: 'Default: query.timeout.secs' },
  format: { type: 'string', enum: FORMATS, description: 'Default: as the header Accept says, else json' },
};

export const queryByPost = {
  tags: ['SQL'],
  summary: 'Run a query over topics',
  body: {
    type: 'object',
    required: ['query'],
    properties: {
      ...common,
      parameters: {
        description: 'Values for ? and $1 as a list, for $name as an object',
        anyOf: [{ type: 'array' }, { type: 'object', additionalProperties: true }],
      },
    },
  },
};

export const queryByGet = {
  tags: ['SQL'],
  summary: 'Run a query over topics, for links and downloads',
  querystring: { type: 'object', required: ['query'], properties: common },
};

export const explain = {
  tags: ['SQL'],
  summary: 'Show how a query would be run',
  body: {
    type: 'object',
    required: ['query'],
    properties: { query: common.query, physical: { type: 'boolean', description: 'Also the physical plan' } },
  },
};

export const tables = {
  tags: ['SQL'],
  summary: 'List the tables',
  querystring: {
    type: 'object',
    properties: {
      filter: { type: 'string', description: 'Only names that contain this' },
      limit: { type: 'integer', minimum: 1 },
    },
  },
};

export const describe = {
  tags: ['SQL'],
  summary: 'Show the columns of a table',
  params: { type: 'object', properties: { table: { type: 'string' } } },
};

export interface QueryInput {
  readonly query: string;
  readonly limit?: number;
  readonly timeout_secs?: number;
  readonly format?: AnswerFormat;
  readonly parameters?: readonly unknown[] | Readonly<Record<string, unknown>>;
}
