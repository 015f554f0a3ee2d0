/** Compares a link with MirrorMaker 2, each after it has warmed up as in bench/main.ts. The source of both is Apache Kafka. */
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../test/support/system/broker.ts';
import { comeToRest, withCompilerShare } from './comparison/costs.ts';
import { Driver } from './comparison/driver.ts';
import { type Context, clear, fixedRate } from './comparison/loads.ts';
import { textReport } from './comparison/report.ts';
import { type Results, type ScenarioResult, saveResult, thisMachine } from './comparison/results.ts';
import { takeTurns, warmUp } from './comparison/rounds.ts';
import { showFigures } from './comparison/run.ts';
import type { Load, Scenario } from './comparison/scenarios.ts';
import { Setup, type Subject } from './comparison/setups.ts';
import { type Copier, linkCopier, MirrorMaker } from './link/copiers.ts';
import { connectAcross, copy, createBacklog, grow, IDLE_STATES, idleCosts, memoryOfLink } from './link/loads.ts';
import type { Figures } from './metrics.ts';

/** With the default of 16 KB, MirrorMaker would wait for its one request in flight most of the time. */
const MIRROR_MAKER_SETTINGS = ['producer.batch.size=524288'];

const usage = `node bench/link.ts [options] compares a link with MirrorMaker 2, in about 6 minutes

  --only NAME,...            only these of: copy, lag, memory, idle
  --patience FACTOR          multiplies the time limits, which end a long warm-up (default 1)
  --scale FACTOR             multiplies the records or the duration of every round (default 1)
  --quick                    a third of the load, one round, no warm-up: shows that it works, not how fast it is
  --mirror-maker NAME=VALUE  a setting of its worker, after ${MIRROR_MAKER_SETTINGS.join(' ')}
  --results FILE             save all rounds there

copy    a backlog of 500 MB in 6 partitions, records of 1 KB
lag     10 MB/s in 12 partitions: the time from a producer at the source to a consumer at the target
memory  the peak of a new node of Chronik with a link of 1,000 partitions: without records, after a backlog of 250 MB, and of 1 GB
idle    a new node of Chronik without load: before its first link, with a link of 12 partitions, and after that is deleted

The column Kafka is MirrorMaker 2 and the Apache Kafka that it writes to, together. The source and the clients are not counted.
They come from compat/setup.sh java; COMPAT_KAFKA_JARS names a folder with another release of the brokers.`;

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: 'copy,lag,memory,idle' },
    patience: { type: 'string', default: '1' },
    scale: { type: 'string' },
    quick: { type: 'boolean', default: false },
    'mirror-maker': { type: 'string', multiple: true, default: [] },
    results: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
const scale = Number(values.scale ?? (values.quick ? 1 / 3 : 1));
const patience = Number(values.patience);

interface LinkScenario extends Pick<Scenario, 'name' | 'metrics'>, Pick<Load, 'settles'> {
  /** Its share of the run's time, of which the warm-up may take two thirds. */
  readonly seconds: number;
  readonly measure: (source: Context) => Promise<ScenarioResult['sides']>;
}

const KINDS = ['chronik', 'kafka'] as const;
const WARM_UP_ROUNDS_MAX = 30;
const MEMORY = { unit: 'MB', digits: 0 };
const LATENCY = { unit: 'ms', digits: 1 };

const scenarios: readonly LinkScenario[] = [
  {
    name: 'copy',
    seconds: 180,
    settles: ['throughput', 'cpu'],
    metrics: {
      throughput: { unit: 'MB/s', digits: 0, target: { atLeast: 2 } },
      cpu: { unit: 's/GB', digits: 2, target: { atMost: 0.33 } },
      memory: MEMORY,
    },
    async measure(source) {
      const backlog = await createBacklog(source, 'backlog', 6);
      await grow(source, backlog, 500);
      await comeToRest(source.subject);
      return compare(this, source, (context, copier) => copy(context, copier, backlog));
    },
  },
  {
    name: 'lag',
    seconds: 100,
    settles: ['cpu', 'p50'],
    metrics: {
      p50: LATENCY,
      p99: LATENCY,
      p999: { ...LATENCY, target: { figureAtMost: 1_000 } },
      cpu: { unit: '% of a core', digits: 0 },
    },
    async measure(source) {
      const both = Object.values(await startCopiers(source));
      for (const copier of both) await connectAcross(source, copier, 12);
      const series = await compare(this, source, (context) => fixedRate(context, 10, 3));
      for (const copier of both) {
        await copier.stop();
        await clear({ ...source, subject: copier.subject });
      }
      return series;
    },
  },
  {
    name: 'memory',
    seconds: 60,
    settles: [],
    metrics: { 'no records': MEMORY, 'small backlog': MEMORY, 'large backlog': MEMORY },
    async measure(source) {
      const copier = kept(linkCopier(source.subject, await startNode('chronik')));
      return { chronik: { warmUp: [], measured: [await memoryOfLink(source, copier, 1_000)] } };
    },
  },
  {
    name: 'idle',
    seconds: 20,
    settles: [],
    metrics: Object.fromEntries(
      IDLE_STATES.flatMap((state) => [
        [`CPU ${state}`, { unit: '% of a core', digits: 1 }],
        [`memory ${state}`, MEMORY],
      ]),
    ),
    async measure(source) {
      const copier = kept(linkCopier(source.subject, await startNode('chronik')));
      return { chronik: { warmUp: [], measured: [await idleCosts(source, copier, 12)] } };
    },
  },
];

const began = performance.now();
/** Seconds from the start at which the current scenario should end. Time that one leaves goes to the next. */
let due = 0;
const resources: { close(): unknown }[] = [];
let copiers: Record<BrokerKind, Copier> | undefined;

function elapsed(): number {
  return (performance.now() - began) / 1000;
}

function log(line: string): void {
  console.error(`${new Date(elapsed() * 1000).toISOString().slice(11, 19)} ${line}`);
}

function kept<Resource extends { close(): unknown }>(resource: Resource): Resource {
  resources.push(resource);
  return resource;
}

async function closeAll(): Promise<void> {
  while (resources.length > 0) await resources.pop()?.close();
}

function startNode(kind: BrokerKind): Promise<Subject> {
  return kept(new Setup('new node', log)).start(kind);
}

/** The scenarios share them, so the later one finds them warm. */
async function startCopiers({ subject, driver }: Context): Promise<Record<BrokerKind, Copier>> {
  if (copiers !== undefined) return copiers;
  const kafka = kept(new MirrorMaker(subject, await startNode('kafka'), driver));
  await kafka.launch([...MIRROR_MAKER_SETTINGS, ...values['mirror-maker']]);
  copiers = { chronik: kept(linkCopier(subject, await startNode('chronik'))), kafka };
  return copiers;
}

async function compare(
  { settles, seconds }: LinkScenario,
  source: Context,
  round: (context: Context, copier: Copier) => Promise<Figures>,
): Promise<ScenarioResult['sides']> {
  const both = await startCopiers(source);
  const roundOf = async (kind: BrokerKind, label: string): Promise<Figures> => {
    const { subject } = both[kind];
    const figures = await withCompilerShare(subject, () => round({ ...source, subject }, both[kind]));
    log(`  ${kind.padEnd(7)} ${label}: ${showFigures(figures)}`);
    return figures;
  };
  const roundsMax = values.quick ? 0 : WARM_UP_ROUNDS_MAX;
  const exercises = KINDS.map((kind) => ({ settles, roundsMax, round: (label: string) => roundOf(kind, label) }));
  const series = await warmUp(exercises, () => elapsed() >= due - seconds / 3);
  const measured = await takeTurns(KINDS, values.quick ? 1 : 5, roundOf);
  return Object.fromEntries(KINDS.map((kind, at) => [kind, { ...series[at], measured: measured[at] }]));
}

async function measure(results: Results): Promise<void> {
  const names = values.only.split(',');
  const chosen = scenarios.filter(({ name }) => names.includes(name));
  if (chosen.length < names.length) throw new Error('--only takes copy, lag, memory and idle');
  if (!(scale > 0 && patience >= 0)) throw new Error('--scale and --patience must be positive numbers');
  const source = { driver: kept(new Driver()), subject: await startNode('kafka'), scale };
  const run = new Date().toISOString();
  for (const scenario of chosen) {
    due += scenario.seconds * patience;
    log(scenario.name);
    const result = { run, machine: thisMachine(), scale, sides: await scenario.measure(source) };
    results[scenario.name] = result;
    if (values.results !== undefined) saveResult(values.results, scenario.name, result);
  }
  log('done');
}

if (values.help) {
  console.log(usage);
} else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => void closeAll().then(() => process.exit(1)));
  const results: Results = {};
  try {
    await measure(results);
  } catch (error) {
    console.error(`FAILED: ${(error as Error).message}`);
    for (const { subject } of Object.values(copiers ?? {}))
      console.error(`the log of ${subject.kind}:\n${subject.logTail()}`);
    process.exitCode = 1;
  } finally {
    await closeAll();
  }
  console.log(textReport(results, scenarios));
}
