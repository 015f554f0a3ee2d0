import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { changeSettings, KafkaClient, sendRecords } from '../../src/client/index.ts';
import { examineCluster, type Problem } from '../../src/diagnosis/index.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { Chronik } from '../../src/server/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { connect } from '../web/mcp/support.ts';

const JAAS = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="open-sesame";';

class ImpatientClient extends KafkaClient {
  override retry<Result>(work: () => Promise<Result>): Promise<Result> {
    return super.retry(work, 200);
  }
}

/** Without the findings on disks and load, which depend on the machine. */
function textsOf(findings: readonly Problem[]): string[] {
  return findings.map(({ text }) => text).filter((text) => !/^The disk of|at its limit$/.test(text));
}

async function doctor(bootstrap: string): Promise<{ readonly code: number; readonly texts: string[] }> {
  const { code, stdout } = await runInProcess(['-b', bootstrap, 'doctor', '--json']);
  return { code, texts: textsOf(JSON.parse(stdout).findings) };
}

test('a standalone server without a console is healthy', async () => {
  await using chronik = await Chronik.start({ topics: ['orders'] });
  const { code, stdout } = await runInProcess(['-b', chronik.bootstrapServers, 'doctor']);
  assert.deepEqual([code, stdout], [0, 'The cluster is healthy.\n']);
});

test('a cluster that does not respond is a finding', async () => {
  const { code, texts } = await doctor(`127.0.0.1:${await freePort()}`);
  assert.equal(code, 1);
  assert.match(texts.join(), /^No node can be asked/);
});

test('the command, the overview and MCP have the same findings on a stopped node', async () => {
  await using cluster = await startTestCluster({ topics: [{ name: 'orders', partitions: 1 }], consolePort: 0 });
  await using assistant = await connect(cluster.consoleUrl);
  await cluster.stopNode(3);
  const expected = /^Node 3 does not respond,\d+ partitions? lacks? a replica in sync$/;
  const isExpected = (texts: readonly string[]): boolean => expected.test(texts.join());
  const overview = async () => (await (await fetch(`${cluster.consoleUrl}/_api/overview`)).json()) as { problems: [] };
  await eventually(async () => isExpected((await doctor(cluster.brokers[0]!)).texts), 'the findings of the command');
  await eventually(async () => isExpected(textsOf((await overview()).problems)), 'the findings of the overview');
  const diagnosis = () => assistant.call('diagnose_cluster');
  await eventually(async () => isExpected(textsOf((await diagnosis()).findings)), 'the findings of MCP');
  assert.equal((await doctor(cluster.brokers[0]!)).code, 1);
  // Without a majority, the metadata still lists node 2 as a broker.
  await cluster.killNode(2);
  const [host, port] = cluster.brokers[0]!.split(':');
  const client = new ImpatientClient([{ host: host!, port: Number(port) }]);
  try {
    const texts = async (): Promise<string> => textsOf((await examineCluster(client)).findings).join();
    await eventually(async () => (await texts()).includes('Node 2 does not respond'), 'the second node');
    assert.doesNotMatch(await texts(), /Could not check the (disk|groups) of node/);
  } finally {
    client.close();
  }
});

test('checks that a user may not run are findings', async () => {
  const port = await freePort();
  await using chronik = await Chronik.start({
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': JAAS,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const login = { mechanism: 'PLAIN', user: 'alice', password: 'open-sesame' } as const;
  const alice = new KafkaClient([{ host: '127.0.0.1', port, security: { login } }]);
  const admin = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  try {
    const unchecked = async (): Promise<string> =>
      textsOf((await examineCluster(alice)).findings)
        .filter((text) => text.startsWith('Could not check'))
        .join('\n');
    assert.match(await unchecked(), /Could not check nodes and partitions \(this needs Describe on the cluster\)/);
    const cluster = { resourceType: 4, resourceName: 'kafka-cluster', principal: 'User:alice', host: '*' };
    await admin.ask(createAclsApi, { creations: [{ ...cluster, operation: 8, permissionType: 3 }] });
    assert.equal(await unchecked(), '');
    const command = (line: string) => runInProcess(['-b', `127.0.0.1:${chronik.port}`, ...line.split(' ')]);
    await command('topic create orders');
    assert.equal((await command('group reset-offsets billing --topic orders --to-latest')).code, 0);
    assert.equal(await unchecked(), 'Could not check 1 group (this needs Describe on each group)');
  } finally {
    alice.close();
    admin.close();
  }
});

test('a disk at its reserve is a finding, which names only the topics that a user may describe', () =>
  withFolder(async (folder) => {
    const port = await freePort();
    await using chronik = await Chronik.start({
      storage: { folder },
      topics: ['orders'],
      consolePort: 0,
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config': JAAS,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    });
    const login = { mechanism: 'PLAIN', user: 'alice', password: 'open-sesame' } as const;
    const alice = new KafkaClient([{ host: '127.0.0.1', port, security: { login } }]);
    const admin = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    try {
      await sendRecords(admin, { topic: 'orders', partition: 0 }, [
        { key: null, value: Buffer.alloc(100_000), timestamp: Date.now() },
      ]);
      const cluster = { resourceType: 4, resourceName: 'kafka-cluster', principal: 'User:alice', host: '*' };
      await admin.ask(createAclsApi, { creations: [{ ...cluster, operation: 8, permissionType: 3 }] });
      await changeSettings(admin, { resourceType: 4, resourceName: '' }, [['disk.reserve.bytes', String(2 ** 50)]], []);
      const finding = /The disk of node \d+ has only its reserve left/;
      const seenBy = async (client: KafkaClient): Promise<string> => JSON.stringify(await examineCluster(client));
      await eventually(async () => finding.test(await seenBy(admin)), 'the finding');
      assert.match((await examineCluster(admin)).findings[0]!.text, /reserve left .*; topics: orders \(/);
      const headers = { authorization: `Basic ${Buffer.from('alice:open-sesame').toString('base64')}` };
      const page = async (path: string) => (await fetch(`${chronik.consoleUrl}/_api/${path}`, { headers })).text();
      const seen = [await seenBy(alice), await page('overview')];
      for (const text of seen) assert.match(text, finding);
      const nodes = await page('cluster');
      assert.match(nodes, /"members"/);
      for (const text of [...seen, nodes]) assert.doesNotMatch(text, /orders/);
    } finally {
      alice.close();
      admin.close();
    }
  }));

test('the bundle is an archive with settings and topics, without secrets or records', () =>
  withFolder(async (folder) => {
    await using chronik = await Chronik.start({
      topics: ['orders'],
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config': JAAS,
      },
    });
    const cluster = ['-b', `127.0.0.1:${chronik.port}`];
    assert.equal((await runInProcess([...cluster, 'produce', 'orders'], { input: 'private-record\n' })).code, 0);
    const file = join(folder, 'report.tar.gz');
    assert.match((await runInProcess([...cluster, 'doctor', '--bundle', file])).stderr, /wrote .*report\.tar\.gz/);
    const { stdout } = await promisify(execFile)('tar', ['-xzOf', file]);
    assert.match(stdout, /"name": "orders"/);
    assert.match(stdout, /"sasl.jaas.config": "\(hidden\)"/);
    assert.doesNotMatch(stdout, /open-sesame|private-record/);
    assert.match((await runInProcess([...cluster, 'doctor', '--bundle', file])).stderr, /cannot write the archive/);
  }));
