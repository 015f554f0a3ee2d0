import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, matchesGlob, relative } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { fileOf, PROGRAMS } from '../../compat/support/programs.ts';
import type { Check } from '../../tools/ci/check.ts';
import { CheckRunner } from '../../tools/ci/check-runner.ts';
import { secondsOf } from '../../tools/ci/durations.ts';
import { Inputs } from '../../tools/ci/inputs.ts';
import { perform, slowdownOf } from '../../tools/ci/perform.ts';
import {
  BUDGET_SECONDS,
  durationOf,
  LIMIT_SECONDS,
  needsOf,
  type Plan,
  planAll,
  planWithin,
} from '../../tools/ci/plan.ts';
import { Records } from '../../tools/ci/records.ts';
import { describeSummary, namesOf } from '../../tools/ci/report.ts';
import { CHECKS, SUITES } from '../../tools/ci/suites/index.ts';
import { SLOW_TESTS } from '../../tools/slow-tests.ts';

const onLinux = { skip: process.platform !== 'linux' };
const wide = CHECKS.filter(({ when }) => typeof when !== 'string');
const folder = mkdtempSync(join(tmpdir(), 'chronik-ci-test-'));
after(() => rmSync(folder, { recursive: true }));

const ci = (...options: string[]) =>
  promisify(execFile)(process.execPath, ['tools/ci/main.ts', ...options], {
    env: { ...process.env, CI_RECORDS: join(folder, 'none') },
  });
const checkOf = (name: string, ...commands: string[]): Check => ({ name, shows: '', when: 'always', commands });

/** A small checkout, on a machine without records. */
class Checkout {
  readonly root = mkdtempSync(join(folder, 'checkout-'));
  readonly records = new Records(`${this.root}-records`);
  #changes = 0;

  constructor() {
    execFileSync('git', ['init', '--quiet'], { cwd: this.root });
    this.change('src/log/index.ts');
  }

  change(file: string): void {
    mkdirSync(dirname(join(this.root, file)), { recursive: true });
    writeFileSync(join(this.root, file), `${this.#changes++}`);
  }

  get situation() {
    return { inputs: new Inputs(this.root), records: this.records };
  }

  plan(): Plan {
    return planWithin(BUDGET_SECONDS, CHECKS, this.situation);
  }

  /** Records what a successful run of the plan would. */
  pass({ required, optional, deferred }: Plan = planAll(CHECKS, this.situation)): void {
    const { inputs } = this.situation;
    for (const check of [...required, ...optional])
      this.records.addPass(check.name, { ...inputs.of(check), seed: 1, seconds: 1, atMs: Date.now(), notes: [] });
    for (const step of needsOf([...required, ...optional])) this.records.addInstallation(step);
    for (const { name } of deferred) this.records.addDeferral(name);
  }

  /** Really runs the plan, and returns its summary. */
  async run(plan: Plan, { stopAfter = '', build = 'true', secondsLeft = LIMIT_SECONDS } = {}): Promise<string> {
    const runner = new CheckRunner(42, join(this.records.folder, 'logs'));
    const outcome = await perform(plan, {
      ...this.situation,
      runner,
      currentInputs: () => new Inputs(this.root),
      build: checkOf('build', build),
      needs: [],
      setup: () => assert.fail(),
      secondsLeft: () => secondsLeft,
      print: (text) => {
        // By then, the next check has started.
        if (text.startsWith(`=== ${stopAfter} `)) setImmediate(() => runner.stop());
      },
    });
    return describeSummary({ ...outcome, excluded: [], seed: 42, seconds: 1 });
  }
}

const KILLS_CHAOS_UPGRADE = ['basics/test', 'storage/short-crash', 'cluster/short-chaos', 'releases/upgrade'];

test('a change of a page runs only the checks that read it', () => {
  const checkout = new Checkout();
  checkout.pass();
  checkout.change('docs/runbook.md');
  const { required, optional, deferred } = checkout.plan();
  assert.deepEqual([namesOf(required), optional, deferred], ['basics/test basics/package basics/manual', [], []]);
});

for (const [file, readers] of [
  ['sim/client/kafka-client.ts', ['simulator/seeds', 'simulator/cluster', 'basics/long-tests']],
  ['bench/README.md', ['benchmarks/main']],
  ['deploy/helm/chronik/values.yaml', ['deployment/image', 'deployment/kubernetes']],
  ['ui/src/main.tsx', ['web/console', 'basics/package']],
] as const) {
  test(`a change of ${file} cancels only the passes of checks that read it`, () => {
    const checkout = new Checkout();
    checkout.pass();
    checkout.change(file);
    const again = namesOf(planAll(CHECKS, checkout.situation).required).split(' ');
    assert.deepEqual(
      readers.filter((name) => !again.includes(name)),
      [],
    );
    assert.deepEqual(
      again.filter((name) => /^(storage|cluster|protocol|releases)\//.test(name)),
      [],
    );
  });
}

for (const module of ['log', 'raft', 'replication']) {
  test(`a change of ${module}/ gets kills, chaos, an upgrade and the simulator within the budget`, () => {
    const checkout = new Checkout();
    checkout.pass();
    checkout.change(`src/${module}/index.ts`);
    const { required, optional, reused } = checkout.plan();
    for (const name of [...KILLS_CHAOS_UPGRADE, 'basics/long-tests', 'simulator/raft', 'simulator/cluster'])
      assert.ok(
        namesOf([...required, ...optional])
          .split(' ')
          .includes(name),
        name,
      );
    assert.ok(durationOf([...required, ...optional], checkout.records) <= BUDGET_SECONDS);
    assert.equal(reused.size, 0);
  });
}

for (const [module, name] of [
  ['server', 'basics/long-server-tests'],
  ['tiering', 'basics/long-store-tests'],
  ['web', 'basics/long-web-tests'],
]) {
  test(`a change of ${module}/ gets its slow tests, however often other checks were deferred`, () => {
    const checkout = new Checkout();
    checkout.pass();
    for (const check of CHECKS.filter((each) => each.name !== name))
      for (let run = 0; run < 11; run++) checkout.records.addDeferral(check.name);
    checkout.change(`src/${module}/index.ts`);
    assert.ok(namesOf(checkout.plan().optional).split(' ').includes(name!));
  });
}

test('on a new machine, the run fits into its limit, and names all other checks', () => {
  const checkout = new Checkout();
  const { required, optional, deferred } = checkout.plan();
  assert.ok(durationOf([...required, ...optional], checkout.records) <= LIMIT_SECONDS);
  for (const name of KILLS_CHAOS_UPGRADE) assert.ok(namesOf(required).split(' ').includes(name), name);
  assert.deepEqual(new Set([...required, ...optional, ...deferred]), new Set(CHECKS));
});

test('further default runs take the deferred checks, until only those of --all are left', () => {
  const checkout = new Checkout();
  for (let plan = checkout.plan(); plan.required.length + plan.optional.length > 1; plan = checkout.plan())
    checkout.pass(plan);
  assert.equal(namesOf(checkout.plan().deferred), namesOf(CHECKS.filter(({ when }) => when === 'all')));
});

test('of two checks, the one whose paths change comes first, but the other gets its turn', () => {
  const checkout = new Checkout();
  const checks = ['ui/', 'src/log/'].map((path) => ({ ...checkOf(`some/${path.at(0)}`), when: [path] }));
  checkout.pass(planAll(checks, checkout.situation));
  const chosen = Array.from({ length: 12 }, () => {
    checkout.change('src/log/index.ts');
    const plan = planWithin(durationOf(checks.slice(1), checkout.records), checks, checkout.situation);
    checkout.pass(plan);
    return namesOf(plan.optional).at(-1);
  });
  assert.equal(chosen.join(''), 'ssssssssssus');
});

test('a pass holds only for the same files, commands and seed, and not with --fresh', () => {
  const checkout = new Checkout();
  const check = { ...checkOf('some/check', 'echo $SEED'), reads: ['test/log/'] };
  const isReused = (other = check, more = {}): boolean =>
    planAll([other], { ...checkout.situation, ...more }).reused.size === 1;
  const isReusedAfter = (file: string): boolean => {
    checkout.pass(planAll([check], checkout.situation));
    checkout.change(file);
    return isReused();
  };
  const inputs = ['unknown.txt', 'test/support/a.ts', 'test/log/a.test.ts', 'docs/a.proto', 'src/a.md'];
  const others = ['README.md', 'docs/internals/a.md', 'test/raft/a.test.ts'];
  assert.deepEqual([...inputs, ...others].filter(isReusedAfter), others);
  assert.deepEqual(
    [{ seed: 1 }, { seed: 2 }, { isFresh: true }].map((more) => isReused(check, more)),
    [true, false, false],
  );
  assert.equal(isReused({ ...check, commands: ['true'] }), false);
});

test('without Git, or with a damaged record, no pass is reused', () => {
  const checkout = new Checkout();
  const checks = [checkOf('some/check')];
  checkout.pass(planAll(checks, checkout.situation));
  writeFileSync(join(checkout.records.folder, 'some-check.json'), '{"pas');
  assert.equal(planAll(checks, checkout.situation).reused.size, 0);
  rmSync(join(checkout.root, '.git'), { recursive: true });
  checkout.pass(planAll(checks, checkout.situation));
  assert.equal(planAll(checks, checkout.situation).reused.size, 0);
});

test('an interrupted run fails, and the next one continues it', onLinux, async () => {
  const checkout = new Checkout();
  const go = `${checkout.root}-go`;
  const checks = [
    checkOf('basics/test', 'true'),
    checkOf('some/first', 'echo WIDENED: a limit'),
    checkOf('some/second', "trap 'exit 0' TERM", `until [ -e ${go} ]; do sleep 0.05; done`),
    checkOf('some/third', 'true'),
  ];
  assert.match(
    await checkout.run(planAll(checks, checkout.situation), { stopAfter: 'some/first' }),
    /^NOT FINISHED.*: some\/second some\/third\n.*\n3 passed, 2 failed$/m,
  );
  writeFileSync(go, '');
  const plan = planAll(checks, checkout.situation);
  assert.equal(namesOf(plan.required), 'basics/test some/second some/third');
  assert.match(
    await checkout.run(plan),
    /^some\/first: WIDENED.*\n.*\nREUSED .*: some\/first\n.*\n4 passed, 0 failed$/,
  );
});

test('a failure keeps its output, cancels the pass, and comes first in the next run', onLinux, async () => {
  const checkout = new Checkout();
  const checks = [checkOf('some/other'), checkOf('some/broken', 'echo seed $SEED', 'false | true', 'echo no')].map(
    (check) => ({ ...check, when: [] }),
  );
  checkout.pass(planAll(checks.slice(1), checkout.situation));
  const summary = await checkout.run(planAll(checks.slice(1), { ...checkout.situation, isFresh: true }));
  const [, logFile] = /output in (\S+); .*\.ci\/run --seed 42 some\/broken\n.*\n1 passed, 1 failed$/.exec(summary)!;
  assert.equal(readFileSync(logFile!, 'utf8'), 'seed 42\n');
  assert.equal(namesOf(planWithin(BUDGET_SECONDS, checks, checkout.situation).optional), 'some/broken some/other');
});

test('after a failed build, the checks count as failed', onLinux, async () => {
  const checkout = new Checkout();
  const summary = await checkout.run(planAll([checkOf('some/check')], checkout.situation), { build: 'false' });
  assert.match(summary, /^NOT FINISHED.*: some\/check\n.*\n.*\n0 passed, 2 failed$/m);
});

test('a run that is late defers optional checks, but no required one', onLinux, async () => {
  const checkout = new Checkout();
  const checks = [checkOf('some/required'), { ...checkOf('some/optional'), when: [] }];
  const summary = await checkout.run(planWithin(BUDGET_SECONDS, checks, checkout.situation), { secondsLeft: 0 });
  assert.match(summary, /^DEFERRED .*\.ci\/run some\/optional\n.*\n2 passed, 0 failed$/m);
  assert.equal(checkout.records.of('some/optional').deferrals, 1);
});

test('a machine that is slower than recorded expects the same of the next check', () => {
  const after = (times: number): number =>
    slowdownOf([
      { check: checkOf('setup'), seconds: 5000 },
      { check: checkOf('basics/test'), seconds: times * secondsOf('basics/test') },
    ]);
  assert.deepEqual([after(0.5), after(2)], [1, 2]);
});

test('no pass is recorded if a file changes during the run', onLinux, async () => {
  const checkout = new Checkout();
  await checkout.run(planAll([checkOf('some/check', `touch ${checkout.root}/new`)], checkout.situation));
  assert.deepEqual(checkout.records.of('some/check').passes, []);
});

test('a release fails while a check lacks a pass', async () => {
  await assert.rejects(ci('--release'), { code: 1, stdout: /^cluster\/soak has no pass.*\n0 passed, \d+ failed\n$/ms });
});

test('a name stands for a whole suite or one check, and --without leaves out either', async () => {
  const names = ['releases', 'web', 'storage/crash', '--without', 'web', '--without', 'releases/upgrade'];
  assert.match(
    (await ci('--plan', ...names)).stdout,
    /^seed 1; .*\nstorage +runs +crash\nreleases +runs +newest-data interface-and-data previous-manual way-back older-upgrades\n$/,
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

test('every path of a check exists', () => {
  const paths = new Set([...wide.flatMap(({ when }) => when), ...CHECKS.flatMap(({ reads }) => reads ?? [])]);
  assert.deepEqual(
    [...paths].filter((path) => globSync(`${path}*`).length === 0),
    [],
  );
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
    SLOW_TESTS.filter((file) => countOf(file) !== 1),
    [],
  );
  assert.deepEqual(globSync(SLOW_TESTS).sort(), SLOW_TESTS);
});

test('the programs that read pages are known, so that `reads` of their checks can name the pages', () => {
  const programs = globSync(['compat/**/*.ts', 'test/**/*.long.ts', 'test/support/**/*.ts', ...SLOW_TESTS], {
    exclude: ['**/node_modules'],
  });
  const readsPage = /['`/](docs\/[\w/*-]+|README|CHANGELOG)\.md['`]|'docs',|docs\/pages\.ts/;
  assert.deepEqual(programs.filter((file) => readsPage.test(readFileSync(file, 'utf8'))).sort(), [
    'compat/basics/manual.ts',
    'compat/basics/manual/previous-release.ts',
    'compat/deployment/dashboards.ts',
    'compat/promise/declared.ts',
    'compat/protocol/access.ts',
    'compat/protocol/clients.ts',
    'compat/web/duckdb.ts',
    'compat/web/shippers/daemons.ts',
    'test/package/package.long.ts',
  ]);
});

test('an unknown check is an error', async () => {
  await assert.rejects(ci('crsh'), { code: 1, stderr: /'crsh' is invalid.*The suites are: .*storage/ });
  await assert.rejects(ci('crash'), { code: 1, stderr: /Similar checks are: storage\/crash$/m });
});
