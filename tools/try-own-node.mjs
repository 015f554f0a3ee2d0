// Run by `npm ci`: fails if the Node that the checkout brings along cannot run. Starting `node` does not show that: where the loader of
// glibc is missing, the shell goes on to the next one on the PATH.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const own = fileURLToPath(new URL('../node_modules/node/bin/node', import.meta.url));
if (process.platform !== 'win32' && existsSync(own) && spawnSync(own, ['--version']).status !== 0) process.exit(1);
