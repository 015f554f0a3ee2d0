import { type Certificates, pemStore, showing } from './certificates.ts';
import { type KeyMaker, STORE_PASSWORD } from './key-maker.ts';
import { type Attempt, crossed, type Settings, type Setup } from './setup.ts';

const REQUIRED = { 'ssl.client.auth': 'required' };

function store(kind: 'keystore' | 'truststore', type: string, path: string, password = STORE_PASSWORD): Settings {
  return { [`ssl.${kind}.type`]: type, [`ssl.${kind}.location`]: path, [`ssl.${kind}.password`]: password };
}

/** Formats of key and trust stores, and what they trust. */
export function storeSetups(keys: KeyMaker, certificates: Certificates): Setup[] {
  const { chain, root, issuing, pinned, selfSigned, company, keyStore } = certificates;
  // A client that checks the server shows that the whole chain is sent.
  const checking = {
    tls: { ...certificates.clients['of the issuing authority'].tls, rejectUnauthorized: true, ca: company.cert },
  };
  const clients = { ...certificates.clients, 'checking the server': checking };
  const setup = (name: string, ...settings: readonly Settings[]): Setup => ({
    name,
    protocol: 'SSL',
    settings: Object.assign({}, ...settings),
    clients,
  });
  const pem = (...trusted: readonly { readonly cert: string }[]) =>
    pemStore('truststore', keys.file(trusted.map(({ cert }) => cert).join('')));
  const trusted = { root: pem(root), 'issuing authority': pem(issuing) };
  const trustStores = {
    'root and issuing authority': pem(root, issuing),
    'single certificates': pem(pinned, selfSigned),
    'PEM in the setting': { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': issuing.cert },
    JKS: store('truststore', 'JKS', keys.trusting(keys.file(), 'JKS', issuing)),
    'JKS without its password': { 'ssl.truststore.location': keys.trusting(keys.file(), 'JKS', root) },
    'PKCS#12 of keytool': store('truststore', 'PKCS12', keys.trusting(keys.file(), 'PKCS12', issuing)),
    'PKCS#12 of Java 8': store(
      'truststore',
      'PKCS12',
      keys.trusting(keys.file(), 'PKCS12', root, '-J-Dkeystore.pkcs12.legacy'),
    ),
  };
  const modes = { required: REQUIRED, requested: { 'ssl.client.auth': 'requested' } };
  const both = (type: string, path: string): Settings => ({
    ...store('keystore', type, path),
    ...store('truststore', type, path),
  });
  const pkcs12 = keys.pkcs12(chain);
  return [
    ...crossed(keyStores(keys, certificates), trusted).map(([name, own, trust]) =>
      setup(`key store: ${name}`, REQUIRED, own, trust),
    ),
    ...crossed(trustStores, modes).map(([name, trust, mode]) => setup(`trust store: ${name}`, keyStore, trust, mode)),
    ...['JKS', 'PKCS12'].map((type) =>
      setup(
        `one ${type} file as both stores`,
        REQUIRED,
        both(type, keys.trusting(keys.converted(pkcs12, type), type, issuing)),
      ),
    ),
    setup(
      'one JKS file as both stores, with nothing but the key',
      REQUIRED,
      both('JKS', keys.converted(pkcs12, 'JKS')),
    ),
    setup('one PKCS#12 file of OpenSSL as both stores', REQUIRED, both('PKCS12', pkcs12)),
    setup('no trust store', REQUIRED, store('keystore', 'PKCS12', pkcs12)),
    setup('no client certificates', keyStore, trusted.root),
  ];
}

function keyStores(keys: KeyMaker, { chain }: Certificates): Record<string, Settings> {
  const [node] = chain;
  const pem = chain.map(({ cert }) => cert).join('');
  const pkcs12 = (...options: readonly string[]): Settings =>
    store('keystore', 'PKCS12', keys.pkcs12(chain, ...options));
  const ciphers = (name: string): Settings => pkcs12('-legacy', '-keypbe', name, '-certpbe', name);
  const source = keys.pkcs12(chain);
  return {
    PEM: pemStore('keystore', keys.file(node.key + pem)),
    'PEM with CRLF and the key last': pemStore('keystore', keys.file((pem + node.key).replaceAll('\n', '\r\n'))),
    'PEM with an encrypted key': {
      ...pemStore('keystore', keys.file(keys.encryptedKey(node, 'of-the-key') + pem)),
      'ssl.key.password': 'of-the-key',
    },
    'PEM in the settings': {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': node.key,
      'ssl.keystore.certificate.chain': pem,
    },
    'PKCS#12 of OpenSSL 3': pkcs12(),
    'PKCS#12 with RC2 and 3DES': pkcs12('-legacy'),
    'PKCS#12 with 3DES': ciphers('PBE-SHA1-3DES'),
    'PKCS#12 with 128 bits of RC2': ciphers('PBE-SHA1-RC2-128'),
    'PKCS#12 with AES-128 and SHA-512': pkcs12(
      '-keypbe',
      'AES-128-CBC',
      '-certpbe',
      'AES-128-CBC',
      '-macalg',
      'sha512',
    ),
    'PKCS#12 with plain certificates and no checksum': pkcs12('-certpbe', 'NONE', '-nomac'),
    'PKCS#12 of keytool': store('keystore', 'PKCS12', keys.converted(source, 'PKCS12')),
    'PKCS#12 that is called JKS': store('keystore', 'JKS', source),
    'PKCS#12 whose password is set with a line break': store('keystore', 'PKCS12', source, `${STORE_PASSWORD}\n`),
    JKS: store('keystore', 'JKS', keys.converted(source, 'JKS')),
    'JKS with a password for the key': {
      ...store('keystore', 'JKS', keys.converted(source, 'JKS', '-destkeypass', 'of-the-key')),
      'ssl.key.password': 'of-the-key',
    },
  };
}

/** Versions of TLS and cipher suites in Java's names. */
export function algorithmSetups({ keyStore }: Certificates): Setup[] {
  const offering = (version: 'TLSv1.2' | 'TLSv1.3', ciphers: string): Attempt => ({
    tls: { ...showing().tls, minVersion: version, maxVersion: version, ciphers },
  });
  const older = [
    'ECDHE-RSA-AES256-GCM-SHA384',
    'ECDHE-RSA-AES128-GCM-SHA256',
    'ECDHE-RSA-CHACHA20-POLY1305',
    'ECDHE-RSA-AES128-SHA256',
  ];
  const clients = Object.fromEntries([
    ...older.map((each) => [each, offering('TLSv1.2', each)]),
    ...['TLS_AES_256_GCM_SHA384', 'TLS_AES_128_GCM_SHA256'].map((each) => [each, offering('TLSv1.3', each)]),
  ]);
  const suites = {
    'any suite': '',
    'one of TLS 1.2': 'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
    'ChaCha20 and CBC': 'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256',
    'one of each version': 'TLS_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  };
  const versions = { 'both versions': 'TLSv1.3,TLSv1.2', 'TLS 1.2 and older': 'TLSv1.2,TLSv1.1,TLSv1' };
  const rows = [
    ...crossed(suites, versions),
    ['one of TLS 1.3, both versions', 'TLS_AES_256_GCM_SHA384', 'TLSv1.2,TLSv1.3'],
    ['any suite, TLS 1.3', '', 'TLSv1.3'],
  ] as const;
  return rows.map(([name, suite, version]) => ({
    name: `algorithms: ${name}`,
    protocol: 'SSL',
    settings: {
      ...keyStore,
      'ssl.enabled.protocols': version,
      ...(suite === '' ? {} : { 'ssl.cipher.suites': suite }),
    },
    clients,
  }));
}
