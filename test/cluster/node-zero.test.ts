import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const THIS_RELEASE = { min: 1, max: 4 };

describe('node id 0', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('a cluster of nodes 0, 1 and 2 continues without node 0 and takes it back', async () => {
    const options = { members: [0, 1, 2], featureLevel: THIS_RELEASE };
    const [zero, one, two] = await nodes.found([0, 1, 2], options);
    const topic = { name: 't', numPartitions: 3, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    const { partitions } = await two!.controller.createTopic(topic, { validateOnly: false });
    assert.deepEqual(new Set(partitions.map(({ leaderId }) => leaderId)), new Set([0, 1, 2]));
    await zero!.kill();
    const leaders = (): readonly number[] => one!.metadata.topic('t')!.partitions.map(({ leaderId }) => leaderId);
    await nodes.until(() => leaders().every((id) => id === 1 || id === 2), 'the others lead all partitions');
    await nodes.until(() => one!.metadata.fencedBrokers.has(0), 'node 0 is fenced');
    const back = await nodes.restart(0, options);
    await nodes.until(() => back.metadata.brokers.size === 3, 'node 0 serves again');
    await nodes.until(() => leaders().includes(0), 'node 0 leads the partition again that it should lead');
  });

  it('other nodes can join a server that ran alone as node 0', async () => {
    const alone = await (await nodes.open(0, { alone: true, featureLevel: THIS_RELEASE })).start();
    const { clusterId } = alone.metadata;
    await alone.kill();
    const options = { members: [0, 1, 2], featureLevel: THIS_RELEASE, raftPort: 9000 };
    const started = [await nodes.open(0, options), await nodes.open(1, options), await nodes.open(2, options)];
    await Promise.all(started.map((node) => node.start()));
    for (const { metadata } of started) assert.equal(metadata.clusterId, clusterId);
    await nodes.until(() => nodes.controller().metadata.state.metadataMembers.voters.length === 3, 'all vote');
  });
});
