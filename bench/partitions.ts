/** Measures what thousands of partitions cost a node: their creation, idle load, a restart after kill -9, and a failover. */
import { parseArgs } from 'node:util';
import { Broker } from '../test/support/system/broker.ts';
import { Cluster } from '../test/support/system/cluster.ts';
import { pause } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { cpuSeconds, residentMegabytes } from '../test/support/system/usage.ts';
import { Topics } from './partitions/topics.ts';

const usage = `node bench/partitions.ts [options] measures nodes with many partitions

  --partitions N,N...  replicas on each node (default 100,1000,10000)
  --nodes N,N...       1: a node alone, which is filled, killed and started again;
                       3: three replicas of each partition, and one node is killed (default 1,3)
  --kilobytes N        data in each partition of a node alone (default 1000)
  --idle-seconds N     how long idle nodes are watched, after as long a rest (default 10)`;

const { values } = parseArgs({
  options: {
    partitions: { type: 'string', default: '100,1000,10000' },
    nodes: { type: 'string', default: '1,3' },
    kilobytes: { type: 'string', default: '1000' },
    'idle-seconds': { type: 'string', default: '10' },
    help: { type: 'boolean', default: false },
  },
});

/** Records of 1 KB in a batch that fills a partition. */
const FILL_RECORDS = 250;

interface Result {
  /** Of up to 1,000 partitions, until each has acknowledged a record. */
  readonly createMs: number;
  readonly idlePercent: number;
  readonly idleMegabytes: number;
  /** From the start or the kill until every partition has a leader, and until each has acknowledged a record. */
  readonly ledMs: number;
  readonly writtenMs: number;
}

let end = async (): Promise<void> => {};

/** The figures of the busiest and of the largest of these processes. */
async function idle(pids: readonly number[]): Promise<Pick<Result, 'idlePercent' | 'idleMegabytes'>> {
  const seconds = Number(values['idle-seconds']);
  await pause(seconds * 1000);
  const before = pids.map(cpuSeconds);
  await pause(seconds * 1000);
  return {
    idlePercent: Math.max(...pids.map((pid, index) => (100 * (cpuSeconds(pid) - before[index]!)) / seconds)),
    idleMegabytes: Math.max(...pids.map((pid) => residentMegabytes(pid).now)),
  };
}

async function alone(directory: string, topics: Topics): Promise<Result> {
  const broker = await Broker.start({ kind: 'chronik', directory });
  end = () => broker.kill();
  const createMs = await topics.create(broker.port, 1);
  const atRest = await idle([broker.pid]);
  for (let left = Number(values.kilobytes); left > 0; left -= FILL_RECORDS) {
    await topics.write(broker.port, Math.min(left, FILL_RECORDS));
  }
  await broker.kill();
  const began = performance.now();
  await broker.launch();
  await topics.untilLed(broker.port, -1);
  const ledMs = performance.now() - began;
  await topics.write(broker.port, 1);
  return { createMs, ...atRest, ledMs, writtenMs: performance.now() - began };
}

async function replicated(directory: string, topics: Topics): Promise<Result> {
  const cluster = await Cluster.start({ kind: 'chronik', directory });
  end = () => cluster.killAll();
  const createMs = await topics.create(cluster.nodes[0]!.address.kafkaPort, 3);
  const atRest = await idle(cluster.nodes.map(({ pid }) => pid));
  // The worst case: the metadata needs a new leader too.
  const lost = await cluster.controller();
  const { kafkaPort } = cluster.nodes.find((node) => node !== lost)!.address;
  const began = performance.now();
  await lost.kill();
  await topics.untilLed(kafkaPort, lost.id);
  const ledMs = performance.now() - began;
  await topics.write(kafkaPort, 1);
  return { createMs, ...atRest, ledMs, writtenMs: performance.now() - began };
}

function printRow(cells: readonly (string | number)[]): void {
  console.log(cells.map((cell) => String(cell).padStart(12)).join(''));
}

async function main(): Promise<void> {
  printRow(['nodes', 'partitions', 'create ms', 'idle CPU %', 'idle MB', 'led ms', 'written ms']);
  for (const nodes of values.nodes.split(',').map(Number)) {
    if (nodes !== 1 && nodes !== 3) throw new Error(`--nodes takes 1 and 3, not ${nodes}`);
    for (const partitions of values.partitions.split(',').map(Number)) {
      const directory = temporaryDirectory('partitions');
      try {
        const result = await (nodes === 1 ? alone : replicated)(directory.path, new Topics(partitions));
        const { createMs, idlePercent, idleMegabytes, ledMs, writtenMs } = result;
        const rounded = [idleMegabytes, ledMs, writtenMs].map(Math.round);
        printRow([nodes, partitions, Math.round(createMs), idlePercent.toFixed(1), ...rounded]);
      } finally {
        await end();
        directory.remove();
      }
    }
  }
}

if (values.help) {
  console.log(usage);
} else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => void end().then(() => process.exit(1)));
  await main();
}
