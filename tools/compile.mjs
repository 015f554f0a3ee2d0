// Run by `npm ci` and when the package is installed from a git URL: compiles src/ to dist/, which `import
// 'chronik-stream'` loads, with its types. Checks types only with --check. Succeeds if the compiler is not
// installed (--omit=dev), since the commands work without dist/.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../', import.meta.url));
const compiler = join(root, 'node_modules/typescript-native/bin/tsc');
const dist = join(root, 'dist');

if (existsSync(compiler)) {
  // Others may load the old files meanwhile, so the folder is only replaced when the new one is complete.
  const made = `${dist}.${process.pid}`;
  const args = [compiler, '-p', join(root, 'tsconfig.build.json'), '--outDir', made];
  if (!process.argv.includes('--check')) args.push('--noCheck');
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit' });
  if (status === 0) {
    await rm(dist, { recursive: true, force: true });
    await rename(made, dist);
  } else {
    await rm(made, { recursive: true, force: true });
    process.exitCode = 1;
  }
} else {
  process.stderr.write(
    "import 'chronik-stream' will not work: the compiler that makes dist/ is not installed (--omit=dev)\n",
  );
}
