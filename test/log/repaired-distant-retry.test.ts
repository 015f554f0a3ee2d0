import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { memoryDisk } from '../../src/log/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batch } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const BATCH_BYTES = batch({ baseOffset: 0, keys: ['k'] }).length;
/** Positions within a batch. */
const FIELDS = { offset: 7, length: 11, 'leader epoch': 15, magic: 16 };

/** The batch at offset 3 is a retry of that at offset 1, and begins a segment. */
async function fill(writer: Writer): Promise<void> {
  for (const [key, value] of ['xa', 'ka', 'kb']) await writer.append({ keys: [key!], values: [value!] });
  await writer.log.closeSegment();
  for (const [key, value] of ['ka', 'ya']) await writer.append({ keys: [key!], values: [value!] });
}

for (const [field, position] of Object.entries(FIELDS)) {
  test(`the repair of a damaged ${field} does not take an equal batch from an earlier segment`, async (t) => {
    const peers = await openOn(memoryDisk(), SMALL);
    t.after(() => peers.close());
    const peer = await Writer.open(peers, ID, COMPACTED);
    await fill(peer);

    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    t.after(() => disk.kill());
    const first = await openOn(disk.mount(), SMALL);
    await fill(await Writer.open(first, ID, COMPACTED));
    await first.cleanUp();
    await first.close();
    disk.rot(PATH, BATCH_BYTES + position);

    const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED);
    assert.deepEqual(await log.damage.find(), [{ fromOffset: 1, toOffset: 4 }]);
    if (!(await log.damage.repair([(range) => peer.log.damage.supply(range)]))) return;
    const offsets = (await readAll(log)).map((bytes) => batchHeader.baseOffset(bytes, 0));
    assert.deepEqual(offsets, [0, 3, 4]);
  });
}
