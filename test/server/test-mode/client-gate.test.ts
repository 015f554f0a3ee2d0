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

/** A member of a classic group. `send` passes its request to a broker that gives the response. */
async function member() {
  const gate = new ClientGate(new Epochs());
  const context = { clientId: 'shop', clientSoftwareName: '', signal: new AbortController().signal } as RequestContext;
  const send = async (name: string, response: object) => {
    const handler = { api: { name }, handle: () => response } as unknown as Handler;
    return gate.wrap(handler, 1, () => ({}) as MetadataView).handle(context, { groupId: 'billing', memberId: 'a' });
  };
  await send('Heartbeat', { errorCode: ErrorCode.NONE });
  return { gate, send, isAwaited: () => gate.members.believers().length > 0 };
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
