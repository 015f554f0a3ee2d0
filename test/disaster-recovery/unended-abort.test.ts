import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { ApiKey, type FetchResponse } from '../../src/protocol/index.ts';
import { wordsOf } from '../copies/batches.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { WireClient } from '../support/wire-client.ts';
import { partitionOf } from './disasters.ts';
import { done, type LostCluster, startCluster } from './lab.ts';

const portOf = ({ bootstrapServers }: LostCluster): number => Number(bootstrapServers.split(':')[1]);

test('a read ends with a segment that lists an aborted transaction whose marker was never saved', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, memoryStore());
    await done(source, 'topic create orders --partitions 1');
    const [p, q] = await Promise.all(['p', 'q'].map((id) => TransactionalClient.start(portOf(source), id, 2)));
    t.after(() => [p!, q!].map((each) => each.close()));
    const write = (producer: TransactionalClient, value: string) =>
      eventually(async () => (await producer.produce('orders', 0, value)) === 0, 'a record');
    const backUp = async (startOffset: number, endOffset: number): Promise<void> => {
      await eventually(() => partitionOf(source, 'orders').status.highWatermark === endOffset, 'the marker');
      await done(source, `topic delete-records orders --before-offset ${startOffset} --yes`);
      await done(source, `backup orders --to ${folder}`);
    };
    await write(p!, 'aborted');
    await done(source, 'produce orders', 'plain\n');
    await write(q!, 'open');
    await p!.end(false);
    await backUp(1, 4);
    await q!.end(true);
    await eventually(() => partitionOf(source, 'orders').status.highWatermark === 5, 'the marker');
    await write(p!, 'committed');
    await p!.end(true);
    await backUp(5, 7);

    const reader = await startCluster(t, memoryStore());
    await done(reader, `topic attach orders --from file://${folder}/backup`);
    // Both segments are in memory after this.
    await done(reader, 'consume orders');
    const read = await partitionOf(reader, 'orders').read(1, 1 << 20, true, true);
    read.release();
    assert.equal(read.nextOffset, 2);

    // A fetch that waits for more bytes reads again when the partition grows.
    const client = await WireClient.connect(portOf(reader));
    t.after(() => client.close());
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 << 20 }] }];
    const request = { maxWaitMs: 1_000, minBytes: 2 << 20, maxBytes: 50 << 20, isolationLevel: 1, topics };
    const waiting = client.request<FetchResponse>(ApiKey.Fetch, 11, request);
    await done(source, 'produce orders', 'more\n');
    await backUp(5, 8);
    assert.deepEqual(wordsOf((await waiting).responses[0]!.partitions[0]!.records!), ['1:-']);
  }));
