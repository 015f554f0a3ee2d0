import type { ClusterPlan } from '../../../sim/cluster/index.ts';
import { PendingOffsets } from '../../../src/coordinator/group/core/offsets/pending.ts';
import { MarkerSender } from '../../../src/coordinator/transaction/markers/marker-sender.ts';

import { TransactionTable } from '../../../src/log/state/transaction-table.ts';
import { UnifiedLog } from '../../../src/log/unified-log.ts';
import { type TxnOffsetCommitRequest, txnOffsetCommitApi } from '../../../src/protocol/generated/txn-offset-commit.ts';
import type { Reader } from '../../../src/protocol/index.ts';
import { startServer } from '../../../src/server/server.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';

const ABORT_INTERVAL = 'transaction.abort.timed.out.transaction.cleanup.interval.ms';

const hasTransactions = ({ load }: ClusterPlan): boolean => load.transactions !== undefined;
const hasChain = ({ load }: ClusterPlan): boolean => (load.transactions?.chain ?? 0) > 0;

/** Lets the coordinator of a group take the transactions of some producers for committed, or for aborted. */
function endsAs(committed: boolean): () => void {
  return patch(PendingOffsets.prototype, 'end', ({ value: end }) => ({
    value(this: PendingOffsets, producerId: number) {
      return end.call(this, producerId, committed);
    },
  }));
}

/** Members often fall silent until another one has their partitions, and then continue. */
function withStalls(plan: ClusterPlan): ClusterPlan {
  const { transactions } = plan.load;
  if (transactions === undefined) return plan;
  const load = { ...plan.load, sessionTimeoutMs: 600, transactions: { ...transactions, stallPermille: 200 } };
  return { ...plan, load };
}

/** Bugs in the transactions of servers. */
export const transactionMutants: readonly ClusterMutant[] = [
  {
    name: 'show the records of aborted transactions',
    bug: 'read_committed consumers get records that were never committed',
    seedsMax: 20,
    needs: hasTransactions,
    sabotage: () => patch(TransactionTable.prototype, 'abortedIn', () => ({ value: () => [] })),
  },
  {
    name: 'read beyond the last stable offset',
    bug: 'read_committed consumers get records of open transactions, which may be aborted later',
    seedsMax: 60,
    needs: hasTransactions,
    sabotage: () =>
      patch(UnifiedLog.prototype, 'lastStableOffset', () => ({
        get(this: UnifiedLog) {
          return this.highWatermark;
        },
      })),
  },
  {
    name: 'store the offsets of aborted transactions',
    bug: 'a consume-transform-produce chain leaves out inputs',
    seedsMax: 60,
    needs: hasChain,
    sabotage: () => endsAs(true),
  },
  {
    name: 'lose the offsets of committed transactions',
    bug: 'a consume-transform-produce chain processes inputs twice',
    seedsMax: 60,
    needs: hasChain,
    sabotage: () => endsAs(false),
  },
  {
    name: 'forget a marker',
    bug: 'a partition takes a transaction for a part of the next one, which may end in another way',
    seedsMax: 20,
    needs: hasTransactions,
    sabotage: () =>
      patch(MarkerSender.prototype, 'send', ({ value: send }) => ({
        value(this: MarkerSender, ...[transaction, done]: Parameters<MarkerSender['send']>) {
          const partitions = new Map(transaction.partitions);
          for (const [topic, numbers] of partitions) {
            if (numbers.size > 1) partitions.set(topic, new Set([...numbers].slice(1)));
          }
          return send.call(this, { ...transaction, partitions }, done);
        },
      })),
  },
  {
    name: 'let members of earlier generations commit offsets in transactions',
    bug: 'a member that no longer owns its partitions processes inputs a second time',
    seedsMax: 120,
    needs: ({ load }) => load.transactions?.chain === 2,
    adapt: withStalls,
    sabotage: () =>
      patch(txnOffsetCommitApi, 'readRequest', ({ value: read }) => ({
        value: (reader: Reader, version: number) => {
          const request: TxnOffsetCommitRequest = read(reader, version);
          return { ...request, generationId: -1, memberId: '' };
        },
      })),
  },
  {
    name: 'never abort an abandoned transaction',
    bug: 'the transaction of a producer that died holds back read_committed consumers for ever',
    seedsMax: 60,
    needs: hasTransactions,
    parts: {
      startServer: (options, dependencies) => {
        const settings = new Map([...options.settings, [ABORT_INTERVAL, '2000000000']]);
        return startServer({ ...options, settings }, dependencies);
      },
    },
  },
];
