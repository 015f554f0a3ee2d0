import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { crc32c } from '@node-rs/crc32';
import { inspectRecords, scanRecords } from '../../src/protocol/index.ts';
import { batch } from '../log/batches.ts';

const HEADER_BYTES = 61;
const GZIP = 1;
const LIMIT = { uncompressedBytesMax: 2 << 20 };

test('compaction can scan a large gzip batch that ends with zeros, which validation accepts', async () => {
  const plain = batch({ baseOffset: 0, keys: ['key'], values: ['x'.repeat(1 << 20)], attributes: GZIP });
  const records = gzipSync(plain.subarray(HEADER_BYTES));
  const padded = Buffer.concat([plain.subarray(0, HEADER_BYTES), records, Buffer.alloc(4)]);
  padded.writeInt32BE(padded.length - 12, 8);
  padded.writeUInt32BE(crc32c(padded.subarray(21)), 17);
  inspectRecords(padded, 0, LIMIT);

  const offsets: number[] = [];
  const pace = { isDue: () => false, turn: async () => {} };
  await scanRecords(padded, 0, { ...LIMIT, pace }, ({ offset }) => void offsets.push(offset));
  assert.deepEqual(offsets, [0]);
});
