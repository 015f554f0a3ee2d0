import { createHmac } from 'node:crypto';
import type { Principal } from '../../api/index.ts';

/**
 * A token with which programs authenticate as its owner for a limited time, without the owner's password (KIP-48).
 * Times are in milliseconds since 1970.
 */
export interface DelegationToken {
  readonly id: string;
  readonly owner: Principal;
  /** The principal that requested the token. */
  readonly requester: Principal;
  /** Principals that may renew and expire the token, besides the owner and the requester. */
  readonly renewers: readonly Principal[];
  readonly issuedMs: number;
  /** The current expiry time. */
  readonly expiresMs: number;
  /** The latest time to which the token can be renewed. */
  readonly lastMs: number;
}

/**
 * The HMAC of a token, which in Base64 is its password. Derived from the id and delegation.token.secret.key, which all
 * nodes have, so that it is never stored.
 */
export function tokenSecret(id: string, key: string): Buffer {
  return createHmac('sha512', key).update(id).digest();
}

/** A token as a line of text, for the metadata. */
export function writeToken({ id: _, ...facts }: DelegationToken): string {
  return JSON.stringify(facts);
}

export function readToken(id: string, text: string): DelegationToken {
  return { ...(JSON.parse(text) as Omit<DelegationToken, 'id'>), id };
}

export function isSamePrincipal(a: Principal, b: Principal): boolean {
  return a.type === b.type && a.name === b.name;
}

/** Whether a principal is the token's owner, its requester, or one of its renewers. */
export function isAboutToken({ owner, requester, renewers }: DelegationToken, who: Principal): boolean {
  return [owner, requester, ...renewers].some((each) => isSamePrincipal(each, who));
}
