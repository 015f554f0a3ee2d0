import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { type Disk, DiskError } from '../../src/log/index.ts';
import { Segment } from '../../src/log/segment/segment.ts';
import { finishSwaps, removeReplaced, setSegmentAside } from '../../src/log/segment/segment-names.ts';
import { SegmentReader, type SegmentReaderOptions } from '../../src/log/segment/segment-reader.ts';
import { StableReads } from '../../src/log/segment/stable-reads.ts';
import { overridden } from './overridden.ts';

test('a read that is repeated because segments were replaced releases the memory of the first attempt', async () => {
  const reads = new StableReads();
  const held = new Set<number>();
  let count = 0;
  const result = await reads.run(async () => {
    const number = ++count;
    held.add(number);
    if (number === 1) reads.replaced();
    return { number, release: () => held.delete(number) };
  });
  assert.equal(result.number, 2);
  assert.deepEqual([...held], [2]);
});

test('a read that finds no record batch releases its memory', async () => {
  const held = new Set<Buffer>();
  const take = (sizeBytes: number): Buffer => {
    const buffer = Buffer.alloc(sizeBytes);
    held.add(buffer);
    return buffer;
  };
  const reader = new SegmentReader(
    {
      disk: { blockBytes: 512 },
      files: { use: async () => 200 },
      readBuffers: { bufferBytes: 4_096, take, give: (buffer: Buffer) => held.delete(buffer) },
      readAhead: { take: async () => undefined },
      metrics: {},
    } as unknown as SegmentReaderOptions,
    undefined as never,
  );
  const segment = Segment.create('orders-0', 0, 1, 0);
  segment.sizeBytes = 200;
  const request = { offset: 0, endOffset: 10, bytesMax: 100, atLeastOneBatch: true };
  await assert.rejects(reader.read(segment, request, 4_096), { reason: 'damaged' });
  assert.equal(held.size, 0);
});

const FOLDER = 'orders-0';
const FINAL = `${FOLDER}/00000000000000000000.log`;

function segment(swapNumber: number): Segment {
  return new Segment(FOLDER, {
    baseOffset: 0,
    firstIndex: 1,
    lastIndex: 1,
    nextOffset: 1,
    createdMs: 0,
    sizeBytes: 3,
    maxTimestamp: -1,
    maxTimestampOffset: -1,
    firstTimestamp: -1,
    sealed: true,
    compacted: true,
    swapNumber,
    ownEntries: [],
  });
}

/** A folder in which a reader opens the segment just before its file is renamed, replaced or removed. */
async function busyFolder(): Promise<{ disk: Disk; files: FileCache }> {
  const mounted = new SimulatedDisk({ random: new SeededRandom(5) }).mount();
  await mounted.makeFolder(FOLDER);
  const read = (): Promise<string> => contents(files, FINAL);
  const disk = overridden(mounted, {
    rename: async (from, to) => {
      await read().catch(() => undefined);
      await mounted.rename(from, to);
    },
    remove: async (path) => {
      await read().catch(() => undefined);
      await mounted.remove(path);
    },
  });
  const files = new FileCache(disk, 8);
  await write(files, FINAL, 'old');
  return { disk, files };
}

async function write(files: FileCache, path: string, text: string): Promise<void> {
  await files.use(path, { create: true }, (file) => file.write(Buffer.from(text), 0, text.length, 0));
}

async function contents(files: FileCache, path: string): Promise<string> {
  return files.use(path, {}, async (file) => {
    const buffer = Buffer.alloc(3);
    await file.read(buffer, 0, buffer.length, 0);
    return buffer.toString();
  });
}

test('a compacted segment is read correctly under the name of the one that it replaced', async () => {
  const { disk, files } = await busyFolder();
  const compacted = segment(7);
  await write(files, compacted.filePath('.log'), 'new');
  await finishSwaps(disk, files, { folder: FOLDER, all: [compacted] });
  assert.equal(await contents(files, FINAL), 'new');
});

test('a new file is read correctly under the name of one that was removed', async () => {
  for (const goes of [setSegmentAside, remove]) {
    const { disk, files } = await busyFolder();
    await goes(disk, files, segment(0));
    await assert.rejects(contents(files, FINAL), DiskError, goes.name);
    await write(files, FINAL, 'new');
    assert.equal(await contents(files, FINAL), 'new', goes.name);
  }
});

test('a segment whose log file is gone already loses its other files', async () => {
  const { disk, files } = await busyFolder();
  await write(files, segment(0).filePath('.index'), 'old');
  await disk.remove(FINAL);
  assert.deepEqual(await setSegmentAside(disk, files, segment(0)), []);
  assert.deepEqual(await disk.list(FOLDER), []);
});

function remove(disk: Disk, files: FileCache, gone: Segment): Promise<void> {
  return removeReplaced(disk, files, { folder: FOLDER, all: [] }, [gone]);
}
