import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { formatAddress } from '../../base/index.ts';
import type { ConnectionSecurity } from '../../client/index.ts';
import { CommandError } from '../failure.ts';

const ANSWER_TIMEOUT_MS = 5_000;

export interface MetricsPort {
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
}

/** Reads a page in JSON from the metrics port of a node, with the login of the command. Throws CommandError. */
export async function readMetricsPage(
  { host, port, isEncrypted }: MetricsPort,
  path: string,
  { tls, login }: ConnectionSecurity = {},
): Promise<unknown> {
  const url = `${isEncrypted ? 'https' : 'http'}://${formatAddress(host, port)}${path}`;
  const options = {
    signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
    ...(login === undefined ? {} : { auth: `${login.user}:${login.password}` }),
  };
  const asked = isEncrypted
    ? process.getBuiltinModule('node:https').request(url, { ...tls, ...options })
    : request(url, options);
  try {
    const [response] = (await once(asked.end(), 'response')) as [IncomingMessage];
    const body = await text(response);
    if (response.statusCode !== 200) throw new CommandError(`${url} answers ${response.statusCode}: ${body.trim()}`);
    return JSON.parse(body);
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(`${url} does not answer (${(error as Error).message})`);
  }
}
