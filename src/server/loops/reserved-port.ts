import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/**
 * A port of the loopback interface on which an event loop of a node alone listens for the others. It must be known before
 * the logs are opened, and is held meanwhile: on a busy machine, something else would sometimes take it.
 */
export interface ReservedPort {
  readonly port: number;
  /** To be called right before listening on it. May be called again. */
  readonly release: () => Promise<void>;
}

export async function reservePort(): Promise<ReservedPort> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, release: () => new Promise((resolve) => server.close(() => resolve())) };
}
