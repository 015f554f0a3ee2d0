/** The states of a transaction, with Kafka's codes in the log. Kafka uses the last two only in memory. */
export const TransactionState = {
  Empty: 0,
  Ongoing: 1,
  PrepareCommit: 2,
  PrepareAbort: 3,
  CompleteCommit: 4,
  CompleteAbort: 5,
  Dead: 6,
  PrepareEpochFence: 7,
} as const;
export type TransactionState = (typeof TransactionState)[keyof typeof TransactionState];

/** The names of the states, indexed by their codes, as tools show them. */
export const STATE_NAMES: readonly string[] = Object.keys(TransactionState);

/**
 * The protocol that the client used: with 2 (KIP-890), each end of a transaction raises the epoch, so that nothing late
 * can enter the next transaction.
 */
export type TransactionVersion = 0 | 1 | 2;

/** Topics with the numbers of their partitions. */
export type Partitions = ReadonlyMap<string, ReadonlySet<number>>;

export interface ProducerIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The state of a transactional id. Everything except `lastProducerEpoch` is in the log. */
export interface Transaction extends ProducerIdentity {
  readonly state: TransactionState;
  /**
   * The producer's id in its last transaction, if it then got a new one because its epochs were exhausted. -1: none.
   */
  readonly previousProducerId: number;
  /** While the transaction ends: the producer's id, with epoch 0, for its next one. -1: it keeps its id and epoch. */
  readonly nextProducerId: number;
  /**
   * The epoch with which the producer requested the current one, so that it can retry that request. -1: no retry is
   * allowed.
   */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly partitions: Partitions;
  /** When the first partition was added, milliseconds since the epoch; -1 before the first transaction. */
  readonly startMs: number;
  readonly updatedMs: number;
  readonly clientVersion: TransactionVersion;
}

export const NONE = -1;
export const NO_PARTITIONS: Partitions = new Map();

/** The largest epoch. Only markers have it, so that the coordinator can fence every producer. */
export const EPOCH_MAX = 32_767;
/** The largest epoch of a producer. */
export const PRODUCER_EPOCH_MAX = EPOCH_MAX - 1;

/** Whether the transaction is decided, but some partitions may not have their marker yet. */
export function isEnding({ state }: Transaction): boolean {
  return state === TransactionState.PrepareCommit || state === TransactionState.PrepareAbort;
}

/** The id and epoch with which the producer continues. While a transaction ends, its markers may have others. */
export function identityOf({ producerId, producerEpoch, nextProducerId }: Transaction): ProducerIdentity {
  return nextProducerId === NONE ? { producerId, producerEpoch } : { producerId: nextProducerId, producerEpoch: 0 };
}

export function hasPartition(partitions: Partitions, topic: string, partition: number): boolean {
  return partitions.get(topic)?.has(partition) === true;
}
