import type { ClientLogin, ConnectionSecurity } from '../../client/index.ts';
import { splitList } from '../../config/index.ts';
import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { bootstrapBrokers } from './addresses.ts';
import { REGISTRY_SETTING, securityOfSettings } from './command-config.ts';
import { type ClientSettings, resolvedSettings } from './config-providers.ts';
import type { GlobalOptions } from './session.ts';

const PREFIX = 'schema.registry.';
const USED = /^(url|ssl\..*|basic\.auth\.(credentials\.source|user\.info)|bearer\.auth\.(credentials\.source|token))$/;

export interface RegistryOptions extends GlobalOptions {
  readonly schemaRegistry?: string;
  /** Client settings from --command-config or the context. */
  readonly clientSettings?: ClientSettings | undefined;
}

export interface RegistryAccess {
  /** Undefined if the URL must be discovered through the brokers. */
  readonly url: string | undefined;
  readonly security: ConnectionSecurity;
}

/** Reads the registry's URL and credentials from the settings of Confluent's clients. Throws UsageError. */
export function registryAccess(options: RegistryOptions): RegistryAccess {
  const { schemaRegistry, clientSettings = {}, security: ofBrokers = {} } = options;
  const given = [...resolvedSettings(clientSettings, REGISTRY_SETTING)];
  const short = (name: string): string => (name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name);
  const settings = new Map(given.map(([name, value]) => [short(name), value.trim()]));
  const named = splitList(settings.get('url') ?? '')
    .filter((each) => each !== '')
    .map(urlOf);
  const chosen = schemaRegistry === undefined ? named[0] : new URL(schemaRegistry);
  // Send the file's registry credentials only to a registry that the file names.
  if (named.length > 0 && !named.some(({ origin }) => origin === chosen?.origin))
    return { url: chosen?.href, security: ofBrokers };
  const unused = given.map(([name]) => name).filter((name) => !USED.test(short(name)));
  if (schemaRegistry === undefined && named.length > 1) unused.push(`all but the first address of ${PREFIX}url`);
  if (unused.length > 0) note(`no effect on the schema registry: ${unused.join(', ')}`);
  // The brokers' password must not go to another host merely because the file names both.
  const isBrokerHost = (): boolean =>
    bootstrapBrokers(options).some(({ host }) => host.toLowerCase() === chosen?.hostname.replaceAll(/[[\]]/g, ''));
  const inherited: ConnectionSecurity =
    schemaRegistry !== undefined || chosen === undefined || isBrokerHost() ? ofBrokers : {};
  const ownLogin = loginOf(settings, ofBrokers);
  const login = ownLogin ?? inherited.login;
  // With TLS options, credentials are withheld from http: URLs; drop the options, since the user configured both.
  const tls = ownLogin !== undefined && chosen?.protocol === 'http:' ? undefined : (tlsOf(settings) ?? inherited.tls);
  return { url: chosen?.href, security: { ...(tls && { tls }), ...(login && { login }) } };
}

function urlOf(text: string): URL {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new UsageError(`${PREFIX}url must be an address such as http://localhost:11092`);
  return url;
}

function tlsOf(settings: ReadonlyMap<string, string>): ConnectionSecurity['tls'] {
  const own = new Map([...settings].filter(([name]) => name.startsWith('ssl.')));
  return own.size === 0 ? undefined : securityOfSettings(own.set('security.protocol', 'SSL'), `${PREFIX}ssl.*`).tls;
}

function loginOf(settings: ReadonlyMap<string, string>, ofBrokers: ConnectionSecurity): ClientLogin | undefined {
  const [token, userInfo] = [settings.get('bearer.auth.token'), settings.get('basic.auth.user.info')];
  const bearer = settings.get('bearer.auth.credentials.source') || (token ? 'STATIC_TOKEN' : undefined);
  const source = (bearer ?? (settings.get('basic.auth.credentials.source') || (userInfo ? 'USER_INFO' : 'URL')))
    .toUpperCase()
    .replace('SASL_OAUTHBEARER_INHERIT', 'SASL_INHERIT');
  if (source === 'URL') return undefined;
  if (source === 'SASL_INHERIT') return ofBrokers.login;
  if (source === 'STATIC_TOKEN' && token) return { mechanism: 'OAUTHBEARER', token };
  const [, user, password] = /^([^:]*):(.*)$/s.exec(userInfo ?? '') ?? [];
  if (source === 'USER_INFO' && user !== undefined && password !== undefined)
    return { mechanism: 'PLAIN', user, password };
  throw new UsageError(
    bearer === undefined
      ? 'basic.auth.credentials.source must be URL, SASL_INHERIT, or USER_INFO with basic.auth.user.info=USER:PASSWORD'
      : 'bearer.auth.credentials.source must be SASL_OAUTHBEARER_INHERIT, or STATIC_TOKEN with bearer.auth.token',
  );
}
