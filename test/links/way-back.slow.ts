import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  alterLink,
  BrokerConnection,
  changeSettings,
  commitOffsets,
  committedOffsets,
  describeLinks,
  ResourceType,
  sendRecords,
} from '../../src/client/index.ts';
import {
  ErrorCode,
  type ListOffsetsResponse,
  type MetadataResponse,
  type ProduceRequest,
} from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { changeResponses, linkedPair, type Side } from './linked-pair.ts';

const values = async (side: Side): Promise<string> => (await side.done('consume orders -D ,')).stdout;

async function write({ client }: Side, texts: string, topic = 'orders'): Promise<void> {
  const records = [...texts].map((text) => ({ key: null, value: Buffer.from(text), timestamp: Date.now() }));
  await sendRecords(client, { topic, partition: 0 }, records);
}

const put = ({ client }: Side, key: string, value: string | null) =>
  sendRecords(client, { topic: 'orders', partition: 0 }, [
    { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: Date.now() },
  ]);

async function state(side: Side): Promise<Record<string, string | null>> {
  const lines = (await side.done('consume orders --format json')).stdout.trim().split('\n');
  return Object.fromEntries(lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, value]));
}

const CLEANING = { settings: { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 } };

async function compactEagerly({ client }: Side): Promise<void> {
  const eager = { 'delete.retention.ms': '1', 'segment.ms': '20', 'min.cleanable.dirty.ratio': '0' };
  await changeSettings(client, { resourceType: ResourceType.Topic, resourceName: 'orders' }, Object.entries(eager), []);
}

/** Both sides have the records a and b, and the group has read the first. */
async function promoted(...topics: string[]) {
  const pair = await linkedPair();
  for (const topic of ['orders', ...topics]) await pair.source.topic(topic);
  await write(pair.source, 'ab');
  await pair.source.commit('billing', 'orders', 1);
  await pair.create();
  await pair.here.done('link promote move --quiet-seconds 0');
  return pair;
}

test('the way back waits for open transactions, sends each committed record once, and translates offsets', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'c');
  const producer = await TransactionalClient.start(pair.hereServer.port, 'tx', 2);
  await producer.produce('orders', 0, 'aborted');
  await write(here, 'de');
  await here.commit('billing', 'orders', 5);
  assert.match((await here.done('consume orders')).stderr, /open transaction hides offsets 3 to 5 of orders-0/);
  assert.equal((await here.run('link return move')).code, 2);
  const refused = await here.run('link return move --yes --wait 0');
  assert.deepEqual([refused.code, await values(source)], [1, 'a,b,']);
  assert.match(refused.stderr, /a transaction is open here from offset 3 of orders-0 on/);
  await producer.end(false);
  producer.close();
  assert.match((await here.done('link return move --yes')).stdout, /orders +0 +returned +2 +7 +3 +3 .*set +5 +1 +4 /s);
  await write(here, 'f');
  await here.commit('billing', 'orders', 8);
  assert.match((await here.done('link return move --yes')).stdout, /orders +0 +returned +2 +8 +4 +1 /);
  assert.deepEqual([await values(source), await source.offset('billing')], ['a,b,c,d,e,f,', 6]);
});

test('a group that goes back does not skip the late writes at the source', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(source, 'x');
  await write(here, 'c');
  await here.commit('billing', 'orders', 3);
  assert.match((await here.done('link return move --yes')).stdout, /1 other new record.*it repeats records/s);
  assert.deepEqual([await values(source), await source.offset('billing')], ['a,b,x,c,', 2]);
});

const late = (value: string, key: string | null = null) => [
  { key: key === null ? null : Buffer.from(key), value: Buffer.from(value), timestamp: LATE_MS },
];
const ORDERS = { topic: 'orders', partition: 0 };
const LATE_MS = Date.now() - 1_000;

test('the way back does not send fetched late writes again, and no group skips or repeats them', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  for (const value of 'xy') await sendRecords(source.client, ORDERS, late(value));
  await write(here, 'c');
  for (const value of 'xyx') await sendRecords(here.client, ORDERS, late(value));
  await write(here, 'd');
  await here.commit('billing', 'orders', 3);
  await here.commit('audit', 'orders', 7);
  for (let run = 0; run < 2; run++) {
    await here.done('link return move --yes');
    assert.equal(await values(source), 'a,b,x,y,c,x,d,');
    assert.deepEqual([await source.offset('billing'), await source.offset('audit')], [2, 7]);
  }
});

test('a late write that is fetched after a return is not sent by the next one', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await sendRecords(source.client, ORDERS, late('x'));
  await write(here, 'c');
  await here.done('link return move --yes');
  await sendRecords(here.client, ORDERS, late('x'));
  await here.done('link return move --yes');
  assert.equal(await values(source), 'a,b,x,c,');
});

test('a fetched late write stays the last value of its key in a compacted topic', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 0, { 'cleanup.policy': 'compact' });
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  await sendRecords(source.client, ORDERS, late('late', 'k'));
  await put(here, 'k', 'new');
  await sendRecords(here.client, ORDERS, late('late', 'k'));
  await here.done('link return move --yes');
  assert.deepEqual(await state(source), { k: 'late' });
});

test('the way back sends nothing while some groups have no coordinator', async (t) => {
  await using pair = await promoted();
  const { here } = pair;
  changeResponses(t, here, (api, _, response) => {
    const offsets = api === 'Metadata' && (response as MetadataResponse).topics.find(({ isInternal }) => isInternal);
    if (offsets) Object.assign(offsets.partitions[0]!, { leaderId: -1 });
  });
  assert.match((await here.run('link return move --yes')).stderr, /1 partition of __consumer_offsets cannot be listed/);
});

test('the way back explains the reports that follow it, and how to move again', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'c');
  assert.match((await here.done('link status move --partitions')).stdout, /^orders +0 +promoted /m);
  assert.match((await here.done('link return move --yes')).stderr, /as late writes.*To move again, delete the link/);
  await here.reports(/^late-writes orders: .*unless you have gone back/);
  assert.match((await here.done('link delete move --yes')).stderr, /Unless it has run already/);
  await write(source, 'd');
  await source.commit('billing', 'orders', 3);
  await here.done('group delete billing');
  await here.done('topic delete orders');
  await pair.create();
  await here.reaches('billing', 3);
  await here.done('link promote move --quiet-seconds 0');
  assert.equal(await values(here), 'a,b,c,d,');
});

test('before the promotion only the offsets of groups go back', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 10);
  await source.commit('billing', 'orders', 1);
  await pair.create();
  await here.reaches('billing', 1);
  await here.commit('billing', 'orders', 7);
  const { stderr } = await here.done('link return move --yes');
  assert.match(stderr, /No records had to go back.*Start the clients there\.\n$/);
  assert.equal(await source.offset('billing'), 7);
});

test('a reset goes back, and a group that has read on at the source stays there', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await source.commit('unmoved', 'orders', 1);
  await here.reaches('unmoved', 1);
  await here.commit('billing', 'orders', 0);
  await source.commit('unmoved', 'orders', 2);
  await here.done('link return move --yes');
  assert.deepEqual([await source.offset('billing'), await source.offset('unmoved')], [0, 2]);
});

test('a later return leaves a group alone that has gone back, wherever it is at the source by then', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'cde');
  await here.commit('billing', 'orders', 3);
  await here.done('link return move --yes');
  for (const offset of [5, 0]) {
    await source.commit('billing', 'orders', offset);
    assert.match((await here.done('link return move --yes')).stdout, /billing .* unchanged .* gone back before/);
    assert.equal(await source.offset('billing'), offset);
  }
});

test('a reset that follows an earlier return fails the next one', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'cde');
  await here.commit('billing', 'orders', 5);
  await here.done('link return move --yes');
  await here.commit('billing', 'orders', 3);
  assert.match((await here.run('link return move --yes')).stdout, /billing .* failed .* reset it there to 3/);
  await source.commit('billing', 'orders', 3);
  await here.done('link return move --yes');
});

test('a reset during a pause fails the way back', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 10);
  await source.commit('billing', 'orders', 8);
  await pair.create();
  await here.reaches('billing', 8);
  await here.done('link pause move');
  await source.commit('billing', 'orders', 9);
  await here.commit('billing', 'orders', 2);
  assert.match((await here.run('link return move --yes')).stdout, /billing .* failed /);
});

test('a deleted key goes back after compaction has removed its tombstone, and no other key is deleted', async () => {
  await using pair = await linkedPair({}, CLEANING);
  const { source, here } = pair;
  await source.topic('orders', 0, { 'cleanup.policy': 'compact' });
  for (const key of ['kept', 'deleted', 'changed', 'late', 'kept']) await put(source, key, 'old');
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  await compactEagerly(here);
  for (const key of ['late', 'deleted']) await put(here, key, null);
  await put(source, 'late', 'new');
  await eventually(async () => {
    await put(here, 'changed', 'new');
    return !('deleted' in (await state(here)));
  }, 'the removal of the tombstones');
  assert.match((await here.done('link return move --yes')).stdout, /sent 1 tombstone that/);
  assert.doesNotMatch((await here.done('link return move --yes')).stdout, /tombstone/);
  assert.deepEqual(await state(source), { kept: 'old', deleted: null, changed: 'new', late: 'new' });
});

test('a second return neither overwrites nor brings back keys that the source has changed and compacted', async () => {
  await using pair = await linkedPair(CLEANING);
  const { source, here } = pair;
  await source.topic('orders', 0, { 'cleanup.policy': 'compact' });
  await put(source, 'changed', 'mirrored');
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  for (const key of ['changed', 'deleted', 'kept']) await put(here, key, 'returned');
  await here.done('link return move --yes');
  await compactEagerly(source);
  await put(source, 'changed', 'newer');
  await put(source, 'deleted', null);
  await eventually(async () => {
    await put(source, 'other', 'newer');
    return !('deleted' in (await state(source)));
  }, 'the removal of the tombstone');
  await put(here, 'added', 'returned');
  assert.match((await here.done('link return move --yes')).stdout, /orders +0 +returned +1 +5 +4 +1 /);
  assert.deepEqual(await state(source), { changed: 'newer', kept: 'returned', other: 'newer', added: 'returned' });
});

test('records that the source has deleted since their return stay deleted, and no group skips the others', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  // Separate batches, since a fetch returns the deleted part of a batch too.
  for (const texts of ['c', 'de']) {
    await write(here, texts);
    await here.done('link return move --yes');
  }
  await source.done('topic delete-records orders --partitions 0 --before-offset 3 --yes');
  await write(here, 'f');
  await source.commit('lagging', 'orders', 2);
  await here.reaches('lagging', 2);
  await here.commit('lagging', 'orders', 4);
  assert.match(
    (await here.done('link return move --yes')).stdout,
    /orders +0 +returned +2 +6 +4 +1 +the source no longer has all/,
  );
  assert.deepEqual([await values(source), await source.offset('lagging')], ['d,e,f,', 2]);
  await here.commit('lagging', 'orders', 6);
  await here.done('link return move --yes');
  assert.equal(await source.offset('lagging'), 6);
});

test('a source that ends before the returned records gets them again', async (t) => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'c');
  await here.done('link return move --yes');
  let isLost = true;
  changeResponses(t, source, (api, _, response) => {
    isLost &&= api !== 'Produce';
    if (isLost && api === 'ListOffsets')
      Object.assign((response as ListOffsetsResponse).topics[0]!.partitions[0]!, { offset: 2 });
  });
  assert.match((await here.done('link return move --yes')).stdout, /orders +0 +returned +2 +3 +1 +1 /);
});

test('a source that has other records in place of the returned ones gets them again', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  // The marker is an offset without a record, as compaction would leave it.
  const producer = await TransactionalClient.start(pair.sourceServer.port, 'tx', 2);
  await producer.produce('orders', 0, 'x');
  await producer.end(true);
  producer.close();
  await write(here, 'cd');
  const partitions = [{ partition: 0, endOffset: 4, sourceEndOffset: 4, records: 2 }];
  await alterLink(here.client, 'move', 'return', { returns: [{ topic: 'orders', partitions, offsets: [] }] });
  await here.done('link return move --yes');
  assert.equal(await values(source), 'a,b,x,c,d,');
});

test('a topic that was created again after its promotion fails the way back', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await here.done('topic delete orders');
  await here.topic('orders');
  await write(here, 'xyz');
  assert.match((await here.run('link return move --yes')).stderr, /orders was created again here/);
  assert.equal(await values(source), 'a,b,');
});

test('a topic is recorded as returned while another is still being sent', async (t) => {
  await using pair = await promoted('slow');
  const { source, here } = pair;
  for (const topic of ['orders', 'slow']) await write(here, 'c', topic);
  const isRecorded = async () => (await describeLinks(here.client, null))[0]!.returns.length > 0;
  const { ask } = BrokerConnection.prototype;
  const delayed = async function (this: BrokerConnection, ...[api, request, version]: Parameters<typeof ask>) {
    const isSlow = api.name === 'Produce' && (request as ProduceRequest).topicData[0]!.name === 'slow';
    if (isSlow && this.address === source.bootstrap) await eventually(isRecorded, 'the record of the return');
    return ask.call(this, api, request, version);
  };
  t.mock.method(BrokerConnection.prototype, 'ask', delayed as typeof ask);
  assert.match((await here.done('link return move --yes')).stdout, /slow +0 +returned/);
});

for (const [name, accepted, message, atSource] of [
  ['nothing is sent if the link refuses to record returns', 0, /nothing was sent.*not allowed/, 'a,b,'],
  ['a return that the link has not recorded fails', 1, /could not record that orders has gone back/, 'a,b,c,'],
] as const) {
  test(name, async (t) => {
    await using pair = await promoted();
    const { source, here } = pair;
    await write(here, 'c');
    let count = 0;
    changeResponses(t, here, (api, _, response) => {
      if (api === 'AlterLink' && count++ >= accepted)
        Object.assign(response as object, {
          errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
          errorMessage: 'not allowed',
        });
    });
    const { code, stderr } = await here.run('link return move --yes');
    assert.match(stderr, message);
    assert.deepEqual([code, await values(source)], [1, atSource]);
  });
}

test('the way back fails, and leaves the groups alone, if the source does not return what it has taken', async (t) => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'c');
  await here.commit('billing', 'orders', 3);
  changeResponses(t, source, (api, _, response) => {
    if (api === 'ListOffsets')
      Object.assign((response as ListOffsetsResponse).topics[0]!.partitions[0]!, { offset: 2 });
  });
  const { code, stdout } = await here.run('link return move --yes');
  assert.match(stdout, /failed .* the source lacks the record of offset 2/);
  assert.deepEqual([code, await source.offset('billing')], [1, 1]);
});

test('nothing goes back if both registries have new schemas', async () => {
  await using pair = await promoted('_schemas');
  const { source, here } = pair;
  await write(here, 'c');
  await write(here, '1', '_schemas');
  await write(source, '2', '_schemas');
  assert.match((await here.run('link return move --yes')).stderr, /both registries have new schemas/);
  assert.equal(await values(source), 'a,b,');
});

test('delete asks before it discards the way back; a script is stopped only by an unfinished move', async () => {
  await using pair = await promoted();
  const { source, here } = pair;
  await write(here, 'c');
  const declined = await here.run('link delete move', { answer: 'n' });
  assert.match(declined.stderr, /written here: orders-0 from 2\n.*nothing was changed/s);
  await write(source, 'x');
  await here.reports(/^late-writes/);
  assert.equal((await here.run('link delete move')).code, 2);
  const { endOffsets } = JSON.parse((await here.done('link delete move --yes --json')).stdout);
  assert.deepEqual(endOffsets, [{ topic: 'orders', partition: 0, endOffset: 2 }]);
});

test('records that arrive during the way back fail it; an aborted transaction does not', async (t) => {
  await using pair = await promoted();
  const { source, here } = pair;
  const producer = await TransactionalClient.start(pair.hereServer.port, 'tx', 2);
  let meanwhile: (() => Promise<unknown>) | undefined;
  const { ask } = BrokerConnection.prototype;
  const delayed = async function (this: BrokerConnection, ...[api, request, version]: Parameters<typeof ask>) {
    if (api.name === 'Produce' && this.address === source.bootstrap) await meanwhile?.();
    return ask.call(this, api, request, version);
  };
  t.mock.method(BrokerConnection.prototype, 'ask', delayed as typeof ask);
  await write(here, 'c');
  meanwhile = () => producer.produce('orders', 0, 'aborted').then(() => producer.end(false));
  await here.done('link return move --yes');
  producer.close();
  await write(here, 'd');
  meanwhile = () => write(here, 'e');
  assert.match((await here.run('link return move --yes')).stdout, /failed .* more records meanwhile/);
});

test('a redrive continues at a source that gives the returned letters new timestamps', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders');
  await source.topic('dead', 0, { 'message.timestamp.type': 'LogAppendTime' });
  const headers = Object.entries({ topic: 'orders', partition: 0, offset: 99, group: 'workers' }).map(
    ([key, value]) => ({ key: `__dlq.errors.${key}`, value: Buffer.from(`${value}`) }),
  );
  const redrive = async (side: Side, text: string): Promise<void> => {
    const letter = { value: Buffer.from(text), headers, timestamp: Date.now() };
    await sendRecords(side.client, { topic: 'dead', partition: 0 }, [letter]);
    await side.done('share-group redrive workers --from dead --unchecked --to orders');
  };
  await redrive(source, 'a');
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  await redrive(here, 'b');
  await commitOffsets(here.client, 'audit', 'dead', [{ partition: 0, after: 2, metadata: 'its own state' }]);
  await here.done('link return move --yes');
  await redrive(source, 'c');
  assert.equal(await values(source), 'a,b,c,');
  assert.equal((await committedOffsets(source.client, 'audit'))[0]!.metadata, 'its own state');
});
