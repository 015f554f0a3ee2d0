/** One round of each kind of load. Throughput is in MB/s and CPU in seconds per GB, unless a comment says otherwise. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pause } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import type { Figures } from '../metrics.ts';
import { comeToRest, memoryOf, whileSyncing, withCosts } from './costs.ts';
import type { Driver } from './driver.ts';
import type { Subject } from './setups.ts';

export interface Context {
  readonly subject: Subject;
  readonly driver: Driver;
  /** Multiplies the records or the duration of a round. */
  readonly scale: number;
  /** For new topics, each as NAME=VALUE. */
  readonly topicSettings?: readonly string[];
}

const run = promisify(execFile);
const KILOBYTE = 1024;
const JSON_BYTES = 256;
/** A round has kept up with its rate if its last record, and half of all records, arrive within this time. */
const BACKLOG_MS_MAX = 250;

/** Unmeasured start of a round at a fixed rate, in which the new clients open their connections. */
const CONNECTING_SECONDS = 0.5;
/** A slow broker ends here, with fewer gigabytes. */
const SUSTAINED_SECONDS_MAX = 120;
const CONSUMED_PARTITIONS = 48;
/** Share of its highest rate at which a producer goes on while a group drains a backlog. */
const DRAIN_SHARE = 0.7;

/** The topic that each subject's consumer reads. */
const filled = new WeakMap<Subject, { readonly topic: string; readonly records: number }>();

async function createTopic({ subject, driver, topicSettings = [] }: Context, partitions: number): Promise<string> {
  const topic = `bench-${randomUUID().slice(0, 8)}`;
  await driver.ask('create', subject.bootstrap, topic, partitions, subject.cluster ? 3 : 1, ...topicSettings);
  // The costs of creating the topic are not those of its records.
  await comeToRest(subject);
  return topic;
}

/** Disconnects the clients of a fixed rate, and deletes the named topics, or else all. */
export async function clear({ subject, driver }: Context, ...topics: readonly string[]): Promise<void> {
  if (topics.length === 0) filled.delete(subject);
  await driver.ask('clear', subject.bootstrap, ...topics);
  await pause(200);
  await comeToRest(subject);
}

/** Runs a round in a topic of its own. */
export async function withTopic(
  context: Context,
  partitions: number,
  round: (topic: string) => Promise<Figures>,
): Promise<Figures> {
  const topic = await createTopic(context, partitions);
  const figures = await round(topic);
  await clear(context, topic);
  return figures;
}

/** Values of 1 KB of random bytes, or with a codec, of 256 bytes of JSON. Figures count bytes before compression. */
export interface Records {
  readonly isKeyed?: boolean;
  readonly codec?: 'lz4' | 'zstd';
}

function valueBytes({ codec }: Records): number {
  return codec === undefined ? KILOBYTE : JSON_BYTES;
}

/** See `load/Records.java`. */
export function describeRecords(records: Records): string {
  return [valueBytes(records), records.isKeyed === true, records.codec ?? 'none'].join();
}

/** Java producers with their defaults. */
export interface Producers extends Records {
  readonly producers: number;
  readonly partitions: number;
  readonly isEncrypted?: boolean;
}

/** Ends at the first of the two limits. */
function write({ subject, driver }: Context, topic: string, load: Producers, seconds: number, records = 1e12) {
  const tls = load.isEncrypted ? subject.tls! : undefined;
  const words = [topic, load.producers, describeRecords(load), seconds, records, ...(tls ? [tls.authority] : [])];
  return driver.ask('write', (tls ?? subject).bootstrap, ...words);
}

function writeRound(
  context: Context,
  producers: Producers,
  load: (topic: string) => Promise<Figures>,
): Promise<Figures> {
  const { subject, driver } = context;
  const { partitions } = producers;
  return withTopic(context, partitions, async (topic) => {
    const [{ records, seconds, total }, { cpu, written }] = await withCosts(subject, () => load(topic));
    const { stored } = await driver.ask('count', subject.bootstrap, topic, partitions);
    if (stored !== total) throw new Error(`${subject.kind} acknowledged ${total} records, but its topic has ${stored}`);
    const bytes = total! * valueBytes(producers);
    return {
      throughput: (records! * valueBytes(producers)) / 1e6 / seconds!,
      cpu: cpu / (bytes / 1e9),
      written: written / bytes,
      memory: memoryOf(subject, 'peak'),
      gigabytes: bytes / 1e9,
    };
  });
}

/** A burst: the time ends with the last acknowledgement. */
export function produce(context: Context, load: Producers, seconds: number): Promise<Figures> {
  return writeRound(context, load, (topic) => write(context, topic, load, seconds * context.scale));
}

/** The time ends when everything is on the disk. */
export function sustain(context: Context, load: Producers, gigabytes: number): Promise<Figures> {
  const records = Math.ceil((gigabytes * 1e9 * context.scale) / KILOBYTE);
  return writeRound(context, load, async (topic) => {
    const began = performance.now();
    const sent = await whileSyncing(context.subject, () => write(context, topic, load, SUSTAINED_SECONDS_MAX, records));
    return { ...sent, seconds: (performance.now() - began) / 1000 };
  });
}

/** `ConsumerPerformance`, in a new group. The topic is filled once for all rounds. */
export async function consume(context: Context, megabytes: number): Promise<Figures> {
  const { subject, driver, scale } = context;
  const wanted = Math.ceil((megabytes * 1e6 * scale) / KILOBYTE);
  if ((filled.get(subject)?.records ?? 0) < wanted) {
    const topic = await createTopic(context, CONSUMED_PARTITIONS);
    const load = { producers: 1, partitions: CONSUMED_PARTITIONS, isKeyed: true };
    await write(context, topic, load, SUSTAINED_SECONDS_MAX, wanted);
    await comeToRest(subject);
    filled.set(subject, { topic, records: wanted });
  }
  const words = ['--num-records', wanted, '--topic', filled.get(subject)!.topic, '--group', randomUUID()];
  const [{ records, seconds }, { cpu }] = await withCosts(subject, () =>
    driver.ask('consume', subject.bootstrap, ...words),
  );
  if (records! < wanted) throw new Error(`the consumer read ${records} of ${wanted} records`);
  const bytes = records! * KILOBYTE;
  return { throughput: bytes / 1e6 / seconds!, cpu: cpu / (bytes / 1e9) };
}

/** The seconds in which a group catches up with a backlog, and the producer's throughput meanwhile. */
export function drain(context: Context, load: Producers, gigabytes: number): Promise<Figures> {
  const { subject, driver, scale } = context;
  return withTopic(context, load.partitions, async (topic) => {
    const wanted = Math.ceil((gigabytes * 1e9 * scale) / valueBytes(load));
    const backlog = await write(context, topic, load, SUSTAINED_SECONDS_MAX, wanted);
    const highestRate = backlog['records']! / backlog['seconds']!;
    const words = [topic, describeRecords(load), backlog['total']!, DRAIN_SHARE * highestRate];
    const { seconds, records } = await driver.ask('drain', subject.bootstrap, ...words);
    const rate = records! / seconds!;
    return { seconds: seconds!, throughput: (rate * valueBytes(load)) / 1e6, share: (100 * rate) / highestRate };
  });
}

/** Producers at a fixed rate, and a group of as many consumers. They verify that every record arrives. */
export function latency(
  context: Context,
  load: Producers,
  megabytesPerSecond: number,
  duration: number,
): Promise<Figures> {
  const { subject, driver } = context;
  const { partitions, producers } = load;
  return withTopic(context, partitions, async (topic) => {
    await driver.ask('connect', subject.bootstrap, topic, partitions, producers, describeRecords(load));
    await driver.ask('rate', subject.bootstrap, megabytesPerSecond * 1e6, CONNECTING_SECONDS);
    return fixedRate(context, megabytesPerSecond, duration);
  });
}

/** CPU is in percent of a core. A round that falls behind has `behind` instead of latencies, which would measure its backlog. */
export async function fixedRate(context: Context, megabytesPerSecond: number, duration: number): Promise<Figures> {
  const { subject, driver, scale } = context;
  const planned = duration * scale;
  const [{ seconds, ...latencies }, { cpuUnderLoad }] = await withCosts(subject, () =>
    driver.ask('rate', subject.bootstrap, megabytesPerSecond * 1e6, planned),
  );
  if (Math.max((seconds! - planned) * 1000, latencies['p50']!) > BACKLOG_MS_MAX)
    return { behind: 1, throughput: (megabytesPerSecond * planned) / seconds! };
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
  const records = Math.ceil(megabytes * 1000 * context.scale);
  const { seconds, cpu } = await txbench(context, 'share', '-records', `${records}`);
  return { throughput: records / 1e3 / seconds!, cpu: cpu! / (records / 1e6) };
}
