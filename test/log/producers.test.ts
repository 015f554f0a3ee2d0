import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { ProducerLimit } from '../../src/log/state/producer-limit.ts';
import { ProducerTable, type TableLimit } from '../../src/log/state/producer-table.ts';
import type { ProducerId } from '../../src/log/types.ts';
import { batch, marker } from './batches.ts';
import { ID, openIn, Writer, withFolder } from './opened.ts';

/** Two ids that are the same when rounded to a number. */
const TWINS: readonly ProducerId[] = [2n ** 53n, 2n ** 53n + 1n];
const TRANSACTIONAL = 0x10;

class Table extends ProducerTable {
  constructor(limit: TableLimit) {
    super(limit, DEFAULT_LIMITS);
  }

  #index = 0;
  #offset = 0;

  /** Appends one record of the producer; its timestamp is also its sequence number. */
  write(producerId: ProducerId, timestamp: number, attributes = 0): void {
    const options = { baseOffset: this.#offset++, producerId, producerEpoch: 0, baseSequence: timestamp, attributes };
    this.append(++this.#index, batch({ ...options, timestamps: [timestamp] }));
  }

  commitAll(): void {
    this.commitTo(this.#index);
  }

  get ids(): readonly ProducerId[] {
    return this.list().map(({ producerId }) => producerId);
  }
}

test('producer ids above 2^53 are exact, also after restarts', async () => {
  await withFolder(async (folder) => {
    const nowMs = Date.now();
    const options = (producerId: ProducerId, baseSequence: number) => ({
      producerId,
      producerEpoch: 0,
      baseSequence,
      timestamps: [nowMs],
    });
    let manager = await openIn(folder);
    let writer = await Writer.open(manager);
    for (const [at, id] of TWINS.entries()) await writer.append(options(id, at * 10));
    for (let restart = 0; restart < 3; restart++) {
      const { producers } = writer.log;
      assert.deepEqual(
        producers.list().map(({ producerId, lastSequence }) => [producerId, lastSequence]),
        [
          [TWINS[0], 0],
          [TWINS[1], 10],
        ],
      );
      assert.equal(producers.checkSequence(TWINS[0]!, 0, 0, 0).kind, 'duplicate');
      assert.equal(producers.checkSequence(TWINS[1]!, 0, 0, 0).kind, 'out-of-order-sequence');
      await manager.close();
      manager = await openIn(folder);
      writer = await Writer.open(manager, ID);
    }
    await manager.close();
  });
});

test('at the limit of a log, the producer that has been idle longest is forgotten, unless it has an open transaction', () => {
  const table = new Table(new ProducerLimit(100, 3));
  table.write(1, 10, TRANSACTIONAL);
  table.write(2, 20);
  table.write(3, 30);
  table.write(2, 40);
  table.write(4, 50);
  assert.deepEqual(new Set(table.ids), new Set([1, 2, 4]));
  table.append(6, marker({ baseOffset: 6, producerId: 1, producerEpoch: 0, timestamps: [60] }, true));
  table.write(5, 70);
  table.write(6, 80);
  assert.deepEqual(new Set(table.ids), new Set([1, 5, 6]));
});

test('a forgotten producer continues with any sequence', () => {
  const table = new Table(new ProducerLimit(100, 1));
  table.write(1, 10);
  assert.equal(table.checkSequence(1, 0, 12, 12).kind, 'out-of-order-sequence');
  table.write(2, 20);
  assert.equal(table.checkSequence(1, 0, 12, 12).kind, 'ok');
});

test('at the limit of the node, the producer that has been idle longest in any log is forgotten', () => {
  const limit = new ProducerLimit(6);
  const tables = [new Table(limit), new Table(limit), new Table(limit)];
  // Two producers for each log: the oldest belong to the second log, the next to the third.
  for (const [at, times] of [
    [50, 60],
    [10, 20],
    [30, 40],
  ].entries()) {
    for (const time of times) tables[at]!.write(time, time);
  }
  tables[0]!.write(70, 70);
  tables[0]!.write(80, 80);
  tables[0]!.write(90, 90);
  assert.deepEqual(
    tables.map((table) => table.ids),
    [[50, 60, 70, 80, 90], [], [40]],
  );
  tables[0]!.clear();
  assert.equal(limit.count, 1);
  for (let time = 100; time < 105; time++) tables[1]!.write(time, time);
  assert.equal(limit.count, 6);
  assert.deepEqual(tables[2]!.ids, [40]);
});

test('a producer of old records is not idle while it writes', () => {
  const table = new Table(new ProducerLimit(100, 100, () => 5_000));
  table.write(1, 10);
  table.commitAll();
  for (const _ of table.expire(5_000)) assert.fail('there is little to expire');
  assert.deepEqual(table.ids, [1]);
  for (const _ of table.expire(5_001)) assert.fail('there is little to expire');
  assert.deepEqual(table.ids, []);
});

test('truncation restores the state of producers', () => {
  const table = new Table(new ProducerLimit());
  table.write(1, 10);
  table.write(2, 20);
  table.commitAll();
  const before = table.list();
  const committed = [...table.committed()];
  table.write(1, 11);
  table.write(3, 30);
  assert.deepEqual(new Map(table.committed()), new Map(committed));
  table.truncateFrom(3);
  assert.deepEqual(new Set(table.list()), new Set(before));
});

test('a checkpoint gets the committed state of producers that changed since the last one', () => {
  const table = new Table(new ProducerLimit());
  for (let id = 1; id <= 3; id++) table.write(id, id);
  table.commitAll();
  assert.equal(table.takeChanges(false).isAll, true);
  assert.deepEqual(table.takeChanges(false), { isAll: false, producers: [] });
  table.write(2, 4);
  assert.deepEqual(table.takeChanges(false).producers, []);
  table.commitAll();
  table.write(2, 5);
  const { isAll, producers } = table.takeChanges(false);
  assert.equal(isAll, false);
  assert.deepEqual(
    producers.map(([id, facts]) => [id, facts?.[3]]),
    [[2, 4]],
  );
  table.commitAll();
  Array.from(table.expire(3));
  const changes = new Map(table.takeChanges(false).producers);
  assert.equal(changes.size, 2);
  assert.ok(changes.has(1));
  assert.equal(changes.get(1), undefined);
});

test('the last timestamp of a producer is that of its batch, but in a transaction the time of the append', () => {
  const table = new Table({ perLogMax: 10, nowMs: () => 1_000, changed: () => {} });
  table.write(1, 5);
  table.write(1, 6);
  table.write(2, 7, TRANSACTIONAL);
  assert.deepEqual(
    table.list().map(({ lastTimestampMs }) => lastTimestampMs),
    [6, 1_000],
  );
});
