import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Spool } from '../../../src/web/postgres/spool.ts';

const rows = (byte: number) => ({ bytes: Buffer.alloc(100, byte), rowCount: byte });

test('rows go to memory, then to a file, come back in order, and give their space back', async () => {
  const space = { memoryBytes: 250, diskBytes: 250, resultBytesMax: 10_000 };
  const spool = new Spool(space);
  const hasRoom: boolean[] = [];
  for (const byte of [1, 2, 3, 4, 5]) hasRoom.push(await spool.add(rows(byte)));
  assert.deepEqual([hasRoom, space.diskBytes], [[true, true, true, true, false], 50]);
  for (const byte of [1, 2, 3, 4]) assert.deepEqual(await spool.take(), rows(byte));
  await spool.clear();
  assert.deepEqual([spool.isEmpty, space.memoryBytes, space.diskBytes], [true, 250, 250]);
});

test('without a folder for temporary files, rows are kept but no more are taken', async (t) => {
  const { TMPDIR } = process.env;
  t.after(() => (TMPDIR === undefined ? delete process.env['TMPDIR'] : Object.assign(process.env, { TMPDIR })));
  process.env['TMPDIR'] = '/no/such/folder';
  const spool = new Spool({ memoryBytes: 0, diskBytes: 1_000, resultBytesMax: 1_000 });
  assert.equal(await spool.add(rows(1)), false);
  assert.deepEqual(await spool.take(), rows(1));
});
