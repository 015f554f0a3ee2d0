import { AclOperation, AclResource, type ApiHandler } from '../../../api/index.ts';
import { Steps } from '../../../base/index.ts';
import { listTransactionsApi } from '../../../protocol/generated/list-transactions.ts';
import {
  ErrorCode,
  type ListTransactionsRequest,
  type ListTransactionsResponseInput,
  type ListTransactionsResponseTransactionStateInput,
} from '../../../protocol/index.ts';
import { isSelected, STATE_NAMES } from '../core/index.ts';
import type { TransactionCoordinator } from '../transaction-coordinator.ts';

/** Compiles patterns in RE2's syntax to tests for whole names; undefined for one that is not valid. */
export interface PatternCompiler {
  load(): Promise<void>;
  compile(pattern: string): ((name: string) => boolean) | undefined;
}

/** ListTransactions, versions 0 to 2: the transactional ids that this node coordinates. Admin clients ask all nodes. */
export function listTransactionsHandler(
  { runtime }: TransactionCoordinator,
  patterns: PatternCompiler,
): ApiHandler<ListTransactionsRequest, ListTransactionsResponseInput> {
  return {
    api: listTransactionsApi,
    minVersion: 0,
    maxVersion: 2,
    access: 'each',
    async handle(context, { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern: pattern }) {
      const refuse = (errorCode: number) => ({ errorCode, unknownStateFilters: [], transactionStates: [] });
      const hasPattern = pattern !== null && pattern !== '';
      if (hasPattern) await patterns.load();
      const matches = hasPattern ? patterns.compile(pattern) : () => true;
      if (matches === undefined) return refuse(ErrorCode.INVALID_REGULAR_EXPRESSION);

      const known = stateFilters.map((name) => STATE_NAMES.indexOf(name));
      const filter = {
        states: new Set(known),
        producerIds: new Set(producerIdFilters),
        durationMsMin: durationFilter,
        matches,
      };
      const isVisible = (transactionalId: string) =>
        context.permits(AclOperation.Describe, AclResource.TransactionalId, transactionalId);
      const transactionStates: ListTransactionsResponseTransactionStateInput[] = [];
      const coordinators = await runtime.allCoordinators();
      if (typeof coordinators === 'number') return refuse(coordinators);
      const steps = new Steps(runtime.clock);
      const nowMs = runtime.clock.wallMs();
      for (const { core } of coordinators) {
        for (const [transactionalId, transaction] of core.transactions) {
          if (isSelected(transactionalId, transaction, filter, nowMs) && isVisible(transactionalId)) {
            const { producerId, state } = transaction;
            transactionStates.push({ transactionalId, producerId, transactionState: STATE_NAMES[state]! });
          }
          if (steps.isOver) await steps.next();
        }
      }
      const errorCodes = await Promise.all(coordinators.map((coordinator) => coordinator.whenCommitted()));
      if (errorCodes.some((errorCode) => errorCode !== ErrorCode.NONE)) {
        return refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      }
      const unknownStateFilters = stateFilters.filter((_name, at) => known[at] === -1);
      return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
    },
  };
}
