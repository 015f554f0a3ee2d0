import assert from 'node:assert/strict';
import { afterEach, beforeEach, it } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { TestNodes } from './nodes.ts';

const options = { members: [1, 2, 3], settings: { 'memory.tail.bytes': '4194304' } };

let nodes: TestNodes;
beforeEach(() => {
  nodes = new TestNodes();
});
afterEach(() => nodes.close());

it('a throttled move ends although producers add more than 16 MiB during each pause of its copy', async () => {
  await nodes.found(options.members, options);
  await nodes.createTopic('t', [1]);
  // 6 MB take 92 s at the throttle.
  await nodes.write('t', 12, 500_000);
  await nodes.restart(1, options);
  const { controller, metadata } = nodes.nodes.get(1)!;
  const set = (type: number, resource: string, name: string, value: string) =>
    controller.alterConfigs(type, resource, new Map([[`leader.replication.throttled.${name}`, value]]), {
      validateOnly: false,
    });
  await set(ResourceType.Topic, 't', 'replicas', '*');
  await set(ResourceType.Broker, '1', 'rate', '65536');
  await controller.reassign([{ topic: 't', partition: 0, replicas: [1, 2] }]);
  const endOn = (id: number): number => nodes.nodes.get(id)!.partition('t', 0)?.status.logEndOffset ?? 0;
  const beganMs = nodes.nowMs;
  // About 2 MB/s. Three batches are paid for at once, a pause of up to 23 s.
  while ([...metadata.state.unsettled()].length > 0) {
    assert.ok(
      nodes.nowMs - beganMs < 130_000,
      `the new replica is ${endOn(1) - endOn(2)} batches behind; it began with 12`,
    );
    await Promise.all([nodes.sleep(250), nodes.write('t', 1, 500_000)]);
  }
});
