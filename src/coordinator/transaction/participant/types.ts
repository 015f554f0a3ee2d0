/** Requests from a node that takes part in a transaction to that transaction's coordinator. */
export interface TransactionParticipant {
  /**
   * Adds partitions to an open transaction, or verifies that they are in it, before something of the transaction is
   * written to them. Resolves with 0, or with the first error of these partitions. Never rejects.
   *
   * Waits up to `add.partitions.to.txn.retry.backoff.max.ms` while the coordinator is not ready or still ends the
   * previous transaction. After that the error is one of {@link isCoordinatorBusy}: nothing is known about the
   * transaction, and the client has to try again. Other errors are final.
   *
   * Calls of one turn of the event loop for the same transaction share a request, so a caller that needs a result for
   * each partition may make a call for each.
   */
  addPartitions(command: AddPartitionsCommand): Promise<number>;
}

export interface AddPartitionsCommand {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: readonly TransactionPartition[];
  /** True: the client adds partitions itself (protocol v1). False: writing to a partition adds it (v2). */
  readonly verifyOnly: boolean;
  /**
   * The client knows TRANSACTION_ABORTABLE, which is the error for a partition that is not in the transaction: Produce
   * from version 11 and TxnOffsetCommit from 4. Others get INVALID_TXN_STATE.
   */
  readonly knowsAbortable: boolean;
}

export interface TransactionPartition {
  readonly topic: string;
  readonly partition: number;
}
