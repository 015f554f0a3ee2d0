import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { SCALE_LEVEL } from '../../src/metadata/index.ts';
import { buildBatch, buildTransactionMarker, ErrorCode } from '../../src/protocol/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const members = [1, 2, 3];
const T0 = { topic: 't', partition: 0 };
const PRODUCER = { producerId: 7, producerEpoch: 0 };
const APPEND = { acks: -1, origin: 'client', timeoutMs: 2_000, apiVersion: 9 } as const;

const max = SCALE_LEVEL;
describe(`a partition with one replica, whose node returns as an old copy`, () => {
  const settings = { 'balancer.enable': 'false', 'remote.log.storage.system.enable': 'true' };
  const options = { members, featureLevel: { min: 1, max }, settings };
  let nodes: TestNodes;
  let one: TestNode;

  beforeEach(async () => {
    nodes = new TestNodes();
    one = (await nodes.found(members, options))[0]!;
    await nodes.until(() => one.featureLevel === max, 'the level has risen');
  });
  afterEach(() => nodes.close());

  function untilNamed(): Promise<void> {
    return nodes.until(() => {
      const { leaderId, leaderEpoch } = one.metadata.topic('t')!.partitions[0]!;
      return leaderId === 3 && leaderEpoch === nodes.leader('t')?.status.leaderEpoch;
    }, 'clients are sent to node 3');
  }

  async function returnAs(putBack: () => void): Promise<void> {
    await nodes.sleep(1_100);
    await nodes.nodes.get(3)!.kill();
    putBack();
    await nodes.restart(3, options);
    assert.ok(nodes.said(3, /is an old copy/));
  }

  async function moveTo(nodeId: number): Promise<void> {
    await one.controller.reassign([{ ...T0, replicas: [nodeId] }]);
    await nodes.until(() => [...one.metadata.state.unsettled()].length === 0, 'the move is complete');
    await nodes.sleep(1_000);
  }

  /** Returns the offset of the record. */
  async function write(): Promise<number> {
    await nodes.write('t', 1, 10);
    return nodes.leader('t')!.status.highWatermark - 1;
  }

  async function writeInTransaction(baseSequence: number): Promise<void> {
    const leader = nodes.leader('t')!;
    const producer = { ...PRODUCER, baseSequence };
    const guard = leader.guardTransaction({ ...producer, transactionVersion: 1 });
    const batch = buildBatch([{ key: null, value: Buffer.from('v') }], { ...producer, transactional: true });
    assert.equal((await leader.append(batch, { ...APPEND, guard })).errorCode, ErrorCode.NONE);
    guard.release();
  }

  async function endTransaction(committed: boolean): Promise<void> {
    const marker = buildTransactionMarker({ ...PRODUCER, coordinatorEpoch: 1, committed, timestampMs: 1 });
    const { errorCode } = await nodes.leader('t')!.append(marker, { ...APPEND, origin: 'coordinator' });
    assert.equal(errorCode, ErrorCode.NONE);
  }

  async function loseAbortMarker(): Promise<void> {
    await nodes.createTopic('t', [3]);
    await writeInTransaction(0);
    const putBack = nodes.snapshot(3);
    await endTransaction(false);
    await returnAs(putBack);
    await untilNamed();
  }

  async function restart(): Promise<void> {
    await nodes.restart(3, options);
    await untilNamed();
  }

  it('leads again, although the node was restarted twice after the copy', async () => {
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await restart();
    await restart();

    await returnAs(putBack);
    await untilNamed();
  });

  it('leads again, although its topic is newer than the copy', async () => {
    const putBack = nodes.snapshot(3);
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    await restart();

    await returnAs(putBack);
    await untilNamed();
  });

  it('does not use the offsets of its lost records again', async () => {
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await nodes.write('t', 5, 10);

    await returnAs(putBack);
    await nodes.write('t', 1, 10);
    const offset = nodes.leader('t')!.status.highWatermark - 1;
    assert.ok(offset >= 10, `offset ${offset} was used before`);
  });

  it('waits for an operator if it was moved there after the copy', async () => {
    await nodes.createTopic('t', [2]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await moveTo(3);

    await returnAs(putBack);
    await nodes.sleep(1_000);
    assert.ok(nodes.leader('t') === undefined, 'a leader without a head takes all uploads for orphans');
    await one.running.admin.restartPartition(T0, 50);
    assert.equal(await write(), 50);
  });

  it('keeps its files if it was moved away and back after the copy', async () => {
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await moveTo(2);
    await moveTo(3);

    await returnAs(putBack);
    // Without replica ids, the log passes for the present replica.
    assert.ok(nodes.said(3, /t-0 has moved to this node after the copy/));
    assert.ok(nodes.said(3, /\.kept/));
    await one.running.admin.restartPartition(T0, 50);
    assert.equal(await write(), 50);
  });

  it('stays offline if it is tiered and newer than the copy', async () => {
    const putBack = nodes.snapshot(3);
    await nodes.createTopic('t', [3], { 'remote.storage.enable': 'true' });
    await nodes.write('t', 5, 10);

    await returnAs(putBack);
    await nodes.until(() => nodes.said(3, /t-0 stays offline/), 'the node says so');
    assert.ok(nodes.leader('t') === undefined, 'a leader without a head takes all uploads for orphans');
  });

  it('uses no offset twice if the same copy is put back again', async () => {
    await nodes.createTopic('t', [3]);
    await nodes.write('t', 5, 10);
    const putBack = nodes.snapshot(3);
    await nodes.write('t', 5, 10);
    await returnAs(putBack);
    const used = await write();

    await returnAs(putBack);
    const offset = await write();
    assert.ok(offset > used, `offset ${offset} was used before`);
  });

  it('leads again, at new offsets, if it continues another log and is newer than the copy', async () => {
    const putBack = nodes.snapshot(3);
    const epochs = [[7, 50] as const];
    const head = { startOffset: 50, endOffset: 50, sizeBytes: 0, manifest: '', epochs, beginAt: 50 };
    const placement = { numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, [3]]]) };
    const topic = { name: 't', ...placement, configs: new Map<string, string>(), firstHeads: [head] };
    await one.controller.createTopic(topic, { validateOnly: false });
    const used = await write();
    await nodes.restart(3, options);
    await untilNamed();

    await returnAs(putBack);
    await untilNamed();
    const offset = await write();
    assert.ok(offset > used, `offset ${offset} was used before`);
  });

  it('does not block readers with a transaction whose marker is lost', async () => {
    await loseAbortMarker();
    const offset = await write();
    await nodes.until(() => nodes.leader('t')!.status.lastStableOffset > offset, 'the record is stable');
  });

  it('does not commit aborted records with the next transaction', async () => {
    await loseAbortMarker();
    await writeInTransaction(1);
    await endTransaction(true);
    const leader = nodes.leader('t')!;
    const aborted = await leader.abortedTransactions(0, leader.status.highWatermark);
    assert.deepEqual(aborted, [{ producerId: 7, firstOffset: 0 }]);
  });
});
