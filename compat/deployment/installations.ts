// Installs the packed package without its lock file, with the newest npm, pnpm and Yarn, on the Node.js of the checkout
// and the newest one, and uses it. The registry decides the versions, as it does for users.
//
//   npm run build && node compat/run.ts deployment/installations [PATTERN]      only the checks whose name matches
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { printTotals } from '../support/verdict.ts';

/** For each package manager: how it adds packages, and how it runs their commands. */
const MANAGERS = {
  npm: { add: 'install --prefer-offline --no-audit', exec: 'exec --no --' },
  pnpm: { add: 'add --store-dir ../store', exec: 'exec' },
  yarn: { add: 'add', exec: 'exec' },
};
const NEWEST_NODE = `node-${process.platform}-${process.arch}`;
const BUN = `@oven/bun-${process.platform}-${process.arch.replace('arm64', 'aarch64')}`;

const folder = temporaryDirectory('installations');
const tools = join(folder.path, 'tools/node_modules');

function run(cwd: string, line: string, variables: Record<string, string> = {}): string {
  const env = { ...process.env, ...variables };
  const { status, stdout, stderr } = spawnSync(line, { cwd, env, shell: true, encoding: 'utf8', timeout: 300_000 });
  assert.equal(status, 0, `${line} ended with ${status}\n${stdout}${stderr}`);
  return stdout.trim();
}

function newProject(name: string): string {
  const path = join(folder.path, name);
  mkdirSync(path);
  writeFileSync(join(path, 'package.json'), '{ "private": true, "type": "module" }');
  return path;
}

function installAndUse(manager: keyof typeof MANAGERS, project: string, nodeFolder: string): string {
  const { add, exec } = MANAGERS[manager];
  const variables = {
    PATH: `${nodeFolder}:${tools}/.bin:${process.env['PATH']}`,
    PNPM_CONFIG_REGISTRY: registry,
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_GLOBAL_FOLDER: join(folder.path, 'yarn-cache'),
    YARN_ENABLE_TELEMETRY: '0',
  };
  if (manager === 'yarn') writeFileSync(join(project, 'yarn.lock'), '');
  copyFileSync(join(import.meta.dirname, 'installations', 'use.mjs'), join(project, 'use.mjs'));
  run(project, `${manager} ${add} chronik-stream@file:../${tarball} @duckdb/node-api`, variables);
  return run(project, `${manager} ${exec} node use.mjs`, variables);
}

function refuseBun(): string {
  const project = newProject('bun');
  run(project, `npm ${MANAGERS.npm.add} ../${tarball} ${BUN}`);
  const start = `await (await import('chronik-stream/testing')).startTestServer()`;
  for (const program of [`-e "${start}"`, 'node_modules/.bin/chronik-server --version']) {
    const output = run(project, `! node_modules/${BUN}/bin/bun ${program} 2>&1`, { DO_NOT_TRACK: '1' });
    assert.match(output, /^(ConfigError: Chronik|chronik:) needs Node.js 26 or newer, but this is Bun/m);
  }
  return 'is told to use Node.js';
}

process.on('exit', () => folder.remove());
const registry = run(folder.path, 'npm config get registry');
run(newProject('tools'), `npm ${MANAGERS.npm.add} npm pnpm @yarnpkg/cli-dist ${NEWEST_NODE}`);
const pack = `${tools}/.bin/npm pack --silent --ignore-scripts --pack-destination ${folder.path}`;
const tarball = run(repositoryRoot, pack).split('\n').at(-1)!;

const checks = new Map([['bun', refuseBun]]);
for (const [node, path] of Object.entries({ own: dirname(process.execPath), newest: `${tools}/${NEWEST_NODE}/bin` })) {
  for (const manager of ['npm', 'pnpm', 'yarn'] as const)
    checks.set(`${manager}-${node}`, () => installAndUse(manager, newProject(`${manager}-${node}`), path));
}
const chosen = [...checks].filter(([name]) => new RegExp(process.argv[2] ?? '').test(name));
let failures = 0;
for (const [name, check] of chosen) {
  try {
    console.log(`ok      ${name}: ${check()}`);
  } catch (error) {
    failures++;
    console.log(`FAILED  ${name}: ${(error as Error).message}`);
  }
}
printTotals(chosen.length - failures, failures);
