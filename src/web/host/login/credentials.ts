import { HttpError, plainAddress } from '../../../base/index.ts';
import type { BrowserSession } from '../../api/index.ts';

export interface Password {
  readonly user: string;
  readonly password: string;
}

/** The credentials with which the web process authenticates to the brokers. */
export type Credentials = Password | { readonly token: string } | BrowserSession;

/** Parses a request's credentials: HTTP Basic, in UTF-8, or an access token. Undefined if it has neither. */
export function credentialsOf(authorization: string | undefined): Credentials | undefined {
  const token = /^bearer +([\w-]+\.[\w-]+\.[\w-]+)$/i.exec(authorization?.trim() ?? '')?.[1];
  if (token !== undefined) return { token };
  const encoded = /^basic +([\w+/=-]+)$/i.exec(authorization?.trim() ?? '')?.[1];
  if (encoded === undefined) return undefined;
  const text = Buffer.from(encoded, 'base64').toString();
  const colon = text.indexOf(':');
  return colon < 1 ? undefined : { user: text.slice(0, colon), password: text.slice(colon + 1) };
}

/** The address of a client as ACLs name it. Throws HttpError: a client without one would escape every Deny for it. */
export function clientHost(remoteAddress: string | undefined): string {
  if (remoteAddress === undefined) throw new HttpError(400, 'the client has closed its connection');
  return plainAddress(remoteAddress);
}
