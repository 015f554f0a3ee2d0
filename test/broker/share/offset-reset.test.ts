import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SharePartition } from '../../../src/broker/share/share-partition.ts';
import type { ShareContext } from '../../../src/broker/share/types.ts';
import type { ShareGroupSettings } from '../../../src/coordinator/index.ts';
import { VirtualClock } from '../../coordinator/support/virtual-clock.ts';
import { batchOf } from '../support/batches.ts';
import { FakePartition } from '../support/fake-partition.ts';
import { MemoryStates } from './support/memory-states.ts';
import { SETTINGS } from './support/share-world.ts';

/** Opens a new group at a new leader, which has three records and knows of one that it is committed. */
async function openAfterElection(offsetReset: ShareGroupSettings['offsetReset']) {
  const partition = new FakePartition('t', 'id-of-t', 0);
  partition.replicate(batchOf('a'));
  partition.holdCommits = true;
  partition.replicate(batchOf('b', 'c'));
  partition.leaderEpoch = 2;
  partition.offsetForTimestamp = async () => undefined;
  const states = new MemoryStates();
  const key = { groupId: 'g', topicId: partition.topicId, partition: 0 };
  states.initialize(key, 1, -1);
  const context = {
    clock: new VirtualClock(),
    states,
    settingsOf: () => ({ ...SETTINGS, offsetReset }),
    retries: { take: () => undefined },
  };
  new SharePartition('g', partition, context as unknown as ShareContext, () => {});
  const storedStart = () => setImmediate().then(() => states.startOffset(key));
  await setImmediate();
  return { partition, storedStart };
}

test('a new group starts at the end only when the leader knows it', async () => {
  for (const offsetReset of ['latest', { durationMs: 1 }] as const) {
    const { partition, storedStart } = await openAfterElection(offsetReset);
    assert.equal(await storedStart(), -1);
    partition.commit(3);
    assert.equal(await storedStart(), 3);
  }
});

test('a new group that starts at the beginning does not wait for the end', async () => {
  assert.equal(await (await openAfterElection('earliest')).storedStart(), 0);
});

test('a leader that is replaced before it knows the end chooses no start', async () => {
  const { partition, storedStart } = await openAfterElection('latest');
  partition.isLeader = false;
  partition.commit(3);
  assert.equal(await storedStart(), -1);
  assert.equal(partition.listeners, 0);
});

test('records that arrive during the search for a time are not skipped', async () => {
  const { partition, storedStart } = await openAfterElection({ durationMs: 1 });
  partition.offsetForTimestamp = async () => {
    partition.replicate(batchOf('d'));
    partition.commit(4);
    return undefined;
  };
  partition.commit(3);
  assert.equal(await storedStart(), 3);
});
