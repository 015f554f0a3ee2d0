import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';

export interface HttpRequest extends RequestOptions {
  readonly body?: string | undefined;
  /** From then on, the server may have received the request. */
  readonly onConnect?: () => void;
}

/**
 * Sends a request on a connection of its own, and follows no redirects. Unlike `fetch`, it takes certificates, and loads
 * no further HTTP client. Rejects with Node's error.
 */
export async function httpRequest(url: URL, { body, onConnect, ...options }: HttpRequest): Promise<IncomingMessage> {
  const isEncrypted = url.protocol === 'https:';
  const { request } = isEncrypted ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');
  const asked = request(url, { ...options, agent: false });
  if (onConnect) asked.once('socket', (socket) => socket.once(isEncrypted ? 'secureConnect' : 'connect', onConnect));
  // Errors after the headers reach the reader of the response.
  asked.on('error', () => {}).end(body);
  return (await once(asked, 'response'))[0];
}

/** Reads the body of a response; undefined if it has more than `bytesMax`. */
export async function responseText(response: IncomingMessage, bytesMax: number): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > bytesMax) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
