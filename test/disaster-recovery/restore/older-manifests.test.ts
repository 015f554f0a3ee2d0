import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { findStoredPartitions } from '../../../src/disaster-recovery/source/stored-partitions.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { EMPTY_LEDGER, TransactionTracker } from '../../../src/recovery-points/index.ts';
import {
  encodeManifest,
  encodeSegmentIndex,
  manifestKey,
  partitionPrefix,
  type RemoteSegment,
  SegmentIndexBuilder,
  segmentKey,
} from '../../../src/tiering/index.ts';
import { batchesOf } from '../../recovery-points/batches.ts';
import { eventually } from '../../support/patience.ts';
import { keysOf, partitionOf, refuse, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';
import { storePartition } from '../stored-topic.ts';

const ID = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEA', partition: 0 };

/** A new cluster, and a store with the segments of `log`, each in the words of batchesOf. */
async function setUp(t: TestContext, policy: string, log: readonly (readonly string[])[]) {
  const store = memoryStore();
  const offsetOf = (word: string): number => Number.parseInt(word, 10);
  const aborted = log.flat().flatMap((word) => {
    const [, lastOffset, producer] = /^(\d+):(\d+) abort/.exec(word) ?? [];
    if (producer === undefined) return [];
    const firstOffset = offsetOf(log.flat().find((each) => each.endsWith(`:${producer}`))!);
    return [{ producerId: BigInt(producer), firstOffset, lastOffset: Number(lastOffset) }];
  });
  const segments: RemoteSegment[] = [];
  for (const words of log) {
    const [baseOffset, nextOffset] = [offsetOf(words[0]!), offsetOf(words.at(-1)!) + 1];
    const batches = batchesOf(...words);
    const builder = new SegmentIndexBuilder();
    builder.add(0, baseOffset, 0);
    const index = encodeSegmentIndex(builder.build(baseOffset, nextOffset, aborted));
    const key = segmentKey(partitionPrefix(ID), baseOffset, { term: 1, counter: 1 });
    await store.put(key, Buffer.concat([batches, index]));
    const sizes = { recordsBytes: batches.length, indexBytes: index.length, recordsCount: words.length };
    segments.push({
      key,
      baseOffset,
      nextOffset,
      ...sizes,
      maxTimestamp: 0,
      maxTimestampOffset: baseOffset,
      copiedMs: 1,
    });
  }
  let counter = 0;
  /** Stores the next manifest, with the segments in [from, to). */
  const addManifest = async (from: number, to: number): Promise<void> => {
    const { nextOffset: endOffset } = segments[to - 1]!;
    const tracker = new TransactionTracker(EMPTY_LEDGER);
    tracker.expect(aborted);
    tracker.addAll(batchesOf(...log.slice(from, to).flat()));
    await tracker.lookAhead(endOffset, async (at) => batchesOf(...log.flat().filter((word) => offsetOf(word) >= at)));
    const configs = { 'remote.storage.enable': 'true', 'cleanup.policy': policy };
    const contents = { startOffset: 0, endOffset, segments: segments.slice(from, to), ledger: tracker.ledger };
    const manifest = encodeManifest({ version: 1, ...ID, configs, epochs: [], ...contents });
    await store.put(manifestKey(ID, { term: 1, counter: ++counter }), manifest);
  };
  const cluster = await startCluster(t, store);
  return {
    addManifest,
    restore: () => run(cluster, 'cluster restore'),
    /** An attempt that cannot read this segment. */
    failAt: async (segment: number): Promise<void> => {
      const get = store.get.bind(store);
      store.get = (key, ...rest) =>
        key === segments[segment]!.key ? Promise.reject(new ObjectStoreError('busy', 'no answer')) : get(key, ...rest);
      assert.match((await run(cluster, 'cluster restore')).stderr, /orders could not be restored.*no answer/);
      store.get = get;
    },
    /** Returns what puts the segment back. */
    lose: async (segment: number): Promise<() => Promise<void>> => {
      const { key } = segments[segment]!;
      const bytes = await store.get(key);
      await store.remove([key]);
      return () => store.put(key, bytes);
    },
    committed: async (): Promise<number[]> => {
      const lines = await done(cluster, 'consume orders --json');
      return Array.from(lines.matchAll(/"offset": ?(\d+)/g), ([, offset]) => Number(offset));
    },
  };
}

const REFUSAL = /orders could not be restored.*Put its objects back/;

test('a repeated cluster restore does not end a longer log by the ledger of an older manifest', async (t) => {
  const lab = await setUp(t, 'compact', [['0:7', '1:8'], ['2:8 commit'], ['3:7 commit']]);
  await lab.addManifest(0, 1);
  await lab.addManifest(0, 3);
  await lab.failAt(2);
  const putBack = await lab.lose(2);
  const { stderr } = await lab.restore();
  await putBack();

  const { code } = await lab.restore();
  assert.deepEqual(await lab.committed(), [0, 1]);
  assert.match(stderr, REFUSAL);
  assert.equal(code, 0);
});

test('a repeated cluster restore does not try to hide a transaction whose segment has stayed in the store', async (t) => {
  const lab = await setUp(t, 'delete', [['0:7'], ['1:7', '2:7 commit', '3:8'], ['4:8', '5:8 commit']]);
  await lab.addManifest(0, 1);
  await lab.addManifest(0, 2);
  await lab.failAt(1);
  const putBack = await lab.lose(1);
  const { stderr } = await lab.restore();
  await putBack();

  await lab.restore();
  assert.deepEqual(await lab.committed(), [0, 1]);
  assert.match(stderr, REFUSAL);
});

test('a repeated cluster restore does not go on with a newer manifest, which may lack a marker', async (t) => {
  const lab = await setUp(t, 'compact', [['0:7'], ['1:7 abort', '2:-'], ['3:7', '4:7 commit']]);
  await lab.addManifest(0, 2);
  await lab.failAt(1);
  await lab.addManifest(2, 3);

  await lab.restore();
  assert.deepEqual(await lab.committed(), [2]);
});

test('a repeated cluster restore keeps the gap with which it has begun a log', async (t) => {
  const lab = await setUp(t, 'compact', [['0:7'], ['1:7 abort', '2:-'], ['3:7', '4:7 commit'], ['5:-']]);
  await lab.addManifest(0, 4);
  const putBack = await lab.lose(1);
  await lab.failAt(3);
  await putBack();

  assert.match((await lab.restore()).stdout, /offsets 1 to 2 are lost/);
  assert.deepEqual(await lab.committed(), [3, 5]);
});

const LOG = [['0:-'], ['1:7', '2:8'], ['3:7 abort', '4:8', '5:8 commit'], ['6:-'], ['7:7', '8:7 commit']];
const VISIBLE_WITHOUT = [
  [2, 4, 6, 7],
  [0, 4, 6, 7],
  [0, 6, 7],
  [0, 2, 4, 7],
  [0, 2, 4, 6],
];

for (const [segment, visible] of VISIBLE_WITHOUT.entries()) {
  test(`without segment ${segment}, all others are restored, and aborted records stay hidden`, async (t) => {
    const lab = await setUp(t, 'delete', LOG);
    await lab.addManifest(0, LOG.length);
    await lab.lose(segment);

    const { code, stdout, stderr } = await lab.restore();
    assert.equal(code, 1);
    assert.match(
      stdout + stderr,
      new RegExp(`offsets ${LOG[segment]![0]![0]} to ${LOG[segment]!.at(-1)![0]} are lost`),
    );
    assert.deepEqual(await lab.committed(), visible);
  });
}

/** Deletes the first record, which only the newest manifest tells, and loses the cluster. */
async function deleteAndLose(store: ObjectStore, lost: LostCluster, topic: string): Promise<void> {
  const allow = refuse(store, 'put', /\/(watermarks|schemas)\//);
  await done(lost, `topic delete-records ${topic} --before-offset 1 --yes`);
  await eventually(() => partitionOf(lost, topic).status.remoteHead?.startOffset === 1, 'the head');
  await lost.stop();
  allow();
  await store.remove(await keysOf(store, /\/alive\//));
}

for (const isContinued of [false, true]) {
  test(`an older manifest does not undo a deletion${isContinued ? ' in a continued restore' : ''}`, async (t) => {
    const store = memoryStore();
    const lost = await startCluster(t, store);
    await done(lost, `topic create orders --partitions 1 ${TIERED} --config cleanup.policy=compact,delete`);
    for (const key of ['secret', 'kept']) await done(lost, `produce orders --key ${key}`, `${key}\n`);
    await upload(partitionOf(lost, 'orders'), 2);
    const older = await keysOf(store, /segments/);
    await done(lost, 'produce orders --key third', 'third\n');
    await upload(partitionOf(lost, 'orders'), 3);
    await savedEnd(store, 'orders', 0, 3);
    await deleteAndLose(store, lost, 'orders');
    await store.remove((await keysOf(store, /segments/)).filter((key) => !older.includes(key)));
    const cluster = await startCluster(t, store);
    if (isContinued) {
      const allow = refuse(store, 'get', /segments/);
      assert.match((await run(cluster, 'cluster restore')).stderr, /not complete/);
      allow();
    }
    assert.match((await run(cluster, 'cluster restore')).stderr, /an older manifest is used/);
    assert.equal(await done(cluster, 'consume orders'), 'kept\n');
  });
}

test('the newest manifest tells the start, and an older one with only deleted records is not used', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'EEEEEEEEEEEEEEEEEEEEEE', partition: 0 };
  const write = async (term: number, segments: number[][], startOffset: number) => {
    const { key, manifest } = await storePartition(store, id, segments, { term });
    await store.put(key, encodeManifest({ ...manifest, startOffset }));
    await store.remove(manifest.segments.slice(1, 2).map((each) => each.key));
  };
  const look = async () => {
    const [stored] = (await findStoredPartitions(store, () => true)).partitions;
    return [stored!.intact.startOffset, stored!.manifest.endOffset];
  };
  await write(1, [[5]], 0);
  await write(2, [[10], [10], [10]], 7);
  assert.deepEqual(await look(), [7, 30]);
  await write(3, [[10], [10], [10]], 2);
  assert.deepEqual(await look(), [2, 30]);
});

test('the snapshot of the schemas does not undo a deletion that the manifest has', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(lost, `topic create _schemas --partitions 1 ${TIERED}`);
  for (const key of ['secret', 'kept']) await done(lost, `produce _schemas --key ${key}`, `${key}\n`);
  await upload(partitionOf(lost, '_schemas'), 2);
  await savedEnd(store, '_schemas', 0, 2);
  await eventually(async () => {
    const key = (await keysOf(store, /\/schemas\//)).at(-1) ?? '';
    return (await store.get(key).catch(() => '')).includes('kept');
  }, 'the snapshot of the schemas');
  await deleteAndLose(store, lost, '_schemas');
  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  assert.equal(await done(cluster, 'consume _schemas'), 'kept\n');
});
