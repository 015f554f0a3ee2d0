import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freeOwnMemory } from '../../../src/base/index.ts';
import type { TopicSettings } from '../../../src/config/index.ts';
import { encodeManifest } from '../../../src/tiering/format/index.ts';
import type { NodeUploaderOptions } from '../../../src/tiering/upload/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { batchesOf } from '../../recovery-points/batches.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, manifestOf, newCopier } from './support.ts';

const SEPARATE = { segmentBytesMax: 1500 };

async function* freed(parts: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  for await (const part of parts) {
    yield part;
    freeOwnMemory(part);
  }
}

/** A survivor that knows of the offsets up to 40 and has those from `localStart` on, and a leader that went on to 80. */
async function diverged(settings: Partial<TopicSettings>, localStart: number, deletedOffset = 0) {
  const clock = new ManualClock(1_750_000_000_000);
  const lost = new FakePartition(clock, settings);
  const { store, run } = newCopier(clock, [lost]);
  // As the real stores do, it returns memory of its own, and frees what it has uploaded.
  const [get, send] = [store.get.bind(store), store.upload.bind(store)];
  store.upload = (key, sizeBytes, parts) => send(key, sizeBytes, freed(parts));
  store.get = async (...given) => Buffer.from(new Uint8Array(await get(...given)).buffer);
  const upload = async (): Promise<void> => {
    for (let count = 0; count < 4; count++) {
      lost.append();
      lost.roll();
      await run();
    }
  };
  await upload();
  const survivor = new FakePartition(clock, settings);
  survivor.remoteHead = lost.remoteHead;
  survivor.segments = lost.segments.slice(localStart / 10);
  survivor.setLeader(true, 6);
  lost.deletedOffset = Math.min(deletedOffset, 40);
  await upload();
  lost.deletedOffset = deletedOffset;
  await run();
  assert.ok(!(await keysOf(store)).includes(survivor.remoteHead!.manifest));
  const resume = async (options: Partial<NodeUploaderOptions> = {}): Promise<void> => {
    const copier = newCopier(clock, [survivor], { store, hasTakenOver: () => true, ...options });
    await copier.run();
    clock.advance(DAY_MS);
    await copier.run();
  };
  return { lost, survivor, store, resume };
}

test('a survivor replaces its missing manifest, and keeps all records that it or the store has', async () => {
  for (const [settings, localStart, deletedOffset, expected] of [
    [SEPARATE, 30, 0, '0-9 10-19 20-29 30-39 40-44'],
    // One object has the offsets up to 80.
    [{}, 30, 0, '0-39 40-44'],
    [{}, 0, 0, '0-9 10-19 20-29 30-39 40-44'],
    [SEPARATE, 30, 10, '10-19 20-29 30-39 40-44'],
    [SEPARATE, 20, 60, '20-29 30-39 40-44'],
    [{ ...SEPARATE, cleanupCompact: true }, 0, 0, '0-9 10-19 20-29 30-39 40-44'],
  ] as const) {
    const { survivor, store, resume } = await diverged(settings, localStart, deletedOffset);
    survivor.append(5);
    survivor.roll();
    await resume();
    assert.equal((await checkCopies(store, survivor)).join(' '), expected);
    assert.equal(survivor.remoteHead!.startOffset, Number.parseInt(expected, 10));
    assert.equal(survivor.pins, 0);
  }
});

test('a later start that was never committed deletes nothing', async () => {
  for (const hasCommitted of [true, false]) {
    const { lost, survivor, store, resume } = await diverged(SEPARATE, 30);
    const manifest = await manifestOf(store, lost);
    const refused = { ...manifest, startOffset: 20, segments: manifest.segments.slice(2) };
    await store.put(lost.remoteHead!.manifest.replace(/-1(\d{12})$/, '-2$1'), encodeManifest(refused));
    if (!hasCommitted) await store.remove([lost.remoteHead!.manifest]);
    const head = survivor.remoteHead;
    await resume();
    assert.equal(survivor.remoteHead !== head, hasCommitted);
    assert.equal(survivor.remoteHead!.startOffset, 0);
    assert.ok((await keysOf(store)).includes(manifest.segments[0]!.key));
  }
});

test('a missing manifest stays missing without a later one that fits, or the right to replace it', async () => {
  for (const reason of ['none', 'epochs', 'object', 'deposed', 'disabled', 'copy']) {
    const { lost, survivor, store, resume } = await diverged(SEPARATE, 30);
    if (reason === 'none') await store.remove([lost.remoteHead!.manifest]);
    if (reason === 'epochs') survivor.remoteHead = { ...survivor.remoteHead!, epochs: [[4, 0]] };
    if (reason === 'object') await store.remove([(await manifestOf(store, lost)).segments[1]!.key]);
    let confirmations = 0;
    if (reason === 'deposed') survivor.confirmLeadership = async () => confirmations++ === 0;
    if (reason === 'disabled') survivor.settings = { ...survivor.settings, remoteCopyDisabled: true };
    const [head, keys] = [survivor.remoteHead, await keysOf(store)];
    await resume({ hasTakenOver: () => reason !== 'copy' });
    assert.equal(survivor.remoteHead, head, reason);
    assert.deepEqual(await keysOf(store), keys, reason);
  }
});

/** Has one batch in each segment. */
class ReadablePartition extends FakePartition {
  add(...words: string[]): void {
    for (const word of words) {
      const { end } = this;
      const bytes = batchesOf(word);
      this.segments.push({ baseOffset: end, nextOffset: end + 1, bytes, maxTimestamp: 0, isClosed: true });
    }
  }

  override get log(): FakePartition['log'] {
    const read = async ({ offset }: { offset: number }) => ({
      buffers: [this.segments.find(({ baseOffset }) => baseOffset === offset)!.bytes],
      release: () => {},
    });
    return { ...super.log, read: read as unknown as FakePartition['log']['read'] };
  }
}

test('the replacement of a missing manifest has the transactions that are open at its end', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const settings = { segmentBytesMax: 100, retentionMs: -1 };
  const [lost, survivor] = [new ReadablePartition(clock, settings), new ReadablePartition(clock, settings)];
  const { store, run } = newCopier(clock, [lost]);
  lost.add('0:7', '1:8', '2:7', '3:7 commit', '4:8 commit');
  for (const segment of lost.segments.slice(2)) segment.isClosed = false;
  await run();
  survivor.remoteHead = lost.remoteHead;
  survivor.segments = structuredClone(lost.segments.slice(1)).map((each) => ({
    ...each,
    bytes: Buffer.from(each.bytes),
  }));
  survivor.setLeader(true, 6);
  for (const segment of lost.segments) segment.isClosed = true;
  await run();
  await store.remove([survivor.remoteHead!.manifest]);

  await newCopier(clock, [survivor], { store, hasTakenOver: () => true }).run();
  const { endOffset, ledger } = await manifestOf(store, survivor);
  const open = ledger!.open.map(({ producerId, firstOffset, outcome }) => `${producerId} ${firstOffset} ${outcome}`);
  assert.deepEqual([endOffset, ...open], [2, '7 0 partial', '8 1 whole']);
});
