import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ZERO_UUID } from '../../src/base/index.ts';
import {
  ApiKey,
  ErrorCode,
  type FetchRequestInput,
  type FetchResponse,
  type ListOffsetsResponse,
} from '../../src/protocol/index.ts';
import { eventually, within } from '../support/patience.ts';
import type { WireClient } from '../support/wire-client.ts';
import { batchOf, written } from './support/batches.ts';
import type { FakePartition } from './support/fake-partition.ts';
import { TestBroker } from './support/test-broker.ts';

const APPEND = { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 } as const;
const PLENTY = 1 << 20;
const [EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING_UPLOAD] = [-4, -5, -6];
/** Longer than any test may take: whoever waits for it has missed an event. */
const FOREVER_MS = 1e9;

let broker: TestBroker;
let client: WireClient;
let partitions: readonly FakePartition[];

/** The values of each partition, which is read from offset 0 on. */
async function fetchValues(more: Partial<FetchRequestInput> = {}): Promise<string[][]> {
  const asked = partitions.map(({ partition }) => ({ partition, fetchOffset: 0, partitionMaxBytes: PLENTY }));
  const topics = [{ topic: 't', topicId: broker.topicIds.get('t') ?? ZERO_UUID, partitions: asked }];
  const request = { maxWaitMs: FOREVER_MS, minBytes: 1, maxBytes: PLENTY, topics, ...more };
  const answer = await within(client.request<FetchResponse>(ApiKey.Fetch, 12, request), 'an answer');
  return answer.responses.flatMap((topic) => topic.partitions.map(({ records }) => written(records)));
}

/** Error code, offset and epoch of a partition. */
async function offsetAt(timestamp: number, more: object = {}): Promise<readonly [number, number, number]> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
  const answer = await client.request<ListOffsetsResponse>(ApiKey.ListOffsets, 11, { topics, ...more });
  const { errorCode, offset, leaderEpoch } = answer.topics[0]!.partitions[0]!;
  return [errorCode, offset, leaderEpoch];
}

beforeEach(async () => {
  broker = await TestBroker.start({ settings: { 'remote.fetch.max.wait.ms': '50' } });
  partitions = broker.topic('t', 3);
  client = await broker.client();
  for (const partition of partitions) await partition.append(batchOf(`in ${partition.partition}`), APPEND);
});
afterEach(() => {
  broker.stop();
  assert.deepEqual(
    partitions.map(({ unreleased }) => unreleased),
    [0, 0, 0],
  );
});

describe('Fetch, for records that only an object store has', () => {
  test('returns what is there without waiting for them', async () => {
    partitions[0]!.localStartOffset = 1;
    partitions[2]!.localStartOffset = 1;
    assert.deepEqual(await fetchValues(), [[], ['0=in 1'], []]);
    assert.deepEqual([partitions[0]!.loads, partitions[2]!.loads], [1, 1], 'both are being loaded');
    partitions[2]!.finishLoad();
    assert.deepEqual(await fetchValues(), [[], ['0=in 1'], ['0=in 2']]);
  });

  test('returns the first that are loaded, if there is nothing else', async () => {
    for (const partition of partitions) partition.localStartOffset = 1;
    const answer = fetchValues();
    await eventually(() => partitions.every(({ loads }) => loads === 1), 'all partitions load at the same time');
    partitions[1]!.finishLoad();
    assert.deepEqual(await answer, [[], ['0=in 1'], []]);
  });

  test('waits a moment for them, also if the client would not wait', async () => {
    for (const partition of partitions) partition.localStartOffset = 1;
    assert.deepEqual(await fetchValues({ maxWaitMs: 0 }), [[], [], []]);
    const answer = fetchValues({ maxWaitMs: 0, minBytes: 0 });
    partitions[0]!.finishLoad();
    assert.deepEqual(await answer, [['0=in 0'], [], []]);
  });
});

describe('ListOffsets, for a topic in an object store', () => {
  const remoteHead = { startOffset: 0, endOffset: 3, sizeBytes: 1, manifest: 'm', epochs: [] };

  beforeEach(async () => {
    const [partition] = partitions as [FakePartition];
    for (const value of ['b', 'c']) await partition.append(batchOf(value), APPEND);
    partition.leaderEpoch = 2;
    for (const value of ['d', 'e']) await partition.append(batchOf(value), APPEND);
    partition.settings = { ...partition.settings, remoteEnabled: true };
  });

  test('knows the first local offset, the last remote one, and the first that is still to be uploaded', async () => {
    const [partition] = partitions as [FakePartition];
    partition.remoteHead = remoteHead;
    partition.localStartOffset = 2;
    assert.deepEqual(await offsetAt(EARLIEST_LOCAL), [0, 2, 1]);
    assert.deepEqual(await offsetAt(LATEST_TIERED), [0, 2, 1]);
    assert.deepEqual(await offsetAt(EARLIEST_PENDING_UPLOAD), [0, 3, 2]);
    partition.logStartOffset = 4;
    assert.deepEqual(await offsetAt(EARLIEST_PENDING_UPLOAD), [0, 4, 2], 'deleted records are not uploaded');
  });

  test('answers as Kafka does when nothing is uploaded, everything, or the topic is not tiered', async () => {
    const [partition] = partitions as [FakePartition];
    assert.deepEqual(await offsetAt(LATEST_TIERED), [0, -1, -1]);
    assert.deepEqual(await offsetAt(EARLIEST_PENDING_UPLOAD), [0, 0, 1]);
    partition.remoteHead = { ...remoteHead, endOffset: 5 };
    assert.deepEqual(await offsetAt(LATEST_TIERED), [0, 4, 2]);
    assert.deepEqual(await offsetAt(EARLIEST_PENDING_UPLOAD), [0, -1, -1]);
    partition.settings = { ...partition.settings, remoteEnabled: false };
    assert.deepEqual(await offsetAt(LATEST_TIERED), [0, -1, -1]);
  });

  test('gives up a search for a timestamp after the time that the client allows', async () => {
    const [partition] = partitions as [FakePartition];
    partition.localStartOffset = 2;
    partition.offsetForTimestamp = () => new Promise(() => {});
    assert.deepEqual(await offsetAt(1_000, { timeoutMs: 20 }), [ErrorCode.REQUEST_TIMED_OUT, -1, -1]);
  });
});
