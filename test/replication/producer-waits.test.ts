import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Moment, PendingAppend } from '../../src/replication/append/pending-append.ts';
import { ProducerWaits } from '../../src/replication/append/producer-waits.ts';
import { fc } from '../support/fast-check.ts';

const TRUNCATED = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'truncated' };

class Batch extends PendingAppend {
  readonly outcomes: string[] = [];
  onSettled(): void {}
}

function opened() {
  const answered: string[] = [];
  const note = (batch: PendingAppend, outcome: string): void => {
    answered.push(`${batch.awaitedIndex} ${outcome}`);
    (batch as Batch).outcomes.push(outcome);
  };
  const waits = new ProducerWaits(
    { onReached: (batch) => note(batch, 'reached'), onWaitFailed: (batch, end) => note(batch, end.errorMessage) },
    0,
  );
  const add = (awaitedIndex: number, timeoutMs = 1_000, acks: 1 | -1 = -1): Batch => {
    const moment = Object.assign(new Moment(), { monotonicMs: 0 });
    const batch = Object.assign(new Batch(), { awaitedIndex });
    batch.options = { acks, timeoutMs, origin: 'client', moment };
    waits.add(acks, batch);
    return batch;
  };
  return { waits, add, answered };
}

test('producers are acknowledged in order, and only up to the reached index', () => {
  const { waits, add, answered } = opened();
  for (const index of [1, 2, 2, 5]) add(index);
  waits.acknowledged(2);
  assert.deepEqual(answered, ['1 reached', '2 reached', '2 reached']);
  assert.equal(waits.size, 1);
});

test('a write acknowledges only the producers with acks=1', () => {
  const { waits, add, answered } = opened();
  add(1);
  add(2, 1_000, 1);
  waits.written(2);
  assert.deepEqual(answered, ['2 reached']);
});

test('a duplicate that waits for an earlier batch is acknowledged together with it', () => {
  const { waits, add, answered } = opened();
  for (const index of [2, 4, 3, 1]) add(index);
  waits.acknowledged(3);
  assert.deepEqual(answered, ['1 reached', '2 reached', '3 reached']);
});

test('truncated entries fail their producers, and producers of earlier entries keep waiting', () => {
  const { waits, add, answered } = opened();
  for (const index of [1, 2, 3]) add(index);
  waits.failAfter(1, TRUNCATED);
  assert.deepEqual(answered, ['2 truncated', '3 truncated']);
  waits.acknowledged(3);
  assert.deepEqual(answered, ['2 truncated', '3 truncated', '1 reached']);
});

test('each producer gets exactly one answer and never too early, in random schedules', () => {
  const step = fc.oneof(
    fc.record({ kind: fc.constant('add' as const), back: fc.nat(3), timeoutMs: fc.nat(100) }),
    fc.record({ kind: fc.constant('reach' as const), by: fc.nat(5) }),
    fc.record({ kind: fc.constant('fail' as const) }),
    fc.record({ kind: fc.constant('expire' as const), now: fc.nat(100) }),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), (steps) => {
      const { waits, add } = opened();
      const batches: Batch[] = [];
      let last = 0;
      let reached = 0;
      for (const each of steps) {
        if (each.kind === 'add') batches.push(add(Math.max(reached + 1, ++last - each.back), each.timeoutMs));
        else if (each.kind === 'reach') {
          reached = Math.min(last, reached + each.by);
          waits.acknowledged(reached);
        } else if (each.kind === 'fail') waits.failAfter(reached, TRUNCATED);
        else waits.expire(each.now);
        for (const { outcomes, awaitedIndex } of batches)
          assert.ok(awaitedIndex <= reached ? outcomes.length === 1 : !outcomes.includes('reached'));
      }
      waits.acknowledged(Number.MAX_SAFE_INTEGER - 1);
      assert.equal(waits.size, 0);
      for (const { outcomes } of batches) assert.equal(outcomes.length, 1);
    }),
  );
});
