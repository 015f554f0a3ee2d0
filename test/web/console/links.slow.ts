import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteRecordsBefore, describeLinks } from '../../../src/client/index.ts';
import { linkedPair } from '../../links/linked-pair.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';

type Pair = Awaited<ReturnType<typeof linkedPair>>;
const LINK = '/_api/links/move';

/** Requests to the console of the cluster with the link. */
function consoleOf({ hereServer }: Pair, user?: string) {
  const ask = async (method: string, path: string) => {
    const headers = user === undefined ? {} : { authorization: `Basic ${btoa(`${user}:x`)}` };
    const response = await fetch(`${hereServer.consoleUrl}${path}`, { method, headers });
    const text = await response.text();
    return { status: response.status, text, body: JSON.parse(text) };
  };
  const get = async (path = LINK) => (await ask('GET', path)).body;
  const until = (holds: (link: Awaited<ReturnType<typeof get>>) => boolean) =>
    eventually(async () => holds(await get()), String(holds));
  return { ask, get, until };
}

/** The source deletes offsets 5 to 7 of the topic before they are copied. */
async function stopCopy({ source, here }: Pair, topic: string): Promise<void> {
  const reaches = (state: string) =>
    eventually(async () => {
      const [link] = await describeLinks(here.client, ['move']);
      const partition = link!.topics.find(({ name }) => name === topic)?.partitions[0];
      return partition?.state === state && partition.endOffset === 5;
    }, state);
  await reaches('copying');
  await here.done('link pause move');
  await reaches('paused');
  await source.send(topic, 4);
  await deleteRecordsBefore(source.client, [{ topic, partition: 0, before: 0, after: 8, records: 8 }]);
  await here.done('link resume move');
  await reaches('stopped');
}

test('a link is shown, and changed after a preview that changes nothing', async () => {
  await using pair = await linkedPair({}, { consolePort: 0 });
  const { source, here } = pair;
  const { ask, get, until } = consoleOf(pair);
  assert.deepEqual(await get('/_api/links'), { links: [] });
  assert.equal((await ask('GET', LINK)).status, 404);
  await Promise.all([source.topic('orders', 5), here.topic('taken')]);
  await pair.create('--topics * --no-acls');
  await source.topic('taken');
  await here.reports(/^topic taken/);
  await until(({ progress }) => progress === 1);
  const [{ name, state, lagRecords, lagMs, topicCount }] = (await get('/_api/links')).links;
  assert.deepEqual([name, state, lagRecords, lagMs, topicCount], ['move', 'copying', 0, 0, 1]);
  const { notCopied, actions } = await get();
  assert.deepEqual(
    notCopied.items.map(({ subject }: { subject: string }) => subject),
    ['taken', 'ACLs'],
  );
  assert.deepEqual(actions, ['pause', 'promote', 'failover', 'delete']);

  assert.deepEqual([(await get('/_api/topics/orders')).link, (await get('/_api/topics/taken')).link], ['move', null]);
  assert.equal((await get('/_api/topics?filter=orders')).topics[0].link, 'move');
  const isCopied = async (topic: string, setting: string) => {
    const { settings } = await get(`/_api/settings?type=topic&name=${topic}`);
    return settings.find((each: { name: string }) => each.name === setting).isCopied;
  };
  assert.equal(await isCopied('orders', 'retention.ms'), true);
  assert.equal(await isCopied('orders', 'local.retention.ms'), false);
  assert.equal(await isCopied('taken', 'retention.ms'), false);
  assert.match((await ask('DELETE', '/_api/topics/orders?dryRun=true')).body.warnings[0], /link move copies it again/);

  for (const action of ['pause', 'promote', 'failover'])
    assert.match((await ask('POST', `${LINK}/${action}?dryRun=true`)).body.command, /^chronik link \w+ move/);
  assert.equal((await ask('DELETE', `${LINK}?dryRun=true&deleteCopies=true`)).body.confirm, 'move');
  assert.equal((await get()).state, 'copying');
  assert.equal((await ask('DELETE', LINK)).status, 409, 'it has a copy');

  await ask('POST', `${LINK}/pause`);
  assert.deepEqual((await get()).actions, ['resume', 'failover', 'delete']);
  assert.equal((await ask('POST', `${LINK}/promote`)).status, 409);
  await ask('POST', `${LINK}/resume`);
  const promotion = await ask('POST', `${LINK}/promote`);
  assert.match(
    promotion.body.warnings.join(),
    /as long as their restart takes.*waits for 1 topic without a complete copy/,
  );
  await until((link) => link.state === 'promoting' && link.waitingFor !== null);
  await ask('POST', `${LINK}/cancel`);
  assert.equal((await get()).state, 'copying');

  assert.equal((await ask('DELETE', `${LINK}?deleteCopies=true`)).status, 200);
  assert.equal((await ask('GET', '/_api/topics/orders')).status, 404);
  assert.deepEqual(await get('/_api/links'), { links: [] });
});

test('a stopped partition has its offset and reason, prevents a promotion, and is missing after a failover', async () => {
  await using pair = await linkedPair({}, { consolePort: 0 });
  const { ask, get, until } = consoleOf(pair);
  await pair.source.topic('orders', 5);
  await pair.create();
  await stopCopy(pair, 'orders');
  const [{ topic, partition, offset, reason }] = (await get()).stops.items;
  assert.deepEqual([topic, partition, offset, reason], ['orders', 0, 5, 'deleted']);
  assert.match(JSON.stringify((await get('/_api/overview')).problems), /link move has stopped copying 1 partition/);
  assert.match((await ask('POST', `${LINK}/promote?dryRun=true`)).body.refusal, /1 stopped partition/);
  assert.equal((await ask('POST', `${LINK}/promote`)).status, 409);
  assert.match((await ask('POST', `${LINK}/resume?dryRun=true&acceptGaps=true`)).body.command, /--accept-gaps/);

  assert.match((await ask('POST', `${LINK}/failover`)).body.warnings[0], /the copies lack 4 records/);
  await until(({ state }) => state === 'failed over');
  const { losses, actions } = await get();
  const stop = { reason: 'deleted', offset: 5 };
  assert.deepEqual(losses.items, [{ topic: 'orders', partition: 0, endOffset: 5, records: 4, splitOffsets: [], stop }]);
  assert.deepEqual(actions, ['delete']);
  assert.equal((await get('/_api/topics/orders')).link, null);
});

test('users get only the changes that they may make, and only the names of topics that they may see', async () => {
  const users = ['viewer', 'operator', 'reader'].map((user) => `user_${user}="x"`).join(' ');
  const settings = {
    listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  await using pair = await linkedPair({}, { consolePort: 0, settings });
  const { source, here } = pair;
  await Promise.all([source.topic('orders', 5), source.topic('secret', 5)]);
  await here.topic('secret-taken');
  for (const acl of [
    'viewer --operation Describe --cluster',
    'viewer --operation Describe --topic orders',
    'operator --operation Alter --cluster',
    'reader --operation Read --topic orders',
  ])
    await here.done(`acl add --principal User:${acl}`);
  await pair.create('--topics orders,secret*,secret-absent,secret-none*');
  await source.topic('secret-taken');
  await here.reports(/^topic secret-taken/);
  await stopCopy(pair, 'secret');
  const [viewer, operator, reader] = [
    consoleOf(pair, 'viewer'),
    consoleOf(pair, 'operator'),
    consoleOf(pair, 'reader'),
  ];

  for (const path of [`${LINK}?dryRun=true&deleteCopies=true`, `${LINK}?dryRun=true`]) {
    const { status, text } = await operator.ask('DELETE', path);
    assert.deepEqual([status, text.includes('secret')], [200, false], text);
  }
  await here.run('link promote move', { interrupted: AbortSignal.abort() });
  await viewer.until(({ waitingFor }) => waitingFor === 'it concerns a topic that you may not see');
  for (const path of [LINK, '/_api/links', '/_api/overview']) {
    const { status, text } = await viewer.ask('GET', path);
    assert.deepEqual([status, text.includes('secret')], [200, false], text);
  }
  const { topics, hiddenTopics, stopped, actions } = await viewer.get();
  assert.deepEqual([topics[0].name, hiddenTopics, stopped, actions], ['orders', 1, 1, []]);
  assert.equal((await viewer.ask('POST', `${LINK}/failover?dryRun=true`)).status, 403);
  assert.equal((await operator.ask('POST', `${LINK}/cancel`)).status, 200);

  assert.equal((await reader.ask('GET', LINK)).status, 403);
  assert.equal((await reader.get('/_api/topics/orders')).link, 'move', 'also without DescribeConfigs');
});
