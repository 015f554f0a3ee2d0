import { isEnding, TransactionState } from './model.ts';
import { abort } from './start-producer.ts';
import type { TransactionCore } from './transaction-core.ts';

/**
 * Resumes the previous coordinator's work: sends the markers of decided transactions, and aborts timed-out ones. Yields
 * between steps.
 */
export function* resumeTransactions(core: TransactionCore): Generator<void> {
  for (const transactionalId of [...core.unfinished.keys()]) {
    const transaction = core.transactions.get(transactionalId);
    if (transaction !== undefined && isEnding(transaction)) core.sendMarkers(transactionalId, transaction);
    yield;
  }
  yield* abortTimedOut(core);
}

/** Aborts the transactions that are open for longer than their producer allowed. */
export function* abortTimedOut(core: TransactionCore): Generator<void> {
  for (const transactionalId of [...core.unfinished.keys()]) {
    const transaction = core.transactions.get(transactionalId);
    const nowMs = core.environment.monotonicMs();
    // Another transaction may have begun during a pause.
    const openMs = nowMs - (core.unfinished.get(transactionalId) ?? nowMs);
    if (transaction?.state === TransactionState.Ongoing && openMs > transaction.timeoutMs) {
      const { producerId, producerEpoch, timeoutMs } = transaction;
      // If no producer id is available, the next run tries again.
      if (abort(core, transactionalId)) {
        const fields = { transactionalId, producerId, producerEpoch, openMs, timeoutMs };
        core.environment.logger.warn(fields, 'aborting a transaction that exceeded its timeout');
      }
    }
    yield;
  }
}

/** Forgets the transactional ids that were not used for a long time and have no open transaction. */
export function* expireIds(core: TransactionCore, nowMs = core.nowMs): Generator<void> {
  const { settings, logger } = core.environment;
  const expiredBeforeMs = nowMs - settings.idExpirationMs;
  let ids = 0;
  for (const [transactionalId, { updatedMs }] of core.transactions) {
    if (updatedMs <= expiredBeforeMs && !core.unfinished.has(transactionalId)) {
      // Records of one turn of the event loop are written to the log together.
      core.change([{ transactionalId, value: null }], () => {});
      ids += 1;
    }
    yield;
  }
  if (ids > 0) logger.info({ ids }, 'expired transactional ids that were not used for a long time');
}
