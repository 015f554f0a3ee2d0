/** The rounds of the benchmark of links. Throughput is in MB/s of record values, and CPU in seconds per GB of them. */

import { alterLink, LATEST, offsetsAt } from '../../src/client/index.ts';
import { pause } from '../../test/support/system/expect.ts';
import { comeToRest, memoryOf, withCosts } from '../comparison/costs.ts';
import { type Context, clear, describeRecords } from '../comparison/loads.ts';
import type { Figures } from '../metrics.ts';
import { type Copier, LINK } from './copiers.ts';

const RECORD_BYTES = 1024;
const POLL_MS = 20;
const COPY_MS_MAX = 120_000;
const IDLE_MS = 5_000;

/** A topic at the source. */
export interface Backlog {
  readonly topic: string;
  readonly partitions: number;
  records: number;
}

export async function createBacklog({ subject, driver }: Context, topic: string, partitions: number): Promise<Backlog> {
  await driver.ask('create', subject.bootstrap, topic, partitions, 1);
  return { topic, partitions, records: 0 };
}

/** `ProducerPerformance` with the default settings of the producer, so in batches of 16 KB. */
export async function grow({ subject, driver, scale }: Context, backlog: Backlog, megabytes: number): Promise<void> {
  const wanted = Math.ceil((megabytes * 1e6 * scale) / RECORD_BYTES);
  const options = [
    '--topic',
    backlog.topic,
    '--num-records',
    wanted,
    '--record-size',
    RECORD_BYTES,
    '--throughput',
    -1,
  ];
  const { records } = await driver.ask('produce', subject.bootstrap, ...options);
  if (records !== wanted) throw new Error(`the tool could produce ${records} of ${wanted} records`);
  backlog.records += wanted;
}

/** Waits until the target has this many records. Returns how many it has, and when that was seen. */
async function awaitRecords({ client }: Copier, backlog: Backlog, wanted: number, pollMs = POLL_MS) {
  const { topic } = backlog;
  const partitions = Array.from({ length: backlog.partitions }, (_, partition) => ({ topic, partition }));
  for (const deadline = performance.now() + COPY_MS_MAX; ; await pause(pollMs)) {
    const ends = [...(await offsetsAt(client, partitions, LATEST, { patienceMs: 0 })).values()];
    const records = ends.reduce<number>((sum, end) => sum + (typeof end === 'number' ? end : Number.NaN), 0);
    if (records > backlog.records) throw new Error(`the copy of ${topic} has ${records} of ${backlog.records} records`);
    if (records >= wanted) return { records, atMs: performance.now() };
    if (performance.now() > deadline) throw new Error(`${topic} is not copied after ${COPY_MS_MAX / 1000} s`);
  }
}

/** Copies the backlog into a new topic. Counts from the first records there, so neither pays for the start of a link or connector. */
export async function copy(context: Context, copier: Copier, backlog: Backlog): Promise<Figures> {
  await copier.start(backlog.topic, backlog.partitions);
  const first = await awaitRecords(copier, backlog, 1);
  if (first.records === backlog.records) throw new Error('the copy was too short to be measured: raise --scale');
  const [last, { cpu }] = await withCosts(copier.subject, () => awaitRecords(copier, backlog, backlog.records));
  await copier.stop();
  await clear(context);
  const bytes = (last.records - first.records) * RECORD_BYTES;
  return {
    throughput: bytes / 1e3 / (last.atMs - first.atMs),
    cpu: cpu / (bytes / 1e9),
    memory: memoryOf(copier.subject, 'peak'),
  };
}

/** Copies a new topic, with a producer at the source and a consumer at the target for `fixedRate`. */
export async function connectAcross(source: Context, copier: Copier, partitions: number): Promise<void> {
  const { subject } = copier;
  const backlog = await createBacklog(source, `steady-${subject.kind}`, partitions);
  await copier.start(backlog.topic, partitions);
  await awaitRecords(copier, backlog, 0);
  await source.driver.ask(
    'connect',
    subject.bootstrap,
    backlog.topic,
    partitions,
    1,
    describeRecords({}),
    source.subject.bootstrap,
  );
}

/** The peak memory of a new node with a link of many partitions: without records, and after each of two backlogs. */
export async function memoryOfLink(source: Context, copier: Copier, partitions: number): Promise<Figures> {
  const backlog = await createBacklog(source, 'many', partitions);
  const peakOnceCopied = async (): Promise<number> => {
    await awaitRecords(copier, backlog, backlog.records, 10 * POLL_MS);
    return memoryOf(copier.subject, 'peak');
  };
  const peakAfter = async (megabytes: number): Promise<number> => {
    await alterLink(copier.client, LINK, 'pause');
    await grow(source, backlog, megabytes);
    await alterLink(copier.client, LINK, 'resume');
    return peakOnceCopied();
  };
  await copier.start(backlog.topic, partitions);
  const peaks = {
    'no records': await peakOnceCopied(),
    'small backlog': await peakAfter(250),
    'large backlog': await peakAfter(1_000),
  };
  await copier.stop();
  return peaks;
}

export const IDLE_STATES = ['without links', 'with a link', 'after a link'] as const;

/** CPU in percent of a core, and memory, of a new node in each of the {@link IDLE_STATES}. */
export async function idleCosts(source: Context, copier: Copier, partitions: number): Promise<Figures> {
  const { subject } = copier;
  const idleMs = IDLE_MS * source.scale;
  const costs = async (state: (typeof IDLE_STATES)[number]): Promise<Figures> => {
    await comeToRest(subject);
    const [, { cpuUnderLoad }] = await withCosts(subject, () => pause(idleMs));
    return { [`CPU ${state}`]: (100_000 * cpuUnderLoad) / idleMs, [`memory ${state}`]: memoryOf(subject, 'now') };
  };
  const backlog = await createBacklog(source, 'idle', partitions);
  const before = await costs('without links');
  await copier.start(backlog.topic, partitions);
  await awaitRecords(copier, backlog, 0);
  const during = await costs('with a link');
  await copier.stop();
  return { ...before, ...during, ...(await costs('after a link')) };
}
