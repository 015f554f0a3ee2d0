/** Compares Chronik with Apache Kafka at equal durability. bench/README.md describes the method. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { collectableEnvironment } from '../test/support/system/garbage.ts';
import { comeToRest } from './comparison/costs.ts';
import { Driver } from './comparison/driver.ts';
import { fill } from './comparison/loads.ts';
import { namesAmong, numberOf } from './comparison/options.ts';
import { thisMachine } from './comparison/results.ts';
import { showFigures } from './comparison/run.ts';
import { Setup } from './comparison/setups.ts';
import { type Place, roundOnBroker, roundOnSink } from './durability/loads.ts';
import { isSame, LOAD_NAMES, LOADS, PAIR_NAMES, SIDES, type Variant, variantOf } from './durability/pairs.ts';
import { Sink } from './durability/sink.ts';
import { type Cell, markdownTables, rowsOf, type Selection } from './durability/tables.ts';
import type { Figures } from './metrics.ts';

const usage = `node bench/durability.ts [options] compares Chronik with Apache Kafka at equal durability

  --pairs NAME,...       ${PAIR_NAMES.join(', ')}
  --loads NAME,...       ${LOAD_NAMES.join(', ')}
  --nodes N,...          1, 3
  --sides NAME,...       ${SIDES.join(', ')}
  --before FOLDER        another checkout of Chronik, which runs as the side "before"
  --no-sync NAME         the setting that turns off Chronik's syncs: write.caching (default) or wal.sync.enable
  --before-no-sync NAME  that setting for the side "before" (default wal.sync.enable)
  --rounds N             measured rounds (default 3)
  --seconds N            length of a round (default 1.5)
  --warm-up SECONDS      Kafka's time under the produce loads before it is measured; Chronik gets a fifth (default 24)
  --profile FOLDER       write a CPU profile of Chronik's first node for each measured round, which slows it down
  --quick                one node, one short round, no warm-up: shows that it works, not how fast it is
  --results FILE         also save the JSON there
  --output json          JSON instead of Markdown on standard output

Lists default to all their names. The clients and Apache Kafka come from compat/setup.sh java.`;

/** Longest round of the warm-up; limits the size of a topic. */
const WARM_UP_ROUND_SECONDS = 6;
const BACKLOG_MEGABYTES_PER_SECOND = 250;
const BACKLOG_MEGABYTES_MAX = 750;
const NO_SYNC = ['write.caching', 'wal.sync.enable'] as const;

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', multiple: true },
    loads: { type: 'string', multiple: true },
    nodes: { type: 'string', multiple: true },
    sides: { type: 'string', multiple: true },
    before: { type: 'string' },
    'no-sync': { type: 'string', default: 'write.caching' },
    'before-no-sync': { type: 'string', default: 'wal.sync.enable' },
    rounds: { type: 'string' },
    seconds: { type: 'string' },
    'warm-up': { type: 'string' },
    profile: { type: 'string' },
    quick: { type: 'boolean', default: false },
    results: { type: 'string' },
    output: { type: 'string', default: 'text' },
    help: { type: 'boolean', default: false },
  },
});

interface Options extends Selection {
  readonly rounds: number;
  readonly seconds: number;
  readonly warmUp: number;
  /** The chronik-server of the side "before". */
  readonly before: string | undefined;
  readonly noSync: Readonly<Record<'chronik' | 'before', string>>;
}

function readOptions(): Options {
  const { quick } = values;
  const before = values.before === undefined ? undefined : resolve(values.before, 'bin', 'chronik-server');
  if (before !== undefined && !existsSync(before)) throw new Error(`--before needs a checkout: there is no ${before}`);
  const sides = namesAmong(values.sides ?? SIDES.filter((side) => side !== 'before' || before !== undefined), SIDES);
  if (sides.includes('before') !== (before !== undefined))
    throw new Error('--before and the side "before" need each other');
  namesAmong([values.output], ['text', 'json']);
  return {
    nodeCounts: namesAmong(values.nodes ?? [quick ? '1' : '1,3'], ['1', '3']).map(Number),
    loads: namesAmong(values.loads ?? LOAD_NAMES, LOAD_NAMES),
    pairs: namesAmong(values.pairs ?? PAIR_NAMES, PAIR_NAMES),
    sides,
    rounds: numberOf('rounds', values.rounds, quick ? 1 : 3, 1),
    seconds: numberOf('seconds', values.seconds, quick ? 0.3 : 1.5, 0.1),
    warmUp: numberOf('warm-up', values['warm-up'], quick ? 0 : 24, 0),
    before,
    noSync: {
      chronik: namesAmong([values['no-sync']], NO_SYNC)[0]!,
      before: namesAmong([values['before-no-sync']], NO_SYNC)[0]!,
    },
  };
}

function log(line: string): void {
  console.error(`${new Date(performance.now()).toISOString().slice(11, 19)} ${line}`);
}

function cellsOf({ nodeCounts, loads, pairs, sides }: Options): Cell[] {
  return nodeCounts.flatMap((nodes) =>
    loads.flatMap((load) =>
      pairs
        .flatMap((pair) => sides.flatMap((side) => variantOf(pair, side, load) ?? []))
        .filter((variant, position, all) => all.findIndex((other) => isSame(other, variant)) === position)
        .map((variant): Cell => ({ ...variant, nodes, load, warmUp: [], measured: [] })),
    ),
  );
}

/** The settings that make a variant. Variants with the same `server` share a running broker. */
function settingsFor({ side, syncs }: Variant, { noSync }: Options) {
  const way = (side === 'chronik' || side === 'before') && !syncs ? noSync[side] : undefined;
  const serverSettings: Record<string, string> = way === 'wal.sync.enable' ? { 'wal.sync.enable': 'false' } : {};
  const topicSettings = [
    ...(side === 'kafka' && syncs ? ['flush.messages=1'] : []),
    ...(way === 'write.caching' ? ['write.caching=true'] : []),
  ];
  return { server: `${side} ${way === 'wal.sync.enable'}`, serverSettings, topicSettings };
}

function nameOf({ nodes, load, side, syncs }: Cell): string {
  return `${nodes}-${load}-${side}-${syncs ? 'sync' : 'no-sync'}`;
}

/** Measures cells of one node count, on brokers that stay up. */
async function measure(cells: readonly Cell[], options: Options, driver: Driver, setup: Setup): Promise<void> {
  const servers = new Map<string, Omit<Place, 'topicSettings'>>();
  const sink = await Sink.start(cells[0]!.nodes);
  const run = async (cell: Cell, seconds: number, label: string, profile?: string): Promise<Figures> => {
    const { server, topicSettings } = settingsFor(cell, options);
    const round = { driver, load: cell.load, seconds, profile };
    const figures = await (cell.side === 'sink'
      ? roundOnSink(round, sink.bootstrap)
      : roundOnBroker(round, { ...servers.get(server)!, topicSettings }));
    log(`${nameOf(cell)}, ${label}: ${showFigures(figures)}`);
    return figures;
  };
  try {
    const warmed = new Set<string>();
    for (const cell of cells) {
      const { server, serverSettings } = settingsFor(cell, options);
      if (cell.side !== 'sink' && !servers.has(server)) {
        const subject = await setup.start(cell.side === 'kafka' ? 'kafka' : 'chronik', {
          program: cell.side === 'before' ? options.before : undefined,
          settings: serverSettings,
        });
        servers.set(server, { subject, backlog: undefined });
        const megabytes = Math.min(BACKLOG_MEGABYTES_MAX, BACKLOG_MEGABYTES_PER_SECOND * options.seconds);
        if (options.loads.includes('backlog'))
          servers.set(server, { subject, backlog: await fill({ subject, driver, scale: 1 }, { megabytes }) });
        await comeToRest(subject);
      }
      if (options.warmUp === 0 || warmed.has(`${server} ${cell.load}`)) continue;
      warmed.add(`${server} ${cell.load}`);
      // Half of the time for each produce load; the others need their code loaded, and the topic of group offsets.
      const isLong = LOADS[cell.load].isProduce && cell.side !== 'sink';
      const seconds = isLong ? options.warmUp / (cell.side === 'kafka' ? 2 : 10) : 1;
      const rounds = Math.ceil(seconds / WARM_UP_ROUND_SECONDS);
      for (let round = 0; round < rounds; round++) cell.warmUp.push(await run(cell, seconds / rounds, 'warm-up'));
    }
    for (let round = 1; round <= options.rounds; round++) {
      // No variant always finds the machine as the same other one has left it.
      for (const cell of round % 2 === 1 ? cells : cells.toReversed()) {
        const folder = cell.side === 'kafka' ? undefined : values.profile;
        const profile = folder === undefined ? undefined : join(folder, `${nameOf(cell)}-${round}.cpuprofile`);
        cell.measured.push(await run(cell, options.seconds, `round ${round} of ${options.rounds}`, profile));
      }
    }
    for (const { subject } of servers.values()) await driver.ask('leave', subject.bootstrap);
  } catch (error) {
    for (const { subject } of servers.values()) console.error(`the log of ${subject.kind}:\n${subject.logTail()}`);
    throw error;
  } finally {
    sink.close();
  }
}

async function main(): Promise<void> {
  const options = readOptions();
  const cells = cellsOf(options);
  if (cells.length === 0) throw new Error('these pairs, loads and sides leave nothing to measure');
  if (values.profile !== undefined) {
    mkdirSync(values.profile, { recursive: true });
    Object.assign(process.env, collectableEnvironment);
  }
  // The buffers of 16 producers take up to 512 MB.
  const driver = new Driver('2G');
  let setup: Setup | undefined;
  const close = async (): Promise<void> => {
    driver.close();
    await setup?.close();
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => void close().then(() => process.exit(1)));
  let error: string | undefined;
  try {
    for (const nodes of options.nodeCounts) {
      setup = new Setup(nodes === 1 ? 'new node' : 'three nodes', log);
      const chosen = cells.filter((cell) => cell.nodes === nodes);
      await measure(chosen, options, driver, setup);
      await setup.close();
    }
  } catch (failure) {
    error = (failure as Error).message;
    process.exitCode = 1;
  } finally {
    await close();
  }
  const json = JSON.stringify({ machine: thisMachine(), options, rows: rowsOf(cells, options), cells, error }, null, 2);
  console.log(values.output === 'json' ? json : markdownTables(cells, options));
  if (values.output !== 'json' && error !== undefined) console.log(`\nFAILED, so rounds are missing: ${error}`);
  if (values.results !== undefined) writeFileSync(values.results, `${json}\n`);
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
