/** Counts the work for a record on one node and on three. Unlike times, counts hardly depend on the machine. */
import { parseArgs } from 'node:util';
import { Cluster } from '../test/support/system/cluster.ts';
import { pause } from '../test/support/system/expect.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { countDuring, probeVariables } from './counts/counters.ts';
import type { Figures } from './metrics.ts';
import { rdload } from './rdload.ts';

const usage = `node bench/counts.ts [options] counts messages, writes, system calls and allocations for each record and batch

  --nodes LIST   sizes of the cluster (default 1,3)
  --loads LIST   of single, steady and full (default: all)
  --seconds N    duration of a load, and of its warm-up (default 8)

COMPAT_SERVER names another chronik-server. System calls need perf, and root.`;

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1,3' },
    loads: { type: 'string', default: 'single,steady,full' },
    seconds: { type: 'string', default: '8' },
    help: { type: 'boolean', default: false },
  },
});
const TOPIC = { t: 'counted', p: 6, s: 1_000, a: 'all' };
const LOADS: Readonly<Record<string, readonly [string, Record<string, string | number>]>> = {
  single: ['latency', { r: 6, d: values.seconds }],
  steady: ['latency', { r: 500, d: values.seconds }],
  full: ['produce', { n: Number(values.seconds) * 40_000 }],
};
const COLUMNS = {
  appends: 'appends and their responses',
  messages: 'all Raft messages',
  socketWrites: 'socket writes',
  walCommits: 'WAL commits',
  turns: 'turns',
  systemCalls: 'system calls',
  allocatedBytes: 'allocated bytes',
  cpuMs: 'CPU ms',
};
/** Until the groups have quiesced, which belongs to the cost of a load. */
const QUIET_MS = 500;
const IDLE_MS = 5_000;

function printRow(head: readonly unknown[], counts: Figures, units: number): void {
  const cells = Object.keys(COLUMNS).map((name) => Number((counts[name]! / units).toPrecision(3)));
  console.log(`| ${[...head, ...cells].join(' | ')} |`);
}

async function measure(cluster: Cluster, folder: string): Promise<void> {
  const { nodes, bootstrap } = cluster;
  await rdload(bootstrap, 'create', { ...TOPIC, f: nodes.length });
  await pause(QUIET_MS);
  printRow(['idle', nodes.length, 'second'], await countDuring(nodes, folder, () => pause(IDLE_MS)), IDLE_MS / 1_000);
  for (const name of values.loads.split(',')) {
    if (!(name in LOADS)) throw new Error(`"${name}" is none of ${Object.keys(LOADS).join(', ')}`);
    const [mode, options] = LOADS[name]!;
    let records = 0;
    const load = async (): Promise<void> => {
      records = (await rdload(bootstrap, mode, { ...TOPIC, ...options }))['records']!;
      await pause(QUIET_MS);
    };
    await load();
    const counts = await countDuring(nodes, folder, load);
    printRow([name, nodes.length, 'record'], counts, records);
    printRow([name, nodes.length, 'batch'], counts, counts['batches']!);
  }
}

async function withNodes(count: number): Promise<void> {
  const directory = temporaryDirectory('counts');
  Object.assign(process.env, probeVariables(directory.path));
  let cluster: Cluster | undefined;
  try {
    const settings = { 'search.port': '-1', bootstrap: String(count === 1) };
    cluster = await Cluster.start({ kind: 'chronik', directory: directory.path, nodes: count, settings });
    await measure(cluster, directory.path);
  } finally {
    await cluster?.killAll();
    directory.remove();
  }
}

if (values.help) console.log(usage);
else {
  const titles = ['load', 'nodes', 'for each', ...Object.values(COLUMNS)];
  console.log(`| ${titles.join(' | ')} |\n|${' --- |'.repeat(titles.length)}`);
  for (const count of values.nodes.split(',')) await withNodes(Number(count));
}
