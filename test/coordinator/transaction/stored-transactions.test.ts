import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StoredTransactions } from '../../../src/coordinator/index.ts';
import { eachStoredRecord } from '../../../src/coordinator/stored-records.ts';
import { NONE, PRODUCER_EPOCH_MAX, type Transaction } from '../../../src/coordinator/transaction/core/model.ts';
import {
  completed,
  created,
  ended,
  endedWithNextEpoch,
  withPartitions,
} from '../../../src/coordinator/transaction/core/transitions.ts';
import { transactionCodec } from '../../../src/coordinator/transaction/record-codec.ts';
import { transactionBatch } from '../support/transaction-batch.ts';

const LOG = { topic: 't', topicId: 'id', partition: 0, isComplete: false };
const STARTED = created(7, 60_000, 0);

/** The records of transactions in t-0, three for each: open, decided, complete. */
function history(protocol: 1 | 2, commits: readonly boolean[], first = STARTED): Transaction[] {
  const records: Transaction[] = [];
  for (const each of commits) {
    const open = withPartitions(records.at(-1) ?? first, new Map([['t', new Set([0])]]), protocol, 0);
    const newId = open.producerEpoch === PRODUCER_EPOCH_MAX ? 8 : NONE;
    const decided = protocol === 1 ? ended(open, each, 0) : endedWithNextEpoch(open, each, newId, 0);
    records.push(open, decided, completed(decided, 0));
  }
  return records;
}

/** Whether the transaction that is open in t-0 is committed. `complete` names the logs that lack nothing. */
function commits(
  records: readonly (Transaction | null)[],
  { epoch = 0, complete = [] as readonly string[], committedOffset = records.length, partition = 0 } = {},
): boolean {
  const open = [
    {
      producerId: 7,
      producerEpoch: epoch,
      lastSequence: 0,
      lastTimestampMs: 0,
      coordinatorEpoch: 0,
      currentTxnStartOffset: 0,
    },
  ];
  const stored = new StoredTransactions(open);
  const batch = transactionBatch(records.map((value) => ({ transactionalId: 'tx', value })));
  stored.add({ ...LOG, isComplete: complete.includes('coordinator') }, committedOffset, batch);
  return stored.outcomesIn({ ...LOG, partition, isComplete: complete.includes('partition') }, open)[0]!.commits;
}

describe('a recovery and a transaction of protocol 1', () => {
  const both = ['coordinator', 'partition'];
  const records = history(1, [false, true]);

  it('commits only if both logs are complete', () => {
    const decided = records.slice(0, -1);
    const outcomes = [[], ['coordinator'], ['partition'], both].map((complete) => commits(decided, { complete }));
    assert.deepEqual(outcomes, [false, false, false, true]);
  });

  it('commits only while the last record is a commit that waits for this marker', () => {
    const outcomes = records.map((_, at) => commits(records.slice(0, at + 1), { complete: both }));
    assert.deepEqual(outcomes, [false, false, false, false, true, false]);
    assert.equal(commits(records.slice(0, -1), { complete: both, partition: 1 }), false);
    assert.equal(commits(records.slice(0, -1), { complete: both, epoch: 1 }), false);
    assert.equal(commits([...records.slice(0, -1), null], { complete: both }), false);
  });
});

describe('a recovery and a transaction of protocol 2', () => {
  it('takes the decision of its own epoch, however far the coordinator has come', () => {
    const records = history(2, [true, false, true]).slice(0, -1);
    assert.deepEqual(
      [0, 1, 2, 3].map((epoch) => commits(records, { epoch })),
      [true, false, true, false],
    );
  });

  it('ignores a decision that another leader may have replaced', () => {
    const records = history(2, [true]);
    assert.equal(commits(records.slice(0, 2), { committedOffset: 1 }), false);
    assert.equal(commits(records.slice(0, 2), { committedOffset: 1, complete: ['coordinator'] }), true);
    assert.equal(commits(records, { committedOffset: 1 }), true);
  });

  it('finds the commit of the last epoch under the next producer id', () => {
    const records = history(2, [true], { ...STARTED, producerEpoch: PRODUCER_EPOCH_MAX });
    for (const record of records.slice(1)) assert.equal(commits([record], { epoch: PRODUCER_EPOCH_MAX }), true);
  });

  it('has no proof in an epoch that also had an abort of protocol 1', () => {
    const earlier = history(1, [false]);
    assert.equal(commits([...earlier, ...history(2, [true], earlier.at(-1))]), false);
  });
});

it('a recovery deletes each transactional id in its own partition, in batches of limited size', () => {
  const stored = new StoredTransactions([]);
  const ids = Array.from({ length: 100 }, (_, at) => String(at).padEnd(10_000));
  const records = ids.map((transactionalId) => ({ transactionalId, value: STARTED }));
  stored.add(LOG, 0, transactionBatch([...records, { transactionalId: ids[0]!, value: null }]));
  stored.add({ ...LOG, partition: 1 }, 0, transactionBatch([{ transactionalId: 'other', value: STARTED }]));
  const deleted: unknown[] = [];
  for (const batch of stored.tombstones(0, 0)) {
    assert.ok(batch.length < 300_000);
    eachStoredRecord(batch, (key, value) => deleted.push(transactionCodec.decode(key, value)));
  }
  assert.deepEqual(
    deleted,
    ids.slice(1).map((transactionalId) => ({ transactionalId, value: null })),
  );
});
