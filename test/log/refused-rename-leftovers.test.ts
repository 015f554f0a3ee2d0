import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DiskError, type LogManager } from '../../src/log/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS, receive, send, settle } from './snapshot-parts.ts';

const SETTINGS = { segmentBytesMax: 5_000, fileDeleteDelayMs: 0, retentionMs: -1 };
const FIRST_FILE = `orders-0/${'0'.repeat(20)}.log`;

/** A node whose disk has no room for a new name while it is full. */
class Node {
  readonly disk = new SimulatedDisk({ random: new SeededRandom(1) });
  isFull = false;
  manager!: LogManager;

  constructor(t: TestContext) {
    t.after(() => this.disk.kill());
  }

  async start(): Promise<this> {
    const mounted = this.disk.mount();
    const disk = overridden(mounted, {
      rename: async (from, to) => {
        if (this.isFull && from.startsWith('orders-0')) throw new DiskError('ENOSPC', 'no room');
        await mounted.rename(from, to);
      },
    });
    this.manager = await openOn(disk, { ...SMALL, clock: new ManualClock() });
    return this;
  }

  async fill(count: number) {
    const writer = await Writer.open(this.manager, ID, SETTINGS);
    for (let at = 0; at < count; at++) await writer.append({ values: ['x'.repeat(900)] });
    await writer.log.closeSegment();
    return writer.log;
  }
}

test('retention removes the log that a snapshot has replaced, although its files could not be renamed', async (t) => {
  const source = await (await new Node(t).start()).fill(60);
  source.setMembership(1, MEMBERS);
  await source.deleteRecordsBefore(30);
  const sent = await send(await source.exportSnapshot());

  const node = await new Node(t).start();
  const log = await node.fill(20);
  await node.manager.runPeriodicTasks();
  node.isFull = true;
  await receive(log, sent);
  await settle();
  node.isFull = false;
  await node.manager.runPeriodicTasks();
  assert.deepEqual(await readAll(log), await readAll(source));
  assert.ok(!node.disk.paths().includes(FIRST_FILE));
});

test('a node starts although a full disk refuses to rename the folder of a log that it has given up', async (t) => {
  const node = await new Node(t).start();
  await node.fill(20);
  node.isFull = true;
  await node.manager.giveUp(ID, 'it is outdated').catch(() => undefined);
  node.disk.kill();
  await node.start();
  assert.deepEqual(node.manager.found, []);
  assert.ok(!node.disk.paths().includes(FIRST_FILE));
});
