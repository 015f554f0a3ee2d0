/** Tools read all settings of a resource and send them back, to change one of them or to recreate a topic. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { addPartitions, createTopics, describeSettings, type Resource, ResourceType } from '../../src/client/index.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { alterConfigsApi } from '../../src/protocol/generated/alter-configs.ts';
import { incrementalAlterConfigsApi } from '../../src/protocol/generated/incremental-alter-configs.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, type LostCluster, startCluster } from '../disaster-recovery/lab.ts';
import { linkedPair, Side } from '../links/linked-pair.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';

const { NONE, INVALID_CONFIG, INVALID_REQUEST, POLICY_VIOLATION } = ErrorCode;
const ACCEPTED = [NONE, NONE];
const SET = 0;

type Values = Readonly<Record<string, string | null>>;

/** Some of these are allowed for a broker, but not for a topic or a group. */
const OTHER_DEFAULTS = {
  'log.retention.hours': 3,
  'log.roll.hours': 2,
  'log.cleanup.policy': 'compact, delete',
  'compression.type': 'zstd',
  'default.searchable': true,
  'log.flush.interval.ms': -1,
  'log.remote.copy.interval.ms': 500,
  'group.consumer.session.timeout.ms': 10_000,
};

const topic = (resourceName: string): Resource => ({ resourceType: ResourceType.Topic, resourceName });

function sideOf(t: TestContext, { bootstrapServers }: Pick<LostCluster, 'bootstrapServers'>): Side {
  const side = new Side(bootstrapServers);
  t.after(() => side.client.close());
  return side;
}

async function described({ client }: Side, resource: Resource, isWritableOnly = false): Promise<Values> {
  const [settings] = await describeSettings(client, [resource]);
  const chosen = settings!.filter(({ readOnly, value }) => !isWritableOnly || (!readOnly && value !== null));
  return Object.fromEntries(chosen.map(({ name, value }) => [name, value]));
}

/** The error codes of IncrementalAlterConfigs and AlterConfigs, which must be the same with `validateOnly`. */
async function send({ client }: Side, resource: Resource, values: Values): Promise<number[]> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: SET }));
  const ask = async (validateOnly: boolean): Promise<number[]> => {
    const request = { resources: [{ ...resource, configs }], validateOnly };
    const answers = [await client.ask(incrementalAlterConfigsApi, request), await client.ask(alterConfigsApi, request)];
    return answers.map(({ responses }) => responses[0]!.errorCode);
  };
  const validated = await ask(true);
  assert.deepEqual(await ask(false), validated);
  return validated;
}

async function sendBack(side: Side, resource: Resource, expected: readonly number[] = ACCEPTED): Promise<Values> {
  const values = await described(side, resource);
  assert.notDeepEqual(values, {});
  assert.deepEqual(await send(side, resource, values), expected, JSON.stringify(resource));
  assert.deepEqual(await described(side, resource), values);
  return values;
}

async function create({ client }: Side, name: string, values: Values, validateOnly = false) {
  const settings = Object.entries(values) as [string, string][];
  return (await createTopics(client, [{ name, partitions: 1, replicationFactor: -1, settings }], validateOnly))[0]!;
}

async function recreate(side: Side, name: string): Promise<void> {
  const values = await described(side, topic(name));
  await side.done(`topic delete ${name}`);
  for (const validateOnly of [true, false]) {
    const { errorCode, errorMessage } = await create(side, name, values, validateOnly);
    assert.equal(errorCode, NONE, errorMessage ?? '');
  }
  assert.deepEqual(await described(side, topic(name)), values);
}

/** Mirrors and attached topics refuse both. */
async function assertOrdinary(side: Side, name: string): Promise<void> {
  await side.send(name, 1);
  const { topics } = await side.client.metadata([name]);
  assert.equal((await addPartitions(side.client, name, topics[0]!.partitions.length + 1)).errorCode, NONE);
}

for (const [defaults, settings] of Object.entries({ usual: {}, other: OTHER_DEFAULTS })) {
  test(`topics take their described settings in every request, and work as before, with the ${defaults} defaults`, async (t) => {
    const cluster = await startCluster(t, memoryStore(), { settings });
    const side = sideOf(t, cluster);
    for (const [name, own] of Object.entries({
      plain: {},
      compacted: { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '+1000' },
      tiered: { 'remote.storage.enable': 'true', 'local.retention.ms': '60000' },
      searchable: { searchable: 'TRUE' },
      cached: { 'write.caching': 'true' },
    })) {
      await side.topic(name, 1, own);
      const effective = () => partitionOf(cluster, name).settings;
      const before = effective();
      await sendBack(side, topic(name));
      assert.deepEqual(effective(), before);
      await assertOrdinary(side, name);
      await recreate(side, name);
      assert.deepEqual(effective(), before);
      await assertOrdinary(side, name);
    }
  });

  test(`other resources take their described settings as far as Kafka does, with the ${defaults} defaults`, async (t) => {
    const side = sideOf(t, await startCluster(t, memoryStore(), { settings }));
    const { Broker, BrokerLogger, ClientMetrics, Group } = ResourceType;
    const broker = { resourceType: Broker, resourceName: '1' };
    // The error codes are those of Kafka 4.4.
    const cases: readonly (readonly [Resource, own: Values | undefined, expected: readonly number[]])[] = [
      [{ resourceType: Group, resourceName: 'new' }, undefined, ACCEPTED],
      [{ resourceType: Group, resourceName: 'known' }, { 'share.auto.offset.reset': 'earliest' }, ACCEPTED],
      [{ resourceType: ClientMetrics, resourceName: 'all' }, { metrics: '*' }, ACCEPTED],
      [{ resourceType: Broker, resourceName: '' }, { 'log.retention.ms': '7200000' }, ACCEPTED],
      [{ resourceType: BrokerLogger, resourceName: '1' }, undefined, [NONE, INVALID_REQUEST]],
      [broker, undefined, [INVALID_REQUEST, INVALID_REQUEST]],
    ];
    const types = new Set([ResourceType.Topic, ...cases.map(([{ resourceType }]) => resourceType)]);
    assert.deepEqual(types, new Set(Object.values(ResourceType)));
    for (const [resource, own, expected] of cases) {
      if (own !== undefined) assert.deepEqual(await send(side, resource, own), ACCEPTED);
      await sendBack(side, resource, expected);
    }

    const all = await described(side, broker);
    for (const name of ['ssl.keystore.password', 'log.roll.ms', 'node.id'])
      assert.deepEqual(await send(side, broker, { [name]: all[name]! }), [INVALID_REQUEST, INVALID_REQUEST], name);
    assert.deepEqual(await send(side, broker, await described(side, broker, true)), ACCEPTED);
    assert.deepEqual(await described(side, broker), all);
    await side.topic('after', 1);
  });
}

test('a mirror takes its described settings and stays a mirror, and after its promotion is an ordinary topic', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  const orders = topic('orders');
  await source.topic('orders', 1, { 'retention.ms': '3600000' });
  await pair.create();
  await here.caughtUp('move', 1);

  const values = await sendBack(here, orders);
  const { 'link.source': link, ...others } = values;
  assert.match(link!, /^move:/);
  assert.deepEqual(await send(here, orders, { ...others, searchable: 'true' }), ACCEPTED);
  assert.deepEqual(await described(here, orders), { ...values, searchable: 'true' });
  assert.deepEqual(await send(here, orders, { ...values, 'link.source': '' }), [INVALID_CONFIG, INVALID_CONFIG]);
  assert.deepEqual(await send(here, orders, { ...values, 'segment.ms': '9' }), [POLICY_VIOLATION, POLICY_VIOLATION]);
  await assert.rejects(here.send('orders', 1), { code: POLICY_VIOLATION });

  await here.done('topic delete orders');
  assert.match((await create(here, 'orders', values)).errorMessage!, /creates a deleted mirror again/);
  await source.send('orders', 1);
  await here.caughtUp('move', 2);

  await here.done('link failover move --yes');
  await sendBack(here, orders);
  await assertOrdinary(here, 'orders');
  await recreate(here, 'orders');
  await assertOrdinary(here, 'orders');
});

test('attached and restored topics take their described settings, and a recreated one is attached again', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}`));
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'x\n');
    await upload(partitionOf(source, 'orders'), 1);
    await done(source, 'topic restore orders --as restored');
    const there = sideOf(t, source);
    await sendBack(there, topic('restored'));
    await recreate(there, 'restored');
    await assertOrdinary(there, 'restored');

    const cluster = await startCluster(t, memoryStore());
    const side = sideOf(t, cluster);
    const attached = topic('attached');
    const assertAttached = async (): Promise<void> => {
      const records = () => done(cluster, 'consume attached --from earliest');
      await eventually(async () => (await records()) === 'x\n', 'the records of the source');
      await assert.rejects(side.send('attached', 1), /only shows records of another cluster/);
    };
    await done(cluster, `topic attach attached --from file://${folder} --topic orders`);
    const values = await sendBack(side, attached);
    assert.deepEqual(await send(side, attached, { searchable: 'true' }), ACCEPTED);
    assert.deepEqual(await described(side, attached), { ...values, searchable: 'true' });
    assert.deepEqual(await send(side, attached, { 'remote.source': '' }), [INVALID_CONFIG, INVALID_CONFIG]);
    await assertAttached();
    await recreate(side, 'attached');
    await assertAttached();
    await Promise.all([cluster.stop(), source.stop()]);
  }));

test('an embedded server creates an ordinary topic from described settings', async (t) => {
  await using first = await Chronik.start({ topics: ['orders'] });
  const configs = (await described(sideOf(t, first), topic('orders'))) as Record<string, string>;
  await using second = await Chronik.start({ topics: [{ name: 'orders', configs }] });
  await assertOrdinary(sideOf(t, second), 'orders');
});
