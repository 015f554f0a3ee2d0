// npm run test:unit [-- FILE...]: runs all tests, or those of the given files and patterns, on every core.
import { spawn } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** Time limit of one test. It only ends tests that hang, and is long enough for a busy machine. */
const TEST_MS_MAX = 300_000;

/** One more test file at a time than there are cores, since some wait for processes or timers. */
const CONCURRENCY = availableParallelism() + 1;

/**
 * By default V8 starts a full garbage collection for every 64 MB of buffers, which servers and simulated disks allocate
 * quickly. That took a quarter of the CPU time of all tests.
 */
const V8_FLAGS = ['--external-memory-accounted-in-global-limit', '--initial-old-space-size=256', '--no-flush-bytecode'];

/**
 * Test files share this many processes, because loading and optimizing the sources takes longer than most tests. They
 * start first; the files that run alone keep every core busy at the end.
 */
const SHARED_PROCESSES = CONCURRENCY;
/** A file gets a process of its own if it changes or inspects the process, or waits while it is loaded. */
const NEEDS_PROCESS =
  /process\.(chdir|memoryUsage|getActive)|delete process\.env|process\.env\S* = |\/proc\/self\/|node:module|^(const .* = )?await /m;

/**
 * Writes a program to `directory` for each group of files that share a process. Returns these and all other test files.
 */
function allTests(directory: string): string[] {
  const files = globSync('test/**/*.test.ts').sort();
  const alone = files.filter((file) => NEEDS_PROCESS.test(readFileSync(file, 'utf8')));
  const shared = files.filter((file) => !alone.includes(file));
  const programs = Array.from({ length: SHARED_PROCESSES }, (_, group) => {
    const program = join(directory, `group-${group}.cjs`);
    // Within a suite, the hooks of a file are for its own tests only. Slow files are neighbours, so they are dealt out.
    const suites = shared
      .filter((_file, at) => at % SHARED_PROCESSES === group)
      .map((file) => `describe(${JSON.stringify(file)}, () => void require(${JSON.stringify(resolve(file))}));\n`);
    writeFileSync(program, ["const { describe } = require('node:test');\n", ...suites].join(''));
    return program;
  });
  return [...programs, ...alone];
}

const given = process.argv.slice(2);
// Not below node_modules, where the runner finds no tests.
const directory = mkdtempSync(join(tmpdir(), 'chronik-tests-'));
const parameters = [
  ...V8_FLAGS,
  '--import=./test/setup.ts',
  '--test',
  '--test-reporter=spec',
  `--test-timeout=${TEST_MS_MAX}`,
  `--test-concurrency=${CONCURRENCY}`,
  ...(given.length > 0 ? given : allTests(directory)),
];
const runner = spawn(process.execPath, parameters, { stdio: 'inherit' });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => runner.kill(signal));
runner.once('exit', (code) => {
  rmSync(directory, { recursive: true });
  process.exit(code ?? 1);
});
