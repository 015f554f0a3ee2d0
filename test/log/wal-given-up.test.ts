import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { batch, dataEntry } from './batches.ts';
import { Machine } from './machine.ts';
import { ID } from './opened.ts';
import { settle } from './snapshot-parts.ts';

const REFUSED = /write-ahead log is damaged: it had commits up to/;

/** Stops in order with an uncommitted entry, which only the write-ahead log has. */
async function runAndStop(machine: Machine, wal?: string): Promise<void> {
  const manager = await machine.open(wal);
  const log = await manager.open(ID, DEFAULT_LOG_SETTINGS);
  log.append([dataEntry(log.lastIndex + 1, batch({ baseOffset: log.logEndOffset }))]);
  await manager.close();
}

async function giveUp(machine: Machine): Promise<void> {
  await machine.mount('/data').open('wal-given-up', { create: true });
  await machine.mount('/data').syncFolder('');
}

async function loseWal(machine: Machine): Promise<void> {
  await machine.mount('/data').removeFolder('wal');
  machine.disk('/data').snapshot()();
}

test('a missing log is refused in a folder that it was moved back to', async () => {
  const machine = new Machine();
  await runAndStop(machine, '/a');
  await runAndStop(machine);
  await loseWal(machine);
  await assert.rejects(machine.open(undefined), REFUSED);
});

for (const next of [undefined, '/a']) {
  test(`a lost wal.dir can be given up after a refused start with wal.dir=${next ?? ''}`, async () => {
    const machine = new Machine();
    await runAndStop(machine, '/a');
    machine.disks.delete('/a');
    const format = await machine.mount('/data').open('format', { write: true });
    await format.truncate(0);
    await format.write(Buffer.from('chronik-log 2\n'), 0, 14, 0);
    await format.sync();
    await assert.rejects(machine.open(next), REFUSED);
    await giveUp(machine);
    await machine.write(next, 'new');
    assert.deepEqual(await machine.read(next), ['new']);
  });
}

for (const wal of [undefined, '/a']) {
  test(`a start with an intact log and wal.dir=${wal ?? ''} ends the permission to lose it`, async () => {
    const machine = new Machine();
    await runAndStop(machine, wal);
    await giveUp(machine);
    await machine.open(wal);
    machine.end('crash');
    assert.deepEqual(machine.lines, []);
    await machine.mount(wal ?? '/data').removeFolder('wal');
    await assert.rejects(machine.open(wal), REFUSED);
  });
}

for (const stop of ['an orderly stop', 'a crash']) {
  test(`giving up the log after ${stop} is logged once`, async () => {
    const machine = new Machine();
    await (stop === 'a crash' ? machine.write(undefined, 'lost') : runAndStop(machine));
    await loseWal(machine);
    await giveUp(machine);
    for (let start = 0; start < 2; start++) await machine.read(undefined);
    assert.equal(machine.lines.length, 1);
    assert.match(machine.lines[0]!, /write-ahead log of \/data is given up/);
  });
}

test('a start that gives up the log can crash at any point', async () => {
  for (let operations = 1; ; operations++) {
    const machine = new Machine(operations);
    await runAndStop(machine);
    await loseWal(machine);
    await giveUp(machine);
    const hasCrashed = await new Promise<boolean>((resolve, reject) => {
      machine.disk('/data').crashAfter(operations, () => resolve(true));
      machine.open(undefined).then(() => resolve(false), reject);
    });
    if (!hasCrashed) break;
    await settle();
    await machine.write(undefined, 'new');
    assert.deepEqual(await machine.read(undefined), ['new'], `after ${operations} operations`);
  }
});
