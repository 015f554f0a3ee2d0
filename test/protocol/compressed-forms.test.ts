import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  batchHeader,
  buildBatch,
  Compression,
  decompress,
  ErrorCode,
  inspectRecords,
  RecordsError,
  readRecords,
  scanRecords,
} from '../../src/protocol/index.ts';
import { compressedForms, FORM_VALUE, FORMERLY_STORED, kafkaAnswers } from '../support/compressed-forms.ts';
import { fc } from '../support/fast-check.ts';

const { NONE, INVALID_RECORD, UNKNOWN_SERVER_ERROR } = ErrorCode;
const LIMIT = { uncompressedBytesMax: 1 << 20 };
const FORMS = compressedForms();

/** Where the error code is not Kafka's. */
const DIFFERENCES: Readonly<Record<string, number>> = {
  // Java ignores these faults, but the libraries of other consumers need not.
  'lz4: the records twice': INVALID_RECORD,
  'lz4: one zero behind': UNKNOWN_SERVER_ERROR,
  'lz4: zeros behind': UNKNOWN_SERVER_ERROR,
  'lz4: text behind': UNKNOWN_SERVER_ERROR,
  'lz4: a wrong content size': UNKNOWN_SERVER_ERROR,
  'lz4: a wrong content checksum': UNKNOWN_SERVER_ERROR,
  'lz4: an empty stored block as end mark': UNKNOWN_SERVER_ERROR,
  'lz4: a match at distance 0': UNKNOWN_SERVER_ERROR,
  'snappy: one zero behind': UNKNOWN_SERVER_ERROR,
  'gzip: text behind': UNKNOWN_SERVER_ERROR,
  'gzip: a reserved flag': UNKNOWN_SERVER_ERROR,
  'gzip: half a header behind': UNKNOWN_SERVER_ERROR,
  // The format demands five literals at the end of a block. Java's decoder overlooks that at some lengths.
  'lz4: 14 literals, a match of 4 and 0 literals': UNKNOWN_SERVER_ERROR,
  'lz4: 14 literals, a match of 4 and 1 literals': UNKNOWN_SERVER_ERROR,
  'lz4: 14 literals, a match of 4 and 3 literals': UNKNOWN_SERVER_ERROR,
  'lz4: 14 literals, a match of 4 and 4 literals': UNKNOWN_SERVER_ERROR,
  'lz4: 20 literals, a match of 50 and 4 literals': UNKNOWN_SERVER_ERROR,
  // Each frame can allocate a window, so their number is limited.
  'zstd: 1,000 empty frames first': UNKNOWN_SERVER_ERROR,
  'zstd: 30,000 empty frames first': UNKNOWN_SERVER_ERROR,
  // Both refuse these, with the other of the two codes.
  'lz4: no bytes': INVALID_RECORD,
  'zstd: no bytes': UNKNOWN_SERVER_ERROR,
  // Java cannot read this. The library notices it only if its buffer happens to be too small for the match.
  'zstd: a far match in a window of 2^10': NONE,
};

function strictErrorCode(batch: Buffer): number {
  try {
    inspectRecords(batch, 0, { ...LIMIT, isStrict: true });
    return NONE;
  } catch (error) {
    if (!(error instanceof RecordsError)) throw error;
    return error.errorCode;
  }
}

test('the strict check gives each form of compression the error code of Kafka, except for the listed ones', () => {
  const answers = kafkaAnswers();
  assert.deepEqual(
    answers.map(([name]) => name),
    [...FORMS.keys()],
  );
  const differences = answers.flatMap(([name, errorCode]) => {
    const own = strictErrorCode(FORMS.get(name)!);
    return own === errorCode ? [] : [[name, own]];
  });
  assert.deepEqual(Object.fromEntries(differences), DIFFERENCES);
  const unreadable = answers.filter(([, errorCode, consumer]) => errorCode === NONE && consumer !== 'read');
  assert.deepEqual(unreadable, []);
});

test('forms that only the strict check refuses are read by all other functions, also right after a refusal', async () => {
  const pace = { isDue: () => false, turn: async () => {} };
  for (const name of FORMERLY_STORED) {
    const batch = FORMS.get(name)!;
    assert.notEqual(strictErrorCode(batch), NONE, name);
    const keys: string[] = [];
    await scanRecords(batch, 0, { ...LIMIT, pace }, ({ bytes, keyFrom, keyTo }) => {
      keys.push(bytes.toString('utf8', keyFrom, keyTo));
    });
    assert.deepEqual(keys, ['key'], name);
    assert.ok(readRecords(batch, 0, LIMIT)[0]!.value!.equals(FORM_VALUE), name);
    const records = decompress(batchHeader.compression(batch, 0), batch.subarray(batchHeader.HEADER_BYTES), 1 << 20);
    assert.equal(inspectRecords(batch, 0, LIMIT).uncompressedBytes, records.length, name);
  }
});

test('the strict check accepts what our own compressors write', async () => {
  const length = fc.oneof(fc.nat(40), fc.integer({ min: 65_500, max: 65_560 }));
  await fc.assert(
    fc.property(
      fc.constantFrom(...Object.values(Compression)),
      length,
      fc.string({ minLength: 1 }),
      (compression, size, fill) => {
        assert.equal(strictErrorCode(buildBatch([{ value: Buffer.alloc(size, fill) }], { compression })), NONE);
      },
    ),
  );
});
