import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FILE_BYTES, Machine } from './machine.ts';
import { Writer } from './opened.ts';
import { overridden } from './overridden.ts';

test('the write-ahead log reuses its files if a quota refuses another one', async () => {
  const machine = new Machine();
  machine.disk('/a').capacityBytes = 6 * FILE_BYTES;
  // The free space of a file system does not show the quota of a user.
  const walDisk = overridden(machine.mount('/a'), { space: async () => ({ totalBytes: 1 << 30, freeBytes: 1 << 30 }) });
  const manager = await machine.open('/a', '/data', { walDisk, walBytesMax: 16 * FILE_BYTES });
  const writer = await Writer.open(manager);
  let refused = 0;
  for (let count = 0; count < 50; count++) {
    await writer.append({ values: ['x'.repeat(20_000)] }).catch(() => refused++);
    await machine.nextSecond();
  }
  machine.end('kill');
  assert.ok(refused < 10, `${refused} of 50 appends were refused`);
});
