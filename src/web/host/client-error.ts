import type { Socket } from 'node:net';

type Answer = readonly [status: number, name: string, sentence: string];

const ANSWERS: Readonly<Record<string, Answer>> = {
  HPE_HEADER_OVERFLOW: [
    431,
    'Request Header Fields Too Large',
    'the address and the headers of the request are too long: use POST for long queries',
  ],
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'Request Timeout', 'the request did not arrive in time'],
};
const NOT_HTTP: Answer = [400, 'Bad Request', 'this is no valid HTTP request; Kafka clients connect to another port'];

/** Responds to malformed HTTP in the usual error format, and closes the connection. */
export function answerClientError(error: NodeJS.ErrnoException, socket: Socket): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const [status, name, sentence] = ANSWERS[error.code ?? ''] ?? NOT_HTTP;
  const body = JSON.stringify({ error: sentence, status });
  const headers = `content-type: application/json\r\ncontent-length: ${body.length}\r\nconnection: close`;
  socket.write(`HTTP/1.1 ${status} ${name}\r\n${headers}\r\n\r\n${body}`);
  socket.destroySoon();
}
