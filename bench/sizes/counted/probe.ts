// Loaded into a server (NODE_OPTIONS=--import). Each SIGUSR2 collects the garbage, and writes the counts since the start
// to PID.json in COUNTS_FOLDER. With DISK_BYTES_PER_SECOND, writes to files are slowed to that rate.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { getHeapSpaceStatistics } from 'node:v8';

export type Counts = Readonly<Record<'readBytes' | 'checkpointBytes' | 'heldBytes', number>>;

type Done = (error: Error | null, bytes: number) => void;
/** The form of `fs.read` and `fs.write` that the log uses. */
type Transfer = (descriptor: number, buffer: Buffer, at: number, length: number, position: number, done: Done) => void;

const file = join(process.env['COUNTS_FOLDER']!, `${process.pid}.json`);
const bytesPerMs = Number(process.env['DISK_BYTES_PER_SECOND'] ?? Number.POSITIVE_INFINITY) / 1_000;
const transfers: Record<'read' | 'write', Transfer> = fs;
const { read, write } = transfers;
let [readBytes, checkpointBytes, busyUntilMs] = [0, 0, 0];

transfers.read = (descriptor, buffer, at, length, position, done) =>
  read(descriptor, buffer, at, length, position, (error, bytes) => {
    if (error === null) readBytes += bytes;
    done(error, bytes);
  });

transfers.write = (...parameters) => {
  const [descriptor, , , length] = parameters;
  if (descriptor <= 2) return write(...parameters);
  if (basename(fs.readlinkSync(`/proc/self/fd/${descriptor}`)).startsWith('checkpoint')) checkpointBytes += length;
  const nowMs = performance.now();
  busyUntilMs = Math.max(busyUntilMs, nowMs) + length / bytesPerMs;
  if (busyUntilMs - nowMs < 1) write(...parameters);
  else setTimeout(write, busyUntilMs - nowMs, ...parameters);
};

syncBuiltinESMExports();

process.on('SIGUSR2', () => {
  // The second collection waits until the buffers of the first are freed.
  gc!();
  gc!();
  // Compiled code grows with the time for which a server has run.
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !/code|trusted/.test(space_name));
  const heldBytes = spaces.reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().arrayBuffers);
  fs.writeFileSync(`${file}.next`, JSON.stringify({ readBytes, checkpointBytes, heldBytes } satisfies Counts));
  fs.renameSync(`${file}.next`, file);
});
