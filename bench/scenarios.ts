import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Broker } from '../compat/lib/broker.ts';
import { cacheRoot } from '../compat/lib/paths.ts';
import { STEADY_TRANSACTIONS } from './metrics.ts';
import { rdload } from './rdload.ts';
import { cpuSeconds } from './usage.ts';

const run = promisify(execFile);
const txbench = join(cacheRoot, 'bin', 'txbench');
/** Work after the last acknowledgement, such as flushing, counts as cost of the load. */
const settleMs = 1500;

export interface Scale {
  /** Multiplies the records and the duration of every load. */
  readonly factor: number;
}

export interface Scenario {
  readonly name: string;
  /** Loads the broker and returns its figures by metric id. */
  readonly run: (broker: Broker, scale: Scale) => Promise<[string, number][]>;
}

type Answer = Record<string, number>;

function load(broker: Broker, mode: string, options: Record<string, string | number>): Promise<Answer> {
  return rdload(`127.0.0.1:${broker.port}`, mode, options);
}

/** Runs a load and returns its measurements together with the broker's CPU seconds. */
async function measured(broker: Broker, mode: string, options: Record<string, string | number>): Promise<Answer> {
  const before = cpuSeconds(broker.pid);
  const answer = await load(broker, mode, options);
  await pause(settleMs);
  return { ...answer, cpu: cpuSeconds(broker.pid) - before };
}

/** Measures transactions or share groups, together with the broker's CPU seconds. */
async function franz(broker: Broker, mode: string, options: Record<string, number>): Promise<Answer> {
  const parameters = Object.entries(options).flatMap(([name, value]) => [`-${name}`, `${value}`]);
  const before = cpuSeconds(broker.pid);
  const { stdout } = await run(txbench, [mode, '-b', `127.0.0.1:${broker.port}`, ...parameters], { timeout: 400_000 });
  return { ...(JSON.parse(stdout) as Answer), cpu: cpuSeconds(broker.pid) - before };
}

function transactions(producers: number): Scenario {
  const name = `transactions-${producers}`;
  return {
    name,
    run: async (broker, { factor }) => {
      const measured = await franz(broker, 'transactions', { producers, seconds: Math.ceil(10 * factor) });
      const { transactions = 0, seconds = 0, p50Ms = 0, p99Ms = 0, cpu = 0 } = measured;
      return [
        [`${name}.throughput`, transactions / seconds],
        [`${name}.p50`, p50Ms],
        [`${name}.p99`, p99Ms],
        // The second before the measurement has the same load.
        [`${name}.cpu`, (1000 * cpu) / (transactions * ((seconds + 1) / seconds))],
      ];
    },
  };
}

function steadyTransactions(producers: number): Scenario {
  const name = `transactions-${producers}-steady`;
  return {
    name,
    run: async (broker, { factor }) => {
      const options = { producers, rate: STEADY_TRANSACTIONS, seconds: Math.ceil(20 * factor) };
      const { transactions = 0, seconds = 0, p50Ms = 0, p99Ms = 0 } = await franz(broker, 'transactions', options);
      return [
        [`${name}.throughput`, transactions / seconds],
        [`${name}.p50`, p50Ms],
        [`${name}.p99`, p99Ms],
      ];
    },
  };
}

export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Makes the broker compile its code before the measurements; not measured itself. */
export async function warmUp(broker: Broker, { factor }: Scale): Promise<void> {
  await load(broker, 'create', { t: 'warm-up', p: 4 });
  await load(broker, 'produce', { t: 'warm-up', p: 4, n: Math.ceil(400_000 * factor), s: 1024, a: 'all' });
  await load(broker, 'consume', { t: 'warm-up', p: 4, n: Math.ceil(400_000 * factor) });
  await load(broker, 'requests', { t: 'warm-up', p: 4, c: 16, d: 1, s: 100, a: 'all' });
  await pause(settleMs);
}

/** `setting`: of the topic, as name=value. Chronik treats acks=1 as acks=all on one node, so only the latter is measured. */
function produce(name: string, partitions: number, setting?: string): Scenario {
  return {
    name,
    run: async (broker, { factor }) => {
      const n = Math.ceil(3_000_000 * factor);
      await load(broker, 'create', { t: name, p: partitions, ...(setting === undefined ? {} : { o: setting }) });
      const options = { t: name, p: partitions, n, s: 1024, a: 'all' };
      const { bytes = 0, seconds = 0, cpu = 0 } = await measured(broker, 'produce', options);
      return [
        [`${name}.throughput`, bytes / 1e6 / seconds],
        [`${name}.cpu`, cpu / (bytes / 1e9)],
      ];
    },
  };
}

export const scenarios: readonly Scenario[] = [
  // First, while the page cache has nothing of other loads to write.
  produce('produce-flushed', 12, 'flush.messages=1'),
  produce('produce-1k-1p-all', 1),
  produce('produce-1k-12p-all', 12),
  {
    name: 'produce-100b',
    run: async (broker, { factor }) => {
      const n = Math.ceil(6_000_000 * factor);
      await load(broker, 'create', { t: 'produce-100b', p: 1 });
      const {
        records = 0,
        seconds = 0,
        cpu = 0,
      } = await measured(broker, 'blast', { t: 'produce-100b', p: 1, n, s: 100, a: 1 });
      return [
        ['produce-100b.throughput', records / 1e3 / seconds],
        ['produce-100b.cpu', cpu / (records / 1e6)],
      ];
    },
  },
  {
    name: 'requests',
    run: async (broker, { factor }) => {
      await load(broker, 'create', { t: 'requests', p: 12 });
      const options = { t: 'requests', p: 12, c: 64, d: Math.ceil(8 * factor), s: 100, a: 'all' };
      const { requests = 0, seconds = 0 } = await load(broker, 'requests', options);
      return [['requests.throughput', requests / 1e3 / seconds]];
    },
  },
  {
    name: 'consume-1k',
    run: async (broker, { factor }) => {
      const n = Math.ceil(2_000_000 * factor);
      await load(broker, 'create', { t: 'consume-1k', p: 1 });
      await load(broker, 'produce', { t: 'consume-1k', p: 1, n, s: 1024, a: 'all' });
      await pause(settleMs);
      const { bytes = 0, seconds = 0, cpu = 0 } = await measured(broker, 'consume', { t: 'consume-1k', p: 1, n });
      return [
        ['consume-1k.throughput', bytes / 1e6 / seconds],
        ['consume-1k.cpu', cpu / (bytes / 1e9)],
      ];
    },
  },
  {
    name: 'latency',
    run: async (broker, { factor }) => {
      await load(broker, 'create', { t: 'latency', p: 1 });
      const options = { t: 'latency', p: 1, r: 2000, d: Math.ceil(10 * factor), s: 200, a: 'all' };
      const { p50Ms = 0, p99Ms = 0 } = await load(broker, 'latency', options);
      return [
        ['latency.p50', p50Ms],
        ['latency.p99', p99Ms],
      ];
    },
  },
  transactions(1),
  transactions(32),
  steadyTransactions(32),
  {
    name: 'share-group',
    run: async (broker, { factor }) => {
      const { records = 0, seconds = 0 } = await franz(broker, 'share', { records: Math.ceil(300_000 * factor) });
      return [['share-group.throughput', records / 1e3 / seconds]];
    },
  },
  {
    name: 'trickle',
    run: async (broker, { factor }) => {
      await load(broker, 'create', { t: 'trickle', p: 1000 });
      await load(broker, 'trickle', { t: 'trickle', p: 1000, d: 1, s: 100, a: 'all' });
      await pause(settleMs);
      const { seconds = 0, cpu = 0 } = await measured(broker, 'trickle', {
        t: 'trickle',
        p: 1000,
        d: Math.ceil(15 * factor),
        s: 100,
        a: 'all',
      });
      return [['trickle.cpu', (100 * cpu) / seconds]];
    },
  },
];
