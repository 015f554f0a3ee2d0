import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, ZERO_UUID } from '../../src/base/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import { ApiKey, buildBatch, type DeleteTopicsResponse } from '../../src/protocol/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import type { Server } from '../../src/server/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { startServer } from '../../src/server/server.ts';
import { decodeManifest } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { WireClient } from '../support/wire-client.ts';

const SETTINGS = {
  'remote.log.storage.system.enable': true,
  'remote.log.manager.task.interval.ms': 20,
  'log.retention.check.interval.ms': 50,
};
const TIERED = {
  'remote.storage.enable': true,
  'segment.bytes': 1 << 20,
  'local.retention.bytes': 1,
  'file.delete.delay.ms': 0,
};

function start(folder: string, objectStore: ObjectStore, settings = {}): Promise<Server> {
  const onFatal = (error: Error): void => {
    queueMicrotask(() => {
      throw error;
    });
  };
  const options = serverOptions({ storage: { folder }, settings: { ...SETTINGS, ...settings } });
  return startServer(options, { logger: silentLogger, objectStore, onFatal });
}

async function topic(server: Server, name: string, configs: Record<string, string | number | boolean>) {
  await server.createTopics([{ name, partitions: 1, configs }]);
  return server.partitions.get(name, 0)!;
}

async function deleteTopic({ kafka: { port } }: Server, name: string): Promise<void> {
  const client = await WireClient.connect(port);
  const request = { topics: [{ name, topicId: ZERO_UUID }], timeoutMs: 60_000 };
  const { responses } = await client.request<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, request);
  client.close();
  assert.equal(responses[0]!.errorCode, 0);
}

async function write(partition: Partition, megabytes: number): Promise<void> {
  for (let count = 0; count < megabytes * 4; count++) {
    const batch = buildBatch([{ value: Buffer.alloc(250_000, count), timestamp: Date.now() }]);
    const { errorCode } = await partition.append(batch, {
      acks: 1,
      origin: 'client',
      timeoutMs: 60_000,
      apiVersion: 12,
    });
    assert.equal(errorCode, 0);
  }
}

async function keysOf(store: ObjectStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('topics/')) keys.push(key);
  return keys;
}

/** The keys that the partition's head needs. */
async function neededKeys(store: ObjectStore, { status: { remoteHead } }: Partition): Promise<string[]> {
  if (remoteHead === undefined) return [];
  const { segments } = decodeManifest(await store.get(remoteHead.manifest), remoteHead.manifest);
  return [remoteHead.manifest, ...segments.map(({ key }) => key)].sort();
}

test('segments move from the nodes to the store, also after a restart, and a deleted topic leaves both', async () => {
  await withFolder(async (folder) => {
    const store = memoryStore();
    const first = await start(folder, store);
    const orders = await topic(first, 'orders', TIERED);
    await write(orders, 8);
    await eventually(() => orders.status.localStartOffset > 20, 'the node has only the newest segments');
    const { localStartOffset, remoteHead, logStartOffset } = orders.status;
    assert.equal(logStartOffset, 0);
    assert.ok(remoteHead!.endOffset >= localStartOffset);
    await first.stop();

    // A stop during an upload, or before a deletion, leaves orphans.
    const second = await start(folder, store, { 'remote.log.manager.orphan.search.interval.ms': 1_000 });
    const reopened = second.partitions.get('orders', 0)!;
    assert.equal(reopened.status.logStartOffset, 0);
    await write(reopened, 4);
    await eventually(() => reopened.status.localStartOffset > localStartOffset + 8, 'copying goes on after a restart');
    await eventually(
      async () => (await neededKeys(store, reopened)).join() === (await keysOf(store)).join(),
      'the store has what the head needs',
    );
    await deleteTopic(second, 'orders');
    await eventually(async () => (await keysOf(store)).length === 0, 'the objects of the deleted topic are gone');
    await second.stop();
  });
});

test('a leader tells how far a partition is copied, and the time of the first record that is not', async () => {
  await withFolder(async (folder) => {
    const server = await start(folder, memoryStore());
    const orders = await topic(server, 'orders', TIERED);
    const state = async () => (await server.answers.copyStates('orders'))[0]!;
    const options = { acks: -1, origin: 'client', timeoutMs: 60_000, apiVersion: 12 } as const;
    const timestamp = Date.now() - 60_000;
    await orders.append(buildBatch([{ value: Buffer.from('first'), timestamp }]), options);
    const waiting = { copiedOffset: null, pendingRecords: 1, lagBytes: 0, firstPendingMs: timestamp };
    assert.deepEqual(await state(), { partition: 0, mode: 'copying', ...waiting, error: null });
    await write(orders, 3);
    const copied = await eventually(async () => {
      const now = await state();
      return now.copiedOffset !== null && now;
    }, 'a segment is copied');
    assert.ok(copied.pendingRecords < 13 && copied.firstPendingMs !== timestamp, JSON.stringify(copied));
    await server.stop();
  });
});

test('a node with a tiered topic does not start without a store', async () => {
  await withFolder(async (folder) => {
    const first = await start(folder, memoryStore());
    await topic(first, 'orders', TIERED);
    await first.stop();
    const starting = startServer(serverOptions({ storage: { folder } }), {
      logger: silentLogger,
      onFatal: assert.fail,
    });
    await assert.rejects(starting, {
      name: 'StartError',
      message: /no object store, but remote\.storage\.enable is set for orders\..*object\.store\.url/,
    });
    await (await start(folder, memoryStore())).stop();
  });
});
