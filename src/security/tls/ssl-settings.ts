import type { ConnectionOptions, SecureContextOptions } from 'node:tls';
import { ConfigError, splitList } from '../../config/index.ts';
import { readCipherSuites } from './cipher-suites.ts';
import type { KeyStore } from './store-content.ts';
import { StoreError } from './store-error.ts';
import { readKeyStore, readTrustStore } from './stores.ts';

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;

/** Access to Kafka's ssl.* settings of a listener, a client or a login module. */
export interface SslSettings {
  /** Undefined if the setting is not given. */
  text(name: string): string | undefined;
  readFile(path: string): Buffer;
  /** Receives a warning about a part of a value that has no effect. */
  warn(sentence: string): void;
}

/** Undefined if no key is set. Throws ConfigError. */
export function keyStoreOf({ text, readFile, warn }: SslSettings): KeyStore | undefined {
  const [key, chain] = [text('ssl.keystore.key') || undefined, text('ssl.keystore.certificate.chain') || undefined];
  const file = key !== undefined && chain !== undefined ? undefined : text('ssl.keystore.location') || undefined;
  if (file === undefined && key === undefined && chain === undefined) return undefined;
  if ((key === undefined) !== (chain === undefined)) {
    const problem =
      'One of ssl.keystore.key and ssl.keystore.certificate.chain has no effect without the other: set both.';
    if (file === undefined) throw new ConfigError(problem);
    warn(problem);
  }
  const passwords = { password: text('ssl.keystore.password'), keyPassword: text('ssl.key.password') || undefined };
  return reading(file ?? 'ssl.keystore.key', () =>
    readKeyStore(file === undefined ? inline(`${key}\n${chain}`) : readFile(file), passwords, (problem) =>
      warn(`${file}: ${problem}.`),
    ),
  );
}

/** Returns undefined if no trust store is set; the public CAs are then trusted. Throws ConfigError. */
export function trustStoreOf({ text, readFile }: SslSettings): string[] | undefined {
  const certificates = text('ssl.truststore.certificates');
  if (certificates) return reading('ssl.truststore.certificates', () => readTrustStore(inline(certificates)));
  const file = text('ssl.truststore.location');
  return file ? reading(file, () => readTrustStore(readFile(file), text('ssl.truststore.password'))) : undefined;
}

/** The versions of TLS and the cipher suites. Throws ConfigError if none is left. */
export function algorithmsOf({
  text,
  warn,
}: SslSettings): Pick<SecureContextOptions, 'minVersion' | 'maxVersion' | 'ciphers'> {
  const asked = splitList(text('ssl.enabled.protocols') || VERSIONS.join());
  const outdated = asked.filter((each) => !VERSIONS.some((version) => version === each));
  if (outdated.length > 0)
    warn(`${outdated.join(', ')} in ssl.enabled.protocols has no effect: TLS 1.2 is the oldest.`);
  const names = splitList(text('ssl.cipher.suites') ?? '');
  const suites = names.length === 0 ? undefined : readCipherSuites(names);
  if (suites !== undefined && suites.unsupported.length > 0)
    warn(`${suites.unsupported.join(', ')} in ssl.cipher.suites has no effect: it is not supported.`);
  const hasSuites = {
    'TLSv1.2': suites === undefined || suites.ofTls12.length > 0,
    'TLSv1.3': suites === undefined || suites.ofTls13.length > 0 || (!suites.isForJava && suites.ofTls12.length > 0),
  };
  const versions = VERSIONS.filter((version) => asked.includes(version) && hasSuites[version]);
  if (versions.length === 0) {
    throw new ConfigError(
      `No connection is possible with ssl.enabled.protocols=${asked.join()} and ssl.cipher.suites=${names.join()}: allow TLSv1.2 or TLSv1.3, and a suite for it.`,
    );
  }
  const ciphers = suites === undefined ? {} : { ciphers: [...suites.ofTls13, ...suites.ofTls12].join(':') };
  return { minVersion: versions[0]!, maxVersion: versions.at(-1)!, ...ciphers };
}

/** TLS options for connecting to a server with these settings. Throws ConfigError. */
export function connectionOptionsOf(settings: SslSettings): ConnectionOptions {
  const ca = trustStoreOf(settings);
  // As in Kafka, an empty algorithm disables host name verification.
  const isNameChecked = settings.text('ssl.endpoint.identification.algorithm') !== '';
  return {
    ...keyStoreOf(settings),
    ...(ca === undefined ? {} : { ca, allowPartialTrustChain: true }),
    ...algorithmsOf(settings),
    ...(isNameChecked ? {} : { checkServerIdentity: () => undefined }),
  };
}

/**
 * Environment variables often contain
 *  as two characters.
 */
function inline(pem: string): Buffer {
  return Buffer.from(pem.replaceAll('\\n', '\n'));
}

function reading<Result>(place: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    const isExpected = error instanceof StoreError || error instanceof RangeError || 'code' in (error as object);
    if (!isExpected) throw error;
    throw new ConfigError(`Cannot use ${place}: ${(error as Error).message}.`, { cause: error });
  }
}
