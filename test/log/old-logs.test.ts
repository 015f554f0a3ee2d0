import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind } from '../../src/raft/index.ts';
import { marker, noOp } from './batches.ts';
import { CountedNode } from './counted-node.ts';
import { readAll } from './opened.ts';
import { allEntries, contentsOf, receive, send, settle } from './snapshot-parts.ts';

const TRANSACTIONAL = 0x10;
const ENTRIES = 'orders-0/00000000000000000000.entries';

/** Each round has an election, three entries as large as those of uploads, and an aborted transaction. */
async function age(node: CountedNode, rounds: number, closesSegments = true): Promise<void> {
  const { log, writer } = node;
  for (let round = 0; round < rounds; round++) {
    const term = log.lastTerm + 1;
    log.append([noOp(log.lastIndex + 1, term)]);
    const data = Buffer.from(JSON.stringify({ logStart: 0, padding: `${term}`.padEnd(150) }));
    for (let at = 0; at < 3; at++) log.append([{ index: log.lastIndex + 1, term, kind: EntryKind.Remote, data }]);
    const producer = { producerId: 7, producerEpoch: term, term };
    await writer.append({ ...producer, baseSequence: 0, attributes: TRANSACTIONAL, keys: ['key'] });
    await writer.appendBatch(marker({ ...producer, baseOffset: log.logEndOffset }, false), term);
    await (closesSegments ? log.closeSegment() : node.flush());
  }
}

async function everything({ log }: CountedNode) {
  return { contents: await contentsOf(log), entries: await allEntries(log) };
}

for (const closesSegments of [true, false]) {
  test(`a checkpoint costs the same at ten times the age, with ${closesSegments ? 'many segments' : 'one'}`, async () => {
    const node = await new CountedNode().open();
    const costs: number[] = [];
    for (const rounds of [10, 90]) {
      await age(node, rounds, closesSegments);
      await node.manager.checkpoint();
      await age(node, 1, closesSegments);
      await node.log.deleteRecordsBefore(rounds);
      await node.manager.runPeriodicTasks();
      costs.push(await node.count('write', /^checkpoint/, () => node.manager.checkpoint()));
    }
    assert.ok(costs[1]! < 1.1 * costs[0]!, `${costs} bytes`);
    assert.ok(node.log.segments.all.every(({ ownEntries }) => ownEntries.length === 1));
    const expected = await everything(node);
    await node.restart('power loss');
    assert.deepEqual(await everything(node), expected);
  });
}

test('Raft-only entries leave the checkpoint only once release 0.5 is excluded', async () => {
  const node = await new CountedNode().open(false);
  await age(node, 3);
  await node.manager.runPeriodicTasks();
  assert.ok(!node.disk.paths().includes(ENTRIES));
  const expected = await everything(node);
  await node.restart('stop');
  await node.manager.runPeriodicTasks();
  assert.ok(node.disk.paths().includes(ENTRIES));
  await node.restart('stop');
  assert.deepEqual(await everything(node), expected);
});

test('a snapshot brings Raft-only entries along, and replaces those of the receiver', async () => {
  const [leader, follower] = [await new CountedNode().open(), await new CountedNode().open()];
  await age(leader, 5, false);
  await age(follower, 2);
  await follower.manager.checkpoint();
  await receive(follower.log, await send(await leader.log.exportSnapshot()));
  for (const how of ['power loss', 'stop'] as const) {
    await settle();
    await follower.manager.runPeriodicTasks();
    await follower.restart(how);
    assert.deepEqual(await everything(follower), await everything(leader));
  }
});

test('skipping damaged records keeps Raft-only entries at their indexes', async () => {
  const node = await new CountedNode().open();
  await age(node, 5, false);
  const kinds = async () => (await allEntries(node.log)).map(({ index, term, kind }) => [index, term, kind]);
  const expected = await kinds();
  await node.restart('stop', () => node.disk.rot(ENTRIES.replace('.entries', '.log'), 65));
  const skipped: unknown[] = [];
  await node.log.damage.skip((ranges) => skipped.push(...ranges));
  assert.deepEqual(skipped, [{ fromOffset: 0, toOffset: 1 }]);
  await node.restart('power loss');
  assert.deepEqual(await kinds(), expected);
});

test('damaged entries are read from their copy; without that, records stay readable, and peers get nothing', async () => {
  const node = await new CountedNode().open();
  await age(node, 3);
  const expected = await everything(node);
  await node.restart('stop', () => node.disk.rot(ENTRIES, 18, 2));
  assert.deepEqual(await everything(node), expected);
  await node.restart('stop', () => node.disk.removeFile(`${ENTRIES}-copy`));
  assert.equal((await readAll(node.log)).length, 6);
  await assert.rejects(allEntries(node.log), /both \.entries files of .*0\.log are missing or damaged/);
  assert.equal(node.log.failure?.reason, 'damaged');
});
