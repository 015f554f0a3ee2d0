import { type KeyObject, X509Certificate } from 'node:crypto';
import { StoreError } from './store-error.ts';

/** The content of a JKS or PKCS#12 file. Certificates are in DER. */
export interface StoreContent {
  readonly keys: readonly {
    /** Returns the key in PKCS#8. Throws StoreError. */
    decrypt(password: string): Buffer;
    /** The key's certificate first, then the candidates for its issuers. */
    readonly chain: readonly Buffer[];
  }[];
  /** Trusted certificates, as opposed to those in a key's chain. */
  readonly trusted: readonly Buffer[];
}

/** A private key with its certificate and those of its issuers, in PEM. */
export interface KeyStore {
  readonly key: string;
  readonly cert: string;
}

/** Picks the certificate of the key and its issuers, in the order in which TLS sends them. Throws StoreError. */
export function keyWithChain(key: KeyObject, certificates: readonly X509Certificate[]): KeyStore {
  if (certificates.length === 0) throw new StoreError('it has no certificate');
  const chain: X509Certificate[] = [];
  let next = certificates.find((each) => each.checkPrivateKey(key));
  if (next === undefined) throw new StoreError('its private key belongs to none of its certificates');
  while (next !== undefined) {
    const last: X509Certificate = next;
    chain.push(last);
    next = certificates.find((each) => !chain.some(({ raw }) => raw.equals(each.raw)) && last.checkIssued(each));
  }
  return { key: key.export({ format: 'pem', type: 'pkcs8' }).toString(), cert: chain.join('') };
}

/** Parses a certificate in PEM or DER. Throws StoreError. */
export function readCertificate(encoded: string | Buffer): X509Certificate {
  try {
    return new X509Certificate(encoded);
  } catch {
    throw new StoreError('one of its certificates is damaged');
  }
}
