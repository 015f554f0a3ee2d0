import type { ConnectCluster } from './cluster.ts';
import type { ConnectorConfig } from './rest-types.ts';

/** Placeholder for a secret in responses, as in Kafka. In an edit it means the stored value. */
export const HIDDEN = '[hidden]';

/** Many plugins declare their secrets as strings, or pass them on to a library without declaring them. */
const SECRET_NAME =
  /passw|pwd|passphrase|\bpass\b|secret|token|credential|jaas|authorization|webhook|licen[cs]e|\bsas\b|keyfile|user.?info|connection.?string|(api|app|access|account|auth|client|private|shared|signing|encryption|keystore|ssl|service|routing|subscription).?key|(http|request).*headers?\b|^headers$/;
/** Suffixes of settings that only say where a secret is, or how it is used. */
const ABOUT_SECRET = /\.(class|source|provider|location|path|type|ms|enabled?|endpoint\.url)$/;
/** Patterns whose first group is a secret: in a URL, a connection string, a JSON field, a header or a key. */
const SECRET_PARTS = [
  /:\/\/(\S{1,1024})@/g,
  /:\/\/[^\s:@]{0,256}:(\S{1,1024})@/g,
  /[?&](?:key|code|[\w-]{0,32}signature)=([^\s&"']+)/gi,
  /\bjdbc:oracle:\w+:[^\s/@]{1,256}\/([^\s@]{1,1024})@/gi,
  /(?:password|passwd|pwd|secret|token|\bsig|(?:api|access|account|private)[_.-]?key)(?:\s?=\s?|"\s?:\s?)("(?:[^"\\]|\\.){0,4096}"|'[^']{0,4096}'|\{[^}]{0,4096}\}|[^\s;&,"']+)/gi,
  /\b(?:Bearer|Authorization:\s?\w+) ([\w.~+/=-]{8,})/g,
  /-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]+)/g,
];
/** `${file:/etc/secrets:password}`: the worker looks the value up, and the reference is no secret. */
const REFERENCE = /^\$\{[\w.-]+:[^}]+\}$/;
/** Connect's own settings, which are shown even if the plugin is unknown. */
const COMMON =
  /^(name|connector\.class|tasks\.max|topics(\.regex)?|transforms|predicates|(key|value|header)\.converter)$/;
/** Shorter secrets are replaced only as whole words. */
const DISTINCT_LENGTH = 4;

/**
 * The settings of a connector whose values must not be shown. All settings of a plugin that the worker cannot describe
 * count.
 */
export async function hiddenNames(cluster: ConnectCluster, config: ConnectorConfig): Promise<ReadonlySet<string>> {
  const typed = new Set<string>();
  const unknown: string[] = [];
  const plugins = pluginsOf(config);
  for (const { setting, prefix } of plugins) {
    const plugin = config[setting]?.trim() ?? '';
    const version = config[prefix === '' ? 'connector.plugin.version' : `${prefix}plugin.version`];
    const keys = plugin === '' ? undefined : await cluster.definitions(plugin, version);
    if (keys === undefined) unknown.push(prefix);
    for (const { name, type } of keys ?? []) if (type === 'PASSWORD') typed.add(prefix + name);
  }
  const isHidden = ([name, value]: [string, string]): boolean => {
    if (!value || REFERENCE.test(value) || COMMON.test(name) || plugins.some(({ setting }) => setting === name))
      return false;
    if (typed.has(name) || unknown.some((prefix) => name.startsWith(prefix))) return true;
    return (looksSecret(name) && !/^(true|false)$/.test(value)) || secretParts(value).length > 0;
  };
  return new Set(
    Object.entries(config)
      .filter(isHidden)
      .map(([name]) => name),
  );
}

export function looksSecret(name: string): boolean {
  const words = name.toLowerCase().replaceAll('_', '.');
  return SECRET_NAME.test(words) && !ABOUT_SECRET.test(words);
}

/**
 * The connector, its converters, transformations and predicates: the setting that names the class, and the prefix of
 * its settings.
 */
function pluginsOf(config: ConnectorConfig): { readonly setting: string; readonly prefix: string }[] {
  const listed = ['transforms', 'predicates'].flatMap((kind) =>
    (config[kind] ?? '').split(',').map((alias) => `${kind}.${alias.trim()}.type`),
  );
  const others = Object.keys(config).flatMap((setting) => {
    if (/^(key|value|header)\.converter$/.test(setting)) return [{ setting, prefix: `${setting}.` }];
    const isType = listed.includes(setting) || /^(transforms|predicates)\.[^.]+\.type$/.test(setting);
    return isType ? [{ setting, prefix: setting.slice(0, -'type'.length) }] : [];
  });
  return [{ setting: 'connector.class', prefix: '' }, ...others];
}

function secretParts(text: string): string[] {
  return SECRET_PARTS.flatMap((pattern) => [...text.matchAll(pattern)])
    .map(([, part]) => part!.replace(/^["'{](.*)["'}]$/s, '$1'))
    .filter((part) => part !== '' && part !== HIDDEN && !/^\$\{[\w.-]+:/.test(part));
}

export function shownConfig(config: ConnectorConfig, hidden: ReadonlySet<string>): ConnectorConfig {
  const entries = Object.entries(config).map(([name, value]) => [name, hidden.has(name) ? HIDDEN : value] as const);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function secretsOf(config: ConnectorConfig, hidden: ReadonlySet<string>): string[] {
  return [...hidden].map((name) => config[name]!);
}

/**
 * Removes secrets from a trace or message: the given ones, their parts and common encodings, and anything that looks
 * like a secret.
 */
export function scrub(text: string, secrets: readonly string[]): string {
  const parts = secrets.flatMap((secret) => [
    secret,
    ...secretParts(secret),
    // Lines of a key, and the password of user:password.
    ...secret.split('\n').filter((line) => line.length >= 2 * DISTINCT_LENGTH),
    /^[^\s:/]+:([^\s/]+)$/.exec(secret)?.[1] ?? '',
  ]);
  const forms = new Set(parts.flatMap(formsOf).filter((form) => form !== ''));
  // A mark that no secret contains, so that one replacement cannot break another.
  const mark = '\0';
  let rest = text.replaceAll(mark, '');
  for (const form of [...forms].sort((a, b) => b.length - a.length))
    rest = rest.replaceAll(form.length < DISTINCT_LENGTH ? asWord(form) : form, mark);
  for (const pattern of SECRET_PARTS)
    rest = rest.replaceAll(pattern, (found, part: string) => {
      const at = found.lastIndexOf(part);
      return part === HIDDEN ? found : found.slice(0, at) + mark + found.slice(at + part.length);
    });
  return rest.replaceAll(mark, HIDDEN);
}

function formsOf(secret: string): string[] {
  const text = secret.trim().toWellFormed();
  const base64 = Buffer.from(text).toString('base64');
  const decoded = new URLSearchParams(`a=${text.replaceAll('&', '%26')}`).get('a') ?? '';
  return [text, encodeURIComponent(text), decoded, JSON.stringify(text).slice(1, -1), base64];
}

function asWord(text: string): RegExp {
  return new RegExp(`(?<!\\w)${text.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&')}(?!\\w)`, 'g');
}
