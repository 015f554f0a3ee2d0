import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeriodicTasks, type PeriodicTasksOptions } from '../../src/replication/periodic-tasks.ts';
import { ManualClock } from '../log/manual-clock.ts';

function canWait({ isQuiesced = true, leaderId = 1, waiting = 0, isUnderWay = false }): boolean {
  const parts = { group: { isQuiesced, leaderId }, appends: { waiting }, transfers: { isUnderWay } };
  const options = { ...parts, clock: new ManualClock(), active: new Set() };
  return new PeriodicTasks(options as unknown as PeriodicTasksOptions).canWait;
}

test('only the checks of an idle partition with a leader wait for a failover', () => {
  assert.equal(canWait({}), true);
  for (const busy of [{ isQuiesced: false }, { leaderId: -1 }, { waiting: 1 }, { isUnderWay: true }]) {
    assert.equal(canWait(busy), false, JSON.stringify(busy));
  }
});
