import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AcknowledgeType } from '../../../src/broker/share/state/record-state.ts';
import { LogError } from '../../../src/log/index.ts';
import { buildEmptyBatch, ErrorCode } from '../../../src/protocol/index.ts';
import { batchOf } from '../support/batches.ts';
import { ShareWorld } from './support/share-world.ts';

const { Accept, Release, Reject, Renew } = AcknowledgeType;
const WAIT = { maxWaitMs: 60_000 };

test('consumers of a group share the records, and get no record again that was accepted', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a', 'b');
    await world.produce('c');
    const one = await world.consumer('one');
    const two = await world.consumer('two');
    assert.deepEqual((await one.fetch({ ...WAIT, maxRecords: 1 })).records, ['0=a*1', '1=b*1']);
    assert.deepEqual((await two.fetch(WAIT)).records, ['2=c*1']);
    await world.produce('d');
    const next = await one.fetch({ acknowledge: [[0, 1, Accept, Release]] });
    assert.deepEqual(next, { errorCode: 0, partitionError: 0, acknowledgeError: 0, records: ['1=b*2', '3=d*1'] });
    assert.equal(world.states.startOffset(world.key), 1);
    assert.equal(await two.acknowledge([[2, 2, Accept]]), 0);
    assert.equal(
      await one.acknowledge([
        [1, 1, Accept],
        [3, 3, Reject],
      ]),
      0,
    );
    assert.equal(world.states.startOffset(world.key), 4);
  } finally {
    world.stop();
  }
  assert.equal(world.partition.unreleased, 0);
});

test('a fetch waits for records without polling, and each record wakes one consumer', async () => {
  const world = await ShareWorld.start();
  try {
    const one = await world.consumer('one');
    const two = await world.consumer('two');
    await one.fetch();
    await two.fetch();
    await one.send(WAIT);
    await two.send(WAIT);
    // The answer to a later request proves that both wait.
    await (await world.consumer('three')).fetch();
    const { reads } = world.partition;
    const first = Promise.race([one.receive(), two.receive()]);
    await world.produce('a');
    assert.deepEqual((await first).records, ['0=a*1']);
    assert.equal(world.partition.reads, reads + 1);
  } finally {
    world.stop();
  }
});

test('a released record and one whose lock has expired wake a waiting fetch', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a', 'b');
    const one = await world.consumer('one');
    const two = await world.consumer('two');
    await one.fetch(WAIT);
    await two.fetch();
    await two.send(WAIT);
    await one.acknowledge([[0, 0, Release]]);
    assert.deepEqual((await two.receive()).records, ['0=a*2']);
    await two.send({ maxWaitMs: 100_000 });
    await one.acknowledge([[1, 1, Renew]], one.epoch, true);
    world.clock.advance(30_000);
    const { records } = await two.receive();
    assert.equal(records.length, 1);
    assert.equal(await two.acknowledge([[Number(records[0]![0]), Number(records[0]![0]), Accept]]), 0);
  } finally {
    world.stop();
  }
});

test('records of a consumer that has left are delivered to others', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a', 'b');
    const one = await world.consumer('one');
    const two = await world.consumer('two');
    await one.fetch(WAIT);
    await two.fetch();
    await two.send(WAIT);
    assert.equal(await one.acknowledge([[0, 0, Accept]], -1), 0);
    assert.deepEqual((await two.receive()).records, ['1=b*2']);
    const three = await world.consumer('three');
    await three.fetch();
    await three.send(WAIT);
    two.client.close();
    assert.deepEqual((await three.receive()).records, ['1=b*3']);
  } finally {
    world.stop();
  }
});

test('an acknowledgement is answered after it is stored, and the next leader continues from there', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a', 'b', 'c');
    const one = await world.consumer('one');
    await one.fetch(WAIT);
    world.states.hold();
    let isAnswered = false;
    const answer = one.acknowledge([[0, 0, Accept]]).then((errorCode) => {
      isAnswered = true;
      return errorCode;
    });
    const other = await world.consumer('other');
    await other.fetch();
    assert.equal(isAnswered, false);
    world.states.resume();
    assert.equal(await answer, 0);
    world.partition.leaderEpoch = 2;
    world.partition.advance();
    assert.equal(await one.acknowledge([[1, 1, Accept]]), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assert.deepEqual((await other.fetch(WAIT)).records, ['1=b*1', '2=c*1']);
  } finally {
    world.stop();
  }
});

test('without the leadership, fetches and acknowledgements are refused', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a');
    const one = await world.consumer('one');
    await one.fetch(WAIT);
    await one.send(WAIT);
    await (await world.consumer('two')).fetch();
    world.partition.isLeader = false;
    world.partition.advance();
    assert.equal((await one.receive()).partitionError, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assert.equal(await one.acknowledge([[0, 0, Accept]]), ErrorCode.NOT_LEADER_OR_FOLLOWER);
  } finally {
    world.stop();
  }
});

test('after a reset by an administrator, the group starts from the new offset', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a', 'b', 'c');
    const one = await world.consumer('one');
    await one.fetch(WAIT);
    world.states.initialize(world.key, 2, 1);
    assert.equal(await one.acknowledge([[0, 2, Accept]]), ErrorCode.FENCED_STATE_EPOCH);
    assert.deepEqual((await one.fetch(WAIT)).records, ['1=b*1', '2=c*1']);
  } finally {
    world.stop();
  }
});

test('a coordinator that is not available delays acknowledgements, and loses none', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a');
    const one = await world.consumer('one');
    await one.fetch(WAIT);
    world.states.failure = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    assert.equal(await one.acknowledge([[0, 0, Accept]]), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    world.states.failure = ErrorCode.NONE;
    world.clock.advance(500);
    assert.equal(await one.acknowledge([]), 0);
    assert.equal(world.states.startOffset(world.key), 1);
  } finally {
    world.stop();
  }
});

test('where a group starts is stored before the first record is delivered', async () => {
  const world = await ShareWorld.start({ offsetReset: 'latest' });
  try {
    await world.produce('a', 'b');
    const one = await world.consumer('one');
    await one.send(WAIT);
    await (await world.consumer('two')).fetch();
    assert.equal(world.states.startOffset(world.key), 2);
    await world.produce('c');
    assert.deepEqual((await one.receive()).records, ['2=c*1']);
  } finally {
    world.stop();
  }
});

test('a session needs the right epoch, and its limit is Kafka’s error', async () => {
  const world = await ShareWorld.start({}, 1);
  try {
    const one = await world.consumer('one');
    assert.equal(await one.acknowledge([], 0), ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    assert.equal(await one.acknowledge([], 1), ErrorCode.SHARE_SESSION_NOT_FOUND);
    const early = await one.fetch({ acknowledge: [[0, 0, Accept]] });
    assert.equal(early.errorCode, ErrorCode.INVALID_REQUEST);
    one.epoch = 0;
    assert.equal((await one.fetch()).errorCode, 0);
    one.epoch = 5;
    assert.equal((await one.fetch()).errorCode, ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    const two = await world.consumer('two');
    await two.send({ maxWaitMs: 100 });
    one.epoch = 1;
    await one.fetch();
    world.clock.advance(100);
    assert.equal((await two.receive()).errorCode, ErrorCode.SHARE_SESSION_LIMIT_REACHED);
    assert.equal((await one.fetch({ memberId: '' })).errorCode, ErrorCode.INVALID_REQUEST);
    assert.equal((await one.fetch({ isRenewAck: true })).errorCode, ErrorCode.INVALID_REQUEST);
  } finally {
    world.stop();
  }
});

test('acknowledgements of a wrong form are refused', async () => {
  const world = await ShareWorld.start({ allowsRenewal: false });
  try {
    await world.produce('a', 'b', 'c');
    const one = await world.consumer('one');
    await one.fetch(WAIT);
    const wrong: Parameters<typeof one.acknowledge>[0][] = [
      [[1, 0, Accept]],
      [[0, 0]],
      [[0, 2, Accept, Accept]],
      [[0, 0, 9]],
      [[0, 0, Renew]],
      [
        [1, 1, Accept],
        [0, 0, Accept],
      ],
    ];
    for (const each of wrong) assert.equal(await one.acknowledge(each), ErrorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge([[0, 0, Renew]], one.epoch, true), ErrorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge([[0, 2, Accept]]), 0);
  } finally {
    world.stop();
  }
});

test('records that are read from disk are delivered once', async () => {
  const world = await ShareWorld.start();
  world.partition.slowReads = true;
  try {
    const one = await world.consumer('one');
    const two = await world.consumer('two');
    await one.fetch();
    await two.fetch();
    await world.produce('a');
    const found = await Promise.all([one.fetch({ maxWaitMs: 0 }), two.fetch({ maxWaitMs: 0 })]);
    assert.deepEqual(
      found.flatMap(({ records }) => records),
      ['0=a*1'],
    );
  } finally {
    world.stop();
  }
  assert.equal(world.partition.unreleased, 0);
});

test('records that an object store cannot give are not read again at once', async () => {
  const world = await ShareWorld.start();
  const { partition, clock } = world;
  const read = partition.read.bind(partition);
  let failures = 0;
  partition.read = async (...request) => {
    if (failures === 10) return read(...request);
    failures++;
    throw new LogError('busy', 'the store has failed');
  };
  try {
    const one = await world.consumer('one');
    await one.fetch();
    await world.produce('a');
    await one.send(WAIT);
    // The answer to a later request proves that the first one waits.
    await (await world.consumer('two')).fetch();
    assert.equal(failures, 1);
    partition.read = read;
    clock.advance(1000);
    assert.deepEqual((await one.receive()).records, ['0=a*1']);
  } finally {
    world.stop();
  }
});

test('aborted records are not delivered to a group that reads committed ones', async () => {
  const world = await ShareWorld.start({ isReadCommitted: true });
  try {
    const transactional = batchOf('a', 'b');
    transactional[22]! |= 0x10;
    transactional.writeBigInt64BE(7n, 43);
    world.partition.replicate(transactional);
    world.partition.aborted = [{ producerId: 7, firstOffset: 0 }];
    await world.produce('c');
    const one = await world.consumer('one');
    assert.deepEqual((await one.fetch(WAIT)).records, ['2=c*1']);
  } finally {
    world.stop();
  }
});

test('no consumer gets the offsets that a recovery has skipped, however many they are', async () => {
  const world = await ShareWorld.start();
  try {
    await world.produce('a');
    for (let at = 0; at < 2; at++) world.partition.replicate(buildEmptyBatch(0, 2_000_000_000));
    await world.produce('b');
    const one = await world.consumer('one');
    assert.deepEqual((await one.fetch(WAIT)).records, ['0=a*1']);
    const next = await one.fetch({ ...WAIT, acknowledge: [[0, 0, Accept]] });
    assert.deepEqual(next.records, ['4000000001=b*1']);
  } finally {
    world.stop();
  }
});

test('a fetch sends the records that it is reading when another of its partitions changes its leader', async (t) => {
  const world = await ShareWorld.start();
  try {
    const other = world.broker.topic('u')[0]!;
    world.states.initialize({ groupId: 'g', topicId: other.topicId, partition: 0 }, 1, -1);
    const topicsOf = (...all: (typeof other)[]) =>
      all.map(({ topicId }) => ({ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }));
    const one = await world.consumer('one');
    await one.fetch({ topics: topicsOf(world.partition, other) });
    await one.send(WAIT);
    // The answer to a later request proves that it waits.
    const two = await world.consumer('two');
    await two.fetch({ topics: topicsOf(other) });
    const gate = Promise.withResolvers<void>();
    const read = world.partition.read.bind(world.partition);
    t.mock.method(world.partition, 'read', async (...request: Parameters<typeof read>) => {
      await gate.promise;
      return read(...request);
    });
    await world.produce('a');
    other.leaderEpoch++;
    await two.fetch({ topics: topicsOf(other) });
    gate.resolve();
    assert.deepEqual((await one.receive()).records, ['0=a*1']);
  } finally {
    world.stop();
  }
  assert.equal(world.partition.unreleased, 0);
});

test('a waiting fetch acquires nothing after its session has ended', async () => {
  const world = await ShareWorld.start();
  try {
    const old = await world.consumer('one');
    await old.fetch();
    await old.send(WAIT);
    const two = await world.consumer('two');
    await two.fetch();
    // The same member opens a new session on another connection.
    await (await world.consumer('one')).fetch();
    await world.produce('a');
    assert.deepEqual((await two.fetch()).records, ['0=a*1']);
  } finally {
    world.stop();
  }
});

test('a fetch that has records does not wait for all partitions of a slow store, and leaves none out for good', async (t) => {
  const world = await ShareWorld.start();
  t.after(() => world.stop());
  const slow = ['u', 'v'].map((name) => world.broker.topic(name)[0]!);
  const read: string[] = [];
  for (const partition of slow)
    world.states.initialize({ groupId: 'g', topicId: partition.topicId, partition: 0 }, 1, -1);
  const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }];
  const one = await world.consumer('one');
  await one.fetch({ topics: [world.partition, ...slow].map(({ topicId }) => ({ topicId, partitions })) });
  for (const partition of slow) {
    await partition.append(batchOf('old'), { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 13 });
    t.mock.method(partition, 'read', async (nextOffset: number) => {
      read.push(partition.topic);
      await Promise.resolve();
      world.clock.advance(500);
      // Runs the timer of the pause that follows a long step.
      setImmediate(() => world.clock.advance(0));
      return { buffers: [], sizeBytes: 0, nextOffset, release() {} };
    });
  }
  await world.produce('a');
  assert.deepEqual((await one.fetch(WAIT)).records, ['0=a*1']);
  assert.deepEqual(read, ['u']);
  await one.fetch();
  assert.deepEqual(read, ['u', 'v']);
});

test('a fetch does not wait for a long run of hidden records in a slow store, and the next ones go on', async (t) => {
  const world = await ShareWorld.start();
  t.after(() => world.stop());
  const one = await world.consumer('one');
  await one.fetch();
  const read = world.partition.read.bind(world.partition);
  const reads = t.mock.method(world.partition, 'read', async (offset: number) => {
    await Promise.resolve();
    world.clock.advance(500);
    // Runs the timer of the pause that follows a long step.
    setImmediate(() => world.clock.advance(0));
    return read(offset, 1, true, false);
  });
  for (let at = 0; at < 3; at++) world.partition.replicate(buildEmptyBatch(0, 1));
  await world.produce('a');
  const fetched = [];
  for (let at = 0; at < 4; at++) fetched.push((await one.fetch()).records);
  assert.deepEqual(fetched, [[], [], [], ['3=a*1']]);
  assert.equal(reads.mock.callCount(), 4);
});
