import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import {
  alterLink,
  changeQuotas,
  deleteAcls,
  deleteTopics,
  describeLinks,
  describeSettings,
  KafkaError,
  listAcls,
  listQuotas,
  ResourceType,
} from '../../src/client/index.ts';
import { reasonOf } from '../../src/links/reason.ts';
import { openSource } from '../../src/links/source/open-source.ts';
import { aclText } from '../../src/links/source/source-access.ts';
import { LinkStore } from '../../src/links/store.ts';
import { ValueSync } from '../../src/links/sync/access-sync.ts';
import type { LinkServices } from '../../src/links/types.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { runInProcess } from '../support/run-command.ts';
import { linkedPair, type Side } from './linked-pair.ts';

const AUTHORIZER = {
  settings: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
};

async function ownSettings({ client }: Side, resourceName: string): Promise<Record<string, string | null>> {
  const [settings] = await describeSettings(client, [{ resourceType: ResourceType.Topic, resourceName }]);
  const own = settings!.filter(({ configSource, name }) => configSource === 1 && name !== 'link.source');
  return Object.fromEntries(own.map(({ name, value }) => [name, value]));
}

async function partitionCounts({ client }: Side): Promise<string> {
  const { topics } = await client.metadata(null);
  return topics
    .flatMap(({ name, isInternal, partitions }) => (isInternal ? [] : `${name}:${partitions.length}`))
    .join(' ');
}

test('new topics that match and new partitions are copied; a name that is taken is reported', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  for (const name of ['shop.a', 'other']) await source.topic(name);
  await here.topic('shop.taken');
  assert.match((await pair.create('--topics shop.*,typo')).stdout, /typo +no topic of the source matches/);
  await source.topic('shop.taken');
  await here.reports(/^topic shop\.taken: it is not copied, because this cluster has a topic of that name/);
  const part = await here.run('link promote move --topics shop.* --quiet-seconds 0');
  assert.deepEqual([part.code, /Cannot promote shop\.taken: there is no copy/.test(part.stderr)], [1, true]);
  await source.topic('shop.b');
  await source.done('topic alter shop.a --partitions 3');
  await eventually(
    async () => (await partitionCounts(here)) === 'shop.a:3 shop.b:1 shop.taken:1',
    'the new topic and partitions',
  );
  const refused = await here.run('link promote move --quiet-seconds 0 --timeout 2');
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /shop\.taken: it is not copied.*goes on copying/);
  await here.done('link update move --topics shop.a');
  await source.done('topic alter shop.b --partitions 2');
  await here.done('link promote move --quiet-seconds 0');
  assert.equal(await partitionCounts(here), 'shop.a:3 shop.b:2 shop.taken:1');
});

test('what was checked for a cancelled promotion does not complete the next one', async (t) => {
  for (const topics of [undefined, ['orders']]) {
    await using pair = await linkedPair();
    const { client } = pair.here;
    await pair.source.topic('orders');
    await pair.create();
    // The first change is that of the command, the second the decision that follows the checks.
    const { update } = LinkStore.prototype;
    const updates = t.mock.method(LinkStore.prototype, 'update');
    const decided = Promise.withResolvers<void>();
    updates.mock.mockImplementationOnce(async function (this: LinkStore, ...decision) {
      await alterLink(client, 'move', 'cancel', { topics });
      await alterLink(client, 'move', 'promote', { topics, quietMs: 600_000 });
      decided.resolve(update.apply(this, decision));
    }, 1);
    await alterLink(client, 'move', 'promote', { topics, quietMs: 0 });
    await within(decided.promise, 'the decision');
    assert.equal((await describeLinks(client, ['move']))[0]!.topics[0]!.state, 'promoting');
    updates.mock.restore();
  }
});

test('a link is not created or widened for a name that is taken, and not promoted without topics', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await Promise.all([source.topic('orders', 1), here.topic('orders')]);
  const isRefused = async (line: string, message: RegExp): Promise<void> => {
    const { code, stderr } = await here.run(line);
    assert.deepEqual([code, message.test(stderr)], [1, true], stderr);
  };
  await isRefused(`link create move --from ${source.bootstrap} --topics *`, /Cannot copy orders: this cluster has/);
  await pair.create('--topics typo');
  await isRefused('link update move --topics ord*', /Cannot copy orders: this cluster has/);
  await isRefused('link promote move --quiet-seconds 0', /it has no topics/);
});

test('a copy has the settings of its source, also the defaults of its brokers, until it is promoted', async () => {
  await using pair = await linkedPair({ settings: { 'log.retention.hours': 1 } });
  const { source, here } = pair;
  await source.topic('orders', 1, {
    'cleanup.policy': 'compact',
    'segment.ms': '999999',
    'local.retention.ms': '60000',
    'iceberg.partition.by': 'region',
  });
  await pair.create();
  const kept = { 'cleanup.policy': 'compact', 'retention.ms': '3600000' };
  assert.deepEqual(await ownSettings(here, 'orders'), { ...kept, 'segment.ms': '999999' });
  await here.reports(/^setting orders: local.retention.ms=60000 is not copied/);
  await here.done('config set topic:orders searchable=false');
  await source.done('config set topic:orders segment.ms= max.message.bytes=5000');
  await eventually(async () => 'max.message.bytes' in (await ownSettings(here, 'orders')), 'the new setting');
  assert.deepEqual(await ownSettings(here, 'orders'), { ...kept, 'max.message.bytes': '5000', searchable: 'false' });
  await here.done('link promote move --quiet-seconds 0');
  await source.done('config set topic:orders max.message.bytes=6000');
  await source.topic('later');
  await here.reports(/^topic later: it is not copied: the link was promoted without it/);
  assert.equal((await ownSettings(here, 'orders'))['max.message.bytes'], '5000');
});

test('ACLs of the link are added and removed with those of the source; rights on the cluster and users are reported', async () => {
  await using pair = await linkedPair(AUTHORIZER, AUTHORIZER);
  const { source, here } = pair;
  const acls = async (): Promise<string[]> => (await listAcls(here.client)).map(aclText).sort();
  await source.topic('shop.a');
  for (const resource of ['--topic shop.a', '--topic other', '--topic sh --prefixed', '--group billing'])
    await source.done(`acl add --principal User:ann --operation Read ${resource}`);
  await source.done('acl add --principal User:root --operation Alter --cluster');
  await runInProcess(['user', 'set', 'ann', '-b', source.bootstrap], { environment: { CHRONIK_PASSWORD: 'secret' } });
  await pair.create('--topics shop.*');
  const copied = ['Group billing', 'Topic shop.*', 'Topic shop.a'].map((each) => `Allow User:ann Read on ${each}`);
  assert.deepEqual(await acls(), copied);
  await here.reports(/^acl Allow User:root Alter on Cluster kafka-cluster: only ACLs for topics/);
  await here.reports(/^acl Allow User:ann Read on Topic sh\*: it also covers names outside the link/);
  await here.reports(/^user ann: passwords cannot be copied/);
  await source.done('acl remove --group billing');
  await eventually(async () => (await acls()).length === 2, 'the removal');
  await source.done('acl add --principal User:zoe --operation Read --topic shop.a');
  await eventually(async () => (await acls()).length === 3, 'the new ACL');
  assert.deepEqual(
    (await acls()).slice(0, 2),
    copied.filter((each) => !each.includes('Group')),
  );
  await here.done('link promote move --quiet-seconds 0');
  await source.done('acl remove --principal User:zoe');
  await source.done('acl add --principal User:late --operation Read --topic shop.a');
  await here.reports(/^acl Allow User:late .*: the link is promoted/);
  assert.equal((await acls()).length, 3);
});

test('a link revokes neither the ACLs that were added here, nor what the clients of promoted topics need', async () => {
  await using pair = await linkedPair(AUTHORIZER, AUTHORIZER);
  const { source, here } = pair;
  const acls = async (): Promise<string[]> => (await listAcls(here.client)).map(aclText).sort();
  for (const topic of ['shop.a', 'shop.b']) await source.topic(topic);
  for (const side of [source, here]) await side.done('acl add --principal User:own --operation Read --topic shop.b');
  for (const resource of ['--topic shop.a', '--topic shop.b', '--group billing'])
    await source.done(`acl add --principal User:ann --operation Read ${resource}`);
  await source.done('acl add --principal User:app --operation Write --topic shop. --prefixed');
  await source.done('acl add --deny --principal User:eve --operation Read --topic shop.b');
  await pair.create('--topics shop.*');
  await here.done('link promote move --topics shop.a --quiet-seconds 0');
  assert.equal((await acls()).length, 6);
  await deleteAcls(source.client, {});
  await here.reports(/^acl Allow User:ann Read on Group billing: the source no longer has it/);
  assert.deepEqual(await acls(), [
    'Allow User:ann Read on Group billing',
    'Allow User:ann Read on Topic shop.a',
    'Allow User:app Write on Topic shop.a',
    'Allow User:own Read on Topic shop.b',
  ]);
});

test('an ACL for all topics gives no rights on a topic that this cluster has of its own', async () => {
  await using pair = await linkedPair(AUTHORIZER, AUTHORIZER);
  const { source, here } = pair;
  await Promise.all([source.topic('orders'), here.topic('payroll')]);
  await source.done('acl add --principal User:ann --operation Read --topic *');
  await pair.create();
  assert.deepEqual((await listAcls(here.client)).map(aclText), ['Allow User:ann Read on Topic orders']);
});

test('the rights on a promoted topic no longer follow the source, while those on the other copies do', async () => {
  await using pair = await linkedPair(AUTHORIZER, AUTHORIZER);
  const { source, here } = pair;
  for (const name of ['shop.a', 'shop.b']) await source.topic(name);
  await source.done('acl add --principal User:ann --operation Read --topic shop.a');
  await source.done('acl add --principal User:app --operation Write --topic shop. --prefixed');
  await pair.create('--topics shop.*');
  await here.done('link promote move --topics shop.a --quiet-seconds 0');
  await here.done('acl remove --topic shop.a');
  await source.done('acl add --deny --principal User:app --operation Write --topic shop.a');
  await source.done('acl add --deny --principal User:eve --operation Read --topic shop. --prefixed');
  await source.done('acl add --principal User:zoe --operation Read --topic shop. --prefixed');
  await here.reports(/^acl Allow User:zoe .*: it is not copied for shop\.a, which is promoted/);
  assert.deepEqual((await listAcls(here.client)).map(aclText).sort(), [
    'Allow User:app Write on Topic shop.*',
    'Allow User:zoe Read on Topic shop.b',
    'Deny User:eve Read on Topic shop.b',
  ]);
});

test('ACLs are reported if this cluster has no authorizer', async () => {
  await using pair = await linkedPair(AUTHORIZER);
  await pair.source.done('acl add --principal User:ann --operation Read --topic orders');
  assert.match((await pair.create()).stdout, /1 of the source are not copied: this cluster has no authorizer/);
});

test('quotas are copied and follow the source; one that was set here stays and is reported', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  const quotas = async (): Promise<string> =>
    (await listQuotas(here.client))
      .map(({ entity, values }) => `${entity.user}=${[...values.values()]}`)
      .sort()
      .join(' ');
  for (const user of ['ann', 'bob']) await source.done(`quota set --user ${user} producer_byte_rate=1000`);
  await here.done('quota set --user bob producer_byte_rate=5');
  await pair.create();
  assert.equal(await quotas(), 'ann=1000 bob=5');
  await here.reports(/^quota user bob: producer_byte_rate is 1000 at the source/);
  await source.done('quota set --user ann producer_byte_rate=2000');
  await eventually(async () => (await quotas()) === 'ann=2000 bob=5', 'the new quota');
  for (const user of ['bob', 'ann'])
    await changeQuotas(source.client, { user }, new Map([['producer_byte_rate', null]]));
  await eventually(async () => (await quotas()) === 'bob=5', 'the removal of the quota');
});

test('a promotion waits while quotas or settings of groups cannot be read, unless a right is missing', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders');
  await pair.create();
  for (const step of ['quotas', 'groupSettings'] as const) {
    const failing = t.mock.method(ValueSync.prototype, step, () => Promise.reject(new Error('lost')));
    const { code, stderr } = await here.run('link promote move --quiet-seconds 0 --timeout 2');
    assert.deepEqual([code, /cannot be read or copied: lost.*goes on copying/.test(stderr)], [1, true], stderr);
    failing.mock.restore();
  }
  const refused = new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  t.mock.method(ValueSync.prototype, 'quotas', () => Promise.reject(refused));
  assert.match((await here.done('link promote move --quiet-seconds 0')).stdout, /quotas +cannot be read/);
});

test('schemas keep their ids, and the registry is read-only until the promotion', async () => {
  await using pair = await linkedPair({ consolePort: 0 }, { consolePort: 0 });
  const register = async (url: string | undefined, subject: string, type: string) => {
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: `"${type}"` }),
    };
    return (await (await fetch(new URL(`/subjects/${subject}/versions`, url), request)).json()) as Record<
      string,
      unknown
    >;
  };
  const [theirs, ours] = [pair.sourceServer.consoleUrl, pair.hereServer.consoleUrl];
  await register(theirs, 'a', 'int');
  await register(theirs, 'b', 'string');
  await pair.source.topic('orders');
  await pair.create('--topics orders');
  await eventually(async () => (await fetch(new URL('/schemas/ids/2', ours))).ok, 'the schemas');
  assert.equal((await register(ours, 'b', 'string'))['id'], 2);
  const { error_code: code, message } = await register(ours, 'c', 'long');
  assert.deepEqual([code, /while a link copies _schemas/.test(String(message))], [42205, true]);
  const mode = async (): Promise<unknown> => (await fetch(new URL('/mode', ours))).json();
  assert.deepEqual(await mode(), { mode: 'READONLY' });
  await pair.here.done('link promote move --quiet-seconds 0');
  assert.deepEqual(await mode(), { mode: 'READWRITE' });
  assert.equal((await register(ours, 'c', 'long'))['id'], 3);
});

test('a write to the source after the promotion is reported', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 4);
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  await here.send('orders', 9);
  assert.deepEqual(await here.problems(), []);
  await source.send('orders', 2);
  await here.reports(
    /^late-writes orders: the source has 2 more offsets since the promotion, such as 4 in partition 0/,
  );
  assert.match((await here.run('link verify move')).stdout, /different.*the source goes on to offset 6/);
  await deleteTopics(source.client, ['orders']);
  await source.topic('orders', 1);
  await here.reports(/^late-writes orders: the source has 1 more offset since the promotion, such as 0 in/);
});

test('nothing is copied from another cluster at the address of the source', async () => {
  await using pair = await linkedPair({ port: await freePort() });
  await pair.create();
  await pair.sourceServer.stop();
  await using _ = await Chronik.start({ port: pair.sourceServer.port, topics: ['foreign'] });
  await pair.here.reports(/^source .*the address leads to the cluster/);
  assert.equal(await partitionCounts(pair.here), '');
});

test('a client of the source refuses a cluster that takes the address between two requests', async () => {
  await using own = await Chronik.start({ port: await freePort() });
  const address = { bootstrapServers: [`127.0.0.1:${own.port}`], credentials: '', sourceClusterId: own.clusterId };
  const services = { clock: systemClock, config: { string: () => '' } } as unknown as LinkServices;
  const source = openSource(address, services);
  try {
    await source.metadata([]);
    await own.stop();
    await using _ = await Chronik.start({ port: own.port });
    await assert.rejects(source.metadata([]), (error) => /leads to the cluster \S+, not to /.test(reasonOf(error)));
  } finally {
    source.close();
  }
});

test('offsets that the source deletes go here too, unless the group has its own or the topic is promoted', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  const groups = ['deleted', 'own', 'late'];
  await source.topic('orders', 5);
  for (const group of groups) await source.commit(group, 'orders', 3);
  await pair.create();
  for (const group of groups) await here.reaches(group, 3);
  await here.commit('own', 'orders', 2);
  await source.done('group delete own');
  await source.done('group delete deleted');
  await here.done('link promote move --quiet-seconds 0');
  await source.done('group delete late');
  await source.commit('marker', 'orders', 1);
  await here.reaches('marker', 1);
  // A second round shows that the first one has ended.
  await source.commit('marker', 'orders', 0);
  await here.reaches('marker', 0);
  assert.deepEqual(await Promise.all(groups.map((group) => here.offset(group))), [undefined, 2, 3]);
});
