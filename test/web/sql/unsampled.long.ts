// Fields and types that occur only outside the sample of a topic.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import avro from 'avsc';
import { TestSql } from './support/sql.ts';

let sql: TestSql;
before(async () => {
  sql = await TestSql.start([]);
});
after(() => sql[Symbol.asyncDispose]());

let topics = 0;
/** A new topic whose record 1,500 is the odd one. */
async function topicWith(odd: unknown, usual = (id: number): unknown => ({ id, user: { name: 'a' } }), count = 3_000) {
  const name = `t${++topics}`;
  await sql.createTopic(name);
  for (let from = 0; from < count; from += 3_000)
    await sql.send(
      name,
      Array.from({ length: 3_000 }, (_, index) => (from + index === count / 2 ? odd : usual(from + index))),
    );
  return name;
}

test('a star has the fields of all records in its result, in every format', async () => {
  const odd = { id: 1_500, error: 'disk full' };
  assert.equal((await sql.rows(`select * from ${await topicWith(odd)} where id = 1500`))[0]!['error'], 'disk full');
  const chosen = await sql.rows(`select columns('^(id|err)') from ${await topicWith(odd)} where id = 1500`);
  assert.deepEqual(chosen, [odd]);
  const without = await sql.rows(`select * exclude (_topic) from ${await topicWith(odd)} where id = 1500`);
  assert.equal(without[0]!['error'], 'disk full');
  assert.match(await sql.text(`select * from ${await topicWith(odd)}`, 'csv'), /^id,user,error,.*\n1500,,disk full,/s);
});

test('an export that is too large to hold has the column of a late field from its first line on', async () => {
  const name = await topicWith({ error: 'late' }, (id) => ({ id, text: 'x'.repeat(200) }), 42_000);
  const lines = (await sql.text(`select * from ${name}`, 'csv')).trimEnd().split('\r\n');
  assert.deepEqual(
    [lines.length, lines[0]!.slice(0, 14), lines[21_001]!.slice(0, 7)],
    [42_001, 'id,text,error,', ',,late,'],
  );
});

test('nested fields are found, also by a condition that needs their type', async () => {
  const odd = { user: { name: 'a', age: 100, tags: [{ n: 9 }, { n: 10 }] } };
  assert.deepEqual(await sql.rows(`select user.age from ${await topicWith(odd)} where user.age > 20`), [{ age: 100 }]);
  assert.deepEqual(await sql.rows(`select count(distinct user) as n from ${await topicWith(odd)}`), [{ n: 2 }]);
  assert.deepEqual(await sql.rows(`select max(user.tags[2].n) as n from ${await topicWith(odd)}`), [{ n: 10 }]);
});

test('a field that is null in the sample gets the type of its values', async () => {
  const usual = (id: number) => ({ n: id === 1_000 ? 9 : null });
  assert.deepEqual(await sql.rows(`select max(n) as n from ${await topicWith({ n: 100 }, usual)}`), [{ n: 100 }]);
  assert.deepEqual(await sql.rows(`select sum(n) as n from ${await topicWith({ n: 100 }, usual)}`), [{ n: 109 }]);
});

test('a nested field that no record has is null, with a warning', async () => {
  const { body } = await sql.ask(`select count(user.nmae) as n from ${await topicWith({})}`);
  assert.deepEqual(body.rows, [{ n: 0 }]);
  assert.match(body.warnings.join(), /^no record of t\d+ that was read has user.nmae/);
});

test('one Avro record among JSON has its fields, and one that cannot be decoded is reported', async () => {
  const schema = { type: 'record', name: 'Job', fields: [{ name: 'id', type: 'int' }] };
  const mark = await sql.register('job', { schema: JSON.stringify(schema) });
  const encoded = Buffer.concat([mark, avro.Type.forSchema(schema as avro.Schema).toBuffer({ id: 1_500 })]);
  const good = await sql.ask(`select count(id) as n from ${await topicWith(encoded)}`);
  assert.deepEqual([good.body.rows, good.body.warnings], [[{ n: 3_000 }], undefined]);
  for (const odd of [Buffer.concat([encoded, encoded]), '{"id": broken']) {
    const query = `select count(id) as n from ${await topicWith(odd)}`;
    assert.equal((await sql.ask(query)).status, 422);
    const { body } = await sql.ask(query, { allow_partial: true });
    assert.deepEqual(body.rows, [{ n: 2_999 }]);
    assert.match(body.warnings.join(), /^some values of t\d+ cannot be decoded .* partition 0, offset 1500: it /);
    const { headers } = await sql.ask(query, { format: 'csv', allow_partial: true });
    assert.deepEqual(JSON.parse(headers.get('chronik-warnings')!), body.warnings);
  }
});

test('objects with ever new names become a map after a few attempts', async () => {
  const name = await topicWith({}, (id) => ({ seen: id % 10 === 0 ? { [`k${id}`]: id } : {} }), 9_000);
  assert.deepEqual(await sql.rows(`select count(distinct seen) as n, max(seen['k8990']) as last from ${name}`), [
    { n: 900, last: 8_990 },
  ]);
});

test('fields beyond the limit of columns are reported, and can be named', async () => {
  const name = await topicWith({ last: 1 }, (id) =>
    id === 0 ? Object.fromEntries(Array.from({ length: 500 }, (_, n) => [`c${n}`, n])) : {},
  );
  assert.match((await sql.ask(`select * from ${name} where _offset = 1500`)).body.warnings.join(), /more than 500/);
  assert.deepEqual(await sql.rows(`select sum(last) as n from ${name}`), [{ n: 1 }]);
});
