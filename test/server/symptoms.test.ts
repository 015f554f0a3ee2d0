import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MajorityClock } from '../../src/cluster/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { hungParts } from '../../src/server/health/hung-parts.ts';
import { clockSymptom, connectionSymptom } from '../../src/server/health/peer-symptoms.ts';
import { RefusedWrites } from '../../src/server/health/refused-writes.ts';
import { Health, type PeerStatus } from '../../src/transport/index.ts';

const UP: PeerStatus = { state: 'up', lastHeardMs: 60_000, identity: undefined, reason: undefined };

test('a clock is wrong if it differs from those of most peers that tell their time', () => {
  const compared = (...times: number[]) => {
    const time = new MajorityClock(9, { wallMs: () => 0, monotonicMs: () => 7, setTimer: assert.fail as never });
    for (const [peer, ms] of times.entries()) time.note(peer, ms);
    return clockSymptom(time.leadsMs([...times.keys(), 8]));
  };
  assert.equal(compared(60_000, 61_000), '1 min behind nodes 0 and 1');
  assert.equal(compared(-60_000), '1 min ahead of node 0');
  assert.equal(compared(60_000, 500), undefined);
  assert.equal(compared(), undefined);
});

test('refused writes count for a minute, and the errors of an election do not', () => {
  const refused = new RefusedWrites();
  const totals = new Map<number, number>([[ErrorCode.NOT_LEADER_OR_FOLLOWER, 500]]);
  const detailAt = (nowMs: number, tooLarge: number) => {
    refused.add(nowMs, totals.set(ErrorCode.MESSAGE_TOO_LARGE, tooLarge));
    return refused.detail;
  };
  assert.equal(detailAt(0, 1), undefined);
  assert.equal(detailAt(1_000, 20), '20 batches in the last minute, with MESSAGE_TOO_LARGE');
  assert.equal(detailAt(61_000, 20), undefined);
});

test('a connection that fails in one direction, or breaks again and again, is told from one that has just ended', () => {
  const kindOf = (peer: Partial<PeerStatus>) => connectionSymptom({ ...UP, ...peer }, 60_000)?.kind;
  assert.equal(kindOf({}), undefined);
  assert.equal(kindOf({ state: 'connecting', lastUpMs: 57_000 }), 'one-way-peer');
  assert.equal(kindOf({ state: 'connecting', lastUpMs: 59_000 }), 'unreachable-peer');
  assert.equal(kindOf({ state: 'connecting', lastHeardMs: 57_000 }), 'unreachable-peer');
  assert.equal(kindOf({ isDataBlocked: true }), 'unreachable-peer');
});

test('a node hangs if the disk or the process of any of its own event loops does', () => {
  const hungWith = (loop: Partial<PeerStatus>, owner = 1, isDiskHung = false) => {
    const metadata = { nodeId: 1, state: { members: new Map([[7, { nodeId: 7, owner }]]) } as never };
    const parts = hungParts(
      metadata,
      { isDiskHung },
      { peer: () => ({ ...UP, ...loop }) },
      { monotonicMs: () => 60_000 },
    );
    return Object.entries(parts).flatMap(([part, reason]) => (reason === undefined ? [] : part));
  };
  assert.deepEqual(hungWith({ state: 'silent', lastHeardMs: 40_000 }), ['loop']);
  assert.deepEqual(hungWith({ state: 'silent', lastHeardMs: 41_000 }), []);
  assert.deepEqual(hungWith({ state: 'silent', lastHeardMs: 40_000 }, 2), []);
  assert.deepEqual(hungWith({ condition: { heartbeatMs: 0, health: Health.Hung } }), ['disk']);
  assert.deepEqual(hungWith({ condition: { heartbeatMs: 0, health: Health.Stalled } }), []);
  assert.deepEqual(hungWith({}, 1, true), ['disk']);
});
