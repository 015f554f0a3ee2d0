import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupMember, GroupState } from '../../src/client/index.ts';
import { findingsOf } from '../../src/diagnosis/findings.ts';
import type { GroupPartition, Situation } from '../../src/diagnosis/situation.ts';

const NOW_MS = 1_800_000_000_000;
const NO_RATES = { readPerSecond: null, writtenPerSecond: null, lagPerSecond: null };

function partition(index: number, values: Partial<GroupPartition> = {}): GroupPartition {
  return {
    topic: 'orders',
    partition: index,
    committed: 90,
    logStartOffset: 0,
    endOffset: 100,
    lag: 10,
    member: 'a',
    stableOffset: null,
    committedMs: NOW_MS - 1_000,
    stillMs: null,
    ...values,
  };
}

function member(id: string, partitions: readonly number[]): GroupMember {
  const assigned = partitions.map((each) => ({ topic: 'orders', partition: each }));
  return { member: id, instance: null, client: id, host: '/10.0.0.1', rack: null, assigned, subscribed: ['orders'] };
}

const group = (members: readonly GroupMember[], state = 'STABLE'): GroupState => {
  return { state, type: 'consumer', protocol: 'uniform', protocolType: 'consumer', members };
};

function textsOf(state: GroupState, partitions: readonly GroupPartition[], rates = NO_RATES): string[] {
  return findingsOf({ nowMs: NOW_MS, group: state, partitions, rates }).map(({ tone, text }) => `${tone}: ${text}`);
}

/** By default, member `a` owns all partitions. */
function find(partitions: readonly GroupPartition[], more: Partial<Situation> = {}) {
  const indexes = partitions.map((each) => each.partition);
  return findingsOf({ nowMs: NOW_MS, group: group([member('a', indexes)]), partitions, rates: NO_RATES, ...more });
}

const kindsOf = (...parameters: Parameters<typeof find>): string[] => find(...parameters).map(({ kind }) => kind);
const ratesOf = (readPerSecond: number, writtenPerSecond: number) => {
  return { readPerSecond, writtenPerSecond, lagPerSecond: writtenPerSecond - readPerSecond };
};
const joined = (host: string, ...secondsAgo: number[]) =>
  secondsAgo.map((seconds) => ({ host, timeMs: NOW_MS - seconds * 1_000 }));
const OLD = { committedMs: NOW_MS - 240_000 };
const EMPTY = group([], 'EMPTY');

test('nothing is said about a group that reads everything', () => {
  assert.deepEqual(textsOf(group([member('a', [0, 1])]), [partition(0), partition(1, { lag: 0 })]), []);
});

test('a member that has records to read and does not commit is named', () => {
  const silent = partition(0, { committedMs: NOW_MS - 240_000, lag: 1_200 });
  assert.deepEqual(textsOf(group([member('a', [0])]), [silent]), [
    'bad: a on 10.0.0.1 has not committed for 4 min, while 1,200 records wait in orders-0',
  ]);
  const finished = { ...silent, lag: 0 };
  assert.deepEqual(textsOf(group([member('a', [0])]), [finished]), [], 'without records there is nothing to commit');
});

test('where the coordinator does not tell, it counts how long an offset was seen not to move', () => {
  const still = partition(0, { committedMs: null, stillMs: NOW_MS - 120_000 });
  assert.match(textsOf(group([member('a', [0])]), [still])[0]!, /has not committed for 2 min/);
  assert.deepEqual(textsOf(group([], 'EMPTY'), [{ ...still, member: null }]), [
    'bad: No consumer is running, and 10 records wait',
  ]);
  assert.deepEqual(textsOf(group([], 'EMPTY'), [partition(0, { member: null })]), [
    'bad: No consumer is running, and 10 records wait; the last commit was 1 s ago',
  ]);
});

test('a share group that finishes nothing is told as a whole', () => {
  const share = { ...group([member('a', [0, 1])]), type: 'share' };
  const waiting = partition(0, { member: null, committedMs: null, stillMs: NOW_MS - 180_000 });
  assert.deepEqual(textsOf(share, [waiting]), ['bad: No record has been finished for 3 min, while 10 records wait']);
  const moving = partition(1, { member: null, stillMs: NOW_MS - 5_000 });
  assert.deepEqual(textsOf(share, [waiting, moving]), []);
});

test('a share group whose records all wait for their retry is not stuck', () => {
  const share = { ...group([member('a', [0])]), type: 'share' };
  const partitions = [partition(0, { member: null, committedMs: null, stillMs: NOW_MS - 180_000 })];
  const tones = (delayedRecords: number) =>
    findingsOf({ nowMs: NOW_MS, group: share, partitions, rates: NO_RATES, delayedRecords }).map(({ tone }) => tone);
  assert.deepEqual([tones(10), tones(9)], [[], ['bad']]);
});

test('an open transaction is to blame, and not the consumer that waits for it', () => {
  const held = partition(0, { stableOffset: 90, committedMs: NOW_MS - 600_000 });
  const wrote = (msAgo: number) => ({ transactionWrites: new Map([['orders:0', NOW_MS - msAgo]]) });
  assert.equal(
    find([held], wrote(15_000))[0]!.text,
    'An open transaction holds back orders-0: 10 records wait behind it',
  );
  assert.deepEqual(kindsOf([{ ...held, stillMs: NOW_MS - 90_000 }], wrote(100)), ['open-transaction']);
  assert.deepEqual(kindsOf([held], wrote(100)), [], 'the transaction has only just begun');
  const further = { ...held, committed: 50, lag: 50, committedMs: NOW_MS };
  assert.deepEqual(kindsOf([further], wrote(15_000)), [], 'it has not reached the transaction yet');
  const beyond = { ...held, committed: 95, lag: 5, committedMs: NOW_MS };
  assert.deepEqual(kindsOf([beyond], wrote(15_000)), [], 'it reads uncommitted records');
});

test('a partition without a commit raises no alarm, and a warning only if records have arrived for the consumer', () => {
  const unknown = partition(0, { committed: null, committedMs: null, lag: null, stillMs: NOW_MS - 600_000 });
  assert.deepEqual(find([unknown]), []);
  const neverCommitted = new Set(['orders:0']);
  const [finding] = find([unknown], { neverCommitted });
  assert.deepEqual([finding!.kind, finding!.isUrgent], ['never-committed', undefined]);
  assert.deepEqual(kindsOf([unknown, partition(1, { lag: 50 })], { neverCommitted, rates: ratesOf(1, 1) }), []);
});

test('a consumer is not stuck while it has only just started, or its records have only just arrived', () => {
  const silent = [partition(0, OLD)];
  assert.deepEqual(kindsOf(silent, { joins: joined('10.0.0.1', 5) }), []);
  assert.deepEqual(kindsOf(silent, { joins: joined('10.0.0.2', 5) }), ['stuck']);
  const waiting = (sinceMs: number | null) => ({ waitingSince: new Map([['orders:0', sinceMs]]) });
  assert.deepEqual([...find(silent, waiting(NOW_MS - 3_000)), ...find(silent, waiting(null))], []);
  assert.equal(find(silent, waiting(NOW_MS - 120_000))[0]!.summary, 'stuck in orders-0 for 2 min');
});

test('a paused partition is named, without claiming that its consumer commits nothing', () => {
  const texts = (paused: Partial<GroupPartition>) =>
    find([partition(0, { lag: 0 }), partition(2, paused)], { rates: ratesOf(5, 6) }).map(({ text }) => text);
  assert.deepEqual(texts(OLD), ['a on 10.0.0.1 has not committed in orders-2 for 4 min; the lag there is 10 records']);
  assert.deepEqual(texts({ stillMs: NOW_MS - 240_000 }), [
    'a on 10.0.0.1 has not advanced in orders-2 for 4 min; the lag there is 10 records',
  ]);
});

test('a consumer that works through one partition at a time is slow or catching up, not stuck', () => {
  const partitions = [partition(0, { lag: 400 }), partition(1, { ...OLD, lag: 600 })];
  assert.deepEqual(kindsOf(partitions, { rates: ratesOf(1, 2) }), ['slow', 'backlog']);
  assert.deepEqual(kindsOf(partitions, { rates: ratesOf(1, 0) }), ['backlog']);
});

test('a crash loop has the same finding in each of its phases, and only it points at a record', () => {
  const partitions = [partition(0, { lag: 0 }), partition(1, OLD)];
  const joins = joined('10.0.0.1', 70, 40, 10);
  for (const state of [EMPTY, group([member('a', [])], 'PREPARING_REBALANCE'), group([member('a', [0, 1])])])
    assert.deepEqual(
      find(partitions, { group: state, joins }).map(({ text, partition }) => [text, partition?.partition]),
      [['Consumers have restarted 2 times without getting past offset 90 of orders-1', 1]],
    );
  assert.equal(find([partition(0, OLD), partition(1, OLD)], { joins })[0]!.partition, undefined);
  assert.deepEqual(kindsOf(partitions, { group: EMPTY, joins: joined('10.0.0.1', 300, 280, 260) }), ['stopped']);
  for (const state of [EMPTY, group([member('a', [0, 1])])])
    for (const { advice } of find(partitions, { group: state })) assert.doesNotMatch(advice!, /skip/i);
});

test('members that come and go are reported, and a rolling restart is not', () => {
  const joins = joined('10.0.0.1', 100, 70, 40, 10);
  assert.deepEqual(kindsOf([partition(0)], { joins }), ['rejoining']);
  const four = group([0, 1, 2, 3].map((index) => member(`m${index}`, [index])));
  assert.deepEqual(kindsOf([partition(0)], { group: four, joins }), []);
  assert.deepEqual(kindsOf([partition(0)], { joins: joins.map((each, at) => ({ ...each, host: `pod-${at}` })) }), []);
});

test('a rebalance leaves no partition without a consumer, and is urgent only if it lasts', () => {
  const state = group([member('a', [])], 'PREPARING_REBALANCE');
  const summaries = (secondsAgo: number) =>
    find([partition(0, { ...OLD, member: null })], { group: state, joins: joined('h', secondsAgo) }).map(
      ({ summary, isUrgent }) => [summary, isUrgent],
    );
  assert.deepEqual(summaries(2), [['is rebalancing', false]]);
  assert.deepEqual(summaries(90), [['does not stop rebalancing', true]]);
});

test('a group without members is urgent if they left lately, and no problem if its offsets advance', () => {
  const summary = (more: Partial<Situation>) => {
    const [first] = find([partition(0, { ...OLD, member: null })], { group: EMPTY, ...more });
    return [first!.summary, first!.isUrgent];
  };
  assert.deepEqual(summary({}), ['no consumer runs', false]);
  assert.deepEqual(summary({ emptySinceMs: NOW_MS - 180_000 }), ['consumers left 3 min ago', true]);
  assert.deepEqual(summary({ joins: joined('h', 9_000) }), ['consumers left 4 min ago', true]);
  assert.deepEqual(kindsOf([partition(0)], { group: EMPTY, rates: ratesOf(5, 5) }), ['self-assigned']);
  assert.deepEqual(find([partition(0, { lag: 0 })], { group: EMPTY, emptySinceMs: NOW_MS }), []);
});

test('partitions without a consumer, a leader or their records are named, the worst first', () => {
  const partitions = [
    partition(0, { committed: 20, logStartOffset: 60 }),
    partition(1, { member: null }),
    partition(2, { endOffset: null, lag: null }),
    partition(3, { committed: 200, lag: 0 }),
  ];
  assert.deepEqual(textsOf(group([member('a', [0, 2, 3])]), partitions), [
    'bad: orders-1 has no consumer',
    'bad: orders-2 cannot be read: no leader, or the topic is gone',
    'warn: 40 records of orders-0 were deleted before the group had read them',
    'warn: The committed offset of orders-3 lies beyond the end: the topic was created again, or the partition has lost records',
  ]);
});

test('a member that has subscribed with a pattern is known by its partitions', () => {
  const byPattern = { ...member('a', [0]), subscribed: [] };
  const other = { ...member('b', []), assigned: [{ topic: 'payments', partition: 0 }], subscribed: ['payments'] };
  assert.deepEqual(textsOf(group([byPattern, other]), [partition(0), partition(1, { member: null })]), [
    'bad: orders-1 has no consumer',
  ]);
});

test('a group that is too slow is told how many consumers could help', () => {
  const [slow] = find([partition(0, { lag: 30_000 }), partition(1, { lag: 30_000 })], { rates: ratesOf(200, 500) });
  assert.equal(slow!.text, 'The group is too slow: 500 records a second arrive, and it reads 200');
  assert.equal(slow!.advice, 'Up to 1 more consumer would have partitions to read.');
});

test('a lag of less than a minute of records is neither too slow nor uneven: it grows between any two commits', () => {
  const kinds = (lag: number, written: number) =>
    kindsOf([partition(0, { lag })], { rates: ratesOf(written / 2, written) });
  assert.deepEqual(kinds(212, 3), ['slow']);
  assert.deepEqual([...kinds(150, 3), ...kinds(50_000, 10_000), ...kinds(20, 0.1)], []);
  const uneven = [partition(0, { lag: 9_000 }), partition(1, { lag: 1_000 })];
  assert.equal(find(uneven, { rates: ratesOf(10, 10) })[0]!.text, 'orders-0 has 90% of the lag');
  assert.deepEqual(find(uneven, { rates: ratesOf(2_000, 2_000) }), []);
});

test('more consumers are not advised while one is stuck, or for rates that look the same', () => {
  const texts = (first: Partial<GroupPartition>, readPerSecond: number, writtenPerSecond: number): string => {
    const rates = { readPerSecond, writtenPerSecond, lagPerSecond: writtenPerSecond - readPerSecond };
    const partitions = [partition(0, { lag: 3_000, ...first }), partition(1, { lag: 3_000, member: 'b' })];
    const state = group([member('a', [0]), member('b', [1])]);
    return findingsOf({ nowMs: NOW_MS, group: state, partitions, rates })
      .map(({ text }) => text)
      .join('; ');
  };
  assert.match(texts({}, 2, 2.4), /2\.4 records a second arrive, and it reads 2\.0$/);
  assert.equal(texts({}, 0.05, 0.054), '');
  assert.match(texts({ committedMs: NOW_MS - 240_000 }, 2, 4), /^a on 10.0.0.1 has not committed [^;]*$/);
  assert.match(texts({ stillMs: NOW_MS - 240_000 }, 2, 4), /^a on 10.0.0.1 has not advanced in orders-0 [^;]*;[^;]*$/);
});

test('members without partitions are no problem, but worth knowing', () => {
  const members = [member('a', [0]), member('b', [])];
  assert.deepEqual(textsOf(group(members), [partition(0)]), [
    'plain: 1 member has nothing to read: there is 1 partition for 2 members',
  ]);
});

test('deleted records do not wait, and are still reported when the group has passed over them', () => {
  const overtaken = partition(0, { committed: 20, logStartOffset: 60, endOffset: 82, lag: 62, member: null });
  const [stopped, lost] = textsOf(group([], 'EMPTY'), [overtaken]);
  assert.match(stopped!, /and 22 records wait/);
  assert.match(lost!, /40 records of orders-0 were deleted/);
  const skipped = [{ topic: 'orders', partition: 0, records: 40, atMs: NOW_MS }];
  assert.deepEqual(kindsOf([partition(0, { lag: 0 })], { skipped }), ['deleted-records']);
});
