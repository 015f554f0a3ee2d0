import { readFileSync } from 'node:fs';
import { basename, join, resolve, sep } from 'node:path';
import { PLACEHOLDER } from '../../client/index.ts';
import { decodeText, readProperties, splitList } from '../../config/index.ts';
import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { terminal } from '../output/terminal.ts';

export type ClientSettings = Readonly<Record<string, string>>;

const PACKAGE = 'org.apache.kafka.common.config.provider';

/**
 * Returns the settings whose names match `wanted`, with config provider placeholders resolved. An unresolved
 * placeholder is a UsageError; Kafka would keep it, and send it as a password.
 */
export function resolvedSettings(settings: ClientSettings, wanted: RegExp): Map<string, string> {
  const declared = splitList(settings['config.providers'] ?? '');
  const resolved = new Map<string, string>();
  for (const [name, value] of Object.entries(settings)) {
    if (!wanted.test(name)) continue;
    const replace = (whole: string, provider: string, path: string | undefined, key: string): string => {
      if (!declared.includes(provider)) {
        note(`${name} is used as written: it seems to refer to a provider that config.providers does not list`);
        return whole;
      }
      try {
        return providedValue((option) => settings[`config.providers.${provider}.${option}`]?.trim(), path ?? '', key);
      } catch (error) {
        throw new UsageError(`the config provider ${provider} has no value for ${name}: ${(error as Error).message}`);
      }
    };
    resolved.set(name, value.replace(PLACEHOLDER, replace));
  }
  return resolved;
}

function providedValue(option: (name: string) => string | undefined, path: string, key: string): string {
  switch (option('class')) {
    case `${PACKAGE}.EnvVarConfigProvider`: {
      if (path !== '') throw new Error('a variable has no path');
      if (!new RegExp(`^(?:${option('param.allowlist.pattern') ?? '.*'})$`).test(key))
        throw new Error(`allowlist.pattern does not allow ${key}`);
      const value = terminal().environment[key];
      if (value === undefined) throw new Error(`the variable ${key} is not set`);
      return value;
    }
    case `${PACKAGE}.FileConfigProvider`: {
      const text = decodeText(readAllowed(path, option('param.allowed.paths')), path);
      const property = readProperties(text).find(({ name }) => name === key);
      if (property === undefined) throw new Error(`${path} does not have ${key}`);
      return property.value;
    }
    case `${PACKAGE}.DirectoryConfigProvider`:
      if (basename(key) !== key) throw new Error(`${key} is not the name of a file in ${path}`);
      return readAllowed(join(path, key), option('param.allowed.paths')).toString();
    default:
      throw new Error(
        `its class must be ${PACKAGE}.EnvVarConfigProvider, .FileConfigProvider or .DirectoryConfigProvider`,
      );
  }
}

function readAllowed(path: string, allowed = ''): Buffer {
  const isWithin = (folder: string): boolean => join(resolve(path), sep).startsWith(join(resolve(folder), sep));
  if (allowed !== '' && !splitList(allowed).some(isWithin)) throw new Error(`allowed.paths does not allow ${path}`);
  return readFileSync(path);
}
