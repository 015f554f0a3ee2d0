/** Compares Chronik with Apache Kafka, each after it has warmed up. bench/README.md describes the method. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cacheRoot, repositoryRoot } from '../test/support/system/paths.ts';
import { namesAmong, numberOf } from './comparison/options.ts';
import { withFigures } from './comparison/page.ts';
import { KINDS, textReport } from './comparison/report.ts';
import { type Results, readResults, saveResult } from './comparison/results.ts';
import { WARM_UP_ROUNDS_MAX } from './comparison/rounds.ts';
import { Run } from './comparison/run.ts';
import { type Scenario, scenarios } from './comparison/scenarios.ts';

const PUBLISHED_RESULTS = join(cacheRoot, 'bench-results.json');
const minutes = Math.ceil(scenarios.reduce((sum, { seconds }) => sum + seconds, 0) / 60);

const usage = `npm run bench -- [options] compares Chronik with Apache Kafka, in about ${minutes} minutes

  --only NAME,...      only these scenarios
  --brokers KIND       only chronik, or only kafka
  --rounds N           measured rounds of each broker (default 5)
  --warm-up-rounds N   most rounds of a warm-up (default ${WARM_UP_ROUNDS_MAX})
  --patience FACTOR    multiplies the time limit of each scenario, which ends a long warm-up (default 1)
  --scale FACTOR       multiplies the records or the duration of every round (default 1)
  --quick              one node, a tenth of the load, one round, no warm-up: shows that it works, not how fast it is
  --results FILE       save all rounds there after each scenario; its other scenarios are kept
  --saved              measure nothing, and report the saved results
  --write-docs         write the saved results into docs/performance.md at the end
  --output json        results as JSON on standard output

--write-docs and --saved use ${PUBLISHED_RESULTS} unless --results is given.

Scenarios, with their time limits:
${scenarios.map(({ name, title, seconds }) => `  ${name.padEnd(17)}${`${seconds}`.padStart(3)} s  ${title}`).join('\n')}

The limited disk needs root and cgroup v1. The clients and Apache Kafka come from compat/setup.sh debian java native go.
COMPAT_KAFKA_JARS names a folder with another release of the broker, such as that of compat/setup.sh newest-kafka.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', multiple: true, default: [] },
    brokers: { type: 'string', multiple: true, default: [...KINDS] },
    rounds: { type: 'string' },
    'warm-up-rounds': { type: 'string' },
    patience: { type: 'string' },
    scale: { type: 'string' },
    quick: { type: 'boolean', default: false },
    results: { type: 'string' },
    saved: { type: 'boolean', default: false },
    'write-docs': { type: 'boolean', default: false },
    output: { type: 'string', default: 'text' },
    help: { type: 'boolean', default: false },
  },
});
const file = values.results ?? (values['write-docs'] || values.saved ? PUBLISHED_RESULTS : undefined);

function chosenScenarios(): readonly Scenario[] {
  const known = scenarios.map(({ name }) => name);
  const names = namesAmong([...values.only, ...positionals], known);
  if (names.length > 0) return scenarios.filter(({ name }) => names.includes(name));
  return values.quick ? scenarios.filter(({ setup }) => setup === 'new node' || setup === 'one node') : scenarios;
}

async function measure(): Promise<Results> {
  const chosen = chosenScenarios();
  const run = new Run({
    kinds: namesAmong(values.brokers, KINDS),
    rounds: numberOf('rounds', values.rounds, values.quick ? 1 : 5, 1),
    warmUpRoundsMax: numberOf('warm-up-rounds', values['warm-up-rounds'], values.quick ? 0 : WARM_UP_ROUNDS_MAX, 0),
    scale: numberOf('scale', values.scale, values.quick ? 0.1 : 1, 0.01),
    patience: numberOf('patience', values.patience, 1, 0),
  });
  let isInterrupted = false;
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      isInterrupted = true;
      void run.close().then(() => process.exit(1));
    });
  }
  const results: Results = {};
  try {
    for (const scenario of chosen) {
      const result = await run.measure(scenario);
      if (isInterrupted) break;
      results[scenario.name] = result;
      if (file !== undefined) saveResult(file, scenario.name, result);
      run.log(`${scenario.name} took ${result.seconds} s of ${scenario.seconds} s`);
    }
  } finally {
    await run.close();
  }
  return results;
}

async function main(): Promise<void> {
  if (values['write-docs'] && values.quick) throw new Error('the page is not written from a quick run');
  const results = values.saved ? readResults(file!) : await measure();
  if (values.saved && Object.keys(results).length === 0) throw new Error(`there are no results in ${file}`);
  console.log(values.output === 'json' ? JSON.stringify(results, null, 2) : textReport(results));
  if (Object.values(results).some(({ error }) => error !== undefined)) process.exitCode = 1;
  if (!values['write-docs']) return;
  const page = join(repositoryRoot, 'docs', 'performance.md');
  writeFileSync(page, withFigures(readFileSync(page, 'utf8'), readResults(file!)));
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
