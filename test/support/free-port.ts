import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/**
 * Ports that no system gives to outgoing connections or to servers that ask for any free port. One of those could take a
 * port between `freePort` and the start of the server that was to have it.
 */
const PORT_MIN = 16_000;
const PORT_MAX = 31_999;
/** Distances of the ports that a server derives from its Kafka port: metrics, console, event loops 2 and 3. */
const DERIVED = [1_000, 2_000, 3_000, 3_010];
/** Blocks lie in the first 1,000 ports of each band. The rest of the band is left to the derived ports. */
const BAND_PORTS = 4_000;
const BLOCK_PORTS = 20;
const BLOCKS_PER_BAND = 1_000 / BLOCK_PORTS;
/** The other ports of a block stay unused, since their second event loop would meet the third one of these. */
const USABLE_PORTS = 10;

/** The block of ports that this process has reserved. Its first port is the reservation and stays in use. */
let block: Promise<{ next: number; readonly end: number }> | undefined;

/**
 * Returns the first of `count` consecutive free ports of 127.0.0.1. The ports that a server with up to three event loops
 * derives from them are free too, and no other call in any running test process gets one of all these.
 */
export async function freePort(count = 1): Promise<number> {
  if (count >= USABLE_PORTS) throw new RangeError(`a block has only ${USABLE_PORTS - 1} ports`);
  for (;;) {
    const mine = block ?? reserveBlock();
    block = mine;
    const reserved = await mine;
    while (reserved.next + count <= reserved.end) {
      const first = reserved.next;
      reserved.next += count;
      const own = Array.from({ length: count }, (_, at) => first + at);
      const all = own.flatMap((port) => [port, ...DERIVED.map((distance) => port + distance)]);
      if ((await Promise.all(all.map(isFree))).every(Boolean)) return first;
    }
    if (block === mine) block = undefined;
  }
}

async function reserveBlock(): Promise<{ next: number; readonly end: number }> {
  const count = ((PORT_MAX + 1 - PORT_MIN) / BAND_PORTS) * BLOCKS_PER_BAND;
  // Processes that start together have consecutive ids, so each begins with another block.
  for (let tries = 0; tries < count; tries++) {
    const at = (process.pid + tries) % count;
    const first = PORT_MIN + Math.floor(at / BLOCKS_PER_BAND) * BAND_PORTS + (at % BLOCKS_PER_BAND) * BLOCK_PORTS;
    const server = await listen(first);
    if (server === undefined) continue;
    server.unref();
    return { next: first + 1, end: first + USABLE_PORTS };
  }
  throw new Error(`all blocks of ports from ${PORT_MIN} to ${PORT_MAX} are in use`);
}

async function isFree(port: number): Promise<boolean> {
  const server = await listen(port);
  if (server !== undefined) await once(server.close(), 'close');
  return server !== undefined;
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
