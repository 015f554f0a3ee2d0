import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import zlib from 'node:zlib';
import { Kafka, logLevel } from 'kafkajs';
import { startTestCluster, startTestServer } from '../../src/server/testing.ts';

test('an application continues while a node of a test cluster is stopped, and its records are there afterwards', async () => {
  await using cluster = await startTestCluster({ topics: ['orders'] });
  const kafka = new Kafka({
    brokers: cluster.brokers,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 50, retries: 20 },
  });
  const producer = kafka.producer();
  await producer.connect();
  const send = async (value: string): Promise<string | undefined> => {
    const [sent] = await producer.send({ topic: 'orders', acks: -1, messages: [{ value }] });
    return sent?.baseOffset;
  };
  assert.equal(await send('a'), '0');
  for (const nodeId of [1, 2, 3]) {
    await cluster.stopNode(nodeId);
    await send('b');
    await cluster.startNode(nodeId);
  }
  const sent = Number(await send('c'));
  assert.ok(sent >= 4, `all records are still there: the last one is at ${sent}`);
  await producer.disconnect();
});

test('a test cluster has from 1 to 9 nodes', async () => {
  await assert.rejects(startTestCluster({ nodes: 0 }), RangeError);
});

test('test servers and clusters have the URL of their schema registry', async () => {
  await using server = await startTestServer({ consolePort: 0 });
  await using cluster = await startTestCluster({ nodes: 1, consolePort: 0 });
  const urls: string[] = [server.consoleUrl, cluster.consoleUrl];
  for (const url of urls) assert.match(url, /^http:\/\/127\.0\.0\.1:\d+$/);
  assert.deepEqual(await (await fetch(`${cluster.consoleUrl}/subjects`)).json(), []);
  assert.deepEqual(server.brokers, [server.bootstrapServers]);
});

test('mistakes in the options are refused by name', async () => {
  for (const [options, message] of [
    [{ topic: ['a'] }, /^options has the unknown option "topic". The options are: .*topics/],
    [{ 'num.partitions': 3 }, /Kafka's settings go into settings/],
    [{ topics: 'orders' }, /^options.topics must be an array/],
    [{ topics: [{ topic: 'a', numPartitions: 3 }] }, /topics\[0\] has the unknown option "topic".*name, partitions/],
    [{ topics: ['a', { partitions: 3 }] }, /^options.topics\[1\] needs a name/],
    [{ topics: [null] }, /^options.topics\[0\] must be an object/],
    [{ consolePort: true }, /^options.consolePort must be a whole number/],
  ] as const)
    for (const start of [startTestServer, startTestCluster] as ((options: never) => Promise<unknown>)[])
      await assert.rejects(start(options as never), { name: 'ConfigError', message });
  await assert.rejects(startTestServer({ storage: './data' as never }), /storage must be 'memory' or/);
  await assert.rejects(startTestCluster({ metricsPort: 0 } as never), /unknown option "metricsPort"/);
});

test('an import on an old Node.js says which version the package needs', () => {
  // Node.js 20 has no zstd; importing it by name would fail with a SyntaxError first.
  const names = Object.keys(zlib).filter((name) => !/zstd/i.test(name));
  const oldZlib = `const zlib = process.getBuiltinModule('zlib'); export default zlib; export const { ${names} } = zlib;`;
  const program = `
    process.getBuiltinModule('module').registerHooks({
      resolve: (name, context, next) => next(name === 'node:zlib' ? "data:text/javascript,${oldZlib}" : name, context),
    });
    Object.defineProperty(process.versions, 'node', { value: '20.19.0' });
    await import(${JSON.stringify(import.meta.resolve('../../src/protocol/index.ts'))});`;
  const { stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
  assert.match(stderr, /needs Node.js 26 or newer, but this is Node.js 20.19.0/);
});
