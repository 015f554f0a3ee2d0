import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { until } from './expect.ts';
import type { ServerProcess } from './server-process.ts';

/**
 * Environment of a node for which `collectGarbage` is called. Its debugging port is any free one and opened only on
 * request.
 */
export const collectableEnvironment = { NODE_OPTIONS: '--inspect-port=127.0.0.1:0' } as const;

/** Makes a Chronik node collect its garbage, so that the remaining memory is in use. */
export async function collectGarbage(node: ServerProcess): Promise<void> {
  process.kill(node.pid, 'SIGUSR1');
  const address = (): string | undefined =>
    /.*Debugger listening on (ws:\S+)/s.exec(readFileSync(node.logFile, 'utf8'))?.[1];
  await until(10_000, 'the node can be asked for a collection', () => address() !== undefined);
  const socket = new WebSocket(address()!);
  await once(socket, 'open');
  socket.send(JSON.stringify({ id: 1, method: 'HeapProfiler.collectGarbage' }));
  await once(socket, 'message');
  socket.close();
}
