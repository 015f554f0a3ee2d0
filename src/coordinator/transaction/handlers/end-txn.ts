import { AclOperation, AclResource, type ApiHandler } from '../../../api/index.ts';
import { endTxnApi } from '../../../protocol/generated/end-txn.ts';
import { type EndTxnRequest, type EndTxnResponseInput, ErrorCode } from '../../../protocol/index.ts';
import { ask } from '../../runtime/index.ts';
import { endTransaction, failedProducer } from '../core/index.ts';
import type { TransactionCoordinator } from '../transaction-coordinator.ts';
import { clientErrorOf } from './client-error.ts';

const FENCED_VERSION = 2;
/** From this version on, the client continues with the id and epoch of the response (KIP-890). */
const RAISED_EPOCH_VERSION = 5;

/** EndTxn, versions 0 to 5: commits or aborts a transaction. */
export function endTxnHandler(transactions: TransactionCoordinator): ApiHandler<EndTxnRequest, EndTxnResponseInput> {
  return {
    api: endTxnApi,
    minVersion: 0,
    maxVersion: 5,
    access(context, { transactionalId }) {
      const errorCode = context.authorize(AclOperation.Write, AclResource.TransactionalId, transactionalId);
      return errorCode === ErrorCode.NONE ? undefined : failedProducer(errorCode);
    },
    async handle({ apiVersion }, { transactionalId, producerId, producerEpoch, committed: commits }) {
      if (transactionalId === '') return failedProducer(ErrorCode.INVALID_REQUEST);
      const raisesEpoch = apiVersion >= RAISED_EPOCH_VERSION;
      const command = { transactionalId, producerId, producerEpoch, commits, raisesEpoch };
      const result = await ask(transactions.runtime, transactionalId, failedProducer, (core, reply) =>
        endTransaction(core, command, reply),
      );
      const errorCode = clientErrorOf(result.errorCode, apiVersion >= FENCED_VERSION);
      return raisesEpoch ? { ...result, errorCode } : { errorCode };
    },
  };
}
