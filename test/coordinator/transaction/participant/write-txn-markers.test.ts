import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AclOperation } from '../../../../src/api/index.ts';
import {
  type MarkerServices,
  writeTxnMarkersHandler,
} from '../../../../src/coordinator/transaction/participant/write-txn-markers.ts';
import {
  ControlType,
  ErrorCode,
  readControlRecord,
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersResponseInput,
} from '../../../../src/protocol/index.ts';
import type { Partition } from '../../../../src/replication/index.ts';
import { requestContext } from '../../../api/request-context.ts';
import { FakePartition } from '../../support/fake-partition.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

type Marker = WriteTxnMarkersRequest['markers'][number];

function marker(overrides: Partial<Marker>): Marker {
  const facts = { producerEpoch: 1, transactionResult: true, coordinatorEpoch: 3, transactionVersion: 2 };
  return { producerId: 7, ...facts, topics: [], ...overrides };
}

function setup(partitionCount: number) {
  const partitions = Array.from({ length: partitionCount }, (_, at) => new FakePartition('t', at));
  const ended: unknown[] = [];
  const services: MarkerServices = {
    clock: new VirtualClock(),
    config: { number: () => 1_000 } as never,
    partitions: {
      get: (topic, partition) =>
        topic === 't' ? (partitions[partition] as unknown as Partition | undefined) : undefined,
      all: () => [],
      waitForRoom: () => undefined,
    },
    endOffsets: async (partition, { committed }) => {
      ended.push([partition, committed]);
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    },
  };
  return { partitions, ended, handler: writeTxnMarkersHandler(services) };
}

function errorsOf({ markers }: WriteTxnMarkersResponseInput): number[][] {
  return markers.map(({ topics }) =>
    topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode ?? ErrorCode.NONE)),
  );
}

describe('WriteTxnMarkers', () => {
  it('writes each marker to its partitions and answers for each', async () => {
    const { partitions, ended, handler } = setup(3);
    partitions[1]!.isLeader = false;
    const markers = [
      marker({ topics: [{ name: 't', partitionIndexes: [2, 1, 0, 9] }] }),
      marker({
        producerId: 8,
        transactionResult: false,
        topics: [
          { name: '__consumer_offsets', partitionIndexes: [4] },
          { name: 't', partitionIndexes: [0] },
        ],
      }),
    ];
    const answer = await handler.handle(requestContext(27, 2), { markers });
    const { NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
    assert.deepEqual(errorsOf(answer!), [
      [0, NOT_LEADER_OR_FOLLOWER, 0, UNKNOWN_TOPIC_OR_PARTITION],
      [NOT_LEADER_OR_FOLLOWER, 0],
    ]);
    assert.deepEqual(ended, [[4, false]]);
    const types = partitions.map(({ batches }) => batches.map((batch) => readControlRecord(batch, 0).type));
    assert.deepEqual(types, [[ControlType.Commit, ControlType.Abort], [], [ControlType.Commit]]);
  });

  it('has a limited number of markers in flight', async () => {
    const { partitions, handler } = setup(1_500);
    for (const partition of partitions) partition.holdsAppends = true;
    const topics = [{ name: 't', partitionIndexes: partitions.map((_, at) => at) }];
    const answer = handler.handle(requestContext(27, 2), { markers: [marker({ topics })] });
    const written = () => partitions.filter(({ batches }) => batches.length > 0);
    assert.equal(written().length, 1_000);
    for (const partition of written()) partition.settle(ErrorCode.NONE);
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(written().length, 1_500);
    for (const partition of written()) partition.settle(ErrorCode.NONE);
    assert.equal(errorsOf((await answer)!)[0]!.length, 1_500);
  });

  it('is for administrators and brokers', () => {
    const { access } = setup(1).handler;
    assert.ok(typeof access === 'function');
    const request = { markers: [marker({ topics: [{ name: 't', partitionIndexes: [0] }] })] };
    const refusalFor = (allowed: number[]) => {
      const authorize = (operation: number) =>
        allowed.includes(operation) ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
      return access({ ...requestContext(27, 2), authorize }, request);
    };
    assert.equal(refusalFor([AclOperation.Alter]), undefined);
    assert.equal(refusalFor([AclOperation.ClusterAction]), undefined);
    assert.deepEqual(errorsOf(refusalFor([AclOperation.Describe])!), [[ErrorCode.CLUSTER_AUTHORIZATION_FAILED]]);
  });
});
