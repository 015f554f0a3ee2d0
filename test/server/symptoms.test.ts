import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '../../src/protocol/index.ts';
import { compareClock } from '../../src/server/health/clock-check.ts';
import { PeerWatch } from '../../src/server/health/peer-watch.ts';
import { RefusedWrites } from '../../src/server/health/refused-writes.ts';
import { SAMPLE_MS, type StallSample, Stalls } from '../../src/server/health/stalls.ts';

/** Each phase is a number of samples, and what is added to the totals in each. Returns the symptoms at the end. */
function after(...phases: (readonly [number, Partial<StallSample>])[]): string {
  let totals: StallSample = { nowMs: 0, cpuMs: 0, writes: 0, writeMs: 0, writtenBytes: 0, awaitedCommit: undefined };
  const stalls = new Stalls(totals);
  for (const [
    count,
    { nowMs = SAMPLE_MS, cpuMs = 0, writes = 0, writeMs = 0, writtenBytes = 0, awaitedCommit },
  ] of phases) {
    for (let at = 0; at < count; at++) {
      totals = {
        nowMs: totals.nowMs + nowMs,
        cpuMs: totals.cpuMs + cpuMs,
        writes: totals.writes + writes,
        writeMs: totals.writeMs + writeMs,
        writtenBytes: totals.writtenBytes + writtenBytes,
        awaitedCommit,
      };
      stalls.add(totals);
    }
  }
  return `${stalls.slowDisk ?? ''}${stalls.pauses ?? ''}`;
}

const FAST = { writes: 200, writeMs: 200 };
const SLOW = { writes: 1, writeMs: 150 };
const PAUSED = { nowMs: 500, writes: 1, writeMs: 400 };

test('a disk is slow while most of its latest writes are, or one hangs', () => {
  assert.equal(after([100, FAST], [21, SLOW]), 'a write takes 150 ms');
  assert.equal(after([21, { awaitedCommit: 7 }]), 'a write has been waiting for 5 s');
  assert.equal(after([100, FAST], [5, SLOW]), '');
  assert.equal(after([40, SLOW], [20, FAST]), '');
  assert.equal(after([40, SLOW], [240, {}]), '');
  assert.equal(after([40, { ...SLOW, writtenBytes: 16e6 }]), '', 'large writes take their time');
});

test('repeated pauses are blamed on the process, and work is blamed on nothing', () => {
  assert.equal(after([20, PAUSED]), '20 times in the last minute, for at least 5 s in total');
  assert.equal(after([20, { ...PAUSED, cpuMs: 500 }]), '');
  assert.equal(after([20, PAUSED], [81, FAST]), '');
  assert.equal(after([1, { awaitedCommit: 7 }], [1, { nowMs: 30_000, awaitedCommit: 7 }]), '');
});

test('a clock is wrong if it differs from most others, by more than the duration of the call', async () => {
  const compared = (...times: (number | undefined)[]) =>
    compareClock({ wallMs: () => 0 }, [...times.keys()], async (peer) => times[peer]);
  assert.equal(await compared(60_000, 61_000), '1 min behind nodes 0 and 1');
  assert.equal(await compared(-60_000, undefined), '1 min ahead of node 0');
  assert.equal(await compared(60_000, 500), undefined);
  assert.equal(await compared(), undefined);
  const readings = [0, 90_000];
  assert.equal(await compareClock({ wallMs: () => readings.shift()! }, [1], async () => 20_000), undefined);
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

test('a connection that fails in one direction, or breaks again and again, is told from restarts', () => {
  const kindAfter = (states: string, heardAgoMs = 0) => {
    let [nowMs, state] = [0, 'up'];
    let report = (_event: object): void => {};
    const onPeer = (listener: typeof report): void => {
      report = listener;
    };
    const transport = { onPeer, peer: () => ({ state, lastHeardMs: nowMs - heardAgoMs }) };
    const watch = new PeerWatch(transport as never, { monotonicMs: () => nowMs });
    for (state of states.trim().split(' ')) {
      report({ peer: 2, state });
      nowMs += 3_000;
    }
    return watch.symptomOf(2)?.kind;
  };
  assert.equal(kindAfter('connecting'), 'one-way-peer');
  assert.equal(kindAfter('connecting', 3_000), 'unreachable-peer');
  assert.equal(kindAfter('connecting up '.repeat(3)), 'unreachable-peer');
  assert.equal(kindAfter('connecting dead up '.repeat(3)), undefined);
});
