import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { changeSettings, createTopics, ResourceType, sendBatch } from '../../../src/client/index.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { Compression, ErrorCode } from '../../../src/protocol/index.ts';
import { deleteSubject } from '../../../src/web/registry/deletion.ts';
import { eventually } from '../../support/patience.ts';
import { avro, batchOf, marked, PAYLOADS, startValidation, strategy, VALUES } from './support.ts';

const refused = (message: RegExp) => ({ code: ErrorCode.INVALID_RECORD, message });
const PROTO = `syntax = "proto2"; package shop;
  message Order { required int64 id = 1; optional string name = 2; }
  message Refund { optional int64 id = 1; }
  message Return { optional int64 id = 1; }`;
const JSON_ORDER = JSON.stringify({
  title: 'Order',
  type: 'object',
  properties: { id: { type: 'integer' } },
  required: ['id'],
});

describe('one node', () => {
  let node: Awaited<ReturnType<typeof startValidation>>;
  before(async () => {
    node = await startValidation();
  });
  after(() => node[Symbol.asyncDispose]());
  const produce = async (name: string, records: Buffer) => {
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] };
    return (await node.client.ask(produceApi, request, 12)).responses[0]!.partitionResponses[0]!;
  };

  test('a batch is refused as a whole, with each bad record and its cause', async () => {
    await node.create('orders', VALUES);
    await assert.rejects(node.send('orders', [marked(1, [2])]), refused(/schema 1, which the registry does not have/));
    const own = await node.register('orders-value', avro('Order'));
    const other = await node.register('secret-value', avro('Other'));
    const good = marked(own.id, [2]);
    // The second round finds the id among the known ones.
    for (const compression of [...Object.values(Compression), ...Object.values(Compression)]) {
      const first = await node.send('orders', [good, null, good], { compression });
      const bad = [good, Buffer.from('{"id":1}'), marked(other.id), Buffer.alloc(0), good.subarray(0, 4), null];
      const answer = await produce('orders', batchOf(bad, { compression }));
      assert.equal(answer.errorCode, ErrorCode.INVALID_RECORD);
      assert.deepEqual(
        answer.recordErrors.map(({ batchIndex }) => batchIndex),
        [1, 2, 3, 4],
      );
      assert.match(
        answer.errorMessage!,
        /orders refuses record 1 of the batch: its value does not begin with a schema id/,
      );
      assert.match(answer.recordErrors[1]!.batchIndexErrorMessage!, /not registered under the subject orders-value\.$/);
      assert.equal(await node.send('orders', [good]), first + 3);
    }
  });

  test('keys have their own subject, and settings apply when they change', async () => {
    await node.create('keyed', {});
    const key = marked((await node.register('keyed-key', '"string"')).id, [0]);
    const value = marked((await node.register('keyed-value', avro('Keyed'))).id, [2]);
    const resource = { resourceType: ResourceType.Topic, resourceName: 'keyed' };
    await node.send('keyed', [{ key: value, value: key }]);
    await changeSettings(node.client, resource, [['confluent.key.schema.validation', 'true']], []);
    await node.send('keyed', [
      { key, value: key },
      { key: null, value: key },
    ]);
    await assert.rejects(node.send('keyed', [{ key: value, value }]), refused(/its key .* subject keyed-key/));
    await changeSettings(node.client, resource, Object.entries(VALUES), []);
    await node.send('keyed', [{ key, value }]);
    await assert.rejects(node.send('keyed', [{ key, value: key }]), refused(/its value .* subject keyed-value/));
    await changeSettings(node.client, resource, [], ['confluent.key.schema.validation', ...Object.keys(VALUES)]);
    await node.send('keyed', [{ key: value, value: key }]);
  });

  test('a header names the schema instead of the first bytes, by id or GUID', async () => {
    await node.create('headed', VALUES);
    const own = await node.register('headed-value', avro('Headed'));
    const other = await node.register('elsewhere-value', avro('Elsewhere'));
    const guid = (version: { guid: string }) => Buffer.from(`01${version.guid.replaceAll('-', '')}`, 'hex');
    const withHeaders = (value: Buffer, ...marks: (Buffer | null)[]) => ({
      value,
      headers: marks.map((mark) => ({ key: '__value_schema_id', value: mark })),
    });
    const bare = Buffer.of(2);
    const good = marked(own.id, bare);
    for (let round = 0; round < 2; round++) {
      await node.send('headed', [withHeaders(bare, guid(own)), withHeaders(bare, marked(own.id)), guid(own), good]);
      await node.send('headed', [withHeaders(bare, guid(other), guid(own)), withHeaders(good, null)]);
      await assert.rejects(node.send('headed', [withHeaders(good, guid(own), guid(other))]), refused(/not registered/));
      await assert.rejects(node.send('headed', [withHeaders(good, bare)]), refused(/neither an id nor a GUID/));
    }
  });

  test('the strategies name subjects after the type of the record', async () => {
    await node.create('by-record', { ...VALUES, ...strategy('RecordNameStrategy') });
    await node.create('by-both', { ...VALUES, ...strategy('TopicRecordNameStrategy') });
    const paid = marked((await node.register('shop.Paid', avro('Paid'))).id);
    const json = marked((await node.register('Order', JSON_ORDER, 'JSON')).id);
    const { id } = await node.register('shop.Refund', PROTO, 'PROTOBUF');
    const [refund, other] = [marked(id, [2, 2]), marked(id, [2, 4])];
    await node.send('by-record', [paid, json, refund]);
    await assert.rejects(node.send('by-record', [refund, other]), refused(/record 1 .* subject shop\.Return\./));
    await assert.rejects(node.send('by-record', [marked(id, [2, 18])]), refused(/no message at 9/));
    const untitled = marked((await node.register('untitled', '{"type":"string"}', 'JSON')).id);
    await assert.rejects(node.send('by-record', [untitled]), refused(/no record name or title/));
    await assert.rejects(node.send('by-both', [paid]), refused(/subject by-both-shop\.Paid\./));
    await node.register('by-both-shop.Paid', avro('Paid'));
    await node.send('by-both', [paid]);
    const unknown = Object.entries(strategy('MyStrategy'));
    const [created] = await createTopics(node.client, [
      { name: 'x', partitions: 1, replicationFactor: 1, settings: unknown },
    ]);
    assert.equal(created!.errorCode, ErrorCode.INVALID_CONFIG);
  });

  test('the subject may be in another context', async () => {
    await node.create('cars', VALUES);
    const { id } = await node.register(':.eu:cars-value', avro('Car'));
    await node.send('cars', [marked(id, [2])]);
    await assert.rejects(node.send('cars', [marked(id + 1, [2])]), refused(/not registered/));
    await node.create('vans', VALUES);
    await node.register('vans-value', avro('Van'));
    const foreign = await node.register(':.eu:vans-value', avro('EuVan'));
    await assert.rejects(node.send('vans', [marked(foreign.id, [2])]), refused(/not registered/));

    // The same id stands for Protobuf here, whose indexes an Avro payload does not have.
    await node.create('typed', { ...VALUES, ...strategy('RecordNameStrategy') });
    await node.register(':.a:shop.Order', PROTO, 'PROTOBUF');
    await node.send('typed', [marked((await node.register(':.b:shop.Late', avro('Late'))).id, [99])]);
  });

  test('with payload validation, values must decode', async () => {
    await node.create('strict', PAYLOADS);
    const a = (await node.register('strict-value', avro('Strict'))).id;
    const j = (await node.register('strict-value', JSON_ORDER, 'JSON')).id;
    const p = (await node.register('strict-value', PROTO, 'PROTOBUF')).id;
    const s = (await node.register('strict-value', '"string"')).id;
    const unknownField = [0, 8, 1, 0x28, 1];
    await node.send('strict', [
      marked(a, [2]),
      marked(j, '{"id":1}'),
      marked(p, [0, 8, 1]),
      marked(p, unknownField),
      null,
    ]);
    for (const [value, cause] of [
      [Buffer.from('plain'), /does not begin with a schema id/],
      [marked(a), /does not fit schema \d+: /],
      [marked(a, [2, 2]), /1 bytes are left over/],
      [marked(s, [2, 0xff]), /a string is no UTF-8/],
      [marked(j, `[${'0,'.repeat(2_100_000)}0]`), /more than 2,000,000 values/],
      [marked(j, '{"id":'), /does not fit schema/],
      [marked(j, '{"id":"one"}'), /id must be/],
      [marked(p, [0]), /required field id of shop\.Order is missing/],
      [marked(p, [0, 8, 1, 0x12, 9, 65]), /does not fit schema/],
      [marked(p, '{"id":1}'), /does not fit schema/],
    ] as const)
      await assert.rejects(
        node.send('strict', [marked(a, [2]), value], { compression: Compression.Lz4 }),
        refused(cause),
      );
    const many = await produce('strict', batchOf(Array.from({ length: 500 }, () => marked(a))));
    assert.equal(many.recordErrors.length, 100);
  });

  test('payload validation accepts what consumers read', async () => {
    await node.create('wide', PAYLOADS);
    const fields = Array.from({ length: 200 }, (_, at) => `optional int32 f${at + 1} = ${at + 1};`).join(' ');
    const schema = `syntax = "proto2"; import "google/protobuf/any.proto";
      message Table { repeated Row rows = 1; optional google.protobuf.Any extra = 2; optional Part part = 3; }
      message Row { ${fields} }
      message Part { required int32 id = 1; }`;
    const p = (await node.register('wide-value', schema, 'PROTOBUF')).id;
    const rows = Buffer.concat(Array.from({ length: 10_000 }, () => Buffer.of(0x0a, 2, 8, 1)));
    await node.send('wide', [marked(p, [0], rows), marked(p, [0, 0x12, 9, 0x0a, 4], '/Row', [0x12, 1, 0xff])]);
    await assert.rejects(node.send('wide', [marked(p, [0, 0x1a, 0])]), refused(/required field id of Part/));

    const withoutZone = async ($schema: string) => {
      const { id } = await node.register('wide-value', JSON.stringify({ $schema, format: 'date-time' }), 'JSON');
      return node.send('wide', [marked(id, '"2026-01-02T03:04:05"')]);
    };
    await withoutZone('https://json-schema.org/draft/2020-12/schema');
    await assert.rejects(withoutZone('http://json-schema.org/draft-07/schema#'), refused(/date-time/));
  });

  test('a payload is checked although its schema was found only at the second look', async () => {
    await node.create('late', PAYLOADS);
    for (let round = 0; round < 5; round++) {
      const { id } = await node.register('late-value', avro(`Late${round}`));
      await assert.rejects(node.send('late', [marked(id, [2, 2])]), refused(/1 bytes are left over/));
    }
  });

  test('a damaged batch has the same error as without validation', async () => {
    await node.create('damaged', VALUES);
    await node.create('plain', {});
    const good = marked((await node.register('damaged-value', avro('Damaged'))).id, [2]);
    for (const compression of [Compression.None, Compression.Gzip]) {
      const whole = batchOf([good, good], { compression });
      const flipped = Buffer.from(whole);
      flipped[63]! ^= 0xff;
      for (const batch of [flipped, whole.subarray(0, 30), whole.subarray(0, -3), Buffer.concat([whole, whole])])
        assert.equal((await produce('damaged', batch)).errorCode, (await produce('plain', batch)).errorCode);
    }
  });

  test('batches keep their order while one waits for its schema', async () => {
    await node.create('ordered', VALUES);
    const known = marked((await node.register('ordered-value', avro('First'))).id, [2]);
    const first = await node.send('ordered', [known]);
    const fresh = marked((await node.register('ordered-value', avro('Second'))).id, [2]);
    const { brokers } = await node.client.metadata(['ordered']);
    const connection = await node.client.broker(brokers[0]!);
    const offsets = await Promise.all(
      [known, fresh, known, known].map(async (value) => {
        const topicData = [{ name: 'ordered', partitionData: [{ index: 0, records: batchOf([value]) }] }];
        const { responses } = await connection.ask(produceApi, { acks: -1, timeoutMs: 30_000, topicData }, 12);
        return responses[0]!.partitionResponses[0]!.baseOffset - first;
      }),
    );
    assert.deepEqual(offsets, [1, 2, 3, 4]);
  });

  test('a soft-deleted schema is accepted with each subject name strategy', async () => {
    for (const [topic, subject, name] of [
      ['tidied', 'tidied-value', 'TopicNameStrategy'],
      ['tidied-records', 'shop.Tidied', 'RecordNameStrategy'],
    ] as const) {
      await node.create(topic, { ...VALUES, ...strategy(name) });
      const { id } = await node.register(subject, avro('Tidied'));
      await deleteSubject(node.registry, subject, false);
      assert.equal((await produce(topic, batchOf([marked(id, [2])]))).errorCode, ErrorCode.NONE);
    }
  });

  test('a permanently deleted schema is refused, but the repetition of a stored batch is confirmed', async () => {
    await node.create('retired', VALUES);
    const value = marked((await node.register('retired-value', avro('Retired'))).id, [2]);
    const stored = batchOf([value], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
    const offset = await sendBatch(node.client, { topic: 'retired', partition: 0 }, stored);
    for (const isPermanent of [false, true]) await deleteSubject(node.registry, 'retired-value', isPermanent);
    await eventually(
      async () => /the registry does not have/.test((await produce('retired', batchOf([value]))).errorMessage!),
      'a refusal',
    );
    assert.equal(await sendBatch(node.client, { topic: 'retired', partition: 0 }, stored), offset);
  });
});

test('three nodes accept a schema that was registered a moment ago, also after the loss of one', async () => {
  await using nodes = await startValidation(3);
  await nodes.create('orders', VALUES, 3);
  const registerAndSend = async (round: number) => {
    const { id } = await nodes.register('orders-value', avro(`Order${round}`));
    await Promise.all([0, 1, 2].map((partition) => nodes.send('orders', [marked(id, [2])], {}, partition)));
    return id;
  };
  for (let round = 0; round < 10; round++) await registerAndSend(round);
  const { topics } = await nodes.client.metadata(['_schemas']);
  await nodes.cluster.stopNode(topics[0]!.partitions[0]!.leaderId);
  const id = await registerAndSend(10);
  for (const partition of [0, 1, 2])
    await assert.rejects(nodes.send('orders', [marked(id + 1)], {}, partition), refused(/does not have/));
});
