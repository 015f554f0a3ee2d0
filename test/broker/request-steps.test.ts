import assert from 'node:assert/strict';
import { afterEach, describe, test } from 'node:test';
import { AclOperation, AclResource, type AnyApiHandler, type ApiHandler } from '../../src/api/index.ts';
import type { Clock } from '../../src/base/index.ts';
import { listOffsetsApi } from '../../src/protocol/generated/list-offsets.ts';
import {
  ApiKey,
  type ApiVersionsResponse,
  ErrorCode,
  type ListOffsetsRequest,
  type ListOffsetsResponse,
  type ListOffsetsResponseInput,
} from '../../src/protocol/index.ts';
import { clockWithHeldTimer } from './support/held-timer.ts';
import { TestBroker } from './support/test-broker.ts';

let broker: TestBroker;
afterEach(() => broker.stop());

const API_VERSIONS_BODY = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };
const LIST_OFFSETS_BODY = { topics: ['open', 'secret'].map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })) };

/** Replaces the handler of ListOffsets by one that may be used with permission to describe the group "g". */
function guarded() {
  const handled: string[] = [];
  const handler: ApiHandler<ListOffsetsRequest, ListOffsetsResponseInput> = {
    api: listOffsetsApi,
    minVersion: 1,
    maxVersion: 11,
    access(context) {
      const errorCode = context.authorize(AclOperation.Describe, AclResource.Group, 'g');
      const partitions = [{ partitionIndex: 0, errorCode }];
      return errorCode === ErrorCode.NONE ? undefined : { topics: [{ name: 'refused', partitions }] };
    },
    handle(context) {
      handled.push(context.principal.name);
      return { topics: [] };
    },
  };
  const replaceHandlers = (handlers: readonly AnyApiHandler[]): readonly AnyApiHandler[] => [
    ...handlers.filter(({ api }) => api !== listOffsetsApi),
    handler,
  ];
  return { handled, replaceHandlers };
}

describe('the authorize step', () => {
  test('a request without permission is refused without calling its handler', async () => {
    const { handled, replaceHandlers } = guarded();
    let isAllowed = false;
    const asked: unknown[] = [];
    const authorizer = {
      allows(client: { readonly host: string }, ...access: readonly unknown[]) {
        asked.push([client.host, ...access]);
        return isAllowed;
      },
    };
    broker = await TestBroker.start({ replaceHandlers, authorizer });
    const client = await broker.client();
    const ask = () => client.request<ListOffsetsResponse>(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    assert.equal((await ask()).topics[0]!.partitions[0]!.errorCode, ErrorCode.GROUP_AUTHORIZATION_FAILED);
    assert.deepEqual(asked, [['127.0.0.1', AclOperation.Describe, AclResource.Group, 'g']]);
    assert.deepEqual(handled, []);
    isAllowed = true;
    assert.deepEqual((await ask()).topics, []);
    assert.deepEqual(handled, ['ANONYMOUS']);
  });
});

describe('the throttle step', () => {
  /** A broker whose clients exceed their quota with each ListOffsets. */
  async function startWithQuota(clock: Clock, pauseMs: number): Promise<void> {
    const quotas = {
      measuresTime: false,
      mayProduce: () => true,
      pauseMs: ({ apiKey }: { readonly apiKey: number }) => (apiKey === ApiKey.ListOffsets ? pauseMs : 0),
    };
    broker = await TestBroker.start({ clock, quotas });
  }

  test('a client over its quota gets its response at once, and its next requests begin after the pause', async () => {
    const { clock, expire: endPause } = clockWithHeldTimer(54_321);
    await startWithQuota(clock, 54_321);
    const client = await broker.client();
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await client.send(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
    const { body } = await client.receive<ListOffsetsResponse>(ApiKey.ListOffsets, 4);
    assert.equal(body.throttleTimeMs, 54_321);
    assert.equal(broker.broker.metrics.apis.get(ApiKey.ListOffsets)!.throttledMs, 54_321);
    const other = await broker.client();
    await other.request(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
    assert.equal(broker.broker.metrics.apis.get(ApiKey.ApiVersions)!.latencySeconds.count, 1);
    endPause();
    const next = await client.receive<ApiVersionsResponse>(ApiKey.ApiVersions, 3);
    assert.equal(next.body.errorCode, ErrorCode.NONE);
  });

  test('the pause of a client does not delay shutdown', async () => {
    const { clock, isSet: isPaused } = clockWithHeldTimer(54_321);
    await startWithQuota(clock, 54_321);
    const client = await broker.client();
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await client.receive<ListOffsetsResponse>(ApiKey.ListOffsets, 4);
    assert.ok(isPaused());
    await client.send(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
    await broker.broker.drain(60_000);
    await client.waitForClose();
  });
});
