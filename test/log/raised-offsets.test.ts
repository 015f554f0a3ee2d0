import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { KnownDamage } from '../../src/log/damage/known-damage.ts';
import { DamagedRecordsError } from '../../src/log/damage/types.ts';
import type { Segment } from '../../src/log/segment/segment.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false };
const PATH = `orders-0/${'0'.repeat(20)}.log`;
const OFFSET_LOW_BYTE = 7;
const SURVEYS_MAX = 20;
const FROM_DAMAGE = { offset: 4, endOffset: 40, bytesMax: 1 << 20, atLeastOneBatch: true };

/** A compacted segment with the offsets 0 to 37 and 39, in which 4 has become 20. That batch ends at `behind`. */
async function withRaisedOffset(t: TestContext, valueBytes = 10) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const first = await openOn(disk.mount(), SMALL);
  const writer = await Writer.open(first, ID, COMPACTED);
  for (let at = 0; at < 40; at++)
    await writer.append({ keys: [`key ${Math.min(at, 38)}`], values: ['v'.repeat(at === 4 ? valueBytes : 10)] });
  await first.cleanUp();
  const batches = await readAll(writer.log);
  assert.equal(batches.length, 39);
  await first.close();
  const position = Buffer.concat(batches.slice(0, 4)).length;
  disk.rot(PATH, position + OFFSET_LOW_BYTE, 16);
  const { log } = await Writer.open(await openOn(disk.mount(), SMALL), ID, COMPACTED);
  return { log, behind: position + batches[4]!.length };
}

test('a read of a compacted batch with a raised offset is refused', async (t) => {
  const { log } = await withRaisedOffset(t);
  const { survey } = KnownDamage.prototype;
  let surveys = 0;
  t.mock.method(KnownDamage.prototype, 'survey', function (this: KnownDamage, segment: Segment, cause: string) {
    assert.ok(++surveys < SURVEYS_MAX, 'the read surveys the segment without end');
    return survey.call(this, segment, cause);
  });
  await assert.rejects(async () => await log.read(FROM_DAMAGE), DamagedRecordsError);
});

test('a raised offset does not lead a reader past records if its batch fills the read', async (t) => {
  const { log } = await withRaisedOffset(t, 20_000);
  // Without the check behind the batch, the next offset is 21.
  await assert.rejects(async () => await log.read({ ...FROM_DAMAGE, bytesMax: 16_384 }), DamagedRecordsError);
});

test('the scrubber finds a raised offset in the last batch of a step', async (t) => {
  const { log, behind } = await withRaisedOffset(t);
  await assert.rejects(async () => {
    while ((await log.verifySome(behind, 1)) !== 0);
  }, DamagedRecordsError);
});
