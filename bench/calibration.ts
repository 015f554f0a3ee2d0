/**
 * Measures the disk speed available to three nodes on one disk: each process writes its own copy and syncs every piece.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { nodeDisk } from '../src/log/index.ts';

const run = promisify(execFile);
const NODES = 3;
/** Size of the largest WAL commit. */
const PIECE_BYTES = 4 << 20;

/** Average MB/s of three processes that only write to a new file in `folder`, for `seconds`. */
export async function diskLimit(folder: string, seconds: number): Promise<number> {
  const writers = Array.from({ length: NODES }, async (_, writer) => {
    const parameters = [fileURLToPath(import.meta.url), folder, `disk-${writer}`, `${seconds}`];
    const { stdout } = await run(process.execPath, parameters, { timeout: seconds * 1000 + 60_000 });
    return Number(stdout);
  });
  const speeds = await Promise.all(writers);
  return speeds.reduce((sum, speed) => sum + speed, 0) / NODES;
}

/** Runs one writer and returns its MB/s. */
async function write(folder: string, name: string, seconds: number): Promise<number> {
  const disk = await nodeDisk(folder);
  const piece = disk.allocate(PIECE_BYTES).fill(1);
  const file = await disk.open(name, { create: true, direct: true, dataSync: true });
  const began = performance.now();
  let written = 0;
  for (; performance.now() - began < seconds * 1000; written += piece.length)
    await file.write(piece, 0, piece.length, written);
  const elapsed = (performance.now() - began) / 1000;
  await file.close();
  await disk.remove(name);
  return written / 1e6 / elapsed;
}

if (import.meta.main) {
  const [folder, name, seconds] = process.argv.slice(2) as [string, string, string];
  console.log(await write(folder, name, Number(seconds)));
}
