import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { before, describe, test } from 'node:test';
import { readKeyStore, readTrustStore, StoreError } from '../../src/security/index.ts';
import { createAuthority, issueCertificate, type KeyedCertificate } from '../../src/security/setup/certificates.ts';

const stored = (name: string): Buffer => readFileSync(new URL(`../data/tls/${name}`, import.meta.url));

describe('PEM files, as people save them', () => {
  let authority: KeyedCertificate;
  let server: KeyedCertificate;
  let expected: object;

  before(async () => {
    authority = await createAuthority('authority');
    server = await issueCertificate(authority, 'server', ['localhost']);
    expected = readKeyStore(Buffer.from(`${server.key}\n${server.certificate}\n${authority.certificate}`), {});
  });

  const variants: Readonly<Record<string, (text: string) => string | Buffer>> = {
    'line ends of Windows': (text) => text.replaceAll('\n', '\r\n'),
    'UTF-16 from PowerShell': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    'a byte order mark': (text) => `\ufeff${text}`,
    'indented lines': (text) => text.replaceAll('\n', '\n    '),
    'one line, as in a properties file': (text) => text.replaceAll('\n', ' '),
    'text around each part': (text) => text.replaceAll('-----BEGIN', 'Bag Attributes: friendlyName\n-----BEGIN'),
  };
  for (const [name, change] of Object.entries(variants))
    test(name, () => {
      const changed = Buffer.from(change(`${server.key}\n${server.certificate}\n${authority.certificate}`));
      assert.deepEqual(readKeyStore(changed, {}), expected);
      assert.equal(readTrustStore(changed).length, 2);
    });

  test('the authority before the server', () => {
    const file = Buffer.from(`${authority.certificate}\n${server.certificate}\n${server.key}`);
    assert.deepEqual(readKeyStore(file, {}), expected);
  });

  test('encrypted keys, of today and of old', () => {
    const key = createPrivateKey(server.key);
    for (const type of ['pkcs8', 'sec1'] as const) {
      const pem = key.export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' });
      const file = Buffer.from(`${pem}${server.certificate}\n${authority.certificate}`.replaceAll('\n', '\r\n'));
      assert.deepEqual(readKeyStore(file, { keyPassword: 'secret' }), expected);
      assert.throws(() => readKeyStore(file, {}), /is encrypted: set ssl.key.password/);
      assert.throws(() => readKeyStore(file, { keyPassword: 'x' }), /the password of its private key is wrong/);
    }
  });

  test('what is missing or does not fit is named', () => {
    const refusal = (text: string): string => {
      try {
        readKeyStore(Buffer.from(text), {});
        return 'none';
      } catch (error) {
        assert.ok(error instanceof StoreError);
        return error.message;
      }
    };
    assert.match(refusal(server.key), /no certificate/);
    assert.match(refusal(server.certificate), /no private key/);
    assert.match(refusal(server.key + authority.certificate), /belongs to none of its certificates/);
    assert.match(refusal(server.key + server.certificate.replace(/MII/, 'AAA')), /certificates is damaged/);
    for (const text of ['', 'hello', '\x30\x82\x01']) assert.match(refusal(text), /not a PEM, PKCS#12 or JKS file/);
  });
});

test('PKCS#12 and JKS files: what is wrong is said at once', () => {
  const [jks, pkcs12] = [stored('keystore.jks'), stored('keystore.p12')];
  assert.ok(readKeyStore(jks, { password: 'secret1', keyPassword: 'secret2' }).key);
  assert.throws(
    () => readKeyStore(jks, { password: 'secret1' }),
    /private key is missing or wrong: set ssl.key.password/,
  );
  assert.throws(() => readKeyStore(jks, { password: 'x' }), /password is wrong/);
  assert.match(readKeyStore(pkcs12, { password: 'secret1' }).key, /PRIVATE KEY/);
  for (const options of [{}, { password: 'x' }])
    assert.throws(() => readKeyStore(pkcs12, options), /password is missing or wrong: set ssl.keystore.password/);
  assert.throws(() => readKeyStore(stored('truststore.p12'), { password: 'secret1' }), /no private key/);
  // As in Java, where only the checksum needs the password.
  assert.equal(readTrustStore(stored('truststore.jks')).length, 1);
  assert.throws(() => readTrustStore(stored('truststore.jks'), 'x'), /password is wrong/);
  assert.throws(() => readTrustStore(Buffer.from('hello')), /not a PEM, PKCS#12 or JKS file/);
});
