import { ErrorCode } from '../../../protocol/index.ts';
import { identityError } from './add-partitions.ts';
import {
  identityOf,
  isEnding,
  NONE,
  PRODUCER_EPOCH_MAX,
  type ProducerIdentity,
  type Transaction,
  TransactionState,
} from './model.ts';
import { failedProducer, type ProducerResult } from './start-producer.ts';
import type { TransactionCore } from './transaction-core.ts';
import { completed, ended, endedWithNextEpoch } from './transitions.ts';

export interface EndCommand extends ProducerIdentity {
  readonly transactionalId: string;
  readonly commits: boolean;
  /** The client uses protocol 2 (KIP-890): it continues with the id and epoch of the response. */
  readonly raisesEpoch: boolean;
}

type Reply = (result: ProducerResult) => void;

/**
 * EndTxn: commits or aborts the producer's transaction. Replies when the decision is committed; the markers follow. A
 * producer that repeats its request gets the same response again.
 */
export function endTransaction(core: TransactionCore, command: EndCommand, reply: Reply): void {
  const transaction = core.transactions.get(command.transactionalId);
  if (transaction !== undefined && isRepeated(transaction, command)) {
    if (commits(transaction) === command.commits) repeat(core, transaction, reply);
    else reply(failedProducer(ErrorCode.INVALID_TXN_STATE));
    return;
  }
  const errorCode = identityError(transaction, command);
  if (transaction === undefined || errorCode !== ErrorCode.NONE) {
    reply(failedProducer(errorCode));
    return;
  }
  if (transaction.state === TransactionState.Ongoing) {
    end(core, command, transaction, reply);
    return;
  }
  // With protocol 2, the coordinator learns of a transaction with its first write, so there may be nothing to abort.
  if (!command.raisesEpoch || command.commits) {
    reply(failedProducer(ErrorCode.INVALID_TXN_STATE));
    return;
  }
  if (!isEnding(transaction)) {
    end(core, command, transaction, reply);
    return;
  }
  core.whenEnded(
    command.transactionalId,
    () => {
      const present = core.transactions.get(command.transactionalId);
      const error = identityError(present, command);
      if (present === undefined || error !== ErrorCode.NONE) reply(failedProducer(error));
      else if (isEnding(present)) reply(failedProducer(ErrorCode.CONCURRENT_TRANSACTIONS));
      else end(core, command, present, reply);
    },
    (error) => reply(failedProducer(error)),
  );
}

function end(core: TransactionCore, command: EndCommand, transaction: Transaction, reply: Reply): void {
  const { transactionalId } = command;
  const decided = decide(core, command, transaction);
  if (decided === undefined) {
    reply(failedProducer(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    return;
  }
  const done = (errorCode: number): void => {
    reply(errorCode === ErrorCode.NONE ? { errorCode, ...identityOf(decided) } : failedProducer(errorCode));
  };
  if (transaction.state === TransactionState.Ongoing) core.decide(transactionalId, decided, done);
  else core.change([{ transactionalId, value: completed(decided, core.nowMs) }], done);
}

/** Returns the decided transaction; undefined if it needs a new producer id and there is none now. */
function decide(core: TransactionCore, command: EndCommand, transaction: Transaction): Transaction | undefined {
  if (!command.raisesEpoch) return ended(transaction, command.commits, core.nowMs);
  const isUsedUp = transaction.producerEpoch >= PRODUCER_EPOCH_MAX;
  const newProducerId = isUsedUp ? core.environment.takeProducerId() : NONE;
  if (newProducerId === undefined) return undefined;
  const value =
    transaction.state === TransactionState.Ongoing ? transaction : { ...transaction, partitions: new Map() };
  return endedWithNextEpoch(value, command.commits, newProducerId, core.nowMs);
}

/** Whether the producer has ended this very transaction before, and did not receive the response. */
function isRepeated(transaction: Transaction, command: EndCommand): boolean {
  const { state } = transaction;
  if (state === TransactionState.Empty || state === TransactionState.Ongoing) return false;
  if (!command.raisesEpoch) return identityError(transaction, command) === ErrorCode.NONE;
  // An older epoch could be that of a fenced producer if the end of the transaction did not raise it.
  if (transaction.clientVersion !== 2) return false;
  const { producerId, producerEpoch } = command;
  const present = identityOf(transaction);
  if (present.producerId === producerId) return present.producerEpoch === producerEpoch + 1;
  const isUsedUp = producerEpoch === PRODUCER_EPOCH_MAX && present.producerEpoch === 0;
  return isUsedUp && producerId === transaction.previousProducerId;
}

function commits({ state }: Transaction): boolean {
  return state === TransactionState.PrepareCommit || state === TransactionState.CompleteCommit;
}

function repeat(core: TransactionCore, transaction: Transaction, reply: Reply): void {
  core.whenCommitted((errorCode) => {
    reply(errorCode === ErrorCode.NONE ? { errorCode, ...identityOf(transaction) } : failedProducer(errorCode));
  });
}
