import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addPartitions, shareProgress, writeShareOffsets } from '../../src/client/index.ts';
import { offsetsOf } from '../../src/links/source/source-group.ts';
import { describeShareGroupOffsetsApi } from '../../src/protocol/generated/describe-share-group-offsets.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { linkedPair, QUICK, Side } from './linked-pair.ts';

test('a share group without lag continues at the end, although Kafka reports an older start offset', async (t) => {
  const server = await Chronik.start({ settings: QUICK });
  const source = new Side(server.bootstrapServers);
  const { client } = source;
  t.after(() => {
    client.close();
    return server.stop();
  });
  await source.topic('jobs', 10);
  await writeShareOffsets(client, 'workers', 'jobs', [{ partition: 0, after: 2 }]);
  const coordinator = await client.coordinator('workers');
  const ask = coordinator.ask.bind(coordinator) as (...parameters: unknown[]) => unknown;
  let lags: number[] = [];
  const failures: object[] = [];
  t.mock.method(coordinator, 'ask', async (api: unknown, ...rest: unknown[]) => {
    if (api !== describeShareGroupOffsetsApi) return ask(api, ...rest);
    const partitions = [failures.shift() ?? { partitionIndex: 0, errorCode: 0, startOffset: 2, lag: lags.shift() }];
    return { groups: [{ errorCode: 0, topics: [{ topicName: 'jobs', partitions }] }] };
  });
  const startWith = async (...answers: number[]): Promise<number | undefined> => {
    lags = answers;
    return (await offsetsOf(client, { group: 'workers', isShare: true }))[0]?.committed;
  };
  assert.equal(await startWith(0, 0), 10);
  assert.equal(await startWith(0, 1), 2, 'a record has arrived before the end was read');
  assert.equal(await startWith(3), 2);
  assert.equal(await startWith(-1), 2, 'the source does not tell the lag');
  failures.push({ partitionIndex: 0, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, startOffset: 0, lag: -1 });
  assert.equal(await startWith(3), 2, 'the start offset beside an error means nothing');
});

test('a share group begins at offset 0 of a partition that was added while it had no members', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('jobs', 10);
  await addPartitions(source.client, 'jobs', 2);
  const undecided = { partition: 1, after: -1 };
  await writeShareOffsets(source.client, 'workers', 'jobs', [{ partition: 0, after: 2 }, undecided]);
  await addPartitions(source.client, 'jobs', 3);
  await pair.create();
  await here.caughtUp('move', 10);
  await here.done('link promote move --quiet-seconds 0');
  assert.deepEqual(await starts(here), ['0: 2', '2: 0']);
});

test('a share group that goes back begins at offset 0 of a partition that was added here', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('jobs', 3);
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  await writeShareOffsets(here.client, 'workers', 'jobs', [{ partition: 0, after: 3 }]);
  await addPartitions(here.client, 'jobs', 3);
  await addPartitions(source.client, 'jobs', 2);
  await here.done('link return move --yes');
  assert.deepEqual(await starts(source), ['0: 3', '1: 0']);
});

test('the way back leaves the start of a share group alone where either side lists the partition', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('jobs', 3);
  await pair.create();
  await here.done('link promote move --quiet-seconds 0');
  for (const { client } of [here, source]) await addPartitions(client, 'jobs', 4);
  const rows = (...pairs: [number, number][]) => pairs.map(([partition, after]) => ({ partition, after }));
  await writeShareOffsets(here.client, 'workers', 'jobs', rows([0, 3], [1, -1]));
  await writeShareOffsets(source.client, 'workers', 'jobs', rows([2, -1], [3, 5]));
  await here.done('link return move --yes');
  assert.deepEqual(await starts(source), ['0: 3', '2: null', '3: 5']);
});

async function starts({ client }: Side): Promise<string[]> {
  return (await shareProgress(client, 'workers')).map(({ partition, start }) => `${partition}: ${start}`);
}
