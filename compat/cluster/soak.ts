/**
 * Long-running test with an even load. In each round, topics are created, written, read by groups and from followers,
 * verified and deleted. The memory and the file handles of every node must not grow.
 */
import { readdirSync, readFileSync } from 'node:fs';
import type { BrokerKind } from '../../test/support/system/broker.ts';
import type { Cluster } from '../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../test/support/system/expect.ts';
import { collectableEnvironment, collectGarbage } from '../../test/support/system/garbage.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { kafkaTool } from '../../test/support/system/tools.ts';
import { readFlags, START } from '../support/flags.ts';
import { runSingleCheck } from '../support/verdict.ts';
import { Stage } from './scenarios/scenario.ts';

const { values } = readFlags({
  '--hours N': ['how long, but at least four rounds', '24'],
  '--round-minutes N': ["length of a round: a topic's whole life", '3'],
  '--rate N': ['records a second into each of 6 partitions', '200'],
  '--seed N': ['seed of sizes and pauses', '1'],
  ...START,
});
const partitions = 6;
/**
 * Largest growth that counts as constant, from the second quarter of the run to the last. The first quarter is ignored,
 * because caches fill then.
 */
const growthFactorMax = 1.15;
const growthMegabytesMax = 30;
const handlesMax = 20;
/** Growth is calculated by quarters, so there must be at least this many rounds, however short the run. */
const roundsMin = 4;
const lookEveryMs = 2000;
/** How long it takes until memory is returned to the system after a collection. */
const returnedMs = 2000;

interface Reading {
  readonly residentMegabytes: number;
  readonly handles: number;
}

interface RoundReading extends Reading {
  /**
   * Memory left after a garbage collection at the end of the round. Without the collection, it would vary by half over
   * many rounds.
   */
  readonly usedMegabytes: number;
}

function read(pid: number): Reading {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const residentMegabytes = Number(/VmRSS:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024;
  return { residentMegabytes, handles: readdirSync(`/proc/${pid}/fd`).length };
}

/** Measures every node at intervals. `stop` ends this and returns the averages. */
function watch(cluster: Cluster): { stop: () => readonly Reading[] } {
  const looks = cluster.nodes.map((): Reading[] => []);
  const look = (): void => {
    for (const [position, { pid, running }] of cluster.nodes.entries()) if (running) looks[position]!.push(read(pid));
  };
  // The timer must not keep the process running if a round fails.
  const timer = setInterval(look, lookEveryMs).unref();
  return {
    stop: () => {
      clearInterval(timer);
      return looks.map((readings) => ({
        residentMegabytes: mean(readings.map(({ residentMegabytes }) => residentMegabytes)),
        handles: mean(readings.map(({ handles }) => handles)),
      }));
    },
  };
}

async function round(stage: Stage, cluster: Cluster, number: number): Promise<number> {
  const topic = `round-${number}`;
  const racks = cluster.nodes.map(({ id }) => `rack-${id}`);
  const load = await stage.franz(cluster, { topic, partitions, rate: Number(values.rate), racks });
  const group = await stage.group(cluster, { topic, partitions, group: `group-${number}`, members: 2 });
  await pause(Number(values['round-minutes']) * 60_000);
  expect(load.running && group.running, 'a load has ended');
  const { verdict } = await stage.settle(cluster, load);
  const last = await group.finish();
  equal(last.failed, 0, `offsets skipped or below a commit (${last.error})`);
  await kafkaTool(cluster.bootstrap, 'consumer.group.ConsumerGroupCommand', ['--delete', '--group', `group-${number}`]);
  await kafkaTool(cluster.bootstrap, 'TopicCommand', ['--delete', '--topic', topic]);
  await until(20_000, 'the topic is gone', async () => !(await cluster.describe())!.topics.has(topic));
  return verdict.acknowledged;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

async function usedMegabytes(cluster: Cluster): Promise<readonly number[]> {
  if (cluster.kind === 'chronik') {
    await Promise.all(cluster.nodes.map(collectGarbage));
    await pause(returnedMs);
  }
  return cluster.nodes.map(({ pid }) => read(pid).residentMegabytes);
}

/** Describes each value that has grown, in one sentence. */
function growth(id: number, readings: readonly RoundReading[]): string[] {
  const quarter = Math.floor(readings.length / 4);
  const early = readings.slice(quarter, 2 * quarter);
  const late = readings.slice(-quarter);
  const memory = [early, late].map((part) => mean(part.map(({ usedMegabytes }) => usedMegabytes))) as [number, number];
  const handles = [early, late].map((part) => mean(part.map((reading) => reading.handles))) as [number, number];
  const grown: string[] = [];
  if (memory[1] > memory[0] * growthFactorMax && memory[1] > memory[0] + growthMegabytesMax)
    grown.push(`node ${id}: memory grew from ${memory[0].toFixed(0)} to ${memory[1].toFixed(0)} MB`);
  if (handles[1] > handles[0] + handlesMax)
    grown.push(`node ${id}: file handles grew from ${handles[0].toFixed(0)} to ${handles[1].toFixed(0)}`);
  return grown;
}

async function main(stage: Stage): Promise<void> {
  Object.assign(process.env, collectableEnvironment);
  // Idle partitions open their first segments when the write-ahead log is reused, which is late in a short run.
  const cluster = await stage.cluster({ settings: { 'offsets.topic.num.partitions': `${partitions}` } });
  const until = performance.now() + Number(values.hours) * 3_600_000;
  const readings = new Map<number, RoundReading[]>(cluster.nodes.map(({ id }) => [id, []]));
  let hasNodeEnded = false;
  for (const node of cluster.nodes) {
    node.onUnexpectedExit = ({ code, signal }) => {
      console.error(`node ${node.id} ended by itself (${code ?? signal})`);
      hasNodeEnded = true;
    };
  }
  let total = 0;
  const began = performance.now();
  for (let number = 1; number <= roundsMin || performance.now() < until; number++) {
    const watching = watch(cluster);
    total += await round(stage, cluster, number);
    const means = watching.stop();
    const used = await usedMegabytes(cluster);
    const columns = cluster.nodes.map((node, position) => {
      const reading = { ...means[position]!, usedMegabytes: used[position]! };
      readings.get(node.id)!.push(reading);
      const { residentMegabytes, handles } = reading;
      return `${residentMegabytes.toFixed(0)} MB, ${reading.usedMegabytes.toFixed(0)} used, ${handles.toFixed(0)} handles`;
    });
    const minutes = ((performance.now() - began) / 60_000).toFixed(1);
    console.log(`${minutes.padStart(7)} min  round ${number}  ${total} records  ${columns.join('  |  ')}`);
  }
  const grown = [...readings].flatMap(([id, list]) => growth(id, list));
  expect(grown.length === 0, grown.join('; '));
  equal(await cluster.stopAll(), [0, 0, 0], 'exit codes');
  expect(!hasNodeEnded, 'a node has ended by itself');
}

const directory = temporaryDirectory('soak');
const soaked = new Stage(values.start as BrokerKind, directory.path, Number(values.seed));
await runSingleCheck({ run: () => main(soaked), end: () => soaked.end(), logs: () => soaked.logs(), directory });
