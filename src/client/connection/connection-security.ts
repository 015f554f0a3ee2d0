import type { ConnectionOptions } from 'node:tls';
import { ConfigError, splitList } from '../../config/index.ts';
import {
  connectionOptionsOf,
  parseJaas,
  readJaasFile,
  type ScramName,
  type SESSION_MECHANISM,
} from '../../security/index.ts';
import { ClientSettingsError } from '../errors.ts';
import { IAM_MECHANISM, iamTokenSource, namesIam } from '../iam/settings.ts';
import { IamTokens } from '../iam/tokens.ts';
import { tokenSource } from './access-token.ts';

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
const EXTENSION = 'extension_';
/** Maps Java setting names to librdkafka's. */
const LIBRDKAFKA_NAMES: Readonly<Record<string, string>> = {
  'sasl.mechanism': 'sasl.mechanisms',
  'sasl.oauthbearer.client.credentials.client.id': 'sasl.oauthbearer.client.id',
  'sasl.oauthbearer.client.credentials.client.secret': 'sasl.oauthbearer.client.secret',
  'ssl.truststore.location': 'ssl.ca.location',
  'ssl.truststore.certificates': 'ssl.ca.pem',
  'ssl.keystore.key': 'ssl.key.pem',
  'ssl.keystore.certificate.chain': 'ssl.certificate.pem',
};
/** librdkafka settings that name a file, for values that Java takes only inline. */
const LIBRDKAFKA_FILES: Readonly<Record<string, string>> = {
  'ssl.keystore.key': 'ssl.key.location',
  'ssl.keystore.certificate.chain': 'ssl.certificate.location',
};
/** Unused settings that need no warning: formats are detected, and timing does not affect authentication. */
const HARMLESS = /\.(type|ms)$|^ssl\.protocol$|^sasl\.(login\.refresh\.|oauthbearer\.method$)/;

interface PasswordLogin {
  readonly mechanism: 'PLAIN' | ScramName | typeof SESSION_MECHANISM;
  readonly user: string;
  readonly password: string;
  /** Whether user and password belong to a delegation token. */
  readonly isToken?: boolean;
}

interface TokenLogin {
  readonly mechanism: 'OAUTHBEARER';
  /**
   * An access token, or a function that fetches a valid one for a host and rejects with KafkaError. Only a string can
   * be passed to another thread.
   */
  readonly token: string | ((host: string) => Promise<string>);
  /** Whether the tokens are signed for Amazon MSK, whose brokers are the only ones to get them. */
  readonly isIam?: boolean;
  /** SASL extensions, which some hosted services require (KIP-342). */
  readonly extensions?: ReadonlyMap<string, string>;
}

export type ClientLogin = PasswordLogin | TokenLogin;

/** Returns the current access token. Rejects with KafkaError. */
export async function accessTokenOf({ token }: TokenLogin, host: string): Promise<string> {
  return typeof token === 'string' ? token : token(host);
}

/** A client's TLS and authentication settings; empty for neither. */
export interface ConnectionSecurity {
  readonly tls?: ConnectionOptions;
  readonly login?: ClientLogin;
  /** Only for a web process: the signed address of its user, which is sent with the login. */
  readonly statedAddress?: string;
  /** Where to connect instead of an advertised `host:port`. The certificate must still name the advertised host. */
  readonly detours?: Readonly<Record<string, { readonly host: string; readonly port: number }>>;
}

type Texts = (name: string) => string | undefined;
type ReadFile = (path: string) => Buffer;

interface Surroundings {
  /** Used if the settings have no credentials. */
  readonly jaasFile?: string | undefined;
  /** Receives the settings that have no effect. */
  readonly onUnused?: (names: readonly string[]) => void;
  readonly iamTokens?: IamTokens | undefined;
}

/**
 * Reads Kafka client settings, as in a --command-config file: security.protocol, sasl.* and ssl.*, by Java's or
 * librdkafka's names. Throws {@link ClientSettingsError}.
 */
export function connectionSecurity(
  settings: ReadonlyMap<string, string>,
  readFile: ReadFile,
  { jaasFile, onUnused, iamTokens = new IamTokens() }: Surroundings = {},
): ConnectionSecurity {
  const used = new Set<string>();
  const given: Texts = (name) => {
    used.add(name);
    return settings.get(name)?.trim();
  };
  const text: Texts = (name) => given(name) ?? librdkafkaValue(name, given, readFile);
  const protocol = (text('security.protocol') || 'PLAINTEXT').toUpperCase();
  if (!['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].includes(protocol))
    throw new ClientSettingsError(
      `security.protocol=${protocol} is not known: use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`,
    );
  const login = (): ClientLogin => {
    if (!namesIam(settings, text)) return loginOf(text, readFile, jaasFile);
    // The brokers of MSK that offer Amazon's own mechanism accept the same signature through OAUTHBEARER.
    const token = iamTokenSource(text, jaasOptions(text('sasl.jaas.config'), jaasFile), iamTokens);
    return { mechanism: 'OAUTHBEARER', token, isIam: true };
  };
  const security: ConnectionSecurity = {
    ...(protocol.endsWith('SSL') ? { tls: tlsOf(text, readFile) } : {}),
    ...(protocol.startsWith('SASL') ? { login: login() } : {}),
  };
  const unused = [...settings].filter(([name, value]) => !used.has(name) && matters(name, value.trim()));
  if (unused.length > 0) onUnused?.(unused.map(([name]) => name));
  return security;
}

function matters(name: string, value: string): boolean {
  const isBuiltIn = name.endsWith('.class') && value.startsWith('org.apache.kafka.');
  return /^(sasl|ssl)\./.test(name) && value !== '' && !HARMLESS.test(name) && !isBuiltIn;
}

/** Reads a Java setting from its librdkafka counterpart. */
function librdkafkaValue(name: string, given: Texts, readFile: ReadFile): string | undefined {
  const [alias, fileSetting] = [LIBRDKAFKA_NAMES[name], LIBRDKAFKA_FILES[name]];
  const value = alias === undefined ? undefined : given(alias);
  // "probe" stands for the system's CAs.
  if (value !== undefined) return alias === 'ssl.ca.location' && value === 'probe' ? undefined : value;
  const path = fileSetting === undefined ? undefined : given(fileSetting);
  return path ? readFile(path).toString() : undefined;
}

function loginOf(text: Texts, readFile: ReadFile, jaasFile: string | undefined): ClientLogin {
  const named = text('sasl.mechanism');
  const mechanism = MECHANISMS.find((each) => each === named?.toUpperCase());
  if (mechanism === undefined)
    throw new ClientSettingsError(
      `sasl.mechanism=${named ?? ''} is not known here: use ${MECHANISMS.join(', ')}, ${IAM_MECHANISM}`,
    );
  const jaas = text('sasl.jaas.config');
  if (!jaas && mechanism !== 'OAUTHBEARER') {
    const [user, password] = [text('sasl.username'), text('sasl.password')];
    if (user !== undefined && password !== undefined) return { mechanism, user, password, isToken: false };
  }
  const options = jaasOptions(jaas, jaasFile);
  if (mechanism === 'OAUTHBEARER') return tokenLogin(text, options, readFile);
  const [user, password] = [options.get('username'), options.get('password')];
  if (user === undefined || password === undefined)
    throw new ClientSettingsError(
      'sasl.jaas.config must have username="…" and password="…", or set sasl.username and sasl.password',
    );
  return { mechanism, user, password, isToken: options.get('tokenauth') === 'true' };
}

function jaasOptions(text: string | undefined, file: string | undefined): ReadonlyMap<string, string> {
  if (text) {
    const module = parseJaas(text);
    if (typeof module === 'string') throw new ClientSettingsError(`cannot use sasl.jaas.config: ${module}`);
    return module.options;
  }
  const sections = file === undefined ? undefined : readJaasFile(file);
  if (typeof sections === 'string') throw new ClientSettingsError(`cannot use the JAAS file ${file}: ${sections}`);
  return sections?.get('KafkaClient')?.[0]?.options ?? new Map();
}

/** Configures OAUTHBEARER from the client credentials settings, or the older JAAS options (KIP-1139). */
function tokenLogin(text: Texts, options: ReadonlyMap<string, string>, readFile: ReadFile): TokenLogin {
  const url = URL.parse(text('sasl.oauthbearer.token.endpoint.url') ?? '');
  if (url === null || !['http:', 'https:', 'file:'].includes(url.protocol))
    throw new ClientSettingsError(
      `OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url: where the issuer gives out tokens, or file: with a token. For Amazon MSK, write sasl.mechanism=${IAM_MECHANISM}`,
    );
  const id = text('sasl.oauthbearer.client.credentials.client.id') || options.get('clientId') || '';
  const secret = text('sasl.oauthbearer.client.credentials.client.secret') || options.get('clientSecret') || '';
  if (url.protocol !== 'file:' && (id === '' || secret === ''))
    throw new ClientSettingsError('OAUTHBEARER needs sasl.oauthbearer.client.credentials.client.id and .client.secret');
  const token = tokenSource({
    url,
    id,
    secret,
    scope: text('sasl.oauthbearer.scope') || options.get('scope'),
    encodesHeader: text('sasl.oauthbearer.header.urlencode') === 'true',
    tls: url.protocol === 'https:' ? tlsOf((name) => options.get(name), readFile) : undefined,
  });
  const extensions = [...options].flatMap(([name, value]) =>
    name.startsWith(EXTENSION) ? [[name.slice(EXTENSION.length), value] as const] : [],
  );
  const listed = splitList(text('sasl.oauthbearer.extensions') ?? '').map((pair) => {
    const [name = '', ...value] = pair.split('=');
    return [name, value.join('=')] as const;
  });
  return { mechanism: 'OAUTHBEARER', token, extensions: new Map([...listed, ...extensions]) };
}

function tlsOf(text: Texts, readFile: ReadFile): ConnectionOptions {
  try {
    const options = connectionOptionsOf({ text, readFile, warn: () => {} });
    // librdkafka's ways to turn the checks off.
    if (text('ssl.endpoint.identification.algorithm') === 'none') options.checkServerIdentity = () => undefined;
    if (text('enable.ssl.certificate.verification') === 'false') options.rejectUnauthorized = false;
    return options;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ClientSettingsError(error.message.replace(/^Cannot/, 'cannot').replace(/\.$/, ''));
  }
}
