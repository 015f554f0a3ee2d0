import type { Socket } from 'node:net';
import { refusal, type WebProtocol } from '../../web/api/index.ts';

/** Time for the client to read the response and close the connection. */
const LINGER_MS = 2_000;

/** A connection from which nothing has been read. */
export interface Unread {
  readonly socket: Socket;
  readonly protocol: WebProtocol;
}

/** Tells the client to try again after `retrySeconds`, and closes the connection. */
export function refuse({ socket, protocol }: Unread, sentence: string, retrySeconds: number): void {
  // Closing with unread data resets the connection, and the client might never see the response.
  socket.on('error', () => {}).resume();
  socket.end(refusal(protocol, sentence, Math.max(1, Math.ceil(retrySeconds))));
  socket.setTimeout(LINGER_MS, () => socket.destroy());
}
