/** One round of each kind of load. Throughput is in MB/s and CPU in seconds per GB, unless a comment says otherwise. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pause } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import type { Figures } from '../metrics.ts';
import { rdload } from '../rdload.ts';
import { comeToRest, memoryOf, withCosts } from './costs.ts';
import type { Driver } from './driver.ts';
import type { Subject } from './setups.ts';

export interface Context {
  readonly subject: Subject;
  readonly driver: Driver;
  /** Multiplies the records or the duration of a round. */
  readonly scale: number;
}

const run = promisify(execFile);
const PARTITIONS = 6;
const KILOBYTE = 1024;
/** A round has kept up with its rate if its last record, and half of all records, arrive within this time. */
const BACKLOG_MS_MAX = 250;

/** The topic that each subject's scenario reads. */
const filled = new WeakMap<Subject, string>();

async function createTopic({ subject, driver }: Context, partitions: number): Promise<string> {
  const topic = `bench-${randomUUID().slice(0, 8)}`;
  await driver.ask('create', subject.bootstrap, topic, partitions, subject.pids().length);
  return topic;
}

/** Disconnects the clients of a fixed rate, and deletes all topics. */
export async function clear({ subject, driver }: Context): Promise<void> {
  await driver.ask('clear', subject.bootstrap);
  await pause(200);
  await comeToRest(subject);
}

export interface ToolOptions {
  readonly megabytes: number;
  readonly recordBytes?: number;
  readonly batchBytes?: number;
  readonly tls?: boolean;
  /** Tools that run at once and share the megabytes. */
  readonly producers?: number;
  /** Counts the time until the page cache is written, too. */
  readonly untilOnDisk?: boolean;
}

function recordsOf({ scale }: Context, { megabytes, recordBytes = KILOBYTE, producers = 1 }: ToolOptions): number {
  return producers * Math.ceil((megabytes * 1e6 * scale) / recordBytes / producers);
}

/** Runs one of Kafka's tools, and returns the seconds that it reports. */
async function runTool(
  context: Context,
  tool: 'produce' | 'consume',
  options: ToolOptions,
  more: readonly (string | number)[],
): Promise<number> {
  const { subject, driver } = context;
  const tls = options.tls ? subject.tls! : undefined;
  const wanted = recordsOf(context, options);
  const { producers = 1 } = options;
  const words = ['--num-records', wanted / producers, ...more];
  if (tls !== undefined) {
    const file = join(subject.directory, 'client.properties');
    writeFileSync(file, `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${tls.authority}\n`);
    words.push('--command-config', file);
  }
  const { bootstrap } = tls ?? subject;
  const { records, seconds } = await (producers === 1
    ? driver.ask(tool, bootstrap, ...words)
    : driver.ask('produce-together', bootstrap, producers, ...words));
  if (records !== wanted) throw new Error(`the tool could ${tool} ${records} of ${wanted} records`);
  return seconds!;
}

function write(context: Context, topic: string, options: ToolOptions): Promise<number> {
  const { recordBytes = KILOBYTE, batchBytes } = options;
  const settings = ['acks=all', ...(batchBytes === undefined ? [] : [`batch.size=${batchBytes}`])];
  const words = ['--topic', topic, '--record-size', recordBytes, '--throughput', -1, '--command-property', ...settings];
  return runTool(context, 'produce', options, words);
}

/** `ProducerPerformance`, into a new topic. */
export async function produce(context: Context, options: ToolOptions): Promise<Figures> {
  const topic = await createTopic(context, PARTITIONS);
  const [seconds, { cpu, written, syncSeconds }] = await withCosts(context.subject, () =>
    write(context, topic, options),
  );
  await clear(context);
  const bytes = recordsOf(context, options) * (options.recordBytes ?? KILOBYTE);
  return {
    throughput: bytes / 1e6 / (seconds + (options.untilOnDisk ? syncSeconds : 0)),
    cpu: cpu / (bytes / 1e9),
    written: written / bytes,
    memory: memoryOf(context.subject, 'peak'),
  };
}

/** Writes the topic for {@link consume}, and returns its name. */
export async function fill(context: Context, { megabytes }: ToolOptions): Promise<string> {
  const topic = await createTopic(context, PARTITIONS);
  await write(context, topic, { megabytes });
  filled.set(context.subject, topic);
  return topic;
}

/** `ConsumerPerformance`, in a new group. */
export async function consume(context: Context, options: ToolOptions): Promise<Figures> {
  const words = ['--topic', filled.get(context.subject)!, '--group', randomUUID()];
  const [seconds, { cpu }] = await withCosts(context.subject, () => runTool(context, 'consume', options, words));
  const bytes = recordsOf(context, options) * KILOBYTE;
  return { throughput: bytes / 1e6 / seconds, cpu: cpu / (bytes / 1e9) };
}

/** Connects the producers and consumers for {@link fixedRate}, `clients` of each. */
export async function connect(context: Context, partitions: number, clients: number): Promise<void> {
  const topic = await createTopic(context, partitions);
  await context.driver.ask('connect', context.subject.bootstrap, topic, partitions, clients);
}

/** CPU is in percent of a core. A round that falls behind has `behind` instead of latencies, which would measure its backlog. */
export async function fixedRate(context: Context, megabytesPerSecond: number, duration: number): Promise<Figures> {
  const { subject, driver, scale } = context;
  const planned = duration * scale;
  const [{ records, seconds, ...latencies }, { cpuUnderLoad }] = await withCosts(subject, () =>
    driver.ask('rate', subject.bootstrap, megabytesPerSecond * 1e6, planned),
  );
  if (Math.max((seconds! - planned) * 1000, latencies['p50']!) > BACKLOG_MS_MAX)
    return { behind: 1, throughput: (records! * KILOBYTE) / 1e6 / seconds! };
  return { ...latencies, cpu: (100 * cpuUnderLoad) / seconds! };
}

async function txbench(context: Context, mode: string, ...options: string[]): Promise<Figures> {
  const parameters = [mode, '-b', context.subject.bootstrap, ...options];
  const [{ stdout }, { cpu }] = await withCosts(context.subject, () =>
    run(join(cacheRoot, 'bin', 'txbench'), parameters, { timeout: 180_000 }),
  );
  await clear(context);
  return { ...(JSON.parse(stdout) as Figures), cpu };
}

/** Throughput is in transactions a second, and CPU in milliseconds for each. */
export async function transactions(context: Context, producers: number, duration: number): Promise<Figures> {
  const options = ['-producers', `${producers}`, '-seconds', `${duration * context.scale}`];
  const { transactions: count, seconds, cpu } = await txbench(context, 'transactions', ...options);
  const throughput = count! / seconds!;
  // The client runs the same load for a second before it counts.
  return { throughput, cpu: (1000 * cpu!) / (throughput * (seconds! + 1)) };
}

/** Throughput is that of reading and accepting. CPU includes producing the records. */
export async function shareGroup(context: Context, megabytes: number): Promise<Figures> {
  const records = recordsOf(context, { megabytes, recordBytes: 1000 });
  const { seconds, cpu } = await txbench(context, 'share', '-records', `${records}`);
  return { throughput: records / 1e3 / seconds!, cpu: cpu! / (records / 1e6) };
}

/** Kills a partition's leader while librdkafka sends to it at an even rate. `gap` is in milliseconds. */
export async function failover(context: Context): Promise<Figures> {
  const { subject } = context;
  const topic = await createTopic(context, 1);
  const leader = await subject.cluster!.leader(topic, 0);
  // Long enough for each to recover; the client also waits for its last acknowledgement.
  const options = { t: topic, p: 1, r: 200, d: subject.kind === 'kafka' ? 18 : 7, s: 200, a: 'all' };
  const [{ gapMs }] = await Promise.all([
    rdload(subject.bootstrap, 'latency', options),
    pause(3_000).then(() => leader.kill()),
  ]);
  return { gap: gapMs! };
}
