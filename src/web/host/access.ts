import type { IncomingHttpHeaders } from 'node:http';
import { isLoopback } from '../../base/index.ts';
import { hostRefusal } from '../../security/index.ts';
import type { RouteAccess } from '../api/index.ts';

/** Forms cannot send it, and scripts of other origins need a permission that this server never gives. */
export const OWN_PAGE_HEADER = 'x-requested-with';

export interface Requester {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  /** Address of the other end of the connection. */
  readonly address: string | undefined;
  /** Whether other sites may link to the route. */
  readonly isLinkable?: boolean | undefined;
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
  if (!isLink(requester)) {
    if (isFromOtherSite(headers)) return "a web page of another site may only link to the console's page";
    if (hidesItsSite(headers))
      return 'without HTTPS, a browser does not say whether another site has caused this request: use the console, a program such as curl, or HTTPS';
  }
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

/** Browsers say in Sec-Fetch-Site where a request comes from; over plain HTTP only Origin and Referer tell it. */
function isFromOtherSite(headers: IncomingHttpHeaders): boolean {
  const site = headers['sec-fetch-site'];
  // A browser also sends "none" when it loads in advance what a page names in its speculation rules.
  if (site === 'none') return headers['sec-purpose'] !== undefined;
  if (site !== undefined) return site !== 'same-origin';
  return headers.origin !== undefined && !isOwn(headers.origin, headers);
}

/** Whether the user has typed or pasted the address, or chosen a bookmark. Unknown, and so false, over plain HTTP. */
export function isEntered(headers: IncomingHttpHeaders): boolean {
  return headers['sec-fetch-site'] === 'none' && !isFromOtherSite(headers);
}

/** Over plain HTTP, a GET from a frame or image of another site looks like an address that the user has typed. */
function hidesItsSite(headers: IncomingHttpHeaders): boolean {
  if (!isPersonsBrowser(headers) || headers['sec-fetch-site'] !== undefined) return false;
  // Node's `fetch` sends Sec-Fetch-Mode alone. Another site cannot send the other two without being named in Origin.
  if (['sec-fetch-mode', 'origin', OWN_PAGE_HEADER].some((name) => headers[name] !== undefined)) return false;
  return !isOwn(headers.referer ?? '', headers);
}

function isOwn(url: string, headers: IncomingHttpHeaders): boolean {
  const own = [headers.host, headers['x-forwarded-host']];
  return own.some((host) => typeof host === 'string' && URL.parse(url)?.host === host.toLowerCase());
}

/** The user follows a link to the console. Over plain HTTP, browsers do not tell a window from a frame. */
function isLink({ method, headers, isLinkable }: Requester): boolean {
  return isLinkable === true && method === 'GET' && (headers['sec-fetch-dest'] ?? 'document') === 'document';
}

/**
 * Some programs, such as PowerShell, call themselves Mozilla and wait for the challenge of Basic. They name no
 * language.
 */
export function isPersonsBrowser(headers: IncomingHttpHeaders): boolean {
  if (headers['sec-fetch-site'] !== undefined) return true;
  return headers['user-agent']?.startsWith('Mozilla/') === true && headers['accept-language'] !== undefined;
}
