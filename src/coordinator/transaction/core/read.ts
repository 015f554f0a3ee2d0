import { ErrorCode } from '../../../protocol/index.ts';
import { type Partitions, STATE_NAMES, type Transaction, TransactionState } from './model.ts';
import type { TransactionCore } from './transaction-core.ts';

export interface DescribedTransaction {
  readonly errorCode: number;
  readonly transactionalId: string;
  readonly transactionState: string;
  readonly transactionTimeoutMs: number;
  readonly transactionStartTimeMs: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: Partitions;
}

export function describeTransaction(core: TransactionCore, transactionalId: string): DescribedTransaction {
  const transaction = core.transactions.get(transactionalId);
  if (transaction === undefined) return failedDescription(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
  const { producerId, producerEpoch, state, timeoutMs, startMs, partitions } = transaction;
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: STATE_NAMES[state]!,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: startMs,
    producerId,
    producerEpoch,
    partitions,
  };
}

export function failedDescription(transactionalId: string, errorCode: number): DescribedTransaction {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    partitions: new Map(),
  };
}

/** The filter of a ListTransactions request. An empty set matches everything. */
export interface TransactionFilter {
  readonly states: ReadonlySet<number>;
  readonly producerIds: ReadonlySet<number>;
  /** Only transactions that started longer ago than this; negative: all. */
  readonly durationMsMin: number;
  readonly matches: (transactionalId: string) => boolean;
}

export function isSelected(
  transactionalId: string,
  { state, producerId, startMs }: Transaction,
  { states, producerIds, durationMsMin, matches }: TransactionFilter,
  nowMs: number,
): boolean {
  if (states.size > 0 && !states.has(state)) return false;
  if (producerIds.size > 0 && !producerIds.has(producerId)) return false;
  if (durationMsMin >= 0 && nowMs - startMs <= durationMsMin) return false;
  return matches(transactionalId);
}

/** The start of the transaction that is open for the longest time; undefined if none is open. */
export function oldestOpenMs(core: TransactionCore): number | undefined {
  let oldest: number | undefined;
  for (const transactionalId of core.unfinished.keys()) {
    const transaction = core.transactions.get(transactionalId);
    if (transaction?.state !== TransactionState.Ongoing) continue;
    if (oldest === undefined || transaction.startMs < oldest) oldest = transaction.startMs;
  }
  return oldest;
}
