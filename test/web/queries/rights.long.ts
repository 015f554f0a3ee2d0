import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { eventually } from '../../support/patience.ts';
import { Secured } from '../../support/system/secured.ts';
import { temporaryDirectory } from '../../support/system/temporary.ts';
import { commandFor } from './support/queries.ts';

describe('saved queries on a cluster with ACLs', () => {
  const folder = temporaryDirectory('query-rights');
  let chronik: Chronik;
  let [admin, ada, bob]: ReturnType<typeof commandFor>[] = [];
  const acl = (verb: string, user: string, operation: string, topic: string) =>
    admin!.run(['acl', verb, '--principal', `User:${user}`, '--operation', operation, '--topic', topic]);
  const namesFor = async (user: typeof ada) =>
    JSON.parse(await user!.run(['query', 'list', '--json'])).queries.map(({ name }: { name: string }) => name);

  before(async () => {
    const { settings } = await Secured.create(folder.path, []);
    chronik = await Chronik.start({ consolePort: 0, settings: { ...settings, 'sql.niceness': 0 } });
    const as = (user: string) =>
      commandFor('-b', chronik.bootstrapServers, '--command-config', join(folder.path, `${user}.properties`));
    admin = as('admin');
    const text = readFileSync(join(folder.path, 'admin.properties'), 'utf8');
    for (const user of ['ada', 'bob']) {
      await admin.run(['user', 'set', user], `${user}-password\n`);
      const own = text
        .replace(/username="[^"]*"/, `username="${user}"`)
        .replace(/password="[^"]*"/, `password="${user}-password"`);
      writeFileSync(join(folder.path, `${user}.properties`), own);
    }
    [ada, bob] = [as('ada'), as('bob')];
    // Without it, commands cannot find a port that the system has chosen.
    for (const user of ['ada', 'bob'])
      await admin.run(['acl', 'add', '--principal', `User:${user}`, '--operation', 'DescribeConfigs', '--cluster']);
    for (const topic of ['logs-a', 'logs-b', 'salaries', 'copy']) await admin.run(['topic', 'create', topic]);
    for (const topic of ['logs-a', 'logs-b', 'salaries']) await admin.send(topic, [{ topic }]);
    for (const topic of ['logs-a', 'logs-b', 'salaries']) await acl('add', 'ada', 'Read', topic);
    await acl('add', 'bob', 'Read', 'logs-a');
  });
  after(async () => {
    await chronik.stop();
    folder.remove();
  });

  it('are seen and run by those who may read their topics, and changed by owners and administrators', async () => {
    await ada!.save('pay', '--sql', 'select topic from salaries');
    await ada!.save('lines', '--sql', 'select topic from "logs-a"');
    assert.deepEqual(await namesFor(bob), ['lines']);
    assert.deepEqual(await bob!.sql('from lines'), [{ topic: 'logs-a' }]);
    assert.doesNotMatch(await bob!.refusal('sql', 'from pay'), /salaries/);
    assert.match(await bob!.refusal('query', 'run', 'pay'), /no saved query pay/);
    assert.match(await bob!.refusal('query', 'save', 'lines', '--sql', 'select 1'), /belongs to another user/);
    assert.match(await bob!.refusal('query', 'delete', 'pay'), /belongs to another user/);
    assert.match(await bob!.refusal('query', 'save', 'x', '--sql', 'select 1', '--owner', 'ada'), /needs Alter/);
    await admin!.run(['query', 'delete', 'pay']);
    assert.match(await admin!.run(['audit']), /query:pay/);
  });

  it('stop with a visible error while the owner lacks a right, and then continue without loss', async () => {
    const options = ['--topics', 'logs-*', '--every', '1s', '--into', 'copy'];
    assert.match(await ada!.refusal('query', 'save', 'copier', ...options), /needs Write on the topic copy$/m);
    await acl('add', 'ada', 'Write', 'copy');
    await ada!.save('copier', ...options);
    const untilRows = (count: number) =>
      eventually(async () => (await admin!.lines('consume', 'copy')).length === count, `${count} rows`);
    await untilRows(2);
    for (const [at, [operation, topic]] of (
      [
        ['Read', 'logs-b'],
        ['Write', 'copy'],
      ] as const
    ).entries()) {
      await acl('remove', 'ada', operation, topic);
      const { error } = await admin!.until('copier', ({ state }) => state === 'error');
      assert.equal(error, `its owner ada needs ${operation} on the topic ${topic}`);
      await admin!.send('logs-b', [{ at }]);
      await untilRows(2 + at);
      await acl('add', 'ada', operation, topic);
      await untilRows(3 + at);
    }
  });

  it("do not let the owner of a view direct another user's schedule to other topics", async () => {
    await admin!.save('report', '--sql', 'from lines', '--every', '1s', '--into', 'reports');
    await ada!.save('lines', '--sql', 'select topic from salaries');
    assert.match((await admin!.until('report', ({ state }) => state === 'error')).error!, /now reads salaries/);
    assert.doesNotMatch(await admin!.run(['consume', 'reports']), /salaries/);
  });

  const FIRES = ['--above', '0', '--window', '1h', '--every', '1s', '--delay', '0s'];
  const secretTopic = async (topic: string) => {
    await admin!.run(['topic', 'create', topic]);
    await admin!.send(topic, [{ who: 'classified' }]);
  };

  it('tell no groups or lines of a topic that a query has read before', async () => {
    await secretTopic('logs-secret');
    await admin!.save('moved', '--topics', 'logs-secret', ...FIRES);
    await admin!.save('shrunk', '--topics', 'logs-a,logs-s*', ...FIRES, '--by', 'who');
    await admin!.save('still', '--topics', 'logs-a,logs-s*', ...FIRES.slice(2), '--by', 'who', '--silent');
    for (const name of ['moved', 'shrunk']) await admin!.until(name, ({ state }) => state === 'firing');
    await admin!.until('still', ({ state }) => state === 'ok');
    await admin!.save('moved', '--topics', 'logs-a', ...FIRES);
    await admin!.run(['topic', 'delete', 'logs-secret']);
    await admin!.until('still', ({ error }) => error?.includes('records of logs-secret') === true);
    await bob!.until('moved', ({ groups }) => groups.length > 0);
    assert.doesNotMatch(await bob!.run(['query', 'list', '--json']), /classified/);
    await acl('add', 'bob', 'Read', '_alerts');
    const changes = await bob!.lines('consume', '_alerts');
    assert.deepEqual(Object.keys(changes.find(({ alert }) => alert === 'shrunk')), ['alert', 'state', 'time', 'since']);
    for (const name of ['moved', 'shrunk', 'still']) await admin!.run(['query', 'delete', name]);
  });

  it("do not take another user's view for a deleted topic", async () => {
    await secretTopic('vault');
    await admin!.save('guard', '--sql', 'select count(*) from vault', ...FIRES);
    await admin!.until('guard', ({ state }) => state === 'firing');
    await bob!.save('vault', '--sql', 'select 1 where false');
    await admin!.run(['topic', 'delete', 'vault']);
    const { groups } = await admin!.until('guard', ({ error }) => error?.includes('no longer reads vault') === true);
    assert.equal(groups[0]!.state, 'firing');
    await admin!.run(['query', 'delete', 'guard']);
  });

  it('let a mere reader have an alert, which outlasts a new password but not the user', async () => {
    await bob!.save('any', '--topics', 'logs-a', '--above', '0', '--window', '1h', '--every', '1s', '--delay', '0s');
    await bob!.until('any', ({ state }) => state === 'firing');
    assert.equal((await admin!.lines('consume', '_alerts')).at(-1).alert, 'any');
    await admin!.run(['user', 'set', 'bob'], 'another-password\n');
    const changedMs = Date.now();
    await admin!.until('any', ({ lastRunMs }) => lastRunMs! > changedMs + 1_000);
    await admin!.run(['user', 'delete', 'bob', '--yes']);
    assert.match((await admin!.until('any', ({ state }) => state === 'error')).error!, /bob cannot log in/);
  });
});
