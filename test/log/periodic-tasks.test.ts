import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { type LogFields, silentLogger } from '../../src/base/index.ts';
import { DEFAULT_LOG_SETTINGS, type LogManager, memoryDisk } from '../../src/log/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { dataEntry } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn, Writer } from './opened.ts';
import { passTurns } from './snapshot-parts.ts';

const SMALL = { tailBytesMax: 20_000, walBytesMax: 4 << 16, walSlotBytes: 1 << 16 };
const COMPACTED = { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 4_000, minCleanableDirtyRatio: 0.01 };

function newDisk(): SimulatedDisk {
  return new SimulatedDisk({ random: new SeededRandom(11) });
}

test('compaction can be switched off, and its settings changed, while the log is open', async () => {
  const clock = new ManualClock();
  const settings = { cleanerEnabled: false, cleanerBackoffMs: 1_000 };
  const manager = await openOn(newDisk().mount(), { ...SMALL, clock, maintenance: () => settings });
  const writer = await Writer.open(manager, logId('t'), COMPACTED);
  for (let at = 0; at < 60; at++) {
    await manager.waitForRoom();
    const record = { key: Buffer.from('one'), value: Buffer.alloc(400), timestamp: clock.nowMs };
    await writer.appendBatch(buildBatch([record], { baseOffset: writer.log.logEndOffset, partitionLeaderEpoch: 1 }));
  }
  await passTurns(500);
  const sizeBytes = (): number => writer.log.sizeBytes;
  const before = sizeBytes();
  clock.advance(1_000);
  await passTurns(500);
  assert.equal(sizeBytes(), before);

  settings.cleanerEnabled = true;
  settings.cleanerBackoffMs = 60_000;
  clock.advance(1_000);
  await passTurns(500);
  const compacted = sizeBytes();
  assert.ok(compacted < before / 2, `${before} bytes became ${compacted}`);

  for (let at = 0; at < 60; at++) {
    await manager.waitForRoom();
    const record = { key: Buffer.from('one'), value: Buffer.alloc(400), timestamp: clock.nowMs };
    await writer.appendBatch(buildBatch([record], { baseOffset: writer.log.logEndOffset, partitionLeaderEpoch: 1 }));
  }
  await passTurns(500);
  const grown = sizeBytes();
  clock.advance(59_000);
  await passTurns(500);
  assert.equal(sizeBytes(), grown, 'the new interval is not over');
  clock.advance(1_000);
  await passTurns(500);
  assert.ok(sizeBytes() < grown / 2);
  await manager.close();
});

/** A clock on which every look takes a millisecond, so that each piece of work seems to be long. */
function slowClock(): ManualClock {
  const clock = new ManualClock();
  clock.monotonicMs = () => clock.nowMs++;
  return clock;
}

/** Counts the turns of the event loop that other work gets until `action` has ended. */
async function turnsDuring(action: () => Promise<void>): Promise<number> {
  let turns = 0;
  let isOver = false;
  const ended = action().finally(() => {
    isOver = true;
  });
  for (; !isOver; turns++) await new Promise((resolve) => setImmediate(resolve));
  await ended;
  return turns;
}

test('periodic tasks over many logs let other work run in between', async () => {
  const manager = await openOn(memoryDisk(), { clock: slowClock() });
  for (let at = 0; at < 200; at++) await Writer.open(manager, logId(`t${at}`), COMPACTED);
  const turns = await turnsDuring(() => manager.runPeriodicTasks());
  assert.ok(turns >= 40, `${turns} turns`);
  await manager.close();
});

test('many producers expire in steps', async () => {
  const clock = slowClock();
  const settings = { producerExpirationMs: 1_000, producerCheckMs: 60_000 };
  const manager = await openOn(memoryDisk(), { clock, maintenance: () => settings });
  const { log } = await Writer.open(manager);
  const count = 5_000;
  const entries = Array.from({ length: count }, (_, at) => {
    const producer = { producerId: at, producerEpoch: 0, baseSequence: 0, baseOffset: at, partitionLeaderEpoch: 1 };
    return dataEntry(at + 1, buildBatch([{ value: null, timestamp: 0 }], producer));
  });
  log.append(entries);
  await passTurns(500);
  assert.equal(log.producers.list().length, count);
  clock.advance(60_000);
  await new Promise((resolve) => setImmediate(resolve));
  const left = log.producers.list().length;
  assert.ok(left > 0 && left < count, `${left} are left after the first steps`);
  await passTurns(500);
  assert.equal(log.producers.list().length, 0);
  await manager.close();
});

for (const hasPeers of [false, true])
  test(`a start ${hasPeers ? 'in a cluster expires no' : 'of a single node expires'} producers by its own clock`, async () => {
    const disk = newDisk();
    const options = { clock: new ManualClock(), hasPeers, maintenance: () => ({ producerExpirationMs: 1_000 }) };
    const first = await openOn(disk.mount(), options);
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0, partitionLeaderEpoch: 1 };
    const { log } = await Writer.open(first);
    log.append([dataEntry(1, buildBatch([{ value: null, timestamp: options.clock.wallMs() }], producer))]);
    await passTurns(500);
    log.commitTo(1);
    await first.close();
    options.clock.advance(2_000);
    const second = await openOn(disk.mount(), options);
    assert.equal((await Writer.open(second)).log.producers.list().length, Number(hasPeers));
    await second.close();
  });

test('compaction looks at each log a few times, however many have to be compacted', async () => {
  const manager = await openOn(newDisk().mount(), { clock: new ManualClock() });
  const logs = 30;
  let looks = 0;
  for (let at = 0; at < logs; at++) {
    const writer = await Writer.open(manager, logId(`t${at}`), COMPACTED);
    for (const value of ['a', 'b']) {
      const record = { key: Buffer.from('one'), value: Buffer.alloc(2_000, value), timestamp: 0 };
      await writer.appendBatch(buildBatch([record], { baseOffset: writer.log.logEndOffset, partitionLeaderEpoch: 1 }));
    }
    const settings = { ...DEFAULT_LOG_SETTINGS, ...COMPACTED, maxCompactionLagMs: 1 };
    Object.defineProperty(settings, 'minCleanableDirtyRatio', { get: () => ++looks && 0.01 });
    writer.log.updateSettings(settings);
  }
  const { checkpointCount } = manager.metrics;
  await manager.runPeriodicTasks();
  for (const log of manager.logs.values()) assert.ok(log.lastCompactionMs >= 0);
  assert.ok(looks <= 3 * logs, `${looks} looks`);
  assert.ok(manager.metrics.checkpointCount - checkpointCount < logs / 2, 'a checkpoint serves several logs');
  await manager.close();
});

test('opening a log reports whether it was closed cleanly', async () => {
  const said: unknown[] = [];
  const logger = { ...silentLogger, info: (fields: LogFields) => void said.push(fields['clean']) };
  const disk = newDisk();
  const open = () => openOn(disk.mount(), { ...SMALL, clock: new ManualClock(), logger });
  const append = async (manager: LogManager) => (await Writer.open(manager)).append();

  const first = await open();
  await append(first);
  await first.close();
  const second = await open();
  await append(second);
  disk.crash();
  const third = await open();
  await third.close();
  await open();

  assert.deepEqual(said, [true, true, false, true]);
});
