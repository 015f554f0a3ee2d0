import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { startProcess, withFolder } from '../../support/process.ts';
import { LoginProvider } from '../../support/sign-on/provider.ts';
import { ADMIN_PASSWORD, loginSettings, Site } from '../../support/sign-on/site.ts';
import { Visitor } from '../../support/sign-on/visitor.ts';

/** Creates a topic with partitions on all brokers, and writes to and reads from each. */
async function useAllBrokers(visitor: Visitor): Promise<void> {
  const created = await visitor.ask('_api/topics', { method: 'POST', body: { name: 'wide', partitions: 6 } });
  assert.ok(created.status < 300, JSON.stringify(created.body));
  const records = [0, 1, 2, 3, 4, 5].map((partition) => ({ partition, value: 'a' }));
  await eventually(
    async () => (await visitor.ask('_api/topics/wide/records', { method: 'POST', body: { records } })).status < 300,
    'records in all partitions',
  );
  await eventually(async () => {
    const { body } = await visitor.ask('_api/topics/wide/records');
    return new Set(body.records?.map(({ partition }: { partition: number }) => partition)).size === 6;
  }, 'records of all partitions');
}

test('a session works on three nodes, outlasts the one that opened it, and ends on all', async () => {
  await using site = await Site.start(3);
  // The proxy sends each step to another node.
  const olga = new Visitor(site.url);
  assert.equal((await olga.signOn('olga')).user.principal, 'User:sso:olga');
  await useAllBrokers(olga);
  const copies = [1, 2, 3].map((nodeId) => olga.copy(site.urlOf(nodeId)));
  for (const copy of copies) assert.equal((await copy.ask('_api/access')).status, 200);
  const tail = (await copies[1]!.send('_api/topics/wide/tail')).text().catch(() => {});
  assert.equal((await copies[0]!.copy().ask('_session', { method: 'DELETE' })).status, 204);
  for (const copy of copies) await eventually(async () => (await copy.topics()) === 401, 'the end of the session');
  await tail;

  const admin = new Visitor(site.urlOf(1));
  assert.equal(await admin.signIn('admin', ADMIN_PASSWORD), 204);
  await site.stopNode(1);
  const onSecond = admin.copy(site.urlOf(2));
  assert.equal((await onSecond.ask('_api/access')).status, 200);

  // Without a majority, nothing can be stored.
  await site.stopNode(3);
  assert.equal((await onSecond.ask('_api/access')).status, 200);
  const rescuer = new Visitor(site.urlOf(2));
  const [signIn, signOut, signOn] = await Promise.all([
    rescuer.signIn('admin', ADMIN_PASSWORD),
    onSecond.copy().ask('_session', { method: 'DELETE' }),
    new Visitor(site.url).signOn('ada'),
  ]);
  assert.equal(signIn, 204);
  assert.equal((await rescuer.ask('_api/access')).status, 200);
  assert.match(signOn.problem, /the session cannot be stored/);
  assert.match(signOut.body.error, /other nodes may accept the session/);
  assert.equal((await onSecond.ask('_api/access')).status, 401);
  assert.equal((await rescuer.copy().ask('_session', { method: 'DELETE' })).status, 204);
  assert.equal((await rescuer.ask('_api/access')).status, 401);
  await site.startNode(3);
  const onThird = admin.copy(site.urlOf(3));
  await eventually(async () => (await onThird.ask('_api/access')).status === 401, 'the logout on the other node');
});

test('a session works with the brokers of all event loops', (t) =>
  withFolder(async (folder) => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}/`;
    await using provider = await LoginProvider.start(url);
    const settings = Object.entries(loginSettings(provider.issuer, url)).flatMap((pair) => ['--set', pair.join('=')]);
    const flags = ['--cores', '2', '--bind-addr', '127.0.0.1', '--search-port', `${port}`];
    const server = await startProcess(t, folder, [...flags, ...settings]);
    const olga = new Visitor(url);
    await olga.signOn('olga');
    await useAllBrokers(olga);
    assert.equal(await server.end('SIGTERM'), 0);
  }));
