import type { Codecs } from '../../codecs/index.ts';
import {
  batchHeader,
  ChunkCompressor,
  Compression,
  type ScannedRecord,
  type ScanPace,
  STORED_UNCOMPRESSED_BYTES_MAX,
  scanRecords,
} from '../../protocol/index.ts';

/**
 * Records of up to this size are decompressed and compressed as a whole, which another thread can do. Larger ones pass
 * through the event loop in pieces: every replica compacts them, and must not run out of memory.
 */
const WHOLE_BYTES_MAX = 16 << 20;

export type Compressor = Pick<ChunkCompressor, 'add' | 'finish'>;

/** The records of a batch that is being compacted. `batch` must not change while they are in use. */
export class BatchRecords {
  readonly batch: Buffer;
  readonly #codec: Compression;
  readonly #codecs: Codecs;
  /** All compaction shares this object, so it also identifies compaction when codec work takes turns. */
  readonly #pace: ScanPace;
  #isDecompressionDue: boolean;
  #whole: Buffer | undefined;

  constructor(batch: Buffer, codecs: Codecs, pace: ScanPace) {
    this.batch = batch;
    this.#codec = batchHeader.compression(batch, 0) as Compression;
    this.#codecs = codecs;
    this.#pace = pace;
    this.#isDecompressionDue = this.#codec !== Compression.None;
  }

  /** See `scanRecords`. */
  async scan(visit: (record: ScannedRecord) => Promise<void> | undefined | void): Promise<void> {
    const pace = this.#pace;
    if (this.#isDecompressionDue) this.#whole = await this.#codecs.decompress(pace, this.batch, WHOLE_BYTES_MAX);
    this.#isDecompressionDue = false;
    const options = { uncompressedBytesMax: STORED_UNCOMPRESSED_BYTES_MAX, pace, uncompressed: this.#whole };
    await scanRecords(this.batch, 0, options, visit);
  }

  /** Compresses some of the scanned records with the codec of the batch. */
  compressor(): Compressor {
    const pace = this.#pace;
    if (this.#codec === Compression.None) return new ChunkCompressor(this.#codec);
    if (this.#whole !== undefined) {
      const pieces: Buffer[] = [];
      return {
        add: async (piece) => void pieces.push(piece),
        finish: async () => [await this.#codecs.compress(pace, this.#codec, Buffer.concat(pieces))],
      };
    }
    const chunks = new ChunkCompressor(this.#codec);
    return { add: (piece) => chunks.add(piece).then(() => pace.turn()), finish: () => chunks.finish() };
  }
}
