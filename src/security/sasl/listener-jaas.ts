import { readFileSync } from 'node:fs';
import { ConfigError, decodeText, type LiveConfig } from '../../config/index.ts';
import type { Warn } from '../tls/server-options.ts';
import { type LoginModule, parseJaas, parseJaasFile } from './jaas.ts';

const FILE_SETTING = 'java.security.auth.login.config';
const SECTION = 'KafkaServer';
const MODULES: Readonly<Record<string, string>> = { PLAIN: 'PlainLoginModule', OAUTHBEARER: 'OAuthBearerLoginModule' };

/** The options of the login module for one mechanism on one listener. Tracks which options were never read. */
export class JaasOptions {
  readonly #options: ReadonlyMap<string, string>;
  readonly #unread: Set<string>;

  constructor(options: ReadonlyMap<string, string>) {
    this.#options = options;
    this.#unread = new Set(options.keys());
  }

  get names(): readonly string[] {
    return [...this.#options.keys()];
  }

  get unread(): readonly string[] {
    return [...this.#unread];
  }

  get(name: string): string | undefined {
    this.#unread.delete(name);
    return this.#options.get(name);
  }
}

/** From sasl.jaas.config, or else from the JAAS file, as in Kafka. Throws ConfigError. */
export function listenerJaas(config: LiveConfig, listener: string, mechanism: string, warn: Warn): JaasOptions {
  const text = jaasSetting(config, listener, mechanism);
  if (text === '') return new JaasOptions(optionsInFile(config.string(FILE_SETTING), listener, mechanism, warn));
  const module = parseJaas(text);
  if (typeof module !== 'string') return new JaasOptions(module.options);
  const problem = `Cannot use sasl.jaas.config of the listener ${listener} for ${mechanism}: ${module}.`;
  if (mechanism === 'PLAIN') throw new ConfigError(problem);
  warn(problem);
  return new JaasOptions(new Map());
}

function jaasSetting(config: LiveConfig, listener: string, mechanism: string): string {
  // A sasl.jaas.config without a mechanism in its name applies only to PLAIN.
  return mechanism === 'PLAIN'
    ? config.listenerText(listener, 'sasl.jaas.config', mechanism)
    : (config.ownListenerText(`${listener}.${mechanism}`, 'sasl.jaas.config') ?? '');
}

function ownSection(listener: string): string {
  return `${listener.toLowerCase()}.${SECTION}`;
}

/** Warns about server sections of the JAAS file that no listener reads. `mechanisms`: by SASL listener. */
export function warnOfUnusedSections(
  config: LiveConfig,
  mechanisms: ReadonlyMap<string, readonly string[]>,
  warn: Warn,
): void {
  const readers = [...mechanisms]
    .filter(([listener, offered]) => offered.some((each) => jaasSetting(config, listener, each) === ''))
    .map(([listener]) => ownSection(listener));
  // A file that is unused or unreadable is reported elsewhere, as a whole.
  const path = readers.length === 0 ? '' : config.string(FILE_SETTING);
  if (path === '') return;
  const sections = readJaasFile(path);
  if (typeof sections === 'string') return;
  const used = readers.map((own) => (sections.has(own) ? own : SECTION));
  for (const name of sections.keys()) {
    if (!name.toLowerCase().endsWith(SECTION.toLowerCase()) || used.includes(name)) continue;
    warn(
      `The section ${name} in the JAAS file ${path} has no effect: the listeners without sasl.jaas.config read ${readers.join(', ')}, spelled exactly so, and ${SECTION} only if theirs is missing.`,
    );
  }
}

/** An unusable file only causes a warning, since KAFKA_OPTS may be set for Kafka's tools on the same machine. */
function optionsInFile(path: string, listener: string, mechanism: string, warn: Warn): ReadonlyMap<string, string> {
  const options = new Map<string, string>();
  if (path === '') return options;
  const sections = readJaasFile(path);
  const own = ownSection(listener);
  const modules = typeof sections === 'string' ? undefined : (sections.get(own) ?? sections.get(SECTION));
  if (modules === undefined) {
    const reason = typeof sections === 'string' ? sections : `it has no section ${SECTION} or ${own}`;
    warn(`The JAAS file ${path} has no effect: ${reason}.`);
    return options;
  }
  for (const module of modules) {
    const kind = module.name.split('.').at(-1)!;
    if (![...Object.values(MODULES), 'ScramLoginModule'].includes(kind))
      warn(`${module.name} in the JAAS file ${path} has no effect: Java classes cannot run here.`);
    if (kind !== (MODULES[mechanism] ?? 'ScramLoginModule')) continue;
    for (const [name, value] of module.options) {
      // Java would substitute a system property; the literal placeholder must not become a password.
      if (/\$\{.+\}/.test(value))
        warn(`${name} in the JAAS file ${path} has no effect: write its value instead of \${…}.`);
      else if (!options.has(name)) options.set(name, value);
    }
  }
  return options;
}

/** Returns the sections, or an error message. */
export function readJaasFile(path: string): ReadonlyMap<string, readonly LoginModule[]> | string {
  try {
    return parseJaasFile(decodeText(readFileSync(path), path));
  } catch (error) {
    return (error as Error).message;
  }
}
