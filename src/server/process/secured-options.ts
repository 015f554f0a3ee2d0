import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatAddress, type Logger } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import { isSecureFolder, noteBootstrap, secureSettings } from '../../security/index.ts';

/** Resolves the options of a server, with `defaults` in place of those of the schema. */
export type ResolveOptions = (defaults?: ReadonlyMap<string, string>) => ServerOptions;

/** With `secure`, creates its folder and applies defaults for TLS and authentication. Throws ConfigError. */
export async function securedOptions(
  given: ServerOptions,
  resolve: ResolveOptions,
  folder = given.settings.get('secure'),
): Promise<ServerOptions> {
  if (!folder) return given;
  const advertised = given.listeners.map(({ advertised: { host } }) => host);
  return resolve(
    await secureSettings(folder, [...new Set(['localhost', '127.0.0.1', '::1', hostname(), ...advertised])]),
  );
}

/**
 * Calls `use` with the options that a start would have, and leaves the folder of `secure` as it is. Throws ConfigError.
 */
export async function withTrialOptions<Result>(
  given: ServerOptions,
  resolve: ResolveOptions,
  use: (options: ServerOptions) => Result,
): Promise<Result> {
  const folder = given.settings.get('secure');
  if (!folder || isSecureFolder(folder)) return use(await securedOptions(given, resolve));
  const trial = await mkdtemp(join(tmpdir(), 'chronik-check-'));
  try {
    const options = await securedOptions(given, resolve, trial);
    const note = `${folder} ${existsSync(folder) ? 'has no certificate' : 'does not exist'}: the start would create certificates like those shown.`;
    return use({ ...options, warnings: [...options.warnings, note] });
  } finally {
    await rm(trial, { recursive: true });
  }
}

/**
 * Writes a standalone server's address into the administrator's client files. `port` is the first listener's port,
 * which may have been chosen at the start.
 */
export async function announceToAdministrator(
  { mode, settings, listeners }: ServerOptions,
  port: number,
  logger: Logger,
): Promise<void> {
  const folder = settings.get('secure');
  const index = listeners.findIndex(({ protocol }) => protocol === 'SASL_SSL');
  const advertised = listeners[index]?.advertised;
  const known = index === 0 ? port : advertised?.port;
  if (!folder || mode !== 'standalone' || !known) return;
  await noteBootstrap(folder, formatAddress(advertised!.host, known), true).catch((error: Error) =>
    logger.info({}, `the administrator's files in ${folder} do not get the address of this server: ${error.message}`),
  );
}
