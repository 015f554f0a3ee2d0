/**
 * Writes one million records with acks=all to 12 partitions with three replicas each, while two of the leaders are
 * killed. Every replica must have all records, once and in order.
 */
import type { BrokerKind } from '../../test/support/system/broker.ts';
import { equal, expect, until } from '../../test/support/system/expect.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags, SEED, START, seedOf } from '../support/flags.ts';
import { runSingleCheck } from '../support/verdict.ts';
import { allInSync, ms, Stage } from './scenarios/scenario.ts';

const { values } = readFlags({
  '--records N': ['records in all partitions together', '1000000'],
  '--kills N': ['leaders that are killed', '2'],
  ...SEED,
  ...START,
});
const seed = seedOf(values);
const partitions = 12;
/** Records per second and partition: slow enough that the kills happen during the load. */
const rate = 2000;
const directory = temporaryDirectory('leader-kills');
const stage = new Stage(values.start as BrokerKind, directory.path, seed);

async function main(): Promise<void> {
  const each = Math.ceil(Number(values.records) / partitions);
  const kills = Number(values.kills);
  console.log(`${each * partitions} records over ${partitions} partitions, ${kills} kills, seed ${seed}`);
  const began = performance.now();
  const cluster = await stage.cluster();
  const options = { topic: 'million', partitions, rate, records: each, size: 150, idempotent: 'all' } as const;
  const load = await stage.franz(cluster, options);
  for (let kill = 1; kill <= kills; kill++) {
    const share = (kill / (kills + 1)) * each * partitions;
    await until(300_000, `${share} records are acknowledged`, () => load.stat.acked >= share);
    const leader = await cluster.leader('million', stage.random.between(0, partitions));
    load.resetGaps();
    await leader.kill();
    await until(60_000, 'acknowledgements go on', () => load.stat.acked >= share + 50_000 || !load.running);
    console.log(
      `killed node ${leader.id} at ${load.stat.acked}: longest gap of a partition ${load.stat.longestGapMs} ms`,
    );
    leader.launch();
    console.log(`all in sync again after ${ms(await allInSync(cluster, 60_000))}`);
  }
  await load.ended(300_000);
  const { verdict } = await stage.settle(cluster, load);
  equal(verdict.acknowledged, each * partitions, 'records acknowledged');
  equal(verdict.present, each * partitions, 'records there');
  expect(verdict.lost + verdict.duplicated + verdict.reordered === 0, 'not as promised');
  const seconds = ((performance.now() - began) / 1000).toFixed(0);
  console.log(`${verdict.present} records on each of three replicas, once, in order; ${seconds} s`);
}

await runSingleCheck({ run: main, end: () => stage.end(), logs: () => stage.logs(), directory, seed });
