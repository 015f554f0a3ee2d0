/**
 * A process that the test kills: appends to the log in argv[2] as fast as it can, and writes every acknowledged offset
 * to standard output.
 */
import { writeSync } from 'node:fs';
import { logId, openIn, Writer } from './opened.ts';

// A commit may wait on a timer of the log, and those keep no process alive; in a server, the listeners do.
setTimeout(() => {
  throw new Error('not killed within two minutes: the appends make no progress');
}, 120_000);

const folder = process.argv[2]!;
const manager = await openIn(folder, { tailBytesMax: 4 << 20, walBytesMax: 4 << 20, walSlotBytes: 1 << 20 });
const writers = await Promise.all([0, 1, 2].map((partition) => Writer.open(manager, logId('killed', partition))));
const STDOUT = 1;
/** Bounds the log on a busy machine, where the kill can come late. */
let appendsLeft = Number(process.argv[3]);

async function appendMany(writer: Writer, partition: number): Promise<void> {
  while (appendsLeft-- > 0) {
    await manager.waitForRoom();
    const offset = writer.log.logEndOffset;
    await writer.append({ values: [`${partition}/${offset}`.padEnd(offset % 9 === 0 ? 200_000 : 2_000)] });
    writeSync(STDOUT, `${partition} ${offset}\n`);
  }
}

await Promise.all(writers.flatMap((writer, partition) => [appendMany(writer, partition)]));
