import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { deleteRecordsBefore, planRecordDeletion, sendRecords } from '../../../src/client/index.ts';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { DeletionWatch } from '../../../src/web/messages/reading/deletion-watch.ts';
import { resolvePlace } from '../../../src/web/messages/reading/place.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  const state = { name: 'state', configs: { 'cleanup.policy': 'compact', 'max.message.bytes': 1_000 } };
  web = await startWeb([messagesModule], {
    topics: ['many', 'untidy', 'shrinking', 'named', 'old', state, { name: 'two', partitions: 2 }],
  });
});
after(() => web[Symbol.asyncDispose]());

const send = (topic: string, records: readonly object[], query = '') =>
  web.request(`/_api/topics/${topic}/records${query}`, { method: 'POST', body: { records } });
const exported = (topic: string, query = '') => web.request(`/_api/topics/${topic}/records/export?format=json${query}`);
const values = async (topic: string, query = ''): Promise<unknown[]> =>
  (await exported(topic, query)).body.map(({ value }: { value: unknown }) => value);

describe('an export', () => {
  it('has all records, the oldest first', async () => {
    const all = Array.from({ length: 10_050 }, (_, index) => `r${index}`);
    const records = all.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() }));
    await sendRecords(web.services.kafka, { topic: 'many', partition: 0 }, records);
    assert.deepEqual(await values('many'), all);
  });

  it('has the newest records in their order with a limit, unless the request names a start or an order', async () => {
    const nowMs = Date.now();
    await send(
      'two',
      [...'abcde'].map((value, index) => ({ value, partition: index % 2, timestamp: nowMs + index })),
    );
    assert.deepEqual(await values('two', '&limit=3'), [...'cde']);
    assert.deepEqual(await values('two', '&limit=1'), ['e']);
    assert.deepEqual(await values('two', "&limit=2&filter=value != 'd'"), [...'ce']);
    assert.deepEqual(await values('two', '&limit=2&from=earliest'), [...'ab']);
    assert.deepEqual(await values('two', '&limit=2&order=newest'), [...'ed']);
  });

  it('fails if its filter throws an error, which a page reports', async () => {
    await send('untidy', [{ value: { a: { b: 1 } } }, { value: { c: 2 } }]);
    const { status, body } = await exported('untidy', '&filter=value.a.b');
    assert.equal(status, 422);
    assert.match(body.error, /throws an error for 1 record, first at offset 1 of partition 0/);
    assert.deepEqual(await values('untidy', '&filter=value.a?.b'), [{ a: { b: 1 } }]);
    const page = (await web.request('/_api/topics/untidy/records?filter=value.a.b')).body;
    assert.deepEqual([page.records.length, page.faults.count, page.warnings.length], [1, 1, 1]);
  });

  it('fails if records are deleted before it has read them, but not after that', async () => {
    const { kafka } = web.services;
    await send(
      'shrinking',
      [...'abcd'].map((value) => ({ value })),
    );
    const place = await resolvePlace(kafka, 'shrinking', { from: 'earliest' });
    await deleteRecordsBefore(
      kafka,
      await planRecordDeletion(kafka, [{ topic: 'shrinking', partition: 0 }], { offset: 2 }),
    );
    const read = async (...offsets: number[]): Promise<void> => {
      const watch = new DeletionWatch(kafka, 'shrinking', place);
      for (const offset of offsets) await watch.note(0, offset);
      await watch.end(true);
    };
    await read(0, 1, 3);
    await assert.rejects(read(0, 2, 3), /shrinking-0 were deleted while they were read/);
  });
});

describe('an import', () => {
  it('stores nothing if the topic would refuse one of its records', async () => {
    const good = { key: 'k', value: 'v' };
    for (const [bad, message] of [
      [{ value: 'v' }, /^record 2: the record has no key/],
      [{ ...good, value: 'v'.repeat(1_000) }, /^record 2: .*takes 1000 at most/],
      [{ ...good, timestamp: Date.now() * 2 }, /^record 2: .*message\.timestamp\.after\.max\.ms/],
      [{ ...good, headers: [{ name: 'h', valeu: 'x' }] }, /^record 2: a header has no field "valeu"/],
      [{ ...good, partition: 1 }, /^record 2: state has no partition 1/],
    ] as const)
      for (const query of ['', '?dryRun=true'])
        assert.match((await send('state', [good, bad], query)).body.error, message);
    assert.deepEqual((await send('state', [good], '?dryRun=true')).body, { count: 1 });
    const body = { records: [good], dryRun: true };
    assert.match((await web.request('/_api/topics/state/records', { method: 'POST', body })).body.error, /\[dryRun\]/);
    assert.deepEqual(await values('state'), []);
    assert.equal((await send('state', Array(200).fill(good))).body.offsets.length, 200);
  });

  it('warns of records that retention will delete', async () => {
    const { body } = await send('old', [{ value: 'a', timestamp: 1 }, { value: 'b' }], '?dryRun=true');
    assert.match(body.warnings[0], /^1 record is older than the retention of old/);
  });

  it('with an id runs once, and not at all after it was cancelled', async () => {
    assert.equal((await send('named', [{ value: 'a', partition: 9 }], '?id=1')).status, 400);
    assert.equal((await send('named', [{ value: 'a' }], '?id=1')).status, 200);
    assert.match((await send('named', [{ value: 'a' }], '?id=1')).body.error, /has stored its records already/);
    await web.request('/_api/topics/named/sends/2', { method: 'DELETE' });
    assert.match((await send('named', [{ value: 'b' }], '?id=2')).body.error, /was cancelled/);
    assert.deepEqual(await values('named'), ['a']);
  });
});
