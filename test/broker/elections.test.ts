import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { waitForElections } from '../../src/broker/partitions/elections.ts';
import { LeaderContact } from '../../src/broker/partitions/leader-contact.ts';
import type { HandlerServices } from '../../src/broker/types.ts';
import type { TopicImage } from '../../src/metadata/index.ts';
import { type PeerState, RpcError, type RpcErrorCode } from '../../src/transport/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

/** Node 1 of three. Its metadata names node 2 as leader of a partition, of which node 1 may have a replica. */
function node({
  replica = false,
  peer = 'up' as PeerState,
  heardAgoMs = 1,
  findsOut = 'up' as PeerState,
  failure = undefined as RpcErrorCode | undefined,
  replicas = [1, 2, 3],
} = {}) {
  const listeners = new Set<() => void>();
  const own = {
    get leadership() {
      return this.status;
    },
    topicId: 'x',
    status: { leaderId: 2, leaderEpoch: 5, isLeader: false, isr: [1, 2, 3], failure: undefined as Error | undefined },
  };
  const asked: number[] = [];
  const state = { peer, leaderId: 2, leaderEpoch: 5, brokers: new Map([1, 2, 3].map((id) => [id, {}])) };
  const listen = (listener: () => void) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  };
  const clock = new ManualClock();
  const heardMs = clock.nowMs - heardAgoMs;
  const services = {
    nodeId: 1,
    clock,
    leaderContact: new LeaderContact(),
    partitions: { get: () => (replica ? own : undefined) },
    metadata: { brokers: state.brokers, onChange: listen, topicById: () => topic() },
    transport: {
      peer: () => ({ state: state.peer, lastHeardMs: heardMs }),
      onPeer: listen,
      call: async (leader: number) => {
        asked.push(leader);
        if (failure !== undefined) throw new RpcError(failure, 'no answer');
        if (findsOut === 'up') return Buffer.alloc(0);
        state.peer = findsOut;
        throw new Error('unreachable');
      },
    },
  } as unknown as HandlerServices;
  const topic = (): TopicImage => {
    const image = {
      partition: 0,
      replicas,
      isr: [1, 2, 3],
      leaderId: state.leaderId,
      leaderEpoch: state.leaderEpoch,
    };
    return { name: 't', id: 'x', internal: false, partitions: [image], configs: new Map() };
  };
  return {
    own,
    state,
    asked,
    clock,
    over: () => waitForElections(services, [topic()]),
    change: () => {
      for (const listener of [...listeners]) listener();
    },
    get listening() {
      return listeners.size;
    },
  };
}

/** Whether the promise is still pending after everything that can run now has run. */
async function isPending(promise: Promise<void>): Promise<boolean> {
  return await Promise.race([promise.then(() => false), nextTurn(true)]);
}

describe('A Metadata response', () => {
  it('Metadata waits for the first leader of a new partition', async () => {
    const there = node();
    Object.assign(there.state, { leaderId: -1, leaderEpoch: 0 });
    const over = there.over();
    assert.ok(await isPending(over));
    Object.assign(there.state, { leaderId: 1, leaderEpoch: 2 });
    there.change();
    assert.ok(!(await isPending(over)));
  });

  it('Metadata first asks a leader on another node whether it is alive', async () => {
    for (const there of [node(), node({ replica: true })]) {
      assert.ok(!(await isPending(there.over())));
      assert.deepEqual(there.asked, [2]);
    }
    const own = node();
    own.state.leaderId = 1;
    assert.ok(!(await isPending(own.over())));
    assert.deepEqual(own.asked, []);
  });

  it('Metadata waits for the next leader when the last one does not answer', async () => {
    const { over, state, change } = node({ findsOut: 'dead' });
    const waiting = over();
    assert.ok(await isPending(waiting));
    state.leaderId = 1;
    change();
    await waiting;
  });

  it('Metadata waits for the next leader when the connection to the last one has just broken', async () => {
    const there = node({ peer: 'connecting' });
    const { over, state, change } = there;
    const waiting = over();
    assert.ok(await isPending(waiting));
    state.peer = 'dead';
    change();
    assert.ok(await isPending(waiting));
    state.leaderId = 3;
    state.peer = 'connecting';
    change();
    // All peers have the same state here, so the wait continues for the new leader.
    assert.ok(await isPending(waiting));
    state.peer = 'up';
    change();
    await waiting;
    assert.equal(there.listening, 0);
  });

  it('Metadata waits for an election of the local replica, but not if that is damaged', async () => {
    const electing = node({ replica: true });
    electing.own.status.leaderId = -1;
    const waiting = electing.over();
    assert.ok(await isPending(waiting));
    electing.own.status.leaderId = 3;
    electing.change();
    await waiting;

    const failed = node({ replica: true });
    failed.own.status.leaderId = -1;
    failed.own.status.failure = new Error('damaged');
    assert.ok(!(await isPending(failed.over())));
  });

  it('Metadata names the last leader when the election does not end in time', async () => {
    const stuck = node({ peer: 'dead' });
    const waiting = stuck.over();
    assert.ok(await isPending(waiting));
    stuck.clock.advance(899);
    assert.ok(await isPending(waiting));
    stuck.clock.advance(1);
    assert.ok(!(await isPending(waiting)));
    assert.equal(stuck.state.leaderId, 2);
  });

  it('Metadata waits when the check finds a broken connection to a leader that is up, but not for a slow one', async () => {
    const dying = node({ failure: 'unreachable' });
    const waiting = dying.over();
    assert.ok(await isPending(waiting));
    dying.state.leaderId = 3;
    dying.change();
    assert.ok(!(await isPending(waiting)));
    assert.ok(!(await isPending(node({ failure: 'timeout' }).over())));
  });

  it('Metadata waits for the successor of a leader that has just died and is fenced already', async () => {
    const there = node({ peer: 'dead' });
    there.state.brokers.delete(2);
    const waiting = there.over();
    assert.ok(await isPending(waiting));
    there.state.leaderId = 1;
    there.change();
    assert.ok(!(await isPending(waiting)));
  });

  it('Metadata does not wait for an election that too few replicas are left for', async () => {
    assert.ok(!(await isPending(node({ peer: 'dead', replicas: [2, 3] }).over())));
  });

  it('Metadata does not wait for leaders that were lost long ago, fenced or not', async () => {
    assert.ok(!(await isPending(node({ peer: 'dead', heardAgoMs: 2_000 }).over())));
    const fenced = node({ peer: 'dead', heardAgoMs: 2_000 });
    fenced.state.brokers.delete(2);
    assert.ok(!(await isPending(fenced.over())));
    assert.deepEqual(fenced.asked, []);
  });
});
