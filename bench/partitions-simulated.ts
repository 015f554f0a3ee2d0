/**
 * node bench/partitions-simulated.ts [PARTITIONS...]: three simulated nodes, on virtual
 * time. Counts the Raft messages for each partition while they are created, idle, and fail over from one node that led all of them.
 *
 * 100,000 partitions take two minutes and 8 GB. Start Node with --max-old-space-size=14000, and with
 * --external-memory-accounted-in-global-limit, or it collects the whole heap for every 64 MB of simulated writes.
 */
import { ORDERS, TestCluster } from '../test/replication/support/cluster.ts';

const PATIENCE_MS = 600_000;
const IDLE_MS = 10_000;

async function measure(count: number): Promise<(string | number)[]> {
  const partitions = Array.from({ length: count }, (_, partition) => ({ ...ORDERS, partition }));
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], partitions, tailBytesMax: 1 << 30, walBytesMax: 256 << 20 });
  const sent = (): number =>
    [...cluster.nodes.values()]
      .flatMap(({ transport }) => [...transport.metrics.rpcs.values()])
      .reduce((sum, counters) => sum + counters.sent, 0);
  const untilLed = (): Promise<number> => {
    let led = 0;
    const areLed = (): boolean => {
      while (led < count && cluster.leader(partitions[led]) !== undefined) led++;
      return led === count;
    };
    return cluster.until(areLed, PATIENCE_MS, 'leaders');
  };
  const untilQuiesced = (): Promise<number> =>
    cluster.until(() => [...cluster.nodes.values()].every(({ replicas }) => replicas.activeGroups === 0), PATIENCE_MS);

  await untilLed();
  await untilQuiesced();
  const created = sent();
  await cluster.runFor(IDLE_MS);
  const idle = sent() - created;
  cluster.kill(1);
  const before = sent();
  const cpu = process.cpuUsage();
  const ledMs = await untilLed();
  await untilQuiesced();
  const { user, system } = process.cpuUsage(cpu);
  const each = [created, idle, sent() - before].map((messages) => (messages / count).toFixed(1));
  return [count, ...each, ledMs, Math.round((user + system) / count)];
}

function printRow(cells: readonly (string | number)[]): void {
  console.log(cells.map((cell) => String(cell).padStart(16)).join(''));
}

printRow(['partitions', 'msgs to create', 'msgs idle', 'msgs failover', 'failover ms', 'its CPU µs each']);
const counts = process.argv.slice(2).map(Number);
for (const count of counts.length > 0 ? counts : [100, 1_000, 10_000]) printRow(await measure(count));
