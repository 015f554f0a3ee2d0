import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { startTestServer } from '../../src/server/testing.ts';
import { freePort } from '../support/free-port.ts';
import { withFolder } from '../support/process.ts';
import { WireClient } from '../support/wire-client.ts';

function client(bootstrapServers: string): Kafka {
  return new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING, retry: { initialRetryTime: 50 } });
}

async function send(bootstrapServers: string, topic: string, value: string): Promise<string | undefined> {
  const producer = client(bootstrapServers).producer();
  await producer.connect();
  const [sent] = await producer.send({ topic, acks: -1, messages: [{ value }] });
  await producer.disconnect();
  return sent?.baseOffset;
}

async function topics(bootstrapServers: string): Promise<string[]> {
  const admin = client(bootstrapServers).admin();
  await admin.connect();
  const names = await admin.listTopics();
  await admin.disconnect();
  return names.sort();
}

test('two servers in one process do not affect each other', async () => {
  await using first = await startTestServer();
  await using second = await startTestServer();
  assert.notEqual(first.bootstrapServers, second.bootstrapServers);
  assert.equal(await send(first.bootstrapServers, 'mine', 'a'), '0');
  assert.equal(await send(second.bootstrapServers, 'yours', 'b'), '0');
  assert.deepEqual(await topics(first.bootstrapServers), ['mine']);
  assert.deepEqual(await topics(second.bootstrapServers), ['yours']);
});

test('a test server has the fields of a Chronik', async () => {
  const kafka = await startTestServer();
  assert.deepEqual([kafka.bootstrapServers.endsWith(`:${kafka.port}`), kafka.nodeId], [true, 1]);
  assert.match(kafka.clusterId, /^[\w-]{22}$/);
  await kafka.stop();
  assert.equal(await kafka.closed, undefined);
});

test('the option topics may not contradict the seed', async () => {
  const options = { seed: { topics: [{ name: 'a', partitions: 1 }] }, topics: [{ name: 'a', partitions: 2 }] };
  await assert.rejects(startTestServer(options), /options\.topics\[0\]: a has partitions 2, but 1 at options\.seed/);
});

test('records in a folder survive a restart; records in memory do not', async () => {
  await withFolder(async (folder) => {
    for (const expected of ['0', '1']) {
      const chronik = await Chronik.start({ storage: { folder } });
      assert.equal(await send(chronik.bootstrapServers, 'kept', 'x'), expected);
      await chronik.stop();
    }
  });
  for (let start = 0; start < 2; start++) {
    await using kafka = await startTestServer();
    assert.equal(await send(kafka.bootstrapServers, 'forgotten', 'x'), '0');
  }
});

test("settings have Kafka's names, and an unknown one is rejected by name", async () => {
  await using kafka = await startTestServer({ settings: { 'num.partitions': 3 } });
  await send(kafka.bootstrapServers, 'wide', 'x');
  const admin = client(kafka.bootstrapServers).admin();
  await admin.connect();
  const { topics: described } = await admin.fetchTopicMetadata({ topics: ['wide'] });
  await admin.disconnect();
  assert.equal(described[0]?.partitions.length, 3);
  await assert.rejects(Chronik.start({ settings: { 'num.partitionz': 3 } }), /num\.partitionz/);
});

test('a server can be stopped twice, and releases its port', async () => {
  const port = await freePort();
  const chronik = await Chronik.start({ port });
  await Promise.all([chronik.stop(), chronik.stop()]);
  const again = await Chronik.start({ port });
  assert.equal(again.bootstrapServers, `127.0.0.1:${port}`);
  await again.stop();
});

test('a consumer that waits for its group gets a response when the server stops, without delaying it', async () => {
  const chronik = await Chronik.start({ settings: { 'group.initial.rebalance.delay.ms': 60_000 } });
  const port = Number(chronik.bootstrapServers.split(':')[1]);
  const [member, observer] = await Promise.all([WireClient.connect(port), WireClient.connect(port)]);
  await observer.findCoordinator('g');
  await member.send(ApiKey.JoinGroup, 3, {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 60_000,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  });
  const joining = member.receive<{ errorCode: number }>(ApiKey.JoinGroup, 3);
  const stateOf = async () => {
    const question = { groups: ['g'], includeAuthorizedOperations: false };
    const { groups } = await observer.request<{ groups: { groupState: string }[] }>(ApiKey.DescribeGroups, 5, question);
    return groups[0]!.groupState;
  };
  while ((await stateOf()) !== 'PreparingRebalance') await new Promise((resolve) => setTimeout(resolve, 10));
  await chronik.stop();
  assert.equal((await joining).body.errorCode, ErrorCode.NOT_COORDINATOR);
});

test("settings can include Kafka's listeners and a configuration file", async () => {
  await withFolder(async (folder) => {
    const config = join(folder, 'chronik.toml');
    await writeFile(config, 'num.partitions = 3');
    const address = `127.0.0.1:${await freePort()}`;
    await using chronik = await Chronik.start({
      settings: { listeners: `PLAINTEXT://${address}`, config },
      topics: ['wide'],
    });
    assert.equal(chronik.bootstrapServers, address);
    const admin = client(chronik.bootstrapServers).admin();
    await admin.connect();
    const { topics: described } = await admin.fetchTopicMetadata({ topics: ['wide'] });
    await admin.disconnect();
    assert.equal(described[0]!.partitions.length, 3);
  });
});
