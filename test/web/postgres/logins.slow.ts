import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { AclOperation } from '../../../src/api/index.ts';
import { changePasswords, deleteAcls, listUsers } from '../../../src/client/index.ts';
import { alterUserScramCredentialsApi } from '../../../src/protocol/generated/alter-user-scram-credentials.ts';
import { eventually } from '../../support/patience.ts';
import { rowsOf, TestPort } from './support/port.ts';
import { first, STARTUP, Wire } from './support/wire.ts';

const TABLES = "select distinct table_name from information_schema.columns where table_schema = 'public' order by 1";

describe('with TLS and ACLs', () => {
  let port: TestPort;
  before(async () => {
    port = await TestPort.start('SASL_SSL');
    await port.server.createTopics([{ name: 'orders', configs: { 'cleanup.policy': 'compact' } }]);
    for (const topic of ['orders', 'secret']) await port.send(topic, [{ id: 1 }]);
  });
  after(() => port[Symbol.asyncDispose]());

  async function reader(user: string) {
    await changePasswords(port.kafka, user, 'right');
    await port.allow(user, 'orders');
    return port.connect({ user, password: 'right' });
  }

  test('users of the cluster and of the configuration log in, and nobody else', async () => {
    assert.deepEqual(await rowsOf(await reader('ada'), 'select id from orders'), [['1']]);
    const admin = await port.connect({ user: 'admin', password: port.adminPassword });
    assert.deepEqual(await rowsOf(admin, 'select id from secret'), [['1']]);
    for (const user of ['ada', 'admin', 'nobody', 'no one', 'none'])
      await assert.rejects(port.connect({ user, password: 'wrong' }), {
        code: '28P01',
        message: `password authentication failed for user "${user}"`,
      });
  });

  test('a user who has only a credential for SCRAM-SHA-512 sends the password', async () => {
    await reader('old');
    await port.kafka.ask(alterUserScramCredentialsApi, { deletions: [{ name: 'old', mechanism: 1 }], upsertions: [] });
    await assert.rejects(port.connect({ user: 'old', password: 'wrong' }), { code: '28P01' });
    assert.deepEqual(await rowsOf(await port.connect({ user: 'old', password: 'right' }), 'select id from orders'), [
      ['1'],
    ]);
  });

  test('a user whose endless queries have all engines gives one up when another user asks', async () => {
    const [first, second, other] = [
      await reader('hog'),
      await port.connect({ user: 'hog', password: 'right' }),
      await reader('eve'),
    ];
    for (const client of [first, second]) await client.query('set statement_timeout = 0');
    const ends = [first, second].map((client) => client.query('select pg_sleep(80000)').catch(({ code }) => code));
    await eventually(async () => {
      const third = await port.connect({ user: 'hog', password: 'right', statement_timeout: 1_000 });
      return third.query('select 1').then(
        () => false,
        ({ code }) => code === '57014',
      );
    }, 'both engines are busy');
    assert.deepEqual(await rowsOf(other, 'select id from orders'), [['1']]);
    for (const client of [first, second]) void client.end();
    await Promise.all(ends);
  });

  test('a password works as it is, and after SASLprep, until it is changed', async () => {
    const [password, prepared] = ['Größe´m²\u00adx', 'Größe \u0301m2x'];
    await changePasswords(port.kafka, 'ida', password);
    for (const each of [password, prepared]) await port.connect({ user: 'ida', password: each });
    await changePasswords(port.kafka, 'ida', 'other');
    await assert.rejects(port.connect({ user: 'ida', password: prepared }), { code: '28P01' });
    await changePasswords(port.kafka, 'ida', password);
    await changePasswords(port.kafka, 'ida', null);
    assert.ok(!(await listUsers(port.kafka)).some(({ name }) => name === 'ida'));
  });

  test('a client may begin with TLS', async () => {
    const direct = await port.connect({
      user: 'admin',
      password: port.adminPassword,
      sslnegotiation: 'direct',
    } as never);
    assert.deepEqual(await rowsOf(direct, 'select 1'), [[1]]);
  });

  test('nothing is served without encryption', async () => {
    await assert.rejects(port.connect({ user: 'admin', password: port.adminPassword, ssl: false }), { code: '28000' });
    const { types, state } = await new Wire(port.port).ask(first(80_877_103), STARTUP);
    assert.deepEqual([types, state], ['E', '08P01']);
  });

  test('a user sees only readable topics, and loses a revoked one in an open connection', async () => {
    const client = await reader('bob');
    await port.allow('bob', 'secret', AclOperation.Describe);
    assert.deepEqual((await rowsOf(client, TABLES)).flat(), ['orders', 'orders__current']);
    await assert.rejects(client.query('select * from secret'), { code: '42501' });
    assert.equal((await client.query('select * from orders')).rowCount, 1);
    await port.allow('bob', 'orders', AclOperation.Describe);
    await deleteAcls(port.kafka, { principal: 'User:bob', operation: AclOperation.Read });
    await assert.rejects(client.query('select * from orders'), { code: '42501' });
    assert.deepEqual(await rowsOf(client, TABLES), []);
  });

  test('a changed password ends the open connections, also after a login with the new one', async () => {
    const client = await reader('eve');
    await changePasswords(port.kafka, 'eve', 'new');
    await assert.rejects(port.connect({ user: 'eve', password: 'right' }), { code: '28P01' });
    const renewed = await port.connect({ user: 'eve', password: 'new' });
    await assert.rejects(client.query('select 1'), { code: '28000' });
    assert.deepEqual(await rowsOf(renewed, 'select id from orders'), [['1']]);
  });

  test('a pool has more connections than a user may have sessions', async () => {
    await changePasswords(port.kafka, 'pool', 'right');
    const clients = await Promise.all(
      Array.from({ length: 30 }, () => port.connect({ user: 'pool', password: 'right' })),
    );
    for (const client of clients) assert.deepEqual(await rowsOf(client, 'show timezone'), [['UTC']]);
  });

  test('after ten wrong passwords, the right one is refused too', async () => {
    await reader('tom');
    for (let guess = 0; guess < 10; guess++)
      await assert.rejects(port.connect({ user: 'tom', password: `${guess}` }), { code: '28P01' });
    await assert.rejects(port.connect({ user: 'tom', password: 'right' }), { code: '28000', message: /try again/ });
  });
});

test('without TLS, the server asks only for SCRAM', async () => {
  await using port = await TestPort.start('SASL_PLAINTEXT');
  await port.connect({ user: 'admin', password: port.adminPassword });
  for (const user of ['admin', 'a', 'b', 'c', 'd', 'e']) {
    const wire = new Wire(port.port);
    const { bodies } = await wire.ask(first(3 << 16, 'user', user, ''), Buffer.from('5800000004', 'hex'));
    assert.equal(bodies[0]!.toString('latin1', 4), 'SCRAM-SHA-256\0\0');
  }
});

test('a password does not open the port if the listener accepts none of its kind', async () => {
  await using port = await TestPort.start('SASL_PLAINTEXT', { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' });
  await assert.rejects(port.connect({ user: 'admin', password: port.adminPassword }), { code: '28P01' });
});
