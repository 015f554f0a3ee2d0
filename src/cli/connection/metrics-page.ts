import { formatAddress } from '../../base/index.ts';
import type { ConnectionSecurity } from '../../client/index.ts';
import { CommandError } from '../failure.ts';
import { askNode } from './node-http.ts';

const ANSWER_TIMEOUT_MS = 5_000;

export interface MetricsPort {
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
}

/** Reads a JSON page from a node's metrics port, with the command's credentials. Throws CommandError. */
export async function readMetricsPage(
  { host, port, isEncrypted }: MetricsPort,
  path: string,
  security: ConnectionSecurity = {},
): Promise<unknown> {
  const url = `${isEncrypted ? 'https' : 'http'}://${formatAddress(host, port)}${path}`;
  const response = await askNode(url, security, { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
  if (!response.ok) throw new CommandError(`${url} answers ${response.status}: ${(await response.text()).trim()}`);
  return response.json().catch((error: Error) => {
    throw new CommandError(`${url} does not answer (${error.message})`);
  });
}
