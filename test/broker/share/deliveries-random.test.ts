import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import type { ReadBatch } from '../../../src/broker/share/state/acquisition.ts';
import { type Acknowledgement, Deliveries } from '../../../src/broker/share/state/deliveries.ts';
import { AcknowledgeType, RecordState } from '../../../src/broker/share/state/record-state.ts';
import { acquireTerms, LOCK_MS } from './support/delivery-log.ts';
import { StoredRecords } from './support/stored-records.ts';

const MEMBERS = ['a', 'b', 'c'];
const LOCKS_MAX = 60;
const DELIVERIES_MAX = 4;

/** A record of the model: what consumers may expect of it, whatever the implementation does. */
interface ModelRecord {
  readonly isVisible: boolean;
  holder: string;
  lockedUntilMs: number;
  deliveries: number;
  outcome: 'open' | 'accepted' | 'given up' | 'deleted';
  /** The coordinator knows the outcome. */
  isStored: boolean;
}

class World {
  readonly random: SeededRandom;
  readonly store = new StoredRecords();
  readonly batches: ReadBatch[] = [];
  readonly records: ModelRecord[] = [];
  deliveries = new Deliveries({ startOffset: -1, batches: [] }, 0);
  logStart = 0;
  nowMs = 0;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    this.save();
  }

  /** Appends a batch, after a few records that compaction has removed. */
  append(): void {
    const missing = this.random.permille(200) ? this.random.between(1, 3) : 0;
    const first = this.records.length + missing;
    const count = this.random.between(1, 12);
    const isHidden = this.random.permille(150);
    this.batches.push({ first, last: first + count - 1, isHidden });
    for (let at = 0; at < missing + count; at++) {
      const isVisible = at >= missing && !isHidden;
      this.records.push({ isVisible, holder: '', lockedUntilMs: 0, deliveries: 0, outcome: 'open', isStored: false });
    }
  }

  fetch(memberId: string): void {
    this.#followLogStart();
    const from = this.deliveries.nextOffset(LOCKS_MAX);
    if (from === undefined || from >= this.records.length) return;
    const read = this.batches.filter(({ last }) => last >= from).slice(0, this.random.between(1, 5));
    const isStrict = this.random.permille(300);
    const recordsMax = this.random.between(1, 30);
    const terms = { recordsMax, isStrict, locksMax: LOCKS_MAX, deliveriesMax: DELIVERIES_MAX };
    const lockedUntilMs = this.nowMs + LOCK_MS;
    const acquired = this.deliveries.acquire(from, read, acquireTerms(memberId, { ...terms, lockedUntilMs }));
    let total = 0;
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      total += lastOffset - firstOffset + 1;
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = this.records[offset]!;
        assert.ok(record.isVisible, `${offset} must not be delivered`);
        assert.equal(record.outcome, 'open', `${offset} is delivered again`);
        assert.equal(record.holder, '', `${offset} has two holders`);
        assert.equal(deliveryCount, ++record.deliveries, `the delivery count of ${offset}`);
        assert.ok(deliveryCount <= DELIVERIES_MAX);
        record.holder = memberId;
        record.lockedUntilMs = lockedUntilMs;
      }
    }
    if (isStrict) assert.ok(total <= recordsMax);
  }

  acknowledge(memberId: string): void {
    const acknowledgements: Acknowledgement[] = [];
    const types = [AcknowledgeType.Accept, AcknowledgeType.Accept, AcknowledgeType.Release, AcknowledgeType.Reject];
    for (let first = 0; first < this.records.length; first++) {
      if (this.records[first]!.holder !== memberId || this.random.permille(300)) continue;
      let last = first;
      while (this.records[last + 1]?.holder === memberId && this.random.permille(800)) last++;
      const each = Array.from({ length: last - first + 1 }, () => this.random.pick(types));
      acknowledgements.push({ first, last, types: this.random.permille(500) ? each : [each[0]!] });
      first = last;
    }
    const terms = { deliveriesMax: DELIVERIES_MAX, hasDeadLetters: false, lockedUntilMs: 0 };
    const stranger = MEMBERS.find((other) => other !== memberId)!;
    if (acknowledgements.length > 0) {
      assert.notEqual(this.deliveries.acknowledge(stranger, acknowledgements, terms), undefined);
    }
    assert.equal(this.deliveries.acknowledge(memberId, acknowledgements, terms), undefined);
    for (const { first, last, types: given } of acknowledgements) {
      for (let offset = first; offset <= last; offset++) {
        const type = given.length === 1 ? given[0]! : given[offset - first]!;
        const record = this.records[offset]!;
        if (type === AcknowledgeType.Release) this.#release(record);
        else {
          record.holder = '';
          record.outcome = type === AcknowledgeType.Accept ? 'accepted' : 'given up';
        }
      }
    }
  }

  leave(memberId: string): void {
    this.deliveries.releaseMember(memberId, { deliveriesMax: DELIVERIES_MAX, hasDeadLetters: false });
    for (const record of this.records) if (record.holder === memberId) this.#release(record);
  }

  wait(ms: number): void {
    this.nowMs += ms;
    this.deliveries.expire(this.nowMs, { deliveriesMax: DELIVERIES_MAX, hasDeadLetters: false });
    for (const record of this.records) {
      if (record.holder !== '' && record.lockedUntilMs <= this.nowMs) this.#release(record);
    }
  }

  deleteRecords(): void {
    this.logStart = Math.min(this.records.length, this.logStart + this.random.between(1, 10));
    this.#followLogStart();
  }

  #followLogStart(): void {
    this.deliveries.startAt(this.logStart);
    for (const record of this.records.slice(0, this.logStart)) {
      if (record.outcome === 'open' && record.holder === '') record.outcome = 'deleted';
    }
  }

  save(): void {
    const change = this.deliveries.takeChange();
    if (change !== undefined) this.store.write(change.startOffset, change.batches);
    for (const record of this.records) record.isStored = record.outcome !== 'open';
  }

  /** Another leader begins: what was not stored may have been forgotten, but nothing else. */
  restart(): void {
    this.deliveries = new Deliveries({ startOffset: this.store.startOffset, batches: this.store.batches() }, 0);
    const counts = new Map(this.store.batches().map((each) => [each.firstOffset, each.deliveryCount]));
    for (const [offset, record] of this.records.entries()) {
      record.holder = '';
      if (!record.isStored && offset >= this.logStart) record.outcome = 'open';
      record.deliveries = counts.get(offset) ?? 0;
    }
    this.#followLogStart();
  }

  check(): void {
    const { startOffset, endOffset, ranges } = this.deliveries;
    let next = startOffset;
    for (const { first, last, state } of ranges) {
      assert.equal(first, next);
      assert.ok(last >= first);
      next = last + 1;
      for (let offset = first; offset <= last; offset++) {
        const { holder, outcome, isVisible } = this.records[offset]!;
        if (state === RecordState.Acquired) assert.notEqual(holder, '');
        else assert.equal(holder, '');
        if (isVisible)
          assert.equal(state === RecordState.Available || state === RecordState.Acquired, outcome === 'open');
      }
    }
    assert.equal(next, endOffset);
    for (const [offset, { isVisible, outcome }] of this.records.slice(0, startOffset).entries()) {
      assert.ok(!isVisible || outcome !== 'open', `the record ${offset} is lost`);
    }
  }

  #release(record: ModelRecord): void {
    record.holder = '';
    if (record.deliveries >= DELIVERIES_MAX) record.outcome = 'given up';
  }
}

function run(seed: number): World {
  const world = new World(seed);
  const { random } = world;
  for (let step = 0; step < 400; step++) {
    const memberId = random.pick(MEMBERS);
    const dice = random.below(100);
    if (dice < 15) world.append();
    else if (dice < 50) world.fetch(memberId);
    else if (dice < 78) world.acknowledge(memberId);
    else if (dice < 82) world.leave(memberId);
    else if (dice < 87) world.wait(random.between(1, LOCK_MS));
    else if (dice < 88) world.deleteRecords();
    else if (dice < 98) world.save();
    else world.restart();
    world.check();
  }
  return world;
}

test('no record is lost, and each is accepted once unless its lock expired, whatever happens', () => {
  for (let seed = 1; seed <= 25; seed++) {
    try {
      const world = run(seed);
      world.wait(LOCK_MS);
      for (let left = 2000; left > 0 && world.deliveries.startOffset < world.records.length; left--) {
        world.fetch('a');
        world.acknowledge('a');
        world.check();
      }
      assert.equal(world.deliveries.startOffset, world.records.length, 'the group must reach the end');
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
    }
  }
});
