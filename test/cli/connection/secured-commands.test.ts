import assert from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { KafkaClient } from '../../../src/client/index.ts';
import { alterUserScramCredentialsApi } from '../../../src/protocol/generated/alter-user-scram-credentials.ts';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../free-port.ts';
import { newAuthority } from '../../security/support/certificates.ts';
import { withFolder } from '../../server/process.ts';
import { runInProcess } from '../support/run-command.ts';

const login = (mechanism: string, user: string, password: string): string =>
  `sasl.mechanism=${mechanism}\nsasl.jaas.config=Module required username='${user}' password='${password}';`;

/** Returns the output of a command that must succeed. */
async function succeeding(file: string, line: string | readonly string[], input = 'hello\n'): Promise<string> {
  const words = typeof line === 'string' ? line.split(' ') : line;
  const { code, stdout, stderr } = await runInProcess(['--command-config', file, ...words], { input });
  assert.equal(code, 0, `${line}: ${stderr}`);
  return stdout;
}

/** A Kafka port whose usual ports for metrics and the console are free. */
async function secureServer(folder: string): Promise<Chronik> {
  for (let attempt = 1; ; attempt++) {
    const port = await freePort();
    try {
      return await Chronik.start({
        port,
        metricsPort: port + 1_000,
        consolePort: port + 2_000,
        settings: { secure: folder },
      });
    } catch (error) {
      if (attempt === 20 || (error as Error).name !== 'StartError') throw error;
    }
  }
}

test('commands work on a server with --secure, for the administrator and for a user with few rights', async () => {
  await withFolder(async (folder) => {
    await using chronik = await secureServer(folder);
    const [admin, alice] = [join(folder, 'admin.properties'), join(folder, 'alice.properties')];
    const lines = [
      `bootstrap.servers=${chronik.bootstrapServers}`,
      'security.protocol=SASL_SSL',
      `ssl.truststore.location=${folder}/authority.pem`,
    ];
    await writeFile(
      alice,
      Buffer.from(`\ufeff${[...lines, login('SCRAM-SHA-512', 'alice', 'grün²')].join('\r\n')}`, 'utf16le'),
    );
    await succeeding(admin, 'user set alice', 'grün²\n');
    for (const topic of ['orders', 'secret']) await succeeding(admin, `topic create ${topic}`);
    await succeeding(admin, 'acl add --principal User:alice --operation Read Write DescribeConfigs --topic orders');
    await succeeding(admin, 'acl add --principal User:alice --operation Read --group billing');
    for (const file of [alice, admin]) {
      await succeeding(file, 'produce orders');
      assert.match(await succeeding(file, 'consume orders'), /hello/);
      assert.match(await succeeding(file, ['sql', 'select _value from orders']), /hello/);
      assert.match(await succeeding(file, ['sql', 'select _value from orders', '-o', 'csv']), /hello/);
      for (const line of ['topic list', 'topic describe orders', 'group list', 'cluster info'])
        await succeeding(file, line);
    }
    const refused = await runInProcess(['--command-config', alice, 'sql', 'select * from secret']);
    assert.deepEqual([refused.code, /secret/.test(refused.stderr)], [1, true]);
    await succeeding(admin, 'acl add --principal User:alice --operation Describe --cluster');
    for (const file of [alice, admin]) await succeeding(file, 'client list');
  });
});

test('a failure of TLS or of the login is reported as that, without the password', async () => {
  await withFolder(async (folder) => {
    const [root, other] = [await newAuthority(folder, 'root'), await newAuthority(folder, 'other')];
    const [logins, certificates] = [await freePort(), await freePort()];
    await using chronik = await Chronik.start({
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:${logins},SSL://127.0.0.1:${certificates}`,
        'ssl.keystore.location': (await root.issue('node')).file,
        'ssl.truststore.location': root.file,
        'ssl.client.auth': 'required',
      },
    });
    const [sasl, trust] = [
      `security.protocol=SASL_SSL\n${login('SCRAM-SHA-256', 'a', 'hidden')}`,
      `ssl.truststore.location=${root.file}`,
    ];
    const failures: readonly (readonly [string, string, RegExp])[] = [
      [`127.0.0.1:${logins}`, `${sasl}\nssl.truststore.location=${other.file}`, /certificate is not trusted/],
      [`localhost:${logins}`, `${sasl}\n${trust}`, /certificate is for other hosts/],
      [`127.0.0.1:${logins}`, `${sasl}\n${trust}`, /Authentication failed/],
      [`127.0.0.1:${certificates}`, `security.protocol=SSL\n${trust}`, /client certificate/],
      [chronik.bootstrapServers, `${sasl}\n${trust}`, /speak TLS/],
    ];
    await Promise.all(
      failures.map(async ([address, settings, expected], index) => {
        const file = join(folder, `${index}.properties`);
        await writeFile(file, settings);
        for (const words of [
          ['topic', 'list'],
          ['produce', 'orders'],
          ['consume', 'orders'],
        ]) {
          const { code, stderr } = await runInProcess(['--command-config', file, '-b', address, ...words], {
            input: 'x\n',
          });
          assert.equal(code, 1);
          assert.match(stderr, expected, `${words[0]}: ${stderr}`);
          assert.doesNotMatch(stderr, /hidden|no broker answers/);
        }
      }),
    );
  });
});

test('a password that release 0.2 stored normalized still works', async () => {
  await withFolder(async (folder) => {
    const port = await freePort();
    await using chronik = await Chronik.start({
      topics: ['orders'],
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      },
    });
    const [client, salt] = [new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]), Buffer.from('salt')];
    const upsertion = {
      name: 'max',
      mechanism: 1,
      iterations: 4096,
      salt,
      saltedPassword: pbkdf2Sync('12m2', salt, 4096, 32, 'sha256'),
    };
    await client
      .ask(alterUserScramCredentialsApi, { deletions: [], upsertions: [upsertion] })
      .finally(() => client.close());
    for (const mechanism of ['PLAIN', 'SCRAM-SHA-256']) {
      const file = join(folder, 'max.properties');
      await writeFile(
        file,
        `bootstrap.servers=127.0.0.1:${port}\nsecurity.protocol=SASL_PLAINTEXT\n${login(mechanism, 'max', '12m²')}`,
      );
      for (const line of ['topic list', 'produce orders']) await succeeding(file, line);
    }
  });
});
