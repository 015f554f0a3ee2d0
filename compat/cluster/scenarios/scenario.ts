import { join } from 'node:path';
import type { BrokerKind } from '../../../test/support/system/broker.ts';
import { Cluster, type ClusterNode, type ClusterOptions } from '../../../test/support/system/cluster.ts';
import { equal, expect, until } from '../../../test/support/system/expect.ts';
import {
  type GroupOptions,
  Load,
  type LoadOptions,
  type LoadStat,
  type Verdict,
  verify,
  violations,
} from '../../../test/support/system/load.ts';
import { SeededRandom } from '../../../test/support/system/random.ts';
import { runProgram } from '../../../test/support/system/tools.ts';

/** A client that runs beside a scenario. */
interface Program {
  logTail(): string;
  kill(): unknown;
}

/** Resources of a scenario: clusters and loads, which are ended after it, and a list of its measurements. */
export class Stage {
  readonly kind: BrokerKind;
  readonly directory: string;
  readonly random: SeededRandom;
  readonly #clusters: Cluster[] = [];
  readonly #loads: Load[] = [];
  readonly #programs: Program[] = [];
  readonly #told: string[] = [];
  #histories = 0;

  constructor(kind: BrokerKind, directory: string, seed: number) {
    this.kind = kind;
    this.directory = directory;
    this.random = new SeededRandom(seed);
  }

  /** Starts a cluster of three nodes, or as the options specify. */
  async cluster(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
    const cluster = await this.plan(options);
    await cluster.launch();
    return cluster;
  }

  /** Prepares a cluster without starting it. */
  async plan(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
    const directory = join(this.directory, `cluster-${this.#clusters.length}`);
    const cluster = await Cluster.plan({ kind: this.kind, directory, ...options });
    this.#clusters.push(cluster);
    return cluster;
  }

  /** Starts a franz-go load on a topic that it creates. */
  async franz(cluster: Cluster, options: Partial<LoadOptions> & { readonly topic: string }): Promise<Load> {
    return this.keep(await Load.franz({ ...this.#loadOptions(cluster), create: true, ...options }));
  }

  /** Starts a librdkafka load on an existing topic. */
  async librdkafka(cluster: Cluster, options: Partial<LoadOptions> & { readonly topic: string }): Promise<Load> {
    return this.keep(await Load.librdkafka({ ...this.#loadOptions(cluster), ...options }));
  }

  /** Starts a consumer group of librdkafka. */
  async group(cluster: Cluster, options: Omit<GroupOptions, 'bootstrap'>): Promise<Load> {
    return this.keep(await Load.group({ bootstrap: cluster.bootstrap, ...options }));
  }

  /** Kills the program after the scenario, and shows its log if that fails. */
  adopt<Kind extends Program>(program: Kind): Kind {
    this.#programs.push(program);
    return program;
  }

  /** Ends a load and verifies every replica against everything that was acknowledged to it. */
  async settle(cluster: Cluster, load: Load): Promise<{ readonly last: LoadStat; readonly verdict: Verdict }> {
    const last = await load.finish();
    expect(last.failed === 0, `${last.failed} records were given up: ${last.error}`);
    expect(last.behind === 0, `${last.behind} readers did not get to the end: ${last.error}`);
    return { last, verdict: await this.verify(cluster, load.options) };
  }

  async verify(cluster: Cluster, options: LoadOptions): Promise<Verdict> {
    const racks = cluster.nodes.map(({ id }) => `rack-${id}`);
    const verdict = await verify(options, racks);
    const wrong = violations(verdict);
    expect(wrong.length === 0, `${wrong.join(', ')}: ${verdict.examples.slice(0, 3).join('; ')}`);
    return verdict;
  }

  /** Adds a measurement, which is shown next to the scenario's name. */
  tell(text: string): void {
    this.#told.push(text);
  }

  get told(): string {
    return this.#told.join('; ');
  }

  logs(): string {
    const clients = this.#programs.map((program) => `--- client\n${program.logTail()}`);
    return [...this.#clusters.map((cluster) => cluster.logTails(25)), ...clients].join('\n');
  }

  async end(): Promise<void> {
    await Promise.all([...this.#loads, ...this.#programs].map((client) => client.kill()));
    await Promise.all(this.#clusters.map((cluster) => cluster.killAll()));
  }

  #loadOptions(cluster: Cluster) {
    const history = join(this.directory, `history-${this.#histories++}.txt`);
    return { bootstrap: cluster.bootstrap, partitions: 4, history, seed: this.random.between(1, 1e9) };
  }

  /** Kills the load after the scenario. */
  keep(load: Load): Load {
    this.#loads.push(load);
    return load;
  }
}

export interface Scenario {
  /** What the scenario demonstrates. */
  readonly shows: string;
  /** Tests behaviour that only Chronik has, so it is not run against Apache Kafka. */
  readonly chronikOnly?: boolean;
  /** Runs only when it is named, or with --extra or --all. */
  readonly isExtra?: boolean;
  run(stage: Stage): Promise<void>;
}

/** Waits until every partition (of the topics, or of all) has a leader and all of its replicas in sync. */
export function allInSync(cluster: Cluster, timeoutMs = 30_000, topics?: readonly string[]): Promise<number> {
  return until(timeoutMs, 'all replicas are in sync', async () => {
    const description = await cluster.describe();
    if (description === undefined || description.brokers.length < cluster.nodes.filter((node) => node.running).length)
      return false;
    const wanted = [...description.topics].filter(([name]) => topics === undefined || topics.includes(name));
    return (
      wanted.length >= (topics?.length ?? 0) &&
      wanted.every(([, list]) =>
        list.every(({ leader, inSync, replicas }) => leader > 0 && inSync.length === replicas.length),
      )
    );
  });
}

/**
 * Returns the metrics of a node. Of promtool's warnings, only those about names are accepted, because the names are
 * fixed.
 */
export async function metricsOf(node: ClusterNode): Promise<string> {
  const response = await fetch(`http://${node.address.host}:${node.address.kafkaPort + 1000}/metrics`);
  equal(response.status, 200, 'status of /metrics');
  const text = await response.text();
  const { output } = await runProgram('promtool', ['check', 'metrics'], { input: text });
  const complaints = output.split('\n').filter((line) => line !== '' && !/(suffix|abbreviated units)/.test(line));
  equal(complaints, [], 'what promtool says');
  return text;
}

/** Formats a duration in milliseconds. */
export function ms(milliseconds: number): string {
  return `${milliseconds.toFixed(0)} ms`;
}
