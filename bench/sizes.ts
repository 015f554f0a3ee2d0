/** Measures the cost of a server at several sizes, for every way in which an installation grows. */
import { parseArgs } from 'node:util';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import {
  type Comparison,
  compareSizes,
  comparisonTable,
  countedDimensions,
  exceededLimits,
} from './sizes/counted/comparison.ts';
import { type Dimension, dimensions } from './sizes/dimensions.ts';
import { MeasuredServer } from './sizes/measured-server.ts';

const usage = `npm run sizes -- [options] [DIMENSION...]

Starts a server for each size, brings it there, restarts it, and prints its CPU time, memory, start and longest event loop pause.
Fails where a pause is longer than ${'`--pause-ms`'} or CPU time grows faster than the work. Each size is measured three times,
and the run with the median pause counts: a virtual machine books its own stops as CPU time of the thread that was running.

Timed dimensions: ${dimensions.map(({ name }) => name).join(', ')}

Counted dimensions are measured once, at one and ten times a size. They fail where bytes held, read, written or sent exceed a limit.

Counted dimensions: ${countedDimensions.map(({ name }) => name).join(', ')}

By default all dimensions run; with --factors, the timed ones.

  --factors N,N...   timed sizes as multiples of a usual one (default 1,10,100)
  --pause-ms N       the longest pause that is allowed (default 20)
  --quick            repeats only sizes whose pause is too long; biased, so only for a check, never for published figures
  --output json      results as JSON on standard output`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    factors: { type: 'string' },
    'pause-ms': { type: 'string', default: '20' },
    output: { type: 'string', default: 'text' },
    quick: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

interface Result {
  readonly dimension: string;
  readonly size: number;
  readonly cpuSeconds: number;
  /** Peak resident memory. */
  readonly memoryMegabytes: number;
  /** Longest CPU time between two turns of the event loop: during the work, and after a restart. */
  readonly pauseMs: number;
  readonly restartedPauseMs: number;
  readonly stopMs: number;
  readonly startMs: number;
}

/** CPU times below this are not compared, because compiling the code takes as much. */
const NOISE_SECONDS = 2;
/** Factor by which CPU time may grow faster than the work, to allow for a busy machine. */
const TOLERANCE = 1.5;

/** Ends the servers of the measurement that is running. */
let interrupt = async (): Promise<void> => {};

async function measure(dimension: Dimension, size: number): Promise<Result> {
  const directory = temporaryDirectory('sizes');
  let current: MeasuredServer | undefined;
  interrupt = async () => current?.broker.kill();
  try {
    const server = await MeasuredServer.start(directory.path, dimension.settings);
    current = server;
    const cost = await server.measure(() => dimension.work(server, size));
    const memoryMegabytes = server.memoryMegabytes.peak;
    const restart = await server.restart();
    const after = await server.measure(async () => dimension.afterRestart?.(server, size));
    return {
      dimension: dimension.name,
      size,
      cpuSeconds: cost.cpuSeconds,
      memoryMegabytes: Math.max(memoryMegabytes, server.memoryMegabytes.peak),
      pauseMs: cost.pauseMs,
      restartedPauseMs: after.pauseMs,
      ...restart,
    };
  } catch (error) {
    throw new Error(`${dimension.name} at ${size}: ${(error as Error).message}\n${current?.broker.logTail(15) ?? ''}`);
  } finally {
    await current?.broker.kill();
    directory.remove();
  }
}

const longestPauseMs = (result: Result): number => Math.max(result.pauseMs, result.restartedPauseMs);

/** Returns the run with the median pause of three; with --quick, the first one if it is within the limit. */
async function medianRun(dimension: Dimension, size: number, pauseMsMax: number): Promise<Result> {
  const first = await measure(dimension, size);
  if (values.quick && longestPauseMs(first) <= pauseMsMax) return first;
  const runs = [first, await measure(dimension, size), await measure(dimension, size)];
  const pauses = runs.map((run) => longestPauseMs(run).toFixed(0)).join(', ');
  console.error(
    `${values.quick ? 'REPEATED: ' : ''}${dimension.name} at ${size} was measured three times: ${pauses} ms`,
  );
  return runs.sort((one, other) => longestPauseMs(one) - longestPauseMs(other))[1]!;
}

/** Returns the problems in the results of one dimension, which are ordered by size. */
function faults(results: readonly Result[], pauseMsMax: number): string[] {
  const found: string[] = [];
  for (const [index, result] of results.entries()) {
    const where = `${result.dimension} at ${result.size}`;
    const pauseMs = longestPauseMs(result);
    if (pauseMs > pauseMsMax) found.push(`${where}: the event loop paused for ${pauseMs.toFixed(0)} ms`);
    const smaller = results[index - 1];
    if (smaller === undefined) continue;
    const allowed = TOLERANCE * (result.size / smaller.size) * Math.max(smaller.cpuSeconds, NOISE_SECONDS);
    if (result.cpuSeconds > allowed) {
      found.push(
        `${where}: ${result.cpuSeconds.toFixed(1)} s of CPU after ${smaller.cpuSeconds.toFixed(1)} s at ${smaller.size}`,
      );
    }
  }
  return found;
}

function row(result: Result): string {
  const { dimension, size, cpuSeconds, memoryMegabytes, pauseMs, restartedPauseMs, stopMs, startMs } = result;
  const cells = [
    size,
    cpuSeconds.toFixed(1),
    memoryMegabytes.toFixed(0),
    pauseMs.toFixed(0),
    restartedPauseMs.toFixed(0),
  ];
  return [
    dimension.padEnd(12),
    ...[...cells, stopMs.toFixed(0), startMs.toFixed(0)].map((cell) => String(cell).padStart(10)),
  ].join('');
}

const HEADING = `${'dimension'.padEnd(12)}${['size', 'CPU s', 'MB', 'pause ms', 'restarted', 'stop ms', 'start ms'].map((cell) => cell.padStart(10)).join('')}`;

async function count(asJson: boolean): Promise<Comparison[]> {
  const runsAll = positionals.length === 0 && values.factors === undefined;
  const all: Comparison[] = [];
  for (const dimension of countedDimensions.filter(({ name }) => runsAll || positionals.includes(name))) {
    const comparisons = await compareSizes(dimension, (end) => {
      interrupt = end;
    });
    if (!asJson) console.log(`\n${comparisonTable(dimension, comparisons)}`);
    all.push(...comparisons);
  }
  return all;
}

async function main(): Promise<void> {
  const unknown = positionals.filter(
    (name) => ![...dimensions, ...countedDimensions].some((dimension) => dimension.name === name),
  );
  if (unknown.length > 0) throw new Error(`no dimension ${unknown.join(', ')}; see --help`);
  const chosen = dimensions.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
  const factors = (values.factors ?? '1,10,100').split(',').map(Number);
  const pauseMsMax = Number(values['pause-ms']);
  const asJson = values.output === 'json';
  if (!asJson && chosen.length > 0) console.log(HEADING);
  const all: Result[] = [];
  const found: string[] = [];
  for (const dimension of chosen) {
    const results: Result[] = [];
    for (const factor of factors) {
      const result = await medianRun(dimension, Math.round(dimension.usual * factor), pauseMsMax);
      results.push(result);
      if (!asJson) console.log(row(result));
    }
    all.push(...results);
    found.push(...faults(results, pauseMsMax));
  }
  const counts = await count(asJson);
  found.push(...exceededLimits(counts));
  if (asJson) console.log(JSON.stringify({ results: all, counts, faults: found }, null, 2));
  for (const fault of found) console.error(fault);
  if (found.length > 0) process.exitCode = 1;
}

if (values.help) {
  console.log(usage);
} else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void interrupt().then(() => process.exit(1)));
  }
  try {
    await main();
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  }
}
