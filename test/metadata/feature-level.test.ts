import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { encodeEventBatch } from '../../src/metadata/event-batch.ts';
import type { MetadataEvent } from '../../src/metadata/events.ts';
import { ClusterError, METADATA_TOPIC } from '../../src/metadata/index.ts';
import { type TestNode, TestNodes } from '../cluster/nodes.ts';

const THREE = [1, 2, 3];
const FORMER = { members: THREE, featureLevel: { min: 1, max: 6 } };
const NEXT = { members: THREE, featureLevel: { min: 1, max: 7 } };
const LAST = { members: THREE, featureLevel: { min: 7, max: 8 } };
const HOLD = { 'auto.finalize.enable': 'false' };

describe('the feature level of a cluster', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  it('the feature level rises when the last member supports it; until then a member may return to its former release', async () => {
    await nodes.found(THREE, FORMER);
    await nodes.restart(3, NEXT);
    await nodes.restart(2, NEXT);
    await nodes.restart(2, FORMER);
    await nodes.restart(1, NEXT);
    assert.deepEqual(levels(), [6, 6, 6]);
    await nodes.restart(2, NEXT);
    await allAt(7);
  });

  it('a held feature level rises only when it is finalized, with all members running the new release', async () => {
    const finalize = (validateOnly = false) => nodes.nodes.get(1)!.controller.finalize(7, { validateOnly });
    await nodes.found(THREE, FORMER);
    for (const id of THREE) await nodes.restart(id, { ...NEXT, settings: HOLD });
    await nodes.restart(2, FORMER);
    await assert.rejects(finalize(), /Node 2 supports feature levels up to 6, not 7/);
    await nodes.restart(2, NEXT);
    await finalize(true);
    assert.deepEqual(levels(), [6, 6, 6]);
    await nodes.nodes.get(3)!.kill();
    await nodes.sleep(1_000);
    await assert.rejects(finalize(), /Node 3 is down/);
    await nodes.restart(3, { ...NEXT, settings: HOLD });
    await finalize();
    await allAt(7);
    // The other members register again with the next controller, still with the level that they held.
    await nodes.restart(THREE.find((id) => nodes.nodes.get(id)!.running.election.isActive && id !== 3) ?? 1, NEXT);
    await nodes.sleep(1_000);
    for (const node of nodes.nodes.values()) assert.deepEqual(node.fatal, []);
  });

  it('a standalone node holds its feature level too', async () => {
    await nodes.restart(1, { alone: true, featureLevel: { min: 1, max: 6 } });
    const node = await nodes.restart(1, { alone: true, featureLevel: NEXT.featureLevel, settings: HOLD });
    assert.equal(node.metadata.featureLevel, 6);
    await node.controller.finalize(7, { validateOnly: false });
    assert.equal(node.metadata.featureLevel, 7);
  });

  it('a level below the lowest one of a release rises at the first registration, also while a member is down', async () => {
    await nodes.found(THREE, FORMER);
    for (const id of THREE) await nodes.nodes.get(id)!.kill();
    await Promise.all([1, 2].map((id) => nodes.restart(id, LAST)));
    assert.deepEqual(levels().slice(0, 2), [7, 7]);
    await nodes.restart(3, LAST);
    await allAt(8);
  });

  it('a release refuses to hold a level below its lowest one, and leaves the way back open', async () => {
    const former = { alone: true, featureLevel: FORMER.featureLevel };
    await (await nodes.restart(1, former)).kill();
    const held = nodes.open(1, { alone: true, featureLevel: LAST.featureLevel, settings: HOLD });
    await refused(held, /has feature level 6, and this release needs 7. Either finalize/);
    assert.equal((await nodes.restart(1, former)).metadata.featureLevel, 6);
  });

  it('a release does not raise a level below its lowest one beside a running older release', async () => {
    await nodes.found(THREE, FORMER);
    for (const id of THREE) await nodes.nodes.get(id)!.kill();
    // Node 1 becomes the controller, since only it starts an election.
    const older = await nodes.open(2, { ...NEXT, settings: { 'raft.election.timeout.ms': '5000' } });
    older.start().catch(() => {});
    await refused(nodes.open(1, LAST), /has feature level 6, and this release needs 7/);
  });

  it('a new cluster begins at the highest level, also if upgrades are held', async () => {
    await nodes.found(THREE, { ...NEXT, settings: HOLD });
    await allAt(7);
  });

  it('a release that does not support the feature level stops at its start and says why', async () => {
    await nodes.found(THREE, FORMER);
    // Node 3 was down when the level was raised, so its own metadata does not contain the new level yet.
    await nodes.restart(3, NEXT);
    await nodes.nodes.get(3)!.kill();
    await nodes.restart(1, NEXT);
    await nodes.restart(2, NEXT);
    await nodes.until(() => nodes.nodes.get(1)!.metadata.featureLevel === 7, 'the level is raised');
    await refused(nodes.open(3, FORMER), /Node 3 supports feature levels 1 to 6, its cluster uses level 7: start it/);
    await nodes.restart(3, NEXT);
    await nodes.nodes.get(3)!.kill();
    // Now its own metadata contains the level.
    nodes.network.isolate(3);
    await refused(nodes.open(3, FORMER), /Node 3 supports feature levels 1 to 6, its cluster uses level 7: start it/);
    nodes.network.heal();
    await nodes.restart(3, NEXT);
    await allAt(7);
  });

  describe('beside a node that returns to the previous release too late', () => {
    const release = (max: number) => ({ members: THREE, featureLevel: { min: 1, max } });
    /** Only node 2 has not been upgraded, and node 3 is down. */
    beforeEach(async () => {
      await nodes.found(THREE, release(7));
      await nodes.createTopic('t', THREE);
      await nodes.restart(1, release(8));
      await nodes.restart(3, release(8));
      await nodes.write('t', 1, 10);
      await nodes.sleep(500);
      await nodes.nodes.get(3)!.kill();
    });

    it('that node gets no entries, which it would misread', async () => {
      await nodes.restart(2, release(8));
      await nodes.until(
        () => [1, 2].every((id) => nodes.nodes.get(id)!.metadata.featureLevel === 8),
        'the level is raised',
      );
      await nodes.write('t', 5, 10);
      const late = await nodes.open(3, release(7));
      await assert.rejects(late.start(), /The other nodes refuse node 3: Node 3 supports feature levels 1 to 7/);
      assert.equal(late.partition('t', 0)!.status.logEndOffset, 1);
    });

    it('the others start one after the other, and refuse it from their start', async () => {
      await nodes.restart(2, release(8));
      await nodes.until(
        () => [1, 2].every((id) => nodes.nodes.get(id)!.metadata.featureLevel === 8),
        'the level is raised',
      );
      for (const id of [1, 2]) {
        await nodes.nodes.get(id)!.logs.excludeRelease4();
        await nodes.nodes.get(id)!.kill();
      }
      (await nodes.open(3, release(7))).start().catch(() => {});
      await nodes.sleep(2_000);
      const first = await nodes.open(1, release(8));
      assert.equal(nodes.network.between(1, 3).state, 'refused');
      await Promise.all([first.start(), nodes.sleep(5_000).then(() => nodes.restart(2, release(8)))]);
    });

    it('the level stays if it is connected already', async () => {
      await (await nodes.open(3, release(7))).cluster.start();
      await nodes.restart(2, release(8));
      await nodes.sleep(1_000);
      assert.equal(nodes.controller().metadata.featureLevel, 7);
    });
  });

  it('a snapshot of the metadata keeps the feature level', async () => {
    await nodes.found([1], { members: [1], foundAlone: true, featureLevel: { min: 1, max: 7 } });
    const { state } = nodes.nodes.get(1)!.metadata;
    assert.ok([...state.snapshot()].some((event) => event.kind === 'feature-level' && event.level === 7));
  });

  it('a node that does not support the feature level cannot join', async () => {
    await nodes.found([1, 2], { ...NEXT, members: [1, 2] });
    await nodes.until(() => nodes.nodes.get(1)!.metadata.featureLevel === 7, 'the level is raised');
    await refused(nodes.open(3, FORMER), /Node 3 supports feature levels 1 to 6, its cluster uses level 7/);
    assert.ok(!nodes.nodes.get(1)!.metadata.state.members.has(3));
    await nodes.wipe(3);
    await refused(nodes.open(3, { ...LAST, featureLevel: { min: 8, max: 8 } }), /no feature level in common/);
    await nodes.wipe(3);
    await (await nodes.open(3, LAST)).start();
    assert.equal(nodes.nodes.get(3)!.metadata.featureLevel, 7);
  });

  it('the feature level rises when the member with the oldest release is removed', async () => {
    await nodes.found(THREE, FORMER);
    await nodes.restart(2, NEXT);
    await nodes.restart(3, NEXT);
    await nodes.nodes.get(1)!.kill();
    const { admin } = nodes.nodes.get(2)!.running;
    for await (const step of admin.removeNode(1, new AbortController().signal)) assert.ok(step.done <= step.total);
    await nodes.until(() => nodes.nodes.get(2)!.metadata.featureLevel === 7, 'the level is raised');
  });

  it('an event of an unknown kind stops the node, and its next start', async () => {
    const options = { alone: true };
    const node = await (await nodes.open(1, options)).start();
    const later = { kind: 'much-later' } as unknown as MetadataEvent;
    const batch = encodeEventBatch([later], false, Date.now());
    const append = { acks: -1, origin: 'coordinator', timeoutMs: 1_000, apiVersion: -1 } as const;
    await node.partition(METADATA_TOPIC, 0)!.append(batch, append);
    await nodes.until(() => node.fatal.length > 0, 'the node gives up');
    assert.match(String(node.fatal[0]), /event "much-later" of version 1 that this release does not know/);
    await node.kill();
    await refused(nodes.open(1, options), /event "much-later" of version 1 that this release does not know/);
  });

  function levels(): number[] {
    return THREE.map((id) => nodes.nodes.get(id)!.metadata.featureLevel);
  }

  function allAt(level: number): Promise<void> {
    return nodes.until(() => levels().every((each) => each === level), `all are at level ${level}`);
  }
});

async function refused(opening: Promise<TestNode>, message: RegExp): Promise<void> {
  const node = await opening;
  await assert.rejects(node.start(), (error) => {
    assert.ok(error instanceof ClusterError, String(error));
    assert.match(error.message, message);
    return true;
  });
}
