import { type DerElement, derAt, objectId, octets, readDer } from './der.ts';
import { decrypt, verifyChecksum } from './pkcs12-ciphers.ts';
import type { StoreContent } from './store-content.ts';

const DATA = '1.2.840.113549.1.7.1';
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const ENCRYPTED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
/** A key and its certificate have the same value in this attribute. */
const KEY_ID = '1.2.840.113549.1.9.21';
/** Java marks trusted certificates with this attribute. */
const TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';

interface Bag {
  readonly type: string;
  readonly value: DerElement;
  readonly attributes: ReadonlyMap<string, string>;
}

/**
 * Reads a PKCS#12 store (RFC 7292). Node's own reader refuses older ciphers and stores without a key, and trusts the
 * CAs that it finds beside a key. Throws StoreError, or RangeError if the bytes are no such store.
 */
export function readPkcs12(bytes: Buffer, password: string): StoreContent {
  // PFX: version, a ContentInfo with an octet string that holds a sequence of ContentInfos, MAC.
  const safes = octets(derAt(bytes, 0, 1, 1, 0));
  const mac = readDer(derAt(bytes, 0).content)[2];
  // As in Java, what is not encrypted can be read without the password.
  if (mac !== undefined && password !== '') verifyChecksum(mac, safes, password);
  const bags = readDer(derAt(safes, 0).content).flatMap((info) => bagsOf(info.content, password));
  const certificates = bags.filter(({ type }) => type === CERTIFICATE_BAG);
  const marked = certificates.filter(({ attributes }) => attributes.has(TRUSTED_USAGE));
  const keys = bags.filter(({ type }) => type === KEY_BAG || type === ENCRYPTED_KEY_BAG);
  return {
    keys: keys.map(({ type, value, attributes }) => {
      const isOwn = (bag: Bag): number => Number(bag.attributes.get(KEY_ID) === attributes.get(KEY_ID));
      return {
        decrypt: (keyPassword) =>
          type === KEY_BAG
            ? value.encoded
            : decrypt(derAt(value.content, 0), octets(derAt(value.content, 1)), keyPassword),
        chain: certificates.toSorted((a, b) => isOwn(b) - isOwn(a)).map(certificateOf),
      };
    }),
    // OpenSSL marks no certificates as trusted. Without marks, trust all certificates of the file.
    trusted: (marked.length > 0 ? marked : certificates).map(certificateOf),
  };
}

function bagsOf(info: Buffer, password: string): Bag[] {
  const kind = objectId(derAt(info, 0).content);
  if (kind === DATA) return readBags(octets(derAt(info, 1, 0)));
  if (kind !== ENCRYPTED_DATA) return [];
  // Type of the content, algorithm, encrypted bytes.
  const encrypted = derAt(info, 1, 0, 1).content;
  return readBags(decrypt(derAt(encrypted, 1), octets(derAt(encrypted, 2)), password));
}

function readBags(safe: Buffer): Bag[] {
  return readDer(derAt(safe, 0).content).map(({ content }) => {
    const attributes = readDer(readDer(content)[2]?.content ?? Buffer.alloc(0)).map(
      (each) => [objectId(derAt(each.content, 0).content), derAt(each.content, 1).content.toString('hex')] as const,
    );
    return { type: objectId(derAt(content, 0).content), value: derAt(content, 1, 0), attributes: new Map(attributes) };
  });
}

function certificateOf({ value }: Bag): Buffer {
  return octets(derAt(value.content, 1, 0));
}
