import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { GroupMember } from '../../src/cli/records/group-member.ts';
import { RecordCommand } from '../../src/cli/records/record-command.ts';
import { KafkaClient } from '../../src/client/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { jsonOf, type Outcome, runInProcess } from '../support/run-command.ts';

const CHRONIK = new URL('../../bin/chronik', import.meta.url).pathname;

let server: Chronik;
before(async () => {
  server = await Chronik.start();
});
after(() => server.stop());

function chronik(args: readonly string[], input = ''): Promise<Outcome> {
  return runInProcess(['--bootstrap', server.bootstrapServers, ...args], { input });
}

test('consume returns keys, headers, timestamps and partitions as produce sent them', async () => {
  await chronik(['topic', 'create', 'orders', '--partitions', '2']);
  const lines = [
    { key: 'a', value: '1', partition: 0, timestamp: 1_700_000_000_001, headers: { h: 'x' } },
    { key: null, value: '2', partition: 1, timestamp: 1_700_000_000_002 },
    { key: 'c', value: '3', partition: 1, timestamp: 1_700_000_000_003 },
  ];
  const sent = await chronik(
    ['produce', 'orders', '--json'],
    lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
  );
  assert.equal(sent.code, 0, sent.stderr);

  const all = await chronik(['consume', 'orders', '--format', 'json']);
  const records = all.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { value: string });
  records.sort((a, b) => (a.value < b.value ? -1 : 1));
  assert.deepEqual(records, [
    {
      topic: 'orders',
      partition: 0,
      offset: 0,
      timestamp: 1_700_000_000_001,
      key: 'a',
      value: '1',
      headers: { h: 'x' },
    },
    { topic: 'orders', partition: 1, offset: 0, timestamp: 1_700_000_000_002, key: null, value: '2', headers: {} },
    { topic: 'orders', partition: 1, offset: 1, timestamp: 1_700_000_000_003, key: 'c', value: '3', headers: {} },
  ]);

  const later = await chronik(['consume', 'orders', '--from', '1700000000003']);
  assert.equal(later.stdout, '3\n');
  const filtered = await chronik(['consume', 'orders', '--filter', '^c$', '-K', '=']);
  assert.equal(filtered.stdout, 'c=3\n');
  const one = await chronik(['consume', 'orders', '--partitions', '1', '--from', '1']);
  assert.equal(one.stdout, '3\n');
});

test('a JSON record is sent with all its fields or rejected', async () => {
  await chronik(['topic', 'create', 'typed', '--partitions', '2']);
  const sent = await chronik(
    ['produce', 'typed', '--json'],
    '{"key":7,"value":{"a":1},"headers":{"n":5},"partition":1}\n',
  );
  assert.equal(sent.code, 0, sent.stderr);
  const { stdout } = await chronik(['consume', 'typed', '--format', 'full', '--partitions', '1']);
  assert.match(stdout, / 7 n=5: \{"a":1\}\n$/);
  const text = await chronik(['produce', 'typed', '--json'], '{"value":"a","partition":"one"}\n');
  assert.deepEqual([text.code, text.stderr], [1, 'chronik: line 1: partition must be a whole number, not "one"\n']);
  const quoted = await chronik(['produce', 'typed', '--json'], '{"value":"a","partition":"2"}\n');
  assert.match(quoted.stderr, /there is no partition 2\n/);
  const negative = await chronik(['produce', 'typed', '--json'], '{"value":"a","partition":-1}\n');
  assert.equal(negative.stderr, 'chronik: typed has 2 partitions; there is no partition -1\n');
});

test('produce reports invalid input before it sends any record', async () => {
  const lines = '{"value":"a"}\n'.repeat(1_000);
  const { code, stderr } = await chronik(['produce', 'half', '--json'], `${lines}{"value"\n`);
  assert.equal(code, 1);
  assert.match(stderr, /^chronik: line 1001 is no JSON/);
  assert.equal((await chronik(['consume', 'half'])).code, 1);
});

test('--acks takes effect: with 0, produce does not learn that a record was rejected', async () => {
  await chronik(['topic', 'create', 'small', '--config', 'max.message.bytes=100']);
  const record = `${'x'.repeat(200)}\n`;
  assert.equal((await chronik(['produce', 'small'], record)).code, 1);
  assert.equal((await chronik(['produce', 'small', '--acks', '0'], record)).code, 0);
});

test('produce rejects a partition that the topic does not have', async () => {
  await chronik(['topic', 'create', 'pair', '--partitions', '2']);
  for (const command of ['produce', 'consume']) {
    const { code, stderr } = await chronik([command, 'pair', '-p', '3'], 'a\n');
    assert.deepEqual([code, stderr], [1, 'chronik: pair has 2 partitions; there is no partition 3\n']);
  }
  assert.equal((await chronik(['consume', 'pair'])).stdout, '');
});

test('consume --follow continues when the leader is back', async (t) => {
  await withFolder(async (folder) => {
    const port = await freePort();
    const start = (): Promise<Chronik> => Chronik.start({ storage: { folder }, port });
    const first = await start();
    const at = ['--bootstrap', first.bootstrapServers];
    await runInProcess([...at, 'produce', 'followed'], { input: 'a\n' });
    const follower = spawn(CHRONIK, [...at, 'consume', 'followed', '--follow', '--max', '2'], { stdio: 'pipe' });
    t.after(() => follower.kill('SIGKILL'));
    const ended = once(follower, 'close');
    const shown: string[] = [];
    follower.stdout.setEncoding('utf8').on('data', (text: string) => shown.push(text));
    await once(follower.stdout, 'data');
    await first.stop();
    const second = await start();
    await runInProcess([...at, 'produce', 'followed'], { input: 'b\n' });
    assert.deepEqual([await ended, shown.join('')], [[0, null], 'a\nb\n']);
    await second.stop();
  });
});

test('consume with a group rejects options for partitions and offsets', async () => {
  for (const option of ['--partitions=0', '--from=15m']) {
    const { code, stderr } = await chronik(['consume', 'any', '--group', 'readers', option]);
    assert.equal(code, 2);
    assert.match(stderr, /--group/);
  }
});

test('consume with a group ends if the topic does not exist', async () => {
  const { code, stderr } = await chronik(['consume', 'nowhere', '--group', 'readers']);
  assert.deepEqual([code, stderr], [1, 'chronik: Unknown topic nowhere.\n']);
});

test('consume with a group leaves it and ends when the topic is deleted', async () => {
  await chronik(['topic', 'create', 'gone']);
  await chronik(['produce', 'gone'], 'a\n');
  const consumed = chronik(['consume', 'gone', '--group', 'bereft']);
  await eventually(async () => {
    const list = ['--bootstrap', server.bootstrapServers, 'group', 'list'];
    const groups = await jsonOf<readonly { readonly group: string; readonly state: string }[]>(list);
    return groups.find(({ group }) => group === 'bereft')?.state === 'STABLE';
  }, 'the consumer is in its group');
  await chronik(['topic', 'delete', 'gone']);
  const { code, stderr } = await consumed;
  assert.deepEqual([code, stderr], [1, 'chronik: Unknown topic gone.\n']);
  // An empty group without offsets may be gone by itself.
  assert.doesNotMatch((await chronik(['group', 'delete', 'bereft'])).stderr, /has members/);
});

test('a member names its topic if that is deleted before the member has found its offsets', async () => {
  await chronik(['topic', 'create', 'early']);
  const options = { bootstrap: server.bootstrapServers, output: 'json' } as const;
  const client = new KafkaClient([{ host: '127.0.0.1', port: server.port }]);
  const member = await GroupMember.join(
    { client, bootstrap: options.bootstrap },
    options,
    'early',
    'too-late',
    'earliest',
    new RecordCommand('cat'),
  );
  try {
    await chronik(['topic', 'delete', 'early']);
    await assert.rejects(member.records().next(), { message: 'Unknown topic early.' });
  } finally {
    await member.close();
    client.close();
  }
});
