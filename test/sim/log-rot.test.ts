import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryLog } from '../../sim/group/storage/entry-log.ts';
import { LogRot } from '../../sim/group/storage/log-rot.ts';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';

const WAL = 'wal/0.wal';
const SEGMENT = 'topic-0/00000000000000000000.log';
const BYTES = Buffer.from('a write');

function workOf(term: number) {
  const hardState = { term, vote: 0, commit: 0 };
  return { hardState, mustSync: true, mayWait: false, snapshot: undefined, entries: [], responses: [] };
}

function logInTerm(term: number): EntryLog {
  const log = new EntryLog();
  log.store(workOf(term));
  return log;
}

/** A disk with a segment, and three writes to the write-ahead log, which have stored the terms 1 to 3. */
async function written() {
  const random = new SeededRandom(1, 1);
  const simulated = new SimulatedDisk({ random });
  const disk = simulated.mount();
  const rot = new LogRot(simulated, random);
  for (const folder of ['wal', 'topic-0']) await disk.makeFolder(folder);
  await (await disk.open(SEGMENT, { create: true })).write(BYTES, 0, BYTES.length, 0);
  const wal = await disk.open(WAL, { create: true });
  for (const term of [1, 2, 3]) {
    rot.noteWrite(WAL, term * 512, BYTES);
    await wal.write(BYTES, 0, BYTES.length, term * 512);
    rot.noteDurable(workOf(term));
  }
  return { disk, rot };
}

test('a flipped bit in the last write explains the loss of that write only, until the next recovery', async () => {
  const { rot } = await written();
  assert.equal(rot.flipLastWrite(), true);
  assert.equal(rot.isInLastWrite(), true);
  assert.equal(rot.explains(logInTerm(2), [], false), true);
  assert.equal(rot.explains(logInTerm(1), [], false), false);
  rot.recovered(logInTerm(3));
  assert.equal(rot.isInLastWrite(), false);
  assert.equal(rot.isPending, false);
});

test('a flipped bit in a segment explains no loss, and counts until the segment is gone', async () => {
  const { disk, rot } = await written();
  assert.equal(rot.flip('segment'), 'segment');
  assert.equal(rot.isInLastWrite(), false);
  rot.recovered(logInTerm(3));
  assert.equal(rot.isPending, true);
  await disk.remove(SEGMENT);
  assert.equal(rot.isInSegment(), false);
  rot.recovered(logInTerm(3));
  assert.equal(rot.isPending, false);
});

test('a place without data is not flipped', async () => {
  const { rot } = await written();
  assert.equal(rot.flip('index'), undefined);
  assert.equal(rot.isPending, false);
});
