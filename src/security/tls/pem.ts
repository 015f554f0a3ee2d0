import { createPrivateKey, type KeyObject } from 'node:crypto';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { type KeyStore, keyWithChain, readCertificate } from './store-content.ts';
import { StoreError, WrongPassword } from './store-error.ts';

export interface PemPart {
  readonly label: string;
  readonly text: string;
}

/**
 * Extracts and normalizes the blocks of a PEM file for OpenSSL, tolerating changed line ends, indentation and
 * surrounding text. Empty for files of other formats.
 */
export function readPem(bytes: Buffer): PemPart[] {
  // Not `strictText`: the file may be a binary store, and only the ASCII blocks in it are used.
  const text = new TextDecoder(getBOMEncoding(bytes) ?? 'latin1').decode(bytes);
  const parts = text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \1-----/gs);
  return Array.from(parts, ([, label, body]) => {
    // Only older encrypted keys have headers, whose lines matter.
    const content = body!.includes(':')
      ? body!.replaceAll(/[ \t]*(?:\r\n?|\n)[ \t]*/g, '\n').trim()
      : (body!.replaceAll(/\s+/g, '').match(/.{1,64}/g) ?? []).join('\n');
    return { label: label!, text: `-----BEGIN ${label}-----\n${content}\n-----END ${label}-----\n` };
  });
}

export function certificatesOf(parts: readonly PemPart[]): string[] {
  return parts.filter(({ label }) => label === 'CERTIFICATE').map(({ text }) => text);
}

/** The private key and the certificates of a server, its own first, as TLS sends them. Throws StoreError. */
export function readPemKeyStore(parts: readonly PemPart[], passphrase: string): KeyStore {
  const found = parts.find(({ label }) => label.endsWith('PRIVATE KEY'));
  if (found === undefined) throw new StoreError('it has no private key');
  return keyWithChain(readKey(found.text, passphrase), certificatesOf(parts).map(readCertificate));
}

function readKey(pem: string, passphrase: string): KeyObject {
  try {
    return createPrivateKey(passphrase === '' ? pem : { key: pem, passphrase });
  } catch {
    const isEncrypted = /ENCRYPTED/.test(pem);
    if (!isEncrypted) throw new StoreError('its private key is damaged');
    const what = passphrase === '' ? 'its private key is encrypted' : 'the password of its private key is wrong';
    throw new WrongPassword(`${what}: set ssl.key.password`);
  }
}
