import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { connectionSecurity } from '../../src/client/index.ts';
import { ConfigError, readProperties } from '../../src/config/index.ts';
import { secureNode, secureSettings } from '../../src/security/index.ts';

async function withFolder(work: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-secure-'));
  try {
    await work(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

test('a folder is created once, with a certificate for all names of the server', async () => {
  await withFolder(async (folder) => {
    const secure = join(folder, 'secure');
    const settings = await secureSettings(secure, ['localhost', '127.0.0.1', '::1', 'kafka.example']);
    const certificate = new X509Certificate(await readFile(join(secure, 'server.pem')));
    const authority = new X509Certificate(await readFile(join(secure, 'authority.pem')));
    assert.ok(certificate.verify(authority.publicKey) && certificate.checkIssued(authority));
    assert.equal(certificate.subject, 'CN=chronik-node');
    for (const name of ['localhost', 'kafka.example']) assert.ok(certificate.checkHost(name));
    for (const address of ['127.0.0.1', '::1']) assert.ok(certificate.checkIP(address));
    assert.equal(certificate.checkHost('other.example'), undefined);
    for (const file of await readdir(secure)) assert.equal((await stat(join(secure, file))).mode & 0o077, 0, file);
    assert.deepEqual(await secureSettings(secure, ['other.example']), settings);
    assert.equal(
      new X509Certificate(await readFile(join(secure, 'server.pem'))).serialNumber,
      certificate.serialNumber,
    );
  });
});

test('the nodes of a cluster have one authority and one administrator, also those that follow later', async () => {
  await withFolder(async (folder) => {
    for (const host of ['kafka-1', 'kafka-2']) await secureNode(join(folder, host), folder, [host]);
    const texts = async (file: string) =>
      Promise.all(['', 'kafka-1', 'kafka-2'].map((host) => readFile(join(folder, host, file), 'utf8')));
    for (const file of ['authority.pem', 'admin.properties']) assert.equal(new Set(await texts(file)).size, 1);
    assert.ok(!(await readdir(join(folder, 'kafka-1'))).includes('authority-key.pem'));
    const [one, two] = await Promise.all(['kafka-1', 'kafka-2'].map((host) => secureSettings(join(folder, host), [])));
    assert.equal(one!.get('sasl.jaas.config'), two!.get('sasl.jaas.config'));
    const client = readProperties((await texts('admin.properties'))[0]!);
    const { login, tls } = connectionSecurity(new Map(client.map(({ name, value }) => [name, value])), () => {
      throw new Error('everything is in the settings themselves');
    });
    assert.ok(login?.mechanism === 'PLAIN');
    assert.equal(login.user, 'admin');
    assert.ok(one!.get('sasl.jaas.config')!.includes(`user_admin="${login.password}"`));
    assert.equal(new X509Certificate(String(tls!.cert)).subject, 'CN=admin');
    await rm(join(folder, 'kafka-1', 'server.pem'));
    await assert.rejects(secureSettings(join(folder, 'kafka-1'), []), /create it with chronik secure where/);
  });
});

test('a folder that is incomplete is refused', async () => {
  await withFolder(async (folder) => {
    await writeFile(join(folder, 'server.pem'), '');
    await assert.rejects(secureSettings(folder, []), (error: Error) => {
      return (
        error instanceof ConfigError && error.message.startsWith(`Cannot secure the server with the folder ${folder}: `)
      );
    });
  });
});
