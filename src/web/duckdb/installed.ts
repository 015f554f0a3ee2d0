import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** An optional package, because its 70 MB exceed everything else together. */
export const DUCKDB_PACKAGE = '@duckdb/node-api';

/** Returns what to do if a module at `from` cannot load DuckDB, as the end of the sentence "… needs". */
export function missingDuckDb(from = import.meta.url): string | undefined {
  const { resolve } = createRequire(from);
  try {
    resolve(DUCKDB_PACKAGE);
    return undefined;
  } catch {
    // Node caches a failed resolution until it exits, but DuckDB runs in a new process.
    const folders = resolve.paths(DUCKDB_PACKAGE) ?? [];
    if (folders.some((folder) => existsSync(join(folder, DUCKDB_PACKAGE, 'package.json')))) return undefined;
    return `the package ${DUCKDB_PACKAGE}: run npm install ${DUCKDB_PACKAGE} where Chronik is installed`;
  }
}
