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
/** Columns of a block device's statistics. */
const SECTORS = { read: 2, written: 6 } as const;

function cpuOf(subject: Subject): number {
  return subject.pids().reduce((sum, pid) => sum + cpuSeconds(pid), 0);
}

export function memoryOf(subject: Subject, which: 'now' | 'peak'): number {
  return subject.pids().reduce((sum, pid) => sum + residentMegabytes(pid)[which], 0);
}

/** Traffic of the block device under the subject's folder, by any process and by writeback. NaN without a device. */
function deviceBytes({ directory }: Subject, direction: keyof typeof SECTORS): number {
  const { dev } = statSync(directory);
  const file = `/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >>> 12) & 0xfff00)}/stat`;
  if (!existsSync(file)) return Number.NaN;
  return Number(readFileSync(file, 'utf8').trim().split(/\s+/)[SECTORS[direction]]) * SECTOR_BYTES;
}

/** Makes the next read of the subject's segments come from the disk. They must have been synced. */
export async function dropFromPageCache({ directory }: Subject): Promise<void> {
  const segments = ['-type', 'f', '-size', '+1M', '-not', '-name', '*index', '-not', '-path', '*/wal/*'];
  const drop = ['dd', 'if={}', 'iflag=nocache', 'count=0', 'status=none'];
  await run('find', [directory, '-ignore_readdir_race', ...segments, '-exec', ...drop, ';']);
}

/** Writes the dirty pages of the subject's file system. Returns the seconds that it took. */
async function sync({ directory }: Subject): Promise<number> {
  const began = performance.now();
  await run('sync', ['--file-system', directory]);
  return (performance.now() - began) / 1000;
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
  readonly read: number;
  /** Seconds to write what the load left in the page cache. */
  readonly syncSeconds: number;
}

export async function withCosts<Answer>(subject: Subject, load: () => Promise<Answer>): Promise<[Answer, Costs]> {
  const [cpu, written, read] = [cpuOf(subject), deviceBytes(subject, 'written'), deviceBytes(subject, 'read')];
  const answer = await load();
  const cpuUnderLoad = cpuOf(subject) - cpu;
  const syncSeconds = await sync(subject);
  await comeToRest(subject);
  return [
    answer,
    {
      cpu: cpuOf(subject) - cpu,
      cpuUnderLoad,
      written: deviceBytes(subject, 'written') - written,
      read: deviceBytes(subject, 'read') - read,
      syncSeconds,
    },
  ];
}

/** Adds `compiler` to the figures of a round of Apache Kafka: the share of its CPU that the JVM's compilers took. */
export async function withCompilerShare(subject: Subject, round: () => Promise<Figures>): Promise<Figures> {
  if (subject.kind !== 'kafka') return round();
  const compiling = (): number => subject.pids().reduce((sum, pid) => sum + compilerSeconds(pid), 0);
  const [compiler, cpu] = [compiling(), cpuOf(subject)];
  const figures = await round();
  return { ...figures, compiler: Math.max(0, (compiling() - compiler) / (cpuOf(subject) - cpu)) };
}
