import type { WebProtocol } from './parent-messages.ts';

/** What a connection that cannot be served gets, whatever it asks. Browsers load the page again after `seconds`. */
export function refusal(protocol: WebProtocol, sentence: string, seconds: number): Buffer {
  if (protocol === 'postgres') {
    // An ErrorResponse with the code cannot_connect_now, after its type and length.
    const bytes = Buffer.from(`E....SFATAL\0VFATAL\0C57P03\0M${sentence}\0\0`);
    bytes.writeInt32BE(bytes.length - 1, 1);
    return bytes;
  }
  const body = `${sentence}\n`;
  const headers = [
    'content-type: text/plain; charset=utf-8',
    `content-length: ${Buffer.byteLength(body)}`,
    `retry-after: ${seconds}`,
    `refresh: ${seconds}`,
    'connection: close',
  ];
  return Buffer.from(`HTTP/1.1 503 Service Unavailable\r\n${headers.join('\r\n')}\r\n\r\n${body}`);
}
