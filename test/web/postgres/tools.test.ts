// What tools need beyond queries: COPY, and the transactions of postgres_fdw. The expected bytes are PostgreSQL's.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { deleteRecordsApi } from '../../../src/protocol/generated/delete-records.ts';
import { rowsOf, TestPort } from './support/port.ts';
import { bind, describe, execute, parse, SYNC, Wire } from './support/wire.ts';

let port: TestPort;
before(async () => {
  port = await TestPort.start();
  await port.send('notes', [{ id: 1, text: 'a\tb\\\n"ö",' }, { id: 2, text: '' }, { id: 3 }]);
});
after(() => port[Symbol.asyncDispose]());

const dataOf = ({ types, bodies }: { types: string; bodies: Buffer[] }) => bodies.filter((_, at) => types[at] === 'd');

test('COPY writes text and CSV, with options in either syntax', async () => {
  using wire = await Wire.open(port.port);
  for (const [statement, expected] of [
    ['(select id, text from notes order by id) to stdout', '1\ta\\tb\\\\\\n"ö",\n2\t\n3\t\\N\n'],
    ['notes (id, text) to stdout with csv header', 'id,text\n1,"a\tb\\\n""ö"","\n2,""\n3,\n'],
    [
      `public.notes (text, id) to stdout (format csv, delimiter ';', null '-', force_quote *, escape '\\')`,
      '"a\tb\\\\\n\\"ö\\",";"1"\n"";"2"\n-;"3"\n',
    ],
    ["(select 'a|b', null) to stdout delimiter as '|' null as ''", 'a\\|b|\n'],
  ]) {
    const answer = await wire.query(`copy ${statement}`);
    assert.match(answer.types, /^Hd+cCZ$/);
    assert.equal(dataOf(answer).join(''), expected);
  }
});

test('a binary COPY has its header in the first message, also without rows and in the extended protocol', async () => {
  using wire = await Wire.open(port.port);
  const header = '5047434f50590aff0d0a000000000000000000';
  const copy = (id: number) => `COPY (select id, text from notes where id = ${id}) TO STDOUT (FORMAT binary)`;
  const answer = await wire.ask(parse(copy(3)), bind(), describe('P'), execute(), SYNC);
  assert.deepEqual([answer.types, answer.bodies.at(-2)!.toString()], ['12nHddcCZ', 'COPY 1\0']);
  assert.deepEqual(
    dataOf(answer).map((each) => each.toString('hex')),
    [`${header}0002000000080000000000000003ffffffff`, 'ffff'],
  );
  assert.equal(dataOf(await wire.query(copy(9)))[0]!.toString('hex'), `${header}ffff`);
});

test('COPY refuses files, input and options that it would ignore', async () => {
  using wire = await Wire.open(port.port);
  for (const [statement, state] of [
    ["notes to '/tmp/notes'", '0A000'],
    ['notes from stdin', '25006'],
    ['(delete from notes returning id) to stdout', '25006'],
    ['notes to stdout (format binary, header)', '0A000'],
    ["notes to stdout (encoding 'latin1')", '0A000'],
    ['notes to stdout (format csv, force_quote (id))', '42601'],
    ['(select nothing from notes) to stdout', '42703'],
    ['() to stdout', '42601'],
  ])
    assert.deepEqual(
      await wire.query(`copy ${statement}`).then(({ types, state }) => [types, state]),
      ['EZ', state],
      statement,
    );
});

test('REPEATABLE READ sees a topic as at its first read, and fails once records of it are deleted', async () => {
  await port.send('growing', [{ id: 1 }, { id: 2 }]);
  const client = await port.connect();
  const count = async (table = 'growing') => Number((await rowsOf(client, `select count(*) from public.${table}`))[0]);
  await client.query('set search_path = pg_catalog; start transaction isolation level repeatable read');
  assert.deepEqual(await rowsOf(client, 'select id from public.growing where _offset = 1'), [['2']]);
  await port.send('growing', [{ id: 3 }, { id: 4 }, { id: 5 }]);
  assert.deepEqual([await count(), await count('growing__current')], [2, 2]);
  await client.query('commit; begin; set transaction isolation level repeatable read');
  assert.deepEqual([await count(), await rowsOf(client, 'show transaction_isolation')], [5, [['repeatable read']]]);
  const topics = [{ name: 'growing', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  await port.kafka.ask(deleteRecordsApi, { topics, timeoutMs: 30_000 });
  await assert.rejects(count(), { code: '40001' });
  await client.query('rollback');
  assert.deepEqual([await count(), await rowsOf(client, 'show transaction_isolation')], [4, [['read committed']]]);
  await assert.rejects(client.query('select id from growing'), { code: '42P01' });
});

test('a number that a template declares a date is a timestamp', async () => {
  const properties = { at: { type: 'date', format: 'epoch_second' } };
  const body = JSON.stringify({ index_patterns: ['mapped'], template: { mappings: { properties } } });
  const headers = { 'content-type': 'application/json' };
  await fetch(`http://127.0.0.1:${port.server.webPort}/_index_template/mapped`, { method: 'PUT', headers, body });
  await port.send('mapped', [{ at: 1_773_136_800 }]);
  assert.deepEqual(await rowsOf(await port.connect(), 'select "at" from mapped'), [[new Date('2026-03-10T10:00Z')]]);
});

test('a held cursor ends with a transaction that is rolled back', async () => {
  using wire = await Wire.open(port.port);
  await wire.query('declare kept cursor with hold for select 1');
  await wire.query('begin; declare lost cursor with hold for select 1; rollback');
  assert.deepEqual([(await wire.query('fetch kept')).types, (await wire.query('fetch lost')).state], ['TDCZ', '34000']);
});
