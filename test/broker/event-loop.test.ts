import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Clock, systemClock } from '../../src/base/index.ts';
import { ApiKey, type FetchResponse, type ProduceResponse } from '../../src/protocol/index.ts';
import { batchOf, written } from './support/batches.ts';
import { TestBroker } from './support/test-broker.ts';

/** A clock on which everything takes long: each look at it finds that a millisecond has passed. */
function slowClock(): Clock {
  let nowMs = 0;
  return { ...systemClock, monotonicMs: () => nowMs++ };
}

let broker: TestBroker;
afterEach(() => broker.stop());

test('a Produce request for many partitions is appended in steps, and before the next one of its client', async () => {
  broker = await TestBroker.start({ clock: slowClock() });
  const partitions = broker.topic('t', 200);
  const client = await broker.client();
  const partitionData = partitions.map(({ partition: index }) => ({ index, records: batchOf('a') }));
  const body = { acks: -1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
  await client.send(ApiKey.Produce, 9, body);
  await client.send(ApiKey.Produce, 9, body);
  while (partitions[0]!.logEndOffset === 0) await nextTurn();
  assert.equal(partitions.at(-1)!.logEndOffset, 0, 'the event loop runs before everything is appended');
  for (const expected of [0, 1]) {
    const { body: answer } = await client.receive<ProduceResponse>(ApiKey.Produce, 9);
    for (const { baseOffset } of answer.responses[0]!.partitionResponses) assert.equal(baseOffset, expected);
  }
});

test('a Fetch of many partitions reads them in steps', async () => {
  broker = await TestBroker.start({ clock: slowClock() });
  const partitions = broker.topic('t', 200);
  for (const partition of partitions) {
    await partition.append(batchOf('a'), { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 });
  }
  const client = await broker.client();
  const wanted = partitions.map(({ partition }) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }));
  const topics = [{ topic: 't', partitions: wanted }];
  const answer = client.request<FetchResponse>(ApiKey.Fetch, 12, { maxWaitMs: 0, maxBytes: 1 << 20, topics });
  while (partitions[0]!.reads === 0) await nextTurn();
  assert.equal(partitions.at(-1)!.reads, 0, 'the event loop runs before everything is read');
  for (const { records } of (await answer).responses[0]!.partitions) assert.deepEqual(written(records), ['0=a']);
});

const LARGE_REQUESTS: readonly (readonly [what: string, apiKey: number, version: number, body: object])[] = [
  ['Metadata for all topics', ApiKey.Metadata, 9, { topics: null }],
  [
    'ListOffsets for many partitions',
    ApiKey.ListOffsets,
    7,
    {
      topics: Array.from({ length: 100 }, (_, topic) => ({
        name: `topic-${topic}`,
        partitions: [{ partitionIndex: 0, timestamp: -1 }],
      })),
    },
  ],
];

for (const [what, apiKey, version, body] of LARGE_REQUESTS) {
  test(`${what} is handled in steps`, async () => {
    let handled = 0;
    const authorizer = {
      allows: () => {
        handled++;
        return true;
      },
    };
    broker = await TestBroker.start({ clock: slowClock(), authorizer });
    for (let topic = 0; topic < 100; topic++) broker.topic(`topic-${topic}`);
    const client = await broker.client();
    const answer = client.request<{ topics: readonly unknown[] }>(apiKey, version, body);
    while (handled === 0) await nextTurn();
    assert.ok(handled < 100, 'the event loop runs before everything is handled');
    assert.equal((await answer).topics.length, 100);
  });
}

test('connections of many clients that leave at once are closed in several turns of the event loop', async () => {
  const count = 50;
  broker = await TestBroker.start({ clock: slowClock() });
  const clients = await Promise.all(Array.from({ length: count }, () => broker.client()));
  const { metrics } = broker.broker;
  while (metrics.connectionsOpen < count) await nextTurn();
  for (const client of clients) client.close();
  let closedAtOnceMax = 0;
  for (let open = count; open > 0;) {
    await nextTurn();
    closedAtOnceMax = Math.max(closedAtOnceMax, open - metrics.connectionsOpen);
    open = metrics.connectionsOpen;
  }
  assert.ok(closedAtOnceMax < count / 2, `${closedAtOnceMax} connections were closed in one turn`);
});
