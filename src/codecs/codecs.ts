import { batchHeader, Compression, compress, RecordsError } from '../protocol/index.ts';
import type { CodecThreads } from './codec-threads.ts';
import { type BatchCheck, type CheckTerms, JOBS, type JobName, type JobResult } from './jobs.ts';

// Work within these sizes takes about a millisecond at most, and mostly less than passing it to a thread.
const STORED_AT_ONCE_BYTES = 64 << 10;
export const DECOMPRESSED_AT_ONCE_BYTES = 512 << 10;
const COMPRESSED_AT_ONCE_BYTES: Readonly<Record<Compression, number>> = {
  [Compression.None]: DECOMPRESSED_AT_ONCE_BYTES,
  [Compression.Gzip]: 4 << 10,
  [Compression.Snappy]: 32 << 10,
  [Compression.Lz4]: 32 << 10,
  [Compression.Zstd]: 32 << 10,
};

/**
 * Does short codec work at once, and long work on other threads. Only decompressing tells how long it takes, so a small
 * batch is tried with a low limit first. See CodecThreads.run for `owner` and the promises.
 */
export class Codecs {
  readonly #threads: Pick<CodecThreads, 'run'> | undefined;

  /** Without threads, all work is done at once. */
  constructor(threads?: Pick<CodecThreads, 'run'>) {
    this.#threads = threads;
  }

  /** See `checkBatch`. */
  check(owner: object, batch: Buffer, terms: CheckTerms): BatchCheck | Promise<BatchCheck> {
    const { recompression } = terms;
    // Checking plain records costs about as much as copying them for a thread.
    const needsCodec = recompression !== undefined || batchHeader.compression(batch, 0) !== Compression.None;
    if (this.#threads === undefined || !needsCodec) return JOBS.check(batch, terms);
    const bytesMax = Math.min(
      terms.uncompressedBytesMax,
      COMPRESSED_AT_ONCE_BYTES[recompression?.codec ?? Compression.None],
    );
    if (batch.length <= Math.min(bytesMax, STORED_AT_ONCE_BYTES)) {
      const check = JOBS.check(batch, { ...terms, uncompressedBytesMax: bytesMax });
      if (!isTooLarge(check)) return check;
    }
    return this.#threads.run(owner, 'check', batch, terms);
  }

  /** The records of a compressed batch; undefined if they exceed `bytesMax`. Errors: RecordsError. */
  async decompress(owner: object, batch: Buffer, bytesMax: number): Promise<Buffer | undefined> {
    let result: JobResult<'decompress'> | undefined;
    if (batch.length <= STORED_AT_ONCE_BYTES)
      result = JOBS.decompress(batch, Math.min(bytesMax, DECOMPRESSED_AT_ONCE_BYTES));
    if (result === undefined || isTooLarge(result)) {
      result = await (this.#threads?.run(owner, 'decompress', batch, bytesMax) ?? JOBS.decompress(batch, bytesMax));
    }
    if ('bytes' in result) return result.bytes;
    if (isTooLarge(result)) return undefined;
    throw new RecordsError(result.fault, result.message);
  }

  async compress(owner: object, codec: Compression, records: Buffer): Promise<Buffer> {
    if (this.#threads === undefined || records.length <= COMPRESSED_AT_ONCE_BYTES[codec])
      return compress(codec, records);
    return (await this.#threads.run(owner, 'compress', records, codec)).bytes;
  }
}

function isTooLarge(result: JobResult<JobName>): boolean {
  return 'fault' in result && result.fault === 'too-large';
}
