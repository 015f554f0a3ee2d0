import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { ApiKey, batchHeader, buildEmptyBatch, type FetchResponse } from '../../src/protocol/index.ts';
import { batch, marker } from '../log/batches.ts';
import { wordsOf } from '../recovery-points/batches.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { WireClient } from '../support/wire-client.ts';
import { StoredPartition } from '../tiering/read/stored-partition.ts';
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

    // A backup of the attached topic keeps the segments apart.
    await done(reader, `backup orders --to ${folder}/second`);
    const second = await startCluster(t, memoryStore());
    await done(second, `topic attach orders --from file://${folder}/second/backup`);
    assert.deepEqual(await partitionOf(second, 'orders').abortedTransactions(5, 7), []);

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

test('a fetch that begins at an empty batch does not get the aborted transactions of its segment', (t) =>
  withFolder(async (folder) => {
    const producer = { term: 1, producerId: 7, producerEpoch: 0, timestamps: [Date.now()] };
    const empty = buildEmptyBatch(1, 2);
    batchHeader.setPartitionLeaderEpoch(empty, 0, 1);
    const record = (baseOffset: number) =>
      batch({ ...producer, baseOffset, baseSequence: 0, attributes: 0x10, values: ['v'] });
    const batches = [record(0), empty, record(5), marker({ ...producer, baseOffset: 6 }, true)];
    const aborted = [{ producerId: 7, firstOffset: 0, lastOffset: 2 }];
    const stored = new StoredPartition(await openObjectStore(`file://${folder}`), batches, aborted);
    await stored.add(2);
    await stored.add(2);
    const reader = await startCluster(t, memoryStore());
    await done(reader, `topic attach orders --from file://${folder}`);
    await done(reader, 'consume orders');
    const client = await WireClient.connect(portOf(reader));
    t.after(() => client.close());
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 << 20 }] }];
    const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, isolationLevel: 1, topics };
    const { records, abortedTransactions } = (await client.request<FetchResponse>(ApiKey.Fetch, 11, request))
      .responses[0]!.partitions[0]!;
    assert.deepEqual([wordsOf(records!), abortedTransactions], [['1..1', '5:7', '6:7 commit'], []]);
  }));
