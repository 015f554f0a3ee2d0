/**
 * Chaos test: a cluster of real processes, each on its own host (network namespace) and disk, under the load of real
 * clients. Meanwhile processes are killed and stopped, links cut, disks slowed, filled and emptied, clocks changed, and
 * partitions moved. A seed determines which faults occur and how long they last. README.md lists the verdicts.
 */
import { createReadStream, createWriteStream, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { BrokerKind } from '../../test/support/system/broker.ts';
import { readFlags, SEED, START, seedOf } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { faults } from './chaos/faults.ts';
import { ChaosRun } from './chaos/run.ts';
import { inside, missingPrograms, runInside } from './chaos/surroundings.ts';

const { values } = readFlags(
  {
    '--minutes N': ['how long', '5'],
    '--only KIND,KIND': ['only these faults', Object.keys(faults).join(',')],
    '--nodes N': ['nodes of the cluster; moves need more than 3', '4'],
    '--rate N': ['records a second into each partition of each client', '150'],
    '--out DIR': 'for the history, the logs and the verdict (default: in the temporary folder)',
    '--secure': 'everybody encrypts and logs in with SCRAM, nodes have certificates, and ACLs decide',
    '--lines': 'print events line by line, also on a terminal',
    ...SEED,
    ...START,
  },
  {
    notes:
      'Needs Linux, and the right to make namespaces (root, or user namespaces). Clients come from compat/setup.sh.',
  },
);

/** Returns whether the run has passed. */
async function main(): Promise<boolean> {
  if (values.secure && values.start !== 'chronik') throw new Error('--secure works with chronik only');
  const seed = seedOf(values);
  const only = values.only.split(',');
  const unknown = only.filter((name) => faults[name] === undefined);
  if (unknown.length > 0) throw new Error(`no fault is called ${unknown.join(', ')}`);
  const out = resolve(values.out ?? join(tmpdir(), `chronik-chaos-${seed}`));
  rmSync(out, { recursive: true, force: true });
  console.log(`chaos: ${values.minutes} min, seed ${seed}`);
  const run = new ChaosRun({
    kind: values.start as BrokerKind,
    seed,
    minutes: Number(values.minutes),
    only,
    nodes: Number(values.nodes),
    rate: Number(values.rate),
    out,
    secure: values.secure,
    live: process.stdout.isTTY === true && !values.lines,
  });
  const problems = await run.run();
  await compressHistories(out);
  console.log(`history, logs and verdict: ${out}`);
  for (const problem of problems) console.error(`FAILED with seed ${seed}: ${problem}`);
  return problems.length === 0;
}

async function compressHistories(out: string): Promise<void> {
  for (const name of readdirSync(out).filter((file) => file.startsWith('history-'))) {
    const path = join(out, name);
    await pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.gz`));
    rmSync(path);
  }
}

if (inside()) {
  // The first process of a namespace only receives signals for which it has handlers.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
  const hasPassed = await main().catch((error: Error) => console.error(`FAILED: ${error.message}`));
  printTotals(hasPassed ? 1 : 0, hasPassed ? 0 : 1);
  process.exit();
} else {
  const missing = missingPrograms();
  if (missing.length > 0) {
    console.error(`chaos needs ${missing.join(', ')}: run compat/setup.sh debian`);
    process.exitCode = 1;
  } else {
    process.exitCode = await runInside();
  }
}
