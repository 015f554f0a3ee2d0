import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FileCache } from '../../src/log/disk/file-cache.ts';
import { Segment } from '../../src/log/segment/segment.ts';
import { verifySegment } from '../../src/log/segment/segment-check.ts';
import { batch } from './batches.ts';

const LENGTH_AT = 8;

test('a check of a part of a segment reports a batch whose damaged length reaches beyond that part', async () => {
  const batches = [0, 1, 2].map((baseOffset) => batch({ baseOffset, term: 1, values: ['value'] }));
  const bytes = Buffer.concat(batches);
  bytes.writeInt32BE(bytes.readInt32BE(LENGTH_AT) + 16, LENGTH_AT);
  const segment = Object.assign(Segment.create('orders-0', 0, 1, 0), { sizeBytes: bytes.length, nextOffset: 3 });
  let reads = 0;
  const file = {
    async read(target: Buffer, at: number, length: number, position: number): Promise<number> {
      assert.ok(++reads < 100, 'the check ends');
      return bytes.copy(target, at, position, position + length);
    },
  };
  const files = { use: (_path: string, _how: unknown, use: (opened: typeof file) => unknown) => use(file) };

  await assert.rejects(verifySegment(files as unknown as FileCache, segment, 0, batches[0]!.length, 1 << 20), {
    reason: 'damaged',
  });
});
