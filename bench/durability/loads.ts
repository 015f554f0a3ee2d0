/** One round of a load, in a topic of its own. */
import { randomUUID } from 'node:crypto';
import { pause } from '../../test/support/system/expect.ts';
import { comeToRest, dropFromPageCache, withCompilerShare, withCosts } from '../comparison/costs.ts';
import type { Driver } from '../comparison/driver.ts';
import { fixedRate } from '../comparison/loads.ts';
import type { Subject } from '../comparison/setups.ts';
import type { Figures } from '../metrics.ts';
import { LOADS, type LoadName, RATE } from './pairs.ts';
import { withProfile } from './profile.ts';
import { withRequestTime } from './request-time.ts';

const RECORD_BYTES = 1024;
/** Unmeasured start of a round at a fixed rate, in which the new clients open their connections. */
const CONNECTING_SECONDS = 0.2;

/** Where a variant runs. */
export interface Place {
  readonly subject: Subject;
  /** Each as NAME=VALUE. */
  readonly topicSettings: readonly string[];
  /** The topic that the load "backlog" reads. */
  readonly backlog: string | undefined;
}

export interface Round {
  readonly driver: Driver;
  readonly load: LoadName;
  readonly seconds: number;
  /** The file for a CPU profile. */
  readonly profile: string | undefined;
}

function write({ driver, load, seconds }: Round, bootstrap: string, topic: string, ...backlog: string[]) {
  const { producers, keyed } = LOADS[load];
  return driver.ask('write', bootstrap, topic, producers, `${keyed}`, seconds, ...backlog);
}

function megabytesPerSecond(records: number, seconds: number): number {
  return (records * RECORD_BYTES) / 1e6 / seconds;
}

async function measure(round: Round, { subject, backlog }: Place, topic: string): Promise<Figures> {
  const { driver, load, profile } = round;
  const { partitions, producers } = LOADS[load];
  const profiled = (run: () => Promise<Figures>): Promise<Figures> =>
    profile === undefined ? run() : withProfile(subject, profile, run);
  if (load === 'rate') {
    // The clients verify that the consumer receives as many records as were sent.
    await driver.ask('connect', subject.bootstrap, topic, partitions, producers);
    await driver.ask('rate', subject.bootstrap, RATE * 1e6, CONNECTING_SECONDS);
    return profiled(() => fixedRate({ subject, driver, scale: 1 }, RATE, round.seconds));
  }
  if (load === 'backlog') await dropFromPageCache(subject);
  const [{ records, seconds, total, read }, costs] = await withCosts(subject, () =>
    profiled(() => write(round, subject.bootstrap, topic, ...(load === 'backlog' ? [backlog!] : []))),
  );
  const { stored } = await driver.ask('count', subject.bootstrap, topic, partitions);
  if (stored !== total) throw new Error(`${subject.kind} acknowledged ${total} records, but its topic has ${stored}`);
  const throughput = megabytesPerSecond(records!, seconds!);
  if (read !== undefined) {
    const fromDisk = costs.read / (Math.max(1, read) * RECORD_BYTES);
    return { reading: megabytesPerSecond(read, seconds!), throughput, fromDisk };
  }
  const bytes = total! * RECORD_BYTES;
  return { throughput, cpu: costs.cpu / (bytes / 1e9), written: costs.written / bytes };
}

export async function roundOnBroker(round: Round, place: Place): Promise<Figures> {
  const { driver, load } = round;
  const { subject, topicSettings } = place;
  const topic = `bench-${randomUUID().slice(0, 8)}`;
  await driver.ask('create', subject.bootstrap, topic, LOADS[load].partitions, subject.pids().length, ...topicSettings);
  // The costs of creating the topic are not those of its records.
  await comeToRest(subject);
  const isTimed = subject.kind === 'chronik' && LOADS[load].isProduce;
  const measured = (): Promise<Figures> => measure(round, place, topic);
  const figures = await withCompilerShare(subject, () =>
    isTimed ? withRequestTime(subject, LOADS[load].producers, measured) : measured(),
  );
  await driver.ask('clear', subject.bootstrap, topic);
  await pause(200);
  await comeToRest(subject);
  return figures;
}

export async function roundOnSink(round: Round, bootstrap: string): Promise<Figures> {
  const { records, seconds } = await write(round, bootstrap, `${LOADS[round.load].partitions}`);
  return { throughput: megabytesPerSecond(records!, seconds!) };
}
