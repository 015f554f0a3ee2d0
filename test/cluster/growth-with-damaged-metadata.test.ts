import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ResourceType } from '../../src/config/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { TestNodes } from './nodes.ts';

const settings = { 'balancer.enable': 'false', 'metadata.snapshot.min.events': '100' };
const ONE = { members: [1], foundAlone: true, settings };

test('a single node whose metadata is damaged only before its snapshot keeps running while another tries to join', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(ONE.members, ONE);
  const { controller, running } = nodes.nodes.get(1)!;
  for (let at = 0; running.partition.status.logStartOffset === 0; at++) {
    const change = new Map([['consumer.session.timeout.ms', String(45_000 + at)]]);
    await controller.alterConfigs(ResourceType.Group, 'g', change, { validateOnly: false });
    await nodes.sleep(20);
  }
  await nodes.sleep(1_100);
  await nodes.nodes.get(1)!.kill();
  nodes.rot(1, `${METADATA_TOPIC}-0/00000000000000000000.log`, /^.{70}/s);
  const first = await nodes.restart(1, ONE);

  const second = await nodes.open(2, { members: [1, 2], settings });
  second.start().catch(() => {});
  await nodes.sleep(30_000);
  assert.deepEqual(first.fatal, []);
});
