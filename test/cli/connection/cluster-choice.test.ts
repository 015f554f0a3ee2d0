import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { bootstrapBrokers } from '../../../src/cli/connection/addresses.ts';
import { nodeAddresses } from '../../../src/cli/connection/cluster-session.ts';
import { Chronik } from '../../../src/server/index.ts';
import { listening, startFakeCluster } from '../../admin/fake-admin.ts';
import { freePort } from '../../support/free-port.ts';
import { withFolder } from '../../support/process.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';

let server: Chronik;
before(async () => {
  server = await Chronik.start();
});
after(() => server.stop());

interface Choice {
  readonly bootstrap: readonly string[] | null;
  readonly nodes: readonly string[] | null;
  readonly source: string;
}

test('flags, context and environment choose the cluster in a fixed order, for all commands', async () => {
  await withFolder(async (home) => {
    const environment: Record<string, string> = { XDG_CONFIG_HOME: home };
    const chosen = (...flags: string[]): Promise<Choice> => jsonOf([...flags, 'context', 'show'], { environment });
    const local = { bootstrap: ['localhost:9092'], nodes: null, source: 'default' };
    assert.deepEqual(await chosen(), local);

    for (const [name, args] of [
      ['prod', ['--bootstrap', 'p1,p2:9192']],
      ['test', ['--brokers', '::1', '--node', '[::1]:9093']],
    ] as const)
      assert.equal((await runInProcess(['context', 'set', name, ...args], { environment })).code, 0);
    assert.deepEqual(await chosen(), local, 'a context is used once it is told to');
    await runInProcess(['context', 'use', 'prod'], { environment });
    const prod = { bootstrap: ['p1:9092', 'p2:9192'], nodes: null };
    assert.deepEqual(await chosen(), { ...prod, source: 'chronik context use' });

    environment['CHRONIK_CLUSTER_PEERS'] = 'a:9092:9093,[::1]:9192:9193';
    const peers = { bootstrap: ['a:9092', '[::1]:9192'], nodes: ['a:9093', '[::1]:9193'] };
    assert.deepEqual(await chosen(), { ...peers, source: 'CHRONIK_CLUSTER_PEERS' });
    environment['CHRONIK_CONTEXT'] = 'test';
    const inTest = { bootstrap: ['[::1]:9092'], nodes: ['[::1]:9093'] };
    assert.deepEqual(await chosen(), { ...inTest, source: 'CHRONIK_CONTEXT' });
    environment['CHRONIK_BOOTSTRAP_SERVERS'] = 'b:9092';
    assert.deepEqual((await chosen()).bootstrap, ['b:9092']);
    assert.deepEqual(await chosen('--context', 'prod'), { ...prod, source: '--context' });
    const flag = { bootstrap: ['c:9092'], nodes: null, source: '--bootstrap' };
    for (const name of ['-b', '--bootstrap', '--bootstrap-server', '--brokers'])
      assert.deepEqual(await chosen(name, 'c:9092', '--context', 'prod'), flag, name);
  });
});

test('the file of --command-config names the cluster too, as Kafka’s clients read it', async () => {
  await withFolder(async (home) => {
    const environment: Record<string, string> = { XDG_CONFIG_HOME: home };
    const file = join(home, 'client.properties');
    await writeFile(file, 'bootstrap.servers=f1:9093,f2\nsecurity.protocol=SSL\n');
    const chosen = (...flags: string[]): Promise<Choice> =>
      jsonOf(['--command-config', file, ...flags, 'context', 'show'], { environment });
    const named = { bootstrap: ['f1:9093', 'f2'], nodes: null, source: '--command-config' };
    assert.deepEqual(await chosen(), named);
    assert.deepEqual((await chosen('--bootstrap', 'c:9092')).bootstrap, ['c:9092']);
    const kept = await runInProcess(['context', 'set', 'file', '--command-config', file], { environment });
    assert.equal(kept.code, 0, kept.stderr);
    const inContext = await jsonOf<Choice>(['--context', 'file', 'context', 'show'], { environment });
    assert.deepEqual(inContext.bootstrap, ['f1:9093', 'f2:9092']);
    environment['CHRONIK_BOOTSTRAP_SERVERS'] = 'b:9092';
    assert.deepEqual((await chosen()).bootstrap, ['b:9092']);
  });
});

test('an empty environment variable does not choose a cluster', async () => {
  const environment = {
    CHRONIK_BOOTSTRAP_SERVERS: '',
    CHRONIK_CLI_NODES: '',
    CHRONIK_CONTEXT: '',
    CHRONIK_CLUSTER_PEERS: '',
  };
  assert.equal((await jsonOf<Choice>(['context', 'show'], { environment })).source, 'default');
});

test('quotes that docker --env-file keeps around a variable are removed', async () => {
  const environment = { CHRONIK_BOOTSTRAP_SERVERS: `"${server.bootstrapServers}"` };
  assert.deepEqual(await jsonOf(['topic', 'list'], { environment }), []);
});

test("commands find the brokers through the peers of a server's configuration", async () => {
  const environment = { CHRONIK_CLUSTER_PEERS: `0@${server.bootstrapServers}:1` };
  assert.deepEqual(await jsonOf(['topic', 'list'], { environment }), []);
});

test('commands find the brokers through the Raft address of a member', async () => {
  const cluster = await startFakeCluster({});
  const environment = { CHRONIK_CLI_NODES: cluster.address };
  const { stderr } = await runInProcess(['topic', 'list'], { environment });
  await cluster.stop();
  // The made-up members have names that nobody can look up.
  assert.match(stderr, /node1:9092/);
});

test('the usual Raft ports are tried only if no broker answers', async () => {
  const options = { output: 'json', usualNodes: ['localhost:1'] } as const;
  assert.deepEqual(await nodeAddresses({ ...options, bootstrap: `127.0.0.1:${await freePort()}` }), ['localhost:1']);
  await assert.rejects(
    nodeAddresses({ ...options, bootstrap: server.bootstrapServers }),
    /a standalone server has none/,
  );
});

test('the context file is readable by its user only, and keeps unknown fields', async () => {
  await withFolder(async (home) => {
    const environment = { XDG_CONFIG_HOME: home };
    const context = (...args: string[]) => runInProcess(['context', ...args], { environment });
    await context('set', 'prod', '-b', 'p:1');
    const path = `${home}/chronik/contexts.json`;
    assert.equal((await stat(path)).mode & 0o777, 0o600);
    const file = JSON.parse(await readFile(path, 'utf8'));
    file.contexts.prod.sasl = { username: 'me' };
    await writeFile(path, JSON.stringify(file));
    await context('set', 'prod', '--node', 'p:2');
    assert.deepEqual(JSON.parse(await readFile(path, 'utf8')).contexts.prod, {
      bootstrap: ['p:1'],
      sasl: { username: 'me' },
      nodes: ['p:2'],
    });
    await context('use', 'prod');
    const listed = await jsonOf(['context', 'list'], { environment });
    assert.deepEqual(listed, [{ name: 'prod', inUse: true, bootstrap: ['p:1'], nodes: ['p:2'] }]);
    assert.equal((await context('delete', 'prod')).code, 0);
    assert.deepEqual(await jsonOf(['context', 'list'], { environment }), []);
    const unknown = await runInProcess(['--context', 'prod', 'topic', 'list'], { environment });
    assert.deepEqual([unknown.code, /there is no context prod/.test(unknown.stderr)], [2, true]);
    await writeFile(path, '{');
    assert.match((await context('list')).stderr, /contexts\.json is not a file of contexts/);
  });
});

test('IPv6 addresses work with and without brackets, and addresses are tried in turn', async () => {
  assert.deepEqual(bootstrapBrokers({ bootstrap: '[::1]:9192,::1,a' }), [
    { host: '::1', port: 9192 },
    { host: '::1', port: 9092 },
    { host: 'a', port: 9092 },
  ]);
  // Takes connections, and never says a word.
  const silent = await listening(() => {});
  const address = `127.0.0.1:${(silent.address() as { port: number }).port}`;
  const list = `127.0.0.1:1, ${address}, ${server.bootstrapServers}`;
  const { code, stderr } = await runInProcess(['--bootstrap', list, 'topic', 'list']);
  silent.close();
  assert.equal(code, 0, stderr);
});
