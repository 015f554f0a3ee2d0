import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = { members: [1, 2, 3] };

describe('a node with the folder of a standalone server', () => {
  let nodes: TestNodes;
  beforeEach(async () => {
    nodes = new TestNodes();
    nodes.lendFolder(4, 3);
    await stop([await (await nodes.open(3, { alone: true })).start()]);
    nodes.lendFolder(3, 3);
    await stop(await nodes.found(THREE.members));
    nodes.lendFolder(4, 3);
  });
  afterEach(() => nodes.close());

  async function stop(started: readonly TestNode[]): Promise<void> {
    await nodes.sleep(500);
    for (const node of started) await node.kill();
    await nodes.sleep(100);
  }

  it('stops when its peers start, also one after the other', async () => {
    const foreign = await nodes.restart(3, THREE);
    const first = nodes.restart(1, THREE);
    await nodes.until(() => foreign.fatal.length > 0, 'node 3 stops');
    assert.match(foreign.fatal[0]!.message, /refuse node 3: node \d belongs to cluster/);
    await foreign.kill();
    await Promise.all([first, nodes.restart(2, THREE)]);
  });

  it('stops as soon as a majority runs', async () => {
    const foreign = await nodes.restart(3, THREE);
    await Promise.all([1, 2].map((id) => nodes.restart(id, THREE)));
    await nodes.sleep(1_500);
    assert.equal(foreign.fatal.length, 1);
  });

  it('does not stop a server that is growing into a cluster', async () => {
    nodes.lendFolder(5, 1);
    await stop([await (await nodes.open(1, { alone: true })).start()]);
    const growing = await nodes.restart(1, THREE);
    await assert.rejects(nodes.restart(3, THREE), /refuse node 3/);
    await nodes.nodes.get(3)!.kill();
    await nodes.sleep(10_000);
    assert.deepEqual(growing.fatal, []);
  });
});

it('a node waits for its cluster although the address of a removed peer refuses it', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  const [one, two, three] = await nodes.found(THREE.members);
  await three!.kill();
  await nodes.sleep(3_000);
  for await (const _ of one!.running.admin.removeNode(3, new AbortController().signal));
  await nodes.sleep(3_000);
  await Promise.all([one!.kill(), two!.kill()]);
  const between = nodes.network.between.bind(nodes.network);
  nodes.network.between = (from, to) =>
    to === 3 ? { state: 'refused', reason: 'this is node 4, not node 3' } : between(from, to);
  await Promise.all([nodes.restart(1, THREE), nodes.sleep(20_000).then(() => nodes.restart(2, THREE))]);
});
