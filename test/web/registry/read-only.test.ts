import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registryModule } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import type { SchemaStore } from '../../../src/web/registry/schema-store.ts';
import { startWeb } from '../host/support/web.ts';

test('with console.changes=none the registry refuses every change, and serializers still find their schema', async () => {
  await using web = await startWeb([registryModule], {}, { settings: [['console.changes', 'none']] });
  const otherNode = new SchemaRegistry(web.services.schemas as SchemaStore, web.services.kafka);
  await register(otherNode, 'orders-value', { type: 'AVRO', schema: '"int"', references: [], normalize: false });
  const send = async (method: string, url: string, body?: object) => (await web.request(url, { method, body })).body;

  assert.equal((await send('POST', '/subjects/orders-value/versions', { schema: '"int"' })).id, 1);
  for (const [method, url, body] of [
    ['POST', '/subjects/orders-value/versions', { schema: '"long"' }],
    ['DELETE', '/subjects/orders-value/versions/1'],
    ['DELETE', '/subjects/orders-value'],
    ['PUT', '/config', { compatibility: 'NONE' }],
    ['PUT', '/mode/orders-value', { mode: 'READONLY' }],
  ] as const)
    assert.match((await send(method, url, body)).message, /console\.changes is none/, `${method} ${url}`);
  assert.deepEqual(await send('GET', '/subjects/orders-value/versions'), [1]);
});
