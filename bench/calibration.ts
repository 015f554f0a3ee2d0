/**
 * Measures the machine itself, several times in a run: the speed of a shared one changes within minutes. As a program, it is
 * the writer.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { nodeDisk } from '../src/log/index.ts';
import { pause } from '../test/support/system/expect.ts';
import { workMs } from '../test/support/system/machine.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import type { Figures } from './metrics.ts';

const run = promisify(execFile);
/** Size of the largest WAL commit. */
const PIECE_BYTES = 4 << 20;
/** Each writer stops at this size, even if it has time left. */
const FILE_BYTES_MAX = 1 << 30;
const SMALL_WRITES = 256;

/**
 * `cpu`: milliseconds to parse and write 1.5 MB of JSON. `sync.p50` and `sync.p99`: those of a synced write of one block.
 * `writer`: MB/s of large synced writes. Each figure of the disk takes up to `seconds`.
 */
export async function calibrate(seconds: number): Promise<Figures> {
  const directory = temporaryDirectory('calibration');
  try {
    const times = await smallWriteTimes(directory.path, seconds);
    return {
      cpu: workMs(),
      'sync.p50': times[times.length >> 1]!,
      'sync.p99': times[Math.floor(times.length * 0.99)]!,
      writer: await writeSpeed(directory.path, seconds),
    };
  } finally {
    directory.remove();
  }
}

/** Milliseconds of synced writes over existing blocks, as the write-ahead log makes them; sorted. */
async function smallWriteTimes(folder: string, seconds: number): Promise<number[]> {
  const disk = await nodeDisk(folder);
  const blocks = disk.allocate(SMALL_WRITES * disk.blockBytes).fill(1);
  const file = await disk.open('small', { create: true, direct: true, dataSync: true });
  await file.write(blocks, 0, blocks.length, 0);
  const times: number[] = [];
  for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await pause(1)) {
    const began = performance.now();
    await file.write(blocks, 0, disk.blockBytes, (times.length % SMALL_WRITES) * disk.blockBytes);
    times.push(performance.now() - began);
  }
  await file.close();
  return times.sort((a, b) => a - b);
}

/** MB/s of a process that only writes to a new file. */
async function writeSpeed(folder: string, seconds: number): Promise<number> {
  const parameters = [fileURLToPath(import.meta.url), folder, 'large', `${seconds}`];
  // With huge pages, as `bin/chronik-server` asks for them.
  const env = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1', ...process.env };
  const { stdout } = await run(process.execPath, parameters, { env, timeout: seconds * 1000 + 60_000 });
  return Number(stdout);
}

/** Runs one writer and returns its MB/s. */
async function write(folder: string, name: string, seconds: number): Promise<number> {
  const disk = await nodeDisk(folder);
  const piece = disk.allocate(PIECE_BYTES).fill(1);
  const file = await disk.open(name, { create: true, direct: true, dataSync: true });
  const began = performance.now();
  let written = 0;
  for (; written < FILE_BYTES_MAX && performance.now() - began < seconds * 1000; written += piece.length)
    await file.write(piece, 0, piece.length, written);
  const elapsed = (performance.now() - began) / 1000;
  await file.close();
  return written / 1e6 / elapsed;
}

if (import.meta.main) {
  const [folder, name, seconds] = process.argv.slice(2) as [string, string, string];
  console.log(await write(folder, name, Number(seconds)));
}
