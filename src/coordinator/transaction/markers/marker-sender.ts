import type { Clock, Logger } from '../../../base/index.ts';
import type { Controller, MetadataView } from '../../../metadata/index.ts';
import { ErrorCode, errorInfo } from '../../../protocol/index.ts';
import type { DecidedTransaction } from '../core/index.ts';
import { NodeQueue, type QueueServices } from './node-queue.ts';
import type { Marker } from './types.ts';

/** Pause before a marker is sent again after an error, milliseconds. */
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
  markersLeft: number;
  isReported: boolean;
  readonly done: () => void;
}

/**
 * Sends the markers of decided transactions to the leaders of the partitions, and repeats them until each partition has
 * its marker or is deleted. Holds the markers of one transaction at most for each transactional id.
 */
export class MarkerSender {
  readonly #options: MarkerSenderOptions;
  readonly #queues = new Map<number, NodeQueue>();
  readonly #sending = new Map<DecidedTransaction, Sending>();
  #delayed: Marker[] = [];
  #isRetryPlanned = false;

  constructor(options: MarkerSenderOptions) {
    this.#options = options;
  }

  /** See TransactionEnvironment.sendMarkers. */
  send(transaction: DecidedTransaction, done: () => void): void {
    const markers = [...transaction.partitions].flatMap(([topic, numbers]) =>
      [...numbers].map((partition): Marker => ({ transaction, topic, partition })),
    );
    if (markers.length === 0) {
      done();
      return;
    }
    const startedMs = this.#options.clock.monotonicMs();
    this.#sending.set(transaction, { startedMs, markersLeft: markers.length, isReported: false, done });
    for (const marker of markers) this.#route(marker);
  }

  /** The markers that partitions still lack. */
  get waiting(): number {
    let count = 0;
    for (const { markersLeft } of this.#sending.values()) count += markersLeft;
    return count;
  }

  #route(marker: Marker): void {
    const { metadata } = this.#options;
    if (!marker.transaction.isCurrent()) {
      this.#sending.delete(marker.transaction);
      return;
    }
    const leaderId = metadata.topic(marker.topic)?.partitions[marker.partition]?.leaderId ?? -1;
    if (leaderId === -1) {
      this.#delay(marker, ErrorCode.LEADER_NOT_AVAILABLE);
      return;
    }
    let queue = this.#queues.get(leaderId);
    if (queue === undefined) {
      // Nodes that have left the cluster are forgotten here.
      for (const [nodeId, { isIdle }] of this.#queues) if (isIdle) this.#queues.delete(nodeId);
      queue = new NodeQueue(leaderId, this.#options, (answered, errorCode) => this.#onAnswer(answered, errorCode));
      this.#queues.set(leaderId, queue);
    }
    queue.add(marker);
  }

  #onAnswer(marker: Marker, errorCode: number): void {
    switch (errorCode) {
      case ErrorCode.NONE:
        this.#finish(marker);
        return;
      case ErrorCode.INVALID_PRODUCER_EPOCH:
        // The partition has a later marker of this producer, which has ended the transaction there.
        this.#finish(marker);
        return;
      default:
        this.#delay(marker, errorCode);
    }
  }

  #finish({ transaction }: Marker): void {
    const sending = this.#sending.get(transaction);
    if (sending === undefined) return;
    sending.markersLeft -= 1;
    if (sending.markersLeft > 0) return;
    this.#sending.delete(transaction);
    sending.done();
  }

  #delay(marker: Marker, errorCode: number): void {
    const { clock } = this.#options;
    this.#report(marker, errorCode);
    this.#delayed.push(marker);
    if (this.#isRetryPlanned) return;
    this.#isRetryPlanned = true;
    clock.setTimer(RETRY_MS, () => {
      void this.#retry();
    });
  }

  async #retry(): Promise<void> {
    const { metadata, controller } = this.#options;
    const markers = this.#delayed;
    this.#delayed = [];
    this.#isRetryPlanned = false;
    const isMissing = ({ topic, partition }: Marker) => metadata.topic(topic)?.partitions[partition] === undefined;
    const missing = markers.filter(isMissing);
    for (const marker of markers) if (!isMissing(marker)) this.#route(marker);
    if (missing.length === 0) return;
    // This node may not have heard of a new topic yet. Without its marker, the topic's readers would wait for ever.
    const isUpToDate = await controller.catchUp().then(
      () => true,
      () => false,
    );
    for (const marker of missing) {
      if (isUpToDate && isMissing(marker)) this.#finish(marker);
      else this.#route(marker);
    }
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
