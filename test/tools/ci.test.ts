import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { BUDGET_SECONDS, durationOf, planFor, shouldStart } from '../../tools/ci/plan.ts';
import { describeSummary, namesOf } from '../../tools/ci/report.ts';
import { StageRunner } from '../../tools/ci/stage-runner.ts';
import { STAGES, type Stage } from '../../tools/ci/stages.ts';
import { SLOW_TESTS } from '../../tools/slow-tests.ts';

const wide = STAGES.filter(({ when }) => typeof when !== 'string');

test('a change of a page runs only the required stages', () => {
  const { required, optional, deferred } = planFor(STAGES, new Map([['docs/sql.md', 100]]), 1);
  assert.equal(namesOf(required), 'test long-tests package structure seeds model manual promise clients upgrade');
  assert.deepEqual([...optional, ...deferred], []);
});

test('a change of the links runs their stages', () => {
  const { optional } = planFor(STAGES, new Map([['src/links/admin.ts', 3]]), 1);
  assert.deepEqual(optional.map(({ name }) => name).sort(), ['links', 'sim-links']);
});

test('if everything has changed, each run fits its budget, names the rest, and every stage gets its turn', () => {
  const turns = new Set<Stage>();
  for (let seed = 0; seed < 60; seed++) {
    const { required, optional, deferred } = planFor(STAGES, undefined, seed);
    assert.ok(durationOf([...required, ...optional]) <= BUDGET_SECONDS);
    assert.deepEqual(new Set([...optional, ...deferred]), new Set(wide));
    for (const stage of optional) turns.add(stage);
  }
  assert.deepEqual(turns, new Set(wide));
});

test('a late or slow run defers an optional stage, but never a required one', () => {
  const stage = (name: string): Stage => ({ name, when: 'always', seconds: 100, commands: [] });
  const [finished, required, optional] = [stage('finished'), stage('required'), stage('optional')];
  const plan = { required: [finished, required], optional: [optional], deferred: [] };
  const cachedSetup = { stage: stage('setup'), seconds: 1 };
  const starts = (next: Stage, seconds: number, left: number) =>
    shouldStart(next, plan, [cachedSetup, { stage: finished, seconds }], BUDGET_SECONDS - left);
  assert.deepEqual([starts(optional, 50, 200), starts(optional, 50, 199)], [true, false]);
  assert.deepEqual([starts(optional, 200, 400), starts(optional, 200, 399)], [true, false]);
  assert.equal(starts(required, 200, -1), true);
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
  const run = promisify(execFile)(process.execPath, ['tools/ci/main.ts', 'crsh']);
  await assert.rejects(run, { code: 1, stderr: /'crsh' is invalid.*The stages are: .*crash/ });
});
