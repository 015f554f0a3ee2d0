import { Cluster } from '../../../test/support/system/cluster.ts';
import { expect, until } from '../../../test/support/system/expect.ts';
import { residentMegabytes } from '../../../test/support/system/usage.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { metricsOf } from '../../counts/counters.ts';
import { createTopics, fetchFrom, produce, range } from '../requests.ts';
import { CountedServer, probeEnvironment } from './counted-server.ts';
import { type CountedDimension, type Figure, MB, type Run } from './dimension.ts';

const PARTITIONS = range(48);
const BATCH_BYTES = 100_000;
/** Slower than the network, also on a busy machine. */
const DISK_BYTES_PER_SECOND = 50 * MB;

/** A node, and then a consumer, has missed the same amount of each of 48 partitions. */
export const backlog: CountedDimension = {
  name: 'backlog',
  unit: 'MB',
  size: 96,
  measure: async (run, megabytes) => [...(await returningNode(run, megabytes)), await lateConsumer(run, megabytes)],
};

async function returningNode({ directory, atEnd }: Run, megabytes: number): Promise<Figure[]> {
  const cluster = await Cluster.start({ kind: 'chronik', directory });
  atEnd(() => cluster.killAll());
  const [leader, returning] = [cluster.node(1), cluster.node(3)];
  const client = await WireClient.connect(leader.address.kafkaPort);
  const untilInSync = (replicas: number): Promise<number> =>
    until(300_000, `node 1 leads all partitions, with ${replicas} replicas in sync`, async () => {
      const partitions = (await leader.describe())?.topics.get('missed');
      return partitions?.every((each) => each.leader === leader.id && each.inSync.length === replicas) === true;
    });
  const sentBytes = async (): Promise<number> => (await metricsOf(leader))('raft_transport_bytes_sent_total');
  await createTopics(client, [{ name: 'missed', partitions: PARTITIONS.length, replicas: [1, 2, 3] }]);
  await untilInSync(3);
  await returning.stop();
  await write(client, megabytes);
  await untilInSync(2);

  const before = await sentBytes();
  returning.launch({ ...probeEnvironment(directory), DISK_BYTES_PER_SECOND: `${DISK_BYTES_PER_SECOND}` });
  await untilInSync(3);
  const sent = ((await sentBytes()) - before) / (megabytes * MB);
  expect(sent > 0.9, 'the node counts as in sync before it was sent what it missed');
  const { peak } = residentMegabytes(returning.pid);
  await cluster.killAll();
  return [
    // Unlike held memory, the peak includes garbage.
    { name: 'peak memory of the returning node, MB', value: peak, limit: (smaller) => 1.5 * smaller },
    { name: 'bytes sent per byte missed', value: sent, limit: () => 1.2 },
  ];
}

/** Uses a single node, because the members of a cluster also read their segments to check them. */
async function lateConsumer(run: Run, megabytes: number): Promise<Figure> {
  const server = await CountedServer.start(run);
  await createTopics(server.client, [{ name: 'missed', partitions: PARTITIONS.length }]);
  const endOffset = await write(server.client, megabytes);
  const readBytes = await server.during('readBytes', async () => {
    let offsets = PARTITIONS.map(() => 0);
    while (offsets.some((offset) => offset < endOffset)) offsets = await fetchFrom(server.client, 'missed', offsets);
  });
  expect(readBytes > 0, 'the probe saw no read of the backlog');
  return { name: 'bytes read per byte served', value: readBytes / (megabytes * MB), limit: () => 1.2 };
}

/** Returns the end offset of the partitions. */
async function write(client: WireClient, megabytes: number): Promise<number> {
  const batches = (megabytes * MB) / (PARTITIONS.length * BATCH_BYTES);
  for (const _batch of range(batches))
    await produce(client, 'missed', PARTITIONS, [{ value: Buffer.alloc(BATCH_BYTES) }]);
  return batches;
}
