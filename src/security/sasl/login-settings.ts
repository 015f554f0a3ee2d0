import { readFileSync } from 'node:fs';
import { ConfigError, type LiveConfig, splitList } from '../../config/index.ts';
import type { Warn } from '../tls/server-options.ts';
import { connectionOptionsOf } from '../tls/ssl-settings.ts';
import type { AccessTokenRules } from './access-tokens.ts';
import type { KeySource } from './issuer-keys.ts';
import { type JaasOptions, listenerJaas } from './listener-jaas.ts';
import type { ScramName } from './scram.ts';

const USER_OPTION = 'user_';
/** Options that Kafka needs only for a broker's own token. */
const OWN_LOGIN_OPTION = /^unsecuredLogin/;

/** The settings of one mechanism on one listener. */
export type LoginSettings = {
  /** Maximum lifetime of an authenticated session; 0: no limit. */
  readonly lifetimeMsMax: number;
} & (
  | { readonly mechanism: 'PLAIN'; readonly passwords: ReadonlyMap<string, string> }
  | { readonly mechanism: 'OAUTHBEARER'; readonly rules: AccessTokenRules; readonly source: KeySource }
  | { readonly mechanism: ScramName }
);

/** Reads the SASL settings of a listener. Throws ConfigError. */
export function loginSettings(config: LiveConfig, listener: string, warn: Warn = () => {}): readonly LoginSettings[] {
  const mechanisms = splitList(config.listenerText(listener, 'sasl.enabled.mechanisms'));
  if (mechanisms.length === 0)
    throw new ConfigError(`The listener ${listener} asks for a login: set sasl.enabled.mechanisms.`);
  return mechanisms.map((mechanism): LoginSettings => {
    const text = (name: string): string => config.listenerText(listener, name, mechanism);
    const lifetimeMsMax = Number(text('connections.max.reauth.ms'));
    if (mechanism === 'PLAIN')
      return { mechanism, lifetimeMsMax, passwords: configuredPasswords(config, listener, warn) };
    return withJaas(config, listener, mechanism, warn, (jaas) =>
      mechanism === 'OAUTHBEARER'
        ? { mechanism, lifetimeMsMax, source: keySource(text, jaas, listener, warn), rules: tokenRules(text, listener) }
        : { mechanism: mechanism as ScramName, lifetimeMsMax },
    );
  });
}

/** The users of PLAIN that the configuration has, with their passwords. Throws ConfigError. */
export function configuredPasswords(
  config: LiveConfig,
  listener: string,
  warn: Warn = () => {},
): ReadonlyMap<string, string> {
  return withJaas(config, listener, 'PLAIN', warn, (jaas) => {
    const users = jaas.names.filter((name) => name.startsWith(USER_OPTION));
    return new Map(users.map((name) => [name.slice(USER_OPTION.length), jaas.get(name)!]));
  });
}

/** Calls `read` with the JAAS options, then warns about those that it did not read. */
function withJaas<Result>(
  config: LiveConfig,
  listener: string,
  mechanism: string,
  warn: Warn,
  read: (jaas: JaasOptions) => Result,
): Result {
  const jaas = listenerJaas(config, listener, mechanism, warn);
  const result = read(jaas);
  let unread = jaas.unread.filter((name) => !OWN_LOGIN_OPTION.test(name));
  // Common in Kafka: username and password name one of these users, for inter-broker authentication.
  if (mechanism === 'PLAIN' && jaas.names.includes(USER_OPTION + jaas.get('username')))
    unread = unread.filter((name) => name !== 'username' && name !== 'password');
  if (unread.length > 0) {
    const users = mechanism === 'PLAIN' ? 'written as user_NAME="password"' : 'created with chronik user set';
    const advice =
      mechanism === 'OAUTHBEARER' ? 'Tokens are checked as sasl.oauthbearer.* says.' : `Users are ${users}.`;
    warn(
      `These JAAS options for ${mechanism} on the listener ${listener} have no effect: ${unread.join(', ')}. ${advice}`,
    );
  }
  return result;
}

function keySource(text: (name: string) => string, jaas: JaasOptions, listener: string, warn: Warn): KeySource {
  const address = text('sasl.oauthbearer.jwks.endpoint.url');
  const keys = URL.parse(address);
  if (keys === null || !['http:', 'https:', 'file:'].includes(keys.protocol)) {
    throw new ConfigError(
      `The listener ${listener} offers OAUTHBEARER: set sasl.oauthbearer.jwks.endpoint.url to the address of the issuer's keys${address === '' ? '' : `, not "${address}"`}.`,
    );
  }
  const keysMsMax = Number(text('sasl.oauthbearer.jwks.endpoint.refresh.ms'));
  if (keys.protocol !== 'https:') return { keys, keysMsMax };
  // As in Kafka, the login module configures the trust store. A store's type is detected from its content.
  for (const name of ['ssl.truststore.type', 'ssl.keystore.type']) jaas.get(name);
  const tls = () =>
    connectionOptionsOf({ text: (name) => jaas.get(name), readFile: (path) => readFileSync(path), warn });
  tls();
  return { keys, keysMsMax, tls };
}

function tokenRules(text: (name: string) => string, listener: string): AccessTokenRules {
  const expected = (claim: string, setting: string, exemption: string): string => {
    const value = text(setting);
    if (value === '' && text(exemption) === 'false')
      throw new ConfigError(
        `The listener ${listener} must verify the ${claim} of tokens: set ${setting}. To accept tokens of any ${claim}, set ${exemption}=true.`,
      );
    return value;
  };
  return {
    audience: splitList(
      expected('audience', 'sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.allow.unverified.audience'),
    ),
    issuer:
      expected('issuer', 'sasl.oauthbearer.expected.issuer', 'sasl.oauthbearer.allow.unverified.issuer') || undefined,
    clockSkewSeconds: Number(text('sasl.oauthbearer.clock.skew.seconds')),
    userClaim: text('sasl.oauthbearer.sub.claim.name'),
  };
}
