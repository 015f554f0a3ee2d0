import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { silentLogger } from '../../src/base/index.ts';
import { describeLogDirsHandler } from '../../src/broker/handlers/describe-log-dirs.ts';
import { NodeRemoval, type NodeRemovalOptions } from '../../src/cluster/controller/node-removal.ts';
import { describeLogDirsApi } from '../../src/protocol/generated/describe-log-dirs.ts';
import type { Partition } from '../../src/replication/index.ts';
import { AdminServices } from '../broker/support/admin-services.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { overridden } from '../log/overridden.ts';
import { WorkPerTurn } from '../support/work-per-turn.ts';
import { openMetadata, TestCluster } from './support.ts';

const { parse, stringify } = JSON;
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

async function assertConstant(size: number, workAt: (size: number) => Promise<number>): Promise<void> {
  const [small, large] = [await workAt(size), await workAt(10 * size)];
  assert.ok(small > 0 && large <= 1.1 * small, `the work is ${small} at size ${size}, and ${large} at ten times that`);
}

for (const areOpen of [true, false]) {
  test(`a move looks at no other partition of a topic whose replicas are ${areOpen ? 'open' : 'closed'}`, (t) =>
    assertConstant(10, async (partitions) => {
      const cluster = await TestCluster.start({}, undefined, undefined, new ManualClock());
      if (!areOpen) cluster.opener.failing = 't';
      const id = await cluster.topic('t', partitions);
      const moves = [7, 5, 3].map((partition) => ({ id, partition, replicas: [2] }));
      await cluster.metadata.propose(moves.map((move) => ({ kind: 'partition-reassigned', ...move })));
      await turn();
      const reads = t.mock.method(cluster.metadata.state, 'assignment');
      await cluster.metadata.propose(moves.map((move) => ({ kind: 'reassignment-completed', ...move })));
      await turn();
      cluster.stop();
      if (areOpen) assert.deepEqual(cluster.opener.retired.sort(), ['t-3', 't-5', 't-7']);
      return reads.mock.callCount();
    }));
}

test('an election renews only its own partition in the view of a topic', () =>
  assertConstant(10, async (partitions) => {
    const cluster = await TestCluster.start();
    const id = await cluster.topic('t', partitions);
    const before = cluster.metadata.topic('t')!.partitions;
    cluster.metadata.observeLeaders(id, [{ partition: 3, leaderId: 2, leaderEpoch: 9, isr: [2] }]);
    const after = cluster.metadata.topics()[0]!.partitions;
    assert.deepEqual([before[3]!.leaderId, after[3]!.leaderId], [1, 2]);
    return after.filter((image, at) => image !== before[at]).length;
  }));

test('the metadata that a start replays does not grow with the number of past failovers', () =>
  assertConstant(20, async (failovers) => {
    const cluster = await TestCluster.start({ 'metadata.snapshot.min.events': '100' });
    const id = await cluster.topic('t', 100);
    let longest = 0;
    for (const epoch of range(failovers)) {
      const partitions = range(100).map((partition) => [partition, 1, epoch, [1]] as const);
      await cluster.metadata.propose([{ kind: 'leaders-changed', topics: [{ id, partitions }] }]);
      await turn();
      longest = Math.max(longest, cluster.log.logEndOffset - cluster.log.logStartOffset);
    }
    return longest;
  }));

/** Begins a snapshot of this many groups' settings. */
async function beginSnapshot(groups: number, work: WorkPerTurn, countWork: () => void): Promise<TestCluster> {
  const cluster = await TestCluster.start({}, undefined, undefined, work.clock);
  const change = { kind: 'configs-changed', resourceType: 32, changes: { a: 'b' } } as const;
  await cluster.metadata.propose(range(groups).map((at) => ({ ...change, resourceName: `${at}` })));
  countWork();
  (cluster.log as Partition).onUnrepaired!(1);
  return cluster;
}

function countCalls(t: TestContext, method: 'parse' | 'stringify', work: WorkPerTurn): void {
  const original = { parse, stringify }[method];
  const counted = (value: string): unknown => {
    work.count();
    return original(value);
  };
  Object.assign(JSON, { [method]: counted });
  t.after(() => Object.assign(JSON, { parse, stringify }));
}

for (const method of ['stringify', 'parse'] as const) {
  test(`a snapshot of the metadata is ${method === 'parse' ? 'decoded' : 'encoded'} in steps`, (t) =>
    assertConstant(600, async (groups) => {
      const work = new WorkPerTurn();
      const cluster = await beginSnapshot(groups, work, () => countCalls(t, method, work));
      while (cluster.log.logStartOffset === 0) await turn();
      await turn();
      const restarted = await openMetadata(cluster.log, undefined, undefined, work.clock);
      assert.equal(restarted.configuredResources(32).length, groups);
      return work.most;
    }));
}

test('a snapshot is dropped if another controller has written between its steps', async (t) => {
  const work = new WorkPerTurn();
  const { log } = await beginSnapshot(2_000, work, () => countCalls(t, 'stringify', work));
  await turn();
  const other = await openMetadata(log, undefined, undefined, new ManualClock());
  await other.propose([{ kind: 'producer-ids-allocated', next: 77 }]);
  for (const _turn of range(30)) await turn();
  assert.equal((await openMetadata(log)).state.nextProducerId, 77);
});

test('the removal of a node examines only the partitions that it moves next', () =>
  assertConstant(60, async (partitions) => {
    const { metadata, log } = await TestCluster.start();
    await metadata.propose([
      { kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null },
      {
        kind: 'topic-created',
        id: 't',
        name: 't',
        internal: false,
        configs: {},
        replicas: range(partitions).map(() => [1, 2]),
      },
      { kind: 'broker-draining', nodeId: 2, draining: true },
    ]);
    const clock = new ManualClock();
    const work = new WorkPerTurn();
    const conditionOf = (): string => {
      work.count();
      return 'intact';
    };
    const surveyor = { survey: async () => ({ partitions: [], disks: new Map(), ownerOf: Number, conditionOf }) };
    const topics = { reassign: async () => [] };
    const options = {
      metadata,
      partition: log,
      topics,
      surveyor,
      isAtReserve: () => false,
      clock,
      logger: silentLogger,
    };
    new NodeRemoval(options as unknown as NodeRemovalOptions).begin();
    clock.advance(0);
    await turn();
    return work.total;
  }));

test('DescribeLogDirs collects the sizes in steps', () =>
  assertConstant(10, async (partitions) => {
    const admin = await AdminServices.start();
    await admin.cluster.topic('t', partitions);
    const work = new WorkPerTurn();
    const topic = (name: string) => {
      work.count();
      return admin.services.metadata.topic(name);
    };
    const services = { ...admin.services, clock: work.clock, metadata: overridden(admin.services.metadata, { topic }) };
    const { results } = await admin.ask(describeLogDirsApi, () => describeLogDirsHandler(services), 4, {
      topics: null,
    });
    assert.equal(results[0]!.topics[0]!.partitions.length, partitions);
    return work.most;
  }));
