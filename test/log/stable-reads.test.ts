import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Segment } from '../../src/log/segment/segment.ts';
import { SegmentReader, type SegmentReaderOptions } from '../../src/log/segment/segment-reader.ts';
import { StableReads } from '../../src/log/segment/stable-reads.ts';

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
