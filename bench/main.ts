/** Compares Chronik with Apache Kafka: runs both brokers in turn with the same client and prints medians and ratios. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../compat/lib/broker.ts';
import { repositoryRoot } from '../compat/lib/paths.ts';
import { calibrate } from './calibration.ts';
import { clusterRound, clusterScenarios, endClusterRound } from './cluster.ts';
import { clusterMetrics } from './cluster-metrics.ts';
import { compare, type Figures, metrics } from './metrics.ts';
import { performancePage, type Report, textReport, thisMachine } from './page.ts';
import { ratioPlot } from './plot.ts';
import { type Scale, scenarios } from './scenarios.ts';
import { endSingleRound, singleRound, variants } from './single.ts';

const usage = `npm run bench -- [options] compares Chronik with Apache Kafka

  --rounds N           rounds of each broker (default 5)
  --cluster            three nodes each instead of one
  --only NAME...       only these scenarios: ${[...scenarios, ...variants].map(({ name }) => name).join(', ')};
                       with --cluster: ${clusterScenarios.join(', ')}
  --brokers KIND...    only chronik, or only kafka
  --scale FACTOR       multiplies the records and the duration of every load (default 1)
  --quick              a tenth of the load and one round: shows that it works, not how fast it is
  --output json        results as JSON on standard output
  --write-docs         measure one node and three, and write docs/performance.md and its plot

The load generator and Apache Kafka come from compat/setup.sh debian java native go. COMPAT_KAFKA_JARS names
a folder with another release, such as that of compat/setup.sh newest-kafka.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string' },
    cluster: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true, default: [] },
    brokers: { type: 'string', multiple: true, default: ['kafka', 'chronik'] },
    scale: { type: 'string' },
    quick: { type: 'boolean', default: false },
    output: { type: 'string', default: 'text' },
    'write-docs': { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds ?? (values.quick ? 1 : 5));
const scale: Scale = { factor: Number(values.scale ?? (values.quick ? 0.1 : 1)) };
const wanted = new Set([...values.only, ...positionals].flatMap((name) => name.split(',')));
const isChosen = (name: string): boolean => wanted.size === 0 || wanted.has(name);
const kinds = values.brokers.flatMap((kind) => kind.split(',')) as BrokerKind[];
const writesDocs = values['write-docs'];

function log(line: string): void {
  console.error(line);
}

/** Returns the manual notes below the generated part of the page, which are kept. */
function notesOf(page: string): string {
  if (!existsSync(page)) return '';
  const text = readFileSync(page, 'utf8');
  const start = text.indexOf('## Notes');
  return start < 0 ? '' : text.slice(start);
}

async function measure(): Promise<Report> {
  const single: Record<BrokerKind, Figures[]> = { chronik: [], kafka: [] };
  const cluster: Record<BrokerKind, Figures[]> = { chronik: [], kafka: [] };
  const calibration: Figures[] = [];
  for (let number = 1; number <= rounds; number++) {
    log(`round ${number} of ${rounds}`);
    calibration.push(await calibrate(3 * scale.factor));
    // Neither broker always finds the disk as the other has left it.
    const inTurn = number % 2 === 1 ? kinds : kinds.toReversed();
    if (writesDocs || !values.cluster) {
      for (const kind of inTurn) single[kind].push(await singleRound(kind, isChosen, scale, log));
    }
    if (writesDocs || values.cluster) {
      for (const kind of inTurn)
        cluster[kind].push(await clusterRound(kind, clusterScenarios.filter(isChosen), scale, log));
    }
  }
  return {
    machine: thisMachine(),
    rounds,
    scale: scale.factor,
    single: compare(single.chronik, single.kafka, metrics),
    cluster: compare(cluster.chronik, cluster.kafka, clusterMetrics),
    calibration,
  };
}

async function main(): Promise<void> {
  if (writesDocs && (wanted.size > 0 || kinds.length < 2)) throw new Error('the page is written from a whole run only');
  const report = await measure();
  const calibration = report.calibration.map((figures) => Object.fromEntries(figures));
  console.log(values.output === 'json' ? JSON.stringify({ ...report, calibration }, null, 2) : textReport(report));
  if (!writesDocs) return;
  const page = join(repositoryRoot, 'docs', 'performance.md');
  writeFileSync(page, performancePage(report, notesOf(page)));
  writeFileSync(join(repositoryRoot, 'docs', 'performance.svg'), ratioPlot([...report.single, ...report.cluster]));
}

if (values.help) {
  console.log(usage);
} else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void Promise.all([endSingleRound(), endClusterRound()]).then(() => process.exit(1)));
  }
  try {
    await main();
  } catch (error) {
    log((error as Error).message);
    process.exitCode = 1;
  }
}
