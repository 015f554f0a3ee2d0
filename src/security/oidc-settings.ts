import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { ConfigError, type LiveConfig } from '../config/index.ts';
import { connectionOptionsOf } from './tls/ssl-settings.ts';

/** Path relative to `console.url`. Must not change, since it is registered at identity providers. */
export const OIDC_CALLBACK_PATH = '_session/callback';

/** Single sign-on for the console, with OpenID Connect. */
export interface OidcSettings {
  readonly issuer: URL;
  /** The provider's name on the login page. */
  readonly name: string;
  readonly clientId: string;
  /** Undefined for a public client. */
  readonly secret: { readonly value: string; readonly method: string } | undefined;
  readonly scopes: readonly string[];
  readonly userClaim: string;
  readonly userPrefix: string;
  /** '': users have no groups. */
  readonly groupsClaim: string;
  /** Claims that a user must have, each with one of the values. */
  readonly requiredClaims: ReadonlyMap<string, readonly string[]>;
  /** Ends with a slash. */
  readonly consoleUrl: URL;
  readonly redirectUri: URL;
  /** Reads the trust store. Throws ConfigError. */
  readonly tls: () => ConnectionOptions;
}

/** Undefined without an issuer. Throws ConfigError if a required setting is missing. */
export function oidcSettings(config: LiveConfig): OidcSettings | undefined {
  const text = (name: string): string => config.string(name).trim();
  if (text('console.oidc.issuer') === '') return undefined;
  const missing = ['console.oidc.client.id', 'console.url'].filter((name) => text(name) === '');
  if (missing.length > 0)
    throw new ConfigError(`Single sign-on (console.oidc.issuer) is incomplete: set ${missing.join(' and ')}.`);
  const issuer = new URL(text('console.oidc.issuer'));
  const consoleUrl = new URL(text('console.url').replace(/\/*$/, '/'));
  const secret = text('console.oidc.client.secret');
  const trustStore = issuer.protocol === 'https:' ? text('console.oidc.truststore.location') : '';
  return {
    issuer,
    name: text('console.oidc.name') || issuer.hostname,
    clientId: text('console.oidc.client.id'),
    secret: secret === '' ? undefined : { value: secret, method: text('console.oidc.client.auth.method') },
    scopes: [...new Set(['openid', ...config.list('console.oidc.scopes')])],
    userClaim: text('console.oidc.user.claim'),
    userPrefix: text('console.oidc.user.prefix'),
    groupsClaim: text('console.oidc.groups.claim'),
    requiredClaims: valuesByClaim(config.list('console.oidc.required.claims')),
    consoleUrl,
    redirectUri: new URL(OIDC_CALLBACK_PATH, consoleUrl),
    tls: () =>
      connectionOptionsOf({
        text: (name) => (name === 'ssl.truststore.location' ? trustStore : undefined),
        readFile: (path) => readFileSync(path),
        warn: () => {},
      }),
  };
}

/** Groups entries of the form CLAIM=VALUE. Throws ConfigError. */
function valuesByClaim(entries: readonly string[]): Map<string, readonly string[]> {
  const values = new Map<string, readonly string[]>();
  for (const entry of entries) {
    const [, claim, value] = /^([^=]*[^=\s])\s*=\s*(.+)$/.exec(entry) ?? [];
    if (claim === undefined || value === undefined)
      throw new ConfigError(`console.oidc.required.claims: write "${entry}" as CLAIM=VALUE, such as hd=example.com.`);
    values.set(claim, [...(values.get(claim) ?? []), value]);
  }
  return values;
}
