import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const THREE = {
  members: [1, 2, 3],
  settings: { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' },
};

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(THREE.members, THREE);
  await nodes.sleep(1_000);
});
afterEach(() => nodes.close());

async function snapshotMetadata(): Promise<void> {
  const { controller, running } = nodes.nodes.get(1)!;
  for (let at = 0; running.partition.status.logStartOffset === 0; at++) {
    const change = new Map([['consumer.session.timeout.ms', String(45_000 + at)]]);
    await controller.alterConfigs(ResourceType.Group, 'g', change, { validateOnly: false });
    await nodes.sleep(20);
  }
  await nodes.sleep(500);
}

/** Only node 1 knows the topic, and the first batch of its metadata is damaged. */
async function assertTopicIsRecovered(): Promise<void> {
  await nodes.nodes.get(2)!.kill();
  await nodes.sleep(1_000);
  await nodes.createTopic('t', [1]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(1_100);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  nodes.rot(1, `${METADATA_TOPIC}-0/00000000000000000000.log`, /^.{70}/s);

  await nodes.recover([1, 2], ({ unknownLogs }) => {
    assert.deepEqual(unknownLogs, []);
    return true;
  });
  await Promise.all([1, 2].map((id) => nodes.restart(id, THREE)));
  await nodes.write('t', 1, 10);
  assert.ok(nodes.leader('t')!.status.highWatermark >= 6);
}

it('a recovery keeps the newest metadata if only events before its snapshot are damaged', async () => {
  await snapshotMetadata();
  await assertTopicIsRecovered();
});

it('a recovery keeps the newest metadata if another survivor has the damaged events', assertTopicIsRecovered);
