import type { IncomingHttpHeaders } from 'node:http';
import { isLoopback } from '../../base/index.ts';
import { hostRefusal } from '../../security/index.ts';
import type { RouteAccess } from '../api/index.ts';

export interface Requester {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  /** Address of the other end of the connection. */
  readonly address: string | undefined;
}

export interface AccessRules {
  /** The setting console.changes. */
  readonly changes: string;
  /** Names by which browsers may know this server, besides IP addresses and localhost. */
  readonly hostNames: readonly string[];
  readonly isContainer?: boolean;
}

/** Returns why a request is refused, in a sentence for the person who sent it; undefined if it is allowed. */
export function refusalOf(requester: Requester, access: RouteAccess, rules: AccessRules): string | undefined {
  const { headers } = requester;
  const refusal = hostRefusal(headers, rules.hostNames);
  if (refusal !== undefined) return refusal;
  if (isFromOtherSite(headers) && !isLink(requester)) return 'a web page of another site may only link to this server';
  if (access === 'read') return undefined;
  if (access === 'program' || rules.changes === 'all') return undefined;
  if (rules.changes === 'none') return 'the console may not change anything here: console.changes is none';
  if (isLocal(requester)) return undefined;
  if (rules.isContainer === true)
    return 'the console may change things only from inside the container: start it with CHRONIK_CONSOLE_CHANGES=all to allow it through a published port';
  return 'the console may change things only from the machine that the server runs on: set console.changes = all to allow it from everywhere';
}

/** Behind a proxy on this machine everyone seems to be here; proxies name the client in a header. */
function isLocal({ address, headers }: Requester): boolean {
  const isForwarded = headers['x-forwarded-for'] !== undefined || headers['forwarded'] !== undefined;
  return address !== undefined && isLoopback(address) && !isForwarded;
}

/** Browsers say in Sec-Fetch-Site where a request comes from; over plain HTTP only Origin tells it. */
function isFromOtherSite(headers: IncomingHttpHeaders): boolean {
  const site = headers['sec-fetch-site'];
  if (site !== undefined) return site !== 'same-origin' && site !== 'none';
  const { origin } = headers;
  if (origin === undefined) return false;
  const own = [headers.host, headers['x-forwarded-host']];
  return !own.some((host) => typeof host === 'string' && URL.parse(origin)?.host === host.toLowerCase());
}

/** The user follows a link to a view. */
function isLink({ method, headers }: Requester): boolean {
  return method === 'GET' && headers['sec-fetch-mode'] === 'navigate';
}
