import { readFileSync } from 'node:fs';
import { ClientSettingsError, type ConnectionSecurity, connectionSecurity } from '../../client/index.ts';
import { decodeText, jaasFileOf, readProperties } from '../../config/index.ts';
import { CommandError, UsageError } from '../failure.ts';
import { terminal } from '../output/terminal.ts';
import { refusedAsUsage } from './addresses.ts';

const SECURITY = /^(security\.protocol|sasl\.|ssl\.)/;

/** What a file of settings for Kafka's clients says about encryption and the login. */
export async function readSecuritySettings(path: string): Promise<Readonly<Record<string, string>>> {
  const settings = readSettings(path);
  return Object.fromEntries(settings.flatMap(({ name, value }) => (SECURITY.test(name) ? [[name, value]] : [])));
}

/** Where the file says that the cluster is. */
export function bootstrapServersOf(path: string): string | undefined {
  return readSettings(path).findLast(({ name }) => name === 'bootstrap.servers')?.value || undefined;
}

function readSettings(path: string): ReturnType<typeof readProperties> {
  return readProperties(refusedAsUsage(() => decodeText(readFile(path), path, 'latin1')));
}

/** How to connect: as the file of --command-config says, else as the chosen context does. */
export async function securityOf(
  file: string | undefined,
  ofContext: Readonly<Record<string, string>> | undefined,
): Promise<ConnectionSecurity> {
  const settings = file === undefined ? ofContext : await readSecuritySettings(file);
  try {
    return connectionSecurity(new Map(Object.entries(settings ?? {})), readFile, jaasFileOf(terminal().environment));
  } catch (error) {
    if (error instanceof ClientSettingsError) throw new UsageError(`${file ?? 'the context'}: ${error.message}`);
    throw error;
  }
}

function readFile(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${(error as Error).message}`);
  }
}
