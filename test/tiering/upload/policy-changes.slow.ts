import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import type { UnifiedLog } from '../../../src/log/unified-log.ts';
import { Replicas, type View, valueIn, type Written } from './replicas.ts';

/**
 * In 498, a node has read from a manifest that is replaced before its local start moves on. In 1719, a follower applies
 * retention to a compacted log before the topic is tiered.
 */
const SEEDS = [...Array.from({ length: 20 }, (_, at) => at + 1), 498, 1719];

/** With committed log starts, and limits of size. */
const COMMITTING_SEEDS = Array.from({ length: 10 }, (_, at) => at + 101);

async function fill(replicas: Replicas, count = 8): Promise<void> {
  for (let at = 0; at < count; at++) await replicas.write('filler', 'value');
}

/** Compacts until tombstones and markers are older than delete.retention.ms. */
async function compactFully(replicas: Replicas, node = 0): Promise<void> {
  for (let pass = 0; pass < 3; pass++) {
    await fill(replicas);
    await replicas.maintain(node);
    replicas.clock.advance(2_000);
  }
}

/** Leaves all that was written to the store, and makes the topic compacted. */
async function compactAfterMove(replicas: Replicas, node = 0): Promise<void> {
  replicas.clock.advance(2);
  await replicas.maintain();
  await replicas.copy();
  await replicas.maintain(node);
  assert.equal(replicas.logOf(node).localStartOffset, replicas.log.logEndOffset);
  replicas.set({ 'cleanup.policy': 'compact' });
}

async function bothViews(replicas: Replicas): Promise<readonly View[]> {
  await replicas.copy();
  return [await replicas.view(), await replicas.stored()];
}

test('a tombstone stays while only the store has the value that it deletes, and no longer', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 1 });
  await replicas.write('alice', 'old');
  await compactAfterMove(replicas);
  await replicas.write('alice', null);
  await compactFully(replicas);
  for (const view of await bothViews(replicas)) {
    assert.deepEqual(
      view.records.filter(({ key }) => key === 'alice').map(({ value }) => value),
      ['old', null],
    );
  }
  await replicas.deleteBefore(1);
  await compactFully(replicas);
  for (const view of await bothViews(replicas)) assert.ok(view.records.every(({ key }) => key !== 'alice'));
});

test('markers stay while only the store has the records of their transactions', async () => {
  for (const commit of [true, false]) {
    await using replicas = await Replicas.open({ 'local.retention.bytes': 1 });
    await replicas.write('alice', 'first', { producerId: 7 });
    await fill(replicas, 4);
    const markerOffset = await replicas.end(7, commit);
    await replicas.copy();
    await replicas.maintain();
    assert.ok(replicas.log.localStartOffset > 0 && replicas.log.localStartOffset <= markerOffset);
    replicas.set({ 'cleanup.policy': 'compact' });
    await compactFully(replicas);
    for (const view of await bothViews(replicas))
      assert.deepEqual([valueIn(view, 'alice'), view.unended], [commit ? 'first' : null, []]);
  }
});

test('an object stays whose end the node still has', async () => {
  await using replicas = await Replicas.open({ 'local.retention.bytes': 1_000 });
  for (let count = 0; count < 13; count++) await replicas.write(`key ${count}`, 'value');
  await replicas.maintain();
  replicas.set({ 'segment.bytes': 1 << 20 });
  await replicas.copy();
  await replicas.maintain();
  assert.deepEqual([replicas.log.localStartOffset, replicas.remoteHead?.endOffset], [8, 12]);
  replicas.set({ 'cleanup.policy': 'compact' });
  const [view, stored] = await bothViews(replicas);
  assert.deepEqual([view!.records.length, stored!.records.length], [13, 12]);
});

test('a topic that is no longer compacted is copied anew before its segments leave the node', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact', 'local.retention.ms': 1 });
  await replicas.write('alice', 'old');
  await fill(replicas);
  await replicas.copy();
  await replicas.write('alice', null);
  await compactFully(replicas);
  replicas.set({ 'cleanup.policy': 'delete' });
  await replicas.maintain();
  for (const view of await bothViews(replicas)) assert.equal(valueIn(view, 'alice'), null);
  await replicas.maintain();
  assert.equal(replicas.log.localStartOffset, replicas.log.logEndOffset);
  assert.equal(valueIn(await replicas.view(), 'alice'), null);
});

test('what retention has removed from a compacted log is not read from an older copy', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact,delete', 'remote.copy.interval.ms': 1 });
  await replicas.write('alice', 'old');
  await fill(replicas, 3);
  replicas.clock.advance(60_000);
  await fill(replicas, 1);
  await replicas.copy();
  replicas.set({ 'retention.ms': 30_000, 'min.cleanable.dirty.ratio': 1, 'min.compaction.lag.ms': 100_000 });
  await replicas.maintain();
  assert.deepEqual([replicas.log.localStartOffset, replicas.log.logStartOffset], [4, 4]);
});

test('expired records do not return when a topic leaves the store', async () => {
  await using replicas = await Replicas.open({ 'retention.ms': 30_000, 'local.retention.ms': 30_000 });
  await fill(replicas, 4);
  replicas.clock.advance(60_000);
  await fill(replicas, 5);
  await replicas.copy();
  assert.equal(replicas.log.logStartOffset, 4);
  replicas.set({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true });
  await replicas.copy();
  assert.deepEqual([replicas.remoteHead?.manifest, replicas.log.logStartOffset], ['', 4]);
});

test('the copy of a compacted log keeps its end when a segment is closed within a transaction', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact', 'remote.copy.interval.ms': 1_000 });
  await replicas.write('alice', 'copied');
  await replicas.copy();
  await replicas.write('bob', 'open', { producerId: 7 });
  await fill(replicas);
  await replicas.copy();
  assert.equal(valueIn(await replicas.stored(), 'alice'), 'copied');
});

test('a compacted segment is copied whose beginning is stored and is followed by a gap', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact' });
  for (const key of ['a', 'b', 'c', 'd']) await replicas.write(key, 'value');
  await fill(replicas, 5);
  await replicas.copy();
  replicas.set({ 'segment.bytes': 2_000 });
  await replicas.maintain();
  replicas.clock.advance(1_000);
  await replicas.copy();
  const { records } = await replicas.stored();
  assert.deepEqual(
    records.map(({ offset }) => offset),
    [0, 1, 2, 3, 7],
  );
});

test('a compacted log that leaves the store and joins it again is copied again', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact', 'remote.log.delete.on.disable': true });
  await replicas.write('alice', 'kept');
  await fill(replicas);
  for (const isTiered of [true, false, true]) {
    replicas.set({ 'remote.storage.enable': isTiered });
    await replicas.copy();
  }
  assert.equal(valueIn(await replicas.stored(), 'alice'), 'kept');
});

test('a node reads its own segments, also where an object that another node has compacted continues', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 1 }, 2);
  await replicas.write('alice', 'old');
  await replicas.write('alice', 'new');
  await compactAfterMove(replicas, 1);
  replicas.set({ 'segment.bytes': 2_000 });
  await replicas.write('bob', 'aborted', { producerId: 7 });
  await replicas.end(7, false);
  await replicas.write('carol', 'committed', { producerId: 7 });
  await replicas.end(7, true);
  await compactFully(replicas);
  await compactFully(replicas);
  await replicas.copy();
  const view = await replicas.view(1);
  assert.deepEqual([valueIn(view, 'bob'), valueIn(view, 'carol')], [null, 'committed']);
});

test('the store names no aborted transaction whose marker compaction has removed', async () => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact' });
  await replicas.write('bob', 'aborted', { producerId: 7 });
  for (let count = 0; count < 11; count++) await replicas.write(`key ${count}`, 'value');
  await replicas.end(7, false);
  await replicas.write('carol', 'committed', { producerId: 7 });
  await replicas.end(7, true);
  await replicas.copy();
  await compactFully(replicas);
  await compactFully(replicas);
  for (const view of await bothViews(replicas))
    assert.deepEqual([valueIn(view, 'bob'), valueIn(view, 'carol')], [null, 'committed']);
});

test('a node that receives a compacted log takes all of it, also what it had left to the store', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 1 }, 2);
  await replicas.write('alice', 'old');
  await compactAfterMove(replicas, 1);
  await replicas.write('alice', null);
  await compactFully(replicas);
  await replicas.sendSnapshot(1);
  assert.equal(valueIn(await replicas.view(1), 'alice'), null);
});

/** Node 1 begins behind the value of a key, which node 0 still has. */
const OWN_STARTS: Record<string, (replicas: Replicas) => Promise<void>> = {
  'the topic has left the store': async (replicas) => {
    await replicas.copy();
    await replicas.sendSnapshot(1);
    replicas.set({ 'remote.storage.enable': false, 'remote.log.delete.on.disable': true });
    await replicas.copy();
  },
  'it has applied retention alone': async (replicas) => {
    await replicas.logOf(1).closeSegment();
    replicas.set({ 'remote.storage.enable': false, 'retention.bytes': 1_000 });
    await replicas.maintain(1);
  },
};

for (const [reason, raiseStart] of Object.entries(OWN_STARTS)) {
  test(`a deleted key does not return on a replica that begins later because ${reason}`, async () => {
    await using replicas = await Replicas.open({}, 3);
    await replicas.write('alice', 'old');
    await fill(replicas, 12);
    await raiseStart(replicas);
    const start = replicas.logOf(1).logStartOffset;
    assert.ok(start > 0);
    replicas.set({ 'cleanup.policy': 'compact', 'retention.bytes': -1 });
    await replicas.write('alice', null);
    await compactFully(replicas, 1);
    replicas.lead(1);
    await replicas.sendSnapshot(2);
    replicas.lead(0);
    replicas.set({ 'remote.storage.enable': true });
    await replicas.copy();
    const views = [await replicas.view(0), await replicas.view(1), await replicas.view(2)];
    assert.deepEqual(
      views.map((view) => [view.startOffset, valueIn(view, 'alice')]),
      views.map(() => [0, null]),
    );
  });
}

test('a replica from a snapshot names no aborted transaction whose marker has left the store', async () => {
  await using replicas = await Replicas.open({}, 2);
  await replicas.write('bob', 'aborted', { producerId: 7 });
  await replicas.end(7, false);
  await replicas.write('carol', 'committed', { producerId: 7 });
  await replicas.end(7, true);
  await fill(replicas);
  await replicas.copy();
  await replicas.sendSnapshot(1);
  replicas.set({ 'cleanup.policy': 'compact' });
  await compactFully(replicas, 0);
  await replicas.copy();
  assert.equal(valueIn(await replicas.view(1), 'carol'), 'committed');
});

test('a read that local retention overtakes gets batches and aborted transactions from the same copy', async (t) => {
  await using replicas = await Replicas.open({ 'cleanup.policy': 'compact' }, 2);
  await replicas.write('bob', 'aborted', { producerId: 7 });
  await replicas.end(7, false);
  for (let count = 0; count < 2; count++) await compactFully(replicas, 0);
  await replicas.copy();
  const log = replicas.logOf(1) as UnifiedLog;
  await log.closeSegment();
  log.entryLog.tail.evict(log.entryLog.flushedIndex);
  const read = log.access.readRecords.bind(log.access);
  t.mock.method(log.access, 'readRecords', (...args: Parameters<typeof read>) =>
    read(...args).finally(() => log.expireBefore(log.remoteHead!.endOffset)),
  );
  assert.equal(valueIn(await replicas.view(1), 'bob'), null);
});

test('a read across a gap in a cached manifest takes no aborted transactions from a newer one', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 1 }, 3);
  await replicas.write('bob', 'aborted', { producerId: 7 });
  await replicas.end(7, false);
  await fill(replicas, 6);
  await compactAfterMove(replicas, 1);
  for (let count = 0; count < 2; count++) await compactFully(replicas, 0);
  await replicas.copy();
  await replicas.view(1);
  await replicas.write('carol', 'committed', { producerId: 7 });
  await replicas.end(7, true);
  await fill(replicas);
  replicas.lead(2);
  await replicas.logOf(2).closeSegment();
  replicas.clock.advance(2_000);
  await replicas.copy();
  assert.equal(valueIn(await replicas.view(1), 'carol'), 'committed');
});

test('a new consumer gets no cached value whose tombstone another replica has compacted in the store', async () => {
  await using replicas = await Replicas.open({ 'local.retention.ms': 1 }, 2);
  await replicas.write('alice', 'old');
  await fill(replicas, 40);
  await replicas.write('alice', null);
  await fill(replicas, 6);
  await compactAfterMove(replicas, 1);
  (await replicas.logOf(1).read({ offset: 0, endOffset: 1, bytesMax: 1, atLeastOneBatch: true })).release();
  for (let count = 0; count < 2; count++) await compactFully(replicas, 0);
  await replicas.copy();
  replicas.clock.advance(2_000);
  await replicas.copy();
  assert.equal(valueIn(await replicas.view(1), 'alice'), null);
});

test('a deleted key does not return after a snapshot that was compacted before the topic was tiered', async () => {
  await using replicas = await Replicas.open({}, 3);
  await replicas.write('alice', 'old');
  await fill(replicas, 12);
  await OWN_STARTS['it has applied retention alone']!(replicas);
  replicas.set({ 'cleanup.policy': 'compact', 'retention.bytes': -1 });
  await replicas.write('alice', null);
  await compactFully(replicas, 0);
  await replicas.sendSnapshot(1);
  replicas.lead(2);
  replicas.set({ 'remote.storage.enable': true });
  await replicas.copy();
  assert.equal(valueIn(await replicas.view(1), 'alice'), null);
});

for (const policy of ['delete', 'compact,delete', 'compact']) {
  test(`what has expired in the store leaves all nodes, also after retention is raised (${policy})`, async () => {
    await using replicas = await Replicas.open({ 'cleanup.policy': 'compact,delete' }, 2);
    replicas.commitsStart = true;
    for (let count = 0; count < 13; count++) await replicas.write(`key ${count}`, 'value');
    await replicas.log.closeSegment();
    await replicas.copy();
    replicas.clock.advance(60_000);
    replicas.set({ 'retention.ms': 1_000 });
    await replicas.copy();
    assert.equal(replicas.remoteHead?.startOffset, 13);
    replicas.set({ 'retention.ms': -1, 'cleanup.policy': policy });
    for (const node of [0, 1]) {
      // The follower closes its segment first.
      for (let round = 0; round < 3; round++) await replicas.maintain(node);
      assert.equal(replicas.logOf(node).sizeBytes, 0);
    }
  });
}

const CHANGES: readonly Record<string, string | number | boolean>[] = [
  { 'cleanup.policy': 'delete' },
  { 'cleanup.policy': 'delete' },
  { 'cleanup.policy': 'compact' },
  { 'cleanup.policy': 'compact' },
  { 'cleanup.policy': 'compact,delete' },
  { 'remote.storage.enable': true, 'remote.log.copy.disable': false },
  { 'remote.storage.enable': true, 'remote.log.copy.disable': false },
  { 'remote.log.copy.disable': true },
  { 'remote.storage.enable': false, 'remote.log.delete.on.disable': false },
  { 'remote.storage.enable': false, 'remote.log.delete.on.disable': true },
  { 'retention.ms': 15_000 },
  { 'retention.ms': -1 },
  { 'remote.copy.interval.ms': 1_000 },
  { 'remote.copy.interval.ms': -1 },
  { 'segment.bytes': 600 },
  { 'segment.bytes': 2_000 },
];

const MORE_CHANGES: typeof CHANGES = [
  ...CHANGES,
  { 'retention.bytes': 4_000 },
  { 'retention.bytes': -1 },
  { 'local.retention.bytes': 1_000 },
  { 'local.retention.bytes': -2 },
  { 'segment.ms': 2_000 },
];

/** Once nothing is written any more, each node keeps only what the settings ask for. */
async function checkFreed(replicas: Replicas, where: string): Promise<void> {
  for (let round = 0; round < 6; round++) {
    replicas.clock.advance(20_000);
    for (const node of [0, 1]) await replicas.maintain(node);
    await replicas.copy();
  }
  const { cleanupDelete, cleanupCompact, remoteEnabled, remoteCopyDisabled, retentionMs, retentionBytes } =
    replicas.settings;
  const keepsNothing = (cleanupDelete && retentionMs > 0) || (remoteEnabled && !remoteCopyDisabled && !cleanupCompact);
  for (const log of [replicas.logOf(0), replicas.logOf(1)]) {
    const dead = log.extentFrom(0).closed.filter((each) => each.sizeBytes > 0 && each.nextOffset <= log.logStartOffset);
    assert.equal(dead.length, 0, `${where}: segments before the log start`);
    if (keepsNothing) assert.equal(log.sizeBytes, 0, where);
    // The limit may be exceeded by less than a segment.
    else if (cleanupDelete && retentionBytes > 0) assert.ok(log.sizeBytes <= retentionBytes + 2_500, where);
  }
}

/** A history of writes, and what a reader must get of it. */
class History {
  readonly #committed: Written[] = [];
  readonly #open = new Map<number, Written[]>();
  /** By the offset of a transactional record. */
  readonly #markers = new Map<number, number>();

  add(written: Written, producerId: number | undefined): void {
    if (producerId === undefined) this.#committed.push(written);
    else this.#open.set(producerId, [...(this.#open.get(producerId) ?? []), written]);
  }

  async end(replicas: Replicas, producerId: number, commit: boolean): Promise<void> {
    const records = this.#open.get(producerId);
    if (records === undefined) return;
    this.#open.delete(producerId);
    const markerOffset = await replicas.end(producerId, commit);
    for (const { offset } of records) this.#markers.set(offset, markerOffset);
    if (commit) this.#committed.push(...records);
    this.#committed.sort((one, other) => one.offset - other.offset);
  }

  check({ startOffset, endOffset, records, unended }: View, where: string): void {
    const committed = new Set(this.#committed.map(({ offset }) => offset));
    for (const { offset } of records) assert.ok(committed.has(offset), `${where}: ${offset} was not committed`);
    for (const offset of unended)
      assert.ok(!(this.#markers.get(offset)! < endOffset), `${where}: ${offset} has lost its marker`);
    for (const [key, all] of Map.groupBy(this.#committed, (record) => record.key)) {
      const newest = all.findLast(({ offset }) => offset < endOffset);
      const seen = records.findLast((record) => record.key === key);
      // Compaction may have removed it because of a record after the end of the view.
      if (newest === undefined || newest !== all.at(-1)) continue;
      const expected = newest.offset < startOffset ? null : newest.value;
      assert.equal(seen?.value ?? null, expected, `${where}: ${key}, last written at ${newest.offset}`);
    }
  }
}

test('no deleted key, deleted record or aborted transaction returns, and space is freed, whatever the settings do', async () => {
  for (const seed of [...SEEDS, ...COMMITTING_SEEDS]) {
    const random = new SeededRandom(seed);
    const below = (bound: number): number => Math.floor(random.next() * bound);
    await using replicas = await Replicas.open({ 'local.retention.ms': 1_000 + below(5) * 1_000 }, 2);
    replicas.commitsStart = COMMITTING_SEEDS.includes(seed);
    const changes = replicas.commitsStart ? MORE_CHANGES : CHANGES;
    const history = new History();
    let storedFrom = 0;
    for (let step = 0; step < 120; step++) {
      const action = below(100);
      if (action < 30) {
        for (let count = below(5); count >= 0; count--) {
          const producerId = [1, 2][below(8)];
          const key = `key ${Math.floor(step / 15) + below(4)}`;
          history.add(await replicas.write(key, below(3) === 0 ? null : `${step}`, { producerId }), producerId);
        }
      } else if (action < 45) await history.end(replicas, 1 + below(2), below(2) === 0);
      else if (action < 68) await replicas.maintain(below(2));
      else if (action < 80) await replicas.copy();
      else if (action < 94) replicas.set(changes[below(changes.length)]!);
      else if (action < 97) replicas.lead(below(2));
      else if (action < 99 && replicas.log.logEndOffset > 0) {
        const node = below(2);
        replicas.lead(1 - node);
        await replicas.sendSnapshot(node);
      } else await replicas.deleteBefore(below(replicas.log.logEndOffset / 2));
      replicas.clock.advance(below(600));
      if (action < 45) continue;
      const where = `seed ${seed}, step ${step}`;
      for (const node of [0, 1]) history.check(await replicas.view(node), `${where}, node ${node}`);
      history.check(await replicas.stored(), `${where}, the store`);
      const startOffset = replicas.remoteHead?.startOffset ?? 0;
      assert.ok(startOffset >= storedFrom, `${where}: the start went back`);
      storedFrom = startOffset;
    }
    for (const producerId of [1, 2]) await history.end(replicas, producerId, producerId === 1);
    replicas.set([{ 'retention.ms': 15_000 }, { 'retention.bytes': 3_000 }, {}][below(3)]!);
    await checkFreed(replicas, `seed ${seed}`);
    for (const node of [0, 1]) history.check(await replicas.view(node), `seed ${seed}, at the end, node ${node}`);
  }
});
