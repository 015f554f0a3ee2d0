import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import type { Disk } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { settle } from './snapshot-parts.ts';

const COMPACTED = { cleanupCompact: true, cleanupDelete: false, segmentBytesMax: 4_000 };

test('compaction finishes although a short upload falls into each pass', async (t) => {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const mounted = disk.mount();
  let upload: Promise<void> | undefined;
  const open: Disk['open'] = async (path, options) => {
    if (upload === undefined && path.endsWith('.cleaned') && !path.includes('0'.repeat(20))) {
      const copies = await writer.log.copySegments(0);
      upload = settle().then(settle).then(settle).then(copies.release);
    }
    return mounted.open(path, options);
  };
  const manager = await openOn(overridden(mounted, { open }), SMALL);
  const writer: Writer = await Writer.open(manager, ID, COMPACTED);
  for (let at = 0; at < 40; at++) {
    await writer.append({ keys: [at < 30 ? `key ${at}` : 'busy'], values: ['v'.repeat(300)] });
    if (at % 10 === 9) await writer.log.closeSegment();
  }

  for (let pass = 0; pass < 10; pass++) {
    await manager.runPeriodicTasks();
    await upload;
    upload = undefined;
  }
  assert.equal((writer.log as UnifiedLog).cleanOffset, 40);
});
