import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { readShared } from '../../src/broker/network/shared-read.ts';
import { createAuthority, issueCertificate } from '../../src/security/setup/certificates.ts';
import { eventually } from '../support/patience.ts';

/** Sends two messages over TLS. Returns whether each was read into the shared buffer, and whether a fallback was reported. */
async function readTwice(prepare: (socket: TLSSocket) => void) {
  const authority = await createAuthority('test');
  const { key, certificate } = await issueCertificate(authority, 'server', ['127.0.0.1']);
  await using server = createServer({ key, cert: certificate }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    ca: authority.certificate,
  });
  const [accepted] = (await once(server, 'secureConnection')) as [TLSSocket];
  prepare(accepted);
  const shared = Buffer.alloc(1_024);
  const result = { isShared: [] as boolean[], isReported: false };
  const reader = {
    onBytes: (buffer: Buffer) => void result.isShared.push(buffer === shared),
    readTarget: () => undefined,
  };
  readShared(accepted, shared, reader, () => {
    result.isReported = true;
  });
  for (const count of [1, 2]) {
    client.write('request');
    await eventually(() => result.isShared.length === count, 'the message has arrived');
  }
  for (const socket of [client, accepted]) socket.destroy();
  return result;
}

test('with this release of Node, a TLS socket is read into the shared buffer after its first message', async () => {
  assert.deepEqual(await readTwice(() => {}), { isShared: [false, true], isReported: false });
});

test('if Node lacks what that needs, the bytes still arrive and the fallback is reported', async () => {
  const hide = (socket: TLSSocket): void => {
    Object.defineProperty(Reflect.get(socket, '_handle'), 'useUserBuffer', { value: undefined });
  };
  assert.deepEqual(await readTwice(hide), { isShared: [false, false], isReported: true });
});
