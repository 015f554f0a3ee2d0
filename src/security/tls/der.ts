/** One element of DER, the encoding of certificates and key stores: its tag and content. */
export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  /** The whole element, including tag and length. */
  readonly encoded: Buffer;
}

export const DerTag = { Integer: 0x02, OctetString: 0x04, ObjectId: 0x06, Sequence: 0x30, Context0: 0xa0 } as const;
const CONSTRUCTED = 0x20;
const INDEFINITE_LENGTH = 0x80;

/**
 * Reads the consecutive elements in `bytes`. Also accepts BER's indefinite lengths, which Bouncy Castle writes. Throws
 * RangeError if the input is truncated.
 */
export function readDer(bytes: Buffer): DerElement[] {
  const elements: DerElement[] = [];
  for (let rest = bytes; rest.length > 0; rest = rest.subarray(elements.at(-1)!.encoded.length))
    elements.push(firstElement(rest));
  return elements;
}

function firstElement(bytes: Buffer): DerElement {
  const [tag, first] = [bytes.readUInt8(0), bytes.readUInt8(1)];
  if (first === INDEFINITE_LENGTH) {
    let end = 2;
    while (bytes.readUInt16BE(end) !== 0) end += firstElement(bytes.subarray(end)).encoded.length;
    return { tag, content: bytes.subarray(2, end), encoded: bytes.subarray(0, end + 2) };
  }
  const size = Math.max(0, first - INDEFINITE_LENGTH);
  const end = 2 + size + (size === 0 ? first : bytes.readUIntBE(2, size));
  if (end > bytes.length) throw new RangeError('an element is cut off');
  return { tag, content: bytes.subarray(2 + size, end), encoded: bytes.subarray(0, end) };
}

/** The bytes of an octet string, which BER may divide into pieces. */
export function octets({ tag, content }: DerElement): Buffer {
  return (tag & CONSTRUCTED) === 0 ? content : Buffer.concat(readDer(content).map(octets));
}

/** Returns the nested element at a path of child indexes. Throws RangeError if there is none. */
export function derAt(bytes: Buffer, ...path: readonly number[]): DerElement {
  let inside = bytes;
  let found: DerElement | undefined;
  for (const index of path) {
    for (let skipped = 0; skipped < index; skipped++) inside = inside.subarray(firstElement(inside).encoded.length);
    found = firstElement(inside);
    inside = found.content;
  }
  return found!;
}

/** An object identifier, as in `1.2.840.113549.1.7.1`. */
export function objectId(content: Buffer): string {
  const numbers = [Math.floor(content[0]! / 40), content[0]! % 40];
  let number = 0;
  for (const byte of content.subarray(1)) {
    number = number * 128 + (byte & 0x7f);
    if (byte < 0x80) {
      numbers.push(number);
      number = 0;
    }
  }
  return numbers.join('.');
}
