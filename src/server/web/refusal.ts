import type { Socket } from 'node:net';

/** Time for the client to read the response and close the connection. */
const LINGER_MS = 2_000;

/** Answers every request on a connection with status 503. Browsers load the page again after `retrySeconds`. */
export function refuse(socket: Socket, sentence: string, retrySeconds: number): void {
  const seconds = Math.max(1, Math.ceil(retrySeconds));
  const body = `${sentence}\n`;
  const headers = [
    'content-type: text/plain; charset=utf-8',
    `content-length: ${Buffer.byteLength(body)}`,
    `retry-after: ${seconds}`,
    `refresh: ${seconds}`,
    'connection: close',
  ];
  // Closing with unread data resets the connection, and the client might never see the response.
  socket.on('error', () => {}).resume();
  socket.end(`HTTP/1.1 503 Service Unavailable\r\n${headers.join('\r\n')}\r\n\r\n${body}`);
  socket.setTimeout(LINGER_MS, () => socket.destroy());
}
