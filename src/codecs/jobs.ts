import {
  batchHeader,
  type Compression,
  compress,
  decompress,
  type InspectOptions,
  inspectDecompressed,
  inspectRecords,
  RecordsError,
  type RecordsFault,
  RecordsInspector,
  type RecordsSummary,
  withDecompressed,
} from '../protocol/index.ts';

export interface CheckTerms extends InspectOptions {
  /** Set if the batch must be stored with another codec than it has. */
  readonly recompression?: { readonly codec: Compression; readonly sizeBytesMax: number } | undefined;
}

/** A RecordsError as plain data, which can pass between threads. */
export interface Fault {
  readonly fault: RecordsFault;
  readonly errorCode: number;
  readonly message: string;
}

export interface CheckedBatch {
  readonly summary: RecordsSummary;
  /** Codec and size of the batch as it would be stored. */
  readonly codec: number;
  readonly sizeBytes: number;
  /** The recompressed batch, unless it exceeds `sizeBytesMax`. */
  readonly bytes?: Buffer;
}

export type BatchCheck = CheckedBatch | Fault;

/** The work that any thread can do: pure functions of bytes and plain data. A result has no buffer but `bytes`. */
export const JOBS = {
  check: checkBatch,
  compress: (records: Buffer, codec: Compression) => ({ bytes: compress(codec, records) }),
  decompress: (batch: Buffer, bytesMax: number) =>
    orFault(() => ({ bytes: decompress(batchHeader.compression(batch, 0), recordsOf(batch), bytesMax) })),
};

export type JobName = keyof typeof JOBS;
export type JobTerms<Name extends JobName> = Parameters<(typeof JOBS)[Name]>[1];
export type JobResult<Name extends JobName> = ReturnType<(typeof JOBS)[Name]>;

export interface Job {
  readonly name: JobName;
  readonly bytes: Uint8Array;
  readonly terms: unknown;
}

/** A thread's answer to a job, with the memory of the job's bytes. */
export interface Answer {
  readonly result: JobResult<JobName>;
  readonly memory: ArrayBuffer;
}

export function runJob({ name, bytes, terms }: Job): JobResult<JobName> {
  return JOBS[name](asBuffer(bytes), terms as never);
}

/** Buffers arrive from another thread as plain arrays. */
export function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

/** Checks every record of one whole batch, and recompresses them if the terms ask for it. Does not check the CRC. */
export function checkBatch(batch: Buffer, terms: CheckTerms): BatchCheck {
  const ownCodec = batchHeader.compression(batch, 0);
  return orFault(() => {
    if (terms.recompression === undefined) {
      return { summary: inspectRecords(batch, 0, terms), codec: ownCodec, sizeBytes: batch.length };
    }
    const { codec, sizeBytesMax } = terms.recompression;
    const recompress = (records: Buffer): CheckedBatch => {
      const summary = inspectDecompressed(batch, 0, terms, records);
      const stored = compress(codec, records);
      const sizeBytes = batchHeader.HEADER_BYTES + stored.length;
      if (sizeBytes > sizeBytesMax) return { summary, codec, sizeBytes };
      const bytes = Buffer.allocUnsafeSlow(sizeBytes);
      batch.copy(bytes, 0, 0, batchHeader.HEADER_BYTES);
      stored.copy(bytes, batchHeader.HEADER_BYTES);
      batchHeader.setCompression(bytes, codec);
      return { summary, codec, sizeBytes, bytes };
    };
    return withDecompressed(ownCodec, recordsOf(batch), terms.uncompressedBytesMax, recompress, terms.isStrict);
  });
}

/** Checks batches on the event loop. For one that stays as it is, it allocates nothing. */
export class BatchChecker {
  readonly #inspector = new RecordsInspector();
  #checked: { summary: RecordsSummary; codec: number; sizeBytes: number } | undefined;

  /** See `checkBatch`. The result is valid until the next call. */
  check(batch: Buffer, terms: CheckTerms): BatchCheck {
    if (terms.recompression !== undefined) return checkBatch(batch, terms);
    try {
      const summary = this.#inspector.inspect(batch, 0, terms);
      this.#checked ??= { summary, codec: 0, sizeBytes: 0 };
      this.#checked.codec = batchHeader.compression(batch, 0);
      this.#checked.sizeBytes = batch.length;
      return this.#checked;
    } catch (error) {
      return faultOf(error);
    }
  }
}

function recordsOf(batch: Buffer): Buffer {
  return batch.subarray(batchHeader.HEADER_BYTES);
}

function orFault<Result>(work: () => Result): Result | Fault {
  try {
    return work();
  } catch (error) {
    return faultOf(error);
  }
}

function faultOf(error: unknown): Fault {
  if (!(error instanceof RecordsError)) throw error;
  return { fault: error.fault, errorCode: error.errorCode, message: error.message };
}
