import { execFile } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { promisify } from 'node:util';
import { pause } from '../../test/support/system/expect.ts';
import { compilerSeconds, cpuSeconds, residentMegabytes } from '../../test/support/system/usage.ts';
import type { Figures } from '../metrics.ts';
import type { Subject } from './setups.ts';

const run = promisify(execFile);
const QUIET_STEP_MS = 100;
const QUIET_STEPS_MAX = 10;
/** One clock tick in a step, for each node. */
const QUIET_CPU_SECONDS = 0.011;
const SECTOR_BYTES = 512;
/** The column of a block device's statistics. */
const SECTORS_WRITTEN = 6;
const SYNC_INTERVAL_MS = 3_000;

function cpuOf(subject: Subject): number {
  return subject.pids().reduce((sum, pid) => sum + cpuSeconds(pid), 0);
}

export function memoryOf(subject: Subject, which: 'now' | 'peak'): number {
  return subject.pids().reduce((sum, pid) => sum + residentMegabytes(pid)[which], 0);
}

/** Bytes written to the block device under the subject's folder, by any process and by writeback. NaN without a device. */
function writtenBytes({ directory }: Subject): number {
  const { dev } = statSync(directory);
  const file = `/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >>> 12) & 0xfff00)}/stat`;
  if (!existsSync(file)) return Number.NaN;
  return Number(readFileSync(file, 'utf8').trim().split(/\s+/)[SECTORS_WRITTEN]) * SECTOR_BYTES;
}

/** Writes the dirty pages of the subject's file system. */
async function sync({ directory }: Subject): Promise<void> {
  await run('sync', ['--file-system', directory]);
}

/**
 * Resolves when what the load wrote is on the disk. The page cache is also written every few seconds meanwhile, as it
 * would be if memory were short: a single sync at the end could not overlap with the load.
 */
export async function whileSyncing<Answer>(subject: Subject, load: () => Promise<Answer>): Promise<Answer> {
  let isSyncing = false;
  const timer = setInterval(async () => {
    if (isSyncing) return;
    isSyncing = true;
    // The last sync reports a failure.
    await sync(subject).catch(() => {});
    isSyncing = false;
  }, SYNC_INTERVAL_MS);
  const answer = await load().finally(() => clearInterval(timer));
  await sync(subject);
  return answer;
}

/** Waits until the subject is idle, for a second at most, and has no dirty pages. */
export async function comeToRest(subject: Subject): Promise<void> {
  for (let step = 0; step < QUIET_STEPS_MAX; step++) {
    const before = cpuOf(subject);
    await pause(QUIET_STEP_MS);
    if (cpuOf(subject) - before < QUIET_CPU_SECONDS * subject.pids().length) break;
  }
  await sync(subject);
}

export interface Costs {
  /** CPU seconds of the brokers, including the work that follows the last answer. */
  readonly cpu: number;
  /** The same up to the last answer only. */
  readonly cpuUnderLoad: number;
  readonly written: number;
}

export async function withCosts<Answer>(subject: Subject, load: () => Promise<Answer>): Promise<[Answer, Costs]> {
  const [cpu, written] = [cpuOf(subject), writtenBytes(subject)];
  const answer = await load();
  const cpuUnderLoad = cpuOf(subject) - cpu;
  await comeToRest(subject);
  return [answer, { cpu: cpuOf(subject) - cpu, cpuUnderLoad, written: writtenBytes(subject) - written }];
}

/** Adds `compiler` to the figures of a round of Apache Kafka: the share of its CPU that the JVM's compilers took. */
export async function withCompilerShare(subject: Subject, round: () => Promise<Figures>): Promise<Figures> {
  if (subject.kind !== 'kafka') return round();
  const compiling = (): number => subject.pids().reduce((sum, pid) => sum + compilerSeconds(pid), 0);
  const [compiler, cpu] = [compiling(), cpuOf(subject)];
  const figures = await round();
  return { ...figures, compiler: Math.max(0, (compiling() - compiler) / (cpuOf(subject) - cpu)) };
}
