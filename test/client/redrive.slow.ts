import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, type TestContext, test } from 'node:test';
import { restoreGroups } from '../../src/backup/restore-groups.ts';
import {
  BrokerUnavailableError,
  commitOffsets,
  committedOffsets,
  createTopics,
  deleteRecordsBefore,
  deleteTopics,
  existingTopics,
  Fetcher,
  KafkaClient,
  KafkaError,
  planRecordDeletion,
  redriveDeadLetters,
  sendBatch,
  sendRecords,
  visibleRecords,
} from '../../src/client/index.ts';
import { ApiKey, buildBatch, ErrorCode, type OffsetCommitRequest } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

let chronik: Chronik;
let kafka: KafkaClient;
before(async () => {
  chronik = await Chronik.start();
  kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
});
after(async () => {
  kafka.close();
  await chronik.stop();
});

/** Returns the id of the topic. */
async function create(name: string, isAgain = false): Promise<string> {
  if (isAgain) await deleteTopics(kafka, [name]);
  await createTopics(kafka, [{ name, partitions: 1, replicationFactor: 1, settings: [] }]);
  return (await existingTopics(kafka, [name]))[0]!.topicId;
}

const send = (topic: string, value: string | null, headers = letterHeaders({}), timestamp = Date.now()) =>
  sendRecords(kafka, { topic, partition: 0 }, [
    { value: value === null ? null : Buffer.from(value), headers, timestamp },
  ]);

function letterHeaders(fields: Record<string, string | number>) {
  return Object.entries(fields).map(([key, value]) => ({ key: `__dlq.errors.${key}`, value: Buffer.from(`${value}`) }));
}

const letterOf = (topic: string, offset: number, topicId?: string) =>
  letterHeaders({ topic, partition: 0, offset, ...(topicId !== undefined && { 'topic.id': topicId }) });

const redrive = async (topic: string, sendsUnchecked = true) =>
  redriveDeadLetters(kafka, {
    targets: (await kafka.metadata(null)).topics.map(({ name }) => name!),
    topic,
    memory: `${topic}.redrive`,
    accepts: () => true,
    isDryRun: false,
    sendsUnchecked,
  });

async function values(topic: string): Promise<string[]> {
  const fetched = await new Fetcher(kafka).read({ topic, partition: 0, offset: 0 }, { maxBytes: 1e6, maxWaitMs: 0 });
  return [...visibleRecords(fetched)].flat().map(({ value }) => String(value));
}

test('neither aborted dead letters nor aborted originals are sent back', async (t) => {
  const id = await create('a');
  await create('a.dead');
  const producer = await TransactionalClient.start(chronik.port, 'a', 2);
  t.after(() => producer.close());
  await producer.produce('a', 0, 'aborted original');
  await send('a.dead', 'aborted original', letterOf('a', 0, id));
  await assert.rejects(redrive('a.dead'), /a transaction is open/);
  await producer.produce('a.dead', 0, 'aborted letter', { headers: letterOf('a', 99, id) });
  await producer.end(false);
  await send('a.dead', 'committed letter', letterOf('a', 99, id));
  await send('a', 'later');
  await eventually(
    async () => (await values('a.dead')).length === 2 && (await values('a')).length === 1,
    'the markers',
  );
  await redrive('a.dead');
  assert.deepEqual(await values('a'), ['later', 'committed letter']);
});

for (const source of ['dlq', 'connect']) {
  test(`the copy of an aborted record stays in its letter, also when the original is gone: ${source}`, async (t) => {
    const [topic, dead] = [`aborted-${source}`, `aborted-${source}.dead`];
    await Promise.all([create(topic), create(dead)]);
    const headers = (offset: number) =>
      letterOf(topic, offset).map(({ key, value }) => ({ key: key.replace('dlq', source), value }));
    const producer = await TransactionalClient.start(chronik.port, topic, 2);
    t.after(() => producer.close());
    await send(topic, 'committed');
    await producer.produce(topic, 0, 'aborted');
    await producer.end(false);
    await send(topic, 'later');
    await eventually(async () => (await values(topic)).length === 2, 'the marker');
    await send(dead, 'aborted', headers(1));
    await send(dead, 'committed', headers(0));
    assert.deepEqual(await redrive(dead, false), [{ origin: topic, sent: 1, lost: 0, skipped: 0 }]);
    assert.deepEqual(await values(topic), ['committed', 'later', 'committed']);

    await send(dead, 'aborted', headers(1));
    await deleteRecordsBefore(kafka, await planRecordDeletion(kafka, [{ topic, partition: 0 }], 'all'));
    await assert.rejects(redrive(dead, false), /dead letter at offset 2 .* may be of an aborted transaction/);
    // The refusal has not skipped the letter.
    assert.deepEqual(await redrive(dead), [{ origin: topic, sent: 1, lost: 0, skipped: 0 }]);
  });
}

test('a record of a later topic of the same name is not taken for the original', async () => {
  const id = await create('b');
  await create('b.dead');
  await send('b.dead', 'copy', letterOf('b', 0, id));
  await send('b.dead', null, letterOf('b', 0, id), Date.now() + 1_000);
  await send('b.dead', null, letterOf('b', 0), Date.now() - 1_000);
  await create('b', true);
  await send('b', 'new');
  assert.deepEqual(await redrive('b.dead'), [{ origin: 'b', sent: 1, lost: 2, skipped: 0 }]);
  assert.deepEqual(await values('b'), ['new', 'copy']);
});

test('progress applies to a restored copy of the dead-letter topic, but not to another topic of its name', async () => {
  await create('c');
  await create('c.dead');
  const timestamp = Date.now();
  await send('c.dead', 'first', letterOf('c', 9), timestamp);
  await redrive('c.dead');
  const { committed, metadata } = (await committedOffsets(kafka, 'c.dead.redrive'))[0]!;
  for (const value of ['first', 'second']) {
    await create('c.dead', true);
    await send('c.dead', value, letterOf('c', 9), timestamp);
    await commitOffsets(kafka, 'c.dead.redrive', 'c.dead', [{ partition: 0, after: committed, metadata: metadata! }]);
    await redrive('c.dead');
  }
  assert.deepEqual(await values('c'), ['first', 'second']);
});

/** Creates the topic again, and returns a function that restores the progress of its redrives. */
async function replace(topic: string, change = (metadata: string) => metadata) {
  const group = `${topic}.redrive`;
  const offsets = (await committedOffsets(kafka, group)).map((each) => ({ ...each, metadata: change(each.metadata!) }));
  await create(topic, true);
  const { topicId } = (await kafka.metadata([topic])).topics[0]!;
  return (endOffset: number) =>
    restoreGroups(kafka, [
      { name: topic, topicId, groups: [{ group, offsets, savedMs: 0 }], partitions: [{ endOffset, wasEmpty: true }] },
    ]);
}

const lettersFor = (topic: string, ...texts: string[]) =>
  texts.map((text) => ({ value: Buffer.from(text), headers: letterOf(topic, 99), timestamp: 1_000 }));

test('progress applies to a copy that has the same letters in other batches', async (t) => {
  await create('moved');
  await create('moved.dead');
  const place = { topic: 'moved.dead', partition: 0 };
  const letters = lettersFor('moved', 'a', 'b', 'c', 'd');
  await sendBatch(kafka, place, buildBatch(letters.slice(0, 2), { producerId: 77, producerEpoch: 0, baseSequence: 0 }));
  await redrive('moved.dead');
  // The next run finds only an aborted letter and its marker.
  const producer = await TransactionalClient.start(chronik.port, 'moved', 2);
  t.after(() => producer.close());
  await producer.produce('moved.dead', 0, 'aborted');
  await producer.end(false);
  await eventually(async () => {
    await redrive('moved.dead');
    return (await committedOffsets(kafka, 'moved.dead.redrive'))[0]!.committed === 4;
  }, 'the marker');
  const restore = await replace('moved.dead');
  await sendRecords(kafka, place, letters);
  await restore(4);
  await redrive('moved.dead');
  assert.deepEqual(await values('moved'), ['a', 'b', 'c', 'd']);
});

test('progress without the checksum of a record applies to a copy with the same batch', async () => {
  await create('former');
  await create('former.dead');
  const batch = buildBatch(lettersFor('former', 'a'), { producerId: 78, producerEpoch: 0, baseSequence: 0 });
  const fill = () => sendBatch(kafka, { topic: 'former.dead', partition: 0 }, batch);
  await fill();
  await redrive('former.dead');
  const restore = await replace('former.dead', (metadata) => metadata.split(' ').slice(0, 2).join(' '));
  await fill();
  await restore(1);
  assert.deepEqual(await redrive('former.dead'), []);
});

test('nothing is sent again from a backup that ends before the progress', async () => {
  await create('short');
  await create('short.dead');
  const place = { topic: 'short.dead', partition: 0 };
  await sendRecords(kafka, place, lettersFor('short', 'a', 'b'));
  await redrive('short.dead');
  const restore = await replace('short.dead');
  await sendRecords(kafka, place, lettersFor('short', 'a'));
  await restore(1);
  assert.deepEqual(await redrive('short.dead'), []);
});

test('a record that its topic refuses is reported, and neither blocks nor repeats the others', async () => {
  await create('open');
  await create('mixed.dead');
  const settings = [['confluent.value.schema.validation', 'true']] as const;
  await createTopics(kafka, [{ name: 'strict', partitions: 1, replicationFactor: 1, settings }]);
  await send('mixed.dead', 'job', letterOf('open', 99));
  await send('mixed.dead', 'no schema', letterOf('strict', 99));
  const tombstone = { key: Buffer.from('k'), value: null, headers: letterOf('strict', 100), timestamp: Date.now() };
  await sendRecords(kafka, { topic: 'mixed.dead', partition: 0 }, [tombstone]);
  await assert.rejects(
    redrive('mixed.dead'),
    /sent 2 records back, and skipped 1 dead letter .* offset 1 of mixed.dead-0: .*does not begin with a schema id/,
  );
  assert.deepEqual(await redrive('mixed.dead'), []);
  assert.deepEqual([await values('open'), await values('strict')], [['job'], ['null']]);
});

test('letters are not skipped because the clock of the command is wrong', async (context) => {
  await create('timely');
  await create('timely.dead');
  await send('timely.dead', 'job', letterOf('timely', 99));
  const { now } = Date;
  // The broker in this process shares the clock, so only the timestamps of the records may be wrong.
  const wrong = context.mock.method(
    Date,
    'now',
    () => now() + (/recordsToSend/.test(new Error().stack!) ? 7_200_000 : 0),
  );
  await assert.rejects(redrive('timely.dead'), { code: ErrorCode.INVALID_TIMESTAMP });
  wrong.mock.restore();
  await redrive('timely.dead');
  assert.deepEqual(await values('timely'), ['job']);
});

test('records are sent back in batches that their topic takes, and only one that is too large is skipped', async () => {
  await create('large.dead');
  const settings = [['max.message.bytes', '1000']] as const;
  await createTopics(kafka, [{ name: 'small', partitions: 1, replicationFactor: 1, settings }]);
  const fitting = [...'abcdefg'].map((letter) => letter.repeat(letter === 'c' ? 5_000 : 400));
  for (const value of fitting.toSpliced(4, 0, randomBytes(2_000).toString('base64')))
    await send('large.dead', value, letterOf('small', 99, 'gone'));
  await assert.rejects(redrive('large.dead'), /sent 7 records back, and skipped 1 dead letter .* offset 4 /);
  assert.deepEqual(await redrive('large.dead'), []);
  assert.deepEqual(await values('small'), fitting);
});

test('letters for a topic or partition that no longer exists are lost, and the others are sent once', async () => {
  await create('left');
  await create('left.dead');
  await send('left.dead', 'first', letterOf('left', 99));
  await send('left.dead', 'no topic', letterOf('deleted', 0));
  await send('left.dead', 'no partition', letterHeaders({ topic: 'left', partition: 1, offset: 0 }));
  await send('left.dead', 'last', letterOf('left', 99));
  assert.deepEqual(await redrive('left.dead'), [
    { origin: 'left', sent: 2, lost: 1, skipped: 0 },
    { origin: 'deleted', sent: 0, lost: 1, skipped: 0 },
  ]);
  assert.deepEqual(await redrive('left.dead'), []);
  assert.deepEqual(await values('left'), ['first', 'last']);
});

for (const errorCode of [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.NONE]) {
  const missing = errorCode === ErrorCode.NONE ? 'partition' : 'topic';
  test(`a letter is not lost because one node does not know its ${missing} yet`, async (t) => {
    const topic = `new-${missing}`;
    await create(topic);
    await create(`${topic}.dead`);
    await send(`${topic}.dead`, 'job', letterOf(topic, 99));
    const metadata = kafka.metadata.bind(kafka);
    const lagging = t.mock.method(kafka, 'metadata', async (...request: Parameters<typeof metadata>) => {
      const answer = await metadata(...request);
      if (request[0]?.includes(topic) !== true) return answer;
      return { ...answer, topics: answer.topics.map((each) => ({ ...each, errorCode, partitions: [] })) };
    });
    await assert.rejects(redrive(`${topic}.dead`), { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    lagging.mock.restore();
    assert.deepEqual(await redrive(`${topic}.dead`), [{ origin: topic, sent: 1, lost: 0, skipped: 0 }]);
  });
}

test('nothing is sent twice because the original of another letter cannot be read yet', async (t) => {
  await create('ready');
  const id = await create('pending');
  await create('pending.dead');
  const producer = await TransactionalClient.start(chronik.port, 'pending', 2);
  t.after(() => producer.close());
  await producer.produce('pending', 0, 'open');
  await send('pending.dead', 'job', letterOf('ready', 99));
  await send('pending.dead', null, letterOf('pending', 0, id));
  await assert.rejects(redrive('pending.dead'), /a transaction is open/);
  await producer.end(true);
  await eventually(async () => (await values('pending')).length === 1, 'the marker');
  await redrive('pending.dead');
  assert.deepEqual([await values('ready'), await values('pending')], [['job'], ['open', 'open']]);
});

test('after an error while sending, the next run continues at the letter that failed', async (t) => {
  for (const name of ['allowed', 'denied', 'denied.dead']) await create(name);
  const letters = ['allowed', 'absent', 'denied', 'allowed'].map((topic, index) => {
    return { value: Buffer.from(`${index}`), headers: letterOf(topic, 99), timestamp: Date.now() };
  });
  await sendRecords(kafka, { topic: 'denied.dead', partition: 0 }, letters);
  const metadata = kafka.metadata.bind(kafka);
  const denial = t.mock.method(kafka, 'metadata', (...request: Parameters<typeof metadata>) => {
    const isDenied = request[0]?.includes('denied') === true && /leaderOf/.test(new Error().stack!);
    return isDenied ? Promise.reject(new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)) : metadata(...request);
  });
  await assert.rejects(redrive('denied.dead'), /AUTHORIZATION_FAILED.*sent 1 record back.* 1 dead letter/);
  await assert.rejects(redrive('denied.dead'), /AUTHORIZATION_FAILED$/);
  denial.mock.restore();
  await redrive('denied.dead');
  assert.deepEqual([await values('allowed'), await values('denied')], [['0', '3'], ['2']]);
});

test('a connection error tells of the letters that were skipped before it', async (t) => {
  for (const name of ['near', 'far', 'far.dead']) await create(name);
  await send('far.dead', null, letterOf('near', 99));
  await send('far.dead', 'job', letterOf('far', 99));
  const metadata = kafka.metadata.bind(kafka);
  t.mock.method(kafka, 'metadata', (...request: Parameters<typeof metadata>) => {
    const isCut = request[0]?.includes('far') === true && /leaderOf/.test(new Error().stack!);
    return isCut ? Promise.reject(new BrokerUnavailableError('host:1', 'refused', 'refused')) : metadata(...request);
  });
  await assert.rejects(redrive('far.dead'), /host:1: refused.*skipped 1 dead letter/);
});

test('each run keeps the progress of all partitions from expiring', async (t) => {
  await create('quiet');
  await createTopics(kafka, [{ name: 'quiet.dead', partitions: 2, replicationFactor: 1, settings: [] }]);
  await send('quiet.dead', 'job', letterOf('quiet', 99));
  await redrive('quiet.dead');
  const before = await committedOffsets(kafka, 'quiet.dead.redrive');
  const ask = t.mock.method(await kafka.coordinator('quiet.dead.redrive'), 'ask');
  await redrive('quiet.dead');
  const commits = ask.mock.calls.filter(({ arguments: [api] }) => api.apiKey === ApiKey.OffsetCommit);
  assert.deepEqual(
    commits.map(({ arguments: [, request] }) => (request as OffsetCommitRequest).topics[0]!.partitions.length),
    [2],
  );
  assert.deepEqual(await committedOffsets(kafka, 'quiet.dead.redrive'), before);
});

test('originals do not keep the memory of their fetches', async (t) => {
  const id = await create('sparse');
  await create('sparse.dead');
  const record = { key: Buffer.from('k'), value: Buffer.from('v'), headers: [{ key: 'h', value: Buffer.from('w') }] };
  await sendRecords(kafka, { topic: 'sparse', partition: 0 }, [{ ...record, timestamp: Date.now() }]);
  await send('sparse.dead', null, letterOf('sparse', 0, id));
  await send('sparse.dead', null, letterOf('sparse', 99, id));
  const { read } = Fetcher.prototype;
  let previous: Buffer | undefined;
  t.mock.method(Fetcher.prototype, 'read', async function (this: Fetcher, ...request: Parameters<typeof read>) {
    previous?.fill(0);
    const fetched = await read.apply(this, request);
    if (request[0].topic === 'sparse') previous = fetched.bytes;
    return fetched;
  });
  await redrive('sparse.dead');
  t.mock.restoreAll();
  const fetched = await new Fetcher(kafka).read({ topic: 'sparse', partition: 0, offset: 1 }, { maxBytes: 1e6 });
  const { key, value, headers } = [...visibleRecords(fetched)].flat()[0]!;
  assert.deepEqual({ key, value, headers }, record);
});

test('large originals are read and sent in several rounds, in the order of their letters', async (t) => {
  const id = await create('large');
  await create('large.dead');
  const offsets = [...Array(20).keys()];
  for (const offset of offsets) await send('large', String(offset).padEnd(1_000_000));
  for (const offset of offsets.toReversed()) await send('large.dead', null, letterOf('large', offset, id));
  const read = t.mock.method(Fetcher.prototype, 'read');
  assert.deepEqual(await redrive('large.dead'), [{ origin: 'large', sent: 20, lost: 0, skipped: 0 }]);
  const { highWatermark } = await read.mock.calls.at(-1)!.result!;
  assert.ok(highWatermark > 20, 'some were sent before the last one was read');
  for (const at of offsets) {
    const fetched = await new Fetcher(kafka).read({ topic: 'large', partition: 0, offset: 20 + at }, { maxBytes: 1 });
    assert.equal(Number([...visibleRecords(fetched)].flat()[0]!.value), 19 - at);
  }
});

test('an original above the high watermark of a new leader is not lost', async (t) => {
  const id = await create('elected');
  await create('elected.dead');
  await send('elected', 'job');
  await send('elected.dead', null, letterOf('elected', 0, id));
  const { read } = Fetcher.prototype;
  let staleCount = 2;
  t.mock.method(Fetcher.prototype, 'read', async function (this: Fetcher, ...request: Parameters<typeof read>) {
    const fetched = await read.apply(this, request);
    if (fetched.topicId !== id || staleCount-- <= 0) return fetched;
    return { ...fetched, bytes: Buffer.alloc(0), nextOffset: 0, highWatermark: 0, lastStableOffset: 0 };
  });
  assert.deepEqual(await redrive('elected.dead'), [{ origin: 'elected', sent: 1, lost: 0, skipped: 0 }]);
  assert.ok(staleCount < 0);
});

/** The first fetcher that reads the topic stays with a deposed leader, which has none of its records. */
function deposeLeader(t: TestContext, topic: string, answer: 'out of range' | 'empty' | 'unstable'): void {
  const { read } = Fetcher.prototype;
  let misled: Fetcher | undefined;
  t.mock.method(Fetcher.prototype, 'read', async function (this: Fetcher, ...request: Parameters<typeof read>) {
    const fetched = await read.apply(this, request);
    if (request[0].topic !== topic || (misled !== undefined && misled !== this)) return fetched;
    misled = this;
    if (answer === 'out of range') throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE);
    const highWatermark = answer === 'empty' ? 0 : fetched.highWatermark;
    return { ...fetched, bytes: Buffer.alloc(0), nextOffset: fetched.offset, highWatermark, lastStableOffset: 0 };
  });
}

for (const [index, answer] of (['out of range', 'empty', 'unstable'] as const).entries()) {
  test(`an original is sent although a deposed leader answers: ${answer}`, async (t) => {
    const topic = `deposed${index}`;
    const id = await create(topic);
    await create(`${topic}.dead`);
    await send(topic, 'job');
    await send(`${topic}.dead`, null, letterOf(topic, 0, id));
    deposeLeader(t, topic, answer);
    assert.deepEqual(await redrive(`${topic}.dead`), [{ origin: topic, sent: 1, lost: 0, skipped: 0 }]);
  });

  test(`progress applies to a restored topic although a deposed leader answers: ${answer}`, async (t) => {
    const topic = `restored${index}`;
    await create(topic);
    await send(topic, 'job', letterOf('absent', 0));
    await redrive(topic);
    const { committed, metadata } = (await committedOffsets(kafka, `${topic}.redrive`))[0]!;
    const row = { partition: 0, after: committed, metadata: metadata!.replace(/^\S+/, 'former-id') };
    await commitOffsets(kafka, `${topic}.redrive`, topic, [row]);
    deposeLeader(t, topic, answer);
    const options = { topic, memory: `${topic}.redrive`, accepts: () => true, isDryRun: true };
    // The signal ends a run that finds anything to read.
    assert.deepEqual(await redriveDeadLetters(kafka, { ...options, signal: AbortSignal.abort() }), []);
  });
}

test('of two redrives that overlap, one is refused, and each letter is sent once', async () => {
  await create('raced');
  await create('raced.dead');
  await sendRecords(kafka, { topic: 'raced.dead', partition: 0 }, lettersFor('raced', 'a'));
  const results = await Promise.allSettled([redrive('raced.dead'), redrive('raced.dead')]);
  assert.deepEqual(await values('raced'), ['a']);
  assert.match(
    results.find((each) => each.status === 'rejected')!.reason.message,
    /a redrive of raced\.dead is running/,
  );
  assert.deepEqual(await redrive('raced.dead'), []);
});
