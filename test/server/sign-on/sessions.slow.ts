import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, request } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { BrokerConnection } from '../../../src/client/index.ts';
import { createDelegationTokenApi } from '../../../src/protocol/generated/create-delegation-token.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { saslHandshakeApi } from '../../../src/protocol/generated/sasl-handshake.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { SESSION_MECHANISM } from '../../../src/security/index.ts';
import { eventually } from '../../support/patience.ts';
import { ADMIN, ADMIN_PASSWORD, Site } from '../../support/sign-on/site.ts';
import { Visitor } from '../../support/sign-on/visitor.ts';

describe('sessions of browsers', () => {
  let site: Site;
  before(async () => {
    site = await Site.start(1);
  });
  after(() => site[Symbol.asyncDispose]());

  async function signedIn(user = 'admin', password = ADMIN_PASSWORD): Promise<Visitor> {
    const visitor = new Visitor(site.url);
    assert.equal(await visitor.signIn(user, password), 204);
    return visitor;
  }

  test('a browser gets the login page and nothing else, and a program the challenge of Basic', async () => {
    const visitor = new Visitor(site.url);
    assert.notEqual((await visitor.ask('', { headers: { accept: 'text/html' } })).status, 401);
    const { needsLogin, hasPasswords, hasEnded, provider } = (await visitor.ask('_session')).body;
    assert.deepEqual([needsLogin, hasPasswords, hasEnded, provider.name], [true, true, false, 'Example ID']);
    for (const path of ['', '_api/topics', '_api/access', 'openapi.json', '_session/_search', 'assets/_doc/1']) {
      const { status, headers } = await visitor.ask(path, { headers: { accept: 'application/json' } });
      assert.deepEqual([status, headers.get('www-authenticate')], [401, 'Bearer realm="Chronik"'], path);
    }
    const powerShell = { 'user-agent': 'Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4' };
    const challenge = await new Promise((resolve) =>
      get(`${site.url}_api/topics`, { headers: powerShell }, (response) =>
        resolve(response.resume().headers['www-authenticate']),
      ),
    );
    assert.match(String(challenge), /^Basic realm="Chronik"/);
    assert.equal((await visitor.ask('_session', { headers: ADMIN })).body.user.principal, 'User:admin');
  });

  test('the right password opens one, with a cookie that scripts and other sites cannot use', async () => {
    const visitor = new Visitor(site.url);
    assert.equal(await visitor.signIn('admin', 'wrong'), 401);
    assert.equal(await visitor.signIn('nobody', ADMIN_PASSWORD), 401);
    assert.equal(visitor.received.length, 0);
    assert.equal(await visitor.signIn('admin', ADMIN_PASSWORD), 204);
    assert.match(visitor.received[0]!, /^chronik-session-[\w-]+=[\w-]{43}; SameSite=Strict; HttpOnly$/);
    assert.deepEqual(await visitor.topics(), ['orders', 'secret']);
    assert.equal((await visitor.ask('_api/topics')).headers.get('cache-control'), 'no-store');
  });

  test('behind a proxy with HTTPS, the cookie is not sent without it', async () => {
    const { host } = new URL(site.urlOf(1));
    for (const headers of [
      { origin: `https://${host}` },
      { 'x-forwarded-proto': 'https' },
      { forwarded: 'proto=https' },
    ]) {
      const visitor = new Visitor(site.urlOf(1));
      await visitor.signIn('admin', ADMIN_PASSWORD, headers);
      assert.match(visitor.received[0]!, /; Secure$/);
    }
  });

  test('other sites can neither make changes, nor sign in or out', async () => {
    const visitor = await signedIn();
    const forged = [
      { 'x-requested-with': undefined },
      { origin: 'http://other.example' },
      { 'sec-fetch-site': 'same-site' },
    ];
    for (const headers of forged) {
      assert.equal((await visitor.ask('_api/topics', { method: 'POST', body: { name: 'x' }, headers })).status, 403);
      assert.equal((await visitor.ask('_session', { method: 'DELETE', headers })).status, 403);
      assert.equal(await new Visitor(site.url).signIn('admin', ADMIN_PASSWORD, headers), 403);
    }
    assert.deepEqual(await visitor.topics(), ['orders', 'secret']);
  });

  test('after ten wrong passwords, on the form or with Basic, the user is refused at this address', async () => {
    await site.change('PUT', '_api/access/users/guessed', { password: 'right' });
    const visitor = new Visitor(site.url);
    const basic = (password: string) =>
      visitor.ask('_api/topics', { headers: { authorization: `Basic ${btoa(`guessed:${password}`)}` } });
    assert.equal((await basic('right')).status, 200);
    for (let guess = 0; guess < 5; guess++) {
      assert.equal(await visitor.signIn('guessed', `form ${guess}`), 401);
      assert.equal((await basic(`basic ${guess}`)).status, 401);
    }
    assert.equal(await visitor.signIn('guessed', 'right'), 429);
    const { status, headers } = await basic('right');
    assert.deepEqual([status, headers.get('retry-after')], [429, '60']);
    assert.equal(await visitor.signIn('admin', ADMIN_PASSWORD), 204);
  });

  test('a cookie that was made up is refused', async () => {
    const visitor = await signedIn();
    const [name, secret] = visitor.session!;
    for (const value of [`${secret}A`, secret.slice(1), `local.${secret}`]) {
      visitor.cookies.set(name, value);
      assert.equal(await visitor.topics(), 401);
    }
  });

  test('logout ends the session for a copy of the cookie too, and its streams, but no other session', async () => {
    const [visitor, other] = [await signedIn(), await signedIn()];
    const copy = visitor.copy(site.urlOf(1));
    const tail = await copy.send('_api/topics/orders/tail');
    assert.equal(tail.status, 200);
    const ended = tail.text().catch(() => {});
    assert.equal((await visitor.ask('_session', { method: 'DELETE' })).status, 204);
    assert.equal(visitor.session, undefined);
    await ended;
    assert.equal(await copy.topics(), 401);
    assert.deepEqual(await other.topics(), ['orders', 'secret']);
  });

  test('a session expires', async () => {
    const visitor = await signedIn();
    const { expiresMs } = (await visitor.ask('_session')).body.user;
    assert.equal(Math.round((expiresMs - Date.now()) / 3_600_000), 8);
    site.aheadMs = expiresMs - Date.now();
    try {
      assert.equal(await visitor.topics(), 401);
      assert.equal((await visitor.ask('_session')).body.hasEnded, true);
    } finally {
      site.aheadMs = 0;
    }
  });

  test('a new password, and the deletion of the user, end it', async () => {
    await site.change('PUT', '_api/access/users/carol', { password: 'first' });
    const first = await signedIn('carol', 'first');
    assert.deepEqual(await first.topics(), []);
    await site.change('PUT', '_api/access/users/carol', { password: 'second' });
    assert.equal(await first.topics(), 401);
    await site.change('PUT', '_api/access/users/carol', { password: 'first' });
    assert.equal(await first.topics(), 401);
    const second = await signedIn('carol', 'first');
    await site.change('DELETE', '_api/access/users/carol');
    assert.equal(await second.topics(), 401);
  });

  test('the eleventh session of a user ends the oldest', async () => {
    await site.change('PUT', '_api/access/users/dave', { password: 'dave' });
    const visitors: Visitor[] = [];
    while (visitors.length < 11) visitors.push(await signedIn('dave', 'dave'));
    assert.deepEqual([await visitors[0]!.topics(), await visitors[1]!.topics()], [401, []]);
  });

  test('brokers take only the ticket, which the browser does not have, and only until logout', async () => {
    const visitor = await signedIn();
    const secret = visitor.session![1];
    const { id, ticket } = (await site.node(1).answers.findSession(secret))!;
    const address = { host: '127.0.0.1', port: site.node(1).kafka.port };
    const open = (user: string, password: string) =>
      BrokerConnection.open(address, {
        clientId: 'test',
        security: { login: { mechanism: SESSION_MECHANISM, user, password } },
      });
    for (const [user, password] of [
      [id, secret],
      [id, ''],
      [secret, secret],
      ['admin', ticket],
    ] as const)
      await assert.rejects(open(user, password), { code: ErrorCode.SASL_AUTHENTICATION_FAILED });
    const stranger = await BrokerConnection.open(address, { clientId: 'test' });
    assert.deepEqual((await stranger.ask(saslHandshakeApi, { mechanism: 'X' })).mechanisms, ['PLAIN', 'SCRAM-SHA-512']);
    stranger.close();
    const connection = await open(id, ticket);
    const token = await connection.ask(createDelegationTokenApi, { renewers: [], maxLifetimeMs: -1 });
    assert.equal(token.errorCode, ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    await visitor.ask('_session', { method: 'DELETE' });
    await assert.rejects(connection.ask(metadataApi, { topics: [] }), /closed/);
    await assert.rejects(open(id, ticket), { code: ErrorCode.SASL_AUTHENTICATION_FAILED });
    for (const hidden of [secret, ticket]) assert.ok(!JSON.stringify(site.log).includes(hidden));
  });

  test('the audit log has logins, changes and logouts with the user, without previews and secrets', async () => {
    const start = site.log.length;
    await new Visitor(site.url).signIn('eve\nUser:admin', 'guessed-password');
    const visitor = await signedIn();
    await visitor.ask('_api/topics?dryRun=true', { method: 'POST', body: { name: 'previewed' } });
    await visitor.ask('_api/topics/orders/records?check=true', { method: 'POST', body: { records: [{ value: 'a' }] } });
    await visitor.ask('_api/topics', { method: 'POST', body: { name: 'audited', partitions: 2 } });
    await visitor.ask('_api/access/users/erin', { method: 'PUT', body: { password: 'password-of-erin' } });
    // This route has no preview.
    await visitor.ask('orders/_doc?dryRun=true', { method: 'POST', body: { name: 'content-of-a-record' } });
    await visitor.ask('_session', { method: 'DELETE' });
    const lines = await eventually(() => {
      const audit = site.log.slice(start).filter((line) => line['event'] !== undefined);
      return audit.some((line) => line['event'] === 'logout') && audit;
    }, 'the line about the logout');
    const by = 'User:admin from 127.0.0.1 in the console:';
    assert.deepEqual(
      lines.map(({ message }) => message.replace(/: \d{3}$/, '')),
      [
        'refused a console login from 127.0.0.1: there is no user eve\uFFFDUser:admin, or the password is wrong',
        `${by} signed in`,
        `${by} POST /_api/topics`,
        `${by} PUT /_api/access/users/erin`,
        `${by} POST /orders/_doc`,
        `${by} signed out`,
      ],
    );
    const { principal, forwardedFor, subject } = lines[2]!;
    assert.deepEqual(
      [principal, forwardedFor, subject],
      ['User:admin', '192.0.2.7', { name: 'audited', partitions: '2' }],
    );
    assert.doesNotMatch(JSON.stringify(site.log), /password-of-|guessed-password|content-of-a-record/);
  });

  test('the audit log names what was changed, however long the request is', async () => {
    const start = site.log.length;
    const padding = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`padding-${at}`, null]));
    await assert.rejects(site.change('POST', '_api/topics', { ...padding, name: 'padded' }), /400/);
    await site.change('POST', '_api/topics', { name: 'padded' });
    // A request line may have a whole URL, whose host the router ignores.
    const path = `http://${'a'.repeat(1_000)}.localhost/_api/topics/padded`;
    const asked = request({ host: '127.0.0.1', port: site.node(1).webPort, method: 'DELETE', path, headers: ADMIN });
    (await once(asked.end(), 'response'))[0].resume();
    const lines = await eventually(() => {
      const changes = site.log.slice(start).filter((line) => line['event'] === 'change');
      return changes.length === 3 && changes.slice(1);
    }, 'the lines about the refusal and both changes');
    // With the fields that have defaults.
    assert.deepEqual(lines[0]!['fields'], ['name', 'partitions', 'replicationFactor', 'settings']);
    assert.equal(lines[1]!['path'], '/_api/topics/padded');
  });

  test('refused changes are logged briefly, and only some of many', async () => {
    const visitor = await signedIn('dave', 'dave');
    const start = site.log.length;
    const body = { ['k'.repeat(1_000)]: 'v' };
    const change = () => visitor.ask('_api/settings?type=topic&name=secret', { method: 'PATCH', body });
    const lines = () => site.log.slice(start).filter((line) => line['event'] === 'change');
    // They may fall into two intervals of the throttle.
    for (let round = 0; round < 10; round++) await Promise.all(Array.from({ length: 30 }, change));
    assert.ok(lines().length > 0 && lines().length <= 200, `${lines().length} lines`);
    assert.doesNotMatch(JSON.stringify(lines()), /kkk/);
  });

  test('a session outlasts a restart, and a logout does too', async () => {
    const [stays, leaves] = [await signedIn(), await signedIn()];
    await leaves.copy().ask('_session', { method: 'DELETE' });
    await site.stopNode(1);
    await site.startNode(1);
    assert.ok(Array.isArray(await stays.topics()));
    assert.equal(await leaves.topics(), 401);
  });

  test('at the root of a host with HTTPS, a cookie that another host could have set is ignored', async () => {
    await site.stopNode(1);
    site.settings['console.url'] = 'https://kafka.example';
    await site.startNode(1);
    const headers = { 'x-forwarded-host': 'kafka.example' };
    const [visitor, planted] = [new Visitor(site.urlOf(1)), new Visitor(site.urlOf(1))];
    await visitor.signIn('admin', ADMIN_PASSWORD, headers);
    assert.match(visitor.received[0]!, /^__Host-chronik-session-.*; Path=\/; Secure$/);
    assert.equal((await visitor.ask('_api/access', { headers })).status, 200);
    await planted.signIn('admin', ADMIN_PASSWORD);
    assert.equal((await planted.ask('_api/access')).status, 200);
    assert.equal((await planted.ask('_api/access', { headers })).status, 401);
  });
});
