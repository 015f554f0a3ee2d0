import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/**
 * Ports that no system gives to outgoing connections or to servers that ask for any free port. One of those could take a
 * port between `freePort` and the start of the server that was to have it.
 */
const PORT_MIN = 16_000;
const PORT_MAX = 31_999;
const BLOCK_PORTS = 16;

/** The block of ports that this process has reserved. Its first port is the reservation and stays in use. */
let block: Promise<{ next: number; readonly end: number }> | undefined;

/** Returns a port of 127.0.0.1 that is free, and that no other test process gets while this one runs. */
export async function freePort(): Promise<number> {
  for (;;) {
    const mine = block ?? reserveBlock();
    block = mine;
    const reserved = await mine;
    while (reserved.next < reserved.end) {
      const port = reserved.next++;
      const server = await listen(port);
      if (server === undefined) continue;
      server.close();
      await once(server, 'close');
      return port;
    }
    if (block === mine) block = undefined;
  }
}

async function reserveBlock(): Promise<{ next: number; readonly end: number }> {
  const count = (PORT_MAX + 1 - PORT_MIN) / BLOCK_PORTS;
  // Processes that start together have consecutive ids, so each begins with another block.
  for (let tries = 0; tries < count; tries++) {
    const first = PORT_MIN + ((process.pid + tries) % count) * BLOCK_PORTS;
    const server = await listen(first);
    if (server === undefined) continue;
    server.unref();
    return { next: first + 1, end: first + BLOCK_PORTS };
  }
  throw new Error(`all ports from ${PORT_MIN} to ${PORT_MAX} are in use`);
}

/** Returns undefined if the port is in use. */
async function listen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
    return server;
  } catch {
    return undefined;
  }
}
