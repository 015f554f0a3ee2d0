import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replaceFormat } from '../../src/log/checkpoint/format-file.ts';
import { LostDiskError } from '../../src/log/disk/disk.ts';
import { DEFAULT_LOG_SETTINGS, type LogError } from '../../src/log/index.ts';
import { IN_WAL_FOLDER, readPair, writeCount } from '../../src/log/wal-folder/pair-file.ts';
import { batch, dataEntry } from './batches.ts';
import { FILE_BYTES, Machine } from './machine.ts';
import { ID, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

test('the log moves with its setting, and the format keeps older releases out only while it is elsewhere', async () => {
  const machine = new Machine();
  const places = [undefined, '/a', '/b', '/a', undefined, '/b'];
  for (const [at, wal] of places.entries()) {
    await machine.write(wal, `${at}`);
    assert.deepEqual(machine.withWal, [wal ?? '/data']);
    assert.equal(`${machine.disk('/data').contents('format')}`, `chronik-log 2${wal ? ' with wal.dir' : ''}\n`);
  }
  assert.deepEqual(await machine.read('/b'), ['0', '1', '2', '3', '4', '5']);
});

test('a folder that is raised to the next format still says that its log is elsewhere', async () => {
  const machine = new Machine();
  await (await machine.open('/a')).close();
  await replaceFormat(machine.mount('/data'), { version: 1, isWalOutside: true });
  await (await machine.open('/a')).close();
  assert.equal(`${machine.disk('/data').contents('format')}`, 'chronik-log 2 with wal.dir\n');
});

test('the former folder of an interrupted move is not taken for the current one', async () => {
  const machine = new Machine();
  await machine.write('/a', 'before');
  // A crash while the counts were rising has left that of the log ahead.
  const { count } = (await readPair(machine.mount('/a'), IN_WAL_FOLDER))!;
  await writeCount(machine.mount('/a'), IN_WAL_FOLDER, count + 1);
  const undoRemoval = machine.disk('/a').snapshot();
  await machine.write('/b', 'after');
  undoRemoval();
  assert.deepEqual(await machine.read('/a'), ['before', 'after']);
});

test('an empty or unmounted disk is refused, whichever of the two it is', async () => {
  const machine = new Machine();
  await machine.write('/a', 'kept');
  await assert.rejects(machine.open('/a', '/empty'), /\/a holds the write-ahead log of another data folder .* mounted/);
  const unmounted = machine.disk('/a');
  for (const wal of ['/a', '/b', undefined]) {
    machine.disks.delete('/a');
    await assert.rejects(machine.open(wal), /log of \/data, with its newest records, is not in \/a\. Mount that disk/);
  }
  machine.disks.set('/elsewhere', unmounted);
  assert.deepEqual(await machine.read('/elsewhere'), ['kept']);
  assert.deepEqual(await machine.read(undefined), ['kept']);
});

test('the folders of another node are refused, whether it runs or not', async () => {
  const machine = new Machine();
  await machine.write('/a', 'own');
  await machine.write('/b', 'other', '/other');
  await assert.rejects(machine.open('/b'), /\/b holds the write-ahead log of another data folder .* seen at \/other/);
  await assert.rejects(machine.open('/other'), /wal\.dir \/other is a data folder/);
  await machine.open('/b', '/other');
  await assert.rejects(machine.open('/b'), { code: 'EBUSY' });
  machine.end('kill');
  assert.deepEqual([await machine.read('/a'), await machine.read('/b', '/other')], [['own'], ['other']]);
});

for (const [old, message] of [
  ['/a', /the write-ahead log in \/a is an older copy than \/data/],
  ['/data', /\/data is an older copy than its write-ahead log in \/a/],
] as const) {
  test(`an old copy of ${old} is refused, from an earlier run or from the same one`, async () => {
    for (const end of ['restart', 'stop', 'second']) {
      const machine = new Machine();
      const manager = await machine.open('/a');
      const writer = await Writer.open(manager);
      const restore = machine.disk(old).snapshot();
      await writer.append({ values: ['newer'] });
      if (end === 'stop') await manager.close();
      if (end === 'second') await machine.nextSecond();
      machine.end('kill');
      if (end === 'restart') await machine.read('/a');
      restore();
      for (const wal of ['/a', '/b', undefined]) await assert.rejects(machine.open(wal), message);
    }
  });
}

test('a copy of the data folder works with a copy of the log, and cannot take the log of the original', async () => {
  const machine = new Machine();
  await machine.write('/a', 'both');
  await machine.copy('/data', '/copy');
  await assert.rejects(machine.open(undefined, '/copy'), /in \/a was last used by \/data, not by \/copy/);
  await assert.rejects(machine.open('/a', '/copy'), /Give a copy its own copy of wal\.dir/);
  await machine.copy('/a', '/b');
  await machine.write('/b', 'copy', '/copy');
  assert.deepEqual(await machine.read(undefined, '/copy'), ['both', 'copy']);
  machine.disks.set('/link', machine.disk('/data'));
  assert.deepEqual(await machine.read('/a', '/link'), ['both']);
  machine.disks.delete('/link');
  assert.deepEqual(await machine.read('/a'), ['both']);
});

for (const wal of ['/b', undefined]) {
  test(`a copy that has run with its log in ${wal ?? 'the data folder'} cannot move it over that of the original`, async () => {
    const machine = new Machine();
    await machine.write('/a', 'both');
    await machine.copy('/data', '/copy');
    await machine.copy('/a', '/b');
    await machine.write('/a', 'original');
    await machine.write('/b', 'copy', '/copy');
    await machine.read(wal, '/copy');
    await assert.rejects(machine.open('/a', '/copy'), /\/a is the write-ahead log of \/data/);
    assert.deepEqual(await machine.read('/a'), ['both', 'original']);
    assert.deepEqual(await machine.read(wal, '/copy'), ['both', 'copy']);
  });
}

test('a log stays where it is if the new disk has no room for it', async () => {
  const machine = new Machine();
  await machine.write(undefined, 'kept');
  machine.disk('/a').capacityBytes = FILE_BYTES / 2;
  await assert.rejects(machine.open('/a'), /\/a has no room for the write-ahead log, which stays in \/data/);
  assert.deepEqual([machine.withWal, await machine.read(undefined)], [['/data'], ['kept']]);
});

test('on a small disk the log stays small, with a warning, and producers are not refused', async () => {
  const machine = new Machine();
  machine.disk('/a').capacityBytes = 5 * FILE_BYTES;
  machine.disk('/data').capacityBytes = 100 << 20;
  const manager = await machine.open('/a', '/data', { reserveBytes: () => 1 << 20 });
  const writer = await Writer.open(manager);
  for (let count = 0; count < 50; count++) await writer.append({ values: ['x'.repeat(20_000)] });
  assert.ok(machine.disk('/a').usedBytes < 4 * FILE_BYTES);
  assert.equal(manager.space.isAtReserve, false);
  assert.match(machine.lines.join(), /^the disk of \/a has .* free, too little for a write-ahead log/);
  machine.disk('/a').refusesWrites = true;
  await assert.rejects(writer.append({ values: ['refused'] }), { reason: 'disk-full' });
  await machine.nextSecond();
  assert.match(machine.lines.at(-1)!, /^the disk of the write-ahead log in \/a is full/);
});

test('a node stops when the disk of its log goes away', async () => {
  const machine = new Machine();
  const fatal: LogError[] = [];
  const walDisk = overridden(machine.mount('/a'), { lost: async () => new LostDiskError('/a was unmounted') });
  await machine.open('/a', '/data', { walDisk, onFatal: (error) => fatal.push(error) });
  await machine.nextSecond();
  assert.match(fatal[0]!.message, /\/a was unmounted/);
});

test('a data folder whose log was given up opens with what its segments have', async () => {
  const machine = new Machine();
  const manager = await machine.open('/a');
  await (await Writer.open(manager)).append({ values: ['flushed'] });
  await manager.close();
  await machine.write('/a', 'lost');
  const format = await machine.mount('/data').open('format', { write: true });
  await format.truncate(0);
  await format.write(Buffer.from('chronik-log 2\n'), 0, 14, 0);
  await assert.rejects(machine.open('/a'), /\/data does not expect the write-ahead log in \/a/);
  machine.disks.delete('/a');
  await machine.mount('/data').open('wal-given-up', { create: true });
  await machine.write('/a', 'new');
  assert.deepEqual(await machine.read('/a'), ['flushed', 'new']);
});

test('a copy that has run refuses the WAL of its original, also if their counts are equal', async () => {
  const machine = new Machine();
  await machine.write('/a', 'both');
  await machine.copy('/data', '/copy');
  await machine.copy('/a', '/b');
  await machine.write('/a', 'original');
  await machine.write('/b', 'copy', '/copy');
  machine.disks.delete('/data');
  await assert.rejects(machine.read('/a', '/copy'), /that of \/copy is in \/b/);
  assert.deepEqual(await machine.read('/b', '/copy'), ['both', 'copy']);
});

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
