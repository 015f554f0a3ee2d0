import type { Clock } from '../../base/index.ts';
import type { ActiveProducer, LinkNote } from '../../log/index.ts';
import { batchHeader, buildTransactionMarker, ErrorCode } from '../../protocol/index.ts';
import type { AppendOptions, RaftPartition } from '../../replication/index.ts';
import type { OpenTransaction } from './lost-markers.ts';
import { ABORTED_SEQUENCE } from './source-batches.ts';

const APPEND: AppendOptions = { acks: -1, origin: 'coordinator', timeoutMs: 30_000, apiVersion: -1 };

/** Writes to a mirror partition's log during one leader term. The log's end is the position, so nothing is cached. */
export class MirrorLog {
  readonly partition: RaftPartition;
  readonly leaderEpoch: number;
  /** Settles when everything that was appended is committed, or has failed; undefined after that. */
  appending: Promise<void> | undefined;
  /** Why the last append failed. */
  failure: string | undefined;
  readonly #clock: Clock;
  #isDeleting = false;

  constructor(partition: RaftPartition, clock: Clock) {
    this.partition = partition;
    this.leaderEpoch = partition.leaderEpoch;
    this.#clock = clock;
  }

  get isLeading(): boolean {
    return this.partition.isLeader && this.partition.leaderEpoch === this.leaderEpoch;
  }

  get endOffset(): number {
    return this.partition.log.logEndOffset;
  }

  get note(): LinkNote | undefined {
    return this.partition.log.linkNote;
  }

  /** Whether the fence and the markers of all mirrored transactions are committed. */
  get isFenced(): boolean {
    const { committedLinkNote, lastStableOffset } = this.partition.log;
    return committedLinkNote?.fence !== undefined && lastStableOffset >= committedLinkNote.fence.endOffset;
  }

  /** Appends a link note. Returns whether the log has it now. */
  write(note: LinkNote): boolean {
    return this.isLeading && this.partition.proposeLinkNote(note);
  }

  /** Appends a batch at its offsets if the log ends at `copiedTo`. Returns whether the log has it now. */
  append(batch: Buffer, copiedTo: number): boolean {
    if (!this.isLeading) return false;
    const nextOffset = batchHeader.lastOffset(batch, 0) + 1;
    this.#append(batch, { ...APPEND, baseOffset: batchHeader.baseOffset(batch, 0), copiedTo, isMirrored: true });
    return this.endOffset === nextOffset;
  }

  /** Returns the transactions that are open at the end of the log, oldest first. */
  openTransactions(): OpenTransaction[] {
    if (this.partition.log.lastStableOffset >= this.endOffset) return [];
    return this.#open().map((open) => ({
      producerId: Number(open.producerId),
      isAborted: open.lastSequence === ABORTED_SEQUENCE,
      marker: this.#markerOf(open),
    }));
  }

  /**
   * Writes the fence, and then ends the open transactions as the source did. Completes what an earlier leader began.
   */
  fence(note: LinkNote, sourceEndOffset: number): void {
    if (this.isFenced || !this.isLeading) return;
    if (note.fence === undefined) {
      const committed = this.#open().filter(({ lastSequence }) => lastSequence !== ABORTED_SEQUENCE);
      const splitOffsets = committed.map(({ currentTxnStartOffset }) => currentTxnStartOffset);
      this.write({ ...note, fence: { endOffset: this.endOffset, sourceEndOffset, splitOffsets } });
    }
    const fence = this.note?.fence;
    if (fence === undefined) return;
    for (const open of this.#open())
      if (open.currentTxnStartOffset < fence.endOffset) this.#append(this.#markerOf(open), APPEND);
  }

  /** Raises the log start towards `offset`. The next call repeats a deletion that has failed. */
  deleteBefore(offset: number): void {
    const { log } = this.partition;
    const target = Math.min(offset, log.highWatermark);
    if (target <= log.logStartOffset || this.#isDeleting || !this.isLeading) return;
    this.#isDeleting = true;
    const done = (): void => {
      this.#isDeleting = false;
    };
    this.partition.deleteRecordsBefore(target).then(done, done);
  }

  #append(batch: Buffer, options: AppendOptions): void {
    const appending = this.partition.append(batch, options).then(({ errorCode, errorMessage }) => {
      if (this.appending !== appending) return;
      this.appending = undefined;
      this.failure = errorCode === ErrorCode.NONE ? undefined : (errorMessage ?? `error ${errorCode}`);
    });
    this.appending = appending;
  }

  /** Returns the producers with an open transaction, oldest transaction first. */
  #open(): ActiveProducer[] {
    const open = this.partition.log.producers
      .list()
      .filter(({ currentTxnStartOffset }) => currentTxnStartOffset !== -1);
    return open.sort((a, b) => a.currentTxnStartOffset - b.currentTxnStartOffset);
  }

  #markerOf({ producerId, producerEpoch, coordinatorEpoch, lastSequence }: ActiveProducer): Buffer {
    return buildTransactionMarker({
      producerId: Number(producerId),
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
      committed: lastSequence !== ABORTED_SEQUENCE,
      timestampMs: this.#clock.wallMs(),
    });
  }
}
