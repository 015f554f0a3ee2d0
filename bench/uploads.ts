/**
 * Measures what copying to an object store costs a server, and whether producers notice it.
 *
 *     node bench/uploads.ts [--megabytes 4000] [--rounds 3] [--quick]
 *
 * Each round starts one server without and one with an object store (versitygw, on loopback, at lowest priority, in
 * memory) and gives both the same load. Needs `compat/setup.sh debian native store`, and free memory of the size
 * of the load, since the disk under test must not also hold the store.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Cluster } from '../compat/lib/cluster.ts';
import { until } from '../compat/lib/expect.ts';
import { type S3Server, startS3 } from '../compat/lib/s3-server.ts';
import { temporaryDirectory } from '../compat/lib/temporary.ts';
import { offsetsAt, Place } from '../compat/tiered/offsets.ts';
import { setTopicConfig, topicWith } from '../compat/tiered/topics.ts';
import { median } from './metrics.ts';
import { costOfPlainSender } from './plain-sender.ts';
import { rdload } from './rdload.ts';
import { pause } from './scenarios.ts';
import { cpuSeconds, residentMegabytes } from './usage.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '4000' },
    rounds: { type: 'string', default: '3' },
    quick: { type: 'boolean', default: false },
  },
});
const megabytes = values.quick ? 200 : Number(values.megabytes);
const rounds = values.quick ? 1 : Number(values.rounds);
// The server gets its keys from settings, and must not ask the machine for others.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const RECORD_BYTES = 1024;
const PARTITIONS = 4;
const SEGMENT_BYTES = Math.ceil((megabytes * 1e6) / PARTITIONS / 10);
const MEMORY_FOLDER = '/dev/shm';
const SETTLE_MS = 2_000;
const COPY_TIMEOUT_MS = 600_000;

interface Figures {
  readonly throughput: number;
  readonly p50: number;
  readonly p99: number;
  readonly memory: number;
  /** CPU seconds per GB copied; NaN without a store. */
  readonly cpu: number;
}

/** Limits that the figures with uploads must keep, as ratios to those without, or as they are. */
const limits = {
  throughput: { atLeast: 0.9 },
  p99: { atMost: 1.1 },
  cpu: { figureAtMost: 0.3 },
} as const;

async function round(store: S3Server | undefined): Promise<Figures> {
  const directory = temporaryDirectory('uploads');
  const settings = { ...store?.settings, 'remote.log.manager.task.interval.ms': '500' };
  const cluster = await Cluster.plan({
    kind: 'chronik',
    directory: directory.path,
    nodes: 1,
    settings: store === undefined ? {} : settings,
  });
  const { pid } = await started(cluster);
  const load = (mode: string, options: Record<string, string | number>) => rdload(cluster.bootstrap, mode, options);
  try {
    const tiered = store === undefined ? {} : { 'remote.storage.enable': 'true' };
    const configs = { 'segment.bytes': `${SEGMENT_BYTES}`, ...tiered };
    const records = Math.ceil((megabytes * 1e6) / RECORD_BYTES);
    await topicWith(cluster, 'warm-up', PARTITIONS, configs);
    await load('produce', { t: 'warm-up', p: PARTITIONS, n: Math.ceil(records / 10), s: RECORD_BYTES, a: 'all' });
    await topicWith(cluster, 'produced', PARTITIONS, configs);
    const options = { t: 'produced', p: PARTITIONS, n: records, s: RECORD_BYTES, a: 'all' };
    const { bytes = 0, seconds = 0 } = await load('produce', options);
    // Enough per second that segments are closed and copied all the time.
    await topicWith(cluster, 'steady', 1, { ...configs, 'segment.bytes': `${4 << 20}` });
    const steady = { t: 'steady', p: 1, r: 10_000, d: values.quick ? 5 : 30, s: RECORD_BYTES, a: 'all' };
    const { p50Ms = 0, p99Ms = 0 } = await load('latency', steady);
    const cpu = store === undefined ? Number.NaN : await costOfCopies(cluster, pid, load);
    const memory = residentMegabytes(pid).peak;
    return { throughput: bytes / 1e6 / seconds, p50: p50Ms, p99: p99Ms, memory, cpu };
  } finally {
    await cluster.killAll();
    directory.remove();
  }
}

/** Copies closed segments while nothing else happens, and returns CPU seconds per GB. */
async function costOfCopies(
  cluster: Cluster,
  pid: number,
  load: (mode: string, options: Record<string, string | number>) => Promise<Record<string, number>>,
): Promise<number> {
  const topic = 'copied';
  const configs = { 'segment.bytes': `${SEGMENT_BYTES}`, 'remote.storage.enable': 'true' };
  await topicWith(cluster, topic, PARTITIONS, { ...configs, 'remote.log.copy.disable': 'true' });
  const records = Math.ceil((megabytes * 1e6) / RECORD_BYTES);
  await load('produce', { t: topic, p: PARTITIONS, n: records, s: RECORD_BYTES, a: 'all' });
  await pause(SETTLE_MS);
  const idle = await cpuWhile(pid, () => pause(SETTLE_MS));
  let last = -1;
  const busy = await cpuWhile(pid, async () => {
    await setTopicConfig(cluster, topic, 'remote.log.copy.disable', 'false');
    await until(COPY_TIMEOUT_MS, 'all closed segments are copied', async () => {
      await pause(500);
      const ends = await offsetsAt(cluster, topic, Place.LatestTiered);
      const tiered = ends?.reduce((sum, offset) => sum + offset, 0) ?? -1;
      const isDone = tiered === last && tiered >= 0.8 * records;
      last = tiered;
      return isDone;
    });
  });
  return (busy.cpu - idle.cpu * (busy.ms / idle.ms)) / ((last * RECORD_BYTES) / 1e9);
}

async function cpuWhile(
  pid: number,
  act: () => Promise<unknown>,
): Promise<{ readonly cpu: number; readonly ms: number }> {
  const [cpu, began] = [cpuSeconds(pid), performance.now()];
  await act();
  return { cpu: cpuSeconds(pid) - cpu, ms: performance.now() - began };
}

async function started(cluster: Cluster): Promise<{ readonly pid: number }> {
  cluster.nodes[0]!.launchAlone();
  await cluster.formed(60_000);
  return cluster.nodes[0]!;
}

async function main(): Promise<boolean> {
  const folder = mkdtempSync(join(existsSync(MEMORY_FOLDER) ? MEMORY_FOLDER : tmpdir(), 'chronik-uploads-'));
  const [without, with_]: [Figures[], Figures[]] = [[], []];
  const plain: number[] = [];
  try {
    for (let number = 1; number <= rounds; number++) {
      console.error(`round ${number} of ${rounds}`);
      plain.push(await costOfPlainSender(folder));
      without.push(await round(undefined));
      const store = await startS3({ directory: join(folder, `${number}`), niceness: 19 });
      try {
        with_.push(await round(store));
      } finally {
        await store.stop();
        rmSync(join(folder, `${number}`), { recursive: true, force: true });
      }
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  const middle = (figures: readonly Figures[], name: keyof Figures): number =>
    median(figures.map((each) => each[name]));
  const ratio = (name: keyof Figures): number => middle(with_, name) / middle(without, name);
  const line = (title: string, name: keyof Figures, unit: string, limit: string): string =>
    `${title.padEnd(34)}${middle(without, name).toFixed(2).padStart(10)}${middle(with_, name).toFixed(2).padStart(10)} ${unit.padEnd(9)}${Number.isNaN(ratio(name)) ? '' : `ratio ${ratio(name).toFixed(2)}`}${limit}`;
  console.log(`${''.padEnd(34)}${'without'.padStart(10)}${'with'.padStart(10)}   uploads`);
  console.log(line('produce 1 KB, acks=all', 'throughput', 'MB/s', `, at least ${limits.throughput.atLeast}`));
  console.log(line('latency at 10 MB/s, p50', 'p50', 'ms', ''));
  console.log(line('latency at 10 MB/s, p99', 'p99', 'ms', `, at most ${limits.p99.atMost}`));
  console.log(line('peak memory', 'memory', 'MB', ''));
  console.log(line('CPU per GB copied', 'cpu', 'CPU-s/GB', `at most ${limits.cpu.figureAtMost}`));
  console.log(`A program that only reads, checks and sends the bytes needs ${median(plain).toFixed(2)} CPU-s/GB here.`);
  return (
    ratio('throughput') >= limits.throughput.atLeast &&
    ratio('p99') <= limits.p99.atMost &&
    middle(with_, 'cpu') <= limits.cpu.figureAtMost
  );
}

const isWithinLimits = await main();
console.log(isWithinLimits ? 'all figures are within their limits' : 'a figure is beyond its limit');
if (!isWithinLimits && !values.quick) process.exitCode = 1;
