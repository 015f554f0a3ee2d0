// npm run test:unit [-- [--slow[=PATTERN]] FILE...]: runs tests on every core. Default: all but the slow ones. Otherwise those of
// the given files and patterns, and with --slow the files *.slow.ts that match the pattern.
import { execFileSync, spawn } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, matchesGlob, resolve } from 'node:path';
import { V8_FLAGS } from './v8-flags.ts';

/** Time limit of one test. It only ends tests that hang, and is long enough for a busy machine. */
const TEST_MS_MAX = 300_000;
/** One test of the simulator may search 200 seeds, at low priority beside other checks. */
const SIMULATOR_TEST_MS_MAX = 1_800_000;

/** More test files at a time than there are cores, since they wait for processes or timers a third of the time. */
const CONCURRENCY = availableParallelism() + 3;

/**
 * Test files share this many processes, because loading and optimizing the sources takes longer than most tests. The
 * files that need a process of their own run beside them.
 */
const SHARED_PROCESSES = CONCURRENCY - 1;
/** A file gets a process of its own if it changes or inspects the process, or waits while it is loaded. */
const NEEDS_PROCESS =
  /process\.(chdir|memoryUsage|getActive)|delete process\.env|process\.env\S* = |\/proc\/self\/|node:module|^(const .* = )?await /m;

/** Writes the programs of the shared processes to `directory`. Returns these, and the files that they do not run. */
function programsFor(tests: readonly string[], directory: string): string[] {
  // In reverse, because the slowest files are in test/web/ and should not come last.
  const files = tests.toSorted().reverse();
  const alone = files.filter((file) => NEEDS_PROCESS.test(readFileSync(file, 'utf8')));
  const shared = files.filter((file) => !alone.includes(file));
  const runner = JSON.stringify(resolve('test/shared-process.ts'));
  const programs = Array.from({ length: SHARED_PROCESSES }, (_, index) => {
    const program = join(directory, `shared-${index}.cjs`);
    writeFileSync(program, `require(${runner}).runUnclaimed(${JSON.stringify(shared)}, __dirname);\n`);
    return program;
  });
  return [...programs, ...alone];
}

const slowFlag = process.argv.find((argument) => /^--slow(=|$)/.test(argument));
const withSlow = slowFlag !== undefined;
const slow = globSync('test/**/*.slow.ts').filter((file) => matchesGlob(file, slowFlag?.split('=')[1] ?? '**'));
const given = process.argv.slice(2).filter((argument) => argument !== slowFlag);
const isDefault = given.length === 0 && !withSlow;
const isSimulator = given.length > 0 && given.every((file) => file.startsWith('test/sim/'));
// Not below node_modules, where the runner finds no tests.
const directory = mkdtempSync(join(tmpdir(), 'chronik-tests-'));
const parameters = [
  ...V8_FLAGS,
  '--import=./test/setup.ts',
  '--test',
  '--test-reporter=spec',
  `--test-timeout=${isSimulator ? SIMULATOR_TEST_MS_MAX : TEST_MS_MAX}`,
  `--test-concurrency=${CONCURRENCY}`,
  ...(isDefault ? programsFor(globSync('test/**/*.test.ts'), directory) : []),
  ...(withSlow ? programsFor(slow, directory) : []),
  ...given,
];
// Without the variable, each worker thread and child process would strip the types of the sources again.
const env: NodeJS.ProcessEnv = { ...process.env, NODE_COMPILE_CACHE: resolve('node_modules/.cache/tests') };
env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} --require=${JSON.stringify(resolve('test/one-priority.cjs'))}`;
if (isDefault) {
  // The many worker threads and child processes of a full run start faster from a current bundle.
  execFileSync(process.execPath, ['tools/bundle.mjs'], { stdio: 'inherit' });
  env['TEST_BUNDLED_WORKERS'] = 'true';
}
const runner = spawn(process.execPath, parameters, { stdio: 'inherit', env });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => runner.kill(signal));
runner.once('exit', (code) => {
  rmSync(directory, { recursive: true });
  process.exit(code ?? 1);
});
