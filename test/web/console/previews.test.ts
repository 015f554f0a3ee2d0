import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { commitOffsets, committedOffsets, createTopics, sendRecords } from '../../../src/client/index.ts';
import { keylessSentence } from '../../../src/diagnosis/keyless-records.ts';
import { accessModule, groupsModule, topicsModule } from '../../../src/web/console/index.ts';
import { partitionList } from '../../../ui/src/partition-list.ts';
import { runInProcess } from '../../support/run-command.ts';
import { startWeb } from '../host/support/web.ts';

const MINUTE_MS = 60_000;
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:root;User:deputy',
};
const web = await startWeb(
  [topicsModule, groupsModule, accessModule],
  { settings },
  { settings: Object.entries(settings) },
);
const { kafka } = web.services;
after(() => web[Symbol.asyncDispose]());

const command = (line: string, answer?: string) =>
  runInProcess(['-b', `127.0.0.1:${web.chronik.port}`, ...line.split(' ')], answer === undefined ? {} : { answer });
const preview = async (method: string, path: string, body?: object) =>
  (await web.request(`${path}${path.includes('?') ? '&' : '?'}dryRun=true`, { method, body })).body;

/** A topic with one record for each key, ten minutes apart, the last one now. */
async function fill(topic: string, keys: readonly (string | null)[]): Promise<void> {
  await createTopics(kafka, [{ name: topic, partitions: 1, replicationFactor: 1, settings: [] }]);
  const nowMs = Date.now();
  for (const [at, key] of keys.entries()) {
    const timestamp = nowMs - (keys.length - 1 - at) * 10 * MINUTE_MS;
    await sendRecords(kafka, { topic, partition: 0 }, [
      { key: key === null ? null : Buffer.from(key), value: Buffer.from('v'), timestamp },
    ]);
  }
}

test('a switch to compaction counts the records without a key, and asks first', async () => {
  await fill('sheet', [null, 'a', null]);
  const { warnings, confirm } = await preview('PATCH', '/_api/settings?type=topic&name=sheet', {
    'cleanup.policy': 'compact',
  });
  assert.deepEqual([warnings[0], confirm], ['2 records have no key and will be deleted.', 'sheet']);
  for (const line of [
    'config set topic:sheet cleanup.policy=compact',
    'topic alter sheet -c cleanup.policy=compact',
    'config set broker: log.cleanup.policy=compact',
  ]) {
    const { code, stderr } = await command(line, 'n');
    assert.match(stderr, /2 records have no key and will be deleted.*nothing was changed/s);
    assert.notEqual(code, 0);
  }
  assert.doesNotMatch((await command('config get topic:sheet')).stdout, /compact/);
  const range = { topic: 'sheet', partition: 0, before: 0, after: 3, records: 3 };
  assert.match((await keylessSentence(kafka, [range], 1))!, /1 of the 1 record that .* unknown number of the others/);
  const script = await command('config set topic:sheet cleanup.policy=compact');
  assert.deepEqual([script.code, /2 records have no key/.test(script.stderr)], [0, true]);
});

test('skipping records needs a confirmation, and a group goes back from its own position', async () => {
  await fill('events', [...'abcdefgh']);
  const position = async () => (await committedOffsets(kafka, 'late'))[0]!.committed;
  await commitOffsets(kafka, 'late', 'events', [{ partition: 0, after: 4 }]);
  const forward = await preview('POST', '/_api/groups/late/offsets', {
    to: 'time',
    timestampMs: Date.now() - 15 * MINUTE_MS,
  });
  assert.deepEqual(
    [forward.warnings, forward.confirm],
    [['The group moves forward, and will never read 2 records.'], 'late'],
  );
  const back = await preview('POST', '/_api/groups/late/offsets', { to: 'back', byMs: 10 * MINUTE_MS });
  assert.deepEqual([back.changes[0].after, back.confirm], [2, undefined]);

  assert.match(
    (await command('group reset-offsets late -t events --to-time 15m', 'n')).stderr,
    /never reads 2 records/,
  );
  assert.equal(await position(), 4);
  await command('group reset-offsets late -t events --to-latest --yes', 'n');
  assert.equal(await position(), 8);
  await command('group reset-offsets late -t events --back-by 25m', 'n');
  assert.equal(await position(), 5);
});

test('a quota names the limit that it replaces', async () => {
  await command('quota set --user bob producer_byte_rate=1048576');
  const body = { entity: { user: 'bob' }, values: { producer_byte_rate: 5, consumer_byte_rate: 5 } };
  const { warnings } = await preview('PUT', '/_api/access/quotas', body);
  assert.deepEqual(warnings, ['This replaces the present limit: write 1.0 MB a second.']);
  assert.match((await command('quota set --user bob producer_byte_rate=5')).stderr, /was 1048576 until now/);
});

test('deleting the last super user with a password has a warning', async () => {
  for (const name of ['root', 'deputy', 'ann'])
    await web.request(`/_api/access/users/${name}`, { method: 'PUT', body: { password: 'a long secret' } });
  const isWarned = async (name: string) =>
    /only super user/.test((await preview('DELETE', `/_api/access/users/${name}`)).warnings[0]);
  assert.equal(await isWarned('root'), false);
  assert.equal((await command('user delete deputy', 'n')).code, 0);
  assert.deepEqual([await isWarned('root'), await isWarned('ann')], [true, false]);
  assert.match((await command('user delete root', 'n')).stderr, /only super user.*nothing was changed/s);
});

test('a list of partitions means what it says, or is refused', async () => {
  assert.deepEqual(['0-1', '0,1', '', '1-', '0,5-3'].map(partitionList), [[0, 1], [0, 1], undefined, 'bad', 'bad']);
  assert.match((await command('topic delete-records events --all -p 0,5-3')).stderr, /must be partitions/);
});
