import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BufferPool } from '../../src/base/index.ts';
import { READ_BYTES_MAX, ReadBuffers } from '../../src/log/disk/read-buffers.ts';
import { memoryDisk } from '../../src/log/index.ts';

test('repeated fetches of more partitions than there are read buffers allocate no new memory', () => {
  const buffers = new ReadBuffers(memoryDisk(), 2, new BufferPool());
  const used = new Set<Buffer>();
  for (let round = 0; round < 3; round++) {
    for (const buffer of Array.from({ length: 6 }, () => buffers.take(READ_BYTES_MAX))) {
      used.add(buffer);
      buffers.give(buffer);
    }
  }
  assert.equal(used.size, 6);
});
