import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const OPTIONS = { members: [1, 2, 3] };
const TOPICS = { one: [3], two: [3, 1], three: [3, 1, 2] };

for (const level of [7, 8])
  describe(`a node that has started with an empty folder by mistake, at level ${level}`, () => {
    const OPTIONS = { members: [1, 2, 3], featureLevel: { min: 1, max: level } };
    let nodes: TestNodes;
    beforeEach(async () => {
      nodes = new TestNodes();
      await nodes.found(OPTIONS.members, OPTIONS);
      for (const [name, replicas] of Object.entries(TOPICS)) {
        await nodes.createTopic(name, replicas);
        await nodes.write(name, 20, 10);
      }
      await nodes.sleep(500);
      await startWithFolder(4);
      await nodes.write('three', 1, 10);
    });
    afterEach(() => nodes.close());

    /** Starts node 3 with the disk of that machine, and again if it announces that the next start repairs it. */
    async function startWithFolder(machine: number): Promise<void> {
      await nodes.nodes.get(3)!.kill();
      await nodes.sleep(100);
      nodes.lendFolder(machine, 3);
      for (let starts = 1; ; starts++) {
        const node = await nodes.open(3, OPTIONS);
        void node.start().catch((error: Error) => (node.fatal as Error[]).push(error));
        const endMs = nodes.nowMs + 3_000;
        await nodes.until(() => node.fatal.length > 0 || nodes.nowMs > endMs, 'the node has settled');
        if (node.fatal.length === 0) return;
        assert.match(node.fatal[0]!.message, /The next start/);
        assert.deepEqual([starts, level], [1, 7]);
        await node.kill();
      }
    }

    async function assertWhole(ends: Record<string, number>): Promise<void> {
      const { state } = nodes.controller().metadata;
      for (const [name, end] of Object.entries(ends)) {
        const size = TOPICS[name as keyof typeof TOPICS].length;
        await nodes.until(() => nodes.leader(name)?.status.isr.length === size, `${name} is in sync`);
        assert.deepEqual(state.assignment(state.topic(name)!.id, 0)!.lost, []);
        await nodes.until(
          () => nodes.nodes.get(3)!.partition(name, 0)!.status.highWatermark === end,
          `node 3 has ${name}`,
        );
      }
    }

    it('gets its partitions back with the right folder, also after a restart', async () => {
      assert.equal(nodes.leader('one'), undefined);
      await startWithFolder(3);
      await nodes.write('one', 1, 10);
      await startWithFolder(3);
      await assertWhole({ one: 21, two: 20, three: 21 });
    });

    it('gets them back after a second wrong folder', async () => {
      await startWithFolder(5);
      await startWithFolder(3);
      await assertWhole({ one: 20, two: 20, three: 21 });
    });

    it('gets them back if the other nodes were restarted too', async () => {
      for (const node of nodes.nodes.values()) await node.kill();
      await Promise.all([1, 2].map((id) => nodes.restart(id, OPTIONS)));
      await startWithFolder(3);
      await assertWhole({ one: 20, two: 20, three: 21 });
    });

    it('does not serve the old records of a partition that was restarted empty meanwhile', async () => {
      await nodes.controller().running.admin.restartPartition({ topic: 'one', partition: 0 }, 100);
      await nodes.write('one', 1, 10);
      await nodes.sleep(500);
      await startWithFolder(3);
      assert.equal(nodes.leader('one'), undefined);
      await startWithFolder(4);
      await assertWhole({ one: 101 });
    });
  });

it('a partition gets its folder back that the metadata took for spare, since another replica was still being rebuilt', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const options = {
    ...OPTIONS,
    settings: { 'replica.move.max.bytes.per.second': '1048576', 'memory.tail.bytes': '4194304' },
  };
  await nodes.found(options.members, options);
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 20, 500_000);
  await nodes.wipe(2);
  await nodes.restart(2, options);
  await nodes.until(() => nodes.nodes.get(2)!.partition('t', 0)?.status.isEmpty === false, 'node 2 is being filled');
  await nodes.sleep(500);
  for (const machine of [5, 3]) {
    await nodes.nodes.get(3)!.kill();
    await nodes.sleep(100);
    nodes.lendFolder(machine, 3);
    await nodes.restart(3, options);
    await nodes.sleep(1_000);
  }
  await nodes.write('t', 1, 10);
});

it('a former folder that no partition waits for is taken back in one start, and filled again', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(OPTIONS.members, OPTIONS);
  await nodes.createTopic('t', [1, 2, 3]);
  for (const [round, machine] of [4, 3].entries()) {
    await nodes.write('t', 10, 10);
    await nodes.sleep(1_000);
    await nodes.nodes.get(3)!.kill();
    await nodes.sleep(100);
    nodes.lendFolder(machine, 3);
    const node = await nodes.restart(3, OPTIONS);
    await nodes.until(
      () =>
        node.partition('t', 0)?.status.membership.voters.length === 3 &&
        nodes.leader('t')?.status.isr.length === 3 &&
        node.partition('t', 0)!.status.highWatermark === 10 * (round + 1),
      'node 3 is rebuilt',
    );
    assert.deepEqual(node.fatal, []);
  }
  assert.deepEqual(nodes.leader('t')!.status.membership.replicaIds, { 3: 4 });
});

it('a former folder that starts before all other nodes elects no leader that lacks records', async (t) => {
  const all = [1, 2, 3, 4, 5];
  const options = { ...OPTIONS, members: all };
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(all, options);
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 5, 10);
  await nodes.sleep(500);
  await nodes.nodes.get(3)!.kill();
  nodes.lendFolder(6, 3);
  await nodes.restart(3, options);
  await nodes.until(() => nodes.nodes.get(3)!.partition('t', 0)?.status.membership.voters.length === 3, 'it votes');
  await nodes.sleep(2_000);
  await nodes.nodes.get(2)!.kill();
  await nodes.sleep(1_500);
  await nodes.write('t', 5, 10);
  for (const id of all) nodes.network.isolate(id);
  for (const id of all) await nodes.nodes.get(id)!.kill();
  nodes.network.heal();
  nodes.lendFolder(3, 3);
  for (const id of [3, 2]) {
    nodes.restart(id, options).catch(() => {});
    await nodes.sleep(700);
  }
  await nodes.sleep(5_000);
  assert.deepEqual(
    [2, 3].map((id) => nodes.nodes.get(id)!.partition('t', 0)!.status.isLeader),
    [false, false],
  );
});

it('an old copy of a former folder is recognized, although the node has run with an empty one since', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(OPTIONS.members, OPTIONS);
  await nodes.createTopic('t', [3]);
  await nodes.write('t', 5, 10);
  await nodes.nodes.get(3)!.stop();
  const putBack = nodes.snapshot(3);
  await nodes.restart(3, OPTIONS);
  await nodes.write('t', 20, 10);
  await nodes.sleep(3_000);
  await nodes.nodes.get(3)!.kill();
  nodes.lendFolder(6, 3);
  await nodes.restart(3, OPTIONS);
  await nodes.sleep(3_000);
  await nodes.nodes.get(3)!.kill();
  nodes.lendFolder(3, 3);
  putBack();
  await nodes.restart(3, OPTIONS);
  const status = () => nodes.nodes.get(3)!.partition('t', 0)?.status;
  await nodes.until(() => status()?.isLeader === true, 'it leads');
  await nodes.write('t', 1, 10);
  assert.ok(status()!.highWatermark > 25, 'no offset is used twice');
});

it('a sole replica gets its folder back although the metadata never named its leader', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(OPTIONS.members, OPTIONS);
  const { metadata, nodeId } = nodes.controller();
  const holder = OPTIONS.members.findLast((id) => id !== nodeId)!;
  const propose = metadata.propose.bind(metadata);
  metadata.propose = (events) => propose(events.map((e) => (e.kind === 'leaders-changed' ? { kind: 'confirmed' } : e)));
  await nodes.createTopic('t', [holder]);
  await nodes.write('t', 5, 10);
  assert.equal(metadata.state.topic('t')!.partitions[0]!.leaderEpoch, 0);
  for (const machine of [4, holder]) {
    await nodes.nodes.get(holder)!.kill();
    await nodes.sleep(100);
    nodes.lendFolder(machine, holder);
    await nodes.restart(holder, OPTIONS);
    await nodes.sleep(1_000);
  }
  await nodes.write('t', 1, 10);
  assert.equal(nodes.leader('t')!.status.highWatermark, 6);
});
