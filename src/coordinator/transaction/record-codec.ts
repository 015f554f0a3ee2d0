import { transactionLogRecord as layout } from '../../protocol/generated/records/transaction-log.ts';
import { CodecError, coordinatorRecordType, type Writer } from '../../protocol/index.ts';
import { encodeKey, encodeValue, type RecordCodec } from '../runtime/index.ts';
import {
  NO_PARTITIONS,
  NONE,
  type Partitions,
  PRODUCER_EPOCH_MAX,
  STATE_NAMES,
  type Transaction,
  TransactionState,
} from './core/model.ts';
import type { TransactionRecord } from './core/transaction-core.ts';

/** The records of `__transaction_state`, in Kafka's format. */
export const transactionCodec: RecordCodec<TransactionRecord> = {
  encode({ transactionalId, value }, writer) {
    return { key: encodeKey(writer, layout, { transactionalId }), value: value && encodeTransaction(value, writer) };
  },
  decode(key, value) {
    if (coordinatorRecordType(key) !== layout.recordType) return undefined;
    const { transactionalId } = layout.decodeKey(key);
    return { transactionalId, value: value && decodeTransaction(value) };
  },
};

function encodeTransaction(transaction: Transaction, writer: Writer): Buffer {
  const { state, timeoutMs, partitions, startMs, updatedMs, clientVersion } = transaction;
  return encodeValue(writer, layout, {
    producerId: transaction.producerId,
    previousProducerId: transaction.previousProducerId,
    nextProducerId: transaction.nextProducerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: timeoutMs,
    transactionStatus: state,
    transactionPartitions: state === TransactionState.Empty ? null : arrayOf(partitions),
    transactionLastUpdateTimestampMs: updatedMs,
    transactionStartTimestampMs: startMs,
    clientTransactionVersion: clientVersion,
  });
}

function decodeTransaction(buffer: Buffer): Transaction {
  const value = layout.decodeValue(buffer);
  if (STATE_NAMES[value.transactionStatus] === undefined) {
    throw new CodecError(`the state of a transaction is ${value.transactionStatus}, which is unknown`);
  }
  const transaction: Transaction = {
    state: value.transactionStatus as TransactionState,
    producerId: value.producerId,
    producerEpoch: value.producerEpoch,
    previousProducerId: value.previousProducerId,
    nextProducerId: value.nextProducerId,
    lastProducerEpoch: NONE,
    timeoutMs: value.transactionTimeoutMs,
    partitions:
      value.transactionPartitions === null || value.transactionPartitions.length === 0
        ? NO_PARTITIONS
        : new Map(value.transactionPartitions.map(({ topic, partitionIds }) => [topic, new Set(partitionIds)])),
    startMs: value.transactionStartTimestampMs,
    updatedMs: value.transactionLastUpdateTimestampMs,
    clientVersion: value.clientTransactionVersion === 2 ? 2 : value.clientTransactionVersion === 1 ? 1 : 0,
  };
  return { ...transaction, lastProducerEpoch: lastEpochOf(transaction) };
}

/**
 * Kafka's format lacks the epoch with which a producer may repeat its last request. It follows from the state if the
 * end of a transaction has raised the epoch; otherwise a producer that repeats a request after a failover is fenced.
 */
function lastEpochOf({ state, producerEpoch, previousProducerId, clientVersion }: Transaction): number {
  if (producerEpoch === 0) return previousProducerId === NONE ? NONE : PRODUCER_EPOCH_MAX;
  const isOpen = state === TransactionState.Empty || state === TransactionState.Ongoing;
  return isOpen || clientVersion !== 2 ? NONE : producerEpoch - 1;
}

function arrayOf(partitions: Partitions): { topic: string; partitionIds: number[] }[] {
  return [...partitions].map(([topic, numbers]) => ({ topic, partitionIds: [...numbers] }));
}
