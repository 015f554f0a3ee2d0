/**
 * Benchmark of a search through a whole topic: a server, its web process and HTTP, next to a plain program that reads the same files with
 * `Buffer.indexOf`. Then the latency of a producer, with and without searches at the same time.
 */
import { fstatSync, globSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createTopics, KafkaClient } from '../src/client/index.ts';
import { produceApi } from '../src/protocol/generated/produce.ts';
import { buildBatch } from '../src/protocol/index.ts';
import { freePort } from '../test/support/free-port.ts';
import { startServerProcess } from '../test/support/process.ts';
import { median } from './metrics.ts';

const usage = `node bench/scan.ts [options]

  --mb N        size of the topic (default 512)
  --rounds N    of each measurement; the best speed and the median latencies count (default 5)
  --seconds N   of producing in each round (default 5; 0: no latencies)`;

const MB = 1_000_000;
const BATCH_BYTES = 16_000;
const PARTITIONS = 4;
const PRODUCES_A_SECOND = 200;
const TOPIC = 'orders';
/** Is in no record. Texts with capital letters are searched for exactly, others with both. */
const EXACT = 'Needle-77';

const { values } = parseArgs({
  options: {
    mb: { type: 'string', default: '512' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '5' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const [megabytes, rounds, seconds] = [Number(values.mb), Number(values.rounds), Number(values.seconds)];

let recordId = 0;

/** Records as a shop might send them, about 120 bytes each. */
function batch(sizeBytes: number): Buffer {
  const records = [];
  for (let bytes = 0; bytes < sizeBytes;) {
    const id = recordId++;
    const order = {
      id,
      user: `user-${(id * 7919) % 10_000}`,
      amount: ((id * 31) % 9_973) / 100,
      status: ['new', 'paid', 'shipped'][id % 3],
      note: `Lorem ipsum dolor sit amet ${id}`,
    };
    const value = Buffer.from(JSON.stringify(order));
    records.push({ value, timestamp: Date.now() });
    bytes += value.length + 8;
  }
  return buildBatch(records);
}

async function produce(kafka: KafkaClient, partition: number, records: Buffer): Promise<void> {
  const topicData = [{ name: TOPIC, partitionData: [{ index: partition, records }] }];
  const { responses } = await (await kafka.anyBroker()).ask(produceApi, { acks: -1, timeoutMs: 30_000, topicData }, 12);
  const { errorCode } = responses[0]!.partitionResponses[0]!;
  if (errorCode !== 0) throw new Error(`cannot produce: error ${errorCode}`);
}

async function fill(kafka: KafkaClient): Promise<void> {
  const count = Math.ceil((megabytes * MB) / BATCH_BYTES);
  for (let done = 0; done < count; done += 64) {
    const sending = Array.from({ length: 64 }, (_, at) => produce(kafka, at % PARTITIONS, batch(BATCH_BYTES)));
    await Promise.all(sending);
  }
}

/** Returns MB/s. */
async function search(url: string, text: string, signal?: AbortSignal): Promise<number> {
  const startMs = performance.now();
  const address = `${url}/_api/topics/${TOPIC}/records/search?search=${text}`;
  const answer = await (await fetch(address, { ...(signal && { signal }) })).text();
  const last = JSON.parse(answer.trimEnd().split('\n').at(-1)!) as { progress: { scannedBytes: number } };
  return last.progress.scannedBytes / MB / ((performance.now() - startMs) / 1_000);
}

/** Returns MB/s. */
function readPlainly(folder: string): number {
  const startMs = performance.now();
  const buffer = Buffer.allocUnsafeSlow(512 * 1024);
  let bytes = 0;
  for (const file of globSync(`${folder}/${TOPIC}-*/*.log`)) {
    const descriptor = openSync(file, 'r');
    for (let left = fstatSync(descriptor).size; left > 0;) {
      const count = readSync(descriptor, buffer);
      if (count === 0 || buffer.subarray(0, count).includes(EXACT)) throw new Error('the file has changed');
      left -= count;
      bytes += count;
    }
  }
  return bytes / MB / ((performance.now() - startMs) / 1_000);
}

/** Produces at an even rate, and returns the 99th percentile of the latencies in ms. */
async function latency(kafka: KafkaClient): Promise<number> {
  const latencies: Promise<number>[] = [];
  const startMs = performance.now();
  for (let count = 0; count < seconds * PRODUCES_A_SECOND; count++) {
    const dueMs = startMs + (count * 1_000) / PRODUCES_A_SECOND;
    const waitMs = dueMs - performance.now();
    if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
    latencies.push(produce(kafka, count % PARTITIONS, batch(1_000)).then(() => performance.now() - dueMs));
  }
  return (await Promise.all(latencies)).sort((a, b) => a - b)[Math.floor(latencies.length * 0.99)]!;
}

async function latencyWithSearches(kafka: KafkaClient, url: string): Promise<number> {
  const abort = new AbortController();
  const searching = (async (): Promise<void> => {
    while (!abort.signal.aborted) await search(url, EXACT, abort.signal);
  })().catch(() => {});
  const found = await latency(kafka);
  abort.abort();
  await searching;
  return found;
}

const folder = mkdtempSync(join(tmpdir(), 'chronik-bench-scan-'));
const [port, webPort] = [await freePort(), await freePort()];
const ports = ['--kafka-port', String(port), '--search-port', String(webPort), '--metrics-port', '-1'];
const options = [...ports, '--bind-addr', '127.0.0.1', '--data-dir', folder, 'standalone'];
const server = await startServerProcess({ after: (end) => process.once('exit', end) }, options);
const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'bench');
try {
  const url = `http://127.0.0.1:${webPort}`;
  await createTopics(kafka, [{ name: TOPIC, partitions: PARTITIONS, replicationFactor: -1, settings: [] }]);
  await fill(kafka);
  const speeds = { plain: [] as number[], exact: [] as number[], folded: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    speeds.plain.push(readPlainly(folder));
    speeds.exact.push(await search(url, EXACT));
    speeds.folded.push(await search(url, EXACT.toLowerCase()));
  }
  const show = (what: string, speed: readonly number[]) =>
    console.log(`${what.padEnd(44)} ${Math.max(...speed).toFixed(0)} MB/s`);
  show('plain reader with Buffer.includes', speeds.plain);
  show('search over HTTP', speeds.exact);
  show('search over HTTP, capital letters or not', speeds.folded);
  const alone: number[] = [];
  const beside: number[] = [];
  for (let round = 0; round < (seconds > 0 ? rounds : 0); round++) {
    alone.push(await latency(kafka));
    beside.push(await latencyWithSearches(kafka, url));
  }
  if (seconds > 0) {
    console.log(
      `p99 of producing                             ${median(alone).toFixed(1)} ms (${alone.map((ms) => ms.toFixed(1)).join(', ')})`,
    );
    console.log(
      `p99 of producing during searches             ${median(beside).toFixed(1)} ms (${beside.map((ms) => ms.toFixed(1)).join(', ')})`,
    );
  }
} finally {
  kafka.close();
  await server.end('SIGKILL');
  rmSync(folder, { recursive: true, maxRetries: 5 });
}
