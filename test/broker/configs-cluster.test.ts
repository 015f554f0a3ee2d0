import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { type Alteration, alterResources } from '../../src/broker/cluster/config-resources.ts';
import type { BrokerServices } from '../../src/broker/types.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { ApiKey } from '../../src/protocol/index.ts';
import { requestContext } from '../api/request-context.ts';
import { type TestNode, TestNodes } from '../cluster/nodes.ts';

const TOPIC = 2;

type Alter = Alteration<{ resourceType: number; resourceName: string; configs: readonly { name: string }[] }>;

/** Alters one setting of the topic through this node. */
async function altered(node: TestNode, topic: string, name: string, alteration: Alter): Promise<number> {
  const { nodeId, metadata, controller } = node;
  const config = new ServerConfig(new Map());
  const services = { nodeId, metadata, controller, config, logger: silentLogger } as unknown as BrokerServices;
  const resource = { resourceType: TOPIC, resourceName: topic, configs: [{ name }] };
  const [result] = await alterResources(
    services,
    requestContext(ApiKey.AlterConfigs, 2),
    [resource],
    false,
    alteration,
  );
  return result!.errorCode;
}

/** null deletes the setting. */
function alter(node: TestNode, topic: string, name: string, value: string | null): Promise<number> {
  return altered(node, topic, name, {
    target(_resource, present) {
      const wanted = new Map(present);
      if (value === null) wanted.delete(name);
      else wanted.set(name, value);
      return wanted;
    },
  });
}

/** Changes the setting depending on its present value, as appending to a list does. */
function increment(node: TestNode, topic: string, name: string): Promise<number> {
  return altered(node, topic, name, {
    target: (_resource, present) => new Map(present).set(name, String(Number(present.get(name) ?? 0) + 1)),
    buildsOn: () => [name],
  });
}

describe('Settings that are altered through several nodes', () => {
  const nodes = new TestNodes();
  let controller: TestNode;
  let other: TestNode;

  before(async () => {
    const all = await nodes.found([1, 2, 3]);
    controller = nodes.controller();
    other = all.find((node) => node !== controller)!;
  });
  after(() => nodes.close());

  it('the last change of a setting wins, whichever node received it', async () => {
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    await controller.controller.createTopic(topic, { validateOnly: false });
    assert.equal(await alter(other, 't', 'retention.ms', '1000'), 0, 'the topic is there');
    assert.equal(await alter(controller, 't', 'retention.ms', '2000'), 0);
    assert.equal(await alter(other, 't', 'retention.ms', '1000'), 0);
    assert.equal(controller.metadata.topic('t')?.configs.get('retention.ms'), '1000');
    assert.equal(await alter(controller, 't', 'segment.ms', '5000'), 0);
    assert.equal(await alter(other, 't', 'segment.ms', null), 0);
    assert.equal(controller.metadata.topic('t')?.configs.get('segment.ms'), undefined);
  });

  it('concurrent increments of a setting are all applied', async () => {
    const changes = Array.from({ length: 12 }, (_, count) =>
      increment(count % 2 === 0 ? controller : other, 't', 'retention.bytes'),
    );
    assert.deepEqual(new Set(await Promise.all(changes)), new Set([0]));
    assert.equal(controller.metadata.topic('t')?.configs.get('retention.bytes'), '12');
  });
});
