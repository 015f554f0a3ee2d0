import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AcquireTerms, ReadBatch } from '../../../src/broker/share/state/acquisition.ts';
import { Deliveries } from '../../../src/broker/share/state/deliveries.ts';
import { AcknowledgeType, RecordState } from '../../../src/broker/share/state/record-state.ts';
import type { StoredBatch } from '../../../src/broker/share/state/stored-batches.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { acquireTerms, batch, LOCK_MS, RELEASE } from './support/delivery-log.ts';

const { Accept, Gap, Reject, Release, Renew } = AcknowledgeType;

function started(startOffset = 0, batches: readonly StoredBatch[] = []): Deliveries {
  return new Deliveries({ startOffset, batches }, startOffset);
}

/** Acquires what a read at the next offset returns, and formats it as "first-last*deliveries". */
function acquire(
  deliveries: Deliveries,
  batches: readonly ReadBatch[],
  memberId = 'a',
  more: Partial<AcquireTerms> = {},
): string {
  const terms = acquireTerms(memberId, more);
  const from = deliveries.nextOffset(terms.locksMax);
  if (from === undefined) return 'full';
  const read = batches.filter(({ last }) => last >= from);
  return deliveries
    .acquire(from, read, terms)
    .map(({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset}*${deliveryCount}`)
    .join(' ');
}

function acknowledge(
  deliveries: Deliveries,
  first: number,
  last: number,
  types: number | readonly number[],
  memberId = 'a',
  terms = RELEASE,
): number {
  const each = { first, last, types: typeof types === 'number' ? [types] : types };
  return deliveries.acknowledge(memberId, [each], { ...terms, lockedUntilMs: 2 * LOCK_MS })?.errorCode ?? 0;
}

/** The ranges as "first-last:state". */
function states(deliveries: Deliveries): string {
  const names = Object.entries(RecordState);
  return deliveries.ranges
    .map(({ first, last, state }) => `${first}-${last}:${names.find(([, code]) => code === state)![0]}`)
    .join(' ');
}

const LOG = [batch(0, 9), batch(10, 19), batch(20, 29)];

test('whole batches are delivered, and the start follows what was accepted', () => {
  const deliveries = started();
  assert.equal(acquire(deliveries, LOG, 'a', { recordsMax: 12 }), '0-19*1');
  assert.equal(acquire(deliveries, LOG, 'b'), '20-29*1');
  assert.equal(acquire(deliveries, LOG, 'c'), '');
  assert.equal(acknowledge(deliveries, 10, 19, Accept), 0);
  assert.equal(deliveries.startOffset, 0);
  assert.equal(acknowledge(deliveries, 0, 9, Accept), 0);
  assert.equal(deliveries.startOffset, 20);
  assert.equal(states(deliveries), '20-29:Acquired');
});

test('a consumer gets exactly the number of records that it asked for, if it insists', () => {
  const deliveries = started();
  assert.equal(acquire(deliveries, LOG, 'a', { recordsMax: 3, isStrict: true }), '0-2*1');
  assert.equal(acquire(deliveries, LOG, 'b', { recordsMax: 10, isStrict: true }), '3-12*1');
  assert.equal(deliveries.endOffset, 13);
});

test('acquired records are reported in groups of about the size that the consumer likes, divided between batches', () => {
  assert.equal(acquire(started(), LOG, 'a', { batchSize: 15 }), '0-19*1 20-29*1');
  assert.equal(acquire(started(), LOG, 'a', { batchSize: 1 }), '0-9*1 10-19*1 20-29*1');
});

test('each record of a batch can have its own acknowledgement', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  const types = [Accept, Accept, Release, Reject, Gap, Accept, Release, Release, Accept, Accept];
  assert.equal(acknowledge(deliveries, 0, 9, types), 0);
  assert.equal(states(deliveries), '2-2:Available 3-4:Archived 5-5:Acknowledged 6-7:Available 8-9:Acknowledged');
  assert.equal(acquire(deliveries, LOG, 'b', { recordsMax: 3 }), '2-2*2 6-7*2');
});

test('only the holder of a lock can acknowledge, and a refused acknowledgement changes nothing', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  acquire(deliveries, LOG, 'b', { recordsMax: 1 });
  const before = states(deliveries);
  assert.equal(acknowledge(deliveries, 0, 9, Accept, 'b'), ErrorCode.INVALID_RECORD_STATE);
  assert.equal(acknowledge(deliveries, 5, 14, Accept, 'a'), ErrorCode.INVALID_RECORD_STATE);
  assert.equal(acknowledge(deliveries, 10, 20, Accept, 'b'), ErrorCode.INVALID_REQUEST);
  assert.equal(states(deliveries), before);
  acknowledge(deliveries, 0, 4, Accept);
  assert.equal(acknowledge(deliveries, 5, 9, Accept), 0);
  assert.equal(acknowledge(deliveries, 5, 9, Accept), 0, 'what is before the start is done');
  assert.equal(acknowledge(started(), 0, 0, Accept), ErrorCode.INVALID_RECORD_STATE);
});

test('a record is delivered again when its lock expires, unless the lock was renewed', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  assert.equal(deliveries.nextExpiryMs(), LOCK_MS);
  assert.equal(acknowledge(deliveries, 0, 4, Renew), 0);
  assert.equal(deliveries.expire(LOCK_MS - 1, RELEASE), false);
  assert.equal(deliveries.expire(LOCK_MS, RELEASE), true);
  assert.equal(states(deliveries), '0-4:Acquired 5-9:Available');
  assert.equal(deliveries.nextExpiryMs(), 2 * LOCK_MS);
  assert.equal(acknowledge(deliveries, 5, 9, Accept), ErrorCode.INVALID_RECORD_STATE);
  assert.equal(acquire(deliveries, LOG, 'b', { recordsMax: 1 }), '5-9*2');
});

test('a record that fails again and again is delivered with fewer others, then alone, and given up', () => {
  const deliveries = started();
  const delivered: string[] = [];
  for (let left = 40; left > 0 && deliveries.startOffset === 0; left--) {
    delivered.push(acquire(deliveries, [batch(0, 7)], 'a'));
    deliveries.releaseMember('a', RELEASE);
  }
  assert.deepEqual(delivered.slice(0, 4), ['0-7*1', '0-7*2', '0-3*3', '0-0*4']);
  assert.equal(delivered.at(-1), '0-0*5');
  assert.equal(deliveries.startOffset, 1);
});

test('records that were given up wait for the dead-letter queue, after the coordinator knows of them', () => {
  const terms = { ...RELEASE, hasDeadLetters: true };
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  acknowledge(deliveries, 0, 1, Reject, 'a', terms);
  assert.equal(deliveries.deadLetters(), undefined);
  assert.equal(deliveries.takeChange()!.batches[0]!.deliveryState, RecordState.Archiving);
  assert.deepEqual(deliveries.deadLetters(), { first: 0, last: 1, deliveryCount: 1 });
  assert.equal(deliveries.startOffset, 0);
  deliveries.finishDeadLetters({ first: 0, last: 1 });
  assert.equal(deliveries.deadLetters(), undefined);
  assert.equal(deliveries.startOffset, 2);
});

test('markers, aborted and compacted records are not delivered', () => {
  const deliveries = started();
  const log = [batch(2, 3), batch(4, 4, true), batch(7, 8), batch(9, 9, true)];
  assert.equal(acquire(deliveries, log), '2-3*1 7-8*1');
  assert.equal(deliveries.startOffset, 2);
  acknowledge(deliveries, 2, 3, Accept);
  acknowledge(deliveries, 7, 8, Accept);
  assert.equal(deliveries.startOffset, 10);
});

test('at the limit of locks, only records from before can be delivered again', () => {
  const deliveries = started();
  assert.equal(acquire(deliveries, LOG, 'a', { locksMax: 15 }), '0-19*1');
  assert.equal(acquire(deliveries, LOG, 'b', { locksMax: 15 }), 'full');
  acknowledge(deliveries, 15, 19, Release);
  assert.equal(acquire(deliveries, LOG, 'b', { locksMax: 15 }), '15-19*2');
  acknowledge(deliveries, 0, 9, Accept);
  assert.equal(acquire(deliveries, LOG, 'b', { locksMax: 15 }), '20-29*1');
});

test('a batch of which the limit allows only a part is delivered in that part', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 15, isStrict: true });
  acknowledge(deliveries, 12, 14, Release);
  assert.equal(acquire(deliveries, LOG, 'b', { locksMax: 15 }), '12-14*2');
});

test('the start follows the start of the log', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  acknowledge(deliveries, 0, 4, Release);
  deliveries.startAt(5);
  assert.equal(states(deliveries), '5-9:Acquired');
  assert.equal(acknowledge(deliveries, 0, 9, Accept), 0);
  deliveries.startAt(25);
  assert.equal(acquire(deliveries, LOG), '25-29*1');
});

test('records that the log has deleted still get their dead letters', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  acknowledge(deliveries, 0, 2, [Reject, Release, Reject], 'a', { ...RELEASE, hasDeadLetters: true });
  deliveries.takeChange();
  deliveries.startAt(25);
  assert.equal(acknowledge(deliveries, 3, 9, Accept), 0);
  assert.equal(acquire(deliveries, LOG), '25-29*1');
  for (const offset of [0, 2]) {
    assert.equal(deliveries.takeChange()?.startOffset, offset);
    assert.deepEqual(deliveries.deadLetters(), { first: offset, last: offset, deliveryCount: 1 });
    deliveries.finishDeadLetters({ first: offset, last: offset });
  }
  assert.equal(deliveries.startOffset, 25);
});

test('a record that the log deletes while a consumer holds it can be rejected, but is not delivered again', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 1 });
  deliveries.startAt(25);
  assert.equal(acknowledge(deliveries, 0, 1, [Release, Reject], 'a', { ...RELEASE, hasDeadLetters: true }), 0);
  deliveries.expire(LOCK_MS, RELEASE);
  deliveries.startAt(25);
  assert.equal(acquire(deliveries, LOG), '25-29*1');
  deliveries.takeChange();
  assert.deepEqual(deliveries.deadLetters(), { first: 1, last: 1, deliveryCount: 1 });
  deliveries.finishDeadLetters({ first: 1, last: 1 });
  assert.equal(deliveries.startOffset, 25);
});

test('the next leader continues from what was stored, without locks', () => {
  const deliveries = started();
  acquire(deliveries, LOG, 'a', { recordsMax: 11 });
  const types = [Accept, ...Array<number>(4).fill(Release), ...Array<number>(5).fill(Accept)];
  acknowledge(deliveries, 0, 9, types);
  const change = deliveries.takeChange()!;
  assert.deepEqual(change, {
    startOffset: 1,
    completeCount: 5,
    batches: [
      { firstOffset: 1, lastOffset: 4, deliveryState: RecordState.Available, deliveryCount: 1 },
      { firstOffset: 5, lastOffset: 9, deliveryState: RecordState.Acknowledged, deliveryCount: 1 },
    ],
  });
  assert.equal(deliveries.takeChange(), undefined);
  const next = started(change.startOffset, change.batches);
  assert.equal(acquire(next, LOG), '1-4*2 10-29*1');
});

test('a group that starts in the middle stores where', () => {
  const deliveries = new Deliveries({ startOffset: -1, batches: [] }, 17);
  assert.deepEqual(deliveries.takeChange(), { startOffset: 17, completeCount: 0, batches: [] });
  assert.equal(acquire(deliveries, LOG), '17-29*1');
});

test('a very large batch is delivered in parts, so that the state stays small enough to be stored', () => {
  const log = [batch(1_000_000, 1_024_999)];
  for (const isStrict of [false, true]) {
    const deliveries = started();
    const next = () => acquire(deliveries, log, 'a', { isStrict, recordsMax: 100_000 });
    assert.equal(next(), '1000000-1009999*1');
    assert.equal(next(), 'full');
    assert.equal(acknowledge(deliveries, 1_000_000, 1_009_999, Accept), 0);
    assert.equal(next(), '1010000-1019999*1');
    assert.equal(acknowledge(deliveries, 1_010_000, 1_019_999, Accept), 0);
    assert.equal(next(), '1020000-1024999*1');
  }
});
