import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { fileOf, PROGRAMS } from '../../compat/support/programs.ts';
import type { Check } from '../../tools/ci/check.ts';
import { CheckRunner } from '../../tools/ci/check-runner.ts';
import { BUDGET_SECONDS, durationOf, planFor } from '../../tools/ci/plan.ts';
import { describeSummary, namesOf } from '../../tools/ci/report.ts';
import { CHECKS, SUITES } from '../../tools/ci/suites/index.ts';
import { commitSeed } from '../../tools/commit-seed.ts';
import { SLOW_TESTS } from '../../tools/slow-tests.ts';

const wide = CHECKS.filter(({ when }) => typeof when !== 'string');

const EVERY_RUN = [
  'basics/test basics/long-tests basics/package basics/structure basics/manual',
  'releases/interface-and-data releases/upgrade protocol/clients simulator/seeds simulator/model',
].join(' ');
const beyondEveryRun = (checks: readonly Check[]): string => namesOf(checks.filter((check) => wide.includes(check)));
const ci = (...options: string[]) => promisify(execFile)(process.execPath, ['tools/ci/main.ts', ...options]);

test('a change of a page runs only the checks of every run', () => {
  const { checks, deferred } = planFor(CHECKS, ['docs/sql.md']);
  assert.deepEqual([namesOf(checks), deferred], [EVERY_RUN, []]);
});

test('a change of the links runs their checks', () => {
  const { checks } = planFor(CHECKS, ['src/links/admin.ts']);
  assert.equal(beyondEveryRun(checks), 'cluster/links simulator/links');
});

for (const module of ['log', 'raft', 'replication']) {
  test(`one changed file of ${module}/ runs the crash test and the simulator, whatever else has changed`, () => {
    const others = ['ui/app.tsx', 'deploy/helm/a', 'src/links/a', 'src/tiering/a', 'compat/cluster/chaos', '.github/a'];
    const names = planFor(CHECKS, [...others, `src/${module}/index.ts`]).checks.map(({ name }) => name);
    for (const name of ['storage/crash', 'simulator/raft', 'simulator/cluster', 'simulator/store'])
      assert.ok(names.includes(name), name);
  });
}

test('if everything has changed, the run fits its budget, and names the rest', () => {
  const { checks, deferred } = planFor(CHECKS, undefined);
  assert.ok(durationOf(checks) <= BUDGET_SECONDS);
  assert.equal(
    beyondEveryRun(checks),
    'basics/workflows storage/crash storage/object-store cluster/losses simulator/raft simulator/cluster simulator/store',
  );
  assert.deepEqual(new Set(deferred), new Set(wide.filter((check) => !checks.includes(check))));
});

test('the seed does not choose the checks, and follows the commit only with --all', async () => {
  const [usual, seeded, all] = await Promise.all([ci('--plan'), ci('--plan', '--seed', '77'), ci('--plan', '--all')]);
  assert.match(usual.stdout, /^seed 1; /m);
  assert.equal(seeded.stdout, usual.stdout.replace('seed 1; ', 'seed 77; '));
  assert.ok(all.stdout.startsWith(`seed ${commitSeed()}; `));
});

test('a name stands for a whole suite or one check, and --without leaves out either', async () => {
  const { stdout } = await ci(
    '--plan',
    'releases',
    'web',
    'storage/crash',
    '--without',
    'web',
    '--without',
    'releases/upgrade',
  );
  assert.match(stdout, /^storage +crash +-\ncluster +- +-\nreleases +interface-and-data way-back older-upgrades +-$/m);
  assert.match(stdout, /^web +- +-$/m);
});

test('--changed leaves out the checks of a suite that run only with --all', async () => {
  const { stdout } = await ci('--plan', '--changed', 'releases');
  assert.match(stdout, /^basics +- +-$/m);
  assert.match(stdout, /^releases +interface-and-data upgrade( way-back)? +-$/m);
});

test('the hosted workflow has a job for each suite', () => {
  const { jobs } = parse(readFileSync('.github/workflows/linux.yml', 'utf8'));
  assert.deepEqual(
    jobs.checks.strategy.matrix.suite,
    SUITES.map(({ name }) => name),
  );
});

test('compat/run.ts knows each program in the folders of the suites', () => {
  const files = globSync(`compat/{${SUITES.map(({ name }) => name).join()}}/*.{ts,sh}`);
  assert.deepEqual([...PROGRAMS.keys()].map((name) => relative('.', fileOf(name))).sort(), files.sort());
});

test('the quick checks install nothing', () => {
  for (const { when, needs } of CHECKS) if (when === 'quick') assert.equal(needs, undefined);
});

test('every path of a check exists', () => {
  const paths = new Set(wide.flatMap(({ when }) => when));
  assert.deepEqual(
    [...paths].filter((path) => globSync(`${path}*`).length === 0),
    [],
  );
});

test('some check runs each program of compat/ and bench/, and each long test', () => {
  const scripts = globSync('.ci/checks/*').map((file) => readFileSync(file, 'utf8'));
  const commands = [...CHECKS.flatMap((check) => check.commands), ...scripts].join('\n');
  const started = [...commands.matchAll(/compat\/run\.ts (\S+)/g)].map(([, name]) => name);
  // These programs record the answers of other servers for unit tests, and check nothing.
  const recorders = ['protocol/record-acls', 'protocol/record-compression', 'web/record-opensearch'];
  assert.deepEqual(new Set([...started, ...recorders]), new Set(PROGRAMS.keys()));
  const run = new Set(globSync(commands.match(/(bench|test)\/[\w/*.!(|)-]+\.ts/g) ?? []));
  const sources = globSync('{compat,bench}/**/*.ts', { exclude: ['**/node_modules'] });
  const text = sources.map((file) => readFileSync(file, 'utf8')).join('\n');
  const isModule = (file: string): boolean => new RegExp(`from '\\.[./]*(bench/)?${file.split('/')[1]}'`).test(text);
  const programs = [...globSync('bench/*.ts').filter((file) => !isModule(file)), ...globSync('test/**/*.long.ts')];
  assert.deepEqual(
    programs.filter((file) => !run.has(file)),
    [],
  );
});

test('a default run has the slow tests that `npm test` leaves out', () => {
  assert.ok(CHECKS.some(({ when, commands }) => when === 'always' && commands.join().includes('test:unit -- --slow ')));
  assert.deepEqual(globSync(SLOW_TESTS).sort(), SLOW_TESTS);
});

const onLinux = { skip: process.platform !== 'linux' };

test('a check ends at its first failing command, and the summary says how to repeat it', onLinux, async () => {
  const runner = new CheckRunner(42);
  const check: Check = {
    name: 'some/broken',
    shows: '',
    when: 'all',
    seconds: 1,
    commands: ['echo seed $SEED', 'false | true', 'echo no'],
  };
  const result = await runner.run(check);
  runner.removeLogs();
  assert.deepEqual([result.hasPassed, result.lines], [false, ['seed 42']]);
  const summary = describeSummary({
    results: [result],
    deferred: [wide[0]!],
    excluded: [],
    seed: 42,
    seconds: 1,
    logFolder: '',
  });
  assert.match(
    summary,
    /DEFERRED .*\.ci\/run basics\/workflows\n.*\.ci\/run --seed 42 some\/broken\n.*\n0 passed, 1 failed$/,
  );
});

test('an unknown check is an error', async () => {
  await assert.rejects(ci('crsh'), { code: 1, stderr: /'crsh' is invalid.*The suites are: .*storage/ });
  await assert.rejects(ci('crash'), { code: 1, stderr: /Similar checks are: storage\/crash$/m });
});
