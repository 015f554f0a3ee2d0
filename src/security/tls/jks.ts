import { createHash } from 'node:crypto';
import { derAt } from './der.ts';
import type { StoreContent } from './store-content.ts';
import { WrongPassword } from './store-error.ts';

const MAGIC = 0xfeedfeed;
/** Added to the password in the checksum of every store. */
const CHECKSUM_TEXT = 'Mighty Aphrodite';
const HASH_BYTES = 20;
const KEY_ENTRY = 1;

export function isJks(bytes: Buffer): boolean {
  return bytes.length >= 4 && bytes.readUInt32BE(0) === MAGIC;
}

/**
 * Reads Java's own format of key stores. As in Java, certificates can be read without the password. Throws StoreError.
 */
export function readJks(bytes: Buffer, password: string): StoreContent {
  const secret = Buffer.from(password, 'utf16le').swap16();
  const content = bytes.subarray(0, -HASH_BYTES);
  const checksum = createHash('sha1').update(secret).update(CHECKSUM_TEXT).update(content).digest();
  if (password !== '' && !checksum.equals(bytes.subarray(-HASH_BYTES)))
    throw new WrongPassword('the password is wrong, or the file is damaged');
  let position = 8;
  const take = (length: number): Buffer => {
    position += length;
    return content.subarray(position - length, position);
  };
  const number = (): number => take(4).readUInt32BE(0);
  const text = (): string => take(take(2).readUInt16BE(0)).toString();
  const version = content.readUInt32BE(4);
  const certificate = (): Buffer => {
    if (version === 2) text();
    return Buffer.from(take(number()));
  };
  const keys: StoreContent['keys'][number][] = [];
  const trusted: Buffer[] = [];
  for (let left = number(); left > 0; left--) {
    const kind = number();
    text();
    take(8);
    if (kind === KEY_ENTRY) {
      const entry = take(number());
      const chain = Array.from({ length: number() }, certificate);
      keys.push({ decrypt: (keyPassword) => decryptedKey(entry, keyPassword), chain });
    } else trusted.push(certificate());
  }
  return { keys, trusted };
}

/** Decrypts a key. It is XORed with a hash chain seeded by the password and a salt, and followed by a checksum. */
function decryptedKey(entry: Buffer, password: string): Buffer {
  const secret = Buffer.from(password, 'utf16le').swap16();
  const hash = (...parts: readonly Buffer[]): Buffer => {
    const sha1 = createHash('sha1');
    for (const part of parts) sha1.update(part);
    return sha1.digest();
  };
  const wrapped = derAt(entry, 0, 1).content;
  const encrypted = wrapped.subarray(HASH_BYTES, -HASH_BYTES);
  const key = Buffer.alloc(encrypted.length);
  let stream: Buffer = wrapped.subarray(0, HASH_BYTES);
  for (let at = 0; at < encrypted.length; at += HASH_BYTES) {
    stream = hash(secret, stream);
    for (let i = at; i < Math.min(at + HASH_BYTES, encrypted.length); i++) key[i] = encrypted[i]! ^ stream[i - at]!;
  }
  if (!hash(secret, key).equals(wrapped.subarray(-HASH_BYTES))) {
    throw new WrongPassword('the password of its private key is missing or wrong: set ssl.key.password');
  }
  return key;
}
