// Counts the requests that a gigabyte costs: writes some to a tiered topic, waits until only a real S3 server has them, reads them, and prints
// what /metrics says. The figures of bench/README.md come from here: node compat/run.ts storage/object-store-costs [MEGABYTES] [SEGMENT_MEBIBYTES]
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics, KafkaClient, partitionSizes, RawPartition } from '../../src/client/index.ts';
import { batchHeader, buildBatch, iterateBatches } from '../../src/protocol/index.ts';
import { produceBatch } from '../../test/support/records.ts';
import { Broker } from '../../test/support/system/broker.ts';
import { startS3 } from '../../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { WireClient } from '../../test/support/wire-client.ts';

/** How much is written and read; the counts are scaled to a gigabyte. */
const WANTED_BYTES = Number(process.argv[2] ?? 1_000) * 1_000_000;
const BATCH_BYTES = 1_000_000;
const SEGMENT_BYTES = Number(process.argv[3] ?? 128) * 1024 ** 2;
const PATIENCE_MS = 120_000;
const TOPIC = 'orders';

type Counts = Readonly<Record<string, number>>;

async function countsOf(broker: Broker): Promise<Counts> {
  const page = await (await fetch(`http://127.0.0.1:${broker.port + 1_000}/metrics`)).text();
  const counts: Record<string, number> = {};
  for (const [, labels, value] of page.matchAll(/^chronik_object_store_requests_total\{(.+?)\} (\d+)$/gm)) {
    const request = /request="(.+?)"/.exec(labels!)![1]!;
    counts[request] = (counts[request] ?? 0) + Number(value);
  }
  return counts;
}

function perGigabyte(before: Counts, after: Counts, bytes: number): Counts {
  return Object.fromEntries(
    Object.entries(after)
      .map(([request, count]) => [request, Math.round(((count - (before[request] ?? 0)) * 1e10) / bytes) / 10] as const)
      .filter(([, count]) => count > 0),
  );
}

const directory = temporaryDirectory('costs');
const s3 = await startS3();
let broker: Broker | undefined;
try {
  const environment = {
    OBJECT_STORE_BACKEND: 's3',
    S3_BUCKET: s3.bucket,
    S3_ENDPOINT: s3.endpoint,
    S3_ACCESS_KEY: s3.keys.accessKeyId,
    S3_SECRET_KEY: s3.keys.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
    // Else the node keeps its copies for minutes.
    CHRONIK_LOG_RETENTION_CHECK_INTERVAL_MS: '1000',
  };
  broker = await Broker.start({ kind: 'chronik', directory: join(directory.path, 'node'), environment });
  const client = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);
  const settings = { 'remote.storage.enable': true, 'segment.bytes': SEGMENT_BYTES, 'local.retention.bytes': 1 };
  const [created] = await createTopics(client, [
    {
      name: TOPIC,
      partitions: 1,
      replicationFactor: 1,
      settings: Object.entries(settings).map(([name, value]) => [name, String(value)]),
    },
  ]);
  const before = await countsOf(broker);
  const wire = await WireClient.connect(broker.port);
  const value = Buffer.alloc(BATCH_BYTES, 'chronik');
  const wanted = Math.ceil((WANTED_BYTES + SEGMENT_BYTES) / BATCH_BYTES);
  for (let at = 0; at < wanted; at++)
    await produceBatch(wire, TOPIC, 0, buildBatch([{ value, timestamp: Date.now() }]));
  wire.close();
  let bytes = 0;
  let localStart = 0;
  for (
    const endMs = performance.now() + PATIENCE_MS;
    bytes < WANTED_BYTES - SEGMENT_BYTES || localStart === 0;
    await sleep(1_000)
  ) {
    if (performance.now() > endMs) throw new Error(`only ${bytes} bytes are in the store:\n${broker.logTail()}`);
    const size = (await partitionSizes(client, [{ topic: TOPIC, partition: 0 }])).get(`${TOPIC}:0`);
    bytes = size?.remoteSizeBytes ?? 0;
    localStart = size?.localStartOffset ?? 0;
  }
  const written = await countsOf(broker);
  console.log(JSON.stringify({ SEGMENT_BYTES, storedBytes: bytes, perGigabyte: perGigabyte(before, written, bytes) }));
  const log = new RawPartition(client, { topic: TOPIC, partition: 0 }, created!.topicId);
  let readBytes = 0;
  for (let offset = 0; offset < localStart;) {
    const found = await log.fetch(offset, 8 * 1024 * 1024);
    readBytes += found.bytes.length;
    for (const at of iterateBatches(found.bytes)) offset = batchHeader.lastOffset(found.bytes, at) + 1;
  }
  client.close();
  const read = await countsOf(broker);
  console.log(JSON.stringify({ readBytes, perGigabyte: perGigabyte(written, read, readBytes) }));
} finally {
  await broker?.stop(10_000);
  await s3.stop();
  directory.remove();
}
