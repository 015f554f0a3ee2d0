import { createDecipheriv, createHmac, hash as hashOf, pbkdf2Sync } from 'node:crypto';
import { type DerElement, DerTag, derAt, objectId, readDer } from './der.ts';
import { StoreError, WrongPassword } from './store-error.ts';

interface Cipher {
  readonly name: string;
  readonly keyBytes: number;
}

const PBES2 = '1.2.840.113549.1.5.13';
const PBES2_CIPHERS: Readonly<Record<string, Cipher>> = {
  '2.16.840.1.101.3.4.1.2': { name: 'aes-128-cbc', keyBytes: 16 },
  '2.16.840.1.101.3.4.1.22': { name: 'aes-192-cbc', keyBytes: 24 },
  '2.16.840.1.101.3.4.1.42': { name: 'aes-256-cbc', keyBytes: 32 },
  '1.2.840.113549.3.7': { name: 'des-ede3-cbc', keyBytes: 24 },
};
/** RFC 7292, appendix C: the defaults of cert-manager, OpenSSL 1.1 and Java before 8u301. */
const OLDER_CIPHERS: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.1.12.1.3': { name: 'des-ede3-cbc', keyBytes: 24 },
  '1.2.840.113549.1.12.1.4': { name: 'des-ede-cbc', keyBytes: 16 },
  '1.2.840.113549.1.12.1.5': { name: 'rc2', keyBytes: 16 },
  '1.2.840.113549.1.12.1.6': { name: 'rc2', keyBytes: 5 },
};
/** Hash names by the OIDs of the hashes and of their HMACs. */
const HASHES: Readonly<Record<string, string>> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.4': 'sha224',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
};
/** Java's limit; its own default is 10,000. */
const ITERATIONS_MAX = 5_000_000;
const Purpose = { Key: 1, Vector: 2, Checksum: 3 } as const;
const WRONG_PASSWORD = 'the password is missing or wrong';

/** Decrypts a part of a PKCS#12 file. `algorithm` has the identifier and the parameters. Throws StoreError. */
export function decrypt(algorithm: DerElement, encrypted: Buffer, password: string): Buffer {
  const id = objectId(derAt(algorithm.content, 0).content);
  const parameters = derAt(algorithm.content, 1).content;
  const { name, key, vector } = id === PBES2 ? pbes2Key(parameters, password) : olderKey(id, parameters, password);
  try {
    const decipher = name === 'rc2' ? undefined : createDecipheriv(name, key, vector);
    const plain =
      decipher === undefined
        ? decryptRc2(key, vector, encrypted)
        : Buffer.concat([decipher.update(encrypted), decipher.final()]);
    // Also check the DER length: the padding alone is valid for one wrong password in 256.
    if (derAt(plain, 0).encoded.length === plain.length) return plain;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') throw error;
  }
  throw new WrongPassword(WRONG_PASSWORD);
}

/**
 * Throws StoreError unless the MAC of `content` matches the password. Skips unknown algorithms, for which decryption
 * detects a wrong password.
 */
export function verifyChecksum(mac: DerElement, content: Buffer, password: string): void {
  const hash = HASHES[objectId(derAt(mac.content, 0, 0, 0).content)];
  if (hash === undefined) return;
  const [, salt, count] = readDer(mac.content);
  const expected = derAt(mac.content, 0, 1).content;
  const iterations = count === undefined ? 1 : iterationsOf(count);
  const key = derive(hash, password, salt!.content, iterations, Purpose.Checksum, expected.length);
  if (!createHmac(hash, key).update(content).digest().equals(expected)) throw new WrongPassword(WRONG_PASSWORD);
}

function pbes2Key(parameters: Buffer, password: string) {
  const derivation = derAt(parameters, 0, 1).content;
  const hmac = readDer(derivation).find(({ tag }) => tag === DerTag.Sequence);
  const hash = hmac === undefined ? 'sha1' : known(HASHES, objectId(derAt(hmac.content, 0).content));
  const { name, keyBytes } = known(PBES2_CIPHERS, objectId(derAt(parameters, 1, 0).content));
  const key = pbkdf2Sync(password, derAt(derivation, 0).content, iterationsOf(derAt(derivation, 1)), keyBytes, hash);
  return { name, key, vector: derAt(parameters, 1, 1).content };
}

function olderKey(id: string, parameters: Buffer, password: string) {
  const { name, keyBytes } = known(OLDER_CIPHERS, id);
  const derived = (purpose: number, bytes: number): Buffer =>
    derive('sha1', password, derAt(parameters, 0).content, iterationsOf(derAt(parameters, 1)), purpose, bytes);
  return { name, key: derived(Purpose.Key, keyBytes), vector: derived(Purpose.Vector, 8) };
}

function known<Value>(table: Readonly<Record<string, Value>>, id: string): Value {
  const value = table[id];
  if (value !== undefined) return value;
  throw new StoreError(`its encryption (${id}) is not supported: write it again with keytool -importkeystore`);
}

function iterationsOf({ content }: DerElement): number {
  const iterations = content.readUIntBE(0, content.length);
  if (iterations > ITERATIONS_MAX) throw new StoreError(`its password takes more than ${ITERATIONS_MAX} iterations`);
  return iterations;
}

/** The key derivation of RFC 7292, appendix B.2, which node:crypto does not offer. */
function derive(hash: string, password: string, salt: Buffer, rounds: number, purpose: number, bytes: number): Buffer {
  const block = hash === 'sha384' || hash === 'sha512' ? 128 : 64;
  const filled = (part: Buffer): Buffer => Buffer.alloc(Math.ceil(part.length / block) * block, part);
  const input = Buffer.concat([filled(salt), filled(Buffer.from(`${password}\0`, 'utf16le').swap16())]);
  let output = Buffer.alloc(0);
  while (output.length < bytes) {
    let digest: Buffer = Buffer.concat([Buffer.alloc(block, purpose), input]);
    for (let round = 0; round < rounds; round++) digest = hashOf(hash, digest, 'buffer');
    output = Buffer.concat([output, digest]);
    // Each block of the input is a number, to which the repeated digest and 1 are added.
    let carry = 0;
    for (let at = input.length - 1; at >= 0; at--) {
      const sum = input[at]! + digest[(at % block) % digest.length]! + (at % block === block - 1 ? 1 : carry);
      input[at] = sum & 0xff;
      carry = sum >> 8;
    }
  }
  return output.subarray(0, bytes);
}

/** OpenSSL has RC2 only in its legacy provider, which a running process cannot load. */
function decryptRc2(key: Buffer, vector: Buffer, encrypted: Buffer): Buffer {
  const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  const { rc2, util } = require('node-forge');
  const decipher = rc2.createDecryptionCipher(key.toString('latin1'), key.length * 8);
  decipher.start(vector.toString('latin1'));
  decipher.update(util.createBuffer(encrypted.toString('latin1')));
  decipher.finish();
  return Buffer.from(decipher.output.getBytes(), 'latin1');
}
