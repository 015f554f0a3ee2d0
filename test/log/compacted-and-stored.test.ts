import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SimulatedDisk } from '../../sim/disk.ts';
import { SeededRandom } from '../../sim/random.ts';
import { DEFAULT_LOG_SETTINGS, encodeRemoteHead, type LogSettings } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';
import { receive, send, settle } from './snapshot-parts.ts';

const TIERED = {
  ...DEFAULT_LOG_SETTINGS,
  segmentBytesMax: 2_500,
  retentionMs: -1,
  remoteEnabled: true,
  localRetentionMs: -1,
  localRetentionBytes: -1,
};
const COMPACTED = { ...TIERED, cleanupCompact: true, minCleanableDirtyRatio: 0.01 };

/** A replica with a closed segment for each key. The object store has the first of them. */
async function replica(t: TestContext, keys: string, settings: LogSettings, startOffset = 0) {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  t.after(() => disk.kill());
  const clock = new ManualClock();
  const openRemote = () => ({}) as never;
  const manager = await openOn(disk.mount(), { ...SMALL, clock, openRemote, commitsLogStart: () => true });
  const writer = await Writer.open(manager, ID, settings);
  const log = writer.log as UnifiedLog;
  for (const key of keys) {
    await writer.append({ keys: [key], values: ['x'.repeat(2_000)] });
    await log.closeSegment();
  }
  const data = encodeRemoteHead({ startOffset, endOffset: 1, sizeBytes: 1, manifest: 'm', epochs: [] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  return { manager, log, clock };
}

test('the segments of a compacted log leave the node if they have expired in the object store first', async (t) => {
  const { manager, log } = await replica(t, 'abc', { ...COMPACTED, retentionBytes: 4_000 }, 1);
  await manager.runPeriodicTasks();
  assert.deepEqual([log.logStartOffset, log.localStartOffset], [1, 1]);
});

test('a snapshot after an interrupted first compaction replaces the records that were left to the store', async (t) => {
  const follower = await replica(t, 'a', { ...TIERED, localRetentionBytes: 0 });
  await follower.manager.runPeriodicTasks();
  assert.equal(follower.log.localStartOffset, 1);

  const { manager, log, clock } = await replica(t, 'aabc', COMPACTED);
  const swap = log.segments.swap.bind(log.segments);
  t.mock.method(log.segments, 'swap', (...args: Parameters<typeof swap>) => log.owner.pin() && swap(...args));
  let isDone = false;
  void manager.runPeriodicTasks().then(() => {
    isDone = true;
  });
  for (; !isDone; clock.advance(1_000)) await settle();
  assert.equal(log.segments.cleanCount, 1);

  await receive(follower.log, await send(await log.exportSnapshot()));
  assert.equal(follower.log.localStartOffset, 0);
});

test('a snapshot of a compacted log is kept whole by a replica that has lost the head for its removed copies', async (t) => {
  const follower = await replica(t, 'a', TIERED);
  await follower.log.expireBefore(1);
  follower.log.entryLog.state.remote.load(undefined);
  const { manager, log } = await replica(t, 'aabc', COMPACTED);
  await manager.runPeriodicTasks();
  await receive(follower.log, await send(await log.exportSnapshot()));
  assert.equal(follower.log.localStartOffset, 0);
});

test('an older snapshot does not undo a deletion below the own log start of a replica', async (t) => {
  const follower = await replica(t, 'aab', TIERED);
  follower.log.entryLog.state.remote.load(undefined);
  await follower.log.expireBefore(3);
  const { manager, log } = await replica(t, 'abcde', COMPACTED);
  await manager.runPeriodicTasks();
  const sent = await send(await log.exportSnapshot());
  await follower.log.deleteRecordsBefore(2);
  await receive(follower.log, sent);
  assert.equal(follower.log.logStartOffset, 2);
});
