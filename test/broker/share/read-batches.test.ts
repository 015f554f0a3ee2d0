import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../../sim/world/disk.ts';
import { SeededRandom } from '../../../sim/world/random.ts';
import { readBatches } from '../../../src/broker/share/read-batches.ts';
import { batch, marker } from '../../log/batches.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { openOn, SMALL, Writer } from '../../log/opened.ts';

test('the aborted records of a producer whose id is beyond 2^53 are hidden', async () => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  const writer = await Writer.open(await openOn(disk.mount(), { ...SMALL, clock: new ManualClock() }));
  const producer = { attributes: 0x10, producerId: 2n ** 60n + 1n, producerEpoch: 0, baseSequence: 0 };
  await writer.appendBatch(batch({ ...producer, baseOffset: 0 }));
  await writer.appendBatch(marker({ ...producer, baseOffset: 1 }, false));
  await writer.append();
  const read = await writer.log.read({ offset: 0, endOffset: 3, bytesMax: 1 << 20, atLeastOneBatch: true });
  const batches = readBatches(read, await writer.log.abortedTransactions(0, 3));
  assert.deepEqual(
    batches.map(({ isHidden }) => isHidden),
    [true, true, false],
  );
});
