/**
 * Record batches in the forms that each compression format allows, and in some that it forbids.
 * test/data/compressed-forms.json has what Apache Kafka makes of them.
 */
import { readFileSync } from 'node:fs';
import { crc32, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { batchHeader, buildBatch, Compression } from '../../src/protocol/index.ts';
import { xxhash32 } from '../../src/protocol/records/xxhash32.ts';

export const FORM_TIMESTAMP = 1_700_000_000_000;
/** More than one block of LZ4. */
export const FORM_VALUE = Buffer.alloc(70_000, 'x');

const BLOCK_BYTES = 65_536;
const NOTHING = Buffer.alloc(0);
const X = FORM_VALUE[0]!;

const join = (...parts: (Buffer | readonly number[])[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));
const le32 = (value: number): Buffer => Buffer.from(Uint32Array.of(value).buffer);
const be32 = (value: number) => le32(value).reverse();
const hashOf = (bytes: Buffer) => xxhash32(bytes, 0, bytes.length);
const skippable = (length: number) => join(le32(0x184d2a50), le32(length), Buffer.alloc(length));
const times = (count: number, bytes: Buffer) => Buffer.alloc(count * bytes.length, bytes);

function pieces(bytes: Buffer, size: number): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => bytes.subarray(at * size, (at + 1) * size));
}

function changed(bytes: Buffer, at: number, bits = 1): Buffer {
  const copy = Buffer.from(bytes);
  copy[at < 0 ? copy.length + at : at]! ^= bits;
  return copy;
}

type Forms = Record<string, Buffer>;

/** The forms that all codecs have in common. `whole` makes one frame, stream or member. */
function sequences(body: Buffer, whole: (bytes: Buffer) => Buffer): Forms {
  const split = (at: number) => join(whole(body.subarray(0, at)), whole(body.subarray(at)));
  return {
    ordinary: whole(body),
    'no bytes': NOTHING,
    'the last byte missing': whole(body).subarray(0, -1),
    'two frames': split(100),
    'two frames, the second of one byte': split(body.length - 1),
    'an empty frame first': split(0),
    'an empty frame last': split(body.length),
    'an empty frame between two': join(whole(body.subarray(0, 100)), whole(NOTHING), whole(body.subarray(100))),
    '1,000 empty frames first': join(times(1_000, whole(NOTHING)), whole(body)),
    '30,000 empty frames first': join(times(30_000, whole(NOTHING)), whole(body)),
    'the records twice': join(whole(body), whole(body)),
    'one zero behind': join(whole(body), [0]),
    'zeros behind': join(whole(body), Buffer.alloc(40)),
    'text behind': join(whole(body), Buffer.alloc(40, 'text')),
  };
}

function lz4Forms(body: Buffer): Forms {
  const stored = (bytes: Buffer) => join(le32(0x8000_0000 + bytes.length), bytes);
  const packed = (bytes: Buffer) => join(le32(bytes.length), bytes);
  const blocksOf = (bytes: Buffer) => pieces(bytes, BLOCK_BYTES).map(stored);
  const frame = (descriptor: Buffer | number[], blocks = blocksOf(body), end = le32(0)) =>
    join(le32(0x184d2204), descriptor, [hashOf(join(descriptor)) >>> 8], ...blocks, end);
  const usual = [0x60, 0x40];
  const whole = (bytes: Buffer) => frame(usual, blocksOf(bytes));
  /** `block` stands for `length` bytes within the value. */
  const around = (block: Buffer, length = 0, descriptor = usual) =>
    frame(descriptor, [stored(body.subarray(0, 100)), block, ...blocksOf(body.subarray(100 + length))]);
  const longer = (length: number) =>
    length < 15 ? NOTHING : join(Buffer.alloc(Math.floor((length - 15) / 255), 255), [(length - 15) % 255]);
  const sequence = (literals: number, match?: number, distance = 1) =>
    join(
      [(Math.min(literals, 15) << 4) | Math.min((match ?? 4) - 4, 15)],
      longer(literals),
      Buffer.alloc(literals, X),
      match === undefined ? NOTHING : join([distance, 0], longer(match - 4)),
    );
  const summed = blocksOf(body).map((block) => join(block, le32(hashOf(block.subarray(4)))));
  const sized = (size: number) => frame(join([0x68, 0x40], le32(size), le32(0)));
  const forms: Forms = {
    ...sequences(body, whole),
    'linked blocks': frame([0x40, 0x40]),
    'linked blocks with a match in the block before': around(packed(join(sequence(0, 50), sequence(5))), 55, [64, 64]),
    'independent blocks with a match in the block before': around(packed(join(sequence(0, 50), sequence(5))), 55),
    'an empty frame with linked blocks last': join(whole(body), frame([0x40, 0x40], [])),
    'a skippable frame first': join(skippable(4), whole(body)),
    'a skippable frame last': join(whole(body), skippable(4)),
    'the legacy frame': join(le32(0x184c2102), packed(join([0xf0], longer(body.length), body))),
    'a dictionary id': frame(join([0x61, 0x40], le32(7))),
    'the right content size': sized(body.length),
    'a wrong content size': sized(body.length + 1),
    'a wrong header checksum': changed(whole(body), 6),
    'right block checksums': frame([0x70, 0x40], summed),
    'a wrong block checksum': changed(frame([0x70, 0x40], summed), -5),
    'the right content checksum': join(frame([0x64, 0x40]), le32(hashOf(body))),
    'a wrong content checksum': join(frame([0x64, 0x40]), le32(1)),
    'a missing content checksum': frame([0x64, 0x40]),
    'version 0': frame([0x20, 0x40]),
    'version 2': frame([0xa0, 0x40]),
    'the reserved flag': frame([0x62, 0x40]),
    'a block above the block size': frame(usual, [stored(body)]),
    'a block that grows beyond the block size': around(packed(join(sequence(1, 65_531), sequence(5))), 65_537),
    'no end mark': frame(usual, blocksOf(body), NOTHING),
    'an empty stored block as end mark': frame(usual, blocksOf(body), stored(NOTHING)),
    'a match at distance 0': around(packed(join(sequence(1, 50, 0), sequence(5))), 56),
    'a last token with a match length': around(packed(changed(sequence(5), 0, 3)), 5),
    'a block of one literal': around(packed(sequence(1)), 1),
  };
  for (const code of [3, 5, 6, 7]) forms[`block size code ${code}`] = frame([0x60, code << 4]);
  for (const bit of [0, 1, 2, 3, 7]) forms[`reserved bit ${bit} of the block size`] = frame([0x60, 0x40 | (1 << bit)]);
  for (const [kind, block] of Object.entries({ stored: stored(NOTHING), compressed: packed(sequence(0)) })) {
    forms[`an empty ${kind} block first`] = frame(usual, [block, ...blocksOf(body)]);
    forms[`an empty ${kind} block in a record`] = around(block);
    forms[`an empty ${kind} block last`] = frame(usual, [...blocksOf(body), block]);
  }
  for (const [literals, match] of [
    [1, 4],
    [14, 4],
    [20, 50],
  ] as const) {
    const start = sequence(literals, match);
    forms[`${literals} literals and a match of ${match} at the end`] = around(packed(start), literals + match);
    for (const last of [0, 1, 3, 4, 5, 6]) {
      const block = packed(join(start, sequence(last)));
      forms[`${literals} literals, a match of ${match} and ${last} literals`] = around(block, literals + match + last);
    }
  }
  for (const [match, free] of [
    [4, 0],
    [6, 0],
    [7, 0],
    [4, 2],
    [4, 3],
  ] as const) {
    const size = BLOCK_BYTES - free;
    const block = join(sequence(1, size - match - 26), sequence(20, match), sequence(5));
    forms[`a last match of ${match} in a block of ${size} bytes`] = around(packed(block), size);
  }
  return forms;
}

function snappyForms(body: Buffer): Forms {
  const varint = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)]);
  const literal = (bytes: Buffer) => (bytes.length === 0 ? NOTHING : join([63 << 2], le32(bytes.length - 1), bytes));
  const raw = (bytes: Buffer) => join(varint(bytes.length), literal(bytes));
  const head = (version = 1, compatible = 1) => join([0x82], Buffer.from('SNAPPY\0'), be32(version), be32(compatible));
  const block = (bytes: Buffer) => join(be32(raw(bytes).length), raw(bytes));
  const whole = (bytes: Buffer) => join(head(), ...pieces(bytes, 32_768).map(block));
  const between = (bytes: Buffer) => join(head(), block(body.subarray(0, 100)), bytes, block(body.subarray(100)));
  const copy = (distance: number) =>
    join(
      varint(body.length),
      literal(body.subarray(0, 100)),
      [(9 << 2) | 3],
      le32(distance),
      literal(body.subarray(110)),
    );
  return {
    ...sequences(body, whole),
    raw: raw(body),
    'raw with a byte behind': join(raw(body), [0]),
    'raw with a padded size': join(changed(join(varint(body.length)), -1, 128), [128, 0], literal(body)),
    'raw with a wrong size': join(varint(body.length + 1), literal(body)),
    'raw with a copy': copy(20),
    'raw with a copy at distance 0': copy(0),
    'one large block': join(head(), block(body)),
    'version 0': join(head(0), block(body)),
    'version 2': join(head(2, 2), block(body)),
    'a negative version': join(head(-1), block(body)),
    'versions in little endian': join(head(1 << 24, 1 << 24), block(body)),
    'compatible version 0': join(head(1, 0), block(body)),
    'a second header with version 0': between(head(0)),
    'a second header with a wrong magic': between(changed(head(), 5)),
    'a last header with a wrong magic': join(whole(body), changed(head(), 5)),
    'an empty block first': join(head(), block(NOTHING), block(body)),
    'an empty block in a record': between(block(NOTHING)),
    'an empty block last': join(whole(body), block(NOTHING)),
    'a block of no bytes': between(be32(0)),
  };
}

function gzipForms(body: Buffer): Forms {
  const head = (flags: number) => join([0x1f, 0x8b, 8, flags], Buffer.alloc(6));
  const member = (header: Buffer, bytes = body, level = 6) =>
    join(header, deflateRawSync(bytes, { level }), le32(crc32(bytes)), le32(bytes.length));
  const summed = join(head(2), le32(crc32(head(2))).subarray(0, 2));
  const forms: Forms = {
    ...sequences(body, (bytes) => gzipSync(bytes)),
    'a name, a comment and an extra field': member(join(head(28), [2, 0, 1, 2], Buffer.from('name\0comment\0'))),
    'the right header checksum': member(summed),
    'a wrong header checksum': member(changed(summed, -1)),
    'a reserved flag': member(head(32)),
    'a wrong checksum': changed(gzipSync(body), -8),
    'a wrong size': changed(gzipSync(body), -4),
    'no trailer': gzipSync(body).subarray(0, -8),
    'half a header behind': join(gzipSync(body), head(0).subarray(0, 5)),
    'a member behind zeros': join(gzipSync(body), [0, 0], gzipSync(body)),
    'the zlib format': deflateSync(body),
  };
  // Java reads 8 KiB at a time behind the header, and looks for another member in what it has.
  for (const size of [8_170, 8_179, 8_187]) {
    forms[`a first member that stores ${size} bytes`] = join(
      member(head(0), body.subarray(0, size), 0),
      gzipSync(body.subarray(size)),
    );
  }
  return forms;
}

function zstdForms(body: Buffer): Forms {
  const block = (bytes: Buffer, isLast = false) => join(le32(bytes.length * 8 + Number(isLast)).subarray(0, 3), bytes);
  const frame = (header: Buffer | number[], blocks = [block(body, true)]) => join(le32(0xfd2fb528), header, ...blocks);
  const window = (log: number) => (log - 10) << 3;
  const usual = [0, window(17)];
  const whole = (bytes: Buffer) => frame(usual, [block(bytes, true)]);
  const sized = (descriptor: number, size = body.length) => join([0x80, descriptor], le32(size));
  const forms: Forms = {
    ...sequences(body, whole),
    'a skippable frame first': join(skippable(4), whole(body)),
    'a skippable frame between two': join(whole(body.subarray(0, 100)), skippable(4), whole(body.subarray(100))),
    'a skippable frame last': join(whole(body), skippable(4)),
    'a single segment': frame(join([0xa0], le32(body.length))),
    'a wrong content size': frame(sized(window(17), body.length + 1)),
    'a wrong checksum': join(frame([4, window(17)]), le32(1)),
    'dictionary id 0': frame([1, window(17), 0]),
    'a dictionary id': frame([1, window(17), 7]),
    'the reserved bit': frame([8, window(17)]),
    'the unused bit': frame([16, window(17)]),
    'empty blocks': frame(usual, [block(NOTHING), block(body), block(NOTHING, true)]),
    'no last block': frame(usual, [block(body)]),
    'a window just above 2^27, with content size': frame(sized(window(27) + 1)),
  };
  for (const log of [10, 27, 28, 31]) {
    forms[`a window of 2^${log}`] = frame([0, window(log)]);
    forms[`a window of 2^${log}, with content size`] = frame(sized(window(log)));
  }
  // One sequence with fixed codes: no literals, and 3 bytes from 2^15 - 3 bytes back.
  const farMatch = join([0, 1, 0x54, 0, 15, 0], [0, 0x80]);
  for (const log of [10, 17]) {
    const blocks = [
      ...pieces(body.subarray(0, 40_000), 1_000).map((piece) => block(piece)),
      changed(block(farMatch), 0, 4),
      ...pieces(body.subarray(40_003), 1_000).map((piece) => block(piece)),
      block(NOTHING, true),
    ];
    forms[`a far match in a window of 2^${log}`] = frame(sized(window(log)), blocks);
  }
  return forms;
}

/** Batches of one record by name, such as `lz4: linked blocks`. */
export function compressedForms(): ReadonlyMap<string, Buffer> {
  const plain = buildBatch([{ key: Buffer.from('key'), value: FORM_VALUE, timestamp: FORM_TIMESTAMP }]);
  const body = plain.subarray(batchHeader.HEADER_BYTES);
  const batches = new Map<string, Buffer>();
  for (const [codecName, codec, forms] of [
    ['lz4', Compression.Lz4, lz4Forms(body)],
    ['snappy', Compression.Snappy, snappyForms(body)],
    ['gzip', Compression.Gzip, gzipForms(body)],
    ['zstd', Compression.Zstd, zstdForms(body)],
  ] as const) {
    for (const [name, bytes] of Object.entries(forms)) {
      const batch = join(plain.subarray(0, batchHeader.HEADER_BYTES), bytes);
      batchHeader.setCompression(batch, codec);
      batches.set(`${codecName}: ${name}`, batch);
    }
  }
  return batches;
}

/** For each form: the error code of Kafka's broker, and `read` or the exception of its consumer. */
export function kafkaAnswers(): readonly (readonly [name: string, errorCode: number, consumer: string])[] {
  return JSON.parse(readFileSync(new URL('../data/compressed-forms.json', import.meta.url), 'utf8')).answers;
}

/** The forms that release 0.6.0 stored, and that Produce refuses. */
export const FORMERLY_STORED = [
  'lz4: two frames',
  'lz4: two frames, the second of one byte',
  'lz4: an empty frame first',
  'lz4: an empty frame between two',
  'lz4: 1,000 empty frames first',
  'lz4: 30,000 empty frames first',
  'lz4: linked blocks',
  'lz4: linked blocks with a match in the block before',
  'lz4: a skippable frame first',
  'lz4: reserved bit 0 of the block size',
  'lz4: reserved bit 1 of the block size',
  'lz4: reserved bit 2 of the block size',
  'lz4: reserved bit 3 of the block size',
  'lz4: reserved bit 7 of the block size',
  'lz4: an empty stored block first',
  'lz4: an empty stored block in a record',
  'lz4: an empty compressed block first',
  'lz4: an empty compressed block in a record',
  'lz4: 1 literals and a match of 4 at the end',
  'lz4: 1 literals, a match of 4 and 0 literals',
  'lz4: 1 literals, a match of 4 and 1 literals',
  'lz4: 1 literals, a match of 4 and 3 literals',
  'lz4: 1 literals, a match of 4 and 4 literals',
  'lz4: 14 literals and a match of 4 at the end',
  'lz4: 14 literals, a match of 4 and 0 literals',
  'lz4: 14 literals, a match of 4 and 1 literals',
  'lz4: 14 literals, a match of 4 and 3 literals',
  'lz4: 14 literals, a match of 4 and 4 literals',
  'lz4: 20 literals and a match of 50 at the end',
  'lz4: 20 literals, a match of 50 and 0 literals',
  'lz4: 20 literals, a match of 50 and 1 literals',
  'lz4: 20 literals, a match of 50 and 3 literals',
  'lz4: 20 literals, a match of 50 and 4 literals',
  'lz4: a last match of 4 in a block of 65536 bytes',
  'lz4: a last match of 6 in a block of 65536 bytes',
  'lz4: a last match of 4 in a block of 65534 bytes',
  'snappy: 30,000 empty frames first',
  'snappy: a second header with version 0',
  'gzip: 30,000 empty frames first',
  'zstd: a window just above 2^27, with content size',
  'zstd: a window of 2^10, with content size',
  'zstd: a window of 2^28, with content size',
  'zstd: a window of 2^31, with content size',
];
