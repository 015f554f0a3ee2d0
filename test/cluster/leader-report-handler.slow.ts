import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { LeaderReportHandler } from '../../src/cluster/controller/leader-report-handler.ts';
import type { LeaderReport } from '../../src/cluster/replicas/leader-reports.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { TestCluster } from './support.ts';

const CANCEL = [{ topic: 't', partition: 0, replicas: null }];

describe('a reassignment that is cancelled as it completes', () => {
  let cluster: TestCluster;
  let intake: LeaderReportHandler;
  let id: string;

  /** The partition moves from node 1 to node 2, which leads it already. */
  beforeEach(async () => {
    cluster = await TestCluster.start();
    const { metadata, queue } = cluster;
    intake = new LeaderReportHandler({ metadata, queue, clock: systemClock, logger: silentLogger });
    intake.begin();
    id = await cluster.topic('t');
    await metadata.propose([{ kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null }]);
    await cluster.controller.reassign([{ topic: 't', partition: 0, replicas: [2] }]);
    await leaderSays([1, 2]);
    cluster.log.holdCommits = true;
  });
  afterEach(() => {
    intake.end();
    cluster.stop();
  });

  it('if the completion is written first, the cancellation finds no reassignment, as in Kafka', async () => {
    await leaderSays([2]);
    const cancelling = cluster.controller.reassign(CANCEL);
    commit();
    const [outcome] = await cancelling;
    assert.equal(outcome!.errorCode, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
    assert.deepEqual(assignment().replicas, [2]);
    assert.equal(assignment().target, undefined);
  });

  it('if the cancellation is written first, the completion is not written', async () => {
    const cancelling = cluster.controller.reassign(CANCEL);
    await leaderSays([2]);
    commit();
    const [outcome] = await cancelling;
    assert.equal(outcome!.errorCode, ErrorCode.NONE);
    // When this event is applied, so is everything that was proposed after the cancellation.
    await cluster.metadata.propose([{ kind: 'confirmed' }]);
    assert.deepEqual(assignment().target, [1]);
    assert.deepEqual(assignment().holders, [1, 2], 'what the group has on node 2 is still needed');
  });

  it('members from before the latest target complete nothing', async () => {
    commit();
    const settle = () => cluster.metadata.propose([{ kind: 'confirmed' }]);
    await settle();
    await leaderSays([2], assignment().epoch! - 1);
    await settle();
    assert.deepEqual(assignment().target, [2]);
    await leaderSays([2]);
    await settle();
    assert.equal(assignment().target, undefined);
  });

  function leaderSays(voters: readonly number[], epoch = assignment().epoch!): Promise<void> {
    const report: LeaderReport = [id, 0, 2, [2], voters, [], false, [2], epoch];
    return intake.handle(2, { reports: [report], appliedEnd: cluster.metadata.appliedEnd });
  }

  function commit(): void {
    cluster.log.holdCommits = false;
    cluster.log.commit(cluster.log.logEndOffset);
  }

  function assignment() {
    return cluster.metadata.state.assignment(id, 0)!;
  }
});

it('a later report of a leader replaces an earlier one that is not committed yet', async () => {
  const cluster = await TestCluster.start();
  const { metadata, queue, log } = cluster;
  const intake = new LeaderReportHandler({ metadata, queue, clock: systemClock, logger: silentLogger });
  intake.begin();
  const id = await cluster.topic('t');
  const say = (isr: readonly number[]): Promise<void> => {
    const report: LeaderReport = [id, 0, 2, isr, [1, 2], [], false, [1, 2]];
    return intake.handle(1, { reports: [report], appliedEnd: metadata.appliedEnd });
  };
  await say([1, 2]);
  log.holdCommits = true;
  // After some seconds without an answer, the leader sends its current state.
  const told = [say([1]), say([1, 2])];
  log.holdCommits = false;
  log.commit(log.logEndOffset);
  await Promise.all(told);
  assert.deepEqual(metadata.state.topicById(id)!.partitions[0]!.isr, [1, 2]);
  intake.end();
  cluster.stop();
});

it('a completion that was refused because of too many waiting changes is written later', async () => {
  const cluster = await TestCluster.start();
  const { metadata, queue, log } = cluster;
  const clock = new ManualClock();
  const intake = new LeaderReportHandler({ metadata, queue, clock, logger: silentLogger });
  intake.begin();
  const id = await cluster.topic('t');
  await metadata.propose([{ kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null }]);
  await cluster.controller.reassign([{ topic: 't', partition: 0, replicas: [2] }]);
  await intake.handle(2, { reports: [[id, 0, 2, [2], [1, 2], [], false, [2], 1]], appliedEnd: metadata.appliedEnd });
  log.holdCommits = true;
  // As many proposals as may wait, and one more, which is rejected.
  const others = Array.from({ length: 10_001 }, () => metadata.propose([{ kind: 'confirmed' }]));
  await assert.rejects(others.at(-1)!, { code: ErrorCode.REQUEST_TIMED_OUT });
  await intake.handle(2, { reports: [[id, 0, 2, [2], [2], [], false, [2], 1]], appliedEnd: metadata.appliedEnd });
  log.holdCommits = false;
  log.commit(log.logEndOffset);
  await Promise.allSettled(others);
  assert.deepEqual(metadata.state.assignment(id, 0)!.target, [2]);
  clock.advance(1_000);
  await metadata.propose([{ kind: 'confirmed' }]);
  assert.equal(metadata.state.assignment(id, 0)!.target, undefined);
  intake.end();
  cluster.stop();
});
