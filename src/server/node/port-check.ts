import { connect, createServer } from 'node:net';
import { listenOn } from '../../base/index.ts';
import { addressError } from '../start-error.ts';

const CONNECT_MS = 200;
const LOOPBACKS_OF_WILDCARD: Readonly<Record<string, readonly string[]>> = {
  '0.0.0.0': ['127.0.0.1'],
  '::': ['127.0.0.1', '::1'],
};

/**
 * Checks early that a Kafka port is free. The listener starts last, possibly after a long wait for other nodes.
 * Throws StartError.
 */
export async function checkPort({ host, port }: { readonly host: string; readonly port: number }): Promise<void> {
  if (port === 0) return;
  try {
    await bindBriefly(host, port);
    await checkNotServed(host, port);
  } catch (error) {
    throw addressError(error, 'Kafka listener', host, port, '--kafka-port, --bind-addr or listeners');
  }
}

/**
 * Throws EADDRINUSE if another program serves the port. Linux refuses the bind then. Other systems let one program
 * listen on all addresses and another on 127.0.0.1, which takes over the local clients of the first.
 */
export async function checkNotServed(host: string, port: number): Promise<void> {
  if (port === 0 || process.platform === 'linux') return;
  // The bind proves that the address belongs to this machine.
  const address = await bindBriefly(host, 0);
  const answers = await Promise.all((LOOPBACKS_OF_WILDCARD[address] ?? [address]).map((each) => accepts(each, port)));
  if (answers.includes(true)) throw Object.assign(new Error(`port ${port} is served`), { code: 'EADDRINUSE' });
}

/** Returns the IP address that was bound. */
async function bindBriefly(host: string, port: number): Promise<string> {
  const { address, close } = await listenOn({ host, port }, () => createServer((socket) => socket.destroy()));
  await close();
  return address.address;
}

function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (isAccepted: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(isAccepted);
    };
    // After a pause of the process, timers run before the events of sockets are read.
    const timer = setTimeout(() => setImmediate(end, false), CONNECT_MS);
    socket.on('connect', () => end(true)).on('error', () => end(false));
  });
}
