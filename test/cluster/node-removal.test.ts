import { afterEach, beforeEach, it } from 'node:test';
import type { Metadata } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a voter of the metadata is removed although the only learner is down', async () => {
  await nodes.found([1, 2, 3, 4, 5, 6], { settings: { 'balancer.enable': 'false' } });
  const { metadata, running } = nodes.nodes.get(1)!;
  await nodes.until(() => running.partition.status.membership.learners.includes(6), 'node 6 is a learner');
  await nodes.nodes.get(6)!.kill();
  await nodes.until(() => metadata.fencedBrokers.has(6), 'node 6 is fenced');
  await nodes.sleep(1_000);

  await running.admin.removeNode(5, new AbortController().signal)[Symbol.asyncIterator]().next();
  await nodes.until(() => !metadata.state.members.has(5), 'node 5 is removed');
});

/** The next topic is validated before the start of a removal, follows it in the log, and is committed with its next step. */
function slowDownCreation(metadata: Metadata): void {
  const propose = metadata.propose.bind(metadata);
  let release: (() => void) | undefined;
  let isDraining = false;
  metadata.propose = (events) => {
    if (isDraining) {
      metadata.propose = propose;
      release!();
    } else if (events.some(({ kind }) => kind === 'topic-created')) {
      return new Promise((resolve) => {
        release = () => resolve(propose(events));
      });
    }
    isDraining = events.some(({ kind }) => kind === 'broker-draining');
    return propose(events);
  };
}

it('an empty node is removed although it gets a partition just as its removal begins', async () => {
  await nodes.found([1, 2, 3, 4], { settings: { 'balancer.enable': 'false' } });
  await nodes.sleep(1_000);
  const { controller, metadata, running, nodeId } = nodes.controller();
  const leaving = nodeId === 4 ? 3 : 4;
  slowDownCreation(metadata);
  const assignments = new Map([[0, [leaving]]]);
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  const created = controller.createTopic(topic, { validateOnly: false });
  await nodes.sleep(10);

  await running.admin.removeNode(leaving, new AbortController().signal)[Symbol.asyncIterator]().next();
  await created;
  await nodes.until(() => !metadata.state.members.has(leaving), `node ${leaving} is removed`);
});
