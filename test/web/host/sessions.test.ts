import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { BrowserSessions } from '../../../src/web/host/login/browser-sessions.ts';
import { Sessions } from '../../../src/web/host/login/sessions.ts';
import { lonelyServices } from './support/web.ts';

const HOST = '10.0.0.1';
const PASSWORD = { user: 'ada', password: 'x' };

/** 64 browsers, each with this background work. */
async function crowded(t: TestContext, work: object): Promise<Sessions> {
  const { host } = lonelyServices();
  const cluster = {
    check: async () => host.facts.kafka,
    from: () => host.facts.kafka,
    userOf: () => ({ name: 'ada', groups: [] }),
  };
  const sessions = new Sessions(host, cluster, new BrowserSessions(host));
  t.after(() => sessions.close());
  for (let at = 0; at < 64; at++)
    (await sessions.find(PASSWORD, HOST, `secret-${at}`))!.at(HOST).services.own.get(() => work);
  return sessions;
}

test('a browser that only has lag sampled makes room for another', async (t) => {
  const sessions = await crowded(t, { isBusy: true });
  assert.notEqual(await sessions.find(PASSWORD, HOST, 'another'), undefined);
});

test('browsers with long changes keep their places, and leave those of programs free', async (t) => {
  const sessions = await crowded(t, { isBusy: true, isChanging: true });
  await assert.rejects(sessions.find(PASSWORD, HOST, 'another'), { statusCode: 503 });
  assert.notEqual(await sessions.find(PASSWORD, HOST), undefined);
});

test('a login keeps the addresses that are in use, and closes an idle one for a new one', async (t) => {
  const session = (await (await crowded(t, {})).find(PASSWORD, HOST))!;
  const hosts = [HOST, ...Array.from({ length: 1_023 }, (_, at) => `fd00::${at}`)];
  const releases = hosts.map((host) => session.at(host).hold(() => {}));
  const [first, second] = hosts.map((host) => session.at(host));
  assert.throws(() => session.at('10.0.0.2'), { statusCode: 503 });
  releases[1]!();
  assert.equal(session.at('10.0.0.2').services.user?.host, '10.0.0.2');
  assert.equal(session.at(HOST), first);
  assert.notEqual(session.at(hosts[1]!), second);
});

test('a session that the cluster cannot store keeps the web process running', async () => {
  const browsers = new BrowserSessions(lonelyServices().host);
  const secret = await browsers.openWithPassword(PASSWORD);
  assert.equal(browsers.isBusy, true);
  await browsers.end(secret);
  assert.equal(browsers.isBusy, false);
});
