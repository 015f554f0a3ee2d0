/**
 * Benchmark of writing a backlog of Avro records to an Iceberg table in a folder, and of a producer's latency before
 * and meanwhile. Needs Linux, for the processor time and memory of the writer.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import avsc from 'avsc';
import { changeSettings, createTopics, KafkaClient, ResourceType, sendBatch } from '../src/client/index.ts';
import { buildBatch } from '../src/protocol/index.ts';
import type { TableStatus } from '../src/web/iceberg/table-status.ts';
import { freePort } from '../test/support/free-port.ts';
import { startServerProcess } from '../test/support/process.ts';
import { SeededRandom } from '../test/support/system/random.ts';

const usage = `node bench/iceberg.ts [options]

  --mb N        size of the topic (default 600)
  --seconds N   of producing before the table is enabled (default 5)`;

const MB = 1_000_000;
const PARTITIONS = 4;
const BATCH_RECORDS = 100;
const PRODUCES_A_SECOND = 200;
const TICKS_A_SECOND = 100;

const { values } = parseArgs({
  options: {
    mb: { type: 'string', default: '600' },
    seconds: { type: 'string', default: '5' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  console.log(usage);
  process.exit(0);
}

const record = (name: string, fields: Readonly<Record<string, unknown>>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const SCHEMA = record('Order', {
  id: 'long',
  placed: { type: 'long', logicalType: 'timestamp-millis' },
  status: { type: 'enum', name: 'Status', symbols: ['new', 'paid', 'sent'] },
  total: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 },
  customer: record('Customer', { id: 'long', name: 'string', email: 'string', street: 'string', city: 'string' }),
  items: { type: 'array', items: record('Item', { sku: 'string', title: 'string', count: 'int', price: 'double' }) },
  isGift: 'boolean',
  note: ['null', 'string'],
});
const type = avsc.Type.forSchema(SCHEMA as avsc.Schema);
const random = new SeededRandom(1);
const WORDS = Array.from({ length: 20_000 }, () => random.between(36 ** 4, 36 ** 7).toString(36));
const words = (count: number): string =>
  Array.from({ length: count }, () => WORDS[random.between(0, WORDS.length)]).join(' ');

/** About 1,000 bytes with 31 values, whose texts are random words. */
function order(id: number): Buffer {
  const item = () => ({
    sku: words(1),
    title: words(8),
    count: random.between(1, 9),
    price: random.between(1, 9_999) / 100,
  });
  return type.toBuffer({
    id,
    placed: Date.now(),
    status: ['new', 'paid', 'sent'][id % 3],
    total: Buffer.of(random.between(0, 128), random.between(0, 256), random.between(0, 256)),
    customer: { id: random.between(0, 1e6), name: words(2), email: words(3), street: words(3), city: words(1) },
    items: Array.from({ length: 5 }, item),
    isGift: id % 7 === 0,
    note: words(66),
  });
}

/** Returns the number of records, and the bytes of their values. */
async function fill(kafka: KafkaClient, url: string): Promise<readonly [number, number]> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
  const body = JSON.stringify({ schema: JSON.stringify(SCHEMA) });
  const { id } = (await (await fetch(`${url}/subjects/orders-value/versions`, { ...request, body })).json()) as {
    id: number;
  };
  const mark = Buffer.of(0, 0, 0, 0, id);
  let [count, bytes] = [0, 0];
  const batch = (): Buffer =>
    buildBatch(
      Array.from({ length: BATCH_RECORDS }, () => {
        const value = Buffer.concat([mark, order(count++)]);
        bytes += value.length;
        return { key: Buffer.from(`order-${count}`), value, timestamp: Date.now() };
      }),
    );
  while (bytes < Number(values.mb) * MB)
    await Promise.all(
      Array.from({ length: 32 }, (_, at) => sendBatch(kafka, { topic: 'orders', partition: at % PARTITIONS }, batch())),
    );
  return [count, bytes];
}

/** Produces at an even rate until `end` settles, and returns the 99th percentile of the latencies in ms. */
async function latency(kafka: KafkaClient, end: Promise<unknown>): Promise<number> {
  let isOver = false;
  const stop = (): void => {
    isOver = true;
  };
  end.then(stop, stop);
  const latencies: Promise<number>[] = [];
  for (const startMs = performance.now(); !isOver;) {
    const dueMs = startMs + (latencies.length * 1_000) / PRODUCES_A_SECOND;
    if (dueMs > performance.now()) await sleep(dueMs - performance.now());
    const records = buildBatch([{ value: order(0), timestamp: Date.now() }]);
    latencies.push(sendBatch(kafka, { topic: 'other', partition: 0 }, records).then(() => performance.now() - dueMs));
  }
  return (await Promise.all(latencies)).sort((a, b) => a - b)[Math.floor(latencies.length * 0.99)]!;
}

const childOf = (pid: number): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1'), 10);

function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_A_SECOND;
}

/** Enables the table, and returns it when it has all rows and its writer is idle. */
async function write(kafka: KafkaClient, url: string, rows: number, serverPid: number) {
  const startMs = performance.now();
  await changeSettings(
    kafka,
    { resourceType: ResourceType.Topic, resourceName: 'orders' },
    [['iceberg.enable', 'true']],
    [],
  );
  for (let before = 0; ; await sleep(250)) {
    const [table] = ((await (await fetch(`${url}/_api/iceberg`)).json()) as { tables: TableStatus[] }).tables;
    if (table?.error || table?.misfitRecords) throw new Error(JSON.stringify(table));
    if (table?.rows !== rows) continue;
    const writer = childOf(childOf(serverPid));
    const cpu = cpuSeconds(writer);
    if (cpu - before < 0.05) {
      const peakKb = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${writer}/status`, 'latin1'))![1]);
      return { table, seconds: (performance.now() - startMs) / 1_000, cpu, peakMb: (peakKb * 1_024) / MB };
    }
    before = cpu;
  }
}

const folder = mkdtempSync(join(tmpdir(), 'chronik-bench-iceberg-'));
const [port, webPort] = [await freePort(), await freePort()];
const ports = ['--kafka-port', String(port), '--search-port', String(webPort), '--metrics-port', '-1'];
const store = ['--set', 'remote.log.storage.system.enable=true', '--set', `object.store.url=${join(folder, 'store')}`];
const options = [...ports, ...store, '--bind-addr', '127.0.0.1', '--data-dir', join(folder, 'data'), 'standalone'];
const server = await startServerProcess({ after: (end) => process.once('exit', end) }, options);
const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'bench');
try {
  const url = `http://127.0.0.1:${webPort}`;
  await createTopics(
    kafka,
    ['orders', 'other'].map((name) => ({ name, partitions: PARTITIONS, replicationFactor: -1, settings: [] })),
  );
  const [count, bytes] = await fill(kafka, url);
  // Lets the server write its segments first.
  await sleep(Number(values.seconds) * 300);
  const before = await latency(kafka, sleep(Number(values.seconds) * 1_000));
  const writing = write(kafka, url, count, server.child.pid!);
  const during = await latency(kafka, writing);
  const { table, seconds, cpu, peakMb } = await writing;
  console.log(
    `${count} records of ${Math.round(bytes / count)} bytes; the table has ${Math.round(table.sizeBytes / MB)} MB in ${table.files} files`,
  );
  console.log(
    `${(bytes / MB / seconds).toFixed(1)} MB/s; ${(bytes / MB / cpu).toFixed(1)} MB for each second of the writer's processor time`,
  );
  console.log(`peak memory of the writer: ${Math.round(peakMb)} MB`);
  console.log(`p99 of a producer: ${before.toFixed(1)} ms before, ${during.toFixed(1)} ms meanwhile`);
} finally {
  kafka.close();
  await server.end('SIGTERM');
  rmSync(folder, { recursive: true, force: true });
}
