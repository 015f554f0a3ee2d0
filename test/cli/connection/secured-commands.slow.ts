import assert from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { KafkaClient } from '../../../src/client/index.ts';
import { alterUserScramCredentialsApi } from '../../../src/protocol/generated/alter-user-scram-credentials.ts';
import { Chronik } from '../../../src/server/index.ts';
import { newAuthority } from '../../security/support/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';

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
    const latin1 = { input: Buffer.from('grün\n', 'latin1') };
    const misread = await runInProcess(['--command-config', admin, 'user', 'set', 'alice'], latin1);
    assert.match(misread.stderr, /cannot read the password: line 1 is not UTF-8/);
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
    await succeeding(admin, 'schema register orders-value', '"long"');
    await succeeding(admin, 'produce orders --value-format schema', '904711\n');
    assert.match(await succeeding(admin, 'schema list'), /orders-value/);
    assert.match(await succeeding(admin, 'consume orders --decode'), /904711/);
    const undecoded = await runInProcess(['--command-config', alice, 'consume', 'orders', '--decode']);
    assert.deepEqual([undecoded.code, /_schemas/.test(undecoded.stderr)], [1, true], undecoded.stderr);
    await succeeding(admin, 'acl add --principal User:alice --operation Read --topic _schemas');
    assert.match(await succeeding(alice, 'consume orders --decode'), /904711/);
    const forbidden = await runInProcess(['--command-config', alice, 'schema', 'delete', 'orders-value']);
    assert.deepEqual([forbidden.code, /_schemas/.test(forbidden.stderr)], [1, true], forbidden.stderr);
    const refused = await runInProcess(['--command-config', alice, 'sql', 'select * from secret']);
    assert.deepEqual([refused.code, /secret/.test(refused.stderr)], [1, true]);
    await succeeding(admin, 'acl add --principal User:alice --operation Describe --cluster');
    for (const file of [alice, admin]) await succeeding(file, 'client list');
  });
});

test("the administrator's password is changed in its file, and the commands say so", async () => {
  await withFolder(async (folder) => {
    const [admin, old] = [join(folder, 'admin.properties'), join(folder, 'old.properties')];
    const run = (line: string, input = 'next\n') =>
      runInProcess(['--command-config', admin, ...line.split(' ')], { input });
    {
      await using _ = await secureServer(folder);
      for (const [line, done] of [
        ['user delete admin', /nothing was deleted/],
        ['user set admin', /for SCRAM only/],
        ['user delete admin', /deleted only the SCRAM passwords/],
      ] as const) {
        const { code, stdout, stderr } = await run(line);
        assert.deepEqual([code, stdout], [1, '']);
        assert.match(stderr, done);
        assert.match(stderr, /replace the password in admin.properties/);
      }
      for (const line of ['user set admin --keep-jaas', 'user delete admin --keep-jaas']) await succeeding(admin, line);
      assert.match((await run('user delete nobody')).stderr, /there is no user nobody/);
    }
    const before = await readFile(admin, 'utf8');
    await writeFile(old, before);
    await writeFile(admin, before.replace(/password="[^"]*"/, 'password="next"'));
    await using chronik = await secureServer(folder);
    await succeeding(admin, 'user set admin', 'next\n');
    const refused = await runInProcess(['--command-config', old, '-b', chronik.bootstrapServers, 'topic', 'list']);
    assert.match(refused.stderr, /Authentication failed/);
  });
});

test('a user in a JAAS entry keeps that password, which command and console report as a failure', async () => {
  await withFolder(async (folder) => {
    const [port, consolePort] = [await freePort(), await freePort()];
    await using _ = await Chronik.start({
      port,
      consolePort,
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
        'sasl.jaas.config': 'Module required user_max="old";',
      },
    });
    const [plain, scram] = [join(folder, 'plain.properties'), join(folder, 'scram.properties')];
    const common = `bootstrap.servers=127.0.0.1:${port}\nsecurity.protocol=SASL_PLAINTEXT\n`;
    await writeFile(plain, common + login('PLAIN', 'max', 'old'));
    await writeFile(scram, common + login('SCRAM-SHA-256', 'max', 'new'));
    const advice = /Change or remove user_max in sasl.jaas.config/;
    const { code, stderr } = await runInProcess(['--command-config', plain, 'user', 'set', 'max'], { input: 'new\n' });
    assert.equal(code, 1);
    assert.match(stderr, advice);
    for (const file of [plain, scram]) await succeeding(file, 'topic list');
    for (const method of ['PUT', 'DELETE', 'DELETE']) {
      const response = await fetch(`http://127.0.0.1:${consolePort}/_api/access/users/max`, {
        method,
        headers: { authorization: `Basic ${btoa('max:old')}`, 'content-type': 'application/json' },
        body: JSON.stringify(method === 'PUT' ? { password: 'new' } : {}),
      });
      assert.match(await response.text(), advice);
      assert.equal(response.status, 409);
    }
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
