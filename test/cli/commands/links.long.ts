import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteTopics, describeLinks, EARLIEST, findOffsets, sendRecords } from '../../../src/client/index.ts';
import { MirrorLog } from '../../../src/links/mirror/mirror-log.ts';
import type { LinkNote } from '../../../src/log/index.ts';
import { linkedPair, type Side } from '../../links/linked-pair.ts';
import { eventually } from '../../support/patience.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';

const stateOf = async ({ client }: Side): Promise<string> => (await describeLinks(client, ['move']))[0]!.state;

test('moving is check, create and promote', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('shop.orders', 20);
  await source.commit('billing', 'shop.orders', 5);
  const checked = await here.done(`link check --from ${source.bootstrap} --topics shop.*`);
  assert.match(checked.stdout, /shop\.orders +1 +20 +\d+ B\n\nGroups: 1,/);
  assert.deepEqual((await here.client.metadata(null)).topics, []);
  assert.match((await pair.create('--topics shop.*')).stderr, /created the link move, which copies 1 topic;/);
  assert.match((await here.done('link verify move')).stdout, /shop\.orders +0 +equal +0 +20 +20/);
  await eventually(
    async () => /shop\.orders +copying +1 +100 % +0 +0 ms/.test((await here.done('link status move')).stdout),
    'no lag',
  );
  assert.match(
    (await here.done('link status move --partitions')).stdout,
    /shop\.orders +0 +copying +\d+ +0 +20 +20 +0/,
  );
  const { lagRecords, progress, topics } = JSON.parse((await here.done('link status move --json')).stdout);
  assert.deepEqual([lagRecords, progress, topics[0].partitions[0].stopOffset], [0, 1, null]);
  assert.match((await here.done('link list')).stdout, /move +copying +127\.0\.0\.1:\d+ +1 +0 +0/);
  assert.match((await here.run('link delete move')).stderr, /still copies shop\.orders/);
  const { stderr } = await here.done('link promote move --quiet-seconds 1');
  assert.match(
    stderr,
    /Producers pause for as long as their restart takes.*1 topic of the link move takes writes now/s,
  );
  await here.send('shop.orders', 1);
  assert.equal(await here.offset('billing'), 5);
  await here.done('link verify move');
  await here.done('link delete move');
  assert.equal((await here.done('link list --json')).stdout, '[]\n');
});

test('check reports taken names and open transactions, and an unreachable source by its option', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await Promise.all([source.topic('orders', 2), here.topic('orders')]);
  const producer = await TransactionalClient.start(pair.sourceServer.port, 'tx', 2);
  await producer.produce('orders', 0, 'open');
  producer.close();
  const check = `link check --from ${source.bootstrap} --topics`;
  const { code, stdout } = await here.run(`${check} * --json`);
  const findings = JSON.parse(stdout).findings.map(
    ({ level, kind, subject }: Record<string, string>) => `${level} ${kind} ${subject}`,
  );
  assert.deepEqual(
    [code, findings],
    [1, ['error topic orders', 'warning schemas _schemas', 'warning transaction orders-0']],
  );
  assert.equal((await here.run(`${check} nothing`)).code, 1);
  assert.match((await here.run(`link check --from ${here.bootstrap} --topics *`)).stdout, /must be another cluster/);
  await pair.sourceServer.stop();
  assert.match((await here.run(`${check} *`)).stderr, /cannot read the source: no broker answers .* --from HOST:PORT/);
});

test('a promotion that cannot end fails and is cancelled; an interrupted one goes on', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 2);
  await pair.create();
  const producer = await TransactionalClient.start(pair.sourceServer.port, 'tx', 2);
  await producer.produce('orders', 0, 'open');
  const late = await here.run('link promote move --quiet-seconds 0 --timeout 1');
  assert.deepEqual([late.code, await stateOf(here)], [1, 'copying']);
  const interrupted = await here.run('link promote move', { interrupted: AbortSignal.abort() });
  assert.deepEqual([interrupted.code, await stateOf(here)], [130, 'promoting']);
  await here.done('link promote move --cancel');
  assert.equal(await stateOf(here), 'copying');
  await producer.end(true);
  producer.close();
  await here.done('link promote move');
});

test('a promotion is also cancelled if its pattern matches a topic that was promoted earlier', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  for (const name of ['shop.a', 'shop.b']) await source.topic(name);
  await pair.create();
  await here.done('link promote move --topics shop.a --quiet-seconds 0');
  const { code, stderr } = await here.run('link promote move --topics shop.* --quiet-seconds 600 --timeout 1');
  assert.deepEqual([code, /the link goes on copying/.test(stderr)], [1, true], stderr);
  assert.match((await here.run('link promote move --topics shop.a --cancel')).stderr, /shop\.a: it is promoted/);
});

test('promote fails if the source got records right before the fence, and the status names them', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await pair.create();
  const { fence } = MirrorLog.prototype;
  t.mock.method(MirrorLog.prototype, 'fence', function (this: MirrorLog, note: LinkNote) {
    fence.call(this, note, 7);
  });
  const { code, stdout, stderr } = await here.run('link promote move --quiet-seconds 0');
  assert.deepEqual([code, /the copy lacks records\. The topics take writes/.test(stderr)], [1, true], stderr);
  assert.match(stdout, /MISSING\norders +0 +5 +7 +2\n/);
  await source.send('orders', 2);
  await here.reports(/^late-writes orders: the source has 2 more offsets since the promotion, such as 5 in/);
});

test('promote fails if a failover ends its wait, but not because of an earlier one', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  for (const name of ['a', 'b']) await source.topic(name);
  await pair.create();
  const waiting = here.run('link promote move --topics a --quiet-seconds 600');
  await eventually(async () => /a +promoting/.test((await here.done('link status move')).stdout), 'the promotion');
  await here.done('link failover move --topics a --yes');
  const { code, stderr } = await waiting;
  assert.deepEqual([code, /a failover has ended the wait for a,/.test(stderr)], [1, true], stderr);
  await here.done('link promote move --quiet-seconds 0');
  const again = await here.run('link promote move --topics a --quiet-seconds 0');
  assert.deepEqual([again.code, /a has failed over, and may lack records/.test(again.stderr)], [1, true], again.stderr);
});

test('a failover does not call the copy complete while a topic has none', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await Promise.all([source.topic('orders', 1), here.topic('taken')]);
  await pair.create();
  await source.topic('taken', 1);
  await here.reports(/^topic taken/);
  await here.caughtUp('move', 1);
  const { stderr } = await here.done('link failover move --yes');
  assert.match(stderr, /1 topic of the source had no complete copy/);
  assert.doesNotMatch(stderr, /No record is known to be missing/);
});

test('a paused link is not verified as equal, and its failover asks the source what is missing', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await pair.create();
  await here.caughtUp('move', 5);
  assert.match((await here.done('link pause move')).stderr, /^paused the link move/);
  await eventually(
    async () => /paused/.test((await here.done('link status move --partitions')).stdout.split('\n')[3]!),
    'the pause',
  );
  await source.send('orders', 3);
  const verified = await here.run('link verify move --wait 0');
  assert.deepEqual([verified.code, /incomplete.*has not reached offset 8/.test(verified.stdout)], [1, true]);
  assert.match((await here.done('link status move')).stdout, /orders +paused +1 +- +- /);
  assert.equal(JSON.parse((await here.done('link list --json')).stdout)[0].lag, null);
  for (const line of ['link failover move', 'link delete move --delete-copies'])
    assert.deepEqual([(await here.run(line)).code, await stateOf(here)], [2, 'paused']);
  assert.equal((await here.run('link failover move', { answer: 'n' })).code, 130);
  const { stdout, stderr } = await here.done('link failover move --yes');
  assert.match(stderr, /Producers pause.*after it was last read is missing/s);
  assert.match(stdout, /MISSING\norders +0 +5 +8 +3\n/);
  assert.doesNotMatch(stdout + stderr, /No record is known|late-writes/);
  await source.send('orders', 3);
  await here.reports(/^late-writes orders: the source has 3 more offsets that the failover did not know of/);
});

test('a failover shows what is missing', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  const producer = await TransactionalClient.start(pair.sourceServer.port, 'tx', 2);
  await producer.produce('orders', 0, 'open');
  producer.close();
  await source.send('orders', 2);
  await pair.create();
  await here.caughtUp('move', 5);
  await pair.sourceServer.stop();
  assert.match((await here.done('link failover move --yes')).stdout, /MISSING\norders +0 +5 +8 +3\n/);
  await here.send('orders', 1);
});

test('a failover warns of a transaction that is visible in one topic and missing in another', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  for (const topic of ['credits', 'debits', 'plain']) await source.topic(topic, 1);
  const slow = await TransactionalClient.start(pair.sourceServer.port, 'slow', 2);
  const transfer = await TransactionalClient.start(pair.sourceServer.port, 'transfer', 2);
  await slow.produce('debits', 0, 'open');
  for (const topic of ['credits', 'debits']) await transfer.produce(topic, 0, 'transfer');
  await transfer.end(true);
  for (const producer of [slow, transfer]) producer.close();
  await pair.create();
  await here.caughtUp('move', 3);
  const { splitTransactions, transactionalTopics } = JSON.parse(
    (await here.done('link failover move --yes --json')).stdout,
  );
  assert.ok(splitTransactions.some(({ topic }: { topic: string }) => topic === 'debits'));
  assert.deepEqual(transactionalTopics, ['credits']);
});

test('verify shows the offsets of groups on both sides, and fails if one is missing or has diverged', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 10);
  for (const group of ['billing', 'moved']) await source.commit(group, 'orders', 2);
  await pair.create();
  // The first offsets can be copied before the records, and are then behind.
  const inSync = /billing +orders +0 +equal +2 +2\nmoved +orders +0 +equal /;
  await eventually(async () => inSync.test((await here.done('link verify move')).stdout), 'equal offsets');
  await here.commit('moved', 'orders', 8);
  const [{ groups }] = JSON.parse((await here.done('link verify move --json')).stdout);
  assert.deepEqual(groups[1], { group: 'moved', source: 2, here: 8, result: 'ahead' });
  await source.commit('moved', 'orders', 3);
  await here.reports(/^diverged moved/);
  await here.done('link pause move');
  await paused(here, 'orders');
  await source.commit('new', 'orders', 1);
  const { code, stdout, stderr } = await here.run('link verify move --wait 0');
  assert.match(stdout + stderr, /moved .* diverged +3 +8\nnew .* missing +1 +-\n.*2 groups could skip/s);
  assert.equal(code, 1);
});

test('consume hints at --decode once, and only on a terminal', async () => {
  await using pair = await linkedPair();
  const { source } = pair;
  await source.topic('orders');
  const framed = { key: null, value: Buffer.from([0, 0, 0, 0, 7, 2]), timestamp: Date.now() };
  await sendRecords(source.client, { topic: 'orders', partition: 0 }, [framed, framed]);
  assert.equal((await source.run('consume orders', { columns: 80 })).stderr.match(/--decode/g)?.length, 1);
  assert.doesNotMatch((await source.done('consume orders')).stderr, /--decode/);
});

test('a failover does not call a copy complete whose source was created again', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await pair.create();
  await here.caughtUp('move', 5);
  await deleteTopics(source.client, ['orders']);
  await source.topic('orders', 2);
  await here.reports(/^topic orders: the source has created it again/);
  await eventually(async () => /1 stopped/.test((await here.done('link status move')).stdout), 'the stop');
  const { stdout, stderr } = await here.done('link failover move --yes');
  assert.match(stdout, /MISSING\norders +0 +5 .* unknown\n.*OFFSET\norders +0 +recreated +5\n/s);
  assert.doesNotMatch(stderr, /No record is known to be missing/);
});

test('delete removes the copies only if asked to, and other commands name a missing link', async () => {
  await using pair = await linkedPair();
  await pair.source.topic('orders', 1);
  await pair.create();
  assert.equal((await pair.here.run('link update move')).code, 2);
  assert.match(
    (await pair.here.done('link delete move --delete-copies --yes')).stderr,
    /deleted the link move and 1 topic/,
  );
  for (const command of ['status', 'pause', 'resume', 'verify', 'promote', 'failover', 'delete'])
    assert.deepEqual(await pair.here.run(`link ${command} move`), {
      code: 1,
      stdout: '',
      stderr: 'chronik: There is no link move.\n',
    });
});

const paused = (here: Side, topic: string): Promise<unknown> =>
  eventually(
    async () => new RegExp(`${topic} +0 +paused`).test((await here.done('link status move --partitions')).stdout),
    'the pause',
  );

test('the lag is known again after a pause, and a failover in a pause without a source calls the loss unknown', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await pair.create();
  await here.caughtUp('move', 5);
  await here.done('link pause move');
  await paused(here, 'orders');
  await here.done('link resume move');
  await eventually(async () => /copying +1 +100 % +0 /.test((await here.done('link status move')).stdout), 'no lag');
  await here.done('link pause move');
  await paused(here, 'orders');
  await pair.sourceServer.stop();
  assert.match((await here.done('link failover move --yes')).stdout, /MISSING\norders +0 +5 +- +unknown\n/);
});

test('verify does not pass over records behind an open transaction, but waits for its end', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  for (const name of ['a', 'b']) await source.topic(name, 2);
  const producer = await TransactionalClient.start(pair.sourceServer.port, 'tx', 2);
  for (const name of ['a', 'b']) {
    await producer.produce(name, 0, 'open');
    await source.send(name, 1);
  }
  await pair.create();
  await here.caughtUp('move', 2);
  const held = await here.run('link verify move --topics a --wait 0');
  assert.equal(held.code, 1);
  assert.match(held.stdout, /incomplete.*offsets 2 to 3 were not compared: a transaction is open/);
  const waiting = here.run('link verify move --topics b');
  await here.done('link failover move --topics a --yes');
  assert.match((await here.run('link verify move --topics a')).stdout, /different.*offsets 2 to 3 were not copied/);
  await producer.end(true);
  producer.close();
  assert.match((await waiting).stdout, /b +0 +equal +0 +[45] +4/);

  assert.match((await here.done('link promote move --cancel')).stderr, /no promotion is waiting/);
  const { stdout, stderr } = await here.done('link promote move --quiet-seconds 0');
  assert.match(stderr, /1 topic of the link move takes writes now, besides 1 opened earlier/);
  assert.match(stdout, /MISSING\na \(opened earlier\) +0 +2 +4 +2\n/);
});

test('a topic that validates schemas is promoted only with them, and --no-schemas warns of it', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('_schemas', 1, { 'cleanup.policy': 'compact' });
  await source.topic('orders', 0, { 'value.payload.validation': 'true' });
  const warning = /schemas +orders +it validates schemas, but the link copies none/;
  assert.match((await here.done(`link check --from ${source.bootstrap} --topics * --no-schemas`)).stdout, warning);
  assert.match((await pair.create('--topics * --no-schemas')).stdout, warning);
  await here.done('link update move --schemas-topic _schemas');
  await here.caughtUp('move', 1);
  await here.done('link pause move --topics _schemas');
  await source.send('_schemas', 1);
  const { code, stderr } = await here.run('link promote move --topics orders --quiet-seconds 0');
  assert.deepEqual(
    [code, /orders validates schemas, and the copy of _schemas is paused/.test(stderr)],
    [1, true],
    stderr,
  );
  await here.done('link resume move --topics _schemas');
  await here.done('link promote move --topics orders --quiet-seconds 0');
  assert.equal((await describeLinks(here.client, ['move']))[0]!.topics[0]!.partitions[0]!.endOffset, 2);
});

test('a topic that validates schemas is not promoted if the source does not show them', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 0, { 'value.payload.validation': 'true' });
  await pair.create('--topics orders --schemas-topic hidden');
  await here.caughtUp('move', 0);
  const { code, stderr } = await here.run('link promote move --quiet-seconds 0');
  assert.deepEqual(
    [code, /the link has no copy of _schemas: set kafkastore.topic=hidden.*--no-schemas/.test(stderr)],
    [1, true],
    stderr,
  );
  await here.done('link update move --no-schemas');
  await here.done('link promote move --quiet-seconds 0');
});

test('an idle copy follows the log start, and a promotion waits for that', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  const startsAt = async (offset: number): Promise<boolean> =>
    (await findOffsets(here.client, 'orders', [0], EARLIEST, false)).get(0)!.offset === offset;
  await source.topic('orders', 9);
  await pair.create();
  await here.caughtUp('move', 9);
  for (const offset of [1, 2]) {
    await source.done(`topic delete-records orders --before-offset ${offset} --yes`);
    await eventually(() => startsAt(offset), `the log start ${offset}`);
  }
  const slow = t.mock.method(MirrorLog.prototype, 'deleteBefore', () => {});
  await source.done('topic delete-records orders --before-offset 5 --yes');
  const promoting = here.done('link promote move --quiet-seconds 0');
  await eventually(
    async () => /still has offsets 2 to 4, which/.test((await here.done('link status move')).stdout),
    'the promotion waits',
  );
  slow.mock.restore();
  await promoting;
  assert.ok(await startsAt(5));
});

test('deleting records of a copy, and verifying a topic that the source has deleted, name the reason', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 2);
  await pair.create();
  await here.caughtUp('move', 2);
  for (const option of ['--dry-run', '--yes']) {
    const { code, stderr } = await here.run(`topic delete-records orders --all ${option}`);
    assert.deepEqual([code, /copy of a link: delete the records at the source/.test(stderr)], [1, true], stderr);
  }
  await deleteTopics(source.client, ['orders']);
  assert.match((await here.run('link verify move')).stdout, /incomplete.*the topic does not exist at the source/);
});

test('a promotion whose cluster stops answering says that it may go on', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders');
  await pair.create();
  const waiting = here.run('link promote move --quiet-seconds 600');
  await eventually(async () => (await stateOf(here)) === 'promoting', 'the promotion');
  await pair.hereServer.stop();
  const { code, stderr } = await waiting;
  assert.deepEqual([code, /The promotion may go on: start no producers/.test(stderr)], [1, true], stderr);
});

test('a missing right is named', async () => {
  const settings = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  await using pair = await linkedPair({}, { settings });
  assert.match((await pair.here.run('link list')).stderr, /lacks Describe on the cluster/);
  assert.match((await pair.here.run('link pause move')).stderr, /lacks Alter on the cluster/);
});
