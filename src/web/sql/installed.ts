import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { SqlError } from './sql-error.ts';

const PACKAGE = '@duckdb/node-api';

/** The engine is an optional package: with its 70 MB it is larger than everything else together. Throws SqlError if a program in `from` can't load it. */
export function assertInstalled(from = import.meta.url): void {
  const { resolve } = createRequire(from);
  try {
    resolve(PACKAGE);
  } catch {
    // Node remembers for its whole life that a package is missing, but the engine is a new process.
    if (resolve.paths(PACKAGE)?.some((folder) => existsSync(join(folder, PACKAGE, 'package.json')))) return;
    const message = `SQL needs the package ${PACKAGE}: run npm install ${PACKAGE} where Chronik is installed`;
    throw new SqlError({ status: 503, type: 'ServiceUnavailable', message });
  }
}
