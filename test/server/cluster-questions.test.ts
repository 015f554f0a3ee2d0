import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterQuestions, type QuestionSources } from '../../src/server/web/cluster-questions.ts';
import type { CallHandler, PeerState, Transport } from '../../src/transport/types.ts';

type Calls = Map<number, CallHandler>;

/** A transport to nodes of which these are up. */
function transport(nodeId: number, handlers: Calls, states: ReadonlyMap<number, PeerState>): Transport {
  const parts: Pick<Transport, 'serve' | 'peer' | 'call'> = {
    serve: (_, handler) => void handlers.set(nodeId, handler),
    peer: (id) => ({ state: states.get(id)!, lastHeardMs: 0, identity: undefined, reason: undefined }),
    call: async (id, _, payload) => {
      assert.equal(states.get(id), 'up', 'nodes that are away are not asked');
      const handler = handlers.get(id);
      if (handler === undefined) throw new Error('there is no such method');
      return handler(nodeId, payload);
    },
  };
  return parts as Transport;
}

test('the console learns what each node knows, as far as the nodes answer', async () => {
  const states = new Map<number, PeerState>([
    [1, 'up'],
    [2, 'up'],
    [3, 'dead'],
    [4, 'up'],
  ]);
  const metadata = { state: { members: new Map([1, 2, 3, 4].map((id) => [id, {}])) } };
  const handlers: Calls = new Map();
  // Node 4 runs a release that does not know the question.
  const [first] = [1, 2].map((nodeId) => {
    const sources = {
      groups: { commitTimes: (group: string) => [{ topic: group, partition: nodeId, committedMs: 5 }] },
      broker: { connections: () => Array.from({ length: 6_000 }, (_, port) => ({ port })), shareDeliveries: () => [] },
    } as unknown as QuestionSources;
    return new ClusterQuestions(nodeId, sources, metadata as never, transport(nodeId, handlers, states));
  });
  assert.deepEqual(await first!.all('commitTimes', 'billing'), [
    { nodeId: 1, answer: [{ topic: 'billing', partition: 1, committedMs: 5 }] },
    { nodeId: 2, answer: [{ topic: 'billing', partition: 2, committedMs: 5 }] },
  ]);
  const connections = await first!.all('connections', null);
  assert.deepEqual(
    connections.map(({ answer }) => [answer.total, answer.connections.length]),
    [
      [6_000, 5_000],
      [6_000, 5_000],
    ],
  );
});
