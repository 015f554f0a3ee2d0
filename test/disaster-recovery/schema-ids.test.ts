import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaClient } from '../../src/client/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { SchemaStore } from '../../src/web/registry/index.ts';
import { register } from '../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../src/web/registry/schema-registry.ts';
import { eventually } from '../support/patience.ts';
import { copiedTopic } from './copied-topic.ts';
import { done, type LostCluster, startCluster } from './lab.ts';

/** Registers a new schema, and returns its id. */
async function registered({ bootstrapServers, servers }: LostCluster, name: string): Promise<number> {
  const client = new KafkaClient([{ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) }]);
  try {
    const registry = new SchemaRegistry(new SchemaStore(client, servers[0]!.config), client);
    const schema = JSON.stringify({ type: 'record', name, fields: [{ name: 'value', type: 'long' }] });
    return (await register(registry, `${name}-value`, { type: 'AVRO', schema, references: [], normalize: false })).id;
  } finally {
    client.close();
  }
}

async function snapshotWith(store: ObjectStore, name: string): Promise<Buffer | undefined> {
  for await (const { key } of store.list('clusters/')) {
    const body = key.includes('/schemas/') ? await store.get(key).catch(() => undefined) : undefined;
    if (body?.includes(`${name}-value`) === true) return body;
  }
  return undefined;
}

test('a restored cluster does not give the id of a lost schema to another one', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await registered(lost, 'Order');
  const snapshot = await eventually(() => snapshotWith(store, 'Order'), 'the snapshot of the schemas');
  await eventually(async () => (await copiedTopic(store, '_schemas')) !== undefined, 'the snapshot of the metadata');
  const lostId = await registered(lost, 'Payment');
  await lost.stop();
  // The nodes were lost before their next snapshot.
  for await (const { key } of store.list('clusters/')) if (key.includes('/schemas/')) await store.put(key, snapshot);

  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  assert.notEqual(await registered(cluster, 'Refund'), lostId);
});
