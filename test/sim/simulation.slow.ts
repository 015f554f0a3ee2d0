import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  coreParts,
  describeFailure,
  groupSimplifications,
  type Layer,
  logParts,
  makePlan,
  minimize,
  type Parts,
  type Plan,
  runGroup,
  Trace,
} from '../../sim/index.ts';
import { watchedDisk } from '../../sim/world/watched-disk.ts';
import { createRaftNode } from '../../src/raft/index.ts';
import { mutants } from './mutants/index.ts';
import { firstCatch } from './mutants/mutant.ts';

const PARTS: Readonly<Record<Layer, Parts>> = { core: coreParts(createRaftNode), log: logParts(createRaftNode) };

async function assertSeedsPass(layer: Layer, first: number, last: number): Promise<void> {
  let answers = 0;
  for (let seed = first; seed <= last; seed++) {
    const result = await runGroup(makePlan(seed, layer), PARTS[layer]);
    assert.equal(result.failure, undefined, `npm run sim -- --layer ${layer} --seed ${seed} --trace`);
    answers += result.writesAnswered + result.readsAnswered;
  }
  assert.ok(answers > 10 * (last - first + 1), 'clients got answers');
}

// A few seeds for a quick check; `npm run sim` runs more.
test('40 runs of the Raft core under faults violate no invariant', () => assertSeedsPass('core', 1, 40));

// The ninth has a node with the id 0.
test('3 runs of the Raft core on the real log under faults violate no invariant', () => assertSeedsPass('log', 7, 9));

test('a plan is plain data that a seed determines', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const plan = makePlan(seed, 'core');
    assert.deepEqual(JSON.parse(JSON.stringify(plan)), plan);
    assert.deepEqual(makePlan(seed, 'core'), plan);
  }
});

for (const layer of ['core', 'log'] as const) {
  test(`a seed always gives the same run, whether its trace is recorded or not (${layer})`, async () => {
    const hashes = new Set<string>();
    for (let seed = 501; seed <= 503; seed++) {
      const plan = makePlan(seed, layer);
      const first = await runGroup(plan, PARTS[layer]);
      const second = await runGroup(plan, PARTS[layer], new Trace(true));
      assert.equal(second.traceHash, first.traceHash, `seed ${seed}`);
      assert.equal(second.eventCount, first.eventCount);
      assert.ok(second.lines.length > 0);
      hashes.add(first.traceHash);
    }
    assert.equal(hashes.size, 3, 'different seeds give different runs');
  });
}

/** A bug that needs several faults to appear. */
const mutant = mutants.find(({ name }) => name === 'reuse an index after a restart')!;

test('a failure report names seed, invariant, plan, last events and the command that replays it', async () => {
  const caught = await firstCatch(mutant);
  const result = await runGroup(caught!.plan, mutant.parts, new Trace(true));
  assert.deepEqual(result.failure, caught!.failure);
  const report = describeFailure(result);
  assert.match(report, new RegExp(`seed ${result.plan.seed} `));
  assert.match(report, new RegExp(`invariant: ${result.failure!.invariant}`));
  assert.match(report, /faults \(\d+\):/);
  assert.match(report, / ms n\d \w+ /);
  assert.match(report, new RegExp(`npm run sim -- --layer core --seed ${result.plan.seed} --trace`));
});

test('a failing plan is reduced to fewer faults that violate the same invariant', async () => {
  let failing: Plan | undefined;
  let atMs = 0;
  let invariant = '';
  for (let seed = 1; failing === undefined; seed++) {
    const plan = makePlan(seed, 'core');
    const { failure } = await runGroup(plan, mutant.parts);
    if (failure === undefined || plan.faults.length < 8) continue;
    failing = plan;
    atMs = failure.atMs;
    invariant = failure.invariant;
  }
  const stillFails = async (plan: Plan): Promise<boolean> => {
    return (await runGroup(plan, mutant.parts)).failure?.invariant === invariant;
  };
  const smaller = await minimize(failing, atMs, groupSimplifications, stillFails);
  assert.ok(smaller.faults.length < failing.faults.length / 2, `${smaller.faults.length} of ${failing.faults.length}`);
  assert.ok(await stillFails(smaller));
});

const PLANS = new URL('plans/', import.meta.url);

for (const file of readdirSync(PLANS).sort()) {
  test(`the plan ${file}, which found a bug, passes`, async () => {
    const plan = JSON.parse(readFileSync(new URL(file, PLANS), 'utf8')) as Plan;
    assert.equal((await runGroup(plan, PARTS[plan.layer])).failure, undefined);
  });
}

test('a long flush that stops halfway fails the run', async () => {
  const plan = JSON.parse(readFileSync(new URL('long-flush-after-restart.json', PLANS), 'utf8')) as Plan;
  const hang = (_operation: string, path: string) => {
    return /\/0+1\d\d\.timeindex$/.test(path) ? new Promise<void>(() => {}) : undefined;
  };
  const { failure } = await runGroup(plan, logParts(createRaftNode, { disk: (disk) => watchedDisk(disk, hang) }));
  assert.match(failure?.message ?? 'no failure', /nothing has moved for 6000 ms/);
});
