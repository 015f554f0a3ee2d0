import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { SqlError } from './sql-error.ts';

const PACKAGE = '@duckdb/node-api';

/**
 * Throws SqlError if a module at `from` cannot load the engine. The package is optional, because its 70 MB exceed
 * everything else together.
 */
export function assertInstalled(from = import.meta.url): void {
  const { resolve } = createRequire(from);
  try {
    resolve(PACKAGE);
  } catch {
    // Node caches a failed resolution until it exits, but the engine runs in a new process.
    if (resolve.paths(PACKAGE)?.some((folder) => existsSync(join(folder, PACKAGE, 'package.json')))) return;
    const message = `SQL needs the package ${PACKAGE}: run npm install ${PACKAGE} where Chronik is installed`;
    throw new SqlError({ status: 503, type: 'ServiceUnavailable', message });
  }
}
