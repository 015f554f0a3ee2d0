import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Fetcher, KafkaClient, visibleRecords } from '../../../src/client/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { startTestServer, type TestCluster } from '../../../src/server/testing.ts';
import { deleteSubject, deleteVersion } from '../../../src/web/registry/deletion.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import { setMode } from '../../../src/web/registry/settings.ts';
import { decodeChange, encodeChange } from '../../../src/web/registry/storage/records.ts';
import { eventually } from '../../support/patience.ts';

function registryOn(t: TestContext, { brokers }: TestCluster) {
  const client = new KafkaClient(brokers.map((each) => ({ host: '127.0.0.1', port: Number(each.split(':')[1]) })));
  t.after(() => client.close());
  return { client, registry: new SchemaRegistry(new SchemaStore(client, new ServerConfig(new Map())), client) };
}

const fixed = (name: string) =>
  ({
    type: 'AVRO',
    schema: JSON.stringify({ type: 'fixed', name, size: 1 }),
    references: [],
    normalize: false,
  }) as const;

test('a registry that was idle while compaction removed a tombstone forgets the deleted subject', async (t) => {
  const configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': 50, 'delete.retention.ms': 1 };
  const options = { settings: { 'log.cleaner.backoff.ms': 20 }, topics: [{ name: '_schemas', configs }] };
  await using server = await startTestServer(options);
  const { client, registry } = registryOn(t, server);
  const idle = registryOn(t, server).registry;
  await register(registry, 'kept', fixed('Kept'));
  await register(registry, 'gone', fixed('Gone'));
  assert.deepEqual((await idle.store.read()).subjects(), ['gone', 'kept']);
  await deleteSubject(registry, 'gone', false);
  await deleteSubject(registry, 'gone', true);
  let count = 0;
  // A tombstone is removed by the second pass, and each pass needs new records.
  await eventually(async () => {
    await register(registry, `other${count}`, fixed(`Other${count++}`));
    const position = { topic: '_schemas', partition: 0, offset: 0 };
    const fetched = await new Fetcher(client).read(position, { maxBytes: 1 << 20, maxWaitMs: 0 });
    return [...visibleRecords(fetched)].flat().every(({ key }) => !/SCHEMA.*gone/.test(String(key)));
  }, 'compaction');
  const state = await idle.store.read();
  assert.equal(await idle.store.byId(2), undefined);
  assert.deepEqual(state.subjects(), (await registry.store.read()).subjects());
});

test('the record that begins a producer epoch is no tombstone for the highest ids', () => {
  const empty = encodeChange({ keytype: 'NOOP', value: null });
  const highest = encodeChange({ keytype: 'NOOP', value: { highestIds: { '.': 2 } } });
  assert.notDeepEqual(empty.key, highest.key);
  const origin = { isOwn: true, timestamp: 0, offset: 0 };
  assert.deepEqual(decodeChange(empty.key, empty.value, origin), { keytype: 'NOOP', value: null });
});

test('each change that overwrites a version saves the highest ids', async (t) => {
  await using server = await startTestServer();
  const { client, registry } = registryOn(t, server);
  const saved = async (): Promise<string[]> => {
    const position = { topic: '_schemas', partition: 0, offset: 0 };
    const fetched = await new Fetcher(client).read(position, { maxBytes: 1 << 20, maxWaitMs: 0 });
    return [...visibleRecords(fetched)]
      .flat()
      .flatMap(({ key, value }) => (key?.includes('NOOP') ? String(value) : []));
  };
  const highest = '{"highestIds":{".":2}}';
  await setMode(registry, 'imported', 'IMPORT', false);
  await register(registry, 'imported', { ...fixed('A'), id: 2, version: 1 });
  await deleteVersion(registry, 'imported', (state) => state.versions('imported')[0]!, false);
  assert.deepEqual(await saved(), [highest]);
  await register(registry, 'imported', { ...fixed('A'), id: 1, version: 1 });
  assert.deepEqual(await saved(), [highest, highest]);
});
