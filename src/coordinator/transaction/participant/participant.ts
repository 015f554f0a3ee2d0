import type { NodeRequests } from '../../../api/index.ts';
import { type Clock, sleep } from '../../../base/index.ts';
import type { LiveConfig } from '../../../config/index.ts';
import { type MetadataView, TRANSACTION_STATE } from '../../../metadata/index.ts';
import { coordinatorPartition, ErrorCode } from '../../../protocol/index.ts';
import { RequestQueue } from './request-queue.ts';
import type { AddPartitionsCommand, TransactionParticipant } from './types.ts';

/** Errors that mean that the coordinator is moving, loading, or still ending the producer's previous transaction. */
const BUSY: ReadonlySet<number> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NETWORK_EXCEPTION,
]);

/** Whether an error of {@link TransactionParticipant} says only that the coordinator could not respond now. */
export function isCoordinatorBusy(errorCode: number): boolean {
  return BUSY.has(errorCode);
}

export interface ParticipantOptions {
  readonly metadata: MetadataView;
  readonly nodeRequests: NodeRequests;
  readonly config: LiveConfig;
  readonly clock: Clock;
}

/** Sends requests to the transaction coordinators, which may be on any node, including this one. */
export class ClusterParticipant implements TransactionParticipant {
  readonly #options: ParticipantOptions;
  readonly #queues = new Map<number, RequestQueue>();

  constructor(options: ParticipantOptions) {
    this.#options = options;
  }

  async addPartitions(command: AddPartitionsCommand): Promise<number> {
    const { clock, config } = this.#options;
    const endMs = clock.monotonicMs() + config.number('add.partitions.to.txn.retry.backoff.max.ms');
    for (;;) {
      const errorCode = await this.#ask(command);
      const isRepeated = isCoordinatorBusy(errorCode) || errorCode === ErrorCode.OPERATION_NOT_ATTEMPTED;
      if (!isRepeated || clock.monotonicMs() >= endMs) return clientErrorOf(errorCode, command);
      const pauseMs = config.number('add.partitions.to.txn.retry.backoff.ms');
      await sleep(clock, pauseMs);
    }
  }

  #ask(command: AddPartitionsCommand): Promise<number> {
    const nodeId = this.#coordinatorOf(command.transactionalId);
    if (nodeId === -1) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    let queue = this.#queues.get(nodeId);
    if (queue === undefined) {
      // Nodes that have left the cluster are forgotten here.
      for (const [id, { isIdle }] of this.#queues) if (isIdle) this.#queues.delete(id);
      queue = new RequestQueue(nodeId, this.#options.nodeRequests);
      this.#queues.set(nodeId, queue);
    }
    return queue.add(command);
  }

  /** The leader of the partition that has the transactional id, as the metadata names it; -1 if there is none. */
  #coordinatorOf(transactionalId: string): number {
    const partitions = this.#options.metadata.topic(TRANSACTION_STATE)?.partitions ?? [];
    if (partitions.length === 0) return -1;
    return partitions[coordinatorPartition(transactionalId, partitions.length)]?.leaderId ?? -1;
  }
}

/** Maps a coordinator's error to the one that producers expect from a partition. */
function clientErrorOf(errorCode: number, { knowsAbortable }: AddPartitionsCommand): number {
  switch (errorCode) {
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    case ErrorCode.TRANSACTION_ABORTABLE:
      return knowsAbortable ? errorCode : ErrorCode.INVALID_TXN_STATE;
    case ErrorCode.CLUSTER_AUTHORIZATION_FAILED:
      return ErrorCode.INVALID_TXN_STATE;
    case ErrorCode.OPERATION_NOT_ATTEMPTED:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    default:
      return errorCode;
  }
}
