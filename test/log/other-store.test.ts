import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { encodeRemoteHead, memoryDisk, type PartitionLog } from '../../src/log/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { manifestKey, RemoteReads } from '../../src/tiering/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const SETTINGS = {
  segmentBytesMax: 5_000,
  fileDeleteDelayMs: 0,
  retentionMs: -1,
  remoteEnabled: true,
  localRetentionMs: -1,
  localRetentionBytes: 10_000,
};
const RECORDS = 60;

const manifest = (counter: number): string => manifestKey(ID, { term: 1, counter });

/** A replica whose leader uploads to another store. */
async function follower(t: TestContext) {
  const clock = new ManualClock();
  const store = memoryStore(clock);
  const reads = new RemoteReads({ store, clock, logger: silentLogger });
  const manager = await openOn(memoryDisk(), { ...SMALL, openRemote: (id, head) => reads.open(id, head) });
  t.after(() => manager.close().then(() => reads.close()));
  const writer = await Writer.open(manager, ID, SETTINGS);
  for (let at = 0; at < RECORDS; at++) await writer.append({ values: ['x'.repeat(900)] });
  await writer.log.closeSegment();
  return { clock, store, manager, log: writer.log };
}

function appendHead(log: PartitionLog, counter: number, startOffset = 0): Promise<void> {
  const head = { startOffset, endOffset: RECORDS, sizeBytes: 1, manifest: manifest(counter), epochs: [] };
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data: encodeRemoteHead(head) }]);
  return log.resume();
}

test('a replica whose store lacks the uploads still removes the segments before the log start', async (t) => {
  const { manager, log } = await follower(t);
  await appendHead(log, 1, 20);
  await manager.runPeriodicTasks();
  assert.equal(log.logStartOffset, 20);
  assert.ok(log.localStartOffset > 10 && log.localStartOffset <= 20, `begins at ${log.localStartOffset}`);
});

test('a replica keeps its segments if the store that lacked them is slow once', async (t) => {
  const { clock, store, manager, log } = await follower(t);
  await appendHead(log, 1);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);

  const list = store.list.bind(store);
  t.mock.method(store, 'list', async function* (prefix: string) {
    await settle();
    clock.advance(1_500);
    yield* list(prefix);
  });
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);
});

test('a replica keeps its segments if its store has only an older manifest', async (t) => {
  const { store, manager, log } = await follower(t);
  await store.put(manifest(1), Buffer.from('older'));
  await appendHead(log, 2);
  await manager.runPeriodicTasks();
  assert.equal(log.localStartOffset, 0);
});
