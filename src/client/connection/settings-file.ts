import { readFileSync } from 'node:fs';
import { ConfigError, decodeText, readProperties } from '../../config/index.ts';
import { ClientSettingsError } from '../errors.ts';
import type { IamTokens } from '../iam/tokens.ts';
import { type ConnectionSecurity, connectionSecurity } from './connection-security.ts';

/** Matches the TLS and authentication settings for brokers. */
export const SECURITY_SETTING = /^(security\.protocol|sasl\.|ssl\.|enable\.ssl\.)/;
/** A reference to a config provider, `${provider:[path:]key}`, with these three parts as groups. */
export const PLACEHOLDER = /\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}/g;

const ONLY_LIBRDKAFKA = /^\s*(sasl\.(username|password|mechanisms)|ssl\.(ca|certificate|key)\.(location|pem))\s*=/m;
const ONLY_JAVA = /^\s*(sasl\.jaas\.config|ssl\.truststore\.|config\.providers)/m;

/**
 * Parses a file for Kafka's clients: as Java properties, or as kcat does if it has librdkafka's names. The two differ
 * in backslashes, which kcat keeps except before `:` and `=`. Throws ConfigError.
 */
export function readClientSettings(bytes: Uint8Array, path: string): Map<string, string> {
  const text = decodeText(bytes, path);
  const lines = text.split('\n').filter((line) => !/^\s*(#|$)/.test(line));
  const isForKcat = ONLY_LIBRDKAFKA.test(text) && !ONLY_JAVA.test(text) && lines.every((line) => line.includes('='));
  return new Map((isForKcat ? lines.map(kcatSetting) : readProperties(text)).map(({ name, value }) => [name, value]));
}

function kcatSetting(line: string): { readonly name: string; readonly value: string } {
  const plain = line.replaceAll(/\\([:=])/g, '$1');
  const at = plain.indexOf('=');
  return { name: plain.slice(0, at).trim(), value: plain.slice(at + 1).trim() };
}

/** The bootstrap addresses as written. librdkafka has a second name for them, and also separates them by blanks. */
export function bootstrapListOf(settings: ReadonlyMap<string, string>): string[] {
  const list = settings.get('bootstrap.servers') ?? settings.get('metadata.broker.list') ?? '';
  return list.split(/[\s,]+/).filter((each) => each !== '');
}

/**
 * Reads TLS and authentication settings from a Kafka client file. Its `bootstrap.servers` must list all `addresses`
 * (`host:port`), so that whoever chooses them cannot send the secrets elsewhere. Throws ClientSettingsError, whose
 * message names the file and the setting, but no secret.
 */
export function clientSecurityOfFile(
  path: string,
  addresses: readonly string[],
  iamTokens?: IamTokens,
): ConnectionSecurity {
  const bytes = readFile(path);
  try {
    const settings = readClientSettings(bytes, path);
    refusePlaceholders(settings);
    const allowed = bootstrapListOf(settings)
      .map((each) => each.replace(/^[^/]+:\/\//, '').toLowerCase())
      .map((each) => (/:\d+$/.test(each) ? each : `${each}:9092`));
    const other = addresses.find((each) => !allowed.includes(each.toLowerCase()));
    if (other !== undefined)
      throw new ClientSettingsError(`the login is used only at the addresses in bootstrap.servers: add ${other} there`);
    return connectionSecurity(settings, readFile, { iamTokens });
  } catch (error) {
    if (error instanceof ConfigError) throw new ClientSettingsError(error.message);
    throw error instanceof ClientSettingsError ? new ClientSettingsError(`${path}: ${error.message}`) : error;
  }
}

/**
 * Rejects references to config providers: a node must not send its own variables and files to another cluster. Only
 * provider names count, since a password may look like a placeholder.
 */
function refusePlaceholders(settings: ReadonlyMap<string, string>): void {
  const isProvider = (name = ''): boolean => settings.has('config.providers') || /^(env|file|dir)/.test(name);
  for (const [name, value] of settings) {
    if (!SECURITY_SETTING.test(name) && name !== 'bootstrap.servers') continue;
    if ([...value.matchAll(PLACEHOLDER)].some(([, provider]) => isProvider(provider)))
      throw new ClientSettingsError(`${name} refers to a config provider, and a node has none: write the value itself`);
  }
}

function readFile(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new ClientSettingsError(`cannot read ${path}: ${(error as Error).message}`);
  }
}
