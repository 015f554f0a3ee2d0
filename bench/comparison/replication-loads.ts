/** Loads of librdkafka on a cluster. It sends for 2 s before it measures latencies, which are in milliseconds. */
import { expect, pause, until } from '../../test/support/system/expect.ts';
import { chronikCluster } from '../../test/support/system/tools.ts';
import { APPENDS_AND_RESPONSES, metricsOf } from '../counts/counters.ts';
import { type Figures, median } from '../metrics.ts';
import { rdload } from '../rdload.ts';
import { comeToRest, withCosts } from './costs.ts';
import { type Context, withTopic } from './loads.ts';

const RECORDS = { s: 1_000, a: 'all' };
/** The new node gets three quarters of this, which must take longer than the measurement. */
const MOVED_MEGABYTES = 2_000;
const MOVE_SECONDS = 5;
const KILLS = 20;
/** Kafka's pause is its session timeout, which hardly varies. */
const KAFKA_KILLS = 3;

async function counted({ subject }: Context, metric: string): Promise<number> {
  const sums = await Promise.all(subject.cluster!.nodes.map(async (node) => (await metricsOf(node))(metric)));
  return sums.reduce((all, one) => all + one);
}

/** Single records without linger. CPU is in percent of a core, and `appends` are messages for each record. */
export function trickle(context: Context, perSecond: number, duration: number): Promise<Figures> {
  const d = Math.ceil(duration * context.scale);
  return withTopic(context, 6, async (topic) => {
    // The messages of the elections are not those of the records.
    await pause(500);
    const appendsBefore = await counted(context, APPENDS_AND_RESPONSES);
    const [{ records, seconds }, { cpu }] = await withCosts(context.subject, () =>
      rdload(context.subject.bootstrap, 'latency', { ...RECORDS, t: topic, p: 6, r: perSecond, d }),
    );
    // At these rates, each append has a response of its own.
    const appends = ((await counted(context, APPENDS_AND_RESPONSES)) - appendsBefore) / 2;
    return { cpu: (100 * cpu) / seconds!, appends: appends / records! };
  });
}

/** The p99 of a producer before and while a new node gets its share of the partitions. `copied` is in MB/s. */
export function moves(context: Context): Promise<Figures> {
  const { subject, scale } = context;
  const { bootstrap } = subject;
  const cluster = subject.cluster!;
  const seconds = Math.ceil(MOVE_SECONDS * scale);
  const isMoving = async (): Promise<boolean> =>
    (await chronikCluster(cluster.nodes, ['status'])).includes('Balancer moving');
  const moved = (): Promise<number> => counted(context, 'raft_replica_move_bytes_total');
  const measure = async (bulk: string, live: string): Promise<Figures> => {
    const p99 = async (): Promise<number> =>
      (await rdload(bootstrap, 'latency', { ...RECORDS, t: live, p: 6, r: 1_000, d: seconds }))['p99Ms']!;
    await rdload(bootstrap, 'produce', { ...RECORDS, t: bulk, p: 24, n: Math.ceil(MOVED_MEGABYTES * 1_000 * scale) });
    await comeToRest(subject);
    // The first round warms up.
    await p99();
    const normal = await p99();
    cluster.join();
    await cluster.formed(30_000);
    await until(60_000, 'moves begin', async () => (await pause(250).then(moved)) > 0);
    const [before, beganMs] = [await moved(), performance.now()];
    const moving = await p99();
    const copied = ((await moved()) - before) / (performance.now() - beganMs) / 1_000;
    expect(scale < 1 || (await isMoving()), 'the moves ended before the measurement did: raise --scale');
    return { normal, moving, ratio: moving / normal, copied };
  };
  return withTopic(context, 24, (bulk) => withTopic(context, 6, (live) => measure(bulk, live)));
}

/** Kills a partition's leader again and again while librdkafka sends to it at an even rate. `gap` is the median. */
export async function failover({ subject, driver, scale }: Context): Promise<Figures> {
  const cluster = subject.cluster!;
  await driver.ask('create', subject.bootstrap, 'failover', 1, 3);
  const isKafka = subject.kind === 'kafka';
  const options = { t: 'failover', p: 1, r: 200, d: isKafka ? 12 : 2, s: 200, a: 'all' };
  const isInSync = async (): Promise<boolean> =>
    (await pause(100).then(() => cluster.describe()))?.topics.get('failover')?.[0]?.inSync.length === 3;
  const gaps: number[] = [];
  while (gaps.length < scale * (isKafka ? KAFKA_KILLS : KILLS)) {
    await until(60_000, 'all replicas are in sync', isInSync);
    const kill = async () => {
      await pause(2_000);
      // Asked this late, because leadership returns to the preferred replica.
      const leader = await cluster.leader('failover', 0);
      await leader.kill();
      return leader;
    };
    const [{ gapMs }, killed] = await Promise.all([rdload(subject.bootstrap, 'latency', options), kill()]);
    gaps.push(gapMs!);
    killed.launch();
    await cluster.formed(120_000, 100);
  }
  return { gap: median(gaps), longest: Math.max(...gaps) };
}
