import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS, silentLogger } from '../../src/base/index.ts';
import { GroupMetrics, ReplicationMetrics } from '../../src/replication/metrics.ts';
import { CatchUps } from '../../src/replication/snapshots/catch-ups.ts';
import { SnapshotOffers } from '../../src/replication/snapshots/snapshot-offers.ts';
import type { SnapshotGroup } from '../../src/replication/snapshots/snapshot-types.ts';
import type { Transport } from '../../src/transport/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

/** A leader whose log ends at index 100, with follower 2. */
function leader() {
  const reports: [peer: number, succeeded: boolean][] = [];
  const kept = new Set<{ readonly from: number }>();
  const snapshot = { index: 10, term: 1, manifest: Buffer.alloc(1), segments: [], release: () => {} };
  const log = {
    firstIndex: 1,
    lastIndex: 100,
    membershipIndex: 1,
    id: { topic: 'orders' },
    exportSnapshot: async () => snapshot,
    keepEntries: (from: number) => {
      const pin = { from };
      kept.add(pin);
      return () => assert.ok(kept.delete(pin));
    },
  };
  const follower = { id: 2, match: 0 };
  const reportSnapshot = (peer: number, succeeded: boolean) => void reports.push([peer, succeeded]);
  const group = { log, metrics: new GroupMetrics(0), isLeader: true, members: [follower], reportSnapshot };
  const keptFrom = (): number[] => [...kept].map(({ from }) => from);
  return { group: group as unknown as SnapshotGroup, log, follower, reports, keptFrom };
}

test('a snapshot that expires before its message leaves is reported as failed', async () => {
  const clock = new ManualClock();
  const transport = { serve: () => {} } as unknown as Transport;
  const metrics = new ReplicationMetrics();
  const moves = { appliesTo: () => true };
  const offers = new SnapshotOffers({
    limits: DEFAULT_LIMITS,
    transport,
    clock,
    logger: silentLogger,
    metrics,
    moves,
    catchUps: new CatchUps(clock),
  });
  const { group, reports } = leader();
  offers.offer(group);
  await new Promise(setImmediate);
  clock.advance(11_000);
  assert.equal(offers.offer(group)?.index, 10);
  offers.expire();
  offers.sent(group, 2);
  assert.deepEqual(reports, [[2, false]]);
});

test('entries after a snapshot are kept until the follower has them', () => {
  const catchUps = new CatchUps(new ManualClock());
  const { group, follower, keptFrom } = leader();
  catchUps.begin(group, 2, 10);
  for (const [match, expected] of [
    [0, [11]],
    [50, [51]],
    [100, []],
  ] as const) {
    follower.match = match;
    catchUps.check();
    assert.deepEqual(keptFrom(), expected);
  }
});

test('entries are not kept for a follower that is slower than the producers', () => {
  const clock = new ManualClock();
  const catchUps = new CatchUps(clock);
  const { group, log, follower, keptFrom } = leader();
  catchUps.begin(group, 2, 10);
  for (let second = 1; second <= 31; second++) {
    clock.advance(1_000);
    follower.match = 10 + second;
    log.lastIndex += 2;
    catchUps.check();
  }
  assert.deepEqual(keptFrom(), []);
});
