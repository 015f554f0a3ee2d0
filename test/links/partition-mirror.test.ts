import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Steps, silentLogger, systemClock } from '../../src/base/index.ts';
import { PartitionMirror, type Route } from '../../src/links/mirror/partition-mirror.ts';
import type { Link } from '../../src/links/types.ts';
import type { LinkNote } from '../../src/log/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';

/** A copy with the offsets 0 to 9 of epoch 2. */
function copyOfTen() {
  const linkNote: LinkNote = { startOffset: 0, epochs: [[2, 0, false]], completeMs: 0 };
  const log = { linkNote, logStartOffset: 0, logEndOffset: 10, highWatermark: 10, lastStableOffset: 10 };
  const partition = {
    topic: 'orders',
    partition: 0,
    isLeader: true,
    leaderEpoch: 1,
    settings: {},
    log,
    setPromoting: () => {},
    proposeLinkNote(note: LinkNote) {
      log.linkNote = note;
      return true;
    },
  };
  const counts = { copiedBytes: 0, acceptedGaps: 0 };
  const context = { link: { name: 'move' } as Link, clock: systemClock, logger: silentLogger, counts };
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
