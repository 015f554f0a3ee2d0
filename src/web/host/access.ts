import type { IncomingHttpHeaders } from 'node:http';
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

const LOOPBACK = /^(::1$|(::ffff:)?127\.)/;
const IP_ADDRESS = /^(\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+\])$/i;

/** Returns why a request is refused, in a sentence for the person who sent it; undefined if it is allowed. */
export function refusalOf(requester: Requester, access: RouteAccess, rules: AccessRules): string | undefined {
  const { headers } = requester;
  // A page of another site can make its own name point to this machine, and would then count as a page of this server.
  const host = hostName(headers.host);
  if (isBrowser(headers) && !isKnown(host, rules.hostNames)) {
    return `this server does not know that it is called ${host}: add the name to console.host.names, or use its IP address`;
  }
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
  return address !== undefined && LOOPBACK.test(address) && !isForwarded;
}

/**
 * Scripts can change User-Agent and Accept-Language, but not leave them out, and none of the headers that begin with
 * Sec-. Node's `fetch` sends Accept-Language too, with Sec-Fetch-Mode; a browser sends that only together with
 * Sec-Fetch-Site.
 */
function isBrowser(headers: IncomingHttpHeaders): boolean {
  if (headers['user-agent']?.startsWith('Mozilla/') === true || headers['sec-fetch-site'] !== undefined) return true;
  return headers['accept-language'] !== undefined && headers['sec-fetch-mode'] === undefined;
}

function isKnown(host: string, names: readonly string[]): boolean {
  if (host === 'localhost' || host.endsWith('.localhost') || IP_ADDRESS.test(host)) return true;
  return names.some((name) => name.toLowerCase() === host);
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

/** `Kafka-1:11092` is kafka-1. */
function hostName(host = ''): string {
  return host.replace(/:\d*$/, '').toLowerCase();
}
