/** Compares Chronik with Apache Kafka, and writes the published figures. bench/README.md describes the method. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { collectableEnvironment } from '../test/support/system/garbage.ts';
import { repositoryRoot } from '../test/support/system/paths.ts';
import { namesAmong, numberOf } from './comparison/options.ts';
import { publishedFiles } from './comparison/page.ts';
import { textReport } from './comparison/report.ts';
import { type Results, readResults, saveResult } from './comparison/results.ts';
import { Run, type RunOptions } from './comparison/run.ts';
import { published, scenarios, WARM_UP_SECONDS } from './comparison/scenarios.ts';
import { SIDE_NAMES } from './comparison/sides.ts';

const PUBLISHED_RESULTS = 'bench/results.json';
const warmUps = [...new Set(published.map(({ setup }) => setup))].map((setup) => WARM_UP_SECONDS[setup]);
const seconds = [...warmUps, ...published.map((scenario) => scenario.seconds)];
const minutes = Math.ceil(seconds.reduce((sum, each) => sum + each) / 60);

const usage = `npm run bench -- [options] compares Chronik with Apache Kafka, in about ${minutes} minutes

  --write-docs         write docs/performance.md, its chart and the README's table from the saved results at the end
  --before FOLDER      an older checkout of Chronik, for the side "before"
  --only NAME,...      only these scenarios
  --sides NAME,...     only these of ${SIDE_NAMES.join(', ')}
  --rounds N           measured rounds of each side (default 3)
  --warm-up-rounds N   most rounds of each load in a warm-up (default: no limit)
  --patience FACTOR    multiplies the limits of the warm-ups (default 1)
  --scale FACTOR       multiplies the records or the duration of every round (default 1)
  --quick              a 20th of the load, one round, no warm-up: shows that it works, not how fast it is
  --results FILE       save all rounds there after each scenario; its other scenarios are kept
  --saved              measure nothing, and report the saved results
  --profile FOLDER     write CPU profiles of Chronik's first node, which slows it down
  --output json        results as JSON on standard output

--write-docs and --saved use ${PUBLISHED_RESULTS} unless --results is given.

Scenarios:
${scenarios.map(({ name, title, isExtra }) => `  ${name.padEnd(17)}${title}${isExtra ? ' (only if named)' : ''}`).join('\n')}

The limited disk needs root and cgroup v1. The clients and Apache Kafka come from compat/setup.sh debian java native go.
COMPAT_KAFKA_JARS names a folder with another release of the broker, such as that of compat/setup.sh newest-kafka.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'write-docs': { type: 'boolean', default: false },
    before: { type: 'string' },
    only: { type: 'string', multiple: true, default: [] },
    sides: { type: 'string', multiple: true },
    rounds: { type: 'string' },
    'warm-up-rounds': { type: 'string' },
    patience: { type: 'string' },
    scale: { type: 'string' },
    quick: { type: 'boolean', default: false },
    results: { type: 'string' },
    saved: { type: 'boolean', default: false },
    profile: { type: 'string' },
    output: { type: 'string', default: 'text' },
    help: { type: 'boolean', default: false },
  },
});
const file =
  values.results ?? (values['write-docs'] || values.saved ? join(repositoryRoot, PUBLISHED_RESULTS) : undefined);

function olderCheckout(folder: string): RunOptions['before'] {
  const program = resolve(folder, 'bin', 'chronik-server');
  if (!existsSync(program)) throw new Error(`--before needs a checkout: there is no ${program}`);
  return { program, version: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).version };
}

function readOptions(): RunOptions {
  const { quick, profile } = values;
  const before = values.before === undefined ? undefined : olderCheckout(values.before);
  const sides = namesAmong(values.sides ?? SIDE_NAMES.filter((side) => side !== 'before' || before), SIDE_NAMES);
  if (sides.includes('before') && before === undefined) throw new Error('the side "before" needs --before FOLDER');
  const scale = numberOf('scale', values.scale, quick ? 0.05 : 1, 0.01);
  if (values['write-docs'] && (scale < 1 || profile !== undefined || values.sides !== undefined))
    throw new Error('the page is not written from a run with --quick, --profile, --sides or a --scale below 1');
  return {
    sides,
    before,
    scale,
    rounds: numberOf('rounds', values.rounds, quick ? 1 : 3, 1),
    warmUpRoundsMax: numberOf('warm-up-rounds', values['warm-up-rounds'], quick ? 0 : Number.POSITIVE_INFINITY, 0),
    patience: numberOf('patience', values.patience, 1, 0),
    profiles: profile,
  };
}

async function measure(): Promise<Results> {
  const known = scenarios.map(({ name }) => name);
  const names = namesAmong([...values.only, ...positionals], known);
  const run = new Run(readOptions());
  if (values.profile !== undefined) {
    mkdirSync(values.profile, { recursive: true });
    Object.assign(process.env, collectableEnvironment);
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => void run.close().then(() => process.exit(1)));
  const results: Results = {};
  try {
    const chosen = names.length > 0 ? scenarios.filter(({ name }) => names.includes(name)) : published;
    await run.measure(chosen, (name, result) => {
      results[name] = result;
      if (file !== undefined) saveResult(file, name, result);
    });
  } finally {
    await run.close();
  }
  return results;
}

async function main(): Promise<void> {
  const results = values.saved ? readResults(file!) : await measure();
  if (values.saved && Object.keys(results).length === 0) throw new Error(`there are no results in ${file}`);
  console.log(values.output === 'json' ? JSON.stringify(results, null, 2) : textReport(results, scenarios));
  if (Object.values(results).some(({ error }) => error !== undefined)) process.exitCode = 1;
  if (!values['write-docs']) return;
  const read = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');
  for (const [path, text] of Object.entries(publishedFiles(readResults(file!), read))) {
    writeFileSync(join(repositoryRoot, path), text);
    console.error(`wrote ${path}`);
  }
}

if (values.help) {
  console.log(usage);
} else {
  try {
    await main();
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  }
}
