// Response schemas for /openapi.json. They are documentation only, and do not affect serialization.

type Schema = Readonly<Record<string, unknown>>;

const text = { type: 'string' } as const;
const count = { type: 'integer' } as const;
const flag = { type: 'boolean' } as const;
const score = { type: ['number', 'null'], description: 'BM25; null unless the request sorts by it or asks for it' };

function object(properties: Readonly<Record<string, Schema>>, optional: readonly string[] = []): Schema {
  return { type: 'object', properties, required: Object.keys(properties).filter((name) => !optional.includes(name)) };
}

const listOf = (items: Schema): Schema => ({ type: 'array', items });
const byName = (each: Schema): Schema => ({ type: 'object', additionalProperties: each });

const cause = { type: text, reason: { ...text, description: 'What happened, and what to do' } };
const error = object({ error: object({ root_cause: listOf(object(cause)), ...cause }), status: count });

const failures = listOf(object({ shard: count, index: text, reason: object(cause) }));
const shards = {
  ...object({ total: count, successful: count, skipped: count, failed: count, failures }, ['skipped', 'failures']),
  description: 'Partitions. If some have failed, the answer is incomplete',
};

const notes = {
  warnings: { ...listOf(text), description: 'What the answer lacks, and what the query probably does not mean' },
  hints: { ...listOf(text), description: 'How to make the search faster' },
};

const sourceFields = {
  topic: text,
  partition: count,
  offset: count,
  timestamp: { ...count, description: 'Milliseconds since 1970' },
  key: { description: 'Decoded' },
  value: { description: 'Decoded; numbers keep all their digits' },
  headers: byName({ type: ['string', 'array', 'null'] }),
};
const source = object(sourceFields, Object.keys(sourceFields));
const place = {
  _index: { ...text, description: 'The topic' },
  _id: { ...text, description: 'topic-partition-offset' },
};
const version = { _version: count, _seq_no: { ...count, description: 'The offset' }, _primary_term: count };

const hit = object(
  {
    ...place,
    _score: score,
    _source: source,
    fields: byName(listOf({})),
    highlight: byName(listOf(text)),
    matched_queries: listOf(text),
    sort: { ...listOf({ type: ['number', 'string', 'null'] }), description: 'For search_after; the id is the last' },
  },
  ['_source', 'fields', 'highlight', 'matched_queries'],
);
const total = { anyOf: [object({ value: count, relation: { ...text, enum: ['eq', 'gte'] } }), count] };
const found = {
  _scroll_id: { ...text, description: 'With scroll: pass it to /_search/scroll for the next page' },
  pit_id: { ...text, description: 'With pit: its id' },
  took: { ...count, description: 'Milliseconds' },
  timed_out: { ...flag, description: 'The answer has only what was found until then' },
  terminated_early: flag,
  _shards: shards,
  hits: object({ total, max_score: score, hits: listOf(hit) }, ['total']),
  aggregations: byName({
    type: 'object',
    description: 'As in Elasticsearch: value, or buckets with key and doc_count',
  }),
  ...notes,
  correction: object({ reason: text, label: text, text, kind: text }),
};
const FOUND_OPTIONAL = ['warnings', 'hints', 'correction', '_scroll_id', 'pit_id', 'terminated_early', 'aggregations'];
const streamed = {
  progress: object({ scanned_records: count, scanned_bytes: count, indexed_records: count, total_records: count }),
  is_running: { ...flag, description: 'With stream=true: further lines follow' },
  is_complete: { ...flag, description: 'With stream=true: all records were searched' },
};

const HEALTH_COUNTS = [
  ...['nodes', 'data_nodes', 'pending_tasks', 'in_flight_fetch'].map((name) => `number_of_${name}`),
  ...[
    'active_primary',
    'active',
    'relocating',
    'initializing',
    'unassigned',
    'unassigned_primary',
    'delayed_unassigned',
  ].map((name) => `${name}_shards`),
  'task_max_waiting_in_queue_millis',
];

function answers(description: string, schema: Schema, status = 200): Schema {
  const failed = { description: 'The request failed.', ...error };
  return { [status]: { description, ...schema }, '4XX': failed, '5XX': failed };
}

export const ANSWERS = {
  search: answers('The hits.', object({ ...found, ...streamed }, [...FOUND_OPTIONAL, ...Object.keys(streamed)])),
  count: answers('The number of matches.', object({ count, _shards: shards, ...notes }, Object.keys(notes))),
  several: answers(
    'An answer or an error for each search.',
    object({ took: count, responses: listOf({ anyOf: [object({ ...found, status: count }, FOUND_OPTIONAL), error] }) }),
  ),
  document: {
    ...answers('The record.', object({ ...place, ...version, found: flag, _source: source })),
    404: { description: 'There is no such record or topic.', anyOf: [object({ ...place, found: flag }), error] },
  },
  source: answers('The record.', source),
  appended: answers('The record was appended.', object({ ...place, ...version, result: text, _shards: shards }), 201),
  indexed: {
    ...answers('The document is new.', object({ ...place, ...version, result: text, _shards: shards }), 201),
    ...answers(
      'The document replaces one with its id.',
      object({ ...place, ...version, result: text, _shards: shards }),
    ),
  },
  bulk: answers(
    'An item for each action, in order, under the name of the action. Refused ones have an error.',
    object(
      {
        took: count,
        errors: flag,
        items: listOf(
          byName(
            object(
              {
                _index: text,
                _id: { type: ['string', 'null'] },
                _version: count,
                result: text,
                status: count,
                error: object(cause),
              },
              ['_version', 'result', 'error'],
            ),
          ),
        ),
        warnings: listOf(text),
      },
      ['warnings'],
    ),
  ),
  created: answers('The topic was created.', object({ acknowledged: flag, shards_acknowledged: flag, index: text })),
  mapping: answers(
    'Fields by topic. Each has a type, or properties of its own.',
    byName(object({ mappings: object({ properties: byName({ type: 'object' }) }) })),
  ),
  capabilities: answers(
    'Fields by their full name, and then by their type.',
    object({
      indices: listOf(text),
      fields: byName(
        byName(object({ type: text, searchable: flag, aggregatable: flag, indices: listOf(text) }, ['indices'])),
      ),
    }),
  ),
  resolved: answers(
    'The topics. There are no aliases or data streams.',
    object({
      indices: listOf(object({ name: text, attributes: listOf(text) })),
      aliases: listOf(text),
      data_streams: listOf(text),
    }),
  ),
  indices: answers('With format=json, a row for each topic; otherwise a table as text.', listOf(byName(text))),
  health: answers(
    'The state of the partitions.',
    object({
      cluster_name: text,
      status: { ...text, enum: ['green', 'yellow', 'red'] },
      timed_out: flag,
      ...Object.fromEntries(HEALTH_COUNTS.map((name) => [name, count])),
      active_shards_percent_as_number: { type: 'number' },
    }),
  ),
  opened: answers('The id for the option pit of searches.', object({ id: text, _shards: shards })),
  cleared: answers('The scroll or point in time has ended.', object({ succeeded: flag, num_freed: count })),
  refreshed: answers('Nothing had to be done.', object({ _shards: shards })),
} as const;
