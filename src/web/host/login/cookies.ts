import type { FastifyReply, FastifyRequest } from 'fastify';
import type { WebHost } from '../../api/index.ts';

/** With several paths, a browser has several cookies of one name. */
const VALUES_MAX = 4;

/** The URLs to which a browser sends a cookie. */
export interface CookieScope {
  readonly isSecure: boolean;
  /** Undefined: the folder of the request's URL as the browser sees it, which includes the path of a proxy. */
  readonly path?: string;
}

/** A cookie that scripts cannot read. */
export class Cookie {
  readonly #name: string;
  readonly #attributes: string;
  /** The host of console.url, if the console is at its root and has HTTPS. */
  readonly #ownHost: string | undefined;

  /**
   * Browsers share cookies among the ports of a host, so the name includes the cluster. Without `seconds`, it ends with
   * the browser.
   */
  constructor(purpose: string, { facts, config }: WebHost, sameSite: 'Strict' | 'Lax', seconds?: number) {
    this.#name = `chronik-${purpose}-${facts.clusterId.replaceAll(/[^\w-]/g, '')}`;
    const url = URL.parse(config.string('console.url'));
    this.#ownHost = url?.protocol === 'https:' && url.pathname === '/' ? url.host : undefined;
    this.#attributes = `SameSite=${sameSite}${seconds === undefined ? '' : `; Max-Age=${seconds}`}`;
  }

  /** The one with the longest path comes first. */
  values(request: FastifyRequest): string[] {
    const start = `${this.#nameFor(request)}=`;
    const pairs = (request.headers.cookie ?? '').split(';').map((pair) => pair.trim());
    const values = pairs.flatMap((pair) => (pair.startsWith(start) ? [pair.slice(start.length)] : []));
    return values.filter((value) => /^[\w.-]+$/.test(value)).slice(0, VALUES_MAX);
  }

  /** `value` consists of dots and the characters of Base64 for URLs. */
  set(reply: FastifyReply, value: string, scope: CookieScope): void {
    this.#send(reply, `${value}; ${this.#attributes}`, scope);
  }

  clear(reply: FastifyReply, scope: CookieScope): void {
    this.#send(reply, '; Max-Age=0', scope);
  }

  #send(reply: FastifyReply, text: string, scope: CookieScope): void {
    const name = this.#nameFor(reply.request);
    const { isSecure, path } = name === this.#name ? scope : { isSecure: true, path: '/' };
    const where = `${path === undefined ? '' : `; Path=${path}`}${isSecure ? '; Secure' : ''}`;
    reply.header('set-cookie', `${name}=${text}; HttpOnly${where}`);
  }

  /** Browsers let no other host of the domain set a cookie with the prefix. A node's own address may have no HTTPS. */
  #nameFor({ headers }: FastifyRequest): string {
    const isOwn = this.#ownHost !== undefined && [headers.host, headers['x-forwarded-host']].includes(this.#ownHost);
    return isOwn ? `__Host-${this.#name}` : this.#name;
  }
}

/**
 * For a request to a route next to the console's page. Origin has the scheme that the browser uses, also behind a
 * proxy.
 */
export function scopeOfRequest({ headers, protocol }: FastifyRequest): CookieScope {
  const origin = URL.parse(headers.origin ?? '');
  if (origin !== null) return { isSecure: origin.protocol === 'https:' };
  const isForwarded =
    /^https\b/i.test(String(headers['x-forwarded-proto'])) || /\bproto="?https\b/i.test(headers.forwarded ?? '');
  return { isSecure: protocol === 'https' || isForwarded };
}

/** Derives the cookie scope from the URL of the console's page. */
export function scopeOfUrl({ protocol, pathname }: URL): CookieScope {
  return { isSecure: protocol === 'https:', path: pathname.replace(/(?<=.)\/$/, '') };
}
