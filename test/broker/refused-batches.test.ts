import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RefusedBatches } from '../../src/broker/produce/refused-batches.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { batch } from '../log/batches.ts';

function connection() {
  const batches = new RefusedBatches();
  const bytes = (producerId: number, baseSequence: number) =>
    batch({ baseOffset: 0, values: ['a'], producerId, producerEpoch: 0, baseSequence });
  return {
    refuse: (
      topic: string,
      partition: number,
      id: number,
      sequence: number,
      code = ErrorCode.REQUEST_TIMED_OUT as number,
    ) => batches.note(topic, partition, bytes(id, sequence), sequence, code),
    follows: (topic: string, partition: number, id: number, sequence: number) =>
      batches.takeBefore(topic, partition, bytes(id, sequence)),
  };
}

test('a batch follows only the refused one of its own producer, topic and partition, and only once', () => {
  const { refuse, follows } = connection();
  refuse('a', 0, 1, 0);
  const next = [follows('b', 0, 1, 1), follows('a', 1, 1, 1), follows('a', 0, 2, 1), follows('a', 0, 1, 1)];
  assert.deepEqual(next, [false, false, false, true]);
  assert.equal(follows('a', 0, 1, 1), false);
});

test('a refused batch is kept only if the producer will send it again', () => {
  for (const [errorCode, isKept] of [
    [ErrorCode.INVALID_RECORD, false],
    [ErrorCode.MESSAGE_TOO_LARGE, true],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, true],
  ] as const) {
    const { refuse, follows } = connection();
    refuse('a', 0, 1, 0, errorCode);
    assert.equal(follows('a', 0, 1, 1), isKept);
  }
});

test('a batch that times out does not replace a later one that was refused at once', () => {
  const { refuse, follows } = connection();
  refuse('a', 0, 1, 6);
  refuse('a', 0, 1, 5);
  assert.equal(follows('a', 0, 1, 7), true);
});

test('a connection forgets the oldest of more than 10,000 partitions or producers', () => {
  for (const isByProducer of [false, true]) {
    const { refuse, follows } = connection();
    const place = (at: number) => ['a', isByProducer ? 0 : at, isByProducer ? at : 0] as const;
    for (let at = 0; at <= 10_000; at++) refuse(...place(at), 0);
    assert.deepEqual([follows(...place(1), 1), follows(...place(0), 1)], [true, false]);
  }
});
