import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AcknowledgeType } from '../../../src/broker/share/state/record-state.ts';
import type { ShareGroupSettings } from '../../../src/coordinator/index.ts';
import type { ShareConsumer } from './support/share-consumer.ts';
import { ShareWorld } from './support/share-world.ts';

const { Accept, Reject, Release } = AcknowledgeType;
const WAIT = { maxWaitMs: 600_000 };

/** The consumer has the record 0 for the first time. */
function scenario(
  name: string,
  settings: Partial<ShareGroupSettings>,
  run: (world: ShareWorld, consumer: ShareConsumer) => Promise<void>,
): void {
  test(name, async () => {
    const world = await ShareWorld.start({ backoffMs: 1000, ...settings });
    try {
      await world.produce('a');
      const consumer = await world.consumer('one');
      assert.deepEqual((await consumer.fetch(WAIT)).records, ['0=a*1']);
      await run(world, consumer);
    } finally {
      world.stop();
    }
  });
}

async function expectAfter(world: ShareWorld, consumer: ShareConsumer, delayMs: number, record: string): Promise<void> {
  world.clock.advance(delayMs - 1);
  assert.deepEqual((await consumer.fetch()).records, [], `nothing before ${delayMs} ms`);
  world.clock.advance(1);
  assert.deepEqual((await consumer.fetch()).records, [record]);
}

/** Ends the session, and waits until the node has forgotten the group. */
async function leave(world: ShareWorld, consumer: ShareConsumer): Promise<void> {
  await consumer.acknowledge([], -1);
  while (world.broker.broker.shareDeliveries('g').length > 0) await new Promise(setImmediate);
}

scenario('the retry delay doubles up to its maximum', { backoffMsMax: 3000 }, async (world, consumer) => {
  for (const [failures, delayMs] of [1000, 2000, 3000, 3000].entries()) {
    await consumer.acknowledge([[0, 0, Release]]);
    await expectAfter(world, consumer, delayMs, `0=a*${failures + 2}`);
  }
  await consumer.acknowledge([[0, 0, Release]]);
  assert.equal(world.states.startOffset(world.key), 1, 'it is given up without another delay');
});

scenario('a first delay above the maximum applies', { backoffMsMax: 10 }, async (world, consumer) => {
  await consumer.acknowledge([[0, 0, Release]]);
  await expectAfter(world, consumer, 1000, '0=a*2');
});

scenario('an expired lock is followed by the delay', {}, async (world, consumer) => {
  await expectAfter(world, consumer, 31_000, '0=a*2');
});

scenario('the end of the delay wakes a waiting fetch, and the broker reports the wait', {}, async (world, consumer) => {
  await consumer.acknowledge([[0, 0, Release]]);
  await consumer.send(WAIT);
  await (await world.consumer('two')).fetch();
  world.clock.advance(400);
  const { delayed, worst } = world.broker.broker.shareDeliveries('g')[0]!;
  assert.deepEqual([delayed, worst[0]!.retryInMs], [1, 600]);
  world.clock.advance(600);
  assert.deepEqual((await consumer.receive()).records, ['0=a*2']);
});

scenario(
  'a waiting record does not hold up more records than there are locks',
  { locksMax: 3 },
  async (world, consumer) => {
    await consumer.acknowledge([[0, 0, Release]]);
    for (let offset = 1; offset < 20; offset++) {
      await world.produce('b');
      assert.deepEqual((await consumer.fetch()).records, [`${offset}=b*1`]);
      // Their final states differ, as those of records and transaction markers do.
      await consumer.acknowledge([[offset, offset, offset % 2 === 0 ? Accept : Reject]]);
    }
    await expectAfter(world, consumer, 1000, '0=a*2');
  },
);

scenario('waiting records count as locks', { locksMax: 2 }, async (world, consumer) => {
  await world.produce('b');
  await consumer.fetch();
  await consumer.acknowledge([[0, 1, Release]]);
  await world.produce('c');
  assert.deepEqual((await consumer.fetch()).records, []);
});

scenario('a waiting record is not delivered with others of its batch', {}, async (world, consumer) => {
  await world.produce('b', 'c', 'd');
  await consumer.fetch();
  await consumer.acknowledge([[0, 1, Accept, Release]]);
  world.clock.advance(500);
  await consumer.acknowledge([[2, 3, Release, Accept]]);
  await expectAfter(world, consumer, 500, '1=b*2');
  await expectAfter(world, consumer, 500, '2=c*2');
});

scenario('consumers that come and go do not begin the delay again', {}, async (world, consumer) => {
  await leave(world, consumer);
  world.clock.advance(600);
  const two = await world.consumer('two');
  assert.deepEqual((await two.fetch()).records, []);
  await leave(world, two);
  world.clock.advance(400);
  assert.deepEqual((await (await world.consumer('three')).fetch(WAIT)).records, ['0=a*2']);
});

scenario('a waiting fetch wakes when storing the state makes room', { locksMax: 3 }, async (world, consumer) => {
  await consumer.acknowledge([[0, 0, Release]]);
  const two = await world.consumer('two');
  const members = await Promise.all([1, 2, 3, 4, 5].map((number) => world.consumer(`member-${number}`)));
  for (const each of [two, ...members]) await each.fetch();
  world.states.hold();
  const answers = [];
  // Each is finished in another way than the one before, while the first write is in flight.
  for (let offset = 1; offset <= 5; offset++) {
    await world.produce('b');
    const each = members[offset - 1]!;
    assert.deepEqual((await each.fetch()).records, [`${offset}=b*1`]);
    answers.push(each.acknowledge([[offset, offset, offset % 2 === 0 ? Accept : Reject]]));
    while (world.broker.broker.shareDeliveries('g')[0]!.acquired > 0) await new Promise(setImmediate);
  }
  await world.produce('c');
  await two.send(WAIT);
  assert.deepEqual((await (await world.consumer('three')).fetch()).records, []);
  world.states.resume();
  await Promise.all(answers);
  assert.deepEqual((await two.receive()).records, ['6=c*1']);
});
