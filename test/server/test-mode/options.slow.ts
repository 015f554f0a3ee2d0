import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { ApiKey, ErrorCode, type JoinGroupResponse, type MetadataResponse } from '../../../src/protocol/index.ts';
import { parseSeed } from '../../../src/seed/index.ts';
import { startTestCluster, startTestServer, type TestCluster } from '../../../src/server/testing.ts';
import { freePort } from '../../support/free-port.ts';
import { within } from '../../support/patience.ts';
import { connect, values } from './support.ts';

const SERVER = new URL('../../../bin/chronik-server', import.meta.url).pathname;

async function nodeIds(kafka: Pick<TestCluster, 'brokers'>): Promise<number[]> {
  const { brokers } = await (await connect(kafka)).request<MetadataResponse>(ApiKey.Metadata, 9, { topics: [] });
  return brokers.map(({ nodeId }) => nodeId).sort();
}

test('only with kafkaLimits is a short session refused', async () => {
  const errors = [];
  for (const kafkaLimits of [false, true]) {
    await using kafka = await startTestServer({ kafkaLimits });
    const client = await connect(kafka);
    await client.findCoordinator('billing');
    const request = {
      ...{ groupId: 'billing', sessionTimeoutMs: 5_999, rebalanceTimeoutMs: 1_000, memberId: '' },
      ...{ protocolType: 'any', protocols: [{ name: 'any', metadata: Buffer.alloc(0) }] },
    };
    errors.push((await client.request<JoinGroupResponse>(ApiKey.JoinGroup, 3, request)).errorCode);
  }
  assert.deepEqual(errors, [ErrorCode.NONE, ErrorCode.INVALID_SESSION_TIMEOUT]);
});

test('node ids can begin at 0, also in actions and rules', async () => {
  await using kafka = await startTestServer({ firstNodeId: 0, topics: ['orders'] });
  await kafka.produce('orders', [{ value: 'a' }]);
  await kafka.restartNode();
  assert.deepEqual([await nodeIds(kafka), await values(kafka)], [[0], ['a']]);
  await kafka.addFault({ action: 'disconnect', node: 0 });
  await assert.rejects(kafka.killNode(1), /ids are from 0 to 0/);
  await assert.rejects(startTestCluster({ port: 65_535 }), /Invalid ports 65535, 65536, 65537 for 3 nodes/);
});

test('the command takes ports, the first node id, and a large seed from its standard input', async (t) => {
  const port = await freePort();
  const flags = ['--nodes=3', `--port=0,${port},0`, '--first-node-id=0', '--seed=-'];
  const child = spawn(SERVER, ['test', ...flags], { stdio: ['pipe', 'pipe', 'inherit'] });
  t.after(() => child.kill());
  const records = Array(2_000).fill({ value: 'ü'.repeat(500) });
  child.stdin.write(`${JSON.stringify({ topics: [{ name: 'orders', records }] })}\n`);
  const [line] = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  const { bootstrapServers, url } = JSON.parse(line);
  const brokers = bootstrapServers.split(',');
  assert.deepEqual([brokers[1], await nodeIds({ brokers })], [`127.0.0.1:${port}`, [0, 1, 2]]);
  const moved = await fetch(`${url}/test/move-leader`, { method: 'POST', body: '{"topic":"orders","node":0}' });
  assert.equal(moved.status, 200);
  const read = (await (await fetch(`${url}/test/records?topic=orders`)).json()) as { records: { value: string }[] };
  assert.deepEqual(
    read.records.map(({ value }) => ({ value })),
    records,
  );
  child.stdin.end();
  assert.deepEqual(await once(child, 'exit'), [0, null]);
});

test('the command ends after a mistake in a seed, although its standard input stays open', async (t) => {
  const child = spawn(SERVER, ['test', '--seed=-'], { stdio: ['pipe', 'ignore', 'ignore'] });
  t.after(() => child.kill());
  child.stdin.write('{"topic":[]}\n');
  assert.ok((await within(once(child, 'exit'), 'the end of the command'))[0] > 0);
});

test('the first node of a cluster takes the port of `listeners`', async () => {
  const port = await freePort();
  await using kafka = await startTestCluster({ nodes: 2, settings: { listeners: `PLAINTEXT://127.0.0.1:${port}` } });
  assert.equal(kafka.brokers[0], `127.0.0.1:${port}`);
});

test('a seed in JSON may have comments, and one in YAML slashes', async () => {
  const recordOf = async (text: string) => (await parseSeed(text, 'seed', {})).topics[0]!.records[0]!.json;
  const json = '// "a\n{"topics": [ /* b\n */ {"name": "t", "records": [{"value": "http://c /* d */"}]}]} // e';
  assert.equal(await recordOf(json), '{"value":"http://c /* d */"}');
  assert.equal(await recordOf('{topics: [{name: t, records: [{value: http://c}]}]}'), '{"value":"http://c"}');
  await assert.rejects(recordOf('/*\n*/ {\n"topic": []}'), /^InputError: seed:3: unknown field/);
});

test('a large seed in JSON keeps the digits of numbers, and its mistakes have a path', async () => {
  const seed = (topic: string) => parseSeed(`{"topics":[${topic}]}${' '.repeat(1 << 20)}`, 'seed', {});
  const { topics } = await seed('{"name":"t","records":[{"value":1.50}]}');
  assert.equal(topics[0]!.records[0]!.json, '{"value":1.50}');
  await assert.rejects(seed('{"nam":"t"}'), /seed\/topics\/0\/nam: unknown field/);
});
