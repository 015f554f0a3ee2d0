// The parameters and responses of the routes, from which /openapi.json is made.
const text = (description: string) => ({ type: 'string', description });
const texts = (description: string) => ({
  type: 'array',
  maxItems: 20,
  items: { type: 'string', minLength: 1 },
  description,
});
const nullable = (type: string, description: string) => ({ type: [type, 'null'], description });
const object = (properties: object, required?: readonly string[]) => ({ type: 'object', properties, required });
const anyObject = { type: 'object', additionalProperties: true };
const warnings = { type: 'array', items: { type: 'string' } };

const definition = {
  description: text('What the query is for; notifications show it'),
  sql: text('A query, which is then also a view'),
  topics: text('For a search: topics, separated by commas; * stands for any text'),
  search: text('In the syntax of the console'),
  every: text('The interval of a schedule, such as 30s, 5m, 2h or 1d. Default for an alert: 1m'),
  window: text('A run reads the records of this last period. Default for an alert on a search: every'),
  newRecords: { type: 'boolean', description: 'A run reads the records since the last one' },
  delay: text('How long a run waits for late records. Default with a window: 5s'),
  into: text('The topic for the rows, or for the changes of an alert. Default for an alert: _alerts'),
  key: texts('The columns that are the key of a row. The topic is then compacted'),
  above: { type: 'number', description: 'Fires if the value is greater' },
  below: { type: 'number', description: 'Fires if the value is less, or missing' },
  silent: { type: 'boolean', description: 'Fires if the value is 0, or missing' },
  by: texts('The fields by which the matches of a search are counted'),
  for: text('How long an alert is pending before it fires'),
  notify: texts('Names of receivers'),
};

const position = object(
  {
    lastMs: { type: 'integer', minimum: 0 },
    offsets: {
      type: 'object',
      additionalProperties: { type: 'array', maxItems: 10_000, items: { type: 'integer', minimum: 0 } },
    },
  },
  ['lastMs', 'offsets'],
);

const query = object({
  name: { type: 'string' },
  definition: object(definition),
  owner: { type: 'string' },
  savedMs: { type: 'integer' },
  mayChange: { type: 'boolean' },
  state: { enum: ['new', 'ok', 'pending', 'firing', 'error', null], description: 'Null without a schedule' },
  mutedUntilMs: nullable('integer', 'Null unless it is muted'),
  lastRunMs: nullable('integer', 'The end of the latest successful run on the present runner'),
  tookMs: nullable('integer', 'The duration of that run'),
  rows: nullable('integer', 'The rows that it has written'),
  position: { ...position, type: ['object', 'null'], description: 'Where a schedule continues' },
  groups: { type: 'array', items: anyObject, description: 'The groups that are pending or firing' },
  error: nullable('string', 'Why the runs fail'),
  undelivered: { type: 'array', items: anyObject, description: 'By receiver: waiting notifications and the error' },
  warnings,
});

const tags = ['saved queries'];
const params = object({ name: { type: 'string' } });
const route = (summary: string, response: object, more: object = {}) => ({
  tags,
  summary,
  response: { 200: response },
  ...more,
});
const search = { topics: definition.topics, query: definition.search, timeZone: text('For times in the query') };
const hits = { type: 'array', items: anyObject, description: 'As in the answer of _search; the oldest first' };
const values = { type: 'string', enum: ['text'], description: 'The source of a hit is its JSON as a string' };

export const SCHEMAS = {
  list: route(
    'List the saved queries that the user may see, and the receivers',
    object({
      queries: { type: 'array', items: query },
      receivers: { type: 'array', items: object({ name: { type: 'string' }, kind: { type: 'string' } }) },
      runnerId: nullable('integer', 'The node that runs the schedules'),
    }),
  ),
  get: route('Show a saved query', query, { params }),
  save: route(
    'Save a query, or replace it',
    object({ name: { type: 'string' }, definition: object(definition), warnings }),
    {
      params,
      querystring: object({
        dryRun: { type: 'boolean', description: 'Only checks it' },
        ifAbsent: { type: 'boolean', description: 'Refuses to replace a query' },
      }),
      body: object({
        ...definition,
        owner: text('Whose rights the schedule has; needs Alter on the cluster'),
        position: { ...position, description: 'Where a new schedule begins, as after a restore' },
      }),
    },
  ),
  remove: route('Delete a saved query; its topic stays', object({}), { params }),
  mute: route('Hold back the notifications of an alert', object({ mutedUntilMs: { type: ['integer', 'null'] } }), {
    params,
    body: object({ for: text('Such as 2h; 0s ends it') }, ['for']),
  }),
  run: route(
    'Run a saved query with the rights of the user, over its window if it has one',
    object({ rows: { type: 'array', items: anyObject }, truncated: { type: 'boolean' }, warnings }),
    { params, body: object({ limit: { type: 'integer', minimum: 1, maximum: 9_999, default: 100 } }) },
  ),
  preview: route(
    'Show when an alert would have fired',
    object({ runs: { type: 'array', items: anyObject }, changes: { type: 'array', items: anyObject } }),
    { body: object(definition) },
  ),
  follow: {
    ...route(
      'Get the matches since a position; without one, the newest',
      object({ hits, position: text('For the next request'), hasMore: { type: 'boolean' }, warnings }),
    ),
    tags: ['Search'],
    body: object(
      {
        ...search,
        position: text('That of the last answer'),
        newest: { type: 'integer', minimum: 0, maximum: 10_000, default: 20, description: 'Hits without a position' },
        values,
      },
      ['topics'],
    ),
  },
  around: {
    ...route('Get the records before and after one, by their timestamps', object({ hits })),
    tags: ['Search'],
    body: object(
      {
        topic: { type: 'string', pattern: '^[\\w.-]+$' },
        partition: { type: 'integer', minimum: 0 },
        offset: { type: 'integer', minimum: 0 },
        count: { type: 'integer', minimum: 0, maximum: 1_000, default: 20, description: 'Records on each side' },
        same: texts('Fields that must have the value of this record, such as service'),
        values,
      },
      ['topic', 'partition', 'offset'],
    ),
  },
};
