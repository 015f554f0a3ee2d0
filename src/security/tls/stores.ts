import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { distinguishedName } from './distinguished-name.ts';
import { isJks, readJks } from './jks.ts';
import { certificatesOf, readPem, readPemKeyStore } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';
import { type KeyStore, keyWithChain, readCertificate, type StoreContent } from './store-content.ts';
import { StoreError, WrongPassword } from './store-error.ts';

const OTHER_FORMAT = 'it is not a PEM, PKCS#12 or JKS file, or it is damaged';
/** Suffix of a TRUSTED CERTIFICATE (X509_CERT_AUX) that makes OpenSSL trust it for servers and clients. */
const TRUST_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/** The private key and certificates of a server or client. Detects the format. Throws StoreError. */
export function readKeyStore(
  bytes: Buffer,
  { password = '', keyPassword }: { readonly password?: string | undefined; readonly keyPassword?: string | undefined },
  warn: (problem: string) => void = () => {},
): KeyStore {
  const pem = readPem(bytes);
  if (pem.length > 0) return withPasswords([keyPassword ?? password], (each) => readPemKeyStore(pem, each));
  const { keys } = readBinary(bytes, password, 'ssl.keystore.password');
  // Prefer a key that is not a CA's, which may be in the same file.
  const entry = keys.find(({ chain: [own] }) => own !== undefined && !readCertificate(own).ca) ?? keys[0];
  if (entry === undefined) throw new StoreError('it has no private key');
  const key = withPasswords([keyPassword ?? password, password], entry.decrypt);
  const store = keyWithChain(createPrivateKey({ key, format: 'der', type: 'pkcs8' }), entry.chain.map(readCertificate));
  if (keys.length > 1)
    warn(
      `of its ${keys.length} private keys only that of ${distinguishedName(readCertificate(store.cert))} is used; remove the others`,
    );
  return store;
}

/** The certificates that are trusted, as node:tls takes them. Throws StoreError. */
export function readTrustStore(bytes: Buffer, password = ''): string[] {
  const pem = readPem(bytes);
  const found =
    pem.length > 0 ? certificatesOf(pem) : trustedOf(readBinary(bytes, password, 'ssl.truststore.password'));
  if (found.length === 0) throw new StoreError('it has no certificates');
  return [...new Set(found.map((each) => trustAnchor(readCertificate(each))))];
}

/** As in Java, the certificate of a key is trusted too, but not its issuers. */
function trustedOf({ keys, trusted }: StoreContent): readonly Buffer[] {
  return [...trusted, ...keys.flatMap(({ chain }) => chain.slice(0, 1))];
}

/** Marks a certificate as trusted. Java trusts every CA in a trust store; OpenSSL only self-signed or marked ones. */
function trustAnchor(certificate: X509Certificate): string {
  if (certificate.subject === certificate.issuer) return certificate.toString();
  const lines = Buffer.concat([certificate.raw, TRUST_FOR_TLS])
    .toString('base64')
    .match(/.{1,64}/g)!;
  return ['-----BEGIN TRUSTED CERTIFICATE-----', ...lines, '-----END TRUSTED CERTIFICATE-----', ''].join('\n');
}

function readBinary(bytes: Buffer, password: string, setting: string): StoreContent {
  try {
    return withPasswords([password], (each) => (isJks(bytes) ? readJks(bytes, each) : readPkcs12(bytes, each)));
  } catch (error) {
    if (error instanceof WrongPassword) throw new StoreError(`${error.message}: set ${setting}`);
    throw error instanceof RangeError ? new StoreError(OTHER_FORMAT) : error;
  }
}

/** Tries each password with a trailing line break too: settings drop it, but the store's writer may have kept it. */
function withPasswords<Result>(passwords: readonly string[], open: (password: string) => Result): Result {
  let failure: unknown;
  for (const password of new Set(passwords.flatMap((each) => [each, `${each}\n`]))) {
    try {
      return open(password);
    } catch (error) {
      if (!(error instanceof WrongPassword)) throw error;
      failure ??= error;
    }
  }
  throw failure;
}
