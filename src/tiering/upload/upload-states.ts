import type { UploadState } from '../../api/index.ts';
import type { Clock } from '../../base/index.ts';
import { LogError } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import type { Replica } from '../../replication/index.ts';
import { overdueSegments } from './metric-families.ts';
import type { NodeUploader } from './node-uploader.ts';
import { mayCopy } from './types.ts';

/** Batches that one call reads for their timestamps. Further partitions get theirs in the next calls. */
const READS_MAX = 200;

/** Reports the upload progress of partitions. Computes it only on request. */
export class UploadStates {
  readonly #copier: Pick<NodeUploader, 'lastErrorOf'>;
  readonly #clock: Clock;
  readonly #isAllowed: () => boolean;
  readonly #times = new WeakMap<Replica, { readonly offset: number; readonly timestampMs: number | null }>();

  /** `isAllowed`: whether the node may upload at all. */
  constructor(copier: Pick<NodeUploader, 'lastErrorOf'>, clock: Clock, isAllowed: () => boolean) {
    this.#copier = copier;
    this.#clock = clock;
    this.#isAllowed = isAllowed;
  }

  /** Returns the states of the replicas that are leaders. */
  async of(replicas: readonly Replica[]): Promise<UploadState[]> {
    const states: UploadState[] = [];
    let readsLeft = READS_MAX;
    for (const replica of replicas) {
      const { isLeader, partition, settings, remoteHead, log } = replica;
      if (!isLeader || log.failure !== undefined) continue;
      const isAttached = settings.remoteSource !== '';
      const offset = Math.max(remoteHead?.endOffset ?? 0, log.logStartOffset);
      const pendingRecords = isAttached ? 0 : Math.max(0, log.highWatermark - offset);
      const overdue = overdueSegments(replica, this.#clock.wallMs()) ?? [];
      if (pendingRecords > 0 && this.#times.get(replica)?.offset !== offset && readsLeft-- > 0)
        await this.#readTime(replica, offset);
      const known = this.#times.get(replica);
      const mode = isAttached ? 'attached' : mayCopy(settings) && this.#isAllowed() ? 'copying' : 'stopped';
      states.push({
        partition,
        mode,
        copiedOffset: remoteHead === undefined || remoteHead.manifest === '' ? null : remoteHead.endOffset,
        pendingRecords,
        lagBytes: overdue.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
        firstPendingMs: pendingRecords > 0 && known?.offset === offset ? known.timestampMs : null,
        error: mode === 'copying' ? (this.#copier.lastErrorOf(replica) ?? null) : null,
      });
    }
    return states;
  }

  async #readTime(replica: Replica, offset: number): Promise<void> {
    try {
      const read = await replica.read(offset, 1, true, false);
      const [batch] = read.buffers;
      if (batch !== undefined) this.#times.set(replica, { offset, timestampMs: firstTimestamp(batch) });
      read.release();
    } catch (error) {
      // Retention may just have deleted the batch.
      if (!(error instanceof LogError)) throw error;
    }
  }
}

function firstTimestamp(batch: Buffer): number | null {
  // In these batches the base timestamp has another meaning.
  const usesMax = batchHeader.isLogAppendTime(batch, 0) || batchHeader.hasDeleteHorizon(batch, 0);
  const timestamp = usesMax ? batchHeader.maxTimestamp(batch, 0) : batchHeader.baseTimestamp(batch, 0);
  return timestamp < 0 ? null : timestamp;
}
