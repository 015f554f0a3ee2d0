import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';

describe('users, ACLs and quotas', () => {
  let server: Chronik;
  let folder: string;
  let environment: Record<string, string>;
  let config: string;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'chronik-test-'));
    const port = await freePort();
    server = await Chronik.start({
      topics: ['orders'],
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    });
    environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers, XDG_CONFIG_HOME: folder };
    config = join(folder, 'client.properties');
    await writeFile(
      config,
      'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="pen cil";\n',
    );
    secured = {
      CHRONIK_BOOTSTRAP_SERVERS: `127.0.0.1:${port}`,
      XDG_CONFIG_HOME: folder,
      CHRONIK_COMMAND_CONFIG: config,
    };
  });
  after(async () => {
    await server.stop();
    await rm(folder, { recursive: true });
  });
  let secured: Record<string, string>;

  const chronik = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment });
  const asAlice = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment: secured });

  test('a user gets a password, permissions and a quota, and logs in with a file of Kafka’s settings', async () => {
    const refused = await asAlice('topic', 'list');
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /Authentication failed.*SCRAM-SHA-512 \(SASL_AUTHENTICATION_FAILED\)/);

    assert.match((await chronik('user', 'list')).stderr, /there are none/);
    environment['CHRONIK_PASSWORD'] = 'pen cil';
    assert.equal((await chronik('user', 'set', 'alice')).code, 0);
    const users = await jsonOf<unknown>(['user', 'list'], { environment });
    assert.deepEqual(users, [{ name: 'alice', mechanisms: ['SCRAM-SHA-256', 'SCRAM-SHA-512'] }]);

    assert.doesNotMatch((await asAlice('topic', 'list')).stdout, /orders/);
    const adding = [
      'acl',
      'add',
      '--principal',
      'User:alice',
      '--operation',
      'Read',
      'Write',
      '--topic',
      'ord',
      '--prefixed',
    ];
    assert.match((await chronik(...adding)).stderr, /2 ACLs are in effect/);
    assert.match((await asAlice('topic', 'list')).stdout, /orders/);
    assert.match((await chronik('acl', 'list')).stdout, /Allow +User:alice +\* +Read +Topic +ord +Prefixed/);
    assert.match((await asAlice('acl', 'list')).stderr, /CLUSTER_AUTHORIZATION_FAILED.*lacks a right on the cluster/);
    assert.match((await asAlice('consume', 'secret')).stderr, /secret: .*lacks a right on the topic.*chronik acl add/);
    assert.match(
      (await asAlice('consume', 'orders', '--group', 'other', '--max', '1')).stderr,
      /^chronik: GROUP_AUTHORIZATION_FAILED; your user lacks a right on the group/,
    );
    assert.match(
      (await asAlice('cluster', 'status')).stderr,
      /cannot ask for the Raft ports.*CLUSTER_AUTHORIZATION_FAILED/,
    );

    assert.equal((await chronik('quota', 'set', '--user', 'alice', 'producer_byte_rate=1000000')).code, 0);
    assert.match((await chronik('quota', 'list')).stdout, /alice +- +- +producer_byte_rate +1000000/);
    assert.match((await chronik('quota', 'set', '--user', 'alice', 'producer_byte_rate=0')).stderr, /greater than 0/);
    assert.equal((await chronik('quota', 'set', '--user', 'alice', 'producer_byte_rate=')).code, 0);
    assert.match((await chronik('quota', 'list')).stderr, /there are none/);

    assert.match((await chronik('acl', 'remove')).stderr, /say which ACLs/);
    assert.match((await chronik('acl', 'delete', '--principal', 'User:alice')).stderr, /removed 2 ACLs/);
    assert.equal((await chronik('user', 'delete', 'alice')).code, 0);
    assert.equal((await asAlice('topic', 'list')).code, 1);
    assert.match((await chronik('user', 'delete', 'alice')).stderr, /there is no user alice/);
  });

  test('presets let a user produce and consume, and acl check answers as the broker does', async () => {
    const acl = (words: string) => chronik('acl', ...words.split(' '), '--principal', 'User:alice');
    const produce = () => runInProcess(['produce', 'orders'], { environment: secured, input: 'hello\n' });
    const consumer = '--preset consumer --topic orders --group billing';
    environment['CHRONIK_PASSWORD'] = 'pen cil';
    await chronik('user', 'set', 'alice');
    assert.match((await acl(`add ${consumer} --schemas`)).stderr, /3 ACLs are in effect/);
    const denied = await acl('check --operation Write --topic orders');
    assert.deepEqual([denied.code, denied.stdout], [1, 'denied: Write on Topic orders, because no ACL allows it\n']);
    assert.equal((await produce()).code, 1);

    await acl('add --preset producer --topic ord --prefixed');
    assert.deepEqual(await acl('check --operation Write --topic orders'), {
      code: 0,
      stdout:
        'allowed: Write on Topic orders, because an ACL allows it\n  Allow User:alice Write on Topic ord (Prefixed)\n',
      stderr: '',
    });
    assert.equal((await acl(`check ${consumer}`)).code, 0);
    assert.match((await acl(`remove ${consumer} --schemas`)).stderr, /removed 3 ACLs/);
    assert.equal((await produce()).code, 0);
    await acl('remove');
    await acl(`add ${consumer}`);
    const consumed = await asAlice('consume', 'orders', '--group', 'billing', '--max', '1');
    assert.equal(consumed.stdout, 'hello\n', consumed.stderr);

    const root = await chronik('acl', 'check', '--principal', 'User:ANONYMOUS', '--operation', 'Alter', '--cluster');
    assert.match(root.stdout, /because super.users names the user/);
    for (const words of [`add ${consumer} --deny`, 'add --preset consumer --topic orders', 'remove --schemas'])
      assert.equal((await acl(words)).code, 2, words);
    assert.match((await acl('add --preset producer --topic _ --prefixed')).stderr, /change and delete all schemas/);
    await acl('remove');
  });

  test('a context keeps how to log in', async () => {
    environment['CHRONIK_PASSWORD'] = 'pen cil';
    await chronik('user', 'set', 'alice');
    const bootstrap = secured['CHRONIK_BOOTSTRAP_SERVERS']!;
    await chronik('context', 'set', 'secured', '--bootstrap', bootstrap, '--command-config', config);
    const named = { environment: { XDG_CONFIG_HOME: folder } };
    assert.equal((await runInProcess(['--context', 'secured', 'topic', 'list'], named)).code, 0);
    const shown = await runInProcess(['context', 'list', '--json'], named);
    assert.doesNotMatch(shown.stdout, /pen cil/);
  });

  test('settings that cannot be used are named', async () => {
    await writeFile(join(folder, 'wrong.properties'), 'security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI\n');
    const { code, stderr } = await chronik('--command-config', join(folder, 'wrong.properties'), 'topic', 'list');
    assert.deepEqual([code, /sasl\.mechanism=GSSAPI is not known here/.test(stderr)], [2, true]);
  });
});
