import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { Admin } from '@platformatic/kafka';
import { Chronik } from '../../../src/server/index.ts';
import { eventually, within } from '../../support/patience.ts';
import { type Outcome, runInProcess } from '../../support/run-command.ts';

const CHRONIK = new URL('../../../bin/chronik', import.meta.url).pathname;

let server: Chronik;
let admin: Admin;
before(async () => {
  server = await Chronik.start();
  admin = new Admin({ clientId: 'test', bootstrapBrokers: [server.bootstrapServers] });
});
after(async () => {
  await admin.close();
  await server.stop();
});

function bench(...args: readonly string[]): Promise<Outcome> {
  return runInProcess(['--bootstrap', server.bootstrapServers, 'bench', ...args]);
}

interface Result {
  readonly write: {
    readonly records: number;
    readonly latencyMs: { readonly p50: number; readonly max: number } | null;
  };
  readonly read: { readonly records: number; readonly megabytesPerSecond: number };
}

test('bench reads back everything it wrote, and deletes its topic', async () => {
  for (const acks of ['all', '0']) {
    const { code, stdout, stderr } = await bench('--records', '3000', '--acks', acks, '-z', 'lz4', '--output', 'json');
    assert.deepEqual([code, stderr], [0, '']);
    const { write, read } = JSON.parse(stdout) as Result;
    assert.deepEqual([write.records, read.records], [3000, 3000]);
    assert.equal(write.latencyMs === null, acks === '0');
    assert.ok(read.megabytesPerSecond > 0);
  }
  assert.deepEqual(await admin.listTopics(), []);
});

test('bench keeps the requested rate, and shows it in a table', async () => {
  const { code, stdout } = await bench('--rate', '200', '--records', '100');
  assert.equal(code, 0);
  const [headings, write, read] = stdout.split('\n');
  assert.match(headings!, /RECORDS\/S +MB\/S +P50 MS +P99 MS +MAX MS$/);
  const perSecond = Number(/^write +100 +([\d.]+)/.exec(write!)?.[1]);
  assert.ok(perSecond > 0 && perSecond <= 205, write);
  assert.match(read!, /^read +100 /);
});

test('bench keeps a topic that was named, with its records', async () => {
  await admin.createTopics({ topics: ['mine'], partitions: 2, replicas: 1 });
  assert.equal((await bench('--topic', 'mine', '--records', '10')).code, 0);
  assert.deepEqual(await admin.listTopics(), ['mine']);
  await admin.deleteTopics({ topics: ['mine'] });
  assert.equal((await bench('--topic', 'mine', '--partitions', '3')).code, 2);
});

test('bench explains a failure in one line, and deletes its topic', async () => {
  const large = await bench('--record-size', '2000000', '--records', '1');
  assert.equal(large.code, 1);
  assert.match(large.stderr, /^chronik: .*max\.message\.bytes.*\n$/);
  const replicas = await bench('--replication-factor', '3');
  assert.equal(replicas.code, 1);
  assert.match(replicas.stderr, /^chronik: [^;]*INVALID_REPLICATION_FACTOR\)\n$/);
  assert.deepEqual(await admin.listTopics(), []);
});

test('Ctrl-C ends bench at once, and its topic is deleted', async () => {
  const child = spawn(CHRONIK, ['--bootstrap', server.bootstrapServers, 'bench', '--seconds', '600', '--rate', '10']);
  const closed = once(child, 'close');
  await eventually(async () => {
    assert.equal(child.exitCode, null);
    return (await admin.listTopics()).length > 0;
  }, 'bench has a topic');
  child.kill('SIGINT');
  assert.deepEqual(await within(closed, 'bench ends'), [130, null]);
  assert.deepEqual(await admin.listTopics(), []);
});
