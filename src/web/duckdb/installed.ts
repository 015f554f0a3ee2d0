import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** An optional package, because its 95 MB exceed everything else together. */
export const DUCKDB_PACKAGE = '@duckdb/node-api';

/** The version of the lock file and the image. */
const RECOMMENDED = '2.0.1-r.2';

/**
 * Other releases are refused: queries are checked, translated and narrowed by their syntax trees, so a change of that
 * format could give wrong results without an error.
 */
const SUPPORTED = /^2\.0\.[1-9]/;

/** Returns what to do if a module at `from` finds no supported DuckDB, as the end of the sentence "… needs". */
export function missingDuckDb(from = import.meta.url): string | undefined {
  const advice = `run npm install ${DUCKDB_PACKAGE}@${RECOMMENDED} where Chronik is installed`;
  const manifest = findManifest(from);
  if (manifest === undefined) return `the package ${DUCKDB_PACKAGE}: ${advice}`;
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly version: string };
  if (SUPPORTED.test(version)) return undefined;
  return `${DUCKDB_PACKAGE} 2.0.1 or a later patch, but finds ${version}: ${advice}`;
}

function findManifest(from: string): string | undefined {
  const { resolve } = createRequire(from);
  // Node caches a resolution until it exits, but DuckDB runs in a new process, which sees a later installation.
  const paths = (resolve.paths(DUCKDB_PACKAGE) ?? []).map((folder) => join(folder, DUCKDB_PACKAGE, 'package.json'));
  try {
    // Yarn's Plug'n'Play has no such folders.
    return paths.find((path) => existsSync(path)) ?? resolve(`${DUCKDB_PACKAGE}/package.json`);
  } catch {
    return undefined;
  }
}
