import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfChangeOp, type MembershipConfig } from '../../src/raft/index.ts';
import { isReached, type MembershipTarget, nextMembershipStep } from '../../src/replication/members/membership-plan.ts';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

const plain: MembershipConfig = {
  voters: [1, 2, 3],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};
const target = (voters: number[], learners: number[] = []): MembershipTarget => ({
  replicationFactor: voters.length,
  voters,
  learners,
});
const always = (): boolean => true;

test('a new member starts as a learner, and replaces the old voter when it has caught up', () => {
  const first = nextMembershipStep(plain, target([1, 2, 4]), 1, () => false);
  assert.deepEqual(first?.kind === 'change' && first.change.changes, [{ op: ConfChangeOp.AddLearner, id: 4 }]);
  const learning = { ...plain, learners: [4] };
  assert.equal(
    nextMembershipStep(learning, target([1, 2, 4]), 1, () => false),
    undefined,
  );
  const second = nextMembershipStep(learning, target([1, 2, 4]), 1, always);
  assert.deepEqual(second?.kind === 'change' && second.change.changes, [
    { op: ConfChangeOp.AddVoter, id: 4 },
    { op: ConfChangeOp.Remove, id: 3 },
  ]);
});

test('a leader with outdated metadata changes nothing, and one with a newer epoch commits it', () => {
  const membership = { ...plain, voters: [1, 2, 4], epoch: 2, replicaIds: { 4: 2 } };
  assert.equal(nextMembershipStep(membership, { ...target([1, 2, 3]), epoch: 1 }, 1, always), undefined);
  const same = { ...target([1, 2, 4]), replicaIds: { 4: 2 } };
  assert.equal(nextMembershipStep(membership, { ...same, epoch: 2 }, 1, always), undefined);
  const step = nextMembershipStep(membership, { ...same, epoch: 3 }, 4, always);
  assert.ok(step?.kind === 'change');
  assert.deepEqual([step.change.epoch, step.change.changes], [3, [{ op: ConfChangeOp.AddVoter, id: 4, replicaId: 2 }]]);
});

test('a member leaves before its successor on the same node is added', () => {
  const wanted = { ...target([1, 2, 3]), epoch: 5, replicaIds: { 3: 5 } };
  const changes = (membership: MembershipConfig) => {
    const step = nextMembershipStep(membership, wanted, 1, always);
    return step?.kind === 'change' && step.change.changes;
  };
  assert.deepEqual(changes(plain), [{ op: ConfChangeOp.Remove, id: 3 }]);
  assert.deepEqual(changes({ ...plain, voters: [1, 2] }), [{ op: ConfChangeOp.AddLearner, id: 3, replicaId: 5 }]);
});

test('a voter stays while the others could not commit without it', () => {
  assert.equal(
    nextMembershipStep(plain, target([1, 2]), 1, (id) => id !== 2),
    undefined,
  );
});

test('a leader that should be removed stays until another replica leads', () => {
  const step = nextMembershipStep({ ...plain, voters: [1, 2, 3, 4] }, target([2, 3, 4]), 1, always);
  assert.deepEqual(step, { kind: 'transfer-leadership' });
  const after = nextMembershipStep({ ...plain, voters: [1, 2, 3, 4] }, target([2, 3, 4]), 2, always);
  assert.deepEqual(after?.kind === 'change' && after.change.changes, [{ op: ConfChangeOp.Remove, id: 1 }]);
});

test('a leader that should be removed goes on leading while the others could not commit without it', () => {
  assert.equal(
    nextMembershipStep(plain, target([1, 2]), 3, (id) => id !== 2),
    undefined,
  );
});

test('two event loops of a node do not vote together, unless one is the only replica', () => {
  const twins = [[3, 4]];
  const learning = { ...plain, learners: [4] };
  const stepOf = (membership: MembershipConfig, wanted: MembershipTarget, leader: number) => {
    const step = nextMembershipStep(membership, { ...wanted, twins }, leader, always);
    return step?.kind === 'change'
      ? step.change.changes.map(({ op, id }) => (op === ConfChangeOp.Remove ? -id : id))
      : step?.kind;
  };
  assert.equal(stepOf(learning, target([4, 1, 2]), 3), 'transfer-leadership');
  const isCaughtUp = (id: number): boolean => id !== 4;
  assert.equal(nextMembershipStep(learning, { ...target([4, 1, 2]), twins }, 3, isCaughtUp), undefined);
  assert.deepEqual(stepOf(learning, target([4, 1, 2]), 1), [4, -3]);
  assert.deepEqual(stepOf({ ...plain, learners: [4, 5] }, target([4, 5]), 3), [5, -1, -2]);
  assert.deepEqual(stepOf(learning, { ...target([1, 4]), standIns: [3] }, 1), [4, -2, -3]);
  assert.deepEqual(stepOf({ ...learning, voters: [3] }, target([4]), 3), [4]);
});

test('no change starts in a joint configuration, and wanted learners stay', () => {
  assert.equal(nextMembershipStep({ ...plain, votersOutgoing: [1, 2] }, target([1]), 1, always), undefined);
  assert.equal(nextMembershipStep({ ...plain, learners: [4] }, target([1, 2, 3], [4]), 1, always), undefined);
  const dropped = nextMembershipStep({ ...plain, learners: [4, 5] }, target([1, 2, 3], [4]), 1, always);
  assert.deepEqual(dropped?.kind === 'change' && dropped.change.changes, [{ op: ConfChangeOp.Remove, id: 5 }]);
});

test('a target that exchanges one learner for another is not reached', () => {
  assert.equal(isReached({ ...plain, learners: [4] }, target([1, 2, 3], [4])), true);
  assert.equal(isReached({ ...plain, learners: [4] }, target([1, 2, 3], [5])), false);
});

test('all replicas can be moved to other nodes under load without losing a record', async () => {
  const cluster = new TestCluster(5, { nodes: [1, 2, 3, 4, 5], replicas: [1, 2] });
  await cluster.until(() => cluster.leader() === 1);
  for (let at = 0; at < 30; at++) assert.equal((await cluster.append([`${at}`])).errorCode, NONE);
  cluster.setTarget([4, 5, 3]);
  for (const node of [3, 4, 5]) cluster.join(node);
  let appended = 30;
  const isDone = (): boolean => {
    const leader = cluster.leader();
    const voters = leader === undefined ? [] : cluster.partition(leader)!.status.membership.voters;
    return `${voters}` === '3,4,5' && cluster.partition(leader!)!.status.membership.votersOutgoing.length === 0;
  };
  for (let tries = 0; tries < 400 && !isDone(); tries++) {
    if (cluster.leader() !== undefined && (await cluster.append([`${appended}`])).errorCode === NONE) appended++;
    await cluster.runFor(20);
  }
  assert.ok(isDone(), 'the members are the wanted ones');
  await cluster.until(() => [3, 4, 5].includes(cluster.leader() ?? 0));
  const expected = Array.from({ length: appended }, (_, at) => `${at}`);
  await cluster.until(
    () => [3, 4, 5].every((node) => cluster.partition(node)!.status.highWatermark === appended),
    5_000,
  );
  for (const node of [3, 4, 5]) assert.deepEqual(await cluster.values(node), expected);
});

test('a partition with one replica gets three without an interruption', async () => {
  const cluster = new TestCluster(6, { nodes: [1, 2, 3], replicas: [1] });
  await cluster.until(() => cluster.leader() === 1 && cluster.nodes.size === 3);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  cluster.setTarget([1, 2, 3]);
  cluster.join(2);
  cluster.join(3);
  await cluster.until(() => cluster.partition(1)!.status.isr.length === 3, 10_000, 'three in sync');
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
  cluster.kill(1);
  await cluster.until(() => cluster.leader() !== undefined);
  assert.deepEqual(await cluster.values(cluster.leader()!), ['a', 'b']);
});

test('the remaining members can replace a dead one', async () => {
  const cluster = new TestCluster(7, { nodes: [1, 2, 3, 4], replicas: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  cluster.kill(3);
  cluster.setTarget([1, 2, 4]);
  cluster.join(4);
  await cluster.until(() => `${cluster.partition(1)!.status.membership.voters}` === '1,2,4', 10_000, 'the change');
  await cluster.until(() => cluster.partition(4)!.status.highWatermark === 1);
  assert.deepEqual(await cluster.values(4), ['a']);
});

test('a replica that returns with an empty log gets all entries, even if an answer of the earlier replica is delayed', async () => {
  const cluster = new TestCluster(9, { nodes: [1, 2, 3] });
  await cluster.until(() => cluster.leader() === 1);
  const leader = cluster.partition(1)!;
  const open = cluster.world.network.shut(3, 1);
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  cluster.setTarget([1, 2]);
  await cluster.until(() => `${leader.status.membership.voters}` === '1,2', 5_000, 'the replica to be removed');
  let isDeleted = false;
  cluster.world.machine(3).run(() => {
    void cluster.nodes
      .get(3)!
      .replicas.delete(ORDERS)
      .then(() => {
        isDeleted = true;
      });
  });
  await cluster.until(() => isDeleted, 1_000, 'its log to be deleted');
  cluster.setTarget([1, 2, 3]);
  cluster.join(3);
  await cluster.until(() => leader.status.membership.learners.includes(3), 1_000, 'it to be a member again');
  open();
  await cluster.until(() => `${leader.status.membership.voters}` === '1,2,3', 5_000, 'it to vote');
  await cluster.until(() => cluster.partition(3)!.status.highWatermark === 1, 1_000, 'it to have the record');
  assert.deepEqual(await cluster.values(3), ['a']);
});

test('a new replica gets a snapshot if the log no longer has its first entries', async () => {
  const settings = { segmentBytesMax: 20_000, indexIntervalBytes: 512, fileDeleteDelayMs: 0 };
  const cluster = new TestCluster(8, { nodes: [1, 2, 3, 4], replicas: [1, 2, 3], settings, tailBytesMax: 1 << 16 });
  await cluster.until(() => cluster.leader() === 1);
  const values = Array.from({ length: 120 }, (_, at) => `${at}-${'y'.repeat(1_000)}`);
  for (const value of values) assert.equal((await cluster.append([value])).errorCode, NONE);
  let deleted = false;
  void cluster
    .partition(1)!
    .deleteRecordsBefore(60)
    .then(() => {
      deleted = true;
    });
  await cluster.until(() => deleted, 10_000, 'the records to be deleted');
  const startsAt = (node: number): number => cluster.partition(node)!.status.logStartOffset;
  await cluster.until(() => [1, 2, 3].every((node) => startsAt(node) === 60), 5_000, 'all replicas to delete them');
  for (const node of [1, 2, 3]) void cluster.nodes.get(node)!.logs.runPeriodicTasks();
  await cluster.until(() => cluster.log(1).firstIndex > 10, 10_000, 'segments to go');
  cluster.setTarget([1, 2, 4]);
  cluster.join(4);
  await cluster.until(() => `${cluster.partition(1)!.status.membership.voters}` === '1,2,4', 20_000, 'the change');
  await cluster.until(() => cluster.partition(4)!.status.highWatermark === 120, 5_000);
  assert.ok(cluster.log(4).firstIndex > 10, 'it came as a snapshot');
  assert.equal(cluster.partition(4)!.status.logStartOffset, 60);
  assert.deepEqual(await cluster.values(4), values.slice(60));
  assert.equal((await cluster.append(['more'])).errorCode, NONE);
  await cluster.until(() => cluster.partition(4, ORDERS)!.status.highWatermark === 121, 1_000);
});
