import assert from 'node:assert/strict';
import { mkdir, mkdtempDisposable, readdir, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { ApiKey, type MetadataResponse } from '../../../src/protocol/index.ts';
import { startTestServer } from '../../../src/server/testing.ts';
import type { FromThread } from '../../../src/web/store/follower/messages.ts';
import { connect } from '../../server/test-mode/support.ts';
import { eventually } from '../../support/patience.ts';

const INDEXER = new URL('../../../src/web/store/follower/indexer.worker.ts', import.meta.url);
const BEHIND = {
  from: 0,
  to: 1,
  flushedOffset: -1,
  dataDir: null,
  epochs: [],
  revision: '',
  isExact: true,
  analyzer: 'standard',
};

test('the backlog of a deleted topic does not hold up other indexes', async () => {
  await using kafka = await startTestServer({ topics: ['orders'] });
  await kafka.produce('orders', [{ value: 'a' }]);
  const { topics } = await (await connect(kafka)).request<MetadataResponse>(ApiKey.Metadata, 12, {
    topics: [{ name: 'orders' }],
  });
  await using folder = await mkdtempDisposable(join(tmpdir(), 'chronik-indexer-'));
  const facts = { kafka: { host: '127.0.0.1', port: kafka.port } };
  await using worker = new Worker(INDEXER, { workerData: { folder: folder.path, facts, partRows: 1_000 } });
  const messages: FromThread[] = [];
  worker.on('message', (message) => messages.push(message));
  const list = (topic: string, topicId: string, length: number) => {
    const partitions = Array.from({ length }, (_, partition) => ({ topic, topicId, partition, ...BEHIND }));
    worker.postMessage({ kind: 'partitions', partitions, queried: new Set() });
  };

  list('deleted', 'unknown', 5);
  await eventually(() => {
    list('orders', topics[0]!.topicId, 1);
    return messages.some((each) => each.kind === 'states' && each.states.some(({ records }) => records === 1));
  }, 'the record is indexed');
  const problems = messages.filter(({ kind }) => kind === 'problem');
  assert.ok(problems.length <= 1, `only a fetch that had begun may fail: ${JSON.stringify(problems)}`);
});

test('an index that cannot be opened keeps its files, and does not hold up other indexes', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'chronik-indexer-'));
  const unreadable = join(folder.path, 'id-0', '0-1-a.parquet');
  await mkdir(dirname(unreadable));
  await symlink(unreadable, unreadable);
  const facts = { nodeId: 1, login: {} };
  await using worker = new Worker(INDEXER, { workerData: { folder: folder.path, facts, partRows: 1_000 } });
  const messages: FromThread[] = [];
  worker.on('message', (message) => messages.push(message));
  const partitions = [0, 1].map((partition) => ({ topic: 'orders', topicId: 'id', partition, ...BEHIND, to: 0 }));
  await eventually(() => {
    worker.postMessage({ kind: 'partitions', partitions, queried: new Set() });
    return messages.some((each) => each.kind === 'states' && each.states.some(({ partition }) => partition === 1));
  }, 'the other partition is followed');
  assert.match(JSON.stringify(messages), /cannot open the search index in .*id-0/);
  assert.deepEqual(await readdir(dirname(unreadable)), ['0-1-a.parquet']);
});
