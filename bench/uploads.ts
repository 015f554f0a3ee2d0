/**
 * Measures what copying to an object store costs a server, and whether producers notice it.
 *
 *     node bench/uploads.ts [--megabytes 500] [--rounds 7] [--quick]
 *
 * One server has an object store (versitygw, on loopback, at lowest priority, in memory). Each round gives the same load
 * to a plain and to a tiered topic, seconds apart, because the speed of a shared machine changes within minutes. Needs
 * `compat/setup.sh debian s3 native`, and free memory for all rounds, since the disk under test must not hold the store.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { offsetsAt, Place } from '../compat/storage/tiered/offsets.ts';
import { setTopicConfig, topicWith } from '../compat/storage/tiered/topics.ts';
import { Cluster } from '../test/support/system/cluster.ts';
import { pause, until } from '../test/support/system/expect.ts';
import { startS3 } from '../test/support/system/s3-server.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { cpuSeconds, residentMegabytes } from '../test/support/system/usage.ts';
import { median } from './metrics.ts';
import { costOfPlainSender } from './plain-sender.ts';
import { rdload } from './rdload.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '500' },
    rounds: { type: 'string', default: '7' },
    quick: { type: 'boolean', default: false },
  },
});
const megabytes = values.quick ? 200 : Number(values.megabytes);
const rounds = values.quick ? 1 : Number(values.rounds);
// The server gets its keys from settings, and must not ask the machine for others.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const RECORD_BYTES = 1024;
const PARTITIONS = 4;
const RECORDS = Math.ceil((megabytes * 1e6) / RECORD_BYTES);
const SEGMENT_BYTES = Math.ceil((megabytes * 1e6) / PARTITIONS / 10);
const MEMORY_FOLDER = '/dev/shm';
const SETTLE_MS = 2_000;
const COPY_TIMEOUT_MS = 600_000;

interface Figures {
  readonly throughput: number;
  readonly p50: number;
  readonly p99: number;
}

/** Ratios of the figures with uploads to those without, and CPU seconds per GB. */
const THROUGHPUT_MIN = 0.9;
const P99_MAX = 1.1;
const CPU_MAX = 0.3;

const produce = (cluster: Cluster, topic: string) =>
  rdload(cluster.bootstrap, 'produce', { t: topic, p: PARTITIONS, n: RECORDS, s: RECORD_BYTES, a: 'all' });

async function measure(cluster: Cluster, name: string, isTiered: boolean): Promise<Figures> {
  const configs = { 'segment.bytes': `${SEGMENT_BYTES}`, 'remote.storage.enable': `${isTiered}` };
  await topicWith(cluster, name, PARTITIONS, configs);
  const { bytes = 0, seconds = 0 } = await produce(cluster, name);
  if (isTiered) await untilCopied(cluster, name);
  // Enough per second that segments are closed and copied all the time.
  await topicWith(cluster, `${name}-steady`, 1, { ...configs, 'segment.bytes': `${4 << 20}` });
  const steady = { t: `${name}-steady`, p: 1, r: 10_000, d: 6, s: RECORD_BYTES, a: 'all' };
  const { p50Ms = 0, p99Ms = 0 } = await rdload(cluster.bootstrap, 'latency', steady);
  await pause(1_000);
  return { throughput: bytes / 1e6 / seconds, p50: p50Ms, p99: p99Ms };
}

/** Returns the number of records in the closed segments of a topic that {@link produce} has filled. */
async function untilCopied(cluster: Cluster, topic: string): Promise<number> {
  let last = -1;
  await until(COPY_TIMEOUT_MS, 'all closed segments are copied', async () => {
    await pause(500);
    const ends = await offsetsAt(cluster, topic, Place.LatestTiered);
    const tiered = ends?.reduce((sum, offset) => sum + offset, 0) ?? -1;
    const isDone = tiered === last && tiered >= 0.8 * RECORDS;
    last = tiered;
    return isDone;
  });
  return last;
}

/** Copies closed segments while nothing else happens, and returns CPU seconds per GB. */
async function costOfCopies(cluster: Cluster, pid: number): Promise<number> {
  const topic = 'copied';
  const configs = { 'segment.bytes': `${SEGMENT_BYTES}`, 'remote.storage.enable': 'true' };
  await topicWith(cluster, topic, PARTITIONS, { ...configs, 'remote.log.copy.disable': 'true' });
  await produce(cluster, topic);
  await pause(SETTLE_MS);
  const idle = await cpuWhile(pid, () => pause(SETTLE_MS));
  let records = 0;
  const busy = await cpuWhile(pid, async () => {
    await setTopicConfig(cluster, topic, 'remote.log.copy.disable', 'false');
    records = await untilCopied(cluster, topic);
  });
  return (busy.cpu - idle.cpu * (busy.ms / idle.ms)) / ((records * RECORD_BYTES) / 1e9);
}

async function cpuWhile(
  pid: number,
  act: () => Promise<unknown>,
): Promise<{ readonly cpu: number; readonly ms: number }> {
  const [cpu, began] = [cpuSeconds(pid), performance.now()];
  await act();
  return { cpu: cpuSeconds(pid) - cpu, ms: performance.now() - began };
}

/** Prints the figures, and returns whether they are within their limits. */
async function compare(cluster: Cluster, plainSenderCpu: number): Promise<boolean> {
  const { pid } = cluster.nodes[0]!;
  await measure(cluster, 'warm-up-plain', false);
  const megabytesWithout = residentMegabytes(pid).peak;
  if (!values.quick) await measure(cluster, 'warm-up-tiered', true);
  const [without, with_]: [Figures[], Figures[]] = [[], []];
  for (let number = 1; number <= rounds; number++) {
    console.error(`round ${number} of ${rounds}`);
    without.push(await measure(cluster, `plain-${number}`, false));
    with_.push(await measure(cluster, `tiered-${number}`, true));
  }
  const cpu = await costOfCopies(cluster, pid);
  console.log(`${''.padEnd(28)}${'without'.padStart(10)}${'with'.padStart(10)}   uploads`);
  const line = (title: string, name: keyof Figures, limit = ''): number => {
    const middles = [without, with_].map((figures) => median(figures.map((each) => each[name])));
    const ratios = with_.map((each, round) => each[name] / without[round]![name]);
    const spread = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    const cells = middles.map((middle) => middle.toFixed(2).padStart(10)).join('');
    console.log(`${title.padEnd(28)}${cells}   ratio ${median(ratios).toFixed(2)} (${spread})${limit}`);
    return median(ratios);
  };
  const throughput = line('produce 1 KB, acks=all, MB/s', 'throughput', `, at least ${THROUGHPUT_MIN}`);
  line('latency at 10 MB/s, p50 ms', 'p50');
  const p99 = line('latency at 10 MB/s, p99 ms', 'p99', `, at most ${P99_MAX}`);
  console.log(
    `peak memory: ${megabytesWithout.toFixed(0)} MB without, ${residentMegabytes(pid).peak.toFixed(0)} MB with`,
  );
  console.log(`CPU per GB copied: ${cpu.toFixed(2)} s, at most ${CPU_MAX}`);
  console.log(`A program that only reads, checks and sends the bytes needs ${plainSenderCpu.toFixed(2)} s here.`);
  return throughput >= THROUGHPUT_MIN && p99 <= P99_MAX && cpu <= CPU_MAX;
}

async function main(): Promise<boolean> {
  const folder = mkdtempSync(join(existsSync(MEMORY_FOLDER) ? MEMORY_FOLDER : tmpdir(), 'chronik-uploads-'));
  const directory = temporaryDirectory('uploads');
  await using ending = new AsyncDisposableStack();
  ending.defer(() => rmSync(folder, { recursive: true, force: true }));
  ending.defer(() => directory.remove());
  const plainSenderCpu = await costOfPlainSender(folder);
  const store = await startS3({ directory: join(folder, 'store'), niceness: 19 });
  ending.defer(() => store.stop());
  const settings = { ...store.settings, 'remote.log.manager.task.interval.ms': '500' };
  const cluster = await Cluster.plan({ kind: 'chronik', directory: directory.path, nodes: 1, settings });
  ending.defer(() => cluster.killAll());
  cluster.nodes[0]!.launchAlone();
  await cluster.formed(60_000);
  return await compare(cluster, plainSenderCpu);
}

const isWithinLimits = await main();
console.log(isWithinLimits ? 'all figures are within their limits' : 'a figure is beyond its limit');
if (!isWithinLimits && !values.quick) process.exitCode = 1;
