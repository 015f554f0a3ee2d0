import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EARLIEST, findOffsets, LOAD_WAIT_MS, MAX_TIMESTAMP } from '../../src/client/index.ts';
import type { FetchRequest, FetchResponsePartitionData } from '../../src/protocol/generated/fetch.ts';
import type { ListOffsetsRequest } from '../../src/protocol/generated/list-offsets.ts';
import type {
  FetchResponse,
  ListOffsetsResponse,
  MetadataResponse,
  OffsetForLeaderEpochResponse,
} from '../../src/protocol/index.ts';
import { changeResponses, linkedPair } from './linked-pair.ts';

function changeFetched(api: string, response: unknown, fields: Partial<FetchResponsePartitionData>): void {
  if (api !== 'Fetch') return;
  for (const { partitions } of (response as FetchResponse).responses)
    for (const each of partitions) Object.assign(each, fields);
}

test('copies, verify and consume follow the replica that the leader prefers', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  // The same server under another name stands in for the follower.
  const follower = { nodeId: 7, host: 'localhost', port: pair.sourceServer.port, rack: null };
  changeResponses(t, source, (api, _, response) => {
    changeFetched(api, response, { records: null, preferredReadReplica: follower.nodeId });
    if (api === 'Metadata' && (response as MetadataResponse).topics.length === 0)
      Object.assign(response as object, { brokers: [...(response as MetadataResponse).brokers, follower] });
  });
  await pair.create('--topics orders --no-groups');
  assert.match((await here.done('link verify move')).stderr, /^5 records in 1 partition/m);
  assert.equal((await source.done('consume orders')).stdout, 'v\n'.repeat(5));
});

test('offsets for which a source returns no records become a gap only if compaction explains them', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  await source.topic('users', 5, { 'cleanup.policy': 'compact' });
  changeResponses(t, source, (api, request, response) => {
    changeFetched(api, response, { records: null });
    if (api === 'ListOffsets' && (request as ListOffsetsRequest).topics[0]!.partitions[0]!.timestamp === MAX_TIMESTAMP)
      Object.assign((response as ListOffsetsResponse).topics[0]!.partitions[0]!, { offset: -1 });
  });
  await pair.create();
  const refused = await here.run('link promote move --quiet-seconds 0');
  assert.match(refused.stderr, /orders-0 is stopped: the source returns no records for offsets 0 to 4, although/);
  assert.match((await here.done('link verify move --topics users')).stdout, /equal .* from offset 0 on, as after/);
  await here.done('link resume move --accept-gaps');
  const { code, stdout } = await here.run('link verify move --topics orders');
  assert.equal(code, 1);
  assert.match(stdout, /incomplete .* from offset 0 on, although the topic is not compacted/);
});

test('a copy waits longer for records that the source has to load from its object store', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 5);
  changeResponses(t, source, (api, request, response) => {
    if ((request as FetchRequest).maxWaitMs < LOAD_WAIT_MS) changeFetched(api, response, { records: null });
    const timestamp = api === 'ListOffsets' && (request as ListOffsetsRequest).topics[0]!.partitions[0]!.timestamp;
    if (timestamp === -4) Object.assign((response as ListOffsetsResponse).topics[0]!.partitions[0]!, { offset: 5 });
  });
  await pair.create();
  assert.match((await here.done('link verify move')).stderr, /^5 records in 1 partition/m);
});

test('a promotion gets the log start of a source whose fetches do not tell it', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 9);
  changeResponses(t, source, (api, _, response) => changeFetched(api, response, { logStartOffset: -1 }));
  await pair.create();
  await here.caughtUp('move', 9);
  await source.done('topic delete-records orders --before-offset 5 --yes');
  await here.done('link promote move --quiet-seconds 0 --timeout 20');
  assert.equal((await findOffsets(here.client, 'orders', [0], EARLIEST, false)).get(0)!.offset, 5);
});

test('late writes count from the offset at which the source has lost records since the promotion', async (t) => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 10);
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  changeResponses(t, source, (api, _, response) => {
    if (api === 'OffsetForLeaderEpoch')
      Object.assign((response as OffsetForLeaderEpochResponse).topics[0]!.partitions[0]!, { endOffset: 4 });
  });
  await here.reports(/^late-writes orders: the source has 6 more offsets since the promotion, such as 4 /);
});
