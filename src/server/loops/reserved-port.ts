import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/**
 * A loopback port on which an event loop of a standalone node listens for the other loops. The port must be known
 * before the logs are opened, and stays bound meanwhile so that no other program takes it.
 */
export interface ReservedPort {
  readonly port: number;
  /** Frees the port; call it right before listening. Idempotent. */
  readonly release: () => Promise<void>;
}

export async function reservePort(): Promise<ReservedPort> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, release: () => new Promise((resolve) => server.close(() => resolve())) };
}
