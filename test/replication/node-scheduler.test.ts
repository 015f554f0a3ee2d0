import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { HeartbeatPace } from '../../src/replication/group/heartbeat-pace.ts';
import { NodeScheduler, type ScheduledGroup } from '../../src/replication/group/node-scheduler.ts';
import { ManualClock } from '../log/manual-clock.ts';

const random = { next: () => 0, bytes: (length: number) => Buffer.alloc(length) };
const follower = {
  isScheduled: false,
  isQuiesced: true,
  isLeading: false,
  restMs: 0,
  paceMs: 0,
  leaderId: -1,
  role: 'follower',
  isRefusedCandidate: false,
  tick: () => {},
  pump: () => {},
  postponeElection: () => {},
} as const;

test('a due tick is not postponed because of rounding', () => {
  // 64.002 - 14.002 is less than 50, but 14.002 + 50 is 64.002.
  const clock = new ManualClock(14.002);
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 50, defer: queueMicrotask });
  let timers = 0;
  const setTimer = clock.setTimer.bind(clock);
  clock.setTimer = (delayMs, callback) => {
    assert.ok(++timers < 10, 'the timer of the tick fires again and again');
    return setTimer(delayMs, callback);
  };
  let ticks = 0;
  scheduler.setQuiesced({ ...follower, term: 1, campaign: () => {}, tick: () => void ticks++ }, false);
  clock.advance(50);
  assert.equal(ticks, 1);
  scheduler.close();
});

test('a node that lost the leader of many groups starts a limited number of campaigns at a time', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  const started = new Map<number, number>();
  for (let id = 0; id < 220; id++) {
    const campaign = (): void => void started.set(id, (started.get(id) ?? 0) + 1);
    const group: ScheduledGroup = { ...follower, term: 1, campaign };
    scheduler.scheduleCampaign(group, 0);
  }
  const atOnce: number[] = [];
  for (let moment = 0; moment < 6; moment++) {
    const before = started.size;
    clock.advance(10);
    atOnce.push(started.size - before);
  }
  scheduler.close();
  assert.deepEqual(atOnce, [50, 50, 50, 50, 20, 0]);
  assert.deepEqual(new Set(started.values()), new Set([1]));
});

test('a node that has seen another candidate waits for it, and campaigns if there is no leader afterwards', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  const startedMs: number[] = [];
  const group = { ...follower, term: 1, campaign: () => void startedMs.push(clock.monotonicMs()) };
  const startMs = clock.monotonicMs();
  scheduler.scheduleCampaign(group, 1);
  clock.advance(20);
  group.term = 2;
  for (let moment = 0; moment < 30; moment++) clock.advance(10);
  scheduler.close();
  assert.equal(startedMs.length, 1);
  assert.ok(startedMs[0]! - startMs >= 200, `after ${startedMs[0]! - startMs} ms`);
});

test('a candidate campaigns again soon after a split vote, but not while votes are on their way', () => {
  const campaigns = (isRefusedCandidate: boolean): number => {
    const clock = new ManualClock();
    const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
    let started = 0;
    const campaign = (): void => {
      started++;
      Object.assign(group, { role: 'candidate', isRefusedCandidate, term: group.term + 1 });
    };
    const group: ScheduledGroup = { ...follower, term: 1, campaign };
    scheduler.scheduleCampaign(group, 0);
    for (let moment = 0; moment < 30; moment++) clock.advance(10);
    scheduler.close();
    return started;
  };
  assert.equal(campaigns(true), 2);
  assert.equal(campaigns(false), 1);
});

test('with hundreds of campaigns, the second replica waits while the first one wins, and campaigns when that ends', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  const started = new Set<number>();
  let postponed = 0;
  const groups = Array.from({ length: 300 }, (_, id) => ({
    ...follower,
    leaderId: -1,
    term: 1,
    campaign: () => void started.add(id),
    postponeElection: () => void postponed++,
  }));
  for (const group of groups) scheduler.scheduleCampaign(group, 1, true);
  for (const group of groups.slice(0, 100)) {
    group.leaderId = 2;
    clock.advance(10);
  }
  assert.equal(started.size, 0);
  assert.ok(postponed >= 4 * 200, 'election timeouts do not start them either');
  for (let moment = 0; moment < 30; moment++) clock.advance(10);
  scheduler.close();
  assert.equal(started.size, 200);
});

test('campaigns that have no result yet hold back further ones', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  const started = new Set<{ leaderId: number }>();
  for (let id = 0; id < 1_000; id++) {
    const group = { ...follower, leaderId: -1, term: 1, campaign: () => void started.add(group) };
    scheduler.scheduleCampaign(group, 0);
  }
  for (let moment = 0; moment < 15; moment++) clock.advance(10);
  assert.equal(started.size, 256);
  for (const group of [...started].slice(0, 20)) group.leaderId = 1;
  clock.advance(10);
  assert.equal(started.size, 276);
  scheduler.close();
});

test('a suspended process reads its sockets before the next tick, and the missed time does not count', () => {
  const clock = new ManualClock();
  const happened: string[] = [];
  const group: ScheduledGroup = { ...follower, term: 1, campaign: () => {}, tick: () => void happened.push('tick') };
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  scheduler.setQuiesced(group, false);
  clock.advance(300);
  assert.deepEqual(happened.splice(0), ['tick', 'tick', 'tick']);
  clock.nowMs += 1_000;
  // The sockets are read after the late timer has fired, in the same turn of the event loop.
  clock.setTimer(0, () => void happened.push('read'));
  clock.advance(0);
  assert.deepEqual(happened.splice(0), ['read', 'tick']);
  clock.advance(99);
  assert.deepEqual(happened, []);
  clock.advance(1);
  assert.deepEqual(happened, ['tick']);
  scheduler.close();
});

test('ticks are further apart while thousands of groups are active, up to a limit', () => {
  const ticksIn = (groups: number, ms: number): number => {
    const clock = new ManualClock();
    const pace = new HeartbeatPace({
      nodeId: 1,
      clock,
      transport: undefined,
      limits: DEFAULT_LIMITS,
      electionTimeoutMs: 600,
    });
    const scheduler = new NodeScheduler({
      limits: DEFAULT_LIMITS,
      clock,
      random,
      tickMs: 100,
      pace,
      defer: queueMicrotask,
    });
    let ticks = 0;
    const tick = (): void => void ticks++;
    for (let id = 0; id < groups; id++)
      scheduler.setQuiesced(
        {
          ...follower,
          term: 1,
          campaign: () => {},
          tick,
          get paceMs() {
            return pace.ofFollower(2);
          },
        },
        false,
      );
    for (let passedMs = 0; passedMs < ms; passedMs += 10) clock.advance(10);
    scheduler.close();
    return ticks / groups;
  };
  assert.deepEqual(
    [10, 1_000, 2_000, 9_000].map((groups) => ticksIn(groups, 1_350)),
    [13, 13, 7, 5],
  );
});

test('groups that are pumped for too long continue in the next turn, in order', () => {
  const clock = new ManualClock();
  const turns: (() => void)[] = [];
  const scheduler = new NodeScheduler({
    limits: DEFAULT_LIMITS,
    clock,
    random,
    tickMs: 100,
    defer: (turn) => void turns.push(turn),
  });
  const pumped: number[] = [];
  for (let id = 0; id < 10; id++) {
    const pump = (): void => {
      pumped.push(id);
      clock.advance(1);
    };
    scheduler.schedule({ ...follower, term: 1, campaign: () => {}, pump });
  }
  const counts: number[] = [];
  for (let turn = turns.shift(); turn !== undefined; turn = turns.shift()) {
    turn();
    counts.push(pumped.length);
  }
  assert.deepEqual(counts, [3, 6, 9, 10]);
  assert.deepEqual(pumped, [...pumped.keys()]);
});

test('while hundreds of groups wait for their campaigns, each is looked at a few times a second', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  let looks = 0;
  let led = 0;
  for (let id = 0; id < 1_000; id++) {
    const leaderId = {
      get: () => {
        looks++;
        return id < led ? 2 : -1;
      },
    };
    const group = Object.defineProperties({ ...follower, term: 1, campaign: assert.fail }, { leaderId });
    scheduler.scheduleCampaign(group, 1, true);
  }
  for (; led < 1_000; led += 10) {
    clock.advance(10);
    assert.equal(scheduler.isFailingOver, true);
  }
  for (let moment = 0; moment < 11; moment++) clock.advance(10);
  assert.equal(scheduler.isFailingOver, false);
  assert.ok(looks < 10 * 1_000, `${looks} looks`);
});

test('a failover is over when no group gets a leader any more', () => {
  const clock = new ManualClock();
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer: queueMicrotask });
  for (let id = 0; id < 1_000; id++) scheduler.scheduleCampaign({ ...follower, term: 1, campaign: () => {} }, 0);
  assert.equal(scheduler.isFailingOver, true);
  for (let moment = 0; moment < 25; moment++) clock.advance(10);
  assert.equal(scheduler.isFailingOver, false);
  scheduler.close();
});

/** A scheduler with active groups, on a clock that the test moves without running timers. */
function overloaded(count: number) {
  const node = { nowMs: 0, ticks: 0, pumps: 0, dueMs: 0, timer: () => {}, deferred: [] as (() => void)[] };
  const setTimer = (delayMs: number, timer: () => void) => {
    Object.assign(node, { dueMs: node.nowMs + delayMs, timer });
    return { cancel() {} };
  };
  const clock = { wallMs: () => node.nowMs, monotonicMs: () => node.nowMs, setTimer };
  const defer = (callback: () => void): void => void node.deferred.push(callback);
  const scheduler = new NodeScheduler({ limits: DEFAULT_LIMITS, clock, random, tickMs: 100, defer });
  const newGroup = (): ScheduledGroup => ({
    ...follower,
    term: 1,
    campaign() {},
    tick: () => void node.ticks++,
    pump() {
      this.isScheduled = false;
      node.pumps++;
      node.nowMs++;
    },
  });
  const groups = Array.from({ length: count }, newGroup);
  for (const group of groups) scheduler.setQuiesced(group, false);
  return { node, scheduler, groups };
}

test('groups that wait to be pumped do not tick, and get as much time as they have waited', () => {
  const { node, scheduler, groups } = overloaded(500);
  for (const group of groups) scheduler.schedule(group);
  node.deferred.shift()!();
  node.nowMs += 97;
  node.timer();
  assert.deepEqual([node.pumps, node.ticks], [3, 3]);
  node.deferred.shift()!();
  assert.equal(node.pumps, 3 + 97);
});
