import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeRequests } from '../../../src/api/index.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { DeadLetterSender } from '../../../src/broker/share/dead-letters/dead-letter-sender.ts';
import { ShareMetrics } from '../../../src/broker/share/metrics.ts';
import type { LiveConfig } from '../../../src/config/index.ts';
import type { ShareGroupSettings } from '../../../src/coordinator/index.ts';
import { LogError } from '../../../src/log/index.ts';
import type { Controller, MetadataView, NewTopic, TopicImage } from '../../../src/metadata/index.ts';
import { ErrorCode, type ProduceRequest } from '../../../src/protocol/index.ts';
import { VirtualClock } from '../../coordinator/support/virtual-clock.ts';
import { batchOf, recordsIn } from '../support/batches.ts';
import { FakePartition } from '../support/fake-partition.ts';
import { SETTINGS } from './support/share-world.ts';

const ENABLED = new Map([['errors.deadletterqueue.group.enable', 'true']]);

/** A queue "dlq.t" with two partitions, and the group "g", which has given up records of partition 3 of "t". */
class Queue {
  readonly clock = new VirtualClock();
  readonly metrics = new ShareMetrics();
  readonly warnings: string[] = [];
  readonly produced: { readonly nodeId: number; readonly index: number; readonly records: Buffer }[] = [];
  readonly created: NewTopic[] = [];
  readonly source = new FakePartition('t', 'id-of-t', 3);
  topic: TopicImage | undefined = topicOf('dlq.t', ENABLED);
  settings: ShareGroupSettings = { ...SETTINGS, deadLetterTopic: 'dlq.t' };
  /** Error codes of the next answers. */
  errors: number[] = [];
  bytesMax = 1_000_000;

  get values(): string[] {
    return this.produced.flatMap(({ records }) => recordsIn(records).map(({ value }) => String(value)));
  }

  async send(first: number, last: number): Promise<void> {
    const sender = new DeadLetterSender({
      clock: this.clock,
      logger: { ...silentLogger, warn: (_fields, message) => this.warnings.push(message) },
      config: { topicSettings: () => ({ maxMessageBytes: this.bytesMax }) } as unknown as LiveConfig,
      metadata: { topic: () => this.topic } as unknown as MetadataView,
      controller: {
        createTopic: async (topic: NewTopic) => {
          this.created.push(topic);
          this.topic = topicOf(topic.name, topic.configs as ReadonlyMap<string, string>);
          return this.topic;
        },
      } as unknown as Controller,
      requests: { send: (nodeId, _api, _version, request) => this.#produce(nodeId, request) } as NodeRequests,
      metrics: this.metrics,
      settingsOf: () => this.settings,
    });
    let isDone = false;
    const sending = sender
      .send('g', this.source, { first, last, deliveryCount: 5 }, () => false)
      .then(() => {
        isDone = true;
      });
    while (!isDone) {
      await new Promise((resolve) => setImmediate(resolve));
      this.clock.advance(1000);
    }
    await sending;
  }

  async #produce<Response>(nodeId: number, request: unknown): Promise<Response> {
    const { index, records } = (request as ProduceRequest).topicData[0]!.partitionData[0]!;
    const errorCode = this.errors.shift() ?? ErrorCode.NONE;
    if (errorCode === ErrorCode.NONE) this.produced.push({ nodeId, index, records: records! });
    return { responses: [{ partitionResponses: [{ errorCode }] }] } as Response;
  }
}

function topicOf(name: string, configs: ReadonlyMap<string, string>): TopicImage {
  const partitions = [0, 1].map((partition) => {
    return { partition, replicas: [1, 2], isr: [1, 2], leaderId: partition + 1, leaderEpoch: 1 };
  });
  return { name, id: `id-of-${name}`, internal: false, partitions, configs };
}

function headersOf(records: Buffer): string[] {
  return recordsIn(records).map(({ headers }) => headers.map(({ key, value }) => `${key}=${value}`).join(' '));
}

test('a dead letter tells where the record comes from, and contains it only if the group wants that', async () => {
  const queue = new Queue();
  queue.source.replicate(batchOf('a', 'b', 'c'));
  await queue.send(1, 1);
  const [{ nodeId, index, records }] = queue.produced as [(typeof queue.produced)[0]];
  assert.deepEqual([nodeId, index], [2, 1]);
  assert.deepEqual(headersOf(records), [
    '__dlq.errors.topic=t __dlq.errors.partition=3 __dlq.errors.offset=1 __dlq.errors.group=g __dlq.errors.delivery.count=5 __dlq.errors.topic.id=id-of-t',
  ]);
  assert.deepEqual(
    recordsIn(records).map(({ value }) => value),
    [null],
  );
  queue.settings = { ...queue.settings, copiesDeadLetters: true };
  await queue.send(1, 2);
  assert.deepEqual(
    recordsIn(queue.produced[1]!.records).map(({ value }) => String(value)),
    ['b', 'c'],
  );
  assert.equal(queue.metrics.deadLetters, 3);
  assert.equal(queue.source.unreleased, 0);
});

test('many dead letters are divided into batches that the topic accepts', async () => {
  const queue = new Queue();
  queue.bytesMax = 1000;
  await queue.send(0, 19);
  assert.ok(queue.produced.length > 1);
  assert.ok(queue.produced.every(({ records }) => records.length <= 1000));
  assert.equal(queue.produced.flatMap(({ records }) => headersOf(records)).length, 20);
});

test('an error that passes is survived, and five attempts in half a minute are the limit', async () => {
  const queue = new Queue();
  queue.errors = [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_ENOUGH_REPLICAS];
  await queue.send(0, 0);
  assert.equal(queue.produced.length, 1);
  queue.errors = Array<number>(5).fill(ErrorCode.NOT_ENOUGH_REPLICAS);
  const startMs = queue.clock.monotonicMs();
  await queue.send(0, 0);
  assert.ok(queue.clock.monotonicMs() - startMs >= 30_000);
  assert.equal(queue.produced.length, 1);
  assert.equal(queue.metrics.deadLettersLost, 1);
  assert.match(queue.warnings[0]!, /dlq\.t answers NOT_ENOUGH_REPLICAS/);
});

test('only a topic whose owner agrees takes dead letters', async () => {
  const queue = new Queue();
  queue.topic = topicOf('dlq.t', new Map());
  await queue.send(0, 0);
  queue.settings = { ...queue.settings, deadLetterTopic: 'orders' };
  await queue.send(0, 0);
  queue.settings = { ...queue.settings, deadLetterTopic: '__consumer_offsets', deadLetterPrefix: '' };
  await queue.send(0, 0);
  assert.equal(queue.produced.length, 0);
  assert.match(queue.warnings.join('\n'), /group\.enable to true.*\n.*prefix.*\n.*internal topic/);
});

test('the topic is created only if the settings allow that', async () => {
  const queue = new Queue();
  queue.topic = undefined;
  await queue.send(0, 0);
  assert.match(queue.warnings[0]!, /does not exist/);
  queue.settings = { ...queue.settings, createsDeadLetterTopic: true };
  await queue.send(0, 0);
  assert.equal(queue.created[0]!.configs.get('errors.deadletterqueue.group.enable'), 'true');
  assert.equal(queue.produced.length, 1);
});

test('a letter that is too large loses its copy, and one that is refused does not take others with it', async () => {
  const queue = new Queue();
  queue.settings = { ...queue.settings, copiesDeadLetters: true };
  queue.bytesMax = 2_000;
  queue.source.replicate(batchOf('a', 'refused', 'x'.repeat(1_900), 'b'));
  queue.errors = [ErrorCode.INVALID_RECORD, ErrorCode.NONE, ErrorCode.INVALID_RECORD];
  await queue.send(0, 3);
  assert.deepEqual(queue.values, ['a', 'null', 'b']);
  assert.deepEqual([queue.metrics.deadLetters, queue.metrics.deadLettersLost], [3, 1]);
});

test('a letter waits for an original that cannot be read at the moment, but is not lost for it', async (t) => {
  const queue = new Queue();
  queue.settings = { ...queue.settings, copiesDeadLetters: true };
  queue.source.replicate(batchOf('a'));
  for (const [reason, times] of [
    ['busy', 4],
    ['busy', 5],
    ['io-error', 1],
    ['damaged', 1],
  ] as const) {
    t.mock.method(queue.source, 'read', () => Promise.reject(new LogError(reason, 'the read fails')), { times });
    await queue.send(0, 0);
  }
  assert.deepEqual(queue.values, ['a', 'null', 'a', 'a']);
});
