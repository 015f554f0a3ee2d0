import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AclResource, NodeRequestError } from '../../../src/api/index.ts';
import { RegexEngine } from '../../../src/coordinator/group/regex-engine.ts';
import { addOffsetsToTxnHandler } from '../../../src/coordinator/transaction/handlers/add-offsets-to-txn.ts';
import { addPartitionsToTxnHandler } from '../../../src/coordinator/transaction/handlers/add-partitions-to-txn.ts';
import { describeTransactionsHandler } from '../../../src/coordinator/transaction/handlers/describe-transactions.ts';
import { endTxnHandler } from '../../../src/coordinator/transaction/handlers/end-txn.ts';
import { initProducerIdHandler } from '../../../src/coordinator/transaction/handlers/init-producer-id.ts';
import { listTransactionsHandler } from '../../../src/coordinator/transaction/handlers/list-transactions.ts';
import { ApiError } from '../../../src/metadata/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { TransactionCluster } from '../support/transaction-cluster.ts';

interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

async function init(
  cluster: TransactionCluster,
  transactionalId: string | null = 'tx',
  { producerId, producerEpoch }: Producer = { producerId: -1, producerEpoch: -1 },
  version = 5,
) {
  const request = { transactionalId, transactionTimeoutMs: 60_000, producerId, producerEpoch };
  const answer = await cluster.ask(initProducerIdHandler, version, {
    ...request,
    enable2Pc: false,
    keepPreparedTxn: false,
  });
  return { errorCode: answer.errorCode, producerId: Number(answer.producerId), producerEpoch: answer.producerEpoch };
}

async function add(cluster: TransactionCluster, producer: Producer, partitions: readonly number[], version = 3) {
  const { metadata } = cluster.runtimeOptions();
  const { resultsByTopicV3AndBelow } = await cluster.ask(
    (transactions) => addPartitionsToTxnHandler(transactions, metadata),
    version,
    {
      v3AndBelowTransactionalId: 'tx',
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [{ name: 't', partitions }],
      transactions: [],
    },
  );
  return resultsByTopicV3AndBelow![0]!.resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode);
}

function end(cluster: TransactionCluster, { producerId, producerEpoch }: Producer, committed: boolean, version = 4) {
  return cluster.ask(endTxnHandler, version, { transactionalId: 'tx', producerId, producerEpoch, committed });
}

describe('InitProducerId', () => {
  it('gives producers without transactions a new id with epoch 0, in all versions', async () => {
    const cluster = new TransactionCluster();
    const ids = new Set<number>();
    for (let version = 0; version <= 5; version++) {
      const { errorCode, producerId, producerEpoch } = await init(cluster, null, undefined, version);
      assert.deepEqual([errorCode, producerEpoch], [0, 0]);
      ids.add(producerId);
    }
    const again = await init(cluster, null, { producerId: 1, producerEpoch: 5 });
    assert.deepEqual([again.errorCode, again.producerEpoch, ids.add(again.producerId).size], [0, 0, 7]);
  });

  it('rejects an id without an epoch, and an empty transactional id', async () => {
    const cluster = new TransactionCluster();
    const invalid = [
      init(cluster, null, { producerId: 7, producerEpoch: -1 }),
      init(cluster, null, { producerId: -1, producerEpoch: 3 }),
      init(cluster, ''),
    ];
    for (const { errorCode } of await Promise.all(invalid)) assert.equal(errorCode, ErrorCode.INVALID_REQUEST);
  });

  it('reserves a thousand ids at a time, also for concurrent requests', async () => {
    const cluster = new TransactionCluster();
    const { allocate } = cluster;
    let blocks = 0;
    cluster.allocate = (count) => {
      blocks += 1;
      return allocate(count);
    };
    const answers = await Promise.all(Array.from({ length: 1_000 }, () => init(cluster, null)));
    assert.equal(new Set(answers.map(({ producerId }) => producerId)).size, 1_000);
    assert.equal(blocks, 2);
  });

  it('asks the client to retry when the controller gives no ids, or not soon', async () => {
    const cluster = new TransactionCluster();
    const { allocate } = cluster;
    cluster.allocate = () => Promise.reject(new ApiError(ErrorCode.NOT_CONTROLLER, 'no leader'));
    assert.equal((await init(cluster, null)).errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assert.equal((await init(cluster)).errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    cluster.allocate = () => new Promise(() => {});
    const waiting = init(cluster, null);
    await cluster.advance(100);
    assert.equal((await waiting).errorCode, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    cluster.allocate = allocate;
  });
});

describe('the APIs of transactions', () => {
  it('refuse clients without permission, before anything is looked up', async () => {
    const cluster = new TransactionCluster();
    const { TRANSACTIONAL_ID_AUTHORIZATION_FAILED: idRefused, CLUSTER_AUTHORIZATION_FAILED: clusterRefused } =
      ErrorCode;
    cluster.authorize = (_operation, resource) =>
      resource === AclResource.TransactionalId ? idRefused : clusterRefused;
    const producer = { producerId: 1, producerEpoch: 0 };
    assert.equal((await init(cluster)).errorCode, idRefused);
    assert.equal((await init(cluster, null)).errorCode, clusterRefused);
    assert.deepEqual(await add(cluster, producer, [0]), [idRefused]);
    assert.equal((await end(cluster, producer, true)).errorCode, idRefused);
    const { metadata } = cluster.runtimeOptions();
    const fromBroker = { transactions: [], v3AndBelowTransactionalId: '', v3AndBelowTopics: [] };
    const answer = await cluster.ask((transactions) => addPartitionsToTxnHandler(transactions, metadata), 5, {
      ...fromBroker,
      v3AndBelowProducerId: -1,
      v3AndBelowProducerEpoch: -1,
    });
    assert.equal(answer.errorCode, clusterRefused);
  });

  it('commit a transaction with markers for all its partitions', async () => {
    const cluster = new TransactionCluster();
    cluster.topic('t', 3);
    const producer = await init(cluster);
    assert.deepEqual(await add(cluster, producer, [0, 2]), [0, 0]);
    const offsets = await cluster.ask((transactions) => addOffsetsToTxnHandler(transactions, async () => 1), 4, {
      transactionalId: 'tx',
      ...producer,
      groupId: 'g',
    });
    assert.equal(offsets.errorCode, 0);
    assert.deepEqual(await end(cluster, producer, true), { errorCode: 0 });
    cluster.topic('__consumer_offsets', 2);
    await cluster.until(() => cluster.markers.length === 2);
    const topics = cluster.markers.flatMap(({ request }) => request.markers.flatMap((marker) => marker.topics));
    assert.deepEqual(topics, [
      { name: 't', partitionIndexes: [0, 2] },
      { name: '__consumer_offsets', partitionIndexes: [1] },
    ]);
    const { producerId, transactionResult, coordinatorEpoch } = cluster.markers[0]!.request.markers[0]!;
    assert.deepEqual([producerId, transactionResult, coordinatorEpoch], [producer.producerId, true, 1]);
  });

  it('refuse all partitions if one of them does not exist or is forbidden', async () => {
    const cluster = new TransactionCluster();
    cluster.topic('t', 2);
    const producer = await init(cluster);
    const { UNKNOWN_TOPIC_OR_PARTITION, OPERATION_NOT_ATTEMPTED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
    assert.deepEqual(await add(cluster, producer, [1, 2]), [OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION]);
    cluster.authorize = (_operation, resource) => (resource === AclResource.Topic ? TOPIC_AUTHORIZATION_FAILED : 0);
    assert.deepEqual(await add(cluster, producer, [1]), [TOPIC_AUTHORIZATION_FAILED]);
  });

  it('tell old clients of a fenced producer with a code that they know', async () => {
    const cluster = new TransactionCluster();
    cluster.topic('t', 1);
    const old = await init(cluster);
    await init(cluster);
    const { PRODUCER_FENCED, INVALID_PRODUCER_EPOCH } = ErrorCode;
    assert.deepEqual(
      [await add(cluster, old, [0], 1), await add(cluster, old, [0], 2)],
      [[INVALID_PRODUCER_EPOCH], [PRODUCER_FENCED]],
    );
    assert.deepEqual(
      [(await end(cluster, old, true, 1)).errorCode, (await end(cluster, old, true, 2)).errorCode],
      [INVALID_PRODUCER_EPOCH, PRODUCER_FENCED],
    );
    await init(cluster);
    assert.equal((await init(cluster, 'tx', old, 3)).errorCode, INVALID_PRODUCER_EPOCH);
    assert.equal((await init(cluster, 'tx', old, 4)).errorCode, PRODUCER_FENCED);
  });

  it('describe and list transactions, by state, producer, age and pattern', async () => {
    const cluster = new TransactionCluster();
    cluster.topic('t', 3);
    const producer = await init(cluster);
    await add(cluster, producer, [2, 1]);
    await init(cluster, 'other');
    const { transactionStates } = await cluster.ask(describeTransactionsHandler, 0, {
      transactionalIds: ['tx', 'absent', ''],
    });
    assert.deepEqual(
      transactionStates.map(({ transactionalId, errorCode, transactionState, topics }) => [
        transactionalId,
        errorCode,
        transactionState,
        topics,
      ]),
      [
        ['', ErrorCode.INVALID_REQUEST, '', []],
        ['tx', 0, 'Ongoing', [{ topic: 't', partitions: [1, 2] }]],
        ['absent', ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, '', []],
      ],
    );
    const patterns = new RegexEngine();
    const list = async (filter: object) => {
      const all = { stateFilters: [], producerIdFilters: [], durationFilter: -1, transactionalIdPattern: null };
      const answer = await cluster.ask((transactions) => listTransactionsHandler(transactions, patterns), 2, {
        ...all,
        ...filter,
      });
      const ids = answer.transactionStates.map(({ transactionalId }) => transactionalId).sort();
      return [answer.errorCode, ids, answer.unknownStateFilters];
    };
    assert.deepEqual(await list({}), [0, ['other', 'tx'], []]);
    assert.deepEqual(await list({ stateFilters: ['Ongoing', 'Odd'] }), [0, ['tx'], ['Odd']]);
    assert.deepEqual(await list({ producerIdFilters: [producer.producerId] }), [0, ['tx'], []]);
    assert.deepEqual(await list({ transactionalIdPattern: 'o.*' }), [0, ['other'], []]);
    assert.deepEqual(await list({ transactionalIdPattern: '(' }), [ErrorCode.INVALID_REGULAR_EXPRESSION, [], []]);

    for (const partition of cluster.partitions) {
      partition.otherLeaderId = -1;
      partition.setLeader(false);
    }
    const duringElection = list({});
    await cluster.advance(200);
    for (const partition of cluster.partitions) partition.setLeader(true);
    await cluster.advance(10);
    assert.deepEqual(await duringElection, [0, ['other', 'tx'], []]);
  });
});

describe('markers', () => {
  async function decided() {
    const cluster = new TransactionCluster();
    cluster.topic('t', 2);
    const producer = await init(cluster);
    await add(cluster, producer, [0, 1]);
    return { cluster, producer };
  }

  it('are repeated until each partition has one', async () => {
    const { cluster, producer } = await decided();
    const errors = [undefined, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.REQUEST_TIMED_OUT];
    cluster.markerError = (_topic, partition) => (partition === 0 && errors.length > 0 ? errors.shift() : 0);
    await end(cluster, producer, true);
    const next = add(cluster, producer, [0]);
    await cluster.until(() => errors.length === 0 && cluster.transactions.markers.waiting === 0);
    assert.deepEqual(await next, [0]);
  });

  for (const [protocol, endVersion, waiting] of [
    [1, 4, 2],
    [2, 5, 0],
  ] as const) {
    const next = waiting === 0 ? 'need not wait' : 'waits';
    it(`go to a new leader while the former is silent, and with protocol ${protocol} the producer ${next}`, async () => {
      const { cluster, producer } = await decided();
      const response = Promise.withResolvers<void>();
      cluster.silent.set(1, response.promise);
      await end(cluster, producer, true, endVersion);
      await cluster.until(() => cluster.markers.length === 1);
      cluster.moveLeaders('t', 2);
      await cluster.until(() => cluster.markers.length === 2);
      assert.equal(cluster.transactions.markers.waiting, waiting);
      response.reject(new NodeRequestError('no answer', false));
      await cluster.until(() => cluster.transactions.markers.waiting === 0);
      await cluster.advance(1_000);
      assert.deepEqual(
        cluster.markers.map(({ nodeId }) => nodeId),
        [1, 2],
      );
    });
  }

  it('are dropped for deleted topics, but not for those that this node does not know yet', async () => {
    const { cluster, producer } = await decided();
    cluster.deleteTopic('t');
    let asked = 0;
    cluster.news = async () => {
      asked += 1;
      if (asked === 1) cluster.topic('t', 2);
    };
    await end(cluster, producer, true);
    await cluster.until(() => cluster.transactions.markers.waiting === 0);
    assert.equal(cluster.markers.length, 1);
    const next = await init(cluster);
    assert.deepEqual(await add(cluster, next, [0]), [0]);
    cluster.deleteTopic('t');
    await end(cluster, next, true);
    await cluster.until(() => cluster.transactions.markers.waiting === 0);
    assert.equal(cluster.markers.length, 1);
  });
});
