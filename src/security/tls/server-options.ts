import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import {
  ConfigError,
  canonicalName,
  type LiveConfig,
  listenerSettingName,
  readSecret,
  STORE_SETTINGS,
} from '../../config/index.ts';
import { protocolOf } from './port-protocol.ts';
import { algorithmsOf, keyStoreOf, type SslSettings, trustStoreOf } from './ssl-settings.ts';
import { readTrustStore } from './stores.ts';

/** Receives a warning about a setting that has no effect, or an unexpected one. */
export type Warn = (sentence: string) => void;

/** The settings of a listener for encryption, as node:tls takes them. Throws ConfigError. */
export function tlsOptions(config: LiveConfig, listener: string, warn: Warn = () => {}): TlsOptions {
  const clientAuth = clientAuthOf(config, listener);
  return {
    ...tlsContext(config, listener, warn),
    requestCert: clientAuth === 'required' || clientAuth === 'requested',
    rejectUnauthorized: clientAuth === 'required',
  };
}

function clientAuthOf(config: LiveConfig, listener: string): string | undefined {
  // As in Kafka, the setting without a listener prefix does not apply to SASL listeners (KIP-684).
  return protocolOf(config, listener) === 'SASL_SSL'
    ? config.ownListenerText(listener, 'ssl.client.auth')
    : config.listenerText(listener, 'ssl.client.auth');
}

/** The certificates and algorithms of a listener, for both ends of connections. Throws ConfigError. */
export function tlsContext(config: LiveConfig, listener: string, warn: Warn = () => {}) {
  const settings: SslSettings = {
    text(name) {
      if (isReplacedByFile(config, listener, name)) return undefined;
      const text = config.listenerText(listener, name);
      const file = config.listenerFile(listener, name);
      return file === undefined ? text : readSecret(file, name, readFileSync);
    },
    readFile: (path) => readFileSync(path),
    warn,
  };
  const own = keyStoreOf(settings);
  if (own === undefined) {
    throw new ConfigError(
      `The listener ${listener} is encrypted and has no certificate: set ssl.keystore.location, a PEM, PKCS#12 or JKS file with the private key and the certificate.`,
    );
  }
  return { ...own, ca: trustStoreOf(settings), ...algorithmsOf(settings) };
}

/**
 * Whether a store file overrides an inline key or certificate. The inline value wins, unless the file is set for this
 * listener only, or dynamically.
 */
function isReplacedByFile(config: LiveConfig, listener: string, name: string): boolean {
  const store = /^(ssl\.\w+store)\.(key|certificate\.chain|certificates)$/.exec(name)?.[1];
  if (store === undefined) return false;
  const location = `${store}.location`;
  const dynamic = [...config.dynamicListenerSettings().keys()].map(canonicalName);
  if (dynamic.includes(listenerSettingName(listener, name))) return false;
  if (dynamic.includes(listenerSettingName(listener, location))) return true;
  return config.ownListenerText(listener, name) === undefined && Boolean(config.ownListenerText(listener, location));
}

/**
 * TLS options with which the web process connects to this listener on any node. The listener's own certificates are
 * trusted too, since the trust store may cover only clients. Can be sent to another thread. Throws ConfigError.
 */
export function tlsClientOptions(config: LiveConfig, listener: string): ConnectionOptions {
  const { key, cert, ca } = tlsContext(config, listener);
  // Present a certificate only if required: an optional one that is not trusted would be rejected.
  const own = clientAuthOf(config, listener) === 'required' ? { key, cert } : {};
  const others = ca ?? process.getBuiltinModule('node:tls').getCACertificates();
  return { ...own, allowPartialTrustChain: true, ca: [...others, ...readTrustStore(Buffer.from(cert))] };
}

/** Changes when one of the listener's files is replaced, or a setting names another key or trust store. */
export function tlsFilesVersion(config: LiveConfig, listener: string): string {
  const parts = STORE_SETTINGS.map((name) => {
    const text = config.listenerText(listener, name);
    const file = name.endsWith('.location') ? text : config.listenerFile(listener, name);
    return [text, file ? fileVersion(file) : ''];
  });
  return hash('sha256', JSON.stringify(parts));
}

/** Uses more than the modification time, which Kubernetes and `cp -p` may not advance when they replace a file. */
function fileVersion(path: string): string {
  try {
    const { ino, size, mtimeMs, ctimeMs } = statSync(path);
    return [ino, size, mtimeMs, ctimeMs].join();
  } catch {
    return 'missing';
  }
}
