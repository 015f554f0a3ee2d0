import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alterClientQuotasHandler } from '../../src/broker/handlers/alter-client-quotas.ts';
import { createTopicsHandler } from '../../src/broker/handlers/create-topics.ts';
import { deleteTopicsHandler } from '../../src/broker/handlers/delete-topics.ts';
import { describeClientQuotasHandler } from '../../src/broker/handlers/describe-client-quotas.ts';
import { alterClientQuotasApi } from '../../src/protocol/generated/alter-client-quotas.ts';
import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { deleteTopicsApi } from '../../src/protocol/generated/delete-topics.ts';
import { describeClientQuotasApi } from '../../src/protocol/generated/describe-client-quotas.ts';
import { ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import { requestContext } from '../api/request-context.ts';
import { AdminServices } from './support/admin-services.ts';

const user = (entityName: string | null) => ({ entityType: 'user', entityName });

test('quotas are set, listed, in effect at once, and deleted', async () => {
  const broker = await AdminServices.start();
  const alter = (
    entity: readonly ReturnType<typeof user>[],
    ...ops: { key: string; value: number; remove: boolean }[]
  ) =>
    broker.ask(alterClientQuotasApi, alterClientQuotasHandler, 1, { entries: [{ entity, ops }], validateOnly: false });
  const rate = { key: 'producer_byte_rate', value: 1_000, remove: false };
  const { clientQuotas } = broker.services;
  const pauseOf = (name: string): number => {
    const context = { ...requestContext(ApiKey.Produce, 9), principal: { type: 'User', name } };
    return clientQuotas.pauseMs(context, 3_000, undefined, 0);
  };

  assert.equal(pauseOf('alice'), 0);
  assert.equal((await alter([user('alice')], rate)).entries[0]!.errorCode, ErrorCode.NONE);
  assert.equal((await alter([user(null)], { ...rate, value: 1_000_000 })).entries[0]!.errorCode, ErrorCode.NONE);
  assert.equal((await alter([user('alice')], { ...rate, value: -1 })).entries[0]!.errorCode, ErrorCode.INVALID_REQUEST);
  // A second's worth may be used at once; the rest takes two seconds.
  assert.equal(pauseOf('alice'), 2_000);
  assert.equal(pauseOf('bob'), 0);

  const describe = (
    components: readonly { entityType: string; matchType: number; match: string | null }[],
    strict = false,
  ) => broker.ask(describeClientQuotasApi, describeClientQuotasHandler, 1, { components, strict });
  assert.equal((await describe([])).entries!.length, 2);
  const { entries } = await describe([{ entityType: 'user', matchType: 0, match: 'alice' }], true);
  assert.deepEqual(entries, [{ entity: [user('alice')], values: [{ key: 'producer_byte_rate', value: 1_000 }] }]);
  assert.equal((await describe([{ entityType: 'user', matchType: 1, match: null }])).entries!.length, 1);
  assert.equal(
    (await describe([{ entityType: 'x', matchType: 1, match: null }])).errorCode,
    ErrorCode.UNSUPPORTED_VERSION,
  );

  await alter([user('alice')], { ...rate, remove: true });
  assert.equal((await describe([])).entries!.length, 1);
});

test('a small quota holds for large requests too, and limits what overlaps and what a fetch returns', async () => {
  const { clientQuotas } = (await AdminServices.start()).services;
  const rates = new Map([
    ['producer_byte_rate', 10_000],
    ['consumer_byte_rate', 10_000],
  ]);
  await clientQuotas.change({ user: 'ANONYMOUS' }, rates, false);
  const context = requestContext(ApiKey.Produce, 9);
  assert.equal(clientQuotas.mayProduce(context, 10_000), true);
  assert.equal(clientQuotas.mayProduce(context, 10_001), false);
  assert.equal(clientQuotas.pauseMs(context, 1_010_000, undefined, 0), 100_000);
  assert.equal(clientQuotas.fetchBytesMax(context), 100_000);
  const other = { ...context, principal: { type: 'User', name: 'bob' } };
  assert.equal(clientQuotas.mayProduce(other, 1e9), true);
  assert.equal(clientQuotas.fetchBytesMax(other), Number.POSITIVE_INFINITY);
});

test('partitions count for the quota of changes, and clients that know the error have to wait (KIP-599)', async () => {
  const broker = await AdminServices.start();
  const { clientQuotas } = broker.services;
  await clientQuotas.change({ user: 'ANONYMOUS' }, new Map([['controller_mutation_rate', 1]]), false);
  const topics = (name: string, numPartitions: number) => ({
    topics: [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  const create = async (version: number, name: string, partitions: number): Promise<number> => {
    const { topics: results } = await broker.ask(
      createTopicsApi,
      createTopicsHandler,
      version,
      topics(name, partitions),
    );
    return results[0]!.errorCode;
  };
  const pauseMs = (): number => clientQuotas.pauseMs(requestContext(ApiKey.CreateTopics, 7), 0, undefined, 0);
  assert.equal(await create(7, 'a', 10), ErrorCode.NONE);
  assert.equal(await create(7, 'a', 100), ErrorCode.TOPIC_ALREADY_EXISTS);
  assert.equal(pauseMs(), 0, 'topics that were not created do not count');
  assert.equal(await create(7, 'b', 21), ErrorCode.NONE);
  assert.ok(pauseMs() > 10_000);
  assert.equal(await create(7, 'c', 1), ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  assert.equal(await create(5, 'c', 1), ErrorCode.NONE);
  const before = pauseMs();
  const deleted = await broker.ask(deleteTopicsApi, deleteTopicsHandler, 4, { topicNames: ['a'], timeoutMs: 10_000 });
  assert.equal(deleted.responses[0]!.errorCode, ErrorCode.NONE);
  assert.ok(pauseMs() > before + 5_000, 'a topic counts with all its partitions');
});

test('a quota in the spelling of release 0.2 holds for its certificate, unless one in that of Kafka replaces it', async () => {
  const { clientQuotas } = (await AdminServices.start()).services;
  const name = '2.5.4.4=#13034c6565,CN=a';
  const context = { ...requestContext(ApiKey.Fetch, 12), principal: { type: 'User', name } };
  const limit = async (user: string, rate: number): Promise<number> => {
    await clientQuotas.change({ user }, new Map([['consumer_byte_rate', rate]]), false);
    return clientQuotas.fetchBytesMax(context);
  };
  assert.equal(await limit('SN=Leo,CN=a', 1), Number.POSITIVE_INFINITY);
  assert.equal(await limit('SN=Lee,CN=a', 2), 20);
  assert.equal(await limit(name, 3), 30);
});
