import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RequestContext } from '../../../src/api/index.ts';
import type { MetadataView } from '../../../src/metadata/index.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { ClientGate } from '../../../src/server/test-mode/clients/client-gate.ts';
import { Epochs } from '../../../src/server/test-mode/epochs.ts';
import type { Handler } from '../../../src/server/test-mode/injected-error.ts';

const committed = (errorCode: number) => ({ topics: [{ name: 'orders', partitions: [{ errorCode }] }] });
const REFUSED = committed(ErrorCode.UNKNOWN_MEMBER_ID);
const ACCEPTED = { errorCode: ErrorCode.NONE };

/** A connection of the one member. `send` passes its request to a broker that gives the response. */
function connectTo(gate: ClientGate, fields: object = {}, nodeId = 1) {
  const closing = new AbortController();
  const context = { clientId: 'shop', clientSoftwareName: '', signal: closing.signal } as RequestContext;
  const send = async (name: string, response: object) => {
    const handler = { api: { name }, handle: () => response } as unknown as Handler;
    const request = { groupId: 'billing', memberId: 'a', ...fields };
    return gate.wrap(handler, nodeId, () => ({}) as MetadataView).handle(context, request);
  };
  return { send, signal: closing.signal, close: () => closing.abort() };
}

async function member() {
  const gate = new ClientGate(new Epochs());
  const connection = connectTo(gate);
  await connection.send('Heartbeat', ACCEPTED);
  return { gate, ...connection, isAwaited: () => gate.members.believers().length > 0 };
}

test('during a reset, only a heartbeat tells a member of its removal', async () => {
  const { gate, send, isAwaited } = await member();
  gate.hold('joins');
  assert.deepEqual(await send('OffsetCommit', REFUSED), committed(ErrorCode.NONE));
  assert.equal(isAwaited(), true);
  await send('Heartbeat', { errorCode: ErrorCode.UNKNOWN_MEMBER_ID });
  assert.equal(isAwaited(), false);
  await send('OffsetCommit', REFUSED);
  assert.equal(isAwaited(), false, 'a later confirmation does not make it a member again');
});

test('other refusals of a commit reach the member', async () => {
  const { gate, send } = await member();
  assert.deepEqual(await send('OffsetCommit', REFUSED), REFUSED);
  gate.hold('joins');
  const moved = committed(ErrorCode.NOT_COORDINATOR);
  assert.deepEqual(await send('OffsetCommit', moved), moved);
});

test('a member that closes its connection is awaited only if the test has broken an earlier one', async () => {
  const ended = await member();
  ended.close();
  assert.equal(ended.isAwaited(), false);

  const { gate, close, isAwaited } = await member();
  gate.cut(() => true);
  close();
  const next = connectTo(gate);
  await next.send('Heartbeat', ACCEPTED);
  next.close();
  assert.equal(isAwaited(), true);
});

test('a member that closes its connection after the test has broken another one still counts as running', async () => {
  const { gate, close } = await member();
  const fetching = connectTo(gate);
  await fetching.send('Fetch', {});
  gate.cut(({ signal }) => signal === fetching.signal);
  gate.nextTest(new Map(), new Map());
  close();
  await connectTo(gate, { memberId: '' }).send('JoinGroup', ACCEPTED);
  assert.deepEqual(
    gate.members.ofGroup('billing').map(({ isSurvivor }) => isSurvivor),
    [true],
  );
});

test('a member never hears that the reset has deleted its group, over whichever connection it asks', async () => {
  const { gate } = await member();
  gate.hold('all');
  const notFound = { errorCode: ErrorCode.GROUP_ID_NOT_FOUND };
  const responses = [1, 2].map(() => connectTo(gate, { memberEpoch: 2 }).send('ConsumerGroupHeartbeat', notFound));
  gate.nextTest(new Map(), new Map());
  gate.release();
  const removed = { errorCode: ErrorCode.UNKNOWN_MEMBER_ID, errorMessage: null };
  assert.deepEqual(await Promise.all(responses), [removed, removed]);
});

test('the last commit of a removed member does not reach a new coordinator while the former one runs', async () => {
  const { gate } = await member();
  const fetch = { topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 2 }] }] };
  await connectTo(gate, fetch).send('Fetch', {});
  gate.nextTest(new Map(), new Map());
  const commit = {
    memberId: '',
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }],
  };
  const response = (await connectTo(gate, commit, 2).send('OffsetCommit', REFUSED)) as typeof REFUSED;
  assert.equal(response.topics[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
});
