import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DiskError, type LogManager, type LogSettings } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, receive, send, settle } from './snapshot-parts.ts';

const SETTINGS = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1 };
const FIRST_FILE = `orders-0/${'0'.repeat(20)}.log`;

type Operation = 'list' | 'remove' | 'rename';

/** A node that has no room, or no file handle, for the `refused` operations in the folder of its log. */
class Node {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  refused: readonly Operation[] = [];
  manager!: LogManager;
  readonly #hasKeys: boolean;

  constructor(t: TestContext, { hasKeys = true } = {}) {
    this.#hasKeys = hasKeys;
    t.after(() => this.disk.kill());
  }

  async start(): Promise<this> {
    const mounted = this.disk.mount();
    const allowed = async (operation: Operation, path: string): Promise<void> => {
      if (this.refused.includes(operation) && path.startsWith('orders-0')) throw new DiskError('ENOSPC', 'no room');
    };
    const disk = overridden(mounted, {
      list: (path) => allowed('list', path).then(() => mounted.list(path)),
      remove: (path) => allowed('remove', path).then(() => mounted.remove(path)),
      rename: (from, to) => allowed('rename', from).then(() => mounted.rename(from, to)),
    });
    this.manager = await openOn(disk, { ...SMALL, clock: new ManualClock() });
    return this;
  }

  async fill(count: number, settings: Partial<LogSettings> = {}) {
    const writer = await Writer.open(this.manager, ID, { ...SETTINGS, ...settings });
    for (let at = 0; at < count; at++)
      await writer.append({ ...(this.#hasKeys && { keys: [`key ${at}`] }), values: ['x'.repeat(900)] });
    await writer.log.closeSegment();
    return writer.log;
  }
}

async function snapshot(t: TestContext) {
  const source = await (await new Node(t).start()).fill(60);
  source.setMembership(1, MEMBERS);
  await source.deleteRecordsBefore(30);
  return { sent: await send(await source.exportSnapshot()), batches: await readAll(source) };
}

test('retention removes the log that a snapshot has replaced once there are file handles again', async (t) => {
  const { sent, batches } = await snapshot(t);
  const node = await new Node(t).start();
  const log = await node.fill(20);
  const install = await log.installSnapshot(sent.manifest);
  for (const [at, bytes] of sent.segments.entries()) await install.write(at, 0, bytes);
  node.refused = ['list'];
  await install.finish();
  await settle();
  await node.manager.runPeriodicTasks();
  node.refused = [];
  await node.manager.runPeriodicTasks();
  assert.deepEqual(await readAll(log), batches);
  assert.ok(!node.disk.paths().includes(FIRST_FILE));
});

test('retention removes the segments that a full disk has refused to remove', async (t) => {
  const node = await new Node(t).start();
  const log = await node.fill(60, { retentionBytes: 10_000 });
  node.refused = ['rename', 'remove'];
  await node.manager.runPeriodicTasks();
  node.refused = [];
  await node.manager.runPeriodicTasks();
  assert.ok(log.localStartOffset > 0);
  assert.equal(node.disk.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path)).length, log.segmentCount);
});

test('retention removes the log that a snapshot has replaced, although its files could not be renamed', async (t) => {
  const source = await (await new Node(t, { hasKeys: false }).start()).fill(60);
  source.setMembership(1, MEMBERS);
  await source.deleteRecordsBefore(30);
  const sent = await send(await source.exportSnapshot());

  const node = await new Node(t, { hasKeys: false }).start();
  const log = await node.fill(20);
  await node.manager.runPeriodicTasks();
  node.refused = ['rename'];
  await receive(log, sent);
  await settle();
  node.refused = [];
  await node.manager.runPeriodicTasks();
  assert.deepEqual(await readAll(log), await readAll(source));
  assert.ok(!node.disk.paths().includes(FIRST_FILE));
});

test('a node starts although a full disk refuses to rename the folder of a log that it has given up', async (t) => {
  const node = await new Node(t, { hasKeys: false }).start();
  await node.fill(20);
  node.refused = ['rename'];
  await node.manager.giveUp(ID, 'it is outdated').catch(() => undefined);
  node.disk.kill();
  await node.start();
  assert.deepEqual(node.manager.found, []);
  assert.ok(!node.disk.paths().includes(FIRST_FILE));
});

const LIMITED = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1, retentionBytes: 10_000 };

/** A log on a disk that has no room for a longer name while it is full. */
async function filled(t: TestContext) {
  const simulated = new SimulatedDisk({ random: new SeededRandom(1) });
  const mounted = simulated.mount();
  let isFull = false;
  const disk = overridden(mounted, {
    async rename(from, to) {
      if (isFull && from.startsWith('orders-0')) throw new DiskError('ENOSPC', 'no room');
      await mounted.rename(from, to);
    },
  });
  const manager = await openOn(disk, SMALL);
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, LIMITED);
  for (let at = 0; at < 60; at++) await writer.append({ values: ['x'.repeat(900)] });
  await writer.log.closeSegment();
  const whileFull = async (action: () => Promise<void>): Promise<void> => {
    isFull = true;
    await action().catch(() => undefined);
    isFull = false;
  };
  const segmentFiles = () => simulated.paths().filter((path) => /^orders-0\/\d+\.log$/.test(path));
  return { manager, log: writer.log, whileFull, segmentFiles };
}

test('retention removes the segments that a full disk has refused to rename', async (t) => {
  const { manager, log, whileFull, segmentFiles } = await filled(t);
  await whileFull(() => manager.runPeriodicTasks());
  await manager.runPeriodicTasks();
  assert.ok(log.localStartOffset > 0);
  assert.equal(segmentFiles().length, log.segmentCount);
});

test('a repeated deletion removes the folder that a full disk has refused to rename', async (t) => {
  const { manager, whileFull, segmentFiles } = await filled(t);
  await whileFull(() => manager.delete(ID));
  await manager.delete(ID);
  assert.deepEqual(segmentFiles(), []);
});
