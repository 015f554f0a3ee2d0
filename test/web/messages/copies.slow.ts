// Records that leave as an export, or through the commands, and come back.
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { messagesModule } from '../../../src/web/messages/index.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { runInProcess } from '../../support/run-command.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const event = (name: string) => ({ type: 'record', name, fields: [{ name: 'id', type: 'string' }] });
const EVENT = {
  type: 'record',
  name: 'Event',
  fields: [
    { name: 'change', type: [event('Created'), event('Deleted')] },
    { name: 'count', type: 'long' },
  ],
};
const MONEY = 'syntax = "proto3"; package common; message Money { int64 units = 1; }';
const ORDER = 'syntax = "proto3"; import "money.proto"; message Other {} message Order { common.Money price = 1; }';

const hex = (text: string): string => Buffer.from(text.replaceAll(' ', ''), 'hex').toString('base64');
const utf8 = (text: string): string => Buffer.from(text).toString('base64');
const header = (name: string, valueBase64: string) => ({ headerList: [{ name, valueBase64 }] });

let web: TestWeb;
before(async () => {
  web = await startWeb([messagesModule, registryModule], {
    topics: ['origin', 'a', 'b', 'c', 'd', 'e', 'events', 'texts'],
  });
  const register = async (subject: string, body: object) =>
    (await web.request(`/subjects/${subject}/versions`, { method: 'POST', body })).body;
  await register('events-value', { schema: JSON.stringify(EVENT) });
  await register('money', { schemaType: 'PROTOBUF', schema: MONEY });
  const references = [{ name: 'money.proto', subject: 'money', version: 1 }];
  await register('orders-value', { schemaType: 'PROTOBUF', schema: ORDER, references });
  await register('ids-value', { schemaType: 'JSON', schema: '{"required":["id"]}' });
  await register('notes-value', { schema: '["null","string"]' });
  const { guid } = (await web.request('/subjects/events-value/versions/1')).body;
  const records = [
    { keyBase64: hex('0000000001312d00'), valueBase64: hex('0000000001 02 046137 8280808080808020') },
    { key: '{"sku": 17}', value: '{\n "price": 10.50,\n "city": "M\\u00FCNCHEN \\"Ost\\"",\n "url": "a\\/b" }\n' },
    { key: '"quoted"', valueBase64: hex('0000000003 0202 0a03 08b960 7801') },
    { key: '', valueBase64: hex('02 046138 02'), ...header('__value_schema_id', hex(`01${guid.replaceAll('-', '')}`)) },
    { valueBase64: '', ...header('__value_schema_id', hex('0000000003 0202')) },
    { valueBase64: hex('0000000003 0202 0a0201'), headers: { empty: '', none: null } },
    { valueBase64: Buffer.concat([Buffer.from('0000000004', 'hex'), Buffer.from('{"invalid":1}')]).toString('base64') },
    { valueBase64: hex('0000000005 00') },
    {
      keyBase64: hex('fffe00'),
      value: null,
      headerList: [
        { name: 'a', value: '1' },
        { name: 'a', valueBase64: hex('ff') },
      ],
    },
    { valueBase64: hex('a2 6162 41ff 6161 c11a514b67b0') },
    { valueBase64: utf8(`${'['.repeat(200)}${']'.repeat(200)}`) },
  ];
  assert.equal((await send('origin', JSON.stringify({ records }), 'application/json')).status, 200);
});
after(() => web[Symbol.asyncDispose]());

async function send(topic: string, body: string | Buffer, type = 'application/x-ndjson') {
  const request = { method: 'POST', body: new Uint8Array(Buffer.from(body)), headers: { 'content-type': type } };
  const response = await fetch(`${web.url}/_api/topics/${topic}/records`, request);
  return { status: response.status, text: await response.text() };
}

async function exported(topic: string, query = ''): Promise<string> {
  return (await fetch(`${web.url}/_api/topics/${topic}/records/export?from=earliest${query}`)).text();
}

async function chronik(line: string, input = ''): Promise<string> {
  const args = [
    '-b',
    web.chronik.bootstrapServers,
    ...line.replace('REGISTRY', `--schema-registry ${web.url}`).split(' '),
  ];
  const { code, stdout, stderr } = await runInProcess(args, { input });
  assert.equal(code, 0, stderr);
  return stdout;
}

const stored = async (topic: string): Promise<string> =>
  (await chronik(`consume ${topic} --json`)).replaceAll(`"topic":"${topic}"`, '');

describe('an export', () => {
  it('gives the same records, imported here or by the command', async () => {
    const [lines, array] = [await exported('origin'), await exported('origin', '&format=json')];
    assert.equal((await send('a', lines)).status, 200);
    assert.equal((await send('b', array)).status, 200);
    await chronik('produce c --json REGISTRY', lines);
    await chronik('produce d --json REGISTRY', array);
    await chronik('produce e --json REGISTRY', await chronik('consume origin --json REGISTRY'));
    for (const topic of 'abcde') assert.equal(await stored(topic), await stored('origin'), topic);
  });

  it('names the members of unions, and can be edited', async () => {
    const [first, second] = (await exported('origin')).split('\n');
    assert.match(
      first!,
      /"key":20000000,"keyFormat":"int64","value":{"change":{"Deleted":{"id":"a7"}},"count":9007199254740993}/,
    );
    assert.doesNotMatch(first!, /Original/);
    await send('events', `${first!.replace('a7', 'b')}\n${second!.replace('10.50', '11.50')}`);
    const shown = await chronik('consume events REGISTRY -K |');
    assert.match(shown, /^20000000\|{"change":{"Deleted":{"id":"b"}},.*\n{"sku": 17}\|{"price":11.50,/);
    const { value, valueWithMembers } = (await web.request('/_api/topics/events/records/0/0')).body;
    assert.deepEqual([value.change, valueWithMembers.change], [{ id: 'b' }, { Deleted: { id: 'b' } }]);
  });
});

it('refuses fields that contradict each other or would be ignored', async () => {
  const value = { change: { id: 'a' }, count: 1 };
  for (const [record, reason] of [
    [{ value: 'a', valueBase64: 'Yg==' }, /differ/],
    [{ value, valueSchemaId: '1' }, /valueSchemaId must be a whole number/],
    [{ value, valueSchemaId: 1, valueFormat: 'json' }, /does not go with the format json/],
    [{ value, valueType: 'Event' }, /the type Event needs a schema/],
    [{ value, valueSchemaId: 1, valueFormat: 'protobuf' }, /is for avro/],
    [{ value, valueSchemaId: 1, valueType: 'Order' }, /is Event, not Order/],
    [{ value, valueSchemaId: 1, ...header('__value_schema_id', hex('0000000004')) }, /names schema 4, not 1/],
    [{ value: { ...value, change: { Deleted: { id: 1 } } }, valueSchemaId: 1 }, /change.id must be a text/],
    [{ value: { price: { units: 1.5 } }, valueSchemaId: 3, valueType: 'Order' }, /price.units must be an integer/],
    [{ value: '\ud800' }, /surrogate/],
    [{ value: 'a', ...header('a', 'no base64') }, /no Base64/],
    [{ value: 'a', timestamp: '2026-02-30T00:00:00Z' }, /timestamp must be/],
  ] as const) {
    const { status, text } = await send('texts', JSON.stringify(record));
    assert.equal(status, 400, text);
    assert.match(text, reason);
  }
});

it('takes text in the encoding that is declared, and refuses one that is not, on all routes', async () => {
  const body = Buffer.from('{"value":"M\xfcller \x80"}', 'latin1');
  for (const type of ['application/json', 'application/x-ndjson', 'application/x-www-form-urlencoded']) {
    assert.match((await send('texts', body, type)).text, /line 1 is not UTF-8/);
    assert.equal((await send('texts', body, `${type}; charset="Windows-1252"`)).status, 200);
    assert.equal((await send('texts', Buffer.from('\ufeff{"value":"Müller €"}', 'utf16le'), type)).status, 200);
    assert.equal((await send('texts', '\ufeff{"value":"Müller €"}', type)).status, 200);
  }
  assert.equal((await send('texts', body, 'application/json; charset=ebcdic')).status, 415);
  assert.equal((await send('texts', Buffer.from('\ufeff{"value":"\ud800"}', 'utf16le'))).status, 400);
  assert.equal(await chronik('consume texts'), 'Müller €\n'.repeat(9));
  const schema = new Uint8Array(Buffer.from(JSON.stringify({ schema: '{"type":"int","doc":"Größe"}' }), 'latin1'));
  const register = async (type: string) =>
    (
      await fetch(`${web.url}/subjects/size/versions`, {
        method: 'POST',
        body: schema,
        headers: { 'content-type': type },
      })
    ).text();
  assert.match(await register('application/json'), /not UTF-8/);
  await register('application/json; charset=iso-8859-1');
  assert.match((await web.request('/subjects/size/versions/1')).body.schema, /Größe/);
});

it('finds what is shown, and not the bytes behind it', async () => {
  for (const [text, offsets, more = ''] of [
    ['20000000', [0]],
    ['9007199254740993', [0]],
    ['"count": 1', [3]],
    ['münchen "ost"', [1]],
    ['München', []],
    ['a/b', [1]],
    ['12345', [2]],
    ['units', [2]],
    ['ff fe 00', [8]],
    ['2013-03-21', [9]],
    ['1-', []],
    ['1-', [0], '&keyFormat=text'],
  ] as const) {
    const { records } = (
      await web.request(`/_api/topics/origin/records?from=earliest&search=${encodeURIComponent(text)}${more}`)
    ).body;
    assert.deepEqual(
      records.map(({ offset }: { offset: number }) => offset),
      offsets,
      text,
    );
  }
});
