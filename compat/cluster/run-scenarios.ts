import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../../test/support/system/broker.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { type Scenario, Stage } from './scenario.ts';

const USAGE = `Runs scenarios with real processes and clients.

  --list          name the scenarios
  --only NAME     run only this one; can be repeated
  --except NAME   leave this one out; can be repeated
  --extra         run those that are left out by default
  --all           run the default and the extra ones
  --part K/N      run every Nth of them, beginning with the Kth
  --start KIND    chronik (default) or kafka
  --seed N        repeat a run
  --keep          keep data and logs`;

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
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      only: { type: 'string', multiple: true, default: [] },
      except: { type: 'string', multiple: true, default: [] },
      extra: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
      all: { type: 'boolean', default: false },
      part: { type: 'string', default: '1/1' },
      start: { type: 'string', default: 'chronik' },
      seed: { type: 'string', default: `${Math.floor(Math.random() * 1e9)}` },
      keep: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
    },
  });
  if (values.help) return console.log(USAGE);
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
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      void (stage?.end() ?? Promise.resolve()).then(() => {
        directory.remove();
        process.exit(1);
      });
    });
  }
  try {
    const unknown = [...wanted, ...excepted].filter((name) => !(name in scenarios));
    if (unknown.length > 0) throw new Error(`no scenario is called ${unknown.join(', ')}`);
    if (chosen.length === 0) throw new Error(`none of these scenarios runs with ${kind} in part ${values.part}`);
    console.log(`${title} of ${kind}: ${chosen.length} scenarios, seed ${values.seed}`);
    let passed = 0;
    for (const [name, scenario] of chosen) {
      const folder = join(directory.path, name);
      mkdirSync(folder);
      stage = new Stage(kind, folder, Number(values.seed));
      if (await perform(name, scenario, stage, limitMs)) passed++;
    }
    console.log(`${passed} passed, ${chosen.length - passed} failed`);
    if (passed < chosen.length) process.exitCode = 1;
  } catch (error) {
    console.error(`FAILED: ${(error as Error).message}`);
    console.log('0 passed, 1 failed');
    process.exitCode = 1;
  } finally {
    if (values.keep || process.exitCode === 1) console.log(`data and logs are kept in ${directory.path}`);
    else directory.remove();
  }
}
