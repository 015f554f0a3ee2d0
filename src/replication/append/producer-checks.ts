import type { ActiveProducer, PartitionLog } from '../../log/index.ts';
import { batchHeader, ControlType, ErrorCode, readControlRecord } from '../../protocol/index.ts';
import type { AppendOptions } from '../types.ts';
import { type AppendVerdict, refuse } from './append-verdict.ts';
import type { FirstGaps } from './first-gaps.ts';
import type { TransactionGuards } from './transaction-guards.ts';

// Checks a producer's next batch against its state in the log (Kafka's ProducerStateManager and ProducerAppendInfo;
// KIP-98, KIP-890). Each check returns undefined if the batch may be appended.

const EARLIER_FAILED = 'The batch before this one was not stored; send both again.';

/** Checks the epoch, the sequence and the transaction of a client's batch. */
export function checkClientProducer(
  records: Buffer,
  options: AppendOptions,
  log: PartitionLog,
  guards: TransactionGuards,
  gaps: FirstGaps | undefined,
): AppendVerdict | undefined {
  const producerId = batchHeader.exactProducerId(records, 0);
  if (producerId < 0) return undefined;
  const producerEpoch = batchHeader.producerEpoch(records, 0);
  const baseSequence = batchHeader.baseSequence(records, 0);
  const lastSequence = batchHeader.lastSequence(records, 0);
  const verdict = log.producers.checkSequence(producerId, producerEpoch, baseSequence, lastSequence);
  if (verdict.kind === 'duplicate') {
    const { baseOffset, lastIndex, appendTimeMs } = verdict;
    const lastOffset = baseOffset + batchHeader.lastOffsetDelta(records, 0);
    return { kind: 'duplicate', baseOffset, lastOffset, lastIndex, appendTimeMs };
  }
  if (verdict.kind === 'invalid-producer-epoch') return refuse(ErrorCode.INVALID_PRODUCER_EPOCH, verdict.message);
  const { followsUnacknowledged = false } = options;
  if (followsUnacknowledged || gaps !== undefined) {
    // A producer that the log does not know may begin at any sequence, so this batch could overtake an earlier one.
    const lacksEarlier =
      verdict.kind === 'out-of-order-sequence' || (baseSequence > 0 && log.producers.find(producerId) === undefined);
    // All clients retry this error, and keep their sequence numbers.
    if (lacksEarlier && (followsUnacknowledged || gaps?.add(producerId, producerEpoch, baseSequence) === true)) {
      return refuse(ErrorCode.NOT_ENOUGH_REPLICAS, EARLIER_FAILED);
    }
  }
  const isTransactional = batchHeader.isTransactional(records, 0);
  if (isTransactional) {
    const refusal = checkTransaction(records, options, log.producers.find(producerId), guards);
    if (refusal !== undefined) return refusal;
  }
  if (verdict.kind === 'out-of-order-sequence') return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, verdict.message);
  if (verdict.inTransaction === true && !isTransactional) {
    return refuse(ErrorCode.INVALID_TXN_STATE, `Producer ${producerId} must end its transaction first`);
  }
  return undefined;
}

/** Checks the epoch and the transaction of a coordinator's batch, and markers. Most batches have no producer. */
export function checkCoordinatorProducer(
  records: Buffer,
  options: AppendOptions,
  log: PartitionLog,
  guards: TransactionGuards,
): AppendVerdict | undefined {
  const producerId = batchHeader.exactProducerId(records, 0);
  if (producerId < 0) return undefined;
  const known = log.producers.find(producerId);
  const producerEpoch = batchHeader.producerEpoch(records, 0);
  if (known !== undefined && producerEpoch < known.producerEpoch) return refuseEpoch(known, producerEpoch);
  if (batchHeader.isControl(records, 0)) return checkMarker(records, options, log, known, guards);
  return batchHeader.isTransactional(records, 0) ? checkTransaction(records, options, known, guards) : undefined;
}

/** A batch may continue a transaction. It may open one only if the coordinator knows of it, and will end it. */
function checkTransaction(
  records: Buffer,
  { guard }: AppendOptions,
  known: ActiveProducer | undefined,
  guards: TransactionGuards,
): AppendVerdict | undefined {
  const producerEpoch = batchHeader.producerEpoch(records, 0);
  if (known !== undefined && known.currentTxnStartOffset !== -1) {
    if (known.producerEpoch === producerEpoch) return undefined;
    const message = `The marker that ends the previous transaction of producer ${known.producerId} is missing`;
    return refuse(ErrorCode.CONCURRENT_TRANSACTIONS, message);
  }
  const errorCode = guard === undefined ? ErrorCode.INVALID_TXN_STATE : guards.errorOf(guard);
  if (errorCode !== ErrorCode.NONE) return refuse(errorCode, 'The transaction of these records has ended');
  const { producer } = guard!;
  const { baseSequence } = producer;
  // From version 2 on, a producer begins at 0 in each partition of each transaction. Otherwise, a sequence of which the
  // log knows nothing is accepted, since the producer may have been forgotten.
  const isGap = producer.transactionVersion === 2 && known === undefined && baseSequence > 0;
  if (isGap || guards.isOvertaking(producer)) {
    const message = `Producer ${producer.producerId} sent sequence ${baseSequence} before earlier ones`;
    return refuse(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, message);
  }
  return undefined;
}

function checkMarker(
  records: Buffer,
  { transactionVersion = 1 }: AppendOptions,
  log: PartitionLog,
  known: ActiveProducer | undefined,
  guards: TransactionGuards,
): AppendVerdict | undefined {
  const { type, coordinatorEpoch } = readControlRecord(records, 0);
  if (type !== ControlType.Commit && type !== ControlType.Abort) return undefined;
  const producerEpoch = batchHeader.producerEpoch(records, 0);
  const isOpen = known !== undefined && known.currentTxnStartOffset !== -1;
  if (known !== undefined && producerEpoch === known.producerEpoch && isOpen && transactionVersion === 2) {
    // This marker repeats the marker of the previous transaction.
    return refuseEpoch(known, producerEpoch);
  }
  if (known !== undefined && coordinatorEpoch < known.coordinatorEpoch) {
    const message = `The coordinator has epoch ${coordinatorEpoch}, but epoch ${known.coordinatorEpoch} was seen already`;
    return refuse(ErrorCode.TRANSACTION_COORDINATOR_FENCED, message);
  }
  guards.onMarker(batchHeader.exactProducerId(records, 0), producerEpoch);
  const isRepeated = !isOpen && producerEpoch === known?.producerEpoch && coordinatorEpoch === known.coordinatorEpoch;
  // Acknowledged when all that is in the log now is committed, the first marker included.
  if (!isRepeated) return undefined;
  return { kind: 'duplicate', baseOffset: -1, lastOffset: -1, lastIndex: log.lastIndex, appendTimeMs: -1 };
}

function refuseEpoch({ producerId, producerEpoch: knownEpoch }: ActiveProducer, producerEpoch: number): AppendVerdict {
  const message = `Producer ${producerId} has epoch ${producerEpoch}, but epoch ${knownEpoch} was seen already`;
  return refuse(ErrorCode.INVALID_PRODUCER_EPOCH, message);
}
