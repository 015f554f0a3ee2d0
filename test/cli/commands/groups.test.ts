import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { totalLagText } from '../../../src/cli/commands/group/total-lag.ts';
import { Chronik } from '../../../src/server/index.ts';
import { produce } from '../../support/records.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';
import { joinClassic, joinModern } from '../support/group-members.ts';

let server: Chronik;
let environment: Record<string, string>;
let wire: WireClient;
before(async () => {
  server = await Chronik.start();
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
  wire = await WireClient.connect(Number(server.bootstrapServers.split(':').at(-1)));
  await chronik('topic', 'create', 'orders', '--partitions', '3');
  for (const partition of [0, 1, 2]) await produce(wire, 'orders', [1_000, 2_000, 3_000], partition);
});
after(async () => {
  wire.close();
  await server.stop();
});

const chronik = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment });
const json = <Result>(...args: string[]): Promise<Result> => jsonOf<Result>(args, { environment });

interface Group {
  readonly state: string;
  readonly type: string;
  readonly protocolType: string;
  readonly totalLag: number;
  readonly members: readonly { readonly member: string; readonly partitions: string | null }[];
  readonly offsets: readonly {
    readonly partition: number;
    readonly committed: number | null;
    readonly lag: number | null;
    readonly member: string | null;
  }[];
}

/** Version 0, topic orders, no user data: null, as Java's consumers have it. */
const SUBSCRIPTION = Buffer.from('0000000000010006' + '6f7264657273' + 'ffffffff', 'hex');
/** Version 0, orders with the partitions 0 and 2, no user data. */
const ASSIGNMENT = Buffer.from('0000000000010006' + '6f7264657273' + '000000020000000000000002' + 'ffffffff', 'hex');

test('group describe lists all partitions before the first commit, with their members', async () => {
  const join = { protocolType: 'consumer', protocol: 'range', metadata: SUBSCRIPTION, assignment: ASSIGNMENT };
  const memberId = await joinClassic(wire, 'java', join);
  const group = await json<Group>('group', 'describe', 'java');
  assert.deepEqual([group.state, group.type, group.totalLag], ['STABLE', 'classic', null]);
  assert.deepEqual(
    group.members.map(({ member, partitions }) => [member, partitions]),
    [[memberId, 'orders-0 orders-2']],
  );
  assert.deepEqual(
    group.offsets.map(({ partition, committed, lag, member }) => [partition, committed, lag, member]),
    [
      [0, null, null, memberId],
      [1, null, null, null],
      [2, null, null, memberId],
    ],
  );
  const { stdout, stderr } = await chronik('group', 'describe', 'java');
  assert.match(stderr, /the lag of 3 of the partitions is unknown: the group has not committed there/);
  assert.match(stdout, /^total lag unknown$/m);
});

test('the total lag says how many partitions it covers', () => {
  assert.equal(totalLagText(5, [{ lag: 5 }, { lag: null }]), 'total lag 5 in 1 of 2 partitions');
  assert.equal(totalLagText(5, [{ lag: 5 }, { lag: 0 }]), 'total lag 5 in 2 partitions');
});

test('group describe shows members and partitions of groups with the newer protocol', async () => {
  await joinModern(wire, 'modern', 'orders');
  const group = await json<Group>('group', 'describe', 'modern');
  assert.deepEqual([group.type, group.totalLag, group.offsets.length], ['consumer', null, 3]);
  assert.equal(group.members[0]!.partitions, 'orders-0 orders-1 orders-2');
});

test('group describe shows members of other protocol types without partitions', async () => {
  const metadata = Buffer.from('{"version":1,"host":"registry"}');
  await joinClassic(wire, 'registry', { protocolType: 'sr', protocol: 'v0', metadata, assignment: metadata });
  const group = await json<Group>('group', 'describe', 'registry');
  assert.deepEqual([group.protocolType, group.members.length, group.offsets], ['sr', 1, []]);
  assert.equal(group.members[0]!.partitions, null);
  const { code, stderr } = await chronik('group', 'describe', 'registry');
  assert.deepEqual([code, stderr.includes('"sr"')], [0, true]);
});

test('group describe lists all partitions of an empty group, including those without a commit', async () => {
  await chronik('group', 'reset-offsets', 'empty', '--topic', 'orders', '--partitions', '1', '--to-latest');
  const group = await json<Group>('group', 'describe', 'empty');
  assert.deepEqual([group.state, group.totalLag], ['EMPTY', 0]);
  assert.deepEqual(
    group.offsets.map(({ committed, lag }) => [committed, lag]),
    [
      [null, null],
      [3, 0],
      [null, null],
    ],
  );
});

test('offsets that are reset to a time after the last record are set to the end', async () => {
  const rows = await json('group', 'reset-offsets', 'future', '-t', 'orders', '--to-time', '2126-01-01');
  assert.deepEqual(
    rows,
    [0, 1, 2].map((partition) => ({ topic: 'orders', partition, before: null, after: 3 })),
  );
  const back = await json<{ after: number }[]>(
    'group',
    'reset-offsets',
    'future',
    '-t',
    'orders',
    '--to-time',
    '1970-01-01T00:00:02',
  );
  assert.deepEqual(
    back.map(({ after }) => after),
    [1, 1, 1],
  );
});

test('reset-offsets changes nothing in a dry run or while the group has members', async () => {
  const dry = await chronik('group', 'reset-offsets', 'dry', '-t', 'orders', '--to-earliest', '--dry-run');
  assert.match(dry.stderr, /nothing was changed/);
  assert.equal((await chronik('group', 'describe', 'dry')).stderr, 'chronik: group dry does not exist\n');
  for (const group of ['java', 'modern']) {
    const { code, stderr } = await chronik('group', 'reset-offsets', group, '-t', 'orders', '--to-earliest');
    assert.deepEqual([code, stderr], [1, `chronik: group ${group} has members: stop its consumers first\n`]);
  }
});

test('control characters in group names are escaped', async () => {
  const names = ['-dash', 'two words', 'größe/日本', 'line\nbreak', 'red\u001b[31m'];
  for (const name of names) await chronik('group', 'reset-offsets', '-t', 'orders', '--to-latest', '--', name);
  const listed = await json<{ group: string }[]>('group', 'list');
  for (const name of names) {
    assert.ok(
      listed.some(({ group }) => group === name),
      JSON.stringify(name),
    );
    const described = await chronik('group', 'describe', '--', name);
    assert.deepEqual([described.code, described.stdout.includes('\u001b')], [0, false]);
  }
  assert.match((await chronik('group', 'list')).stdout, /^line\\nbreak +EMPTY/m);
  const deleted = await chronik('group', 'delete', '--', ...names);
  assert.equal(deleted.code, 0, deleted.stderr);
});

test('group delete deletes all groups that it can, and reports each rejection', async () => {
  await chronik('group', 'reset-offsets', 'old', '-t', 'orders', '--to-latest');
  const { code, stderr } = await chronik('group', 'delete', 'java', 'old', 'never');
  assert.equal(code, 1);
  assert.equal(
    stderr,
    'deleted old\nchronik: group java has members: stop its consumers first\nchronik: group never does not exist\n',
  );
});
