import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type Disk,
  LogError,
  type LogManager,
  type LogManagerOptions,
} from '../../src/log/index.ts';
import { batch, dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, logId, openOn, readAll, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, receive, send, settle } from './snapshot-parts.ts';

const LIMITS = { tailBytesMax: 64_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(7) });
}

function open(disk: SimulatedDisk, options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
  return openOn(disk.mount(), { ...LIMITS, ...options });
}

/** Fills a log with `count` batches of about 1 kB. */
async function fill(manager: LogManager, writer: Writer, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await manager.waitForRoom();
    await writer.append({ values: [`${writer.log.logEndOffset}`, 'x'.repeat(1000)] });
  }
}

function tick(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

test('on a full disk appends fail and reads work, and appends work again when there is room', async () => {
  const disk = newDisk();
  const clock = new ManualClock();
  const manager = await open(disk, { clock });
  const writer = await Writer.open(manager);
  await fill(manager, writer, 100);
  disk.capacityBytes = disk.usedBytes + 20_000;
  let refused = 0;
  let acknowledged = 100;
  for (let at = 0; at < 600; at++) {
    await manager.waitForRoom();
    const end = writer.log.logEndOffset;
    try {
      await writer.append({ values: [`${at}`, 'y'.repeat(1000)] });
      acknowledged++;
    } catch (error) {
      assert.ok(error instanceof LogError && error.reason === 'disk-full', String(error));
      assert.equal(writer.log.logEndOffset, end, 'what failed is not in the log');
      refused++;
    }
  }
  assert.ok(refused > 100, 'most appends were refused');
  assert.equal(writer.log.failure, undefined);
  assert.equal((await readAll(writer.log)).length, acknowledged, 'reads go on');

  disk.capacityBytes = Number.POSITIVE_INFINITY;
  clock.advance(1000);
  for (let hops = 0; hops < 200; hops++) await tick();
  await fill(manager, writer, 50);
  const before = await readAll(writer.log);
  assert.equal(before.length, acknowledged + 50);
  disk.crash();

  const again = await open(disk);
  assert.deepEqual(await readAll((await Writer.open(again)).log), before, 'nothing of what failed came back');
  await again.close();
});

test('a log on a full disk can be opened and read, and accepts appends once there is room', async () => {
  const disk = newDisk();
  const wide = { tailBytesMax: 400_000, walBytesMax: 8 << 16, walSlotBytes: 1 << 16 };
  let manager = await open(disk, wide);
  let writer = await Writer.open(manager);
  await fill(manager, writer, 100);
  writer.log.append([], { term: 1, vote: 1, commit: writer.log.lastIndex });
  await writer.log.resume();
  const expected = await readAll(writer.log);
  disk.kill();
  // Folders that are not the log's, which the start lists while flushes are already running.
  for (let at = 0; at < 30; at++) {
    await disk.mount().makeFolder(`not-ours-${at}`);
    await disk.mount().open(`not-ours-${at}/note`, { create: true });
  }
  disk.capacityBytes = disk.usedBytes;
  // Less memory than before, so that recovered entries must be flushed at once.
  const clock = new ManualClock();
  manager = await open(disk, { ...LIMITS, clock });
  writer = await Writer.open(manager);
  for (let hops = 0; hops < 200; hops++) await tick();
  assert.deepEqual(await readAll(writer.log), expected);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  clock.advance(1000);
  for (let hops = 0; hops < 200; hops++) await tick();
  await fill(manager, writer, 10);
  assert.equal((await readAll(writer.log)).length, 110);
  await manager.close();
});

/** Opens a log whose creation the write-ahead log refuses; afterwards the disk has room again. */
async function openRefused(disk: SimulatedDisk, manager: LogManager): Promise<Writer> {
  await (await Writer.open(manager, logId('earlier'))).append();
  disk.refusesWrites = true;
  const writer = await Writer.open(manager);
  while (writer.error === undefined) await tick();
  disk.refusesWrites = false;
  return writer;
}

test('a log whose creation was retried after that of a newer log survives a crash', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const retried = await openRefused(disk, manager);
  await (await Writer.open(manager, logId('newer'))).append();
  await retried.append();
  disk.kill();
  manager = await open(disk);
  await (await Writer.open(manager, logId('newest'))).append();
  disk.kill();
  manager = await open(disk);
  for (const id of [ID, logId('newer'), logId('newest')])
    assert.equal((await Writer.open(manager, id)).log.logEndOffset, 1, id.topic);
  await manager.close();
});

test('a snapshot for a log whose creation was refused survives a crash', async () => {
  const leader = await Writer.open(await open(newDisk()));
  await leader.append();
  leader.log.setMembership(1, MEMBERS);
  const disk = newDisk();
  const { log } = await openRefused(disk, await open(disk));
  await receive(log, await send(await leader.log.exportSnapshot()));
  disk.kill();
  assert.equal((await readAll((await Writer.open(await open(disk))).log)).length, 1);
});

test('a torn commit of one crash is not reported as damage after the next', async () => {
  const disk = newDisk();
  const limits = { walBytesMax: 16 << 16, tailBytesMax: 1 << 20 };
  let manager = await open(disk, limits);
  let writer = await Writer.open(manager);
  await writer.append({ values: ['kept'] });
  await writer.append({ values: ['torn'] });
  disk.kill();
  const first = disk.contents('wal/0001.wal');
  disk.rot('wal/0001.wal', first.indexOf('torn'));

  // The commit that replaces the torn one is the only one in its file, so the next file begins with the
  // following number.
  manager = await open(disk, limits);
  writer = await Writer.open(manager);
  const large = 'x'.repeat(40_000);
  for (const value of ['second', 'third']) await writer.append({ values: [value, large] });
  const expected = await readAll(writer.log);
  assert.equal(expected.length, 3);
  disk.kill();

  manager = await open(disk, limits);
  writer = await Writer.open(manager);
  assert.equal(writer.log.failure, undefined);
  assert.deepEqual(await readAll(writer.log), expected);
  await manager.close();
});

test('a checkpoint that a killed process did not sync survives a power loss after the next start', async () => {
  for (let seed = 1; seed <= 4; seed++) {
    const disk = new SimulatedDisk({ random: new SeededRandom(seed) });
    const mounted = disk.mount();
    const reached = Promise.withResolvers<void>();
    let syncsLeft = Number.POSITIVE_INFINITY;
    const openFile: Disk['open'] = async (path, options) => {
      const file = await mounted.open(path, options);
      const sync = (): Promise<void> => (syncsLeft-- > 0 ? file.sync() : new Promise(() => reached.resolve()));
      return path === 'checkpoint' ? overridden(file, { sync }) : file;
    };
    const limits = { tailBytesMax: 1 << 20, walBytesMax: 64 << 16 };
    const manager = await openOn(overridden(mounted, { open: openFile }), { ...LIMITS, ...limits });
    const writer = await Writer.open(manager);
    await fill(manager, writer, 150);
    await writer.log.closeSegment();
    // The second sync is that of the end record.
    syncsLeft = 1;
    void manager.checkpoint();
    await reached.promise;
    disk.kill();
    await (await Writer.open(await open(disk, limits))).append();
    disk.crash();
    assert.equal((await readAll((await Writer.open(await open(disk, limits))).log)).length, 151);
    disk.kill();
  }
});

test('a failed sync stops the node, is not repeated, and acknowledges nothing', async () => {
  const disk = newDisk();
  const fatal: LogError[] = [];
  const manager = await open(disk, { onFatal: (error) => fatal.push(error) });
  const writer = await Writer.open(manager);
  await fill(manager, writer, 10);
  disk.failsNextSync = true;
  await assert.rejects(writer.append(), { reason: 'io-error' });
  assert.equal(fatal.length, 1);
  assert.match(fatal[0]!.message, /wal\/0001\.wal/);
  await assert.rejects(writer.append(), { reason: 'io-error' });
  assert.equal(writer.log.highWatermark, 20);
  disk.crash();
  const again = await open(disk);
  assert.ok((await Writer.open(again)).log.logEndOffset >= 20);
  await again.close();
});

test('damage in a segment fails only the reads of its batch, and names file and position', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const writer = await Writer.open(manager, logId('bad'));
  const other = await Writer.open(manager, logId('good'));
  await fill(manager, writer, 60);
  await fill(manager, other, 60);
  await manager.close();
  const path = 'bad-0/00000000000000000000.log';
  disk.rot(path, 5_000);

  manager = await open(disk);
  const bad = (await Writer.open(manager, logId('bad'))).log;
  await assert.rejects(readAll(bad), (error: LogError) => {
    assert.equal(error.reason, 'damaged');
    assert.match(error.message, /bad-0\/0{20}\.log is damaged at position \d+/);
    return true;
  });
  assert.equal(bad.failure, undefined);
  assert.equal((await readAll(bad, 100)).length, 10);
  assert.equal((await readAll((await Writer.open(manager, logId('good'))).log)).length, 60);
  await manager.close();
});

test('an unreadable position of a segment is damage, for readers and for the scrubber', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const names = ['read', 'checked', 'good'];
  for (const name of names) await fill(manager, await Writer.open(manager, logId(name)), 60);
  await manager.close();
  for (const name of names.slice(0, 2)) disk.lose(`${name}-0/00000000000000000000.log`, 5_000);

  manager = await open(disk, { onFatal: (error) => assert.fail(error) });
  const [read, checked, good] = await Promise.all(names.map((name) => Writer.open(manager, logId(name))));
  const damage = {
    reason: 'damaged',
    message: /^(read|checked)-0\/0{20}\.log is damaged at position \d+: cannot read/,
  };
  await assert.rejects(readAll(read!.log), damage);
  await assert.rejects(async () => {
    while ((await checked!.log.verifySome(1 << 20)) > 0);
  }, damage);
  for (const { log } of [read!, checked!]) assert.equal(log.damage.ranges.length, 1);
  assert.equal((await readAll(good!.log)).length, 60);
  await manager.close();
});

test('a damaged header in the open segment does not keep it from being closed', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const settings = { ...DEFAULT_LOG_SETTINGS, segmentBytesMax: 100_000 };
  const start = (name: string): Promise<Writer> => Writer.open(manager, logId(name), settings);
  await fill(manager, await start('bad'), 60);
  await start('good');
  await manager.close();
  // The header of a batch, which must be intact to index the segment.
  disk.rot('bad-0/00000000000000000000.log', 8);

  const fatal = Promise.withResolvers<never>();
  manager = await open(disk, { onFatal: (error) => fatal.reject(error) });
  const bad = await start('bad');
  const good = await start('good');
  for (let at = 0; at < 90; at++) {
    await bad.append({ values: ['x'.repeat(1000)] });
    await tick();
  }
  await Promise.race([fill(manager, good, 400), fatal.promise]);
  assert.ok(bad.log.segmentCount > 1);
  assert.equal((await readAll(bad.log, 2)).length, 149);
  assert.equal(good.log.failure, undefined);
  await manager.close();
});

test('a damaged payload in the write-ahead log takes only its partition offline, also after restarts', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const bad = await Writer.open(manager, logId('bad'));
  const good = await Writer.open(manager, logId('good'));
  await bad.append({ values: ['needle in the write-ahead log'] });
  await good.append();
  await good.append();
  disk.kill();
  disk.rot('wal/0001.wal', disk.contents('wal/0001.wal').indexOf('needle'));
  for (let start = 0; start < 2; start++) {
    manager = await open(disk);
    const log = await manager.open(logId('bad'), DEFAULT_LOG_SETTINGS);
    assert.equal(log.failure?.reason, 'damaged');
    assert.match(log.failure!.message, /entry 1 is damaged in wal\/0001\.wal at position \d+/);
    const writer = await Writer.open(manager, logId('good'));
    assert.equal(writer.log.logEndOffset, 2 + start * 300);
    await fill(manager, writer, 150);
    disk.kill();
  }
});

test('an unreadable commit within the write-ahead log stops the start, with file and position', async () => {
  const disk = newDisk();
  const manager = await open(disk);
  const writer = await Writer.open(manager);
  await writer.append({ values: ['first'] });
  const secondAt = disk.contents('wal/0001.wal').indexOf(Buffer.alloc(256));
  await writer.append();
  await writer.append();
  disk.kill();
  disk.rot('wal/0001.wal', Math.ceil(secondAt / 8) * 8 + 20);
  await assert.rejects(open(disk), /write-ahead log is damaged: commit \d+ is in wal\/0001\.wal at position \d+/);
});

/** Stops a server in order whose last commit has an entry of each of two logs, which is in no segment. */
async function stoppedWithEntries(options: Partial<LogManagerOptions> = {}): Promise<SimulatedDisk> {
  const disk = newDisk();
  const manager = await open(disk, options);
  const logs = await Promise.all(['bad', 'good'].map((topic) => manager.open(logId(topic), DEFAULT_LOG_SETTINGS)));
  await logs[0]!.resume();
  for (const log of logs) log.append([dataEntry(1, batch({ baseOffset: 0, values: [`${log.id.topic} record`] }))]);
  await manager.close();
  return disk;
}

for (const sync of [true, false]) {
  test(`after an orderly stop with sync ${sync}, damage in the last commit takes its partition offline`, async () => {
    const disk = await stoppedWithEntries({ sync });
    disk.rot('wal/0001.wal', disk.contents('wal/0001.wal').indexOf('bad record'));
    for (let start = 0; start < 2; start++) {
      const manager = await open(disk, { sync });
      assert.equal((await manager.open(logId('bad'), DEFAULT_LOG_SETTINGS)).failure?.reason, 'damaged');
      assert.equal((await manager.open(logId('good'), DEFAULT_LOG_SETTINGS)).logEndOffset, 1);
      await manager.checkpoint();
      disk.kill();
    }
  });
}

test('after an orderly stop, a start without the write-ahead log is refused until its files are back', async () => {
  const disk = await stoppedWithEntries();
  await disk.mount().rename('wal/0001.wal', 'aside');
  await assert.rejects(open(disk), /write-ahead log is damaged: it had commits up to \d+ .* commit 1 cannot be read/);
  await disk.mount().rename('aside', 'wal/0001.wal');
  assert.equal((await (await open(disk)).open(logId('good'), DEFAULT_LOG_SETTINGS)).logEndOffset, 1);
});

test('a lost write-ahead log can be given up, for one start', async () => {
  const disk = await stoppedWithEntries();
  const removeWal = (): Promise<void> => disk.mount().removeFolder('wal');
  await removeWal();
  await disk.mount().open('wal-given-up', { create: true });
  await open(disk);
  disk.crash();
  const manager = await open(disk);
  await (await Writer.open(manager, logId('good'))).append();
  await manager.close();
  await removeWal();
  await assert.rejects(open(disk), /write-ahead log is damaged/);
});

test('a checkpoint before the first commit leads replay to that commit', async () => {
  const disk = newDisk();
  const manager = await open(disk);
  await settle();
  await manager.checkpoint();
  await (await Writer.open(manager)).append();
  disk.kill();
  assert.equal((await Writer.open(await open(disk))).log.logEndOffset, 1);
});

test('a damaged creation of a log stops the start, with file and position', async () => {
  const disk = newDisk();
  const manager = await open(disk);
  await fill(manager, await Writer.open(manager, logId('needle')), 2);
  disk.kill();
  disk.rot('wal/0001.wal', disk.contents('wal/0001.wal').indexOf('needle'));
  await assert.rejects(open(disk), /name of a new partition cannot be read in wal\/\d+\.wal at position \d+/);
});

test('a damaged checkpoint is replaced by its copy, and the start fails if both are damaged', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  await fill(manager, await Writer.open(manager), 30);
  await manager.close();
  disk.rot('checkpoint', 20);
  manager = await open(disk);
  assert.equal((await readAll((await Writer.open(manager)).log)).length, 30);
  disk.kill();
  disk.rot('checkpoint.copy', 20);
  await assert.rejects(open(disk), /checkpoint and its copy are both damaged/);
});

test('a start beside segments without checkpoint and write-ahead log is refused, and changes no file', async () => {
  const disk = newDisk();
  const manager = await open(disk);
  await fill(manager, await Writer.open(manager), 3);
  await manager.close();
  await disk.mount().removeFolder('wal');
  for (const name of ['checkpoint', 'checkpoint.copy']) await disk.mount().remove(name);
  const paths = disk.paths();
  await assert.rejects(open(disk), /holds segments, as in orders-0, but no checkpoint/);
  assert.deepEqual(disk.paths(), paths);
});

test('damage of the same record in both copies of the checkpoint takes only its partition offline', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  await fill(manager, await Writer.open(manager, logId('bad')), 30);
  await fill(manager, await Writer.open(manager, logId('good')), 30);
  await manager.close();
  for (const path of ['checkpoint', 'checkpoint.copy']) {
    const name = `bad ${logId('bad').topicId} 0`;
    disk.rot(path, disk.contents(path).lastIndexOf(name) + name.length + 5, 1);
  }
  manager = await open(disk);
  assert.match((await Writer.open(manager, logId('bad'))).log.failure?.message ?? '', /checkpoint/);
  assert.equal((await readAll((await Writer.open(manager, logId('good'))).log)).length, 30);
  await manager.close();
});

test('missing and damaged index files are rebuilt from the segment', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const settings = { segmentBytesMax: 20_000, indexIntervalBytes: 1000 };
  const writer = await Writer.open(manager, logId('t'), settings);
  await fill(manager, writer, 200);
  const before = await readAll(writer.log);
  await manager.close();
  const indexes = disk.paths().filter((path) => path.endsWith('.index') && disk.contents(path).length > 0);
  assert.ok(indexes.length > 5);
  disk.removeFile(indexes[0]!);
  disk.rot(indexes[1]!, 5);
  disk.removeFile(indexes[2]!.replace('.index', '.raft'));
  disk.rot(indexes[3]!.replace('.index', '.raft'), 9);
  manager = await open(disk);
  const log = (await Writer.open(manager, logId('t'), settings)).log;
  for (let offset = 0; offset < log.highWatermark; offset += 7) {
    const read = await log.read({ offset, endOffset: log.highWatermark, bytesMax: 1, atLeastOneBatch: true });
    assert.deepEqual(read.buffers[0], before[Math.floor(offset / 2)], `offset ${offset}`);
    read.release();
  }
  await manager.close();
});

test('a folder of an unknown format version is rejected with an error that names the version', async () => {
  const disk = newDisk();
  await (await open(disk)).close();
  disk.rot('format', 'chronik-log '.length, 4);
  await assert.rejects(open(disk), /simulated\/format says "chronik-log 6"/);
});

test('a damaged leader epoch is detected, although the CRC of a batch does not cover it', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const writer = await Writer.open(manager, ID, { segmentBytesMax: 20_000 });
  await fill(manager, writer, 60);
  await manager.close();
  const path = disk.paths().find((each) => each.endsWith('.log'))!;
  // The leader epoch is in the four bytes from 12 on.
  disk.rot(path, 14);
  manager = await open(disk);
  const { log } = await Writer.open(manager);
  await assert.rejects(readAll(log), { reason: 'damaged' });
  assert.match(manager.damage.list()[0]!.message, /is damaged at position 0: the leader epoch of the batch is not 1/);
  await manager.close();
});

test('a damaged base offset is detected, in the first batch of a segment and in a later one', async () => {
  for (const batchesBefore of [0, 30]) {
    const disk = newDisk();
    let manager = await open(disk);
    const writer = await Writer.open(manager);
    await fill(manager, writer, 60);
    const batches = await readAll(writer.log);
    await manager.close();
    const path = disk.paths().find((each) => each.endsWith('.log'))!;
    const position = batches.slice(0, batchesBefore).reduce((sum, { length }) => sum + length, 0);
    // The last of the offset's eight bytes: increases or decreases it by one.
    disk.rot(path, position + 7, 1);
    manager = await open(disk);
    const { log } = await Writer.open(manager);
    await assert.rejects(readAll(log), { reason: 'damaged' });
    assert.match(manager.damage.list()[0]!.message, /a batch has offset \d+, not \d+/);
    await manager.close();
  }
});

test('damage in a segment that this process has written and read is found by reads, copies and the scrubber', async () => {
  for (const reader of ['consumer', 'follower', 'copy', 'scrubber']) {
    const disk = newDisk();
    const manager = await open(disk);
    const writer = await Writer.open(manager, ID, { segmentBytesMax: 20_000 });
    const { log } = writer;
    await fill(manager, writer, 150);
    await readAll(log);
    disk.rot(disk.paths().find((path) => path.endsWith('.log'))!, 700, 1);
    const damage = { reason: 'damaged', message: /the CRC of the batch is wrong/ };
    const later = Date.now() + 60_000;
    if (reader === 'consumer') await assert.rejects(readAll(log), damage);
    else if (reader === 'follower') await assert.rejects(async () => log.entries(1, 5, 1 << 20), damage);
    else if (reader === 'copy') await assert.rejects((await log.copySegments(0)).segments[0]!.read(0), damage);
    else {
      await assert.rejects(log.verifySome(1 << 20, later), damage);
      while ((await log.verifySome(1 << 20, later)) > 0);
    }
    assert.equal(manager.damage.list()[0]?.state, 'unrepaired');
    assert.equal((await readAll(log, 200)).length, 50, 'the replica stays in service');
    log.damage.giveUp();
    assert.deepEqual([manager.damage.list()[0]?.state, manager.damage.foundCount], ['offline', 1], reader);
    await manager.close();
  }
});

test('the scrubber checks old segments once, in pieces, and finds damage that nobody reads', async () => {
  const disk = newDisk();
  let manager = await open(disk);
  const writer = await Writer.open(manager, ID, { segmentBytesMax: 20_000 });
  await fill(manager, writer, 60);
  assert.equal(await writer.log.verifySome(1), 0, 'what this process wrote needs no check');
  await manager.close();

  manager = await open(disk);
  let { log } = await Writer.open(manager);
  const checkAll = async (): Promise<number> => {
    let total = 0;
    for (let bytes = await log.verifySome(2_000); bytes > 0; bytes = await log.verifySome(2_000)) total += bytes;
    return total;
  };
  assert.ok((await log.verifySome(2_000)) < 4_000);
  assert.equal((await readAll(log)).length, 60, 'reads go on beside it');
  await checkAll();
  assert.equal(await checkAll(), 0, 'once');
  await manager.close();

  const paths = disk.paths().filter((path) => path.endsWith('.log'));
  assert.ok(paths.length > 1, 'several segments');
  disk.rot(paths[1]!, 700);
  manager = await open(disk);
  ({ log } = await Writer.open(manager));
  await assert.rejects(checkAll(), { reason: 'damaged' });
  assert.match(manager.damage.list()[0]!.message, new RegExp(`${paths[1]} is damaged at position`));
  await manager.close();

  disk.removeFile(paths[0]!);
  manager = await open(disk);
  ({ log } = await Writer.open(manager));
  await assert.rejects(checkAll(), { reason: 'damaged' });
  assert.match(manager.damage.list()[0]!.message, new RegExp(paths[0]!), 'a missing file is damage too');
  await manager.close();
});
