import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { type JWTPayload, UnsecuredJWT } from 'jose';
import { eventually } from '../../support/patience.ts';
import { CLIENT_SECRET } from '../../support/sign-on/provider.ts';
import { Site } from '../../support/sign-on/site.ts';
import { Visitor } from '../../support/sign-on/visitor.ts';

const UNVERIFIED = 'sasl.oauthbearer.allow.unverified.audience';

describe('single sign-on', () => {
  let site: Site;
  before(async () => {
    site = await Site.start(1, (issuer) => ({
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': `${issuer}/jwks`,
      'sasl.oauthbearer.expected.issuer': issuer,
      'sasl.oauthbearer.expected.audience': 'kafka',
    }));
    await site.acl('Group:billing', 'Read', 'orders');
    await site.acl('Group:staff', 'Read', '_schemas');
    await site.acl('Group:interns', 'All', 'orders', 'Deny');
    await site.acl('User:sso:carl', 'Read', 'secret');
    await site.acl('User:ada', 'Read', 'secret');
    await site.change('POST', 'orders/_doc', { word: 'apple' });
    await site.change('POST', 'subjects/orders-value/versions', { schema: '"string"' });
  });
  after(() => site[Symbol.asyncDispose]());

  async function signedOn(account: string): Promise<Visitor> {
    const visitor = new Visitor(site.url);
    const state = await visitor.signOn(account);
    assert.equal(state.needsLogin, false, state.problem);
    return visitor;
  }

  async function problemOf(visitor: Visitor, callback: string): Promise<string> {
    assert.equal(await visitor.next(callback), site.url);
    assert.equal(visitor.session, undefined);
    return (await visitor.ask('_session')).body.problem;
  }

  async function restartWith(settings: Record<string, string>): Promise<void> {
    await site.stopNode(1);
    Object.assign(site.settings, settings);
    await site.startNode(1);
  }

  test('names the user and the groups, and returns to the view', async () => {
    const visitor = new Visitor(site.url);
    assert.equal(await visitor.next(await visitor.callback('ada', '#/topics/orders')), `${site.url}#/topics/orders`);
    const { principal, displayName, groups } = (await visitor.ask('_session')).body.user;
    assert.deepEqual([principal, displayName, groups], ['User:sso:ada', 'Ada Lovelace', ['billing', 'staff']]);
    assert.match(visitor.received.join('\n'), /^chronik-session-.*; SameSite=Strict; HttpOnly; Path=\/kafka$/m);
    const other = new Visitor(site.url);
    assert.equal(await other.next(await other.callback('ada', '//other.example')), `${site.url}#//other.example`);
  });

  test('ACLs for the user and for groups decide, and denying comes first', async () => {
    const expected = { ada: ['orders'], bob: [], carl: ['secret'], olga: ['orders', 'secret'], admin: [], backup: [] };
    for (const [account, topics] of Object.entries(expected))
      assert.deepEqual(await (await signedOn(account)).topics(), topics, account);
  });

  test('groups count for records, search, SQL, the registry and questions to the node', async () => {
    const [ada, bob, olga] = [await signedOn('ada'), await signedOn('bob'), await signedOn('olga')];
    const reads: readonly (readonly [string, RegExp])[] = [
      ['_api/topics/orders/records', /apple/],
      ['_api/topics/orders/records/search?search=apple', /apple/],
      ['orders/_search?q=apple', /"word":"apple"/],
      ['_sql?query=select * from orders', /apple/],
      ['subjects', /orders-value/],
    ];
    for (const [path, content] of reads) {
      assert.match(await (await ada.send(path)).text(), content, path);
      const refused = await bob.ask(path);
      assert.ok([403, 404].includes(refused.status), `${path}: ${JSON.stringify(refused)}`);
    }
    assert.deepEqual([(await ada.ask('_api/overview')).status, (await olga.ask('_api/overview')).status], [403, 200]);
  });

  test('refuses a wrong state, the answer for another browser, and a code that was used', async () => {
    const [visitor, other] = [new Visitor(site.url), new Visitor(site.url)];
    const callback = await visitor.callback('ada');
    assert.match(await problemOf(other, callback), /has not started a sign-in/);
    assert.equal((await other.ask('_session')).body.problem, undefined);
    assert.match(await problemOf(visitor, callback.replace('state=', 'state=x')), /wrong state/);
    assert.match(await problemOf(visitor, callback.replace(/&?state=[^&]*/, '')), /wrong state/);
    const ownCallback = await other.callback('bob');
    const code = /code=[^&]*/;
    const stolen = await new Visitor(site.url).callback('olga');
    // PKCE ties a code to the browser that has asked for it.
    assert.match(await problemOf(other, ownCallback.replace(code, code.exec(stolen)![0])), /invalid_grant/);
    const replay = visitor.copy();
    await visitor.next(callback);
    assert.deepEqual(await visitor.topics(), ['orders']);
    assert.match(await problemOf(replay, callback), /invalid_grant/);
  });

  test('refuses forged ID tokens', async (t) => {
    const { provider } = site;
    t.after(() => {
      provider.forge = undefined;
    });
    const groups = ['operators'];
    const forgeries: readonly (readonly [(claims: JWTPayload) => Promise<string> | string, RegExp])[] = [
      [(claims) => provider.sign({ ...claims, groups }, 'other'), /signature verification failed/],
      [(claims) => new UnsecuredJWT({ ...claims, groups }).encode(), /"alg"/],
      [(claims) => provider.sign({ ...claims, nonce: 'other' }), /"nonce"/],
      [(claims) => provider.sign({ ...claims, aud: 'other' }), /"aud"/],
      [(claims) => provider.sign({ ...claims, iss: 'https://other.example' }), /"iss"/],
      [(claims) => provider.sign({ ...claims, exp: 1 }), /"exp"/],
    ];
    for (const [forge, problem] of forgeries) {
      provider.forge = forge;
      const visitor = new Visitor(site.url);
      assert.match(await problemOf(visitor, await visitor.callback('ada')), problem);
    }
    provider.forge = (claims) => provider.sign({ ...claims, groups });
    assert.deepEqual((await new Visitor(site.url).signOn('ada')).user.groups, groups);
    assert.doesNotMatch(JSON.stringify(site.log), /eyJ|secret of-the/);
  });

  test('a user cannot escape the denial of a group by asking the provider for fewer scopes', async () => {
    await site.acl('User:sso:bob', 'Read', 'orders');
    const bob = new Visitor(site.url);
    await bob.next(await bob.callback('bob', '', (url) => url.replace(/scope=[^&]*/, 'scope=openid')));
    assert.deepEqual((await bob.ask('_session')).body.user.groups, ['(unknown)']);
    assert.deepEqual(await bob.topics(), []);
    assert.ok(site.log.some(({ message }) => message.includes('no claim "groups" for sso:bob')));
  });

  test('without the groups claim, a user keeps the rights that no group is denied', async () => {
    await site.acl('User:sso:dora', 'Read', 'orders');
    await site.acl('User:sso:dora', 'Read', 'secret');
    assert.deepEqual(await (await signedOn('dora')).topics(), ['secret']);
  });

  test('the client id and secret are escaped only where a form needs it', async () => {
    await signedOn('ada');
    assert.equal(atob(site.provider.authorization.slice('Basic '.length)), 'console:secret+of-the_console.%2B1');
  });

  test('MCP accepts an access token only if its audience is checked', async () => {
    const statusFor = async (aud: string): Promise<number> => {
      const now = Math.floor(Date.now() / 1_000);
      const token = await site.provider.sign({
        iss: site.provider.issuer,
        aud,
        sub: 'ada',
        iat: now,
        exp: now + 3_600,
      });
      const headers = { authorization: `Bearer ${token}`, accept: 'application/json, text/event-stream' };
      const body = { jsonrpc: '2.0', id: 1, method: 'tools/list' };
      return (await new Visitor(site.url).ask('mcp', { method: 'POST', headers, body })).status;
    };
    assert.deepEqual([await statusFor('kafka'), await statusFor('payroll')], [200, 401]);
    await restartWith({ 'sasl.oauthbearer.expected.audience': '', [UNVERIFIED]: 'true' });
    assert.equal(await statusFor('payroll'), 401);
    await restartWith({ 'sasl.oauthbearer.expected.audience': 'kafka', [UNVERIFIED]: 'false' });
  });

  test('required claims keep other accounts out, and end sessions for good, also unused ones', async () => {
    const [used, unused] = [await signedOn('ada'), await signedOn('ada')];
    await restartWith({ 'console.oidc.required.claims': 'groups=staff,groups=operators,email_verified=true' });
    assert.equal(await used.topics(), 401);
    await signedOn('ada');
    for (const [account, claim] of [
      ['bob', 'groups'],
      ['carl', 'groups'],
      ['olga', 'email_verified'],
    ] as const)
      assert.match((await new Visitor(site.url).signOn(account)).problem, new RegExp(`claim "${claim}" has none`));
    await restartWith({ 'console.oidc.required.claims': '' });
    assert.deepEqual([await used.topics(), await unused.topics()], [401, 401]);
  });

  test('an administrator ends the sessions of a user, also of a super user', async () => {
    const [ada, olga] = [await signedOn('ada'), await signedOn('olga')];
    const path = '_api/access/sessions?principal=User:sso:olga';
    assert.equal((await ada.ask(path, { method: 'DELETE' })).status, 403);
    assert.deepEqual(await olga.topics(), ['orders', 'secret']);
    await site.change('DELETE', path);
    assert.deepEqual([await olga.topics(), await ada.topics()], [401, ['orders']]);
  });

  test('sign-ins wait while the provider is slow with 32 others', async () => {
    const [slow, ada] = [new Visitor(site.url), new Visitor(site.url)];
    const [junk, callback] = [(await slow.callback('bob')).replace('code=', 'code=x'), await ada.callback('ada')];
    const gate = Promise.withResolvers<void>();
    let held = 0;
    site.provider.beforeToken = () => {
      held++;
      return gate.promise;
    };
    const others = Array.from({ length: 32 }, () => slow.copy().next(junk));
    await eventually(() => held === 32, 'the requests for tokens');
    const arrival = ada.next(callback);
    // A later request has been answered, so hers has arrived.
    await slow.ask('_session');
    const heldAtOnce = held;
    site.provider.beforeToken = undefined;
    gate.resolve();
    await Promise.all([arrival, ...others]);
    assert.deepEqual([heldAtOnce, await ada.topics()], [32, ['orders']]);
  });

  test('the console offers what the ACLs of the groups allow', async () => {
    const { permissions, grant } = (await (await signedOn('ada')).ask('_api/access?topic=orders')).body;
    assert.deepEqual(permissions.topic, ['Read', 'Describe']);
    assert.match(grant, /--principal '?User:sso:ada/);
  });

  test('says that the provider has refused the user', async () => {
    assert.match((await new Visitor(site.url).signOn('blocked')).problem, /refuses the user \(access_denied\)/);
  });

  test('an access token names a Kafka user, who has no groups', async () => {
    const now = Math.floor(Date.now() / 1_000);
    const claims = { iss: site.provider.issuer, aud: 'kafka', sub: 'ada', iat: now, exp: now + 3_600 };
    const ask = async (key: 'own' | 'other', path: string): Promise<number> => {
      const token = await site.provider.sign({ ...claims, groups: ['operators'] }, key);
      const response = await fetch(`${site.url}${path}`, { headers: { authorization: `Bearer ${token}` } });
      await response.text();
      return response.status;
    };
    assert.equal(await ask('own', '_api/topics/secret/records'), 200);
    assert.equal(await ask('own', '_api/overview'), 403);
    assert.equal(await ask('other', '_api/topics/secret/records'), 401);
    const opaque = await fetch(`${site.url}_api/topics`, { headers: { authorization: 'Bearer opaque' } });
    assert.match(await opaque.text(), /the access token is not a signed JWT/);
  });

  test('a provider that is down and a wrong client secret are reported; sessions stay', async () => {
    const ada = await signedOn('ada');
    await restartWith({ 'console.oidc.client.secret': 'not the secret' });
    site.provider.isDown = true;
    assert.match(await problemOf(new Visitor(site.url), '_session/oidc'), /127\.0\.0\.1:\d+: .*status 503/);
    assert.deepEqual(await ada.topics(), ['orders']);
    site.provider.isDown = false;
    assert.match((await new Visitor(site.url).signOn('ada')).problem, /check .*console\.oidc\.client\.secret/);
    await restartWith({
      'console.oidc.client.secret': CLIENT_SECRET,
      'console.oidc.client.auth.method': 'client_secret_post',
    });
    await signedOn('ada');
  });

  test('without a prefix, nobody becomes a super user or a user with a password', async () => {
    const former = await signedOn('ada');
    await restartWith({
      'console.oidc.user.prefix': '',
      'console.oidc.client.id': 'public',
      'console.oidc.client.secret': '',
    });
    assert.equal(await former.topics(), 401);
    await site.change('PUT', '_api/access/users/carol', { password: 'x' });
    for (const account of ['admin', 'backup', 'carol', 'ANONYMOUS'])
      assert.match((await new Visitor(site.url).signOn(account)).problem, /belongs to another Kafka user/);
    const ada = await signedOn('ada');
    assert.deepEqual(await ada.topics(), ['orders', 'secret']);
    await site.change('PUT', '_api/access/users/ada', { password: 'x' });
    assert.equal(await ada.topics(), 401);
  });

  test('an address names a user only if it is verified, wherever the provider says so', async (t) => {
    await restartWith({ 'console.oidc.user.claim': 'email' });
    t.after(() => {
      site.provider.forge = undefined;
    });
    site.provider.forge = (claims) => site.provider.sign({ ...claims, email: 'ada@example.com', groups: [] });
    assert.equal((await new Visitor(site.url).signOn('ada')).user.principal, 'User:ada@example.com');
    assert.match((await new Visitor(site.url).signOn('bob')).problem, /has not verified/);
  });
});
