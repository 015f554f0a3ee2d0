// Builds everything that a checkout, the package and the image run: the bundle of the commands, the console, and dist/. With --strict, a
// missing tool or a type error fails the build; `npm ci --omit=dev` has no tools and runs the sources.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const pathOf = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const isStrict = process.argv.includes('--strict');

for (const step of [
  ['tools/bundle.mjs'],
  ['tools/bundle-ui.mjs'],
  ['tools/compile.mjs', ...(isStrict ? ['--check'] : [])],
]) {
  const { status } = spawnSync(process.execPath, [pathOf(step[0]), ...step.slice(1)], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
const missing = ['bundle/main.js', 'bundle/ui/index.html', 'dist/main.js'].filter((path) => !existsSync(pathOf(path)));
if (isStrict && missing.length > 0) {
  process.stderr.write(`The build has not made ${missing.join(', ')}. Install its tools with npm ci.\n`);
  process.exit(1);
}
