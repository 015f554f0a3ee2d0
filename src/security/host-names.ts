import type { IncomingHttpHeaders } from 'node:http';
import { hostname } from 'node:os';
import type { LiveConfig } from '../config/index.ts';

const IP_ADDRESS = /^(\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+\])$/i;

/** Names by which browsers may know this server, besides IP addresses and localhost. */
export function knownHostNames(config: LiveConfig, advertisedHost: string): string[] {
  const ownName = URL.parse(config.string('console.url'))?.hostname ?? advertisedHost;
  return [hostname(), advertisedHost, ownName, ...config.list('console.host.names')];
}

/**
 * Returns why a browser's request for an unknown host is refused; undefined if it is allowed. A page of another site
 * can make its own name point to this machine, and would then count as a page of this server.
 */
export function hostRefusal(headers: IncomingHttpHeaders, names: readonly string[]): string | undefined {
  const host = (headers.host ?? '').replace(/:\d*$/, '').toLowerCase();
  if (!isBrowser(headers) || host === 'localhost' || host.endsWith('.localhost') || IP_ADDRESS.test(host))
    return undefined;
  if (names.some((name) => name.toLowerCase() === host)) return undefined;
  return `this server does not know that it is called ${host}: add the name to console.host.names, or use its IP address`;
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
