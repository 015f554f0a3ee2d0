import assert from 'node:assert/strict';
import { test } from 'node:test';
import { topicsModule } from '../../../src/web/console/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { startWeb } from '../host/support/web.ts';

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const AVRO_TYPES = [
  'long',
  'bytes',
  ['null', 'Node'],
  { type: 'enum', name: 'E', symbols: ['A'] },
  { type: 'fixed', name: 'F', size: 3 },
  { type: 'map', values: { type: 'array', items: 'boolean' } },
  logical('int', 'date'),
  logical('int', 'time-millis'),
  logical('long', 'timestamp-micros'),
  logical('long', 'local-timestamp-millis'),
  logical('string', 'uuid'),
  logical('bytes', 'decimal', { precision: 5, scale: 2 }),
];
const SCHEMAS = {
  AVRO: JSON.stringify({
    type: 'record',
    name: 'Node',
    fields: AVRO_TYPES.map((type, index) => ({ name: `f${index}`, type })),
  }),
  PROTOBUF: `syntax = "proto3"; import "google/protobuf/timestamp.proto";
    message M { string f0 = 1; repeated M more = 2; oneof pay { int32 a = 3; bool b = 4; } map<int32, M> m = 5; E e = 6;
      repeated google.protobuf.Timestamp at = 7; } enum E { X = 0; }`,
  JSON: JSON.stringify({
    type: 'object',
    required: ['f0', 'n'],
    properties: {
      f0: { enum: ['new'] },
      n: { $ref: '#/definitions/n' },
      at: { type: ['null', 'string'], format: 'date-time' },
    },
    definitions: { n: { type: 'integer', minimum: 3 } },
  }),
};

test('the sample of a topic with a schema can be sent as it is', async () => {
  await using web = await startWeb([topicsModule, messagesModule, registryModule], {
    topics: ['plain', ...Object.keys(SCHEMAS)],
  });
  assert.deepEqual((await web.request('/_api/topics/plain/samples')).body, {});
  for (const [topic, schema] of Object.entries(SCHEMAS)) {
    await web.request(`/subjects/${topic}-value/versions`, { method: 'POST', body: { schema, schemaType: topic } });
    const value = JSON.parse((await web.request(`/_api/topics/${topic}/samples`)).body.value);
    assert.ok('f0' in value);
    const sent = await web.request(`/_api/topics/${topic}/records`, {
      method: 'POST',
      body: { value, valueFormat: 'schema' },
    });
    assert.equal(sent.status, 200, JSON.stringify(sent.body));
  }
});
