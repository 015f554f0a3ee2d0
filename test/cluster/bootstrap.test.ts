import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../src/metadata/index.ts';
import { type NodeOptions, type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];

describe('bootstrap of a cluster', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('a cluster is created once all its nodes are running, with one cluster id', async () => {
    const started = await nodes.found(THREE);
    const ids = new Set(started.map((node) => node.metadata.clusterId));
    assert.equal(ids.size, 1);
    assert.ok(!ids.has(''));
    await nodes.until(() => started.every((node) => node.metadata.brokers.size === 3), 'all nodes know three brokers');
    await nodes.until(() => started.every(({ state }) => ids.has(state.record.clusterId)), 'the cluster id is on disk');
    assert.equal(new Set(started.map((node) => node.metadata.controllerId)).size, 1);
  });

  it('no cluster is created while one of its nodes is missing', async () => {
    const [first, second] = [await nodes.open(1, { members: THREE }), await nodes.open(2, { members: THREE })];
    const starts = Promise.all([first.start(), second.start()]);
    await nodes.sleep(300);
    assert.deepEqual([first.state.record.founders, second.state.record.founders], [[], []]);
    const third = (await nodes.open(3, { members: THREE })).start();
    await Promise.all([starts, third]);
  });

  it('a single node creates a cluster only with --bootstrap', async () => {
    await refused(() => start(1, { members: [1] }), /Node 1 has an empty data folder and no peers.*--bootstrap/);
    await nodes.nodes.get(1)!.kill();
    const node = await start(1, { members: [1], foundAlone: true });
    assert.equal(node.metadata.brokers.size, 1);
    await node.kill();
    await start(1, { members: [1] });
  });

  it('nodes that are configured with different members do not create a cluster', async () => {
    const outcomes = await Promise.allSettled([start(1, { members: [1, 2] }), start(2, { members: [1, 2, 3] })]);
    for (const outcome of outcomes) {
      assert.equal(outcome.status, 'rejected');
      assert.match(String(outcome.reason), /are not configured alike: node \d with the nodes/);
    }
  });

  it('a node of another cluster is refused, and stops with the reason', async () => {
    const other = await start(3, { members: [3], foundAlone: true });
    await other.kill();
    await nodes.found([1, 2]);
    await refused(() => start(3, { members: THREE }), /refuse node 3: node 3 belongs to cluster/);
  });

  it('a node does not start on the data folder of another node', async () => {
    await (await start(1, { alone: true })).kill();
    nodes.lendFolder(1, 2);
    await refused(() => start(2, { members: [1, 2] }), /belongs to node 1, not to node 2/);
    const again = await start(1, { alone: true });
    assert.equal(again.state.record.restarts, 1, 'starts on a folder are counted');
    await again.kill();
    nodes.removeFile(1, 'node.json');
    await nodes.open(1, { members: [1, 2] });
  });

  it('when every node has lost the metadata, each logs that and what to do; a single node that lost it recovers', async () => {
    // From level 2 on, a node that lost only its metadata can join again.
    const options: NodeOptions = { members: THREE, featureLevel: { min: 1, max: 2 } };
    const started = await nodes.found(THREE, options);
    await nodes.until(
      () => started.every(({ state }) => state.record.clusterId !== ''),
      'all nodes have the cluster id',
    );
    const lose = async (ids: readonly number[]): Promise<TestNode[]> => {
      await Promise.all(ids.map((id) => nodes.nodes.get(id)!.kill()));
      for (const id of ids) nodes.loseLogs(id);
      return Promise.all(ids.map((id) => nodes.open(id, options)));
    };
    const isTold = ({ lines }: TestNode): boolean =>
      lines.some((line) => /None of the nodes 1, 2, 3 has the metadata .* Restore the data folders/.test(line));
    const [one] = await lose([3]);
    await one!.start();
    assert.ok(!isTold(one!));
    const all = await lose(THREE);
    const starts = all.map((node) => node.start().catch(() => undefined));
    await nodes.until(() => all.every(isTold), 'all nodes log it');
    await Promise.all(all.map((node) => node.kill()));
    await Promise.all(starts);
  });

  it('a member of a cluster does not start as a standalone server', async () => {
    const started = await nodes.found(THREE);
    await Promise.all(started.map((node) => node.kill()));
    await refused(() => start(1, { alone: true }), /belongs to a member of a cluster with the nodes 2, 3: start it/);
  });

  it('nodes that restart while a cluster is created all end up in the same cluster', async () => {
    for (let round = 0; round < 6; round++) {
      const cluster = new TestNodes();
      try {
        const first = await Promise.all(THREE.map((id) => cluster.open(id, { members: THREE })));
        const starts = first.map((node) => node.start().catch(() => undefined));
        await cluster.sleep(round * 12);
        const killed = 1 + (round % 3);
        await cluster.nodes.get(killed)!.kill();
        const again = (await cluster.open(killed, { members: THREE })).start();
        await Promise.all([...starts, again]);
        await cluster.until(() => cluster.nodes.get(1)!.metadata.brokers.size === 3, 'all nodes serve');
        const clusterIds = new Set([...cluster.nodes.values()].map((node) => node.metadata.clusterId));
        assert.equal(clusterIds.size, 1, `${[...clusterIds]}`);
      } finally {
        await cluster.close();
      }
    }
  });

  async function start(nodeId: number, options: NodeOptions): Promise<TestNode> {
    return (await nodes.open(nodeId, options)).start();
  }
});

async function refused(start: () => Promise<unknown>, message: RegExp): Promise<void> {
  await assert.rejects(start, (error) => {
    assert.ok(error instanceof ClusterError, String(error));
    assert.match(error.message, message);
    return true;
  });
}
