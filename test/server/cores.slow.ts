import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { cp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { KafkaClient } from '../../src/client/index.ts';
import { alterClientQuotasApi } from '../../src/protocol/generated/alter-client-quotas.ts';
import { describeClientQuotasApi } from '../../src/protocol/generated/describe-client-quotas.ts';
import { incrementalAlterConfigsApi } from '../../src/protocol/generated/incremental-alter-configs.ts';
import { produceApi } from '../../src/protocol/generated/produce.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { run, startProcess, startServerProcess, withFolder } from '../support/process.ts';
import { jsonOf, runInProcess } from '../support/run-command.ts';

interface Described {
  readonly partitions: readonly { readonly leader: number; readonly endOffset: number }[];
}

test('the event loops of a node share its partitions, which stay when their number changes', async (t) => {
  await withFolder(async (folder) => {
    const input = Array.from({ length: 40 }, (_, at) => `${at}\n`).join('');
    const first = await startProcess(t, folder, ['--cores', '2']);
    const at = (port: number): string[] => ['--bootstrap', `127.0.0.1:${port}`];
    await runInProcess(['topic', 'create', 'orders', '-p', '4', ...at(first.port)]);
    assert.equal((await runInProcess(['produce', 'orders', ...at(first.port)], { input })).code, 0);
    const leaders = async (port: number): Promise<number[]> => {
      const [topic] = await jsonOf<readonly [Described]>(['topic', 'describe', 'orders', ...at(port)]);
      return topic.partitions.map(({ leader }) => leader);
    };
    assert.deepEqual(new Set(await leaders(first.port)), new Set([1, 1_000_001]));
    const page = await (await fetch(`http://127.0.0.1:${first.httpPort}/metrics`)).text();
    assert.match(page, /^chronik_uptime_seconds \d.*\nchronik_uptime_seconds{loop="2"} \d/m);
    assert.equal(await first.end('SIGKILL'), null);

    const second = await startProcess(t, folder, ['--cores', '3']);
    assert.equal((await runInProcess(['produce', 'orders', ...at(second.port)], { input })).code, 0);
    assert.equal(await second.end('SIGTERM'), 0);

    const third = await startProcess(t, folder);
    await eventually(() => !existsSync(join(folder, 'loops', '2')), 'the partitions have left the second event loop');
    assert.deepEqual(await leaders(third.port), [1, 1, 1, 1]);
    const { stdout } = await runInProcess(['consume', 'orders', ...at(third.port)]);
    const values = stdout.trim().split('\n').map(Number);
    assert.deepEqual(
      values.sort((a, b) => a - b),
      Array.from({ length: 80 }, (_, index) => index >> 1),
    );
    assert.equal(await third.end('SIGTERM'), 0);
  });
});

for (const cores of ['1', '2'])
  test(`a node that stopped before it deleted a removed event loop starts with ${cores} core(s)`, async (t) => {
    await withFolder(async (folder) => {
      const [data, copy] = [join(folder, 'data'), join(folder, 'copy')];
      const loops = join(data, 'loops');
      assert.equal(await (await startProcess(t, data, ['--cores', '2'])).end('SIGTERM'), 0);
      await cp(loops, copy, { recursive: true });
      const second = await startProcess(t, data);
      await eventually(() => readdirSync(loops).length === 0, 'the event loop is removed');
      assert.equal(await second.end('SIGTERM'), 0);
      await cp(copy, loops, { recursive: true });
      await writeFile(join(loops, '2.leaving'), JSON.parse(await readFile(join(data, 'node.json'), 'utf8')).clusterId);

      const third = await startProcess(t, data, ['--cores', cores]);
      assert.deepEqual(readdirSync(loops), cores === '1' ? [] : ['2']);
      assert.equal(await third.end('SIGTERM'), 0);
    });
  });

test('a node removes an event loop that has no folder, and starts also if the folder comes back', async (t) => {
  await withFolder(async (folder) => {
    const [data, copy] = [join(folder, 'data'), join(folder, 'copy')];
    const loop = join(data, 'loops', '2');
    const alone = ['raft-cluster', '--node-id', '1', '--raft-addr', `127.0.0.1:${await freePort()}`, '--bootstrap'];
    assert.equal(await (await startProcess(t, data, ['--cores', '2'])).end('SIGTERM'), 0);
    await rename(loop, copy);
    const listening = ['--kafka-port', '0', '--metrics-port', '0', '--advertised-addr', '127.0.0.1'];
    const second = await startServerProcess(t, [...listening, '--data-dir', data, ...alone]);
    await eventually(() => second.log().includes('node 1000001 was removed'), 'the event loop is removed');
    assert.equal(await second.end('SIGTERM'), 0);

    await rename(copy, loop);
    const third = await startProcess(t, data, ['--cores', '2']);
    assert.match(readdirSync(join(data, 'loops')).sort().join(), /^2,2\.\d+\.removed$/);
    assert.equal(await third.end('SIGTERM'), 0);
  });
});

test('a node starts with an event loop that has lost its folder during its removal', async (t) => {
  await withFolder(async (folder) => {
    const first = await startProcess(t, folder, ['--cores', '2']);
    const at = ['--bootstrap', `127.0.0.1:${first.port}`];
    await runInProcess(['topic', 'create', 'orders', '-p', '2', ...at]);
    const input = `${'x'.repeat(100_000)}\n`.repeat(150);
    assert.equal((await runInProcess(['produce', 'orders', ...at], { input })).code, 0);
    assert.equal(await first.end('SIGTERM'), 0);
    const second = await startProcess(t, folder, [], { CHRONIK_REPLICA_MOVE_MAX_BYTES_PER_SECOND: '1048576' });
    await eventually(() => second.log().includes('the members of a partition changed'), 'the move has begun');
    assert.equal(await second.end('SIGTERM'), 0);
    await rm(join(folder, 'loops'), { recursive: true });

    const third = await startProcess(t, folder, ['--cores', '2']);
    assert.equal(await third.end('SIGTERM'), 0);
  });
});

test('a node whose second event loop has no port ends with the reason, also while a third one starts', async () => {
  await withFolder(async (folder) => {
    const port = await freePort();
    const taken = createServer().listen(port + 3_000, '127.0.0.1');
    // Another program has it already.
    taken.on('error', () => {});
    const options = ['--cores', '3', '--bind-addr', '127.0.0.1', '--kafka-port', String(port), '--data-dir', folder];
    const { code, stderr } = await run('chronik-server', [...options, '--metrics-port', '-1', '--search-port', '-1']);
    taken.close();
    assert.equal(code, 75, stderr);
    assert.match(stderr, new RegExp(`port ${port + 3_000} is already in use`));
    assert.match(stderr, /Event loop 2 of this node has ended/);
  });
});

test('a quota holds for all event loops of a node together', async (t) => {
  await withFolder(async (folder) => {
    const { port } = await startProcess(t, folder, ['--cores', '2']);
    const at = ['--bootstrap', `127.0.0.1:${port}`];
    await runInProcess(['topic', 'create', 'orders', '-p', '2', ...at]);
    const client = new KafkaClient([{ host: '127.0.0.1', port }], 'limited');
    t.after(() => client.close());
    const entity = [{ entityType: 'client-id', entityName: 'limited' }];
    const ops = [{ key: 'producer_byte_rate', value: 1_000, remove: false }];
    await client.ask(alterClientQuotasApi, { entries: [{ entity, ops }], validateOnly: false });
    const { brokers } = await client.metadata([]);
    const loops = await Promise.all(brokers.map((broker) => client.broker(broker)));
    assert.equal(loops.length, 2);
    for (const loop of loops) {
      const isKnown = async () =>
        (await loop.ask(describeClientQuotasApi, { components: [], strict: false })).entries?.length === 1;
      await eventually(isKnown, 'the event loop knows the quota');
    }
    const topicData = [
      {
        name: 'orders',
        partitionData: [{ index: 0, records: buildBatch([{ timestamp: 0, value: Buffer.alloc(250_000) }]) }],
      },
    ];
    const answers = await Promise.all(
      loops.map((loop) => loop.ask(produceApi, { transactionalId: null, acks: 1, timeoutMs: 30_000, topicData }, 9)),
    );
    // Each alone would ask for 250 s.
    assert.ok(Math.max(...answers.map(({ throttleTimeMs }) => throttleTimeMs)) > 375_000);
  });
});

test('what several event loops cannot do is refused by name', async (t) => {
  await assert.rejects(Chronik.start({ settings: { cores: 2 } }), /one event loop, but cores is 2/);
  await withFolder(async (folder) => {
    const server = await startProcess(t, folder, ['--cores', '2']);
    const client = new KafkaClient([{ host: '127.0.0.1', port: server.port }], 'test');
    t.after(() => client.close());
    const { brokers } = await client.metadata([]);
    const loop = await client.broker(brokers.find(({ nodeId }) => nodeId === 1_000_001)!);
    const set = async (name: string) => {
      const configs = [{ name, configOperation: 0, value: '1000000' }];
      const resources = [{ resourceType: 4, resourceName: '1000001', configs }];
      return (await loop.ask(incrementalAlterConfigsApi, { resources, validateOnly: false })).responses[0]!;
    };
    assert.match((await set('log.retention.ms')).errorMessage!, /event loop of node 1 .* for broker 1\./);
    assert.equal((await set('leader.replication.throttled.rate')).errorCode, 0);
    const create = [
      'topic',
      'create',
      'orders',
      '--replication-factor',
      '2',
      '--bootstrap',
      `127.0.0.1:${server.port}`,
    ];
    assert.match((await runInProcess(create)).stderr, /event loops of a node .* count as one/);
    assert.equal(await server.end('SIGTERM'), 0);
    await assert.rejects(Chronik.start({ storage: { folder } }), /has partitions of further event loops/);
  });
});

test('a standalone server puts no partitions on an event loop whose folder is missing', async (t) => {
  await withFolder(async (folder) => {
    const [data, copy] = [join(folder, 'data'), join(folder, 'copy')];
    assert.equal(await (await startProcess(t, data, ['--cores', '2'])).end('SIGKILL'), null);
    await rename(join(data, 'loops'), copy);
    const second = await startProcess(t, data);
    const at = ['--bootstrap', `127.0.0.1:${second.port}`];
    await eventually(() => second.log().includes('node 1000001 was removed'), 'the event loop is removed');
    await runInProcess(['topic', 'create', 'orders', '-p', '2', ...at]);
    const [topic] = await jsonOf<readonly [Described]>(['topic', 'describe', 'orders', ...at]);
    assert.deepEqual(
      topic.partitions.map(({ leader }) => leader),
      [1, 1],
    );
    assert.equal(await second.end('SIGTERM'), 0);
  });
});
