import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DescribedLink } from '../../../src/client/index.ts';
import type { Cluster, ClusterNode, ClusterOptions } from '../../../test/support/system/cluster.ts';
import { CommandProcess } from '../../../test/support/system/command-process.ts';
import { expect, pause, until } from '../../../test/support/system/expect.ts';
import { cacheRoot, kafkaJars, repositoryRoot } from '../../../test/support/system/paths.ts';
import { type Run, runProgram } from '../../../test/support/system/tools.ts';
import { java } from '../../clients/checks.ts';
import type { Stage } from '../scenarios/scenario.ts';

export const LINK = 'move';
const PATIENCE_MS = 90_000;
const START_MS = 180_000;
const POLL_MS = 500;

const KAFKA_JARS = { 3: join(cacheRoot, 'java', 'kafka-3'), 4: kafkaJars };
/** Three brokers must start on two cores. Kafka 3 logs with slf4j-simple. */
const JAVA_OPTIONS = [
  '-Xmx512m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Xverify:none',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
];
const SMALL_INTERNAL_TOPICS = { 'offsets.topic.num.partitions': '3', 'transaction.state.log.num.partitions': '3' };
/** Shorter waits and fewer threads than by default. */
const KAFKA_SETTINGS = {
  'broker.session.timeout.ms': '5000',
  'broker.heartbeat.interval.ms': '1000',
  'log.cleaner.backoff.ms': '1000',
  'log.cleaner.dedupe.buffer.size': '8000000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'num.network.threads': '1',
  'num.io.threads': '2',
  'log.index.size.max.bytes': '100000',
  ...SMALL_INTERNAL_TOPICS,
  'share.coordinator.state.topic.num.partitions': '3',
};

type SideOptions = Pick<ClusterOptions, 'settings' | 'describe'> & { readonly nodes: 1 | 3 };

export interface PairOptions {
  readonly release: 3 | 4;
  readonly source: SideOptions;
  readonly target: SideOptions;
}

/** One of the two clusters. Its logins are files with the settings of a client. */
export class Side {
  readonly cluster: Cluster;
  /** The login that creates topics and compares them. */
  admin: string;
  /** The login of producers and groups. */
  application: string;
  readonly #directory: string;

  constructor(cluster: Cluster, directory: string) {
    this.cluster = cluster;
    this.#directory = directory;
    this.admin = this.login('anonymous', '');
    this.application = this.admin;
  }

  /** Writes the file of a login, and returns its path. */
  login(name: string, settings: string): string {
    const file = join(this.#directory, `${this.cluster.kind}-${name}.properties`);
    writeFileSync(file, `${settings}\nbootstrap.servers=${this.cluster.bootstrap}\n`, { mode: 0o600 });
    return file;
  }

  /** Starts nodes that are not running, without waiting for them. A single node of Chronik is a standalone server. */
  launch(nodes: readonly ClusterNode[] = this.cluster.nodes.filter(({ running }) => !running)): void {
    const isAlone = this.cluster.kind === 'chronik' && this.cluster.nodes.length === 1;
    for (const node of nodes) node[isAlone ? 'launchAlone' : 'launch']();
  }

  formed(): Promise<void> {
    return this.cluster.formed(START_MS, POLL_MS);
  }

  /** For `create` of the clients: partitions with a replica on every node, and their leaders in turn. */
  replicas(partitions: number): string {
    const ids = this.cluster.nodes.map(({ id }) => id);
    const replicasOf = (partition: number): string => ids.map((_, at) => ids[(partition + at) % ids.length]).join(':');
    return Array.from({ length: partitions }, (_, partition) => replicasOf(partition)).join(',');
  }
}

/** Apache Kafka, Chronik, Kafka's clients for both (`LinkClients.java`), and the `chronik link` commands. */
export class Pair {
  readonly release: 3 | 4;
  readonly source: Side;
  readonly target: Side;
  readonly clients: CommandProcess;
  /** Further options of the commands; those of a name apply to that command only. */
  options: Readonly<Record<string, readonly string[]>> = {};
  /** Everything that the commands have printed. */
  printed = '';

  private constructor(release: 3 | 4, source: Side, target: Side, clients: CommandProcess) {
    this.release = release;
    this.source = source;
    this.target = target;
    this.clients = clients;
  }

  static async start(stage: Stage, options: PairOptions): Promise<Pair> {
    const kafka = await stage.plan({
      ...options.source,
      kind: 'kafka',
      kafka: { jars: KAFKA_JARS[options.release], javaOptions: JAVA_OPTIONS },
      settings: { ...KAFKA_SETTINGS, ...options.source.settings },
    });
    const source = new Side(kafka, stage.directory);
    kafka.prepare();
    source.launch();
    await source.formed();
    // Only now are the ports of the source taken.
    const settings = { ...SMALL_INTERNAL_TOPICS, ...options.target.settings };
    const target = new Side(await stage.plan({ ...options.target, kind: 'chronik', settings }), stage.directory);
    target.launch();
    const clients = stage.adopt(new CommandProcess([...java.slice(1), 'LinkClients']));
    await target.formed();
    return new Pair(options.release, source, target, clients);
  }

  async tryLink(command: string, ...parameters: string[]): Promise<Run> {
    const options = [...(this.options['all'] ?? []), ...(this.options[command] ?? [])];
    const words = ['link', command, ...parameters, '--bootstrap', this.target.cluster.bootstrap, ...options];
    const run = await runProgram(join(repositoryRoot, 'bin', 'chronik'), words);
    this.printed += run.output;
    return run;
  }

  /** Returns the output of the command; throws if it fails. */
  async link(command: string, ...parameters: string[]): Promise<string> {
    const { code, output } = await this.tryLink(command, ...parameters);
    expect(code === 0, `chronik link ${command} ended with ${code}:\n${output}`);
    return output;
  }

  async checkAndCreate(topics: string, ...parameters: string[]): Promise<void> {
    const options = ['--from', this.source.cluster.bootstrap, '--topics', topics, ...parameters];
    await this.link('check', ...options);
    await this.link('create', LINK, ...options);
  }

  async promote(): Promise<void> {
    await this.link('promote', LINK, '--quiet-seconds', '1', '--timeout', `${PATIENCE_MS / 1000}`);
  }

  async awaitStatus(what: string, condition: (link: DescribedLink) => boolean): Promise<DescribedLink> {
    let link: DescribedLink | undefined;
    await this.explained(
      until(PATIENCE_MS, what, async () => {
        if (link !== undefined) await pause(POLL_MS);
        link = JSON.parse(await this.link('status', LINK, '--json')) as DescribedLink;
        return condition(link);
      }),
    );
    return link!;
  }

  /** Waits until a command of the clients gives this value at the target. */
  async awaitValue(value: number, command: string, ...words: string[]): Promise<void> {
    const isThere = async (): Promise<boolean> =>
      (await this.clients.ask(command, this.target.admin, ...words))['value'] === value;
    await this.explained(until(PATIENCE_MS, `${command} ${words.join(' ')} is ${value} at the target`, isThere));
  }

  /** Waits until each copy is `more` offsets beyond the present end of its source. */
  async awaitCopy(topics: readonly string[], more = 0): Promise<void> {
    await this.explained(this.clients.ask('await-copy', this.source.admin, this.target.admin, more, ...topics));
  }

  /** Returns the numbers of equal records with read_committed and with read_uncommitted. Throws if one differs. */
  async compare(topic: string, policy: 'compacted' | 'complete' = 'complete'): Promise<[number, number]> {
    const equal = async (isolation: string): Promise<number> =>
      (await this.clients.ask('compare', this.source.admin, this.target.admin, topic, isolation, policy))['records']!;
    const [committed, all] = [await equal('read_committed'), await equal('read_uncommitted')];
    expect(committed > 0, `${topic} has no records`);
    return [committed, all];
  }

  /** Adds the status of the link to a failure. */
  async explained<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work;
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${(await this.tryLink('status', LINK, '--partitions')).output}`);
    }
  }
}
