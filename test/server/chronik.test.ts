import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey } from '../../src/protocol/index.ts';
import { Chronik, ConfigError, StartError } from '../../src/server/index.ts';
import { startTestServer } from '../../src/server/testing.ts';
import { freePort } from '../support/free-port.ts';
import { WireClient } from '../support/wire-client.ts';

interface Described {
  readonly topics: readonly { readonly name: string; readonly partitions: readonly unknown[] }[];
}

async function partitionCounts(port: number, host?: string): Promise<ReadonlyMap<string, number>> {
  const client = await WireClient.connect(port, host);
  const { topics } = await client.request<Described>(ApiKey.Metadata, 7, { topics: null });
  client.close();
  return new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
}

test('requested topics exist when the server has started', async () => {
  const topics = ['orders', { name: 'prices', partitions: 3, configs: { 'cleanup.policy': 'compact' } }];
  await using chronik = await Chronik.start({ topics });
  assert.deepEqual(
    await partitionCounts(chronik.port),
    new Map([
      ['orders', 1],
      ['prices', 3],
    ]),
  );
  await assert.rejects(Chronik.start({ topics: [{ name: 'a b' }] }), StartError);
});

test('an embedded server reports how it ended', async () => {
  const chronik = await Chronik.start();
  await chronik.stop();
  assert.equal(await chronik.closed, undefined);
});

test('clients get the advertised address instead of the listen address', async () => {
  await using chronik = await Chronik.start({ host: '0.0.0.0', advertisedAddress: 'kafka.example:19092' });
  assert.equal(chronik.bootstrapServers, 'kafka.example:19092');
  await using open = await Chronik.start({ host: '0.0.0.0', topics: ['orders'] });
  assert.equal(open.bootstrapServers, `localhost:${open.port}`);
  await assert.rejects(Chronik.start({ advertisedAddress: '0.0.0.0' }), ConfigError);
});

test('a stopped test server releases its port', async () => {
  const port = await freePort();
  const kafka = await startTestServer({ port });
  await kafka.stop();
  await using again = await startTestServer({ port });
  assert.equal(again.bootstrapServers, `127.0.0.1:${port}`);
});

test('an embedded server has a console if it gets a port for it', async () => {
  await using without = await Chronik.start();
  assert.equal(without.consoleUrl, undefined);
  await using chronik = await Chronik.start({ consolePort: 0 });
  const health = await fetch(`${chronik.consoleUrl}/health`);
  assert.match(await health.text(), /"status":"ok"/);
});
