import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { EMPTY_LEDGER, TransactionTracker } from '../../src/recovery-points/index.ts';
import {
  encodeManifest,
  encodeSegmentIndex,
  manifestKey,
  partitionPrefix,
  type RemoteSegment,
  SegmentIndexBuilder,
  segmentKey,
} from '../../src/tiering/index.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import { done, run, startCluster } from './lab.ts';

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
