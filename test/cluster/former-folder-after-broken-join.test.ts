import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { ApiError } from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { TestNodes } from './nodes.ts';

/** A node ends while it joins with an empty folder: the group of `__meta` has removed it, and not yet added it again. */
async function breakJoin(t: TestContext, level: number, hasReplica: boolean) {
  const options = { members: [1, 2, 3], featureLevel: { min: 1, max: level } };
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found(options.members, options);
  const { metadata, nodeId } = nodes.controller();
  const id = options.members.findLast((each) => each !== nodeId)!;
  await nodes.createTopic('t', [hasReplica ? id : nodeId]);
  await nodes.write('t', 5, 10);

  /** Returns the error with which the node ends, if it does. */
  const start = async (machine: number): Promise<string | undefined> => {
    await nodes.nodes.get(id)!.kill();
    await nodes.sleep(100);
    nodes.lendFolder(machine, id);
    const node = await nodes.open(id, options);
    void node.start().catch((error: Error) => (node.fatal as Error[]).push(error));
    for (let seconds = 0; seconds < 30 && node.fatal.length === 0; seconds++) await nodes.sleep(1_000);
    return node.fatal[0]?.message;
  };
  const propose = metadata.propose.bind(metadata);
  metadata.propose = async (events) => {
    if (events.some(({ kind }) => kind === 'metadata-members')) throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'lost');
    return propose(events);
  };
  await start(4);
  await nodes.nodes.get(id)!.kill();
  metadata.propose = propose;
  return { nodes, id, start };
}

describe('a former folder that returns after the join of an empty one was interrupted', () => {
  for (const level of [7, 8])
    it(`is taken back with the only replica of a partition, at level ${level}`, async (t) => {
      const { nodes, id, start } = await breakJoin(t, level, true);
      if (level === 7) assert.match(`${await start(id)}`, /The next start takes this one back/);
      assert.equal(await start(id), undefined);
      await nodes.write('t', 1, 10);
      assert.equal(nodes.leader('t')!.status.highWatermark, 6);
    });

  it('starts and keeps its records if a controller of release 0.4 takes it for a new folder', async (t) => {
    const { nodes, id, start } = await breakJoin(t, 7, true);
    const { metadata } = nodes.controller();
    const propose = metadata.propose.bind(metadata);
    metadata.propose = (events) => propose(events[1]?.kind === 'broker-replaced' ? events.slice(0, 2) : events);
    assert.match(`${await start(id)}`, /The next start/);
    assert.equal(await start(id), undefined);
    assert.equal(nodes.leader('t'), undefined);

    metadata.propose = propose;
    for (const machine of [5, id, id]) await start(machine);
    assert.equal(nodes.leader('t')?.status.highWatermark, 5);
  });

  it('is refused as another folder if no partition waits for it, at level 7', async (t) => {
    const { id, start } = await breakJoin(t, 7, false);
    assert.match(`${await start(id)}`, /has another data folder than the member/);
    assert.equal(await start(4), undefined);
  });
});
