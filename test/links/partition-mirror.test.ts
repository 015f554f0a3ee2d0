import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Steps, silentLogger, systemClock } from '../../src/base/index.ts';
import { PartitionMirror, type Route } from '../../src/links/mirror/partition-mirror.ts';
import type { Link } from '../../src/links/types.ts';
import type { LinkNote } from '../../src/log/index.ts';
import type { FetchResponsePartitionData } from '../../src/protocol/generated/fetch.ts';
import { batchHeader, buildEmptyBatch } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';

/** A copy with the offsets 0 to 9 of epoch 2. */
function copyOfTen(waitForRoom: () => Promise<void> | undefined = () => undefined) {
  const linkNote: LinkNote = { startOffset: 0, epochs: [[2, 0, false]], completeMs: 0 };
  const log = { linkNote, logStartOffset: 0, logEndOffset: 10, highWatermark: 10, lastStableOffset: 10 };
  const partition = {
    topic: 'orders',
    partition: 0,
    isLeader: true,
    leaderEpoch: 1,
    settings: { segmentBytesMax: 1 << 20 },
    log,
    setPromoting: () => {},
    async append(batch: Buffer) {
      log.logEndOffset = batchHeader.lastOffset(batch, 0) + 1;
      return { errorCode: 0 };
    },
    proposeLinkNote(note: LinkNote) {
      log.linkNote = note;
      return true;
    },
  };
  const counts = { copiedBytes: 0, acceptedGaps: 0 };
  const link = { name: 'move' } as Link;
  const context = { link, clock: systemClock, logger: silentLogger, partitions: { waitForRoom }, counts };
  const copy = new PartitionMirror(partition as unknown as RaftPartition, 'id', context);
  const route: Route = { broker: 'source:1', leaderEpoch: 3, isChecked: false, isNew: true };
  copy.route = route;
  return { copy, route, log, fetch: () => copy.take(route, undefined, 0, new Steps(systemClock)) };
}

test('a truncation is final only when a fetch, which names the topic by its id, has been answered', async () => {
  for (const sign of ['epoch', 'end']) {
    const { copy, route, log, fetch } = copyOfTen();
    await fetch();
    if (sign === 'epoch') copy.checkEpoch(route, { leaderEpoch: 2, endOffset: 4 });
    else copy.outOfRange(0, 4);
    assert.deepEqual([copy.report().state, log.linkNote.truncatedAt], ['waiting', undefined]);
    if (sign === 'epoch') await fetch();
    else copy.outOfRange(0, 4);
    assert.deepEqual([copy.report().state, log.linkNote.truncatedAt], ['stopped', 4]);
  }
});

test('after a pause, a partition is not copying until its source has answered', async () => {
  const { copy, fetch } = copyOfTen();
  await fetch();
  assert.equal(copy.report().state, 'copying');
  copy.follow('paused');
  copy.follow('promoting');
  assert.equal(copy.report().state, 'starting');
});

for (const [state, endOffset] of [
  ['copying', 13],
  ['paused', 11],
] as const) {
  test(`the rest of a response waits for memory, and a link that is then ${state} ends at ${endOffset}`, async () => {
    const room = Promise.withResolvers<void>();
    const { copy, route, log } = copyOfTen(() => room.promise);
    const records = Buffer.concat([10, 11, 12].map((offset) => buildEmptyBatch(offset, offset + 1)));
    const answer = { records, logStartOffset: 0, lastStableOffset: 13, highWatermark: 13 };
    const taken = copy.take(route, answer as FetchResponsePartitionData, 0, new Steps(systemClock));
    while (log.logEndOffset === 10) await sleep(1);
    await sleep(20);
    assert.equal(log.logEndOffset, 11);
    copy.follow(state);
    room.resolve();
    await taken;
    assert.equal(log.logEndOffset, endOffset);
  });
}
