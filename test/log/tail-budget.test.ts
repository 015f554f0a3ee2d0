import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newLogMetrics } from '../../src/log/metrics.ts';
import { TailBudget, type TailHolder } from '../../src/log/tail/tail-budget.ts';
import { ManualClock } from './manual-clock.ts';

/** A log of entries with `entryBytes` each, flushed one by one. A peer still needs those from `peerNextIndex` on. */
class Holder implements TailHolder {
  readonly #budget: TailBudget;
  readonly #entryBytes: number;
  #first = 1;
  #last = 0;
  #peerNextIndex = Number.POSITIVE_INFINITY;

  constructor(budget: TailBudget, entryBytes: number) {
    this.#budget = budget;
    this.#entryBytes = entryBytes;
  }

  get entries(): number {
    return this.#last - this.#first + 1;
  }

  add(count: number): void {
    for (let added = 0; added < count; added++) {
      this.#budget.added(this.#entryBytes);
      this.#budget.flushed(this, ++this.#last, this.#entryBytes);
    }
  }

  awaitFrom(index: number): void {
    this.#peerNextIndex = index;
    this.#budget.onPeerProgress();
  }

  isNeededByPeer(index: number): boolean {
    return this.#peerNextIndex <= index && this.#peerNextIndex >= this.#first;
  }

  dropFlushed(index: number): number {
    const count = Math.max(0, index - this.#first + 1);
    this.#first += count;
    return count * this.#entryBytes;
  }
}

function open(): {
  budget: TailBudget;
  clock: ManualClock;
  holder: (entryBytes?: number) => Holder;
  tailBytes: () => number;
} {
  const clock = new ManualClock();
  const metrics = newLogMetrics();
  const budget = new TailBudget(1_000, metrics, clock);
  return {
    budget,
    clock,
    holder: (entryBytes = 100) => new Holder(budget, entryBytes),
    tailBytes: () => metrics.tailBytes,
  };
}

/** Whether the promise of `waitForRoom` has resolved by now. */
async function isOver(room: Promise<void> | undefined): Promise<boolean> {
  return (
    (await Promise.race([room?.then(() => true), new Promise((resolve) => setImmediate(resolve, false))])) === true
  );
}

test('flushed entries that no peer needs are evicted, oldest first, without delaying producers', () => {
  const { budget, holder, tailBytes } = open();
  const log = holder();
  log.add(15);
  assert.deepEqual([log.entries, tailBytes(), budget.waitForRoom()], [10, 1_000, undefined]);
});

test('producers wait while memory is full of entries that a peer still needs, and continue with its progress', async () => {
  const { budget, clock, holder, tailBytes } = open();
  const log = holder();
  log.awaitFrom(1);
  log.add(10);
  assert.equal(budget.waitForRoom(), undefined, 'memory is not over its limit');
  log.add(1);
  assert.deepEqual([log.entries, tailBytes()], [11, 1_100]);
  const room = budget.waitForRoom();
  clock.advance(150);
  assert.equal(await isOver(room), false);
  log.awaitFrom(2);
  assert.equal(await isOver(room), true);
  assert.deepEqual([log.entries, tailBytes(), budget.waitForRoom()], [10, 1_000, undefined]);
});

test('producers wait for a peer only while it makes progress every 200 ms', async () => {
  const { budget, clock, holder } = open();
  const log = holder();
  log.awaitFrom(1);
  log.add(14);
  const room = budget.waitForRoom();
  for (let index = 2; index < 5; index++) {
    clock.advance(150);
    log.awaitFrom(index);
    assert.equal(await isOver(room), false, `after entry ${index - 1}`);
  }
  clock.advance(199);
  assert.equal(log.entries, 11);
  clock.advance(1);
  assert.equal(await isOver(room), true);
  assert.deepEqual([log.entries, log.isNeededByPeer(14)], [10, false]);
  log.add(5);
  assert.deepEqual([log.entries, budget.waitForRoom()], [10, undefined], 'it is not waited for any more');
});

test('producers do not wait for a peer that makes too little progress', () => {
  const { clock, holder } = open();
  const log = holder(10);
  log.awaitFrom(1);
  log.add(120);
  for (let index = 2; index < 8; index++) log.awaitFrom(index);
  clock.advance(200);
  assert.deepEqual([log.entries, log.isNeededByPeer(120)], [100, false]);
});

test('entries that a peer needs stay in memory while others are evicted', () => {
  const { budget, holder } = open();
  const [needed, cached] = [holder(), holder()];
  needed.awaitFrom(1);
  needed.add(4);
  cached.add(12);
  assert.deepEqual([needed.entries, cached.entries, budget.waitForRoom()], [4, 6, undefined]);
  needed.awaitFrom(5);
  cached.add(4);
  assert.deepEqual([needed.entries, cached.entries], [0, 10], 'and is the first to go when it is needed no more');
});

test('producers continue when memory is freed in another way, such as by compaction', async () => {
  const { budget, holder } = open();
  const log = holder();
  log.awaitFrom(1);
  log.add(11);
  const room = budget.waitForRoom();
  assert.equal(await isOver(room), false);
  budget.released(500);
  budget.added(10);
  assert.equal(await isOver(room), true);
});

test('closing the memory budget cancels its timer', () => {
  const { budget, clock, holder } = open();
  const log = holder();
  log.awaitFrom(1);
  log.add(11);
  budget.close();
  clock.advance(1_000);
  assert.equal(log.entries, 11);
});

test('entries without a quorum do not count towards the limit, so that other producers continue', async () => {
  const { budget } = open();
  budget.added(1_000);
  const room = budget.waitForRoom();
  assert.equal(await isOver(room), false);
  budget.addWithoutQuorum(900);
  assert.equal(await isOver(room), true);
  budget.added(900);
  assert.notEqual(budget.waitForRoom(), undefined, 'the others have their limit still');
  budget.addWithoutQuorum(5_000);
  budget.added(100);
  assert.notEqual(budget.waitForRoom(), undefined, 'all together have twice as much');
});

test('leaders wait only for committed entries beyond the share of followers, and not for a full disk', async () => {
  const budget = new TailBudget(1_000, newLogMetrics(), new ManualClock());
  budget.addOfFollower(800, 499);
  budget.added(800);
  assert.equal(budget.waitAsFollower(), undefined);
  budget.addOfFollower(0, 1);
  const room = budget.waitAsFollower();
  assert.ok(room !== undefined && budget.isFull, 'the flusher must leave no rest');
  assert.equal(budget.waitForRoom(), undefined);
  budget.setUnlimited(true);
  await room;
  assert.deepEqual([budget.waitAsFollower(), budget.isFull], [undefined, false]);
});
