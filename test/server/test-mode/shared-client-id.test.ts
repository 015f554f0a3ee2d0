import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RequestContext } from '../../../src/api/index.ts';
import type { MetadataView } from '../../../src/metadata/index.ts';
import { ClientGate } from '../../../src/server/test-mode/clients/client-gate.ts';
import { Epochs } from '../../../src/server/test-mode/epochs.ts';
import type { Handler } from '../../../src/server/test-mode/injected-error.ts';

function connectTo(gate: ClientGate, nodeId: number) {
  const { signal } = new AbortController();
  const context = { clientId: 'shop', clientSoftwareName: '', signal } as RequestContext;
  /** Returns whether the request has reached the broker without an injected error. */
  const send = async (name: string, item: object): Promise<boolean> => {
    const message = { topics: [{ name: 'orders', partitions: [item] }] };
    let isServed = false;
    const handle = (given: RequestContext) => {
      isServed = given === context;
      return name === 'Fetch' ? undefined : message;
    };
    const handler = { api: { name }, handle } as unknown as Handler;
    await gate.wrap(handler, nodeId, () => ({}) as MetadataView).handle(context, message);
    return isServed;
  };
  return {
    mayFetch: (fetchOffset: number) => send('Fetch', { partition: 0, fetchOffset }),
    askForEnd: () => send('ListOffsets', { partitionIndex: 0, timestamp: -1, offset: 0 }),
    cut: () => gate.cut((each) => each.signal === signal),
  };
}

/** Two consumers were at offset 2 on node 1 before a reset. The fast one has started again; the slow one has not. */
async function afterReset() {
  const gate = new ClientGate(new Epochs());
  const [fast, slow] = [connectTo(gate, 1), connectTo(gate, 1)];
  for (const each of [fast, slow]) await each.mayFetch(2);
  gate.nextTest(new Map(), new Map());
  assert.equal(await fast.mayFetch(2), false);
  await fast.askForEnd();
  assert.equal(await fast.mayFetch(0), true);
  return { slow, fastMoved: connectTo(gate, 2), slowMoved: connectTo(gate, 2) };
}

test('a consumer that follows the leader is not taken for one that searches for its position', async () => {
  const { slow, fastMoved, slowMoved } = await afterReset();
  assert.equal(await slow.mayFetch(2), false);
  assert.equal(await fastMoved.mayFetch(2), true);
  assert.equal(await slowMoved.mayFetch(2), false, 'the old position is still known');
});

test('a consumer that gets its position from the new leader leaves no old one for another to match', async () => {
  const { slow, fastMoved, slowMoved } = await afterReset();
  assert.equal(await slow.mayFetch(2), false);
  await slowMoved.askForEnd();
  assert.equal(await slowMoved.mayFetch(0), true);
  assert.equal(await fastMoved.mayFetch(2), true);
});

test('a consumer that may not know of the reset is refused by the new leader', async () => {
  const silent = await afterReset();
  assert.equal(await silent.slowMoved.mayFetch(2), false);

  const { slow, slowMoved } = await afterReset();
  await slow.mayFetch(2);
  slow.cut();
  assert.equal(await slowMoved.mayFetch(2), false);
});
