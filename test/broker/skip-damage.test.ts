import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation } from '../../src/api/index.ts';
import { DamagedRecordsError } from '../../src/log/index.ts';
import { ApiKey, ErrorCode, type FetchResponse } from '../../src/protocol/index.ts';
import { TestBroker } from './support/test-broker.ts';

test('SkipDamage needs Delete, for internal topics also Alter, and refuses the metadata and replicated partitions', async (t) => {
  const permissions = new Set<number>();
  const broker = await TestBroker.start({ authorizer: { allows: (_client, operation) => permissions.has(operation) } });
  t.after(() => broker.stop());
  for (const topic of ['orders', '__consumer_offsets', '__meta']) broker.topic(topic);
  const client = await broker.client();
  const skip = async (topic: string): Promise<number> =>
    (await client.request<{ errorCode: number }>(ApiKey.SkipDamage, 0, { topic, partition: 0, validateOnly: false }))
      .errorCode;
  assert.equal(await skip('orders'), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  permissions.add(AclOperation.Delete);
  assert.equal(await skip('orders'), ErrorCode.NONE);
  assert.equal(await skip('__consumer_offsets'), ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  permissions.add(AclOperation.Alter);
  assert.equal(await skip('__consumer_offsets'), ErrorCode.NONE);
  assert.equal(await skip('__meta'), ErrorCode.INVALID_TOPIC_EXCEPTION);
  broker.directory.get('orders', 0)!.replicas = [1, 2];
  assert.equal(await skip('orders'), ErrorCode.POLICY_VIOLATION);
});

test('a fetch of damaged records gets an error that consumers retry only if another replica may repair them', async (t) => {
  const broker = await TestBroker.start();
  t.after(() => broker.stop());
  broker.topic('orders');
  const partition = broker.directory.get('orders', 0)!;
  Object.assign(partition, { logEndOffset: 1, highWatermark: 1 });
  partition.read = () => Promise.reject(new DamagedRecordsError('bit rot'));
  const client = await broker.client();
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }];
  const fetch = async (): Promise<number> =>
    (await client.request<FetchResponse>(ApiKey.Fetch, 11, { maxWaitMs: 0, minBytes: 1, topics })).responses[0]!
      .partitions[0]!.errorCode;
  assert.equal(await fetch(), ErrorCode.CORRUPT_MESSAGE);
  partition.replicas = [1, 2, 3];
  assert.equal(await fetch(), ErrorCode.KAFKA_STORAGE_ERROR);
});
