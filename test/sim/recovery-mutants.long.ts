import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeRecoveryPlan, runRecovery } from '../../sim/recovery/index.ts';
import { NodeState, SurvivorRecovery } from '../../src/cluster/index.ts';
import { type StoredLog, StoredTransactions, type TransactionOutcome } from '../../src/coordinator/index.ts';
import { eachStoredRecord } from '../../src/coordinator/stored-records.ts';
import { isEnding, type Transaction, TransactionState } from '../../src/coordinator/transaction/core/model.ts';
import { transactionCodec } from '../../src/coordinator/transaction/record-codec.ts';
import type { ActiveProducer, PartitionLog } from '../../src/log/index.ts';
import { patch } from './mutants/cluster-mutant.ts';

const SEEDS_MAX = 200;

/** Ends open transactions by `decide`, which gets the coordinator's last record of the producer if it has their epoch. */
function byEqualEpochs(decide: (latest: Transaction) => 'commit' | 'leave' | undefined): () => void {
  const latest = new Map<number, Transaction>();
  const decisionOf = ({ producerId, producerEpoch }: ActiveProducer) => {
    const transaction = latest.get(Number(producerId));
    return transaction?.producerEpoch === producerEpoch ? decide(transaction) : undefined;
  };
  const undo = [
    patch(StoredTransactions.prototype, 'add', ({ value: add }) => ({
      value(this: StoredTransactions, log: StoredLog, committedOffset: number, batches: Buffer) {
        eachStoredRecord(batches, (key, bytes) => {
          const transaction = transactionCodec.decode(key, bytes)?.value;
          if (transaction) latest.set(transaction.producerId, transaction);
        });
        add.call(this, log, committedOffset, batches);
      },
    })),
    patch(StoredTransactions.prototype, 'outcomesIn', ({ value: outcomesIn }) => ({
      value(this: StoredTransactions, log: StoredLog, open: readonly ActiveProducer[]) {
        const ended = open.filter((producer) => decisionOf(producer) !== 'leave');
        return outcomesIn.call(this, log, ended).map((outcome: TransactionOutcome) => {
          return decisionOf(outcome.producer) === 'commit' ? { ...outcome, commits: true } : outcome;
        });
      },
    })),
  ];
  return () => {
    for (const each of undo) each();
  };
}

const MUTANTS = [
  {
    name: 'continue with the next term',
    invariant: 'leader epochs rise after a recovery',
    sabotage: () =>
      patch(SurvivorRecovery.prototype, 'termFor', () => ({ value: (log: PartitionLog) => log.hardState.term + 1 })),
  },
  {
    name: 'skip no producer ids',
    invariant: 'producer ids are not used again',
    sabotage: () => patch(SurvivorRecovery.prototype, 'nextProducerId', () => ({ value: () => 1 })),
  },
  {
    name: 'admit revoked folders',
    invariant: 'lost nodes stay away',
    sabotage: () => patch(NodeState.prototype, 'admit', () => ({ value: () => undefined })),
  },
  {
    name: 'apply the last commit of protocol 1 to any transaction of its epoch',
    invariant: 'a recovery commits only what was committed',
    sabotage: () =>
      byEqualEpochs(({ state, clientVersion }) =>
        state === TransactionState.PrepareCommit && clientVersion !== 2 ? 'commit' : undefined,
      ),
  },
  {
    name: 'leave a transaction of protocol 2 to the marker of the one before it',
    invariant: 'a recovery leaves no transaction open',
    sabotage: () => byEqualEpochs((latest) => (isEnding(latest) && latest.clientVersion === 2 ? 'leave' : undefined)),
  },
  {
    name: 'keep the transactional ids',
    invariant: 'a restarted producer can write',
    sabotage: () => patch(StoredTransactions.prototype, 'tombstones', () => ({ value: () => [] })),
  },
];

for (const { name, invariant, sabotage } of MUTANTS) {
  test(`the simulator finds the deliberate bug "${name}"`, async (t) => {
    t.after(sabotage());
    for (let seed = 1; seed <= SEEDS_MAX; seed++) {
      const { failure } = await runRecovery(makeRecoveryPlan(seed));
      if (failure === undefined) continue;
      assert.equal(failure.invariant, invariant, failure.message);
      t.diagnostic(`found by seed ${seed}`);
      return;
    }
    assert.fail(`not found by ${SEEDS_MAX} seeds`);
  });
}
