import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import type { LogManager } from '../../src/log/index.ts';
import { FILE_BYTES, Machine } from './machine.ts';
import { firstValues, logId, readAll, Writer } from './opened.ts';

const SECRET = 'ada@example.com';
const CUSTOMERS = logId('customers');
const { walErasureDelayMs, walErasureIntervalMs } = DEFAULT_LIMITS;

/** A node with a record that stays, and with copies of one to delete in several files of its write-ahead log. */
async function used(machine: Machine, options = {}) {
  const manager = await machine.open(undefined, '/data', options);
  const [orders, customers] = [await Writer.open(manager), await Writer.open(manager, CUSTOMERS)];
  for (let round = 0; round < 12; round++) await customers.append({ values: [SECRET, 'x'.repeat(FILE_BYTES / 4)] });
  await orders.append({ values: ['kept'] });
  assert.ok(holders(machine).length > 1);
  return { manager, orders, customers };
}

function holders(machine: Machine): string[] {
  const disk = machine.disk('/data');
  return disk.paths().filter((path) => path.endsWith('.wal') && disk.contents(path).includes(SECRET));
}

async function pass({ clock }: Machine, ms: number): Promise<void> {
  clock.advance(ms);
  for (let turn = 0; turn < 500; turn++) {
    clock.advance(1);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

const deletions: Record<string, (manager: LogManager, customers: Writer) => Promise<unknown>> = {
  'a deleted topic': (manager) => manager.delete(CUSTOMERS),
  'deleted records': (_, { log }) => log.deleteRecordsBefore(log.logEndOffset),
};
for (const [what, remove] of Object.entries(deletions)) {
  for (const sync of [true, false]) {
    test(`the copies of ${what} leave the write-ahead log${sync ? '' : ' without sync'}, and other records stay`, async () => {
      const machine = new Machine();
      const { manager, customers } = await used(machine, { sync });
      await remove(manager, customers);
      await pass(machine, walErasureDelayMs);
      machine.end('crash');
      assert.deepEqual(holders(machine), []);
      assert.deepEqual(await machine.read(undefined), ['kept']);
    });
  }
}

test('a start erases what the last process has not, also if a checkpoint has covered the deletion', async () => {
  for (const isCovered of [false, true]) {
    const machine = new Machine();
    const { manager } = await used(machine);
    await manager.delete(CUSTOMERS);
    const clicks = await Writer.open(manager, logId('clicks'));
    for (let round = 0; isCovered && round < 3; round++) await clicks.append({ values: ['x'.repeat(FILE_BYTES / 2)] });
    await manager.close();
    assert.notDeepEqual(holders(machine), []);
    await machine.open(undefined);
    await pass(machine, isCovered ? walErasureIntervalMs : 1_000);
    assert.deepEqual(holders(machine), []);
  }
});

test('a node erases nothing without a deletion, and at most once in an interval', async () => {
  const machine = new Machine();
  const { manager, orders } = await used(machine);
  await pass(machine, walErasureIntervalMs);
  assert.notDeepEqual(holders(machine), []);
  await manager.delete(CUSTOMERS);
  await pass(machine, walErasureDelayMs);
  await orders.append({ values: [SECRET] });
  await orders.log.deleteRecordsBefore(2);
  await pass(machine, walErasureDelayMs);
  assert.notDeepEqual(holders(machine), []);
  await pass(machine, walErasureIntervalMs);
  assert.deepEqual(holders(machine), []);
});

test('a power loss at any operation of an erasure loses no record that was written before or during it', async () => {
  for (let operations = 0, hasCrashed = true; hasCrashed; operations++) {
    const machine = new Machine(operations);
    const { manager, orders } = await used(machine, { onFatal() {} });
    await manager.delete(CUSTOMERS);
    hasCrashed = false;
    machine.disk('/data').crashAfter(operations, () => (hasCrashed = true));
    const durable = ['kept'];
    machine.clock.advance(walErasureDelayMs);
    for (let turn = 0; turn < 200 && !hasCrashed; turn++) {
      const value = `during ${turn}`;
      if (turn % 20 === 0)
        orders.append({ values: [value] }).then(
          () => durable.push(value),
          () => {},
        );
      machine.clock.advance(1);
      await new Promise((resolve) => setImmediate(resolve));
    }
    if (!hasCrashed) return assert.deepEqual([operations > 20, holders(machine)], [true, []]);
    const { log } = await Writer.open(await machine.open(undefined));
    assert.deepEqual(
      firstValues(await readAll(log)).slice(0, durable.length),
      durable,
      `after ${operations} operations`,
    );
    machine.end('crash');
  }
});
