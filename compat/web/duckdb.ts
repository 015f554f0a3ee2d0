// Runs tests with the DuckDB that compat/web/duckdb/ pins, in a copy of the checkout. Default: those of SQL and Iceberg.
//
//   node compat/run.ts web/duckdb [FILE...]
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';

const TESTS = [
  'test/web/{sql,iceberg,columns,store}/*.{test,long}.ts',
  'test/web/postgres/queries.test.ts',
  'test/web/mcp/{partial,tools}.test.ts',
  'test/server/iceberg-*.test.ts',
  'test/cli/commands/sql.test.ts',
];
/** Links would not do: Node looks for packages beside the real file. */
const COPIED = ['package.json', 'package-lock.json', 'tsconfig.json', 'bin', 'docs', 'sim', 'src', 'test', 'tools'];

const folder = temporaryDirectory('duckdb');
try {
  const env = { ...process.env, TEST_BUNDLED_WORKERS: 'true' };
  const options = { cwd: folder.path, stdio: 'inherit', env } as const;
  cpSync(join(repositoryRoot, 'compat/web/duckdb'), folder.path, { recursive: true });
  execFileSync('npm', ['ci', '--prefer-offline', '--ignore-scripts'], options);
  for (const name of readdirSync(join(repositoryRoot, 'node_modules'))) {
    const link = join(folder.path, 'node_modules', name);
    if (name !== '.cache' && !existsSync(link)) symlinkSync(join(repositoryRoot, 'node_modules', name), link);
  }
  for (const name of COPIED) cpSync(join(repositoryRoot, name), join(folder.path, name), { recursive: true });
  execFileSync(process.execPath, ['tools/bundle.mjs'], options);
  const tests = process.argv.length > 2 ? process.argv.slice(2) : TESTS;
  process.exitCode = spawnSync(process.execPath, ['tools/run-tests.ts', ...tests], options).status ?? 1;
} finally {
  folder.remove();
}
