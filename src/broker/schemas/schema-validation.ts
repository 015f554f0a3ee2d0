import type { CheckSchemas, RecordSide, SchemaAnswer, SchemaRule, SchemaRules } from '../../api/index.ts';
import { type Clock, type Logger, LogThrottle } from '../../base/index.ts';
import { DECOMPRESSED_AT_ONCE_BYTES } from '../../codecs/index.ts';
import { batchHeader, ErrorCode, RecordsError, withDecompressed } from '../../protocol/index.ts';
import type { Partition, RecordsVerdict } from '../../replication/index.ts';
import { KnownMarks } from './known-marks.ts';

/** Accepted marks are forgotten at this interval, so that the deletion of a schema takes effect. */
const RECHECK_MS = 2_000;
const SIDES: readonly RecordSide[] = ['key', 'value'];

/** For batches that the partition refuses with a more exact error. */
const UNCHECKED: RecordsVerdict = {
  refusal: {
    errorCode: ErrorCode.INVALID_RECORD,
    errorMessage: 'The record batch is malformed or too large, so its schemas were not checked.',
    recordErrors: [],
  },
};

/**
 * Checks batches against the schema rules of their topics: at once if all their marks are known and little must be
 * decompressed, otherwise in another thread.
 */
export class SchemaValidation {
  readonly #ask: CheckSchemas;
  readonly #clock: Clock;
  readonly #log: LogThrottle;
  #known = new Map<string, KnownMarks>();
  #knownUntilMs = 0;

  constructor(ask: CheckSchemas, clock: Clock, logger: Logger) {
    this.#ask = ask;
    this.#clock = clock;
    this.#log = new LogThrottle(logger, clock, 1);
  }

  /** The promise does not reject. */
  check(partition: Partition, rules: SchemaRules, batch: Buffer): RecordsVerdict | Promise<RecordsVerdict> {
    const { topic, settings } = partition;
    if (batch.length < batchHeader.HEADER_BYTES || batch.length > settings.maxMessageBytes) return UNCHECKED;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#knownUntilMs) {
      this.#known = new Map();
      this.#knownUntilMs = nowMs + RECHECK_MS;
    }
    // Taken now, so that a late answer does not extend the time for which its marks count.
    const known = {
      key: this.#marksOf(topic, 'key', rules.key),
      value: this.#marksOf(topic, 'value', rules.value),
    };
    if (rules.key?.checksPayload !== true && rules.value?.checksPayload !== true) {
      try {
        const codec = batchHeader.compression(batch, 0);
        const count = batchHeader.recordsCount(batch, 0);
        const areKnown = (records: Buffer) => SIDES.every((side) => known[side]?.cover(records, count) ?? true);
        if (withDecompressed(codec, batch.subarray(batchHeader.HEADER_BYTES), DECOMPRESSED_AT_ONCE_BYTES, areKnown))
          return {};
      } catch (error) {
        if (!(error instanceof RecordsError)) throw error;
        if (error.fault !== 'too-large') return UNCHECKED;
      }
    }
    return this.#ask({ topic, rules, batch }).then(
      ({ faults, accepted, batchFault }) => {
        for (const mark of accepted) known[mark.side]?.add(mark);
        if (faults.length > 0) return invalid(topic, faults);
        if (batchFault === undefined) return {};
        const errorMessage = `Schema validation of ${topic} refuses the batch: ${batchFault}.`;
        return { refusal: { errorCode: ErrorCode.INVALID_RECORD, errorMessage, recordErrors: [] } };
      },
      (error: Error) => this.#unavailable(topic, error),
    );
  }

  #marksOf(topic: string, side: RecordSide, rule: SchemaRule | undefined): KnownMarks | undefined {
    if (rule === undefined) return undefined;
    const key = `${side} ${rule.strategy} ${topic}`;
    let marks = this.#known.get(key);
    if (marks === undefined) {
      marks = new KnownMarks(side);
      this.#known.set(key, marks);
    }
    return marks;
  }

  /** Producers send the batch again after this error, and know that it was not stored. */
  #unavailable(topic: string, error: Error): RecordsVerdict {
    const errorMessage = `The schemas of the records for ${topic} cannot be checked now: ${error.message}`;
    this.#log.warn({ topic }, errorMessage);
    return { refusal: { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, errorMessage, recordErrors: [] } };
  }
}

function invalid(topic: string, faults: SchemaAnswer['faults']): RecordsVerdict {
  const recordErrors = faults.map(({ batchIndex, message }) => ({
    batchIndex,
    message: `Schema validation of ${topic} refuses record ${batchIndex} of the batch: ${message}.`,
  }));
  // Some clients show only the message of the batch.
  return { refusal: { errorCode: ErrorCode.INVALID_RECORD, errorMessage: recordErrors[0]!.message, recordErrors } };
}
