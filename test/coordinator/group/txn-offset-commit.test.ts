import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AclResource } from '../../../src/api/index.ts';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { offsetFetchHandler } from '../../../src/coordinator/group/handlers/offset-fetch.ts';
import { txnOffsetCommitHandler } from '../../../src/coordinator/group/handlers/txn-offset-commit.ts';
import type { AddPartitionsCommand } from '../../../src/coordinator/transaction/participant/index.ts';
import { writeTxnMarkersHandler } from '../../../src/coordinator/transaction/participant/index.ts';
import { batchHeader, ErrorCode } from '../../../src/protocol/index.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { turn } from '../support/fake-node.ts';

const GROUP = 'g';
const PRODUCER = { producerId: 7, producerEpoch: 1 };

/** A cluster whose coordinator of transactions the test plays. */
class Transactions {
  readonly cluster = new FakeCluster();
  readonly asked: AddPartitionsCommand[] = [];
  /** What the coordinator answers. */
  verdict: number = ErrorCode.NONE;

  static async start(): Promise<Transactions> {
    const transactions = new Transactions();
    await transactions.cluster.findCoordinator(0, { key: GROUP, keyType: 0, coordinatorKeys: [] });
    transactions.cluster.topic('t', 1);
    return transactions;
  }

  get home() {
    return this.cluster.partitions[this.cluster.groups.runtime.partitionFor(GROUP)]!;
  }

  async commit(version = 3, overrides: { groupId?: string; topic?: string; partition?: number } = {}): Promise<number> {
    const { groupId = GROUP, topic = 't', partition = 0 } = overrides;
    const participant = {
      addPartitions: async (command: AddPartitionsCommand) => {
        this.asked.push(command);
        return this.verdict;
      },
    };
    const { topics } = await this.cluster.ask((groups) => txnOffsetCommitHandler(groups, participant), version, {
      ...PRODUCER,
      transactionalId: 'app',
      groupId,
      generationId: -1,
      memberId: '',
      groupInstanceId: null,
      topics: [
        {
          name: topic,
          topicId: this.cluster.groups.topics.byName(topic)?.id ?? ZERO_UUID,
          partitions: [
            { partitionIndex: partition, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: null },
          ],
        },
      ],
    });
    return topics[0]!.partitions[0]!.errorCode;
  }

  async end(transactionResult: boolean): Promise<number> {
    const { clock } = this.cluster;
    const answer = await this.cluster.ask(
      (groups) =>
        writeTxnMarkersHandler({
          clock,
          partitions: { get: () => undefined, all: () => [], waitForRoom: () => undefined },
          config: { number: () => 1_000 } as never,
          endOffsets: (partition, end) => groups.endTransaction(partition, end),
        }),
      1,
      {
        markers: [
          {
            ...PRODUCER,
            transactionResult,
            coordinatorEpoch: 1,
            transactionVersion: 0,
            topics: [{ name: '__consumer_offsets', partitionIndexes: [this.home.partition] }],
          },
        ],
      },
    );
    return answer.markers[0]!.topics[0]!.partitions[0]!.errorCode;
  }

  async fetch(requireStable: boolean): Promise<{ offset: number; errorCode: number }> {
    const answer = await this.cluster.ask(offsetFetchHandler, 8, {
      groupId: '',
      topics: null,
      requireStable,
      groups: [
        {
          groupId: GROUP,
          memberId: null,
          memberEpoch: -1,
          topics: [{ name: 't', topicId: ZERO_UUID, partitionIndexes: [0] }],
        },
      ],
    });
    const { committedOffset, errorCode = 0 } = answer.groups![0]!.topics[0]!.partitions[0]!;
    return { offset: Number(committedOffset), errorCode };
  }
}

describe('TxnOffsetCommit', () => {
  it('writes offsets in the transaction, which count after its marker', async () => {
    const transactions = await Transactions.start();
    assert.equal(await transactions.commit(), ErrorCode.NONE);
    const batch = transactions.home.batches.at(-1)!;
    assert.equal(batchHeader.isTransactional(batch, 0), true);
    assert.equal(batchHeader.producerId(batch, 0), 7);
    assert.deepEqual(await transactions.fetch(true), { offset: -1, errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT });
    assert.deepEqual(await transactions.fetch(false), { offset: -1, errorCode: 0 });
    transactions.cluster.restart();
    assert.equal(await transactions.end(true), ErrorCode.NONE);
    assert.deepEqual(await transactions.fetch(true), { offset: 5, errorCode: 0 });
    assert.equal(transactions.home.guards, 0);
  });

  it('verifies the transaction for older clients, and adds the partition for newer ones', async () => {
    const transactions = await Transactions.start();
    for (const version of [3, 4, 5, 6]) await transactions.commit(version);
    const partitions = [{ topic: '__consumer_offsets', partition: transactions.home.partition }];
    const expected = { ...PRODUCER, transactionalId: 'app', partitions };
    assert.deepEqual(transactions.asked, [
      { ...expected, verifyOnly: true, knowsAbortable: false },
      { ...expected, verifyOnly: true, knowsAbortable: true },
      { ...expected, verifyOnly: false, knowsAbortable: true },
      { ...expected, verifyOnly: false, knowsAbortable: true },
    ]);
    transactions.home.needsVerification = false;
    assert.equal(await transactions.commit(), ErrorCode.NONE);
    assert.equal(transactions.asked.length, 4);
  });

  it('writes nothing if the coordinator of the transaction refuses', async () => {
    const transactions = await Transactions.start();
    const cases = [
      [3, ErrorCode.INVALID_TXN_STATE, ErrorCode.INVALID_TXN_STATE],
      [3, ErrorCode.NETWORK_EXCEPTION, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS],
      [1, ErrorCode.NETWORK_EXCEPTION, ErrorCode.COORDINATOR_NOT_AVAILABLE],
      [5, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.CONCURRENT_TRANSACTIONS],
    ] as const;
    for (const [version, verdict, expected] of cases) {
      transactions.verdict = verdict;
      assert.equal(await transactions.commit(version), expected);
    }
    assert.deepEqual([transactions.home.batches.length, transactions.home.guards], [0, 0]);
  });

  it('answers requests that are not valid as Kafka does', async () => {
    const transactions = await Transactions.start();
    assert.equal(await transactions.commit(3, { groupId: '' }), ErrorCode.INVALID_GROUP_ID);
    assert.equal(await transactions.commit(3, { topic: 'unknown' }), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.equal(await transactions.commit(3, { partition: 1 }), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.equal(await transactions.commit(6, { topic: 'unknown' }), ErrorCode.UNKNOWN_TOPIC_ID);
    transactions.home.failsWith = ErrorCode.INVALID_PRODUCER_EPOCH;
    assert.equal(await transactions.commit(), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(await transactions.end(true), ErrorCode.INVALID_PRODUCER_EPOCH);
    transactions.cluster.authorize = (_operation, resource) =>
      resource === AclResource.TransactionalId ? ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : ErrorCode.NONE;
    assert.equal(await transactions.commit(), ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  });

  it('a marker waits for the coordinator to load, or has to be sent again', async () => {
    const transactions = await Transactions.start();
    await transactions.commit();
    let finishReading = () => {};
    transactions.home.readGate = new Promise((resolve) => {
      finishReading = resolve;
    });
    transactions.cluster.restart();
    const early = transactions.end(true);
    await turn();
    await transactions.cluster.advance(500);
    assert.equal(await early, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const late = transactions.end(true);
    await turn();
    finishReading();
    assert.equal(await late, ErrorCode.NONE);
    assert.deepEqual(await transactions.fetch(true), { offset: 5, errorCode: 0 });
    transactions.home.setLeader(false);
    assert.equal(await transactions.end(true), ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });
});

describe('A restored offset', () => {
  it('does not replace the offset in a live topic that has taken the name', async () => {
    const transactions = await Transactions.start();
    await transactions.commit();
    await transactions.end(true);
    const offsets = [
      { topic: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0, offset: 2, leaderEpoch: -1, metadata: '' },
    ];
    assert.equal(
      await transactions.cluster.groups.restoreOffsets({ group: GROUP, offsets }),
      ErrorCode.UNKNOWN_TOPIC_ID,
    );
    assert.deepEqual(await transactions.fetch(true), { offset: 5, errorCode: 0 });
  });

  for (const commits of [true, false])
    it(`waits for a transaction with an offset of its partition, which ${commits ? 'commits' : 'aborts'}`, async () => {
      const transactions = await Transactions.start();
      const { groups } = transactions.cluster;
      const topicId = groups.topics.byName('t')!.id;
      const offsets = [{ topic: 't', topicId, partition: 0, offset: 2, leaderEpoch: -1, metadata: '' }];
      await transactions.commit();
      assert.equal(await groups.restoreOffsets({ group: GROUP, offsets }), ErrorCode.UNSTABLE_OFFSET_COMMIT);
      await transactions.end(commits);
      assert.equal(await groups.restoreOffsets({ group: GROUP, offsets }), ErrorCode.NONE);
      const stored = [...groups.runtime.serving()].flatMap(({ core }) => [...core.offsets.ofGroup(GROUP)]);
      assert.deepEqual(
        stored.map(({ value }) => value.offset),
        [commits ? 5 : 2],
      );
    });
});
