import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOffsets, type KafkaClient, RawPartition, sendBatch } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader, ErrorCode } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { Chronik } from '../../src/server/index.ts';
import { TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { linkedPair, Side } from '../links/linked-pair.ts';
import { compressedForms, FORM_TIMESTAMP, FORM_VALUE, FORMERLY_STORED } from '../support/compressed-forms.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';

const FORMS = compressedForms();
const COUNT = FORMERLY_STORED.length;
const ALL = `${FORM_VALUE}\n`.repeat(COUNT);
const BASE_TIMESTAMP_AT = 27;
const KEPT = { 'retention.ms': '-1' };

/** Gives a topic the batches that release 0.6.0 accepted from producers, a millisecond apart. */
async function storeForms(client: KafkaClient, topic: string): Promise<void> {
  const batches = FORMERLY_STORED.map((name, offset) => {
    const batch = Buffer.from(FORMS.get(name)!);
    batchHeader.setBaseOffset(batch, 0, offset);
    batch.writeBigInt64BE(BigInt(FORM_TIMESTAMP + offset), BASE_TIMESTAMP_AT);
    batchHeader.setMaxTimestamp(batch, 0, FORM_TIMESTAMP + offset, false);
    return batch;
  });
  await new RawPartition(client, { topic, partition: 0 }, '').restore(Buffer.concat(batches), 0, 0);
}

async function assertReadable(side: Side, topic: string): Promise<void> {
  const { stdout } = await side.done(`consume ${topic} --from earliest`);
  assert.ok(stdout === ALL, `${topic} has ${stdout.length} of ${ALL.length} bytes`);
}

test('Produce refuses what Java cannot read, on the event loop and on threads, and with any compression.type', async (t) => {
  await using server = await Chronik.start();
  const side = new Side(server.bootstrapServers);
  t.after(() => side.client.close());
  // The first is above the size that the event loop checks itself, the second below.
  const [large, small] = [
    FORMS.get('lz4: linked blocks')!,
    FORMS.get('lz4: a last match of 4 in a block of 65536 bytes')!,
  ];
  assert.ok(large.length > 64 << 10 && small.length < 8 << 10);
  for (const topic of ['producer', 'lz4', 'gzip', 'uncompressed']) {
    await side.topic(topic, 0, { ...KEPT, 'compression.type': topic });
    const send = (batch: Buffer) => sendBatch(side.client, { topic, partition: 0 }, batch);
    const refusal = { code: ErrorCode.UNKNOWN_SERVER_ERROR, message: /Java consumers cannot read LZ4 data/ };
    await assert.rejects(send(large), refusal);
    await assert.rejects(send(small), refusal);
    await assert.rejects(send(FORMS.get('lz4: two frames')!), { code: ErrorCode.INVALID_RECORD });
    assert.equal(await send(FORMS.get('lz4: ordinary')!), 0);
  }
});

test('stored forms that Produce refuses are replicated, recovered, found by time, tiered and compacted', (t) =>
  withFolder(async (folder) => {
    const store = memoryStore();
    const settings = { 'default.replication.factor': 2, 'log.cleaner.backoff.ms': 20 };
    const first = await startCluster(t, store, { nodes: 2, folder, settings });
    await done(
      first,
      `topic create old --partitions 1 --config retention.ms=-1 --config compression.type=zstd ${TIERED}`,
    );
    await done(first, 'topic create keyed --partitions 1 --config retention.ms=-1');
    const before = new Side(first.bootstrapServers);
    t.after(() => before.client.close());
    for (const topic of ['old', 'keyed']) await storeForms(before.client, topic);
    await first.stop();

    const cluster = await startCluster(t, store, { nodes: 2, folder, settings });
    const side = new Side(cluster.bootstrapServers);
    t.after(() => side.client.close());
    await assertReadable(side, 'old');
    for (let offset = 0; offset < COUNT; offset++)
      assert.equal((await findOffsets(side.client, 'old', [0], FORM_TIMESTAMP + offset, false)).get(0)?.offset, offset);
    const replicas = cluster.servers.map(({ partitions }) => partitions.get('old', 0) as RaftPartition);
    await eventually(() => replicas.every(({ status }) => status.highWatermark === COUNT), 'both replicas');
    await upload(replicas.find(({ status }) => status.isLeader)!, COUNT);
    await done(cluster, 'topic restore old --as copy');
    await assertReadable(side, 'copy');

    await done(cluster, 'topic alter keyed --config cleanup.policy=compact --config max.compaction.lag.ms=1');
    const values = async () => (await side.done('consume keyed --from earliest')).stdout;
    await eventually(async () => (await values()) === `${FORM_VALUE}\n`, 'compaction');
    await cluster.stop();
  }));

test('stored forms that Produce refuses are mirrored by a link, backed up and restored', () =>
  withFolder(async (folder) => {
    await using pair = await linkedPair();
    const { source, here } = pair;
    await source.topic('old', 0, { ...KEPT, 'compression.type': 'gzip' });
    await storeForms(source.client, 'old');
    await pair.create();
    await here.caughtUp('move', COUNT);
    await assertReadable(here, 'old');
    await source.done(`backup old --to ${folder}`);
    await here.done(`restore old --from ${folder} --as restored`);
    await assertReadable(here, 'restored');
  }));

test('stored forms that Produce refuses are read by the console, by search and by SQL', async (t) => {
  await using server = await Chronik.start({ consolePort: 0 });
  const side = new Side(server.bootstrapServers);
  t.after(() => side.client.close());
  await side.topic('old', 0, KEPT);
  await storeForms(side.client, 'old');
  const get = async <Body>(path: string) => (await (await fetch(new URL(path, server.consoleUrl))).json()) as Body;
  const { records } = await get<{ records: unknown[] }>('/_api/topics/old/records?limit=100');
  assert.equal(records.length, COUNT);
  assert.equal((await get<{ count: number }>('/old/_count?q=key')).count, COUNT);
  const query = encodeURIComponent('select sum(length(_value))::int as bytes from old');
  assert.deepEqual((await get<{ rows: unknown }>(`/_sql?query=${query}`)).rows, [{ bytes: COUNT * FORM_VALUE.length }]);
});
