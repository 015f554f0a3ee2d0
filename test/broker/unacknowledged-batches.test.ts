import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UnacknowledgedBatches } from '../../src/broker/produce/unacknowledged-batches.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { batch } from '../log/batches.ts';

function connection() {
  const batches = new UnacknowledgedBatches();
  const add = (topic: string, partition: number, producerId: number, baseSequence: number) =>
    batches.add(topic, partition, batch({ baseOffset: 0, values: ['a'], producerId, producerEpoch: 0, baseSequence }))!;
  return { batches, add };
}

test('a batch follows only the unacknowledged one of its own producer, topic and partition', () => {
  const { add } = connection();
  add('a', 0, 1, 0);
  const next = [add('b', 0, 1, 1), add('a', 1, 1, 1), add('a', 0, 2, 1), add('a', 0, 1, 1)];
  assert.deepEqual(
    next.map((each) => each.followsUnacknowledged),
    [false, false, false, true],
  );
});

test('a batch stays unacknowledged only if the producer will send it again', () => {
  for (const [errorCode, isKept] of [
    [ErrorCode.NONE, false],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, true],
  ] as const) {
    const { batches, add } = connection();
    batches.settle(add('a', 0, 1, 0), errorCode);
    assert.equal(add('a', 0, 1, 1).followsUnacknowledged, isKept);
  }
});

test('a connection forgets the oldest of more than 10,000 partitions or producers', () => {
  for (const isByProducer of [false, true]) {
    const { add } = connection();
    const send = (at: number, sequence: number) => add('a', isByProducer ? 0 : at, isByProducer ? at : 0, sequence);
    for (let at = 0; at <= 10_000; at++) send(at, 0);
    assert.deepEqual([send(1, 1).followsUnacknowledged, send(0, 1).followsUnacknowledged], [true, false]);
  }
});
