import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { checkBatch } from '../../src/codecs/index.ts';
import type { PartitionLog, SequenceCheck } from '../../src/log/index.ts';
import {
  type BatchOptions,
  batchHeader,
  buildBatch,
  Compression,
  ErrorCode,
  readRecords,
} from '../../src/protocol/index.ts';
import { checkTerms, stamp, validateAppend } from '../../src/replication/append/append-validation.ts';
import type { AppendVerdict } from '../../src/replication/append/append-verdict.ts';
import { TransactionGuards } from '../../src/replication/append/transaction-guards.ts';
import type { AppendOptions, PartitionSettings } from '../../src/replication/index.ts';

const NOW = 1_800_000_000_000;
const settings: PartitionSettings = {
  segmentBytesMax: 1 << 30,
  segmentMsMax: 1e12,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  indexBytesMax: 1 << 20,
  retentionMs: -1,
  retentionBytes: -1,
  cleanupDelete: true,
  cleanupCompact: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: 1e12,
  deleteRetentionMs: 0,
  fileDeleteDelayMs: 0,
  remoteEnabled: false,
  remoteCopyDisabled: false,
  localRetentionMs: -1,
  localRetentionBytes: -1,
  remoteDeleteOnDisable: false,
  remoteCopyIntervalMs: -1,
  remoteCopyLagMs: 0,
  remoteCopyLagBytes: -1,
  remoteSource: '',
  isRestoring: false,
  isLinked: false,
  maxMessageBytes: 1_048_588,
  decompressedRecordBytesMax: 2_147_483_639,
  timestampType: 'CreateTime',
  timestampBeforeMsMax: Number.MAX_SAFE_INTEGER,
  timestampAfterMsMax: 3_600_000,
  compressionType: 'producer',
  minInsyncReplicas: 1,
};

function judge(
  records: Buffer,
  changes: Partial<PartitionSettings> = {},
  { verdict = { kind: 'ok' }, ...options }: Partial<AppendOptions> & { verdict?: SequenceCheck } = {},
) {
  const log = {
    id: { topic: 'orders', topicId: '', partition: 3 },
    producers: { checkSequence: () => verdict, find: () => undefined, list: () => [] },
  } as unknown as PartitionLog;
  const guards = new TransactionGuards({ log, term: 1, isLeader: true });
  const asked: AppendOptions = { acks: -1, origin: 'client', timeoutMs: 1000, apiVersion: 12, ...options };
  const judged = validateAppend(records, asked, { ...settings, ...changes }, log, NOW, guards);
  return judged.kind === 'accepted' ? { ...judged, batch: judged.recompressed ?? records } : judged;
}

function batch(options: BatchOptions = {}, timestamps: readonly number[] = [NOW, NOW + 1]): Buffer {
  return buildBatch(
    timestamps.map((timestamp, i) => ({ key: Buffer.from(`k${i}`), value: Buffer.from('value'), timestamp })),
    options,
  );
}

function refusal(verdict: AppendVerdict): number | string {
  return verdict.kind === 'refused' ? verdict.result.errorCode : verdict.kind;
}

/** Indexes of the records that caused the rejection. */
function blamed(verdict: AppendVerdict): readonly number[] {
  return verdict.kind === 'refused' ? verdict.result.recordErrors.map((error) => error.batchIndex) : [];
}

/** The batch with one change, and a checksum that matches it. */
function altered(change: (bytes: Buffer) => void, options: BatchOptions = {}): Buffer {
  const bytes = batch(options);
  change(bytes);
  batchHeader.updateCrc(bytes, 0);
  return bytes;
}

describe('a batch of a client', () => {
  test('a delete horizon is removed', () => {
    const verdict = judge(altered((bytes) => bytes.writeUInt8(0x40, 22)));
    assert.deepEqual(verdict.kind === 'accepted' && verdict.batch, batch());
  });

  test('the batch of a client is stored unchanged except for offset and epoch', () => {
    for (const compression of Object.values(Compression)) {
      const sent = batch({ compression });
      const verdict = judge(Buffer.from(sent));
      assert.equal(verdict.kind, 'accepted');
      if (verdict.kind !== 'accepted') return;
      assert.equal(stamp(verdict.batch, 70, 5), 71);
      assert.equal(batchHeader.baseOffset(verdict.batch, 0), 70);
      assert.equal(batchHeader.partitionLeaderEpoch(verdict.batch, 0), 5);
      assert.deepEqual(verdict.batch.subarray(16), sent.subarray(16));
    }
  });

  test('a batch with a wrong checksum is refused', () => {
    const bytes = batch();
    bytes[bytes.length - 3]! ^= 1;
    assert.equal(refusal(judge(bytes)), ErrorCode.CORRUPT_MESSAGE);
  });

  test('a request must have exactly one whole batch of the current format', () => {
    assert.equal(refusal(judge(Buffer.alloc(0))), ErrorCode.INVALID_RECORD);
    assert.equal(refusal(judge(Buffer.concat([batch(), batch()]))), ErrorCode.INVALID_RECORD);
    assert.equal(refusal(judge(batch().subarray(0, 70))), ErrorCode.INVALID_RECORD);
    for (const magic of [0, 1]) {
      const old = batch();
      old[16] = magic;
      assert.equal(refusal(judge(old)), ErrorCode.INVALID_RECORD);
    }
  });

  test('a batch of a client must start at offset 0', () => {
    assert.equal(refusal(judge(batch({ baseOffset: 7 }))), ErrorCode.INVALID_RECORD);
  });

  test('a batch above max.message.bytes is refused', () => {
    const bytes = batch();
    assert.equal(refusal(judge(bytes, { maxMessageBytes: bytes.length })), 'accepted');
    assert.equal(refusal(judge(batch(), { maxMessageBytes: bytes.length - 1 })), ErrorCode.MESSAGE_TOO_LARGE);
    assert.equal(refusal(judge(batch(), { segmentBytesMax: bytes.length - 1 })), ErrorCode.RECORD_LIST_TOO_LARGE);
  });

  test('a batch with a wrong number of records is refused', () => {
    for (const count of [0, 1, 3, -1]) {
      assert.equal(
        refusal(judge(altered((bytes) => bytes.writeInt32BE(count, 57)))),
        ErrorCode.INVALID_RECORD,
        `count ${count}`,
      );
    }
    assert.equal(refusal(judge(altered((bytes) => bytes.writeInt32BE(5, 23)))), ErrorCode.INVALID_RECORD);
  });

  test('control batches of clients are refused, and records of a transaction without a transactional id', () => {
    assert.equal(refusal(judge(batch({ control: true }))), ErrorCode.INVALID_RECORD);
    assert.equal(
      refusal(judge(batch({ transactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 }))),
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    );
  });

  test('an unknown codec or broken compression causes a final error, as in Kafka', () => {
    assert.equal(refusal(judge(altered((bytes) => bytes.writeInt16BE(7, 21)))), ErrorCode.UNKNOWN_SERVER_ERROR);
    const broken = altered((bytes) => bytes.fill(0xff, 61), { compression: Compression.Gzip });
    assert.equal(refusal(judge(broken)), ErrorCode.UNKNOWN_SERVER_ERROR);
  });

  test('zstd is refused in old versions of Produce', () => {
    const zstd = batch({ compression: Compression.Zstd });
    assert.equal(refusal(judge(zstd, {}, { apiVersion: 6 })), ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    assert.equal(refusal(judge(zstd, {}, { apiVersion: 7 })), 'accepted');
  });
});

describe('keys and timestamps', () => {
  test('a compacted topic reports all records without a key', () => {
    const bytes = buildBatch([
      { key: Buffer.from('k'), value: null, timestamp: NOW },
      { key: null, value: Buffer.from('v'), timestamp: NOW },
      { key: Buffer.from('k'), value: null, timestamp: NOW },
      { key: null, value: Buffer.from('v'), timestamp: NOW },
    ]);
    assert.equal(refusal(judge(Buffer.from(bytes))), 'accepted');
    const verdict = judge(bytes, { cleanupCompact: true });
    assert.equal(refusal(verdict), ErrorCode.INVALID_RECORD);
    assert.deepEqual(blamed(verdict), [1, 3]);
  });

  test('records with a timestamp outside of the limits are refused and reported', () => {
    const late = judge(batch({}, [NOW, NOW + 3_600_001, NOW - 1, NOW + 7_200_000]));
    assert.equal(refusal(late), ErrorCode.INVALID_TIMESTAMP);
    assert.deepEqual(blamed(late), [1, 3]);
    assert.equal(
      refusal(judge(batch({}, [NOW - 5_001, NOW]), { timestampBeforeMsMax: 5_000 })),
      ErrorCode.INVALID_TIMESTAMP,
    );
    assert.equal(refusal(judge(batch({}, [-1, -1]))), 'accepted');
    assert.deepEqual(blamed(judge(batch({}, [5, -1, NOW, -5]), { timestampBeforeMsMax: 5_000 })), [0, 3]);
  });

  test("with LogAppendTime the broker's time stands for all, whatever was sent", () => {
    const verdict = judge(batch({}, [1, NOW * 2]), { timestampType: 'LogAppendTime' });
    assert.ok(verdict.kind === 'accepted');
    assert.equal(verdict.appendTimeMs, NOW);
    assert.equal(batchHeader.crc(verdict.batch, 0), batchHeader.computeCrc(verdict.batch, 0));
    for (const record of readRecords(verdict.batch, 0, { uncompressedBytesMax: 1e6 }))
      assert.equal(record.timestamp, NOW);
  });

  test('a wrong largest timestamp in the header is corrected', () => {
    const verdict = judge(altered((bytes) => bytes.writeBigInt64BE(99n, 35)));
    assert.ok(verdict.kind === 'accepted');
    assert.equal(batchHeader.maxTimestamp(verdict.batch, 0), NOW + 1);
    assert.equal(batchHeader.crc(verdict.batch, 0), batchHeader.computeCrc(verdict.batch, 0));
  });
});

describe('a topic with a compression of its own', () => {
  test('a topic with its own compression stores the same records and producer', () => {
    const sent = batch({ compression: Compression.Gzip, producerId: 9, producerEpoch: 2, baseSequence: 4 });
    const verdict = judge(Buffer.from(sent), { compressionType: 'lz4' });
    assert.ok(verdict.kind === 'accepted');
    assert.equal(batchHeader.compression(verdict.batch, 0), Compression.Lz4);
    const options = { uncompressedBytesMax: 1e6 };
    assert.deepEqual(readRecords(verdict.batch, 0, options), readRecords(sent, 0, options));
    assert.equal(batchHeader.producerId(verdict.batch, 0), 9);
    assert.equal(batchHeader.producerEpoch(verdict.batch, 0), 2);
    assert.equal(batchHeader.baseSequence(verdict.batch, 0), 4);
  });

  test('the settings at the append apply, whatever they were when the records were checked', () => {
    const sent = buildBatch([{ value: Buffer.alloc(10_000), timestamp: NOW - 5 }], { compression: Compression.Gzip });
    const variants: Partial<PartitionSettings>[] = [
      {},
      { compressionType: 'lz4' },
      { compressionType: 'lz4', timestampType: 'LogAppendTime' },
      { compressionType: 'uncompressed' },
      { compressionType: 'uncompressed', maxMessageBytes: 5_000 },
      { cleanupCompact: true },
      { timestampBeforeMsMax: 1 },
      { decompressedRecordBytesMax: 5_000 },
    ];
    for (const before of variants) {
      for (const now of variants) {
        const check = checkBatch(sent, checkTerms(sent, { ...settings, ...before }));
        assert.deepEqual(judge(Buffer.from(sent), now, { recordsVerdict: { check } }), judge(Buffer.from(sent), now));
      }
    }
  });

  test('a batch that becomes too large with the compression of the topic is refused', () => {
    const value = Buffer.alloc(10_000);
    const sent = buildBatch([{ value, timestamp: NOW }], { compression: Compression.Gzip });
    const into = (compressionType: string, limits: Partial<PartitionSettings>): number | string =>
      refusal(judge(Buffer.from(sent), { compressionType, ...limits }));
    assert.equal(into('uncompressed', { maxMessageBytes: 5_000 }), ErrorCode.MESSAGE_TOO_LARGE);
    assert.equal(into('uncompressed', { segmentBytesMax: 5_000 }), ErrorCode.RECORD_LIST_TOO_LARGE);
    assert.equal(into('zstd', { maxMessageBytes: 5_000 }), 'accepted');
  });

  test('max.decompressed.message.bytes limits each record of a batch that was sent compressed', () => {
    // Six bytes of a record are not its value.
    const records = [10, 40, 20].map((bytes) => ({ value: Buffer.alloc(bytes), timestamp: NOW }));
    for (const compressionType of ['producer', 'uncompressed', 'lz4']) {
      const sent = (compression: Compression, decompressedRecordBytesMax: number): number | string =>
        refusal(judge(buildBatch(records, { compression }), { compressionType, decompressedRecordBytesMax }));
      assert.equal(sent(Compression.Gzip, 46), 'accepted');
      assert.equal(sent(Compression.Gzip, 45), ErrorCode.INVALID_RECORD);
      assert.equal(sent(Compression.None, 45), 'accepted');
    }
  });
});

describe('the producer', () => {
  const idempotent = { producerId: 9, producerEpoch: 0, baseSequence: 0 };

  test('a duplicate is answered with the offsets of the original', () => {
    const verdict = judge(
      batch(idempotent),
      {},
      {
        verdict: { kind: 'duplicate', baseOffset: 40, appendTimeMs: -1, lastIndex: 12 },
      },
    );
    assert.deepEqual(verdict, { kind: 'duplicate', baseOffset: 40, lastOffset: 41, lastIndex: 12, appendTimeMs: -1 });
  });

  test('gaps in sequence numbers and old producer epochs are refused', () => {
    const gap: SequenceCheck = { kind: 'out-of-order-sequence', message: 'gap' };
    assert.equal(refusal(judge(batch(idempotent), {}, { verdict: gap })), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    const fenced: SequenceCheck = { kind: 'invalid-producer-epoch', message: 'old' };
    assert.equal(refusal(judge(batch(idempotent), {}, { verdict: fenced })), ErrorCode.INVALID_PRODUCER_EPOCH);
  });

  test('a batch with a producer id must have a sequence number', () => {
    assert.equal(
      refusal(judge(batch({ producerId: 9, producerEpoch: 0, baseSequence: -1 }))),
      ErrorCode.INVALID_RECORD,
    );
  });
});
