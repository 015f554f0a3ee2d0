import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workerFile } from '../../../src/base/index.ts';
import { Encoder, type SchemaSource, type StoredSchema } from '../../../src/decoding/index.ts';
import { buildBatch } from '../../../src/protocol/index.ts';
import makeMatcher from '../../../src/web/read/matcher.worker.ts';
import type { Findings } from '../../../src/web/search/collect/tally.ts';
import { namesOf } from '../../../src/web/search/document/field.ts';
import { compileRequest } from '../../../src/web/search/request/search-request.ts';

const fields = [
  { name: 'note', type: 'string' },
  { name: 'cents', type: 'long' },
  { name: 'isPaid', type: 'boolean' },
  { name: 'state', type: { type: 'enum', name: 'State', symbols: ['SHIPPED'] } },
  { name: 'id', type: { type: 'fixed', name: 'Id', size: 16, logicalType: 'uuid' } },
  { name: 'day', type: { type: 'int', logicalType: 'date' } },
];
const avro = (own: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields: own });
const proto = (more: string) => `syntax = "proto3"; import "google/protobuf/duration.proto";
  message Order { string note = 1; int64 cents = 2; State state = 3; google.protobuf.Duration took = 4; ${more} }
  enum State { NEW = 0; SHIPPED = 1; } enum Tier { BASIC = 0; }`;
const TOPICS = [
  {
    type: 'AVRO',
    versions: [avro(fields), avro([...fields, { name: 'tier', type: 'string', default: 'Basic' }])],
    value: {
      note: 'a Quokka',
      cents: 4711,
      isPaid: true,
      state: 'SHIPPED',
      id: 'deadbeef-12ab-4000-8000-000000000000',
      day: '2026-01-31',
    },
    found: ['quokka', '4711', 'true', 'shipped', 'deadbeef', '12ab', 'day:2026-01-31', 'basic'],
  },
  {
    type: 'PROTOBUF',
    versions: [proto(''), proto('Tier tier = 5;')],
    value: { note: 'a Quokka', cents: 4711, state: 'SHIPPED', took: '1.5s' },
    found: ['quokka', '4711', 'shipped', '1.5s', 'basic'],
  },
] as const;

for (const { type, versions, value, found } of TOPICS) {
  const stored = versions.map((schema, at): StoredSchema => ({ id: at + 1, type, schema, references: [] }));
  const schemas: SchemaSource = {
    byId: async (id) => stored[id - 1],
    newest: async (subject) => (subject === 'orders-value' ? stored.slice(-1) : []),
  };

  /** Matches a record twice; the first loads its schema. */
  const scan = async (body: object) => {
    const bytes = await new Encoder(schemas).encode(value, { schemaId: 1 });
    const record = { offset: 0, timestamp: 0, key: Buffer.from('k'), value: bytes, headers: [] };
    const matcher = await makeMatcher(
      {
        program: workerFile('web/search/collect/search').href,
        task: { topic: 'orders', body: JSON.stringify(body), nowMs: 0 },
      },
      { schemas },
    );
    for (const offset of [0, 1]) await matcher.match({ ...record, offset }, 0);
    return { isSkipped: matcher.canSkip?.(buildBatch([record])) === true, ...(matcher.summary!() as Findings) };
  };

  test(`${type}: skips a batch without a word, unless the schema or binary values can supply that`, async () => {
    for (const query of [...found, 'wombat']) {
      const { isSkipped, total } = await scan({ query: { query_string: { query } } });
      assert.deepEqual([isSkipped, total], query === 'wombat' ? [true, 0] : [false, 2], query);
    }
  });

  test(`${type}: hits have all fields, although the query needs only one`, async () => {
    const { hits } = await scan({ query: { range: { cents: { gt: 1 } } } });
    assert.equal(hits.length, 2);
    for (const { source } of hits) assert.match(source!, /"key":"k".*"note":"a Quokka"/);
  });
}

test('a request needs the fields of its query, sort and aggregations, under their current names', () => {
  const body = {
    query: { query_string: { query: 'home.town:oslo AND _exists_:key.id' } },
    sort: ['_score', 'cents'],
    aggs: { by: { terms: { field: 'status.keyword' } }, some: { filter: { term: { 'headers.trace': 'a' } } } },
    fields: ['shown'],
  };
  const formerNames = new Map([
    ['value.home', 'value.address'],
    ['value.address.town', 'value.address.city'],
  ]);
  const names = compileRequest(body, 0, { formerNames }).needed.flatMap(({ name }) => namesOf(name));
  assert.deepEqual(names.sort(), [
    'headers.trace',
    'key.id',
    'value.address.city',
    'value.cents',
    'value.home.town',
    'value.status',
  ]);
});
