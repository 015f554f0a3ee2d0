import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { commitSeed } from '../../tools/commit-seed.ts';

const run = promisify(execFile);
const sim = (...options: string[]): Promise<{ stdout: string }> => run(process.execPath, ['tools/sim.ts', ...options]);

test('a run of many seeds reports how many passed and failed, and the simulated time per CPU minute', async () => {
  const { stdout } = await sim('--seeds', '1..5');
  assert.match(stdout, /simulated hours per CPU minute/);
  assert.equal(stdout.trimEnd().split('\n').at(-1), '5 passed, 0 failed');
});

test('a count of seeds starts at the seed of the commit, and the range is printed', async () => {
  // These seeds change with each commit, so their results must not decide this test.
  const { stdout } = await sim('--seeds', '2').catch((error: { stdout: string }) => error);
  assert.equal(stdout.split('\n')[0], `layer core, seeds ${commitSeed()}..${commitSeed() + 1}`);
});

test('a search for rare states continues up to four times its seeds, and then fails', async () => {
  const stdout = /continuing until there is a run in which .*FAILED: there was no run in which .*\n4 passed, 0 failed/s;
  await assert.rejects(sim('--seeds', '1..1', '--require-states'), { code: 1, stdout });
});

test('a seed can be replayed with all events, and gives the same hash each time', async () => {
  const plain = await sim('--seed', '7');
  const traced = await sim('--seed', '7', '--trace');
  const hash = /trace ([0-9a-f]{16})/.exec(plain.stdout)?.[1];
  assert.ok(hash !== undefined && traced.stdout.includes(`trace ${hash}`));
  assert.match(traced.stdout, /faults \(\d+\):/);
  assert.match(traced.stdout, / ms n1 start /);
});

test('an invalid option is rejected with an explanation', async () => {
  await assert.rejects(sim('--layer', 'moon'), /layers are core, log, cluster/);
  await assert.rejects(sim('--seeds', '5..4'), /FIRST\.\.LAST/);
});
