import type { Clock, Logger } from '../../../base/index.ts';
import type { Controller, MetadataView, PartitionImage } from '../../../metadata/index.ts';
import { ErrorCode, errorInfo } from '../../../protocol/index.ts';
import type { DecidedTransaction } from '../core/index.ts';
import { NodeQueue, type QueueServices } from './node-queue.ts';
import type { Marker } from './types.ts';

/** Pause before markers are sent again after an error or a change of leaders, milliseconds. */
const RETRY_MS = 50;
/** After this time without success, operators are told what a transaction waits for. */
const WARN_AFTER_MS = 10_000;

interface MarkerSenderOptions extends QueueServices {
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A transaction whose markers are being sent. */
interface Sending {
  readonly startedMs: number;
  readonly markers: Map<Marker, Delivery>;
  isReported: boolean;
  readonly done: () => void;
}

interface Delivery {
  /** The nodes that were sent the marker and have not responded yet: the leader, and former ones. */
  readonly asked: Set<number>;
  isWritten: boolean;
}

/**
 * Sends the markers of decided transactions to the leaders of the partitions, and repeats them until each partition has
 * its marker or is deleted. Holds the markers of one transaction at most for each transactional id.
 */
export class MarkerSender {
  readonly #options: MarkerSenderOptions;
  readonly #queues = new Map<number, NodeQueue>();
  readonly #sending = new Map<DecidedTransaction, Sending>();
  #isRetryPlanned = false;
  #isCatchingUp = false;

  constructor(options: MarkerSenderOptions) {
    this.#options = options;
    // A former leader that is cut off responds to nothing, and its request takes seconds to fail.
    options.metadata.onChange(({ kind }) => {
      if ((kind === 'leader-changed' || kind === 'replaced') && this.#sending.size > 0) this.#planRetry();
    });
  }

  /** See TransactionEnvironment.sendMarkers. */
  send(transaction: DecidedTransaction, done: () => void): void {
    const markers = new Map<Marker, Delivery>();
    for (const [topic, numbers] of transaction.partitions) {
      for (const partition of numbers)
        markers.set({ transaction, topic, partition }, { asked: new Set(), isWritten: false });
    }
    if (markers.size === 0) {
      done();
      return;
    }
    const startedMs = this.#options.clock.monotonicMs();
    this.#sending.set(transaction, { startedMs, markers, isReported: false, done });
    for (const [marker, delivery] of markers) this.#route(marker, delivery);
  }

  /** The markers that partitions still lack. */
  get waiting(): number {
    let count = 0;
    for (const { markers } of this.#sending.values()) count += markers.size;
    return count;
  }

  /** Sends the marker to the partition's leader, unless a request to that node is under way. */
  #route(marker: Marker, { asked }: Delivery): void {
    if (!marker.transaction.isCurrent()) {
      this.#sending.delete(marker.transaction);
      return;
    }
    const leaderId = this.#imageOf(marker)?.leaderId ?? -1;
    if (leaderId === -1) {
      this.#delay(marker, ErrorCode.LEADER_NOT_AVAILABLE);
      return;
    }
    if (asked.has(leaderId)) return;
    asked.add(leaderId);
    let queue = this.#queues.get(leaderId);
    if (queue === undefined) {
      // Nodes that have left the cluster are forgotten here.
      for (const [nodeId, { isIdle }] of this.#queues) if (isIdle) this.#queues.delete(nodeId);
      queue = new NodeQueue(leaderId, this.#options, (answered, code) => this.#onAnswer(answered, leaderId, code));
      this.#queues.set(leaderId, queue);
    }
    queue.add(marker);
  }

  #onAnswer(marker: Marker, nodeId: number, errorCode: number): void {
    const delivery = this.#sending.get(marker.transaction)?.markers.get(marker);
    if (delivery === undefined) return;
    delivery.asked.delete(nodeId);
    // With the second code, the partition has a later marker of this producer, which has ended the transaction there.
    const isWritten = errorCode === ErrorCode.NONE || errorCode === ErrorCode.INVALID_PRODUCER_EPOCH;
    if (isWritten || delivery.isWritten) this.#finish(marker, delivery);
    else this.#delay(marker, errorCode);
  }

  #finish(marker: Marker, delivery: Delivery): void {
    const { transaction } = marker;
    delivery.isWritten = true;
    // With protocol 1, a late copy of the marker would end the producer's next transaction, so that one has to wait.
    if (transaction.clientVersion !== 2 && delivery.asked.size > 0) return;
    const sending = this.#sending.get(transaction);
    if (sending?.markers.delete(marker) !== true || sending.markers.size > 0) return;
    this.#sending.delete(transaction);
    sending.done();
  }

  #delay(marker: Marker, errorCode: number): void {
    this.#report(marker, errorCode);
    this.#planRetry();
  }

  #planRetry(): void {
    if (this.#isRetryPlanned) return;
    this.#isRetryPlanned = true;
    this.#options.clock.setTimer(RETRY_MS, () => {
      this.#isRetryPlanned = false;
      void this.#retry();
    });
  }

  async #retry(): Promise<void> {
    const missing: [Marker, Delivery][] = [];
    for (const { markers } of this.#sending.values()) {
      for (const [marker, delivery] of markers) {
        if (delivery.isWritten) continue;
        if (this.#imageOf(marker) === undefined) missing.push([marker, delivery]);
        this.#route(marker, delivery);
      }
    }
    if (missing.length === 0 || this.#isCatchingUp) return;
    // This node may not have heard of a new topic yet. Without its marker, the topic's readers would wait for ever.
    this.#isCatchingUp = true;
    const isUpToDate = await this.#options.controller.catchUp().then(
      () => true,
      () => false,
    );
    this.#isCatchingUp = false;
    for (const [marker, delivery] of missing) {
      if (isUpToDate && this.#imageOf(marker) === undefined) this.#finish(marker, delivery);
    }
  }

  #imageOf({ topic, partition }: Marker): PartitionImage | undefined {
    return this.#options.metadata.topic(topic)?.partitions[partition];
  }

  #report({ transaction, topic, partition }: Marker, errorCode: number): void {
    const sending = this.#sending.get(transaction);
    const { clock, logger } = this.#options;
    if (sending === undefined || sending.isReported || clock.monotonicMs() - sending.startedMs < WARN_AFTER_MS) return;
    sending.isReported = true;
    const { transactionalId, producerId, commits } = transaction;
    logger.warn(
      { transactionalId, producerId, commits, topic, partition, error: errorInfo.get(errorCode)?.name ?? errorCode },
      'a partition cannot end a transaction yet, and its consumers of committed records wait; this is repeated',
    );
  }
}
