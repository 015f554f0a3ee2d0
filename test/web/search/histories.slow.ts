import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { changeSettings, createTopics, deleteTopics, ResourceType, sendRecords } from '../../../src/client/index.ts';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import { answerOf } from '../../../src/web/search/engine/answer.ts';
import { SearchEngine } from '../../../src/web/search/engine/engine.ts';
import { Store } from '../../../src/web/store/store.ts';
import { eventually } from '../../support/patience.ts';
import { type DiskServer, startDiskServer } from '../scan/support/disk-server.ts';

describe('index and scan agree', () => {
  let folder: string;
  let disk: DiskServer;
  let store: Store;
  let indexes: ReadPool;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'chronik-histories-'));
    disk = await startDiskServer(folder, {
      settings: { 'log.cleaner.backoff.ms': 50, 'default.searchable': 'true' },
      topics: [
        'late',
        'again',
        'outage',
        'renamed',
        {
          name: 'compacted',
          configs: { 'cleanup.policy': 'compact', 'segment.ms': 50, 'min.cleanable.dirty.ratio': 0.01 },
        },
      ],
    });
    store = new Store(disk.services.host);
    indexes = new ReadPool(disk.services.host, store);
  });
  after(async () => {
    await Promise.all([store.close(), indexes.close()]);
    await disk[Symbol.asyncDispose]();
    await rm(folder, { recursive: true });
  });

  const send = (topic: string, value: string, key = value) =>
    sendRecords(disk.services.kafka, { topic, partition: 0 }, [
      { key: Buffer.from(key), value: Buffer.from(value), timestamp: Date.now() },
    ]);

  async function search(index: ReadPool | undefined, topic: string, query: string) {
    const engine = new SearchEngine(index);
    const prepared = await engine.prepare(disk.services, topic, {
      query: { query_string: { query } },
      track_scores: true,
    });
    await engine.run(prepared, new AbortController().signal);
    const { indexedRecords, totalRecords } = prepared.running.progress();
    const { hits, warnings } = JSON.parse(answerOf(prepared.running, 0));
    return { hits, warnings, isIndexed: indexedRecords === totalRecords };
  }

  /** Both give this total at once, and at every moment until the index alone answers. */
  async function agree(topic: string, query: string, total: number): Promise<void> {
    await eventually(async () => {
      const [indexed, scanned] = [await search(indexes, topic, query), await search(undefined, topic, query)];
      assert.deepEqual([indexed.hits, indexed.warnings], [scanned.hits, scanned.warnings]);
      assert.equal(indexed.hits.total.value, total);
      // The indexer has the lowest priority, and gets no processor while searches follow each other.
      if (!indexed.isIndexed) await sleep(500);
      return indexed.isIndexed;
    }, `the index answers for all of ${topic}`);
  }

  test('after compaction, when the topic is no longer compacted', async () => {
    await send('compacted', 'unpaid', 'order');
    await agree('compacted', 'unpaid', 1);
    await send('compacted', 'settled', 'order');
    await eventually(async () => {
      await send('compacted', 'other');
      return (await search(undefined, 'compacted', 'unpaid')).hits.total.value === 0;
    }, 'compaction');
    const topic = { resourceType: ResourceType.Topic, resourceName: 'compacted' };
    await changeSettings(disk.services.kafka, topic, [['cleanup.policy', 'delete']], []);
    // The index learns of the new policy together with this record.
    await send('compacted', 'last');
    await agree('compacted', 'unpaid', 0);
  });

  test('when a schema arrives after its records, and when the registry is replaced', async () => {
    const { kafka, schemas, config } = disk.services;
    const registerField = async (name: string): Promise<void> => {
      const schema = JSON.stringify({ type: 'record', name: 'R', fields: [{ name, type: 'string' }] });
      const otherNode = new SchemaRegistry(new SchemaStore(kafka, config), kafka);
      await register(otherNode, 'late-value', { type: 'AVRO', schema, references: [], normalize: false });
      await eventually(async () => (await schemas.byId(1))?.schema.includes(name) === true, 'the schema is known');
    };
    await send('late', '\0\0\0\0\x01\x0ahello', 'key');
    await agree('late', 'word:hello', 0);
    await registerField('word');
    await agree('late', 'word:hello', 1);
    await deleteTopics(kafka, ['_schemas']);
    await registerField('other');
    await agree('late', 'word:hello', 0);
    await agree('late', 'other:hello', 1);
  });

  test('when a new schema renames a field and adds others', async () => {
    const { kafka, schemas } = disk.services;
    const registry = new SchemaRegistry(schemas as SchemaStore, kafka);
    const registerFields = (...fields: object[]) => {
      const schema = JSON.stringify({ type: 'record', name: 'User', fields });
      return register(registry, 'renamed-value', { type: 'AVRO', schema, references: [], normalize: false });
    };
    const { id } = await registerFields({ name: 'mail', type: 'string' });
    await send('renamed', `\0\0\0\0${String.fromCharCode(id)}\x0ahello`, 'key');
    await agree('renamed', 'mail:hello', 1);
    const email = { name: 'email', type: 'string', aliases: ['mail'] };
    await registerFields(email, { name: 'tier', type: 'string', default: 'basic' });
    for (const query of ['email:hello', 'mail:hello', 'basic']) await agree('renamed', query, 1);
    // This version can read the one before it, but not the first.
    await registerFields(email, { name: 'tier', type: 'string' });
    await agree('renamed', 'hello', 1);
    await agree('renamed', 'basic', 0);
    assert.match(String((await search(indexes, 'renamed', 'basic')).warnings), /tier is new and has no default/);
  });

  test('when the registry fails while the index reads a record', async (t) => {
    const { kafka, config } = disk.services;
    const schema = JSON.stringify({ type: 'record', name: 'Outage', fields: [{ name: 'word', type: 'string' }] });
    const registry = new SchemaRegistry(new SchemaStore(kafka, config), kafka);
    const { id } = await register(registry, 'outage-value', { type: 'AVRO', schema, references: [], normalize: false });
    await eventually(async () => (await disk.services.schemas.byId(id)) !== undefined, 'the schema is known');
    await send('outage', `\0\0\0\0${String.fromCharCode(id)}\x0ahello`, 'key');
    await eventually(() => store.statusOf('outage')?.indexedRecords === 1, 'the record is indexed');
    // The first look-up checks the fingerprint of the index file, and the second decodes the record.
    const byId = t.mock.method(disk.services.host.schemas, 'byId');
    byId.mock.mockImplementationOnce(() => Promise.reject(new Error('no leader')), 1);
    const engine = new SearchEngine(indexes);
    const prepared = await engine.prepare(disk.services, 'outage', { query: { term: { 'word.keyword': 'hello' } } });
    await engine.run(prepared, new AbortController().signal);
    assert.equal(JSON.parse(answerOf(prepared.running, 0)).hits.total.value, 1);
  });

  test('when a topic is created again', async () => {
    const { kafka } = disk.services;
    await send('again', 'old');
    await agree('again', 'old', 1);
    await deleteTopics(kafka, ['again']);
    await createTopics(kafka, [{ name: 'again', partitions: 1, replicationFactor: 1, settings: [] }]);
    await send('again', 'new');
    await agree('again', 'old', 0);
    await agree('again', 'new', 1);
  });
});
