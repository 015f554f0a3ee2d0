import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { BUDGET_SECONDS, durationOf, planFor } from '../../tools/ci/plan.ts';
import { describeSummary, namesOf } from '../../tools/ci/report.ts';
import { StageRunner } from '../../tools/ci/stage-runner.ts';
import { STAGES, type Stage } from '../../tools/ci/stages.ts';
import { commitSeed } from '../../tools/commit-seed.ts';
import { SLOW_TESTS } from '../../tools/slow-tests.ts';

const wide = STAGES.filter(({ when }) => typeof when !== 'string');

const EVERY_RUN = 'test long-tests package structure seeds model manual promise clients upgrade';
const ci = (...options: string[]) => promisify(execFile)(process.execPath, ['tools/ci/main.ts', ...options]);

test('a change of a page runs only the stages of every run', () => {
  const { stages, deferred } = planFor(STAGES, new Map([['docs/sql.md', 100]]));
  assert.deepEqual([namesOf(stages), deferred], [EVERY_RUN, []]);
});

test('a change of the links runs their stages', () => {
  const { stages } = planFor(STAGES, new Map([['src/links/admin.ts', 3]]));
  assert.equal(namesOf(stages), `${EVERY_RUN} sim-links links`);
});

for (const module of ['log', 'raft', 'replication']) {
  test(`one changed line of ${module}/ runs the crash test and the simulator, whatever else has changed`, () => {
    const others = ['ui/app.tsx', 'deploy/helm/a', 'src/links/a', 'wrappers/a', 'test/sim/findings/a', 'compat/chaos'];
    const changes = new Map(others.map((file) => [file, 10_000])).set(`src/${module}/index.ts`, 1);
    const names = planFor(STAGES, changes).stages.map(({ name }) => name);
    for (const name of ['crash', 'sim-raft', 'sim-cluster', 'sim-store']) assert.ok(names.includes(name), name);
  });
}

test('if everything has changed, the run fits its budget, and names the rest', () => {
  const { stages, deferred } = planFor(STAGES, undefined);
  assert.ok(durationOf(stages) <= BUDGET_SECONDS);
  assert.deepEqual(new Set(deferred), new Set(wide.filter((stage) => !stages.includes(stage))));
});

test('the seed does not choose the stages, and follows the commit only with --all', async () => {
  const [usual, seeded, all] = await Promise.all([ci('--plan'), ci('--plan', '--seed', '77'), ci('--plan', '--all')]);
  assert.match(usual.stdout, /^seed 1; /m);
  assert.equal(seeded.stdout, usual.stdout.replace('seed 1; ', 'seed 77; '));
  assert.ok(all.stdout.startsWith(`seed ${commitSeed()}; `));
});

test('the quick stages install nothing', () => {
  for (const { when, needs } of STAGES) if (when === 'quick') assert.equal(needs, undefined);
});

test('every path of a stage exists', () => {
  const paths = new Set(wide.flatMap(({ when }) => when));
  assert.deepEqual(
    [...paths].filter((path) => globSync(`${path}*`).length === 0),
    [],
  );
});

test('some stage runs each program of compat/ and bench/, and each long test', () => {
  const scripts = globSync('.ci/stages/*').map((file) => readFileSync(file, 'utf8'));
  const commands = [...STAGES.flatMap((stage) => stage.commands), ...scripts].join('\n');
  const run = new Set(globSync(commands.match(/(compat|bench|test)\/[\w/*.!(|)-]+\.ts/g) ?? []));
  const sources = globSync('{compat,bench}/**/*.ts', { exclude: ['**/node_modules'] });
  const text = sources.map((file) => readFileSync(file, 'utf8')).join('\n');
  const isModule = (file: string): boolean =>
    new RegExp(`from '\\.[./]*(bench/|compat/)?${file.split('/')[1]}'`).test(text);
  const programs = [
    ...globSync('{compat,bench}/*.ts').filter((file) => !isModule(file)),
    ...globSync('test/**/*.long.ts'),
  ];
  // acls.ts records Kafka's answers for a unit test, and checks nothing.
  assert.deepEqual(
    programs.filter((file) => !run.has(file)),
    ['compat/acls.ts'],
  );
});

test('a default run has the slow tests that `npm test` leaves out', () => {
  assert.ok(STAGES.some(({ when, commands }) => when === 'always' && commands.join().includes('test:unit -- --slow ')));
  assert.deepEqual(globSync(SLOW_TESTS).sort(), SLOW_TESTS);
});

const onLinux = { skip: process.platform !== 'linux' };

test('a stage ends at its first failing command, and the summary says how to repeat it', onLinux, async () => {
  const runner = new StageRunner(42);
  const stage: Stage = {
    name: 'broken',
    when: 'all',
    seconds: 1,
    commands: ['echo seed $SEED', 'false | true', 'echo no'],
  };
  const result = await runner.run(stage);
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
  assert.match(summary, /DEFERRED .*\.ci\/run sim-raft\n.*\.ci\/run --seed 42 broken\n.*\n0 passed, 1 failed$/);
});

test('an unknown stage is an error', async () => {
  await assert.rejects(ci('crsh'), { code: 1, stderr: /'crsh' is invalid.*The stages are: .*crash/ });
});
