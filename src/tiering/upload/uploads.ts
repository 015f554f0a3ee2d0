import type { Limits } from '../../base/index.ts';
import { type ObjectWriter, type RemoteSegment, SegmentIndexBuilder } from '../format/index.ts';
import { BatchWalk } from './batch-walk.ts';
import type { UnneededObject } from './object-removals.ts';
import { uploadSegments } from './segment-upload.ts';
import type { UploadedPartition, UploadedRecords, UploadServices } from './types.ts';

/** Limits of one round. Its uploads are committed before more begin, so that they need not be repeated. */
const BYTES_MAX = 1 << 30;
const DURATION_MS_MAX = 60_000;

/** The uploads of one partition between two entries in its log. */
export class Uploads {
  /** Whether any of the stored batches belongs to a transaction. */
  hasTransactions = false;
  /** Set for a round that uploads nothing, and only lets records expire. */
  areSkipped = false;
  readonly #partition: UploadedPartition;
  readonly #services: UploadServices;
  readonly #nextWriter: () => ObjectWriter;
  readonly #signal: AbortSignal;
  readonly #beganMs: number;
  #sizeBytes = 0;
  readonly #done: RemoteSegment[] = [];

  constructor(
    partition: UploadedPartition,
    services: UploadServices,
    nextWriter: () => ObjectWriter,
    signal: AbortSignal,
  ) {
    this.#partition = partition;
    this.#services = services;
    this.#nextWriter = nextWriter;
    this.#signal = signal;
    this.#beganMs = services.clock.monotonicMs();
  }

  /** Everything that was stored, whether it is still wanted or not. */
  get limits(): Limits {
    return this.#services.limits;
  }

  get objects(): UnneededObject[] {
    return this.#done.map(({ key, recordsBytes }) => ({ key, sizeBytes: recordsBytes }));
  }

  /** Deletes the stored objects. No manifest may name them. */
  discard(): void {
    this.#services.removals.add(this.objects, 0);
  }

  get isEnough(): boolean {
    if (this.areSkipped) return true;
    const durationMs = this.#services.clock.monotonicMs() - this.#beganMs;
    return (
      this.#sizeBytes >= BYTES_MAX ||
      this.#done.length >= this.#services.limits.uploadRoundObjectsMax ||
      durationMs >= DURATION_MS_MAX
    );
  }

  /** Reads a segment, and returns the `recordsCount` of an upload. Rejects with LogError or the signal's reason. */
  async countRecords(copy: UploadedRecords): Promise<number> {
    const { topic, partition } = this.#partition;
    const walk = new BatchWalk(new SegmentIndexBuilder(), `${topic}-${partition}`);
    for (let position = 0; position < copy.sizeBytes;) {
      this.#signal.throwIfAborted();
      const chunk = await copy.read(position);
      try {
        walk.add(chunk.bytes);
        position += chunk.bytes.length;
      } finally {
        chunk.release();
      }
    }
    return walk.recordsCount;
  }

  /** See uploadSegments. */
  async add(copies: readonly UploadedRecords[]): Promise<RemoteSegment> {
    const writer = this.#nextWriter();
    const { segment, hasTransactions } = await uploadSegments(
      this.#partition,
      copies,
      writer,
      this.#services,
      this.#signal,
    );
    this.hasTransactions ||= hasTransactions;
    this.#done.push(segment);
    this.#sizeBytes += segment.recordsBytes;
    return segment;
  }
}
