import { LRUCache } from 'lru-cache';
import { Compression, compress } from '../../protocol/index.ts';

/** Most logs compress no better in larger batches, and each hit of a search costs the time to decompress its batch. */
const SMALL_BYTES = 128 * 1024;
/** A large batch has about this size when it is compressed, which decides that time. */
const LARGE_STORED_BYTES = 192 * 1024;
const LARGE_BYTES_MAX = 4 * 2 ** 20;
/** Large batches must save these shares of the stored size, and of the size before compression. */
const [STORED_SAVING_MIN, SAVING_MIN] = [0.2, 0.02];
const [SAMPLE_BYTES_MIN, SAMPLE_BYTES_MAX] = [2 * SMALL_BYTES, 2 * 2 ** 20];
/** A topic gets this many bytes between two samples, so they add 2 % to the work of compression at most. */
const CHOICE_BYTES = 256 * 2 ** 20;

interface Choice {
  readonly batchBytes: number;
  /** Until the next sample. */
  leftBytes: number;
}

/**
 * Chooses the uncompressed size of each topic's batches. A batch stores once what its lines repeat, so lines with the
 * attributes of hundreds of pods take half the space in large ones.
 */
export class BatchSizes {
  readonly #choices = new LRUCache<string, Choice>({ max: 10_000 });

  of(topic: string): number {
    return this.#choices.get(topic)?.batchBytes ?? SMALL_BYTES;
  }

  /** `partitionBytes`: about what a request has for one partition, which `sample` returns. */
  note(topic: string, partitionBytes: number, sample: (bytesMax: number) => Buffer): void {
    const known = this.#choices.get(topic);
    if (known !== undefined) known.leftBytes -= partitionBytes;
    if (partitionBytes < SAMPLE_BYTES_MIN || (known?.leftBytes ?? 0) > 0) return;
    this.#choices.set(topic, { batchBytes: batchBytesFor(sample(SAMPLE_BYTES_MAX)), leftBytes: CHOICE_BYTES });
  }

  /** For a topic that has refused a batch for its size, as one does that stores it uncompressed. */
  keepSmall(topic: string): void {
    this.#choices.set(topic, { batchBytes: SMALL_BYTES, leftBytes: CHOICE_BYTES });
  }
}

function batchBytesFor(sample: Buffer): number {
  const storedBytes = (bytes: Buffer): number => compress(Compression.Zstd, bytes).length;
  let inPieces = 0;
  for (let at = 0; at < sample.length; at += SMALL_BYTES)
    inPieces += storedBytes(sample.subarray(at, at + SMALL_BYTES));
  const asOne = storedBytes(sample);
  if (inPieces - asOne < Math.max(STORED_SAVING_MIN * inPieces, SAVING_MIN * sample.length)) return SMALL_BYTES;
  return Math.min(LARGE_BYTES_MAX, Math.floor((LARGE_STORED_BYTES * sample.length) / asOne));
}

/** The batch sizes of the process, for `host.shared`. */
export function sharedBatchSizes(): BatchSizes {
  return new BatchSizes();
}
