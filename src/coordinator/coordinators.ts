import type { AnyApiHandler } from '../api/index.ts';
import type { MetricFamily } from '../base/index.ts';
import { type CoordinatorLocator, findCoordinatorHandler, KeyType } from './find-coordinator.ts';
import { GroupCoordinator, type GroupCoordinatorOptions } from './group/group-coordinator.ts';
import { groupHandlers } from './group/handlers/index.ts';
import { shareFamilies } from './share-metrics.ts';
import { ShareStateClient } from './share-state/client.ts';
import { shareStateHandlers } from './share-state/handlers.ts';
import { type ShareStarts, shareStartsOf } from './share-state/share-starts.ts';
import { createShareStateRuntime, type ShareStateRuntime } from './share-state/share-state-coordinator.ts';
import { transactionHandlers } from './transaction/handlers/index.ts';
import {
  ClusterParticipant,
  type TransactionParticipant,
  writeTxnMarkersHandler,
} from './transaction/participant/index.ts';
import { TransactionCoordinator } from './transaction/transaction-coordinator.ts';

export type CoordinatorsOptions = Omit<GroupCoordinatorOptions, 'shareStates'>;

/** The coordinators of a node, which share FindCoordinator. */
export class Coordinators {
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  /** For writes that belong to a transaction; its coordinator may be on another node. */
  readonly transactionParticipant: TransactionParticipant;
  /** Stores the progress of share groups, for the leaders of their partitions. */
  readonly shareStates: ShareStateClient;
  readonly shareStarts: ShareStarts;
  /** The handlers of all their APIs. They handle no requests before `start`. */
  readonly handlers: readonly AnyApiHandler[];
  readonly #shareStates: ShareStateRuntime;

  constructor(options: CoordinatorsOptions) {
    this.transactionParticipant = new ClusterParticipant(options);
    const shareStates = createShareStateRuntime(options);
    this.#shareStates = shareStates;
    this.shareStates = new ShareStateClient({ ...options, find: (key) => shareStates.find(key) });
    this.shareStarts = shareStartsOf(shareStates, this.shareStates, options.metadata);
    this.groups = new GroupCoordinator({ ...options, shareStates: this.shareStates });
    this.transactions = new TransactionCoordinator(options);
    const locators = new Map<number, CoordinatorLocator>([
      [KeyType.Group, this.groups.runtime],
      [KeyType.Transaction, this.transactions],
      [KeyType.Share, shareStates],
    ]);
    this.handlers = [
      findCoordinatorHandler(locators),
      ...groupHandlers(this.groups, this.transactionParticipant),
      ...transactionHandlers(this.transactions, {
        metadata: options.metadata,
        patterns: this.groups.patterns,
        findOffsetsPartition: (groupId) => this.groups.findPartition(groupId),
      }),
      writeTxnMarkersHandler({
        ...options,
        endOffsets: (partition, end) => this.groups.endTransaction(partition, end),
      }),
      ...shareStateHandlers(shareStates),
    ];
  }

  /** Starts to load what this node coordinates, and to follow changes of leadership. Does not wait for the loading. */
  start(): void {
    this.groups.start();
    this.transactions.start();
    this.#shareStates.start();
  }

  /** Ends waiting requests, and refuses all from now on, with NOT_COORDINATOR. Writes in progress are completed. */
  drain(): void {
    this.groups.drain();
    this.transactions.drain();
    this.#shareStates.drain();
  }

  /** The metrics of all coordinators. */
  metricFamilies(): readonly MetricFamily[] {
    return [
      ...this.groups.metrics.families(),
      ...this.transactions.families(),
      ...this.#shareStates.metrics.families(),
      ...shareFamilies(this.groups.runtime, this.#shareStates),
    ];
  }

  stop(): void {
    this.groups.stop();
    this.transactions.stop();
    this.#shareStates.stop();
  }
}
