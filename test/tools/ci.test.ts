import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob, relative } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { fileOf, PROGRAMS } from '../../compat/support/programs.ts';
import type { Check } from '../../tools/ci/check.ts';
import { Checkout } from '../../tools/ci/checkout.ts';
import { Ci } from '../../tools/ci/ci.ts';
import { secondsOf } from '../../tools/ci/durations.ts';
import { slowdownOf } from '../../tools/ci/perform.ts';
import { BUDGET_SECONDS, durationOf, type Machine, planEach, planWithin } from '../../tools/ci/plan.ts';
import type { Verdict } from '../../tools/ci/records.ts';
import { namesOf } from '../../tools/ci/report.ts';
import { CHECKS, SUITES } from '../../tools/ci/suites/index.ts';

const onLinux = { skip: process.platform !== 'linux' };
/** What `npm ci` takes before the plan is made. */
const NPM_SECONDS = 90;
const folder = mkdtempSync(join(tmpdir(), 'chronik-ci-test-'));
after(() => rmSync(folder, { recursive: true }));

const ci = (...options: string[]) =>
  promisify(execFile)(process.execPath, ['tools/ci/main.ts', ...options], {
    env: { ...process.env, CI_RECORDS: join(folder, 'none') },
  });
const inTurn = (name: string, ...commands: string[]): Check => ({ name, shows: '', commands });
const required = (name: string, ...commands: string[]): Check => ({ ...inTurn(name, ...commands), when: 'always' });
const verdictAt = (atMs: number, isPassed = true): Verdict => ({
  isPassed,
  atMs,
  commit: undefined,
  seed: 1,
  seconds: 1,
  notes: '',
});

/** A small repository on a new machine. With `origin`, it is a clone of that. */
class Project {
  readonly root = mkdtempSync(join(folder, 'checkout-'));
  readonly #checks: readonly Check[];
  output = '';

  constructor(checks: readonly Check[], origin?: Project) {
    this.#checks = checks;
    this.git(...(origin === undefined ? ['init'] : ['clone', origin.root, '.']));
    if (origin === undefined) this.commit('first', { 'package.json': '{"version":"1.0.0"}', state: 'good' });
  }

  git(...words: string[]): void {
    const settings = ['user.name=test', 'user.email=test@localhost', 'commit.gpgsign=false'];
    execFileSync('git', [...settings.flatMap((each) => ['-c', each]), ...words], { cwd: this.root, stdio: 'pipe' });
  }

  commit(subject: string, files: Readonly<Record<string, string>> = {}): void {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.root, name), text);
    this.git('add', '--all');
    this.git('commit', '--message', subject);
  }

  /** One start of `.ci/run`, which is interrupted during the check after `stopAfter`. */
  start({ stopAfter = '', build = 'true', elapsedSeconds = 0 } = {}): Ci {
    const stop = new AbortController();
    this.output = '';
    return new Ci({
      checkout: new Checkout(this.root),
      checks: this.#checks,
      build: inTurn('build', build),
      installation: 'true',
      folder: `${this.root}-machine`,
      signal: stop.signal,
      elapsedSeconds: () => elapsedSeconds,
      print: (text) => {
        this.output += `${text}\n`;
        if (text.startsWith(`=== ${stopAfter} `)) setImmediate(() => stop.abort());
      },
    });
  }

  runDefault(options?: Parameters<Project['start']>[0]): Promise<boolean> {
    const started = this.start(options);
    return started.run(planWithin(BUDGET_SECONDS, this.#checks, started.machine), {
      seed: 42,
      endSeconds: BUDGET_SECONDS,
    });
  }

  assertNoRelease(reason: RegExp): void {
    assert.equal(this.start().verifyRelease(), false);
    assert.match(this.output, reason);
  }
}

test('on a new machine, a default run fits into its budget, and names all other checks', () => {
  const machine: Machine = { verdicts: {}, isInstalled: () => false };
  const plan = planWithin(BUDGET_SECONDS - NPM_SECONDS, CHECKS, machine);
  assert.ok(NPM_SECONDS + durationOf([...plan.required, ...plan.optional], machine) <= BUDGET_SECONDS);
  for (const name of ['basics/test', 'storage/short-crash', 'cluster/short-chaos', 'releases/upgrade'])
    assert.ok(namesOf(plan.required).split(' ').includes(name), name);
  assert.deepEqual(new Set([...plan.required, ...plan.optional, ...plan.deferred]), new Set(CHECKS));
});

test('after the required checks comes one that has failed, then those whose last pass is oldest', () => {
  const checks = [...['new', 'old', 'never', 'failed'].map((name) => inTurn(name)), required('required')];
  const verdicts = { new: verdictAt(30), old: verdictAt(20), failed: verdictAt(40, false), required: verdictAt(50) };
  const machine = { verdicts, isInstalled: () => true };
  const plan = planWithin(durationOf(checks.slice(1), machine), checks, machine);
  assert.deepEqual([plan.required, plan.optional, plan.deferred].map(namesOf), ['required', 'failed never old', 'new']);
});

test('a release passes after --all was interrupted, and continued on another machine', onLinux, async () => {
  const [go, log] = [join(folder, 'go'), join(folder, 'log')];
  const checks = [
    required('some/first', `echo first >> ${log}`, 'echo WIDENED: a limit'),
    inTurn('some/second', "trap 'exit 0' TERM", `until [ -e ${go} ]; do sleep 0.05; done`),
    { ...inTurn('some/third', `cat state >> ${log}`), when: 'all' as const },
  ];
  const first = new Project(checks);
  first.assertNoRelease(/^some\/third has not run in .ci\/run --all\n0 passed, 3 failed$/m);
  assert.equal(await first.start({ stopAfter: 'some/first' }).runAll(checks), false);
  assert.match(first.output, /^NOT FINISHED.*: some\/second some\/third\n.*\n2 passed, 2 failed$/m);
  first.assertNoRelease(/^some\/second has not run/m);
  first.commit('work goes on', { state: 'later' });

  const second = new Project(checks, first);
  writeFileSync(go, '');
  assert.equal(await second.start().runAll(checks), true);
  assert.equal(readFileSync(log, 'utf8'), 'first\ngood', 'each check has run once, at the first commit');
  second.commit('record the verdicts');
  second.assertNoRelease(/^some\/first has not run at HEAD.*\n2 passed, 1 failed$/m);
  assert.equal(await second.runDefault(), true);
  assert.equal(second.start().verifyRelease(), true);
  assert.match(
    second.output,
    /^some\/first: WIDENED.*\n.*\n\w+ record the verdicts\n\w+ work goes on\n3 passed, 0 failed\n$/,
  );

  writeFileSync(join(second.root, 'state'), 'edited');
  second.assertNoRelease(/^some\/first has not run at HEAD/m);
  second.commit('the next release', { 'package.json': '{"version":"1.1.0"}' });
  second.assertNoRelease(/^0 passed, 3 failed$/m);
});

test('a release fails for a failed check, until it passes at a later commit', onLinux, async () => {
  const checks = [required('some/fine', 'true'), inTurn('some/broken', 'grep good state')];
  const project = new Project(checks);
  project.commit('break it', { state: 'bad' });
  assert.equal(await project.start().runAll(checks), false);
  project.commit('fix it', { state: 'good' });
  assert.equal(await project.runDefault(), true);
  project.assertNoRelease(/^some\/broken has failed in .ci\/run --all\n1 passed, 1 failed$/m);
  assert.equal(namesOf(project.start().planAll(checks, false).plan.required), 'some/broken');
  assert.equal(await project.start().runAll(checks), true);
  assert.equal(project.start().verifyRelease(), true);

  await project.start({ stopAfter: 'build' }).runAll(checks, true);
  project.assertNoRelease(/^some\/broken has not run in/m);
  assert.equal(await project.start().runAll(checks), true);

  project.commit('break it again', { state: 'bad' });
  assert.equal(await project.runDefault(), false);
  project.assertNoRelease(/^some\/broken has failed at HEAD/m);
  project.git('checkout', '--orphan', 'unrelated');
  project.commit('another history');
  project.assertNoRelease(/^some\/fine has not run in .ci\/run --all$/m);
});

test('a failure keeps its output, and says how to repeat it', onLinux, async () => {
  const project = new Project([required('some/broken', 'echo seed $SEED', 'false | true', 'echo no')]);
  assert.equal(await project.runDefault(), false);
  const [, logFile] = /output in (\S+); .*\.ci\/run --seed 42 some\/broken\n.*\n1 passed, 1 failed\n$/.exec(
    project.output,
  )!;
  assert.equal(readFileSync(logFile!, 'utf8'), 'seed 42\n');
});

test('after a failed build, the checks count as failed', onLinux, async () => {
  const project = new Project([required('some/check')]);
  assert.equal(await project.runDefault({ build: 'false' }), false);
  assert.match(project.output, /^NOT FINISHED.*: some\/check\n.*\n.*\n0 passed, 2 failed$/m);
});

test('a run that is late starts no optional check that cannot fit, but each required one', onLinux, async () => {
  const project = new Project([required('some/required'), inTurn('some/optional')]);
  assert.equal(await project.runDefault({ elapsedSeconds: BUDGET_SECONDS - secondsOf('some/optional') + 1 }), true);
  assert.match(project.output, /^DEFERRED .*\.ci\/run some\/optional\n.*\n2 passed, 0 failed$/m);
});

test('a machine that is slower than recorded expects the same of the next check', () => {
  const after = (times: number): number =>
    slowdownOf([
      { check: inTurn('setup'), seconds: 5000 },
      { check: inTurn('basics/test'), seconds: times * secondsOf('basics/test') },
    ]);
  assert.deepEqual([after(0.5), after(2)], [1, 2]);
});

test('a pass belongs to no commit if a file changes during the run', onLinux, async () => {
  const project = new Project([]);
  await project.start().run(planEach([required('some/check', 'touch new')]), { seed: 1 });
  const { isPassed, commit } = project.start().machine.verdicts['some/check']!;
  assert.deepEqual([isPassed, commit], [true, undefined]);
});

test('--release fails on a machine that has run nothing', async () => {
  await assert.rejects(ci('--release'), { code: 1, stdout: /^basics\/test has .*\n\d+ passed, \d+ failed\n$/ms });
});

test('a name stands for a whole suite or one check, and --without leaves out either', async () => {
  const names = ['releases', 'web', 'storage/crash', '--without', 'web', '--without', 'releases/upgrade'];
  assert.match(
    (await ci('--plan', ...names)).stdout,
    /^seed 1; .*\nstorage +runs +crash\nreleases +runs +newest-data interface-and-data previous-manual way-back older-upgrades\nEXCLUDED .* releases\/upgrade\n$/,
  );
  assert.ok(!existsSync(join(folder, 'none')));
});

test('--fit leaves out the checks of a suite that run only with --all', async () => {
  assert.match((await ci('--plan', '--fit', 'releases')).stdout, /^releases +deferred +older-upgrades$/m);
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

test('some check runs each program of compat/ and bench/, and each long test', () => {
  const scripts = globSync('.ci/checks/*').map((file) => readFileSync(file, 'utf8'));
  const commands = [...CHECKS.flatMap((check) => check.commands), ...scripts].join('\n');
  const started = [...commands.matchAll(/compat\/run\.ts (\S+)/g)].map(([, name]) => name);
  // These programs start other servers, or record their answers for unit tests, and check nothing.
  const recorders = [
    'protocol/record-acls',
    'protocol/record-compression',
    'web/record-opensearch',
    'web/with-opensearch',
  ];
  assert.deepEqual(new Set([...started, ...recorders]), new Set(PROGRAMS.keys()));
  const run = new Set(globSync(commands.match(/(bench|test)\/[\w/*.!@(|)-]+\.ts/g) ?? []));
  const sources = globSync('{compat,bench}/**/*.ts', { exclude: ['**/node_modules'] });
  const text = sources.map((file) => readFileSync(file, 'utf8')).join('\n');
  const isModule = (file: string): boolean => new RegExp(`from '\\.[./]*(bench/)?${file.split('/')[1]}'`).test(text);
  const programs = [...globSync('bench/*.ts').filter((file) => !isModule(file)), ...globSync('test/**/*.long.ts')];
  assert.deepEqual(
    programs.filter((file) => !run.has(file)),
    [],
  );
});

test('one check runs each slow test that `npm test` leaves out', () => {
  const patterns = CHECKS.flatMap(({ commands }) => /--slow=([^']+)/.exec(commands.join())?.[1] ?? []);
  const countOf = (file: string): number => patterns.filter((pattern) => matchesGlob(file, pattern)).length;
  assert.deepEqual(
    globSync('test/**/*.slow.ts').filter((file) => countOf(file) !== 1),
    [],
  );
});

test('an unknown check is an error', async () => {
  await assert.rejects(ci('crsh'), { code: 1, stderr: /'crsh' is invalid.*The suites are: .*storage/ });
  await assert.rejects(ci('crash'), { code: 1, stderr: /Similar checks are: storage\/crash$/m });
});
