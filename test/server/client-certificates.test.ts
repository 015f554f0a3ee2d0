import 'reflect-metadata';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import * as x509 from '@peculiar/x509';
import { BrokerConnection } from '../../src/client/index.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { ownCertificateRefusal } from '../../src/security/index.ts';
import { createAuthority, issueCertificate, type KeyedCertificate } from '../../src/security/setup/certificates.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const { keyAgreement, keyCertSign, digitalSignature } = x509.KeyUsageFlags;
const usage = (flags: number) => new x509.KeyUsagesExtension(flags);

/** Signs itself without an issuer. */
async function issue(name: string, extensions: x509.Extension[], issuer?: KeyedCertificate): Promise<KeyedCertificate> {
  const { publicKey, privateKey } = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const key = x509.PemConverter.encode(await crypto.subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY');
  const signer = x509.PemConverter.decodeFirst(issuer?.key ?? key);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: issuer === undefined ? `CN=${name}` : new x509.X509Certificate(issuer.certificate).subjectName,
    publicKey,
    signingKey: await crypto.subtle.importKey('pkcs8', signer, ALGORITHM, false, ['sign']),
    signingAlgorithm: ALGORITHM,
    extensions,
  });
  return { key, certificate: certificate.toString('pem') };
}

const authority = await createAuthority('servers');
const clients = await createAuthority('clients');
const server = await issueCertificate(authority, 'server', ['127.0.0.1']);
const stores = ({ key, certificate }: KeyedCertificate, ...trusted: readonly KeyedCertificate[]) => ({
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': certificate,
  'ssl.truststore.certificates': trusted.map((each) => each.certificate).join('\n'),
});

test('a listener refuses keys that may not sign, and issuers that are no authorities, as Kafka does', async () => {
  const nonAuthority = await issue('no authority', [usage(keyCertSign)]);
  const pinned = await issue('pinned', [usage(keyAgreement)], clients);
  const port = await freePort();
  await using _ = await Chronik.start({
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:${port}`,
      'ssl.client.auth': 'required',
      ...stores(server, clients, nonAuthority, pinned),
    },
  });
  const getsIn = async ({ key, certificate: cert }: KeyedCertificate): Promise<boolean> => {
    const security = { tls: { key, cert, ca: authority.certificate } };
    const connection = await BrokerConnection.open({ host: '127.0.0.1', port }, { clientId: 'test', security }).catch(
      () => undefined,
    );
    connection?.close();
    return connection !== undefined;
  };
  assert.equal(await getsIn(await issue('a', [], clients)), true);
  assert.equal(await getsIn(await issue('a', [usage(digitalSignature | keyAgreement)], clients)), true);
  assert.equal(await getsIn(pinned), true);
  assert.equal(await getsIn(await issue('a', [usage(keyAgreement)], clients)), false);
  assert.equal(await getsIn(await issue('a', [], nonAuthority)), false);
});

test('a certificate cannot log in while a Deny has the name that only the mapping of release 0.2 gave it', async () => {
  const port = await freePort();
  await using _ = await Chronik.start({
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:${port}`,
      'ssl.client.auth': 'required',
      // Java also replaces the empty match at the end.
      'ssl.principal.mapping.rules': 'RULE:(.*)/$1@x/',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:CN=root@x@x',
      ...stores(server, clients),
    },
  });
  const connect = async (name: string): Promise<BrokerConnection> => {
    const { key, certificate: cert } = await issue(name, [], clients);
    const security = { tls: { key, cert, ca: authority.certificate } };
    return BrokerConnection.open({ host: '127.0.0.1', port }, { clientId: 'test', security });
  };
  const deny = async (principal: string, resourceName: string): Promise<void> => {
    const root = await connect('root');
    const acl = { resourceType: 2, resourceName, resourcePatternType: 3, principal, host: '*', operation: 3 };
    const { results } = await root.ask(createAclsApi, { creations: [{ ...acl, permissionType: 2 }] });
    root.close();
    assert.equal(results[0]!.errorCode, 0);
  };
  await deny('User:CN=bob@x', 'a');
  await deny('User:CN=bob@x', 'b');
  (await connect('ada')).close();
  await assert.rejects(connect('bob'));
  await deny('User:CN=bob@x@x', 'a');
  await assert.rejects(connect('bob'));
  await deny('User:CN=bob@x@x', 'b');
  (await connect('bob')).close();
});

/** Status and body of a request with a login that has to reach the leader of a partition. */
async function consoleAnswer(settings: Readonly<Record<string, string>>, browser?: KeyedCertificate): Promise<string> {
  await using chronik = await Chronik.start({
    topics: ['orders'],
    consolePort: 0,
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="root";',
      ...settings,
    },
  });
  const url = `${chronik.consoleUrl}/_api/topics/orders/records`;
  const [response] = await once(
    request(url, {
      auth: 'admin:root',
      rejectUnauthorized: false,
      key: browser?.key,
      cert: browser?.certificate,
    }).end(),
    'response',
  );
  return `${response.statusCode} ${await text(response)}`;
}

test('the console works, or says what to do, if its listener asks for certificates of another authority', async () => {
  const browser = await issueCertificate(clients, 'browser', []);
  const answer = (clientAuth: string, ...trusted: readonly KeyedCertificate[]) =>
    consoleAnswer({ 'listener.name.sasl_ssl.ssl.client.auth': clientAuth, ...stores(server, ...trusted) }, browser);
  assert.match(await answer('required', clients), /^503 .*refuses its own.*add that certificate/);
  assert.match(await answer('required', clients, server), /^200/);
  assert.match(await answer('requested', clients), /^200/);
});

test('the console needs a client certificate only if its listener does', async () => {
  const answer = (clientAuth: string) =>
    consoleAnswer({ 'listener.name.sasl_ssl.ssl.client.auth': clientAuth, ...stores(server, clients, server) });
  await assert.rejects(answer('required'), /certificate required/);
  assert.match(await answer('requested'), /^200/);
});

test('the own certificate of a listener is refused if it is for servers only', async () => {
  const purpose = new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]);
  const refusal = ({ certificate }: KeyedCertificate) =>
    ownCertificateRefusal('A', { cert: certificate, ca: [authority.certificate], rejectUnauthorized: true });
  assert.equal(refusal(server), undefined);
  assert.match(refusal(await issue('server', [purpose], authority))!, /with clientAuth in its extendedKeyUsage;/);
});

test('the console reaches its node without the advertised port, and still checks the advertised host', async () => {
  const advertised = { 'advertised.listeners': `SASL_SSL://localhost:${await freePort()}` };
  const named = await issueCertificate(authority, 'server', ['localhost']);
  assert.match(await consoleAnswer({ ...advertised, ...stores(named, authority) }), /^200/);
  assert.match(
    await consoleAnswer({ ...advertised, ...stores(server, authority) }),
    /^503 .*host in advertised.listeners/,
  );
});
