import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { withFolder } from '../../support/process.ts';
import { produce } from '../../support/records.ts';
import { jsonOf, type Outcome, runInProcess, type Surroundings } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

let server: Chronik;
let environment: Record<string, string>;
let wire: WireClient;
before(async () => {
  server = await Chronik.start();
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
  wire = await WireClient.connect(Number(server.bootstrapServers.split(':').at(-1)));
});
after(async () => {
  wire.close();
  await server.stop();
});

const chronik = (line: string, more: Surroundings = {}): Promise<Outcome> =>
  runInProcess(line.split(' '), { environment, ...more });
const json = <Result>(line: string): Promise<Result> => jsonOf<Result>(line.split(' '), { environment });

interface Topic {
  readonly records: number;
  readonly sizeBytes: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly partitions: readonly {
    readonly startOffset: number;
    readonly records: number;
    readonly sizeBytes: number;
  }[];
}

test('--if-not-exists and --if-exists skip topics', async () => {
  assert.equal((await chronik('topic create twice')).code, 0);
  const again = await chronik('topic create twice other');
  assert.deepEqual([again.code, /already exists/.test(again.stderr)], [1, true]);
  const listed = await json<{ topic: string }[]>('topic list');
  assert.ok(
    listed.some(({ topic }) => topic === 'other'),
    'the other topic of the same command was created',
  );
  assert.deepEqual(await json('topic create twice --if-not-exists'), []);
  const gone = await chronik('topic delete twice never other');
  assert.deepEqual([gone.code, gone.stderr], [1, 'deleted twice, other\nchronik: there is no topic never\n']);
  assert.deepEqual(await json('topic delete twice never --if-exists'), { deleted: [] });
});

test('topic describe shows the size and the number of records', async () => {
  await chronik('topic create sized --partitions 2 --config retention.ms=-1');
  await produce(wire, 'sized', [1, 2, 3], 1);
  const [topic] = await json<Topic[]>('topic describe sized');
  assert.deepEqual([topic!.records, topic!.configs], [3, { 'retention.ms': '-1' }]);
  assert.deepEqual(
    topic!.partitions.map(({ records }) => records),
    [0, 3],
  );
  assert.ok(topic!.partitions[1]!.sizeBytes > 0 && topic!.sizeBytes >= topic!.partitions[1]!.sizeBytes);
  assert.match((await chronik('topic describe sized')).stdout, /^3 records, /m);
  await chronik('topic alter sized --partitions 3 --config cleanup.policy=compact --delete-config retention.ms');
  const compacted = await chronik('topic describe sized');
  assert.match(compacted.stdout, /^ {2}cleanup\.policy=compact\n[^=]*^at most 3 records, /m);
});

test('internal topics are listed on request, and described like others', async () => {
  await chronik('topic create source');
  await chronik('group reset-offsets any --topic source --to-earliest');
  assert.doesNotMatch((await chronik('topic list')).stdout, /__consumer_offsets/);
  assert.match((await chronik('topic list --internal')).stdout, /^__consumer_offsets +\d+ +1 /m);
  assert.equal((await chronik('topic describe __consumer_offsets')).code, 0);
});

test('delete-records deletes the records before an offset or a time, or all', async () => {
  await chronik('topic create trimmed --partitions 2');
  for (const partition of [0, 1]) await produce(wire, 'trimmed', [1e12, 1.1e12, 1.2e12, 1.3e12], partition);
  const starts = async (): Promise<number[]> =>
    (await json<Topic[]>('topic describe trimmed'))[0]!.partitions.map(({ startOffset }) => startOffset);
  const dry = await json('topic delete-records trimmed --before-time 1100000000000 --dry-run');
  assert.deepEqual(dry, [
    { topic: 'trimmed', partition: 0, before: 0, after: 1, records: 1 },
    { topic: 'trimmed', partition: 1, before: 0, after: 1, records: 1 },
  ]);
  assert.deepEqual(await starts(), [0, 0]);
  assert.equal((await chronik('topic delete-records trimmed --before-time 1100000000000 --yes')).code, 0);
  assert.deepEqual(await starts(), [1, 1]);
  await chronik('topic delete-records trimmed --before-offset 3 --partitions 1 --yes');
  assert.deepEqual(await starts(), [1, 3]);
  await chronik('topic delete-records trimmed --all --yes');
  assert.deepEqual(await starts(), [4, 4]);
  assert.match((await chronik('topic delete-records trimmed --all')).stderr, /nothing to delete/);
});

test('nothing is deleted without confirmation', async () => {
  await chronik('topic create kept');
  await produce(wire, 'kept', [1, 2]);
  const nobody = await chronik('topic delete-records kept --all');
  assert.deepEqual([nobody.code, nobody.stderr.includes('--yes')], [2, true]);
  const refused = await chronik('topic delete-records kept --all', { answer: '' });
  assert.deepEqual([refused.code, refused.stderr], [130, 'chronik: nothing was deleted\n']);
  assert.equal((await json<Topic[]>('topic describe kept'))[0]!.records, 2);
  assert.equal((await chronik('topic delete-records kept --all', { answer: 'y' })).code, 0);
  assert.equal((await json<Topic[]>('topic describe kept'))[0]!.records, 0);
});

test('config sets settings, shows their source, and rejects unknown ones by name', async () => {
  await chronik('topic create set --config retention.ms=1m');
  assert.equal((await chronik('config set topic:set max.message.bytes=2000 retention.ms=')).code, 0);
  const own = [{ name: 'max.message.bytes', value: '2000', source: 'topic', readOnly: false }];
  assert.deepEqual(await json('config get topic:set'), own);
  const refused = await chronik('config set topic:set retention.mz=1');
  assert.deepEqual([refused.code, /retention\.mz/.test(refused.stderr)], [1, true]);
  const unknown = await chronik('config get topic:set retention.mz');
  assert.deepEqual([unknown.code, unknown.stdout], [1, '']);
  assert.match(unknown.stderr, /there is no setting retention\.mz/);
  const invalid = await chronik('config set topic:set retention.ms=x --dry-run');
  assert.equal(invalid.code, 1);
  assert.equal((await chronik('config set topic:set retention.ms=1000 --dry-run')).code, 0);
  assert.deepEqual(await json('config get topic:set'), own);
});

test('"broker:" without an id means the settings of all brokers', async () => {
  assert.doesNotMatch((await chronik('config get broker:')).stderr, /--all shows it/);
  assert.deepEqual(await json('config get broker:'), []);
  assert.equal((await chronik('config set broker: message.max.bytes=3000000')).code, 0);
  const own = { name: 'message.max.bytes', value: '3000000', source: 'cluster (dynamic)', readOnly: false };
  assert.deepEqual(await json('config get broker:'), [own]);
  assert.deepEqual(await json('config get broker:1 message.max.bytes'), [own]);
  const refused = await chronik('config set broker: message.max.bytes=-1');
  assert.deepEqual([refused.code, /message\.max\.bytes/.test(refused.stderr)], [1, true]);
  assert.equal((await chronik('config set broker: message.max.bytes=')).code, 0);
  assert.match((await chronik('config get broker:9')).stderr, /there is no broker 9; there are 1/);
});

test('config can read settings from a file', async () => {
  await withFolder(async (folder) => {
    const { writeFile } = await import('node:fs/promises');
    await writeFile(
      `${folder}/a.properties`,
      '# comment\r\nretention.ms = 1s\r\n\r\ncleanup.policy=compact,delete\r\n',
    );
    await chronik('topic create filed');
    assert.equal((await chronik(`config set topic:filed @${folder}/a.properties`)).code, 0);
    const [topic] = await json<Topic[]>('topic describe filed');
    assert.deepEqual(topic!.configs, { 'cleanup.policy': 'compact,delete', 'retention.ms': '1000' });
    await writeFile(`${folder}/java.properties`, '# old line ends\rretention.ms: 3\\\r  000\rcleanup.policy=\r');
    assert.equal((await chronik(`config set topic:filed @${folder}/java.properties`)).code, 0);
    assert.deepEqual((await json<Topic[]>('topic describe filed'))[0]!.configs, { 'retention.ms': '3000' });
    await writeFile(`${folder}/b.properties`, 'retention.ms=2000\nnonsense\n');
    const refused = await chronik(`config set topic:filed @${folder}/b.properties`);
    assert.deepEqual([refused.code, refused.stderr.startsWith('chronik: line 2 of ')], [2, true]);
  });
});
