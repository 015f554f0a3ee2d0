import { type BatchCheck, BatchChecker, type CheckedBatch, type CheckTerms } from '../../codecs/index.ts';
import type { Offset, PartitionLog, TimestampMs } from '../../log/index.ts';
import {
  batchHeader,
  batchSizeBytes,
  Compression,
  ErrorCode,
  RecordsError,
  readRecords,
  UNCOMPRESSED_BYTES_MAX,
} from '../../protocol/index.ts';
import type { Term } from '../../raft/index.ts';
import type { AppendOptions, PartitionSettings } from '../types.ts';
import { type AppendVerdict, refuse, refusedEarly } from './append-verdict.ts';
import type { FirstGaps } from './first-gaps.ts';
import { checkClientProducer, checkCoordinatorProducer } from './producer-checks.ts';
import { faultyRecords, hasFaultyRecord } from './record-faults.ts';
import type { TransactionGuards } from './transaction-guards.ts';

const decompression = { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX, isStrict: true };
/** Keeps nothing between two calls. */
const checker = new BatchChecker();
const AS_IT_IS: AppendVerdict = { kind: 'accepted', recompressed: undefined, appendTimeMs: -1 };
/** The first Produce version that supports zstd (KIP-110). */
const ZSTD_VERSION_MIN = 7;

const codecs: Readonly<Record<string, Compression>> = {
  uncompressed: Compression.None,
  gzip: Compression.Gzip,
  snappy: Compression.Snappy,
  lz4: Compression.Lz4,
  zstd: Compression.Zstd,
};

/**
 * Validates a batch in Kafka's order (ProduceRequest.validateRecords, UnifiedLog, LogValidator): exactly one batch of
 * the current format, its size, checksum, records, timestamps and producer sequence. May change the batch
 * (LogAppendTime, a wrong largest timestamp, the topic's compression), but never its records.
 */
export function validateAppend(
  records: Buffer,
  options: AppendOptions,
  settings: PartitionSettings,
  log: PartitionLog,
  nowMs: TimestampMs,
  guards: TransactionGuards,
  gaps?: FirstGaps,
): AppendVerdict {
  // A copy of another log has the producers and transactions that were valid there.
  if (options.baseOffset !== undefined) return AS_IT_IS;
  if (options.origin === 'coordinator') {
    return checkCoordinatorProducer(records, options, log, guards) ?? AS_IT_IS;
  }
  const early = checkFraming(records, options, settings);
  if (early !== undefined) return early;
  const refusal = checkClientHeader(records, options);
  if (refusal !== undefined) return refusal;

  const check = currentCheck(records, options.recordsVerdict?.check, settings);
  if ('fault' in check) return refuse(check.errorCode, check.message);
  const { largestRecordBytes } = check.summary;
  if (
    largestRecordBytes > settings.decompressedRecordBytesMax &&
    batchHeader.compression(records, 0) !== Compression.None
  ) {
    return refuse(
      ErrorCode.INVALID_RECORD,
      `A record of ${largestRecordBytes} bytes is larger than max.decompressed.message.bytes, which is ${settings.decompressedRecordBytesMax}.`,
    );
  }
  if (hasFaultyRecord(check.summary, settings, nowMs)) {
    const faults = faultyRecords(
      readRecords(records, 0, { ...decompression, ownTimestamps: true }),
      settings,
      log.id,
      nowMs,
    );
    return refuse(faults.errorCode, faults.errorMessage, faults.recordErrors);
  }

  const producer = checkClientProducer(records, options, log, guards, gaps);
  if (producer !== undefined) return producer;
  // Last, so that the repetition of a stored batch is confirmed even if its schema has been deleted since.
  const invalid = options.recordsVerdict?.refusal;
  if (invalid !== undefined) return refuse(invalid.errorCode, invalid.errorMessage, invalid.recordErrors);
  return checkSize(check.sizeBytes, settings) ?? finish(records, check, settings, nowMs);
}

/** How the records of a client's batch are checked for a topic, whose `compression.type` may ask for another codec. */
export function checkTerms(batch: Buffer, settings: PartitionSettings): CheckTerms {
  if (settings.compressionType === 'producer') return decompression;
  const codec = codecs[settings.compressionType];
  if (codec === undefined || codec === batchHeader.compression(batch, 0)) return decompression;
  return { ...decompression, recompression: { codec, sizeBytesMax: settings.maxMessageBytes } };
}

/** Repeats an earlier check if the topic's settings have changed since, in a way that changes its result. */
function currentCheck(batch: Buffer, earlier: BatchCheck | undefined, settings: PartitionSettings): BatchCheck {
  const terms = checkTerms(batch, settings);
  if (earlier === undefined) return checker.check(batch, terms);
  if ('fault' in earlier) return earlier;
  const { recompression } = terms;
  const isCurrent =
    recompression === undefined
      ? earlier.codec === batchHeader.compression(batch, 0)
      : earlier.codec === recompression.codec &&
        (earlier.bytes !== undefined || earlier.sizeBytes > recompression.sizeBytesMax);
  return isCurrent ? earlier : checker.check(batch, terms);
}

/** Checks that there is exactly one whole batch, of a supported format, codec and size, with a valid checksum. */
function checkFraming(records: Buffer, options: AppendOptions, settings: PartitionSettings): AppendVerdict | undefined {
  if (records.length === 0) {
    return refusedEarly(
      ErrorCode.INVALID_RECORD,
      'A produce request must have exactly one record batch per partition; there is none.',
    );
  }
  let sizeBytes: number;
  try {
    sizeBytes = batchSizeBytes(records, 0, records.length);
  } catch (error) {
    if (!(error instanceof RecordsError)) throw error;
    return refusedEarly(ErrorCode.INVALID_RECORD, error.message);
  }
  if (sizeBytes !== records.length) {
    return refusedEarly(
      ErrorCode.INVALID_RECORD,
      'A produce request must have exactly one record batch per partition.',
    );
  }
  const codec = batchHeader.compression(records, 0);
  if (codec === Compression.Zstd && options.apiVersion < ZSTD_VERSION_MIN) {
    return refusedEarly(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      `zstd needs Produce version ${ZSTD_VERSION_MIN} or newer.`,
    );
  }
  if (batchHeader.baseOffset(records, 0) !== 0) {
    return refuse(ErrorCode.INVALID_RECORD, 'The base offset of a batch from a client must be 0.');
  }
  const tooLarge = checkSize(sizeBytes, settings);
  if (tooLarge !== undefined) return tooLarge;
  if (!batchHeader.hasValidCrc(records, 0)) {
    return refusedEarly(ErrorCode.CORRUPT_MESSAGE, 'The record batch does not match its checksum; send it again.');
  }
  return undefined;
}

function checkSize(sizeBytes: number, settings: PartitionSettings): AppendVerdict | undefined {
  if (sizeBytes > settings.maxMessageBytes) {
    return refusedEarly(
      ErrorCode.MESSAGE_TOO_LARGE,
      `The record batch of ${sizeBytes} bytes is larger than max.message.bytes, which is ${settings.maxMessageBytes}.`,
    );
  }
  if (sizeBytes > settings.segmentBytesMax) {
    return refusedEarly(
      ErrorCode.RECORD_LIST_TOO_LARGE,
      `The record batch of ${sizeBytes} bytes is larger than segment.bytes, which is ${settings.segmentBytesMax}.`,
    );
  }
  return undefined;
}

/** Rejects header values that a batch from a client must not have. */
function checkClientHeader(records: Buffer, { guard }: AppendOptions): AppendVerdict | undefined {
  if (guard === undefined && batchHeader.isTransactional(records, 0)) {
    return refusedEarly(
      ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      'A request with records of a transaction must have a transactional id.',
    );
  }
  if (batchHeader.isControl(records, 0)) {
    return refuse(ErrorCode.INVALID_RECORD, 'Clients are not allowed to write control records.');
  }
  if (batchHeader.producerId(records, 0) >= 0 && batchHeader.baseSequence(records, 0) < 0) {
    return refuse(ErrorCode.INVALID_RECORD, 'A batch with a producer id must have a sequence number of 0 or more.');
  }
  const count = batchHeader.recordsCount(records, 0);
  if (count <= 0 || count !== batchHeader.lastOffsetDelta(records, 0) + 1) {
    return refuse(
      ErrorCode.INVALID_RECORD,
      `The batch says that it has ${count} records and that its last offset delta is ${batchHeader.lastOffsetDelta(records, 0)}.`,
    );
  }
  return undefined;
}

function finish(
  original: Buffer,
  { summary, bytes: recompressed }: CheckedBatch,
  settings: PartitionSettings,
  nowMs: TimestampMs,
): AppendVerdict {
  const records = recompressed ?? original;
  const logAppendTime = settings.timestampType === 'LogAppendTime';
  const appendTimeMs = logAppendTime ? nowMs : -1;
  // Only compaction may set a horizon: with one that has passed, its first pass would remove the tombstones.
  if (batchHeader.hasDeleteHorizon(records, 0)) batchHeader.clearDeleteHorizon(records, 0);
  if (logAppendTime) batchHeader.setMaxTimestamp(records, 0, nowMs, true);
  else if (batchHeader.isLogAppendTime(records, 0) || batchHeader.maxTimestamp(records, 0) !== summary.maxTimestamp) {
    batchHeader.setMaxTimestamp(records, 0, summary.maxTimestamp, false);
  }
  return logAppendTime || recompressed !== undefined ? { kind: 'accepted', recompressed, appendTimeMs } : AS_IT_IS;
}

/** Sets base offset and leader epoch, which the checksum does not cover. Returns the last offset of the batch. */
export function stamp(batch: Buffer, baseOffset: Offset, leaderEpoch: Term): Offset {
  batchHeader.setBaseOffset(batch, 0, baseOffset);
  batchHeader.setPartitionLeaderEpoch(batch, 0, leaderEpoch);
  return baseOffset + batchHeader.lastOffsetDelta(batch, 0);
}
