/** Compares a node with two event loops to one with a single one: CPU time for the same work, and requests a second. */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { Broker } from '../test/support/system/broker.ts';
import { pause } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { cpuSeconds, descendants } from '../test/support/system/usage.ts';
import { CpuLimits } from './cpu-limits.ts';
import { median } from './metrics.ts';
import { rdload } from './rdload.ts';

const usage = `node bench/loops.ts [options] compares --cores 2 with --cores 1

  --rounds N     alternating rounds (default 5)
  --seconds N    duration of each load of single requests (default 4)
  --share N      share of a core for each event loop in the last load, so that two of them and the client have room
                 on a small machine (default 0.5); needs root, and 0 leaves it out`;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '4' },
    share: { type: 'string', default: '0.5' },
    help: { type: 'boolean', default: false },
  },
});

/** For each event loop, so that its commits are as large as those of a single one. */
const PARTITIONS = 12;
const CONNECTIONS = 64;
const RECORDS = 1_000_000;
const SETTLE_MS = 1_500;

let current: Broker | undefined;

async function measure(broker: Broker, loops: number, limits: CpuLimits): Promise<Map<string, number>> {
  const topic = { t: 'loops', p: PARTITIONS * loops };
  const load = async (mode: string, options: Record<string, string | number>): Promise<Record<string, number>> => {
    const before = cpuSeconds(broker.pid);
    const answer = await rdload(`127.0.0.1:${broker.port}`, mode, { ...topic, a: 'all', ...options });
    await pause(SETTLE_MS);
    return { ...answer, cpu: cpuSeconds(broker.pid) - before };
  };
  const requests = () => load('requests', { c: CONNECTIONS * loops, d: values.seconds, s: 100 });
  const produce = () => load('produce', { n: RECORDS * loops, s: 1024 });
  await load('create', {});
  // Each process compiles its own code.
  await produce();
  await requests();
  const batches = await produce();
  const free = await requests();
  const figures = new Map([
    ['batches: CPU-s/GB', batches['cpu']! / (batches['bytes']! / 1e9)],
    ['requests: CPU-µs each', (1e6 * free['cpu']!) / free['requests']!],
    ['k requests/s', free['requests']! / free['seconds']! / 1e3],
  ]);
  if (Number(values.share) === 0) return figures;
  for (const pid of [broker.pid, ...descendants(broker.pid)]) limits.add(pid, Number(values.share));
  const limited = await requests();
  return figures.set(
    `k requests/s with ${values.share} cores a loop`,
    limited['requests']! / limited['seconds']! / 1e3,
  );
}

async function round(loops: number): Promise<Map<string, number>> {
  const directory = temporaryDirectory('loops');
  const limits = new CpuLimits();
  const environment = { CHRONIK_CORES: `${loops}` };
  const broker = await Broker.start({ kind: 'chronik', directory: directory.path, environment });
  current = broker;
  try {
    return await measure(broker, loops, limits);
  } finally {
    const others = broker.running ? descendants(broker.pid) : [];
    await broker.stop();
    while (others.some((pid) => existsSync(`/proc/${pid}/cwd`))) await pause(50);
    limits.remove();
    directory.remove();
  }
}

function show(figures: readonly number[]): string {
  const [middle, lowest, highest] = [median(figures), Math.min(...figures), Math.max(...figures)].map((figure) =>
    figure.toPrecision(3),
  );
  return `${middle} (${lowest}–${highest})`.padStart(22);
}

async function main(): Promise<void> {
  const rounds: (readonly [Map<string, number>, Map<string, number>])[] = [];
  for (let at = 1; at <= Number(values.rounds); at++) {
    console.error(`round ${at} of ${values.rounds}`);
    rounds.push([await round(1), await round(2)]);
  }
  console.log(`${''.padEnd(36)}${'one loop'.padStart(22)}${'two loops'.padStart(22)}${'ratio'.padStart(8)}`);
  for (const name of rounds[0]![0].keys()) {
    const one = rounds.map(([figures]) => figures.get(name)!);
    const two = rounds.map(([, figures]) => figures.get(name)!);
    console.log(`${name.padEnd(36)}${show(one)}${show(two)}${(median(two) / median(one)).toFixed(2).padStart(8)}`);
  }
}

if (values.help) {
  console.log(usage);
} else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => void Promise.resolve(current?.kill()).then(() => process.exit(1)));
  await main();
}
