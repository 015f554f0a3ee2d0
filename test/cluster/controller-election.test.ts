import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ControllerElection } from '../../src/cluster/controller/controller-election.ts';
import type { Metadata } from '../../src/metadata/metadata.ts';
import type { Partition } from '../../src/replication/index.ts';

test('a controller that is elected again after a crash counts as a new controller', () => {
  const listeners: (() => void)[] = [];
  const status = { isLeader: false, leaderId: 2, leaderEpoch: 5, logEndOffset: 0 };
  const partition = {
    ...status,
    status,
    onStateChange: (listener: () => void) => {
      listeners.push(listener);
      return () => {};
    },
  };
  const metadata = { appliedEnd: 0, onApplied: () => () => {} };
  const election = new ControllerElection(partition as unknown as Partition, metadata as unknown as Metadata);
  election.start();
  const seen: string[] = [];
  election.onChange(() => seen.push(`${election.leaderId} in ${election.epoch}`));
  const advance = (change: Partial<typeof status>): void => {
    Object.assign(status, change);
    Object.assign(partition, change);
    for (const listener of listeners) listener();
  };
  advance({});
  assert.deepEqual(seen, [], 'new records do not count as a change');
  advance({ leaderEpoch: 6 });
  assert.deepEqual(seen, ['2 in 6']);
  advance({ leaderId: -1 });
  advance({ leaderEpoch: 7 });
  assert.deepEqual(seen, ['2 in 6', '-1 in 6'], 'a candidate is not a controller');
});
