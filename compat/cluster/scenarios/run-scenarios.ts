import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerKind } from '../../../test/support/system/broker.ts';
import { temporaryDirectory } from '../../../test/support/system/temporary.ts';
import { KEEP, readFlags, SEED, START, seedOf } from '../../support/flags.ts';
import { onInterrupt, printTotals } from '../../support/verdict.ts';
import { type Scenario, Stage } from './scenario.ts';

async function perform(name: string, scenario: Scenario, stage: Stage, limitMs: number): Promise<boolean> {
  const began = performance.now();
  const seconds = (): string => ((performance.now() - began) / 1000).toFixed(1);
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not done after ${limitMs / 1000} s`)), limitMs);
  });
  try {
    await Promise.race([scenario.run(stage), limit]);
    console.log(`ok      ${name} (${seconds()} s)${stage.told === '' ? '' : `: ${stage.told}`}`);
    return true;
  } catch (error) {
    console.log(
      `FAILED  ${name} (${seconds()} s): ${(error as Error).message}${stage.told === '' ? '' : ` [${stage.told}]`}`,
    );
    console.log(stage.logs());
    return false;
  } finally {
    clearTimeout(timer);
    await stage.end();
  }
}

/**
 * Runs the scenarios that the command line chooses, one after the other, and sets the exit code. Each has `limitMs`, so that one
 * that hangs does not prevent the others.
 */
export async function runScenarios(
  title: string,
  scenarios: Readonly<Record<string, Scenario>>,
  limitMs = 240_000,
): Promise<void> {
  const { values, positionals } = readFlags(
    {
      '--list': 'name the scenarios',
      '--only NAME...': 'run only these',
      '--except NAME...': 'leave these out',
      '--extra': 'run those that are left out by default',
      '--all': 'run the default and the extra ones',
      '--part K/N': ['run every Nth of them, beginning with the Kth', '1/1'],
      ...SEED,
      ...START,
      ...KEEP,
    },
    { allowPositionals: true },
  );
  const seed = seedOf(values);
  if (values.list) {
    for (const [name, { shows, isExtra }] of Object.entries(scenarios))
      console.log(`${name.padEnd(28)}${shows}${isExtra ? ' (with --all)' : ''}`);
    return;
  }
  const kind = values.start as BrokerKind;
  const wanted = [...values.only, ...positionals].flatMap((name) => name.split(','));
  const excepted = values.except.flatMap((name) => name.split(','));
  const [part = 0, parts = 0] = values.part.split('/').map(Number);
  const chosen = Object.entries(scenarios)
    .filter(([name, { isExtra = false }]) =>
      wanted.length > 0 ? wanted.includes(name) : values.all || isExtra === values.extra,
    )
    .filter(([name]) => !excepted.includes(name))
    .filter(([, { chronikOnly }]) => !(kind === 'kafka' && chronikOnly))
    .filter((_, index) => (index % parts) + 1 === part);
  const directory = temporaryDirectory(title);
  let stage: Stage | undefined;
  onInterrupt(async () => {
    await stage?.end();
    directory.remove();
  });
  try {
    const unknown = [...wanted, ...excepted].filter((name) => !(name in scenarios));
    if (unknown.length > 0) throw new Error(`no scenario is called ${unknown.join(', ')}`);
    if (chosen.length === 0) throw new Error(`none of these scenarios runs with ${kind} in part ${values.part}`);
    console.log(`${title} of ${kind}: ${chosen.length} scenarios, seed ${seed}`);
    let passed = 0;
    for (const [name, scenario] of chosen) {
      const folder = join(directory.path, name);
      mkdirSync(folder);
      stage = new Stage(kind, folder, seed);
      if (await perform(name, scenario, stage, limitMs)) passed++;
    }
    printTotals(passed, chosen.length - passed);
  } catch (error) {
    console.error(`FAILED: ${(error as Error).message}`);
    printTotals(0, 1);
  } finally {
    if (values.keep || process.exitCode === 1) console.log(`data and logs are kept in ${directory.path}`);
    else directory.remove();
  }
}
