import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';

/**
 * Just below the ports that systems give to outgoing connections. On a busy machine, one of those would sometimes take a
 * port before its event loop listens on it.
 */
const PORT_MIN = 32_000;
const PORT_END = 32_768;
const ATTEMPTS = 50;

/** Ports on which the event loops of a node alone reach each other: on the loopback interface, free a moment ago, all different. */
export async function privatePorts(count: number): Promise<readonly number[]> {
  const servers = await Promise.all(Array.from({ length: count }, listenOnFreePort));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

async function listenOnFreePort(): Promise<Server> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const server = await listen(randomInt(PORT_MIN, PORT_END)).catch(() => undefined);
    if (server !== undefined) return server;
  }
  return listen(0);
}

async function listen(port: number): Promise<Server> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
}
