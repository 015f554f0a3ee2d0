import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ListenOptions, Server, Socket } from 'node:net';
import { test } from 'node:test';
import { checkPort } from '../../src/server/node/port-check.ts';
import { freePort } from '../support/free-port.ts';

test('a port that another program serves is refused, also where it can be bound again, as on macOS', async (t) => {
  const address = { host: '127.0.0.1', port: await freePort() };
  const other = createServer((socket) => socket.destroy()).unref();
  await once(other.listen(address), 'listening');
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  t.after(() => Object.defineProperty(process, 'platform', { value: platform }));
  const { listen } = Server.prototype;
  t.mock.method(Server.prototype, 'listen', function (this: Server, options: ListenOptions) {
    return listen.call(this, { ...options, port: 0 });
  });
  // On a busy machine, the process may stand still for longer than it waits for the connection.
  const { connect } = Socket.prototype;
  t.mock.method(Socket.prototype, 'connect', function (this: Socket, ...parameters: Parameters<typeof connect>) {
    connect.apply(this, parameters);
    process.nextTick(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250));
    return this;
  });
  await assert.rejects(checkPort(address), /already in use/);
  await once(other.close(), 'close');
  await checkPort(address);
});
