import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { ServerConfig } from '../../src/config/index.ts';
import { nodeEncryption, tlsFilesVersion, tlsOptions } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { options } from '../config/support.ts';
import { newAuthority } from '../security/support/certificates.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { jsonOf, runInProcess } from '../support/run-command.ts';

/** The console refuses connections while its process starts on a busy machine. */
function subjectAt(port: number): Promise<string> {
  return eventually(async () => {
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
    await once(socket, 'secureConnect').catch(() => {});
    const subject = socket.destroyed ? undefined : socket.getPeerX509Certificate()?.subject;
    socket.destroy();
    return subject;
  }, `port ${port} encrypts`);
}

test('a key store is renewed by a setting of the listener, as kafka-configs does it', async () => {
  await withFolder(async (folder) => {
    const authority = await newAuthority(folder, 'root');
    const [first, second, third] = [
      await authority.issue('first'),
      await authority.issue('second'),
      await authority.issue('third'),
    ];
    const [port, consolePort] = [await freePort(), await freePort()];
    await using chronik = await Chronik.start({
      consolePort,
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:${port}`,
        'ssl.keystore.key': first.key,
        'ssl.keystore.certificate.chain': first.cert,
      },
    });
    const at = ['--bootstrap', chronik.bootstrapServers];
    const set = (...changes: readonly string[]) =>
      runInProcess([...at, 'config', 'set', 'broker:1', ...changes, '--json']);
    const [location, password] = ['location', 'password'].map((name) => `listener.name.sasl_ssl.ssl.keystore.${name}`);
    assert.deepEqual([await subjectAt(port), await subjectAt(consolePort)], ['CN=first', 'CN=first']);

    const changed = await set(`${location}=${second.file}`, `${password}=hidden`);
    assert.equal(changed.code, 0, changed.stderr);
    assert.deepEqual([await subjectAt(port), await subjectAt(consolePort)], ['CN=second', 'CN=second']);
    const described = JSON.stringify(await jsonOf([...at, 'config', 'get', 'broker:1']));
    assert.ok(described.includes(second.file));
    assert.doesNotMatch(changed.stdout + described, /hidden/);

    await copyFile(third.file, second.file);
    await set(`${location}=${second.file}`);
    assert.equal(await subjectAt(port), 'CN=third');

    assert.match((await set(`${location}=${authority.file}`)).stderr, /it has no private key/);
    assert.match(
      (await set(`listener.name.other.ssl.keystore.location=${first.file}`)).stderr,
      /encrypted listeners are SASL_SSL/,
    );
    assert.match((await set('listener.name.sasl_ssl.ssl.client.auth=required')).stderr, /while the server runs/);
    assert.equal(await subjectAt(port), 'CN=third');
    await set(`${location}=`);
    assert.equal(await subjectAt(port), 'CN=first');
  });
});

test('a key and a certificate in files of their own are read again', async () => {
  await withFolder(async (folder) => {
    const authority = await newAuthority(folder, 'root');
    const [first, second] = [await authority.issue('first'), await authority.issue('second')];
    const [key, chain] = [join(folder, 'tls.key'), join(folder, 'tls.crt')];
    await Promise.all([writeFile(key, first.key), writeFile(chain, first.cert)]);
    const variables = {
      CHRONIK_SSL_KEYSTORE_KEY_FILE: key,
      CHRONIK_LISTENER_NAME_MY__SSL_SSL_KEYSTORE_CERTIFICATE_CHAIN_FILE: chain,
    };
    const config = new ServerConfig(options('', variables, { [key]: first.key, [chain]: first.cert }).settings);
    const before = tlsFilesVersion(config, 'MY_SSL');
    await writeFile(key, second.key);
    assert.throws(() => tlsOptions(config, 'MY_SSL'), /belongs to none of its certificates/);
    await writeFile(chain, `${second.cert}\n`);
    assert.notEqual(tlsFilesVersion(config, 'MY_SSL'), before);
    assert.equal(String(tlsOptions(config, 'MY_SSL').cert).trim(), second.cert.trim());
  });
});

test('nodes trust their trust store only, and apply mapping rules', async () => {
  await withFolder(async (folder) => {
    const [company, nodes] = [await newAuthority(folder, 'company'), await newAuthority(folder, 'nodes')];
    const own = await company.issue('node');
    await writeFile(own.file, `${own.key}${own.cert}\n${company.ca}`);
    const settings = {
      'listener.security.protocol.map': 'CONTROLLER:SSL',
      'ssl.keystore.location': own.file,
      'ssl.truststore.location': nodes.file,
    };
    const encryption = nodeEncryption(
      new ServerConfig(
        new Map(Object.entries({ ...settings, 'ssl.principal.mapping.rules': 'RULE:^CN=kafka.*/node/' })),
      ),
    )!;
    for (const { ca } of [encryption.client(), encryption.server()]) assert.equal(String(ca).trim(), nodes.ca.trim());
    const refusalOf = async (name: string) => {
      const certificate = new X509Certificate((await nodes.issue(name)).cert);
      return encryption.refusal({ getPeerX509Certificate: () => certificate });
    };
    assert.equal(await refusalOf('kafka-1'), undefined);
    assert.match(String(await refusalOf('laptop')), /no rule/);
  });
});
