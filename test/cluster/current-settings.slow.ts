import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ReplicaReconciler } from '../../src/cluster/replicas/replica-reconciler.ts';
import { ResourceType } from '../../src/config/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const CHECK_OFTEN = { 'log.retention.check.interval.ms': '200' };
const OPTIONS = { members: THREE, settings: CHECK_OFTEN };
/** A timestamp that every finite retention has passed. */
const LONG_AGO = 1;

describe('retention on a node', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  const startOn = (id: number): number => nodes.nodes.get(id)!.partition('t', 0)!.status.logStartOffset;
  const keepForever = (id: number) =>
    nodes.nodes
      .get(id)!
      .controller.alterConfigs(ResourceType.Topic, 't', new Map([['retention.ms', '-1']]), { validateOnly: false });
  const withRecords = async (): Promise<void> => {
    await nodes.found(THREE, OPTIONS);
    await nodes.createTopic('t', THREE, { 'retention.ms': '5000' });
    await nodes.write('t', 20, 100);
    await nodes.sleep(500);
  };

  it('does not apply the default to a log that is not opened yet', async () => {
    const options = { alone: true, settings: CHECK_OFTEN };
    await nodes.found([1], options);
    await nodes.createTopic('t', [1], { 'retention.ms': '-1' });
    await nodes.write('t', 20, 100, LONG_AGO);
    await nodes.nodes.get(1)!.kill();
    const node = await nodes.open(1, options);
    await nodes.sleep(1_000);
    await node.start();
    assert.equal(startOn(1), 0);
  });

  it('waits for a change that it missed while it was down', async () => {
    await withRecords();
    await nodes.nodes.get(3)!.kill();
    await keepForever(1);
    for (const id of [1, 2]) await nodes.nodes.get(id)!.kill();
    const started = nodes.restart(3, OPTIONS);
    await nodes.sleep(10_000);
    await Promise.all([started, nodes.restart(1, OPTIONS)]);
    await nodes.sleep(1_000);
    assert.equal(startOn(3), 0);
  });

  for (const isOneDown of [false, true])
    it(`ignores the clock of a leader that is ahead${isOneDown ? ', also while a node is down' : ''}`, async () => {
      await withRecords();
      if (isOneDown) await nodes.nodes.get(3)!.kill();
      nodes.aheadMs.set(1, 3_600_000);
      await nodes.sleep(3_000);
      assert.deepEqual([1, 2].map(startOn), [0, 0]);
      await nodes.until(() => startOn(2) === 20, 'the records have expired');
    });

  it('goes on beside a node whose clock is behind', async () => {
    await withRecords();
    nodes.aheadMs.set(2, -3_600_000);
    await nodes.until(() => startOn(2) === 20, 'the records have expired');
  });

  it('waits while it is cut off', async () => {
    await withRecords();
    nodes.network.isolate(3);
    await nodes.sleep(500);
    await keepForever(1);
    await nodes.sleep(10_000);
    await nodes.until(() => nodes.said(3, /retention and compaction are paused .* no majority/), 'it says so');
    assert.equal(startOn(3), 0);
  });

  it('waits while a full disk keeps it from storing a change', async () => {
    await withRecords();
    const free = nodes.refuseWrites(3);
    await keepForever(1);
    await nodes.sleep(10_000);
    free();
    await nodes.sleep(3_000);
    assert.equal(startOn(3), 0);
  });

  it('goes on beside a former controller whose events are never committed', async () => {
    await withRecords();
    const { nodeId, metadata } = nodes.controller();
    nodes.network.isolate(nodeId);
    for (let count = 0; count < 20; count++) metadata.propose([{ kind: 'confirmed' }]).catch(() => {});
    await nodes.sleep(2_000);
    nodes.refuseWrites(nodeId);
    nodes.network.heal();
    await nodes.until(() => THREE.every((id) => id === nodeId || startOn(id) === 20), 'the records have expired');
  });

  it('frees a full disk although the node cannot store other changes of the metadata', async () => {
    await nodes.found(THREE, OPTIONS);
    await nodes.createTopic('t', THREE, {
      'retention.ms': '20000',
      'segment.bytes': '1048576',
      'file.delete.delay.ms': '0',
    });
    await nodes.write('t', 100, 50_000);
    nodes.leaveFree(3, 0);
    for (let count = 0; count < 300; count++) {
      nodes
        .controller()
        .metadata.propose([{ kind: 'confirmed' }])
        .catch(() => {});
      await nodes.sleep(20);
    }
    await Promise.all([1, 2].map((id) => nodes.restart(id, OPTIONS)));
    await nodes.until(() => startOn(3) > 0, 'records have expired');
  });

  it('goes on without another node, and beside a release that does not tell its settings', async () => {
    await withRecords();
    await nodes.nodes.get(2)!.kill();
    nodes.nodes.get(1)!.transport!.stopServing('cluster.settings-end');
    await nodes.until(() => startOn(3) === 20, 'the records have expired');
  });
});

it('a follower leaves the log start to its leader also during a slow start', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(THREE, { members: THREE });
  await nodes.createTopic('t', THREE, { 'retention.ms': '3000' });
  await nodes.write('t', 20, 100);
  await nodes.sleep(500);
  await nodes.nodes.get(3)!.kill();
  await nodes.sleep(4_000);
  t.mock.method(ReplicaReconciler.prototype, 'upToDate', () => nodes.sleep(1_000));
  await nodes.restart(3, OPTIONS);
  const starts = THREE.map((id) => nodes.nodes.get(id)!.partition('t', 0)!.status.logStartOffset);
  assert.deepEqual(starts, [0, 0, 0]);
});
