/** Loads of librdkafka on a cluster. It sends for 2 s before it measures latencies, which are in milliseconds. */
import { expect, pause, until } from '../../test/support/system/expect.ts';
import { chronikCluster } from '../../test/support/system/tools.ts';
import { APPENDS_AND_RESPONSES, metricsOf } from '../counts/counters.ts';
import type { Figures } from '../metrics.ts';
import { rdload } from '../rdload.ts';
import { comeToRest, withCosts } from './costs.ts';
import { type Context, withTopic } from './loads.ts';

const RECORDS = { s: 1_000, a: 'all' };
/** The new node gets three quarters of this, which must take longer than the measurement. */
const MOVED_MEGABYTES = 2_000;
const MOVE_SECONDS = 5;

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

/** Kills a partition's leader while librdkafka sends to it at an even rate. The cluster is of no use afterwards. */
export async function failover({ subject, driver }: Context): Promise<Figures> {
  await driver.ask('create', subject.bootstrap, 'failover', 1, 3);
  const leader = await subject.cluster!.leader('failover', 0);
  // Long enough for each to recover; the client also waits for its last acknowledgement.
  const options = { t: 'failover', p: 1, r: 200, d: subject.kind === 'kafka' ? 18 : 7, s: 200, a: 'all' };
  const [{ gapMs }] = await Promise.all([
    rdload(subject.bootstrap, 'latency', options),
    pause(3_000).then(() => leader.kill()),
  ]);
  return { gap: gapMs! };
}
