/**
 * Benchmark of a consumer whose records are only in the object store: one partition, read through the server, next to a
 * plain program that reads the same objects in parallel. The server keeps nothing on disk, and less in memory than it reads.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freeMemory } from '../src/base/index.ts';
import { createTopics, KafkaClient, offsetsAt, partitionKey } from '../src/client/index.ts';
import { type ObjectStore, openObjectStore } from '../src/object-store/index.ts';
import { produceApi } from '../src/protocol/generated/produce.ts';
import { buildBatch } from '../src/protocol/index.ts';
import { freePort } from '../test/support/free-port.ts';
import { startServerProcess } from '../test/support/process.ts';
import { startS3 } from '../test/support/system/s3-server.ts';
import { cpuSeconds } from '../test/support/system/usage.ts';
import { FetchStream } from './fetch-stream.ts';
import { median } from './metrics.ts';

const usage = `node bench/cold-reads.ts [options]

  --mb N          size of the partition; at least 300 (default 512)
  --rounds N      of each measurement, after one that does not count; the median counts (default 5)
  --store KIND    folder, or s3 for a real S3 server (compat/setup.sh s3)`;

const MB = 1_000_000;
const TOPIC = { topic: 'orders', partition: 0 };
const BATCH_BYTES = 500_000;
const RECORD_BYTES = 1_000;
const SEGMENT_BYTES = 100 * MB;
/** What consumers for throughput ask for: fetch.max.bytes and max.partition.fetch.bytes. */
const FETCH_BYTES = 16 << 20;
const EARLIEST_LOCAL = -4;
/** Of the plain reader, as the server has by default. */
const REQUESTS = 10;
const PART_BYTES = 4 << 20;

const { values } = parseArgs({
  options: {
    mb: { type: 'string', default: '512' },
    rounds: { type: 'string', default: '5' },
    store: { type: 'string', default: 'folder' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  console.log(usage);
  process.exit(0);
}
// Neither this program nor the server looks for keys elsewhere.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const [megabytes, rounds] = [Number(values.mb), Number(values.rounds)];
if (!(megabytes >= 300)) throw new Error('--mb must be at least 300: less stays in memory or in the newest segment');

const noise = Buffer.from(Array.from({ length: RECORD_BYTES }, (_, at) => 32 + ((at * 7919) % 90)));
const records = Array.from({ length: BATCH_BYTES / RECORD_BYTES }, () => ({ value: noise, timestamp: Date.now() }));
const batch = buildBatch(records);

async function fill(kafka: KafkaClient): Promise<void> {
  const leader = await kafka.anyBroker();
  for (let bytes = 0; bytes < megabytes * MB; bytes += batch.length) {
    const topicData = [{ name: TOPIC.topic, partitionData: [{ index: 0, records: Buffer.from(batch) }] }];
    const { responses } = await leader.ask(produceApi, { acks: 1, timeoutMs: 30_000, topicData }, 12);
    const { errorCode } = responses[0]!.partitionResponses[0]!;
    if (errorCode !== 0) throw new Error(`cannot produce: error ${errorCode}`);
  }
}

/** Waits until nearly everything is only in the store. Returns the first offset that is not. */
async function waitForCopies(kafka: KafkaClient, endOffset: number): Promise<number> {
  for (;;) {
    const found = (await offsetsAt(kafka, [TOPIC], EARLIEST_LOCAL)).get(partitionKey(TOPIC));
    if (typeof found === 'number' && (endOffset - found) * RECORD_BYTES <= SEGMENT_BYTES * 1.1) return found;
    await sleep(500);
  }
}

interface Speed {
  readonly megabytesPerSecond: number;
  /** Of the process that asks the store. */
  readonly cpuSecondsPerGigabyte: number;
}

/** `read` returns how many bytes it has read, `cpu` the CPU seconds that the process has used so far. */
async function measure(cpu: () => number, read: () => Promise<number>): Promise<Speed> {
  const [startMs, startCpu] = [performance.now(), cpu()];
  const bytes = await read();
  return {
    megabytesPerSecond: bytes / MB / ((performance.now() - startMs) / 1_000),
    cpuSecondsPerGigabyte: (cpu() - startCpu) / (bytes / MB / 1_000),
  };
}

function ownCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Reads from the first record on. */
async function consume(to: number): Promise<number> {
  const stream = new FetchStream(port);
  let bytes = 0;
  for (let offset = 0; offset < to;) {
    // All batches have the same size, so it says how many there are; the rest of the response is much smaller.
    const batches = Math.floor((await stream.fetch(TOPIC.topic, offset, FETCH_BYTES)) / batch.length);
    bytes += batches * batch.length;
    offset += batches * (BATCH_BYTES / RECORD_BYTES);
  }
  stream.close();
  return bytes;
}

async function readPlainly(store: ObjectStore): Promise<number> {
  const parts: { readonly key: string; readonly from: number; readonly to: number }[] = [];
  for await (const { key, sizeBytes } of store.list('topics/')) {
    for (let from = 0; from < sizeBytes; from += PART_BYTES)
      parts.push({ key, from, to: Math.min(sizeBytes, from + PART_BYTES) });
  }
  let bytes = 0;
  const read = async (): Promise<void> => {
    for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
      const found = await store.get(part.key, part);
      bytes += found.length;
      if (found.length > PART_BYTES / 2) freeMemory(found);
    }
  };
  await Promise.all(Array.from({ length: REQUESTS }, read));
  return bytes;
}

const folder = mkdtempSync(join(tmpdir(), 'chronik-bench-cold-'));
const s3 = values.store === 's3' ? await startS3({ directory: join(folder, 's3') }) : undefined;
const url = s3 === undefined ? `file://${join(folder, 'store')}` : s3.settings['object.store.url']!;
const settings = {
  'remote.log.storage.system.enable': 'true',
  'object.store.url': url,
  'remote.log.manager.task.interval.ms': '1000',
  'log.retention.check.interval.ms': '1000',
  'remote.cache.bytes': '0',
  ...s3?.settings,
};
const port = await freePort();
const ports = ['--kafka-port', String(port), '--search-port', '-1', '--metrics-port', '-1'];
const set = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
const options = [...ports, '--bind-addr', '127.0.0.1', '--data-dir', join(folder, 'data'), ...set, 'standalone'];
const server = await startServerProcess({ after: (end) => process.once('exit', end) }, options);
const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'bench');
const store = await openObjectStore(
  s3 === undefined ? { url } : { url, endpoint: s3.endpoint, region: 'us-east-1', keys: s3.keys },
);
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    server.child.kill('SIGKILL');
    void Promise.resolve(s3?.kill()).then(() => process.exit(1));
  });
}
try {
  const configs = {
    'remote.storage.enable': 'true',
    'segment.bytes': String(SEGMENT_BYTES),
    'local.retention.bytes': '1',
    'file.delete.delay.ms': '0',
  };
  await createTopics(kafka, [
    { name: TOPIC.topic, partitions: 1, replicationFactor: -1, settings: Object.entries(configs) },
  ]);
  await fill(kafka);
  const localStart = await waitForCopies(kafka, Math.ceil((megabytes * MB) / RECORD_BYTES));
  const speeds = { plain: [] as Speed[], cold: [] as Speed[] };
  for (let round = 0; round <= rounds; round++) {
    const plain = await measure(ownCpuSeconds, () => readPlainly(store));
    const cold = await measure(
      () => cpuSeconds(server.child.pid!),
      () => consume(localStart),
    );
    if (round === 0) continue;
    speeds.plain.push(plain);
    speeds.cold.push(cold);
  }
  const show = (what: string, found: readonly Speed[]): void => {
    const speed = found.map(({ megabytesPerSecond }) => megabytesPerSecond);
    const cpu = median(found.map(({ cpuSecondsPerGigabyte }) => cpuSecondsPerGigabyte));
    const all = speed.map((each) => each.toFixed(0)).join(', ');
    console.log(`${what.padEnd(24)} ${median(speed).toFixed(0)} MB/s (${all}), ${cpu.toFixed(2)} CPU-s/GB`);
  };
  show('plain parallel reader', speeds.plain);
  show('consumer of a partition', speeds.cold);
  const ratios = speeds.cold.map((each, round) => each.megabytesPerSecond / speeds.plain[round]!.megabytesPerSecond);
  console.log(`ratio                    ${(100 * median(ratios)).toFixed(0)} %`);
} finally {
  kafka.close();
  await store.close();
  await server.end('SIGTERM');
  await s3?.stop();
  rmSync(folder, { recursive: true, maxRetries: 5 });
}
