import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType, ServerConfig } from '../../src/config/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { initialLog } from '../../src/raft/index.ts';
import { TestNodes } from './nodes.ts';

const options = {
  members: [1, 2, 3, 4, 5],
  settings: { 'metadata.snapshot.min.events': '100', 'log.retention.check.interval.ms': '100' },
};

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a log with only its first entry does not lead alone after another replica has moved', async () => {
  await nodes.found(options.members, options);
  await nodes.nodes.get(1)!.kill();
  const { controller, metadata } = nodes.nodes.get(2)!;
  await nodes.until(() => metadata.fencedBrokers.has(1), 'node 1 is fenced');
  const topicId = await nodes.createTopic('t', [2, 1, 3]);
  await nodes.write('t', 5, 10);
  await controller.reassign([{ topic: 't', partition: 0, replicas: [2, 1, 4] }]);
  await nodes.until(() => [...metadata.state.unsettled()].length === 0, 'the move is complete');
  // Node 1 will get the metadata from a snapshot.
  const metadataLogs = [2, 3, 4, 5].map((id) => nodes.nodes.get(id)!.replicas.get(METADATA_TOPIC, 0)!.log);
  for (let at = 0; metadataLogs.some(({ firstIndex }) => firstIndex === 1); at++) {
    const change = new Map([['retention.ms', String(1e9 + at)]]);
    await controller.alterConfigs(ResourceType.Topic, 't', change, { validateOnly: false });
    if (at % 50 === 0) for (const log of metadataLogs) await log.closeSegment();
  }

  const { logs } = await nodes.open(1, options);
  const settings = new ServerConfig(new Map()).topicSettings(new Map());
  const log = await logs.open({ topic: 't', topicId, partition: 0 }, settings);
  log.append(initialLog([1, 2, 3]).entries.slice(0, 1), { term: 1, vote: 0, commit: 1 });
  log.commitTo(1);
  await nodes.sleep(200);
  await Promise.all([2, 4].map((id) => nodes.nodes.get(id)!.kill()));
  await nodes.restart(1, options);
  await nodes.sleep(2_000);
  assert.equal(nodes.nodes.get(1)!.partition('t', 0)!.status.isLeader, false);
  await Promise.all([2, 4].map((id) => nodes.restart(id, options)));

  await nodes.sleep(5_000);
  for (const id of [1, 2, 4]) {
    const { failure, highWatermark } = nodes.nodes.get(id)!.partition('t', 0)!.status;
    assert.deepEqual([id, failure, highWatermark], [id, undefined, 5]);
  }
});
