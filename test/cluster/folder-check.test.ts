import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { systemClock } from '../../src/base/index.ts';
import { FolderCheck, type FolderCheckOptions } from '../../src/cluster/data-folder/folder-check.ts';
import { RpcError } from '../../src/transport/index.ts';

type Handler = (request: unknown, from: number) => unknown;

/** The check of a node of three, whose calls all go to `call`. */
function checkOf(nodeId: number, incarnation: string, call: (method: string, request: unknown) => Promise<unknown>) {
  const handlers = new Map<string, Handler>();
  const record = { nodeId, clusterId: 'cluster', directoryId: `folder ${nodeId}` };
  const check = new FolderCheck({
    node: { record, incarnation, members: [1, 2, 3] },
    logs: { walSequence: 7 },
    calls: {
      serve: (method: string, handler: Handler) => handlers.set(method, handler),
      call: (_: number, method: string, request: unknown) => call(method, request),
    },
    transport: { onPeer: () => () => {}, peer: () => ({ state: 'up' }) },
    clock: systemClock,
  } as unknown as FolderCheckOptions);
  return { check, handlers };
}

const broken = (): Promise<never> => Promise.reject(new RpcError('unreachable', 'the connection broke'));

test('a copy does not start, although the running node takes back the connections before a call back ends', async () => {
  const peer = checkOf(1, 'peer', async () => {
    await nextTurn();
    await nextTurn();
    return { directoryId: 'folder 3', incarnation: 'running' };
  });
  const copy = checkOf(3, 'copy', (method, request) =>
    Promise.race([peer.handlers.get(method)!(request, 3), nextTurn().then(broken)]),
  );
  await assert.rejects(copy.check.isOldCopy(), /Two nodes have the id 3/);
});

test('a node starts if its connections to the others keep breaking', async () => {
  assert.equal(await checkOf(3, 'only', broken).check.isOldCopy(), false);
});
