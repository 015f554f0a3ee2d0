import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTopics, topicRefusal } from '../../../src/client/index.ts';
import type { BrokerKind } from '../../../test/support/system/broker.ts';
import { Cluster, type ClusterNode } from '../../../test/support/system/cluster.ts';
import type { Description } from '../../../test/support/system/describe.ts';
import { pause, until } from '../../../test/support/system/expect.ts';
import { Load, type LoadOptions, type Verdict, verify, violations } from '../../../test/support/system/load.ts';
import { SeededRandom } from '../../../test/support/system/random.ts';
import { Secured } from '../../../test/support/system/secured.ts';
import { type Admin, adminWith } from './admin.ts';
import { DiskLosses } from './disk-losses.ts';
import { TestDisk } from './disks.ts';
import { draw as drawFault, faults, type Injected, type World } from './faults.ts';
import { TestNetwork } from './network.ts';
import { Reassignments } from './reassignments.ts';
import { draw as drawTable } from './table.ts';
import { cleanupDefaults, cleanupTopics, PARTITIONS, REPLICAS, topics } from './topics.ts';
import { TransactionProgress } from './transaction-progress.ts';

export interface ChaosOptions {
  readonly kind: BrokerKind;
  readonly seed: number;
  readonly minutes: number;
  /** Allowed kinds of faults. */
  readonly only: readonly string[];
  readonly nodes: number;
  /** Records per second and partition. */
  readonly rate: number;
  /** Folder for the history, the logs and the result. */
  readonly out: string;
  /** True: draws a table; false: prints a line for each event. */
  readonly live: boolean;
  /** Everybody encrypts and logs in, and ACLs decide. */
  readonly secure: boolean;
}

const TRANSACTIONS = 'transactions';
const settleMs = 60_000;
/**
 * If readers make no progress for this long, they are asked for the reason. A client may wait a minute for a connection
 * that hangs.
 */
const standstillMs = 90_000;
/** How long a load gets to say why it stands still. */
const explainMs = 3_000;
/** How long after its disk was full a node may exit by itself. */
const fullGraceMs = 15_000;

/**
 * One run: starts a cluster in its own network and the loads, injects one fault after another, and verifies the result.
 */
export class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #random: SeededRandom;
  readonly #began = performance.now();
  readonly #events: string[] = [];
  readonly #active = new Set<Injected>();
  readonly #loads = new Map<string, Load>();
  readonly #problems: string[] = [];
  /** Number of records read by each load, and since when it has not changed. */
  readonly #progress = new Map<string, { readonly read: number; readonly sinceMs: number }>();
  /** Nodes that did not list a topic; reported only once. */
  readonly #forgetful = new Set<number>();
  #views = new Map<number, Description | undefined>();
  #world!: World;
  #transactions!: TransactionProgress;
  #injected = 0;

  constructor(options: ChaosOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    mkdirSync(options.out, { recursive: true });
    writeFileSync(join(options.out, 'events.jsonl'), '');
  }

  /** Returns the problems found; empty if there are none. */
  async run(): Promise<readonly string[]> {
    await this.#build();
    const watching = this.#watch();
    try {
      await this.#disturb();
      await this.#recover();
      await this.#judge();
    } catch (error) {
      this.#problem((error as Error).message);
    } finally {
      watching.stop();
      for (const [name, load] of this.#loads) writeFileSync(join(this.#options.out, `${name}.stderr`), load.said);
      await Promise.all([...this.#loads.values()].map((load) => load.kill()));
      await this.#world?.cluster.killAll();
    }
    writeFileSync(
      join(this.#options.out, 'verdict.json'),
      `${JSON.stringify({ ...this.#options, faults: this.#injected, problems: this.#problems }, null, 2)}\n`,
    );
    return this.#problems;
  }

  async #build(): Promise<void> {
    const { kind, nodes, out, minutes } = this.#options;
    const ids = Array.from({ length: nodes }, (_, position) => position + 1);
    const network = new TestNetwork(ids);
    const disks = new Map(ids.map((id) => [id, new TestDisk(out, id, Math.ceil(1500 + minutes * 120))]));
    const names = ids.map((id) => network.name(id));
    const secured = this.#options.secure ? await Secured.create(join(out, 'secure'), names) : undefined;
    const cluster = await Cluster.start({
      kind,
      directory: out,
      ...(secured === undefined ? {} : { describe: (...asked) => secured.describe(...asked) }),
      settings: {
        // A node whose clock is set back by a day would correctly reject all records as being from the future.
        'log.message.timestamp.after.max.ms': `${7 * 24 * 3600 * 1000}`,
        // Partitions must end up where the faults have sent them.
        'balancer.enable': 'false',
        // Most of the usual 50 partitions would be empty, and only cost time in each move and rebuild.
        'offsets.topic.num.partitions': `${PARTITIONS}`,
        'transaction.state.log.num.partitions': `${PARTITIONS}`,
        ...cleanupDefaults,
        ...secured?.settings,
      },
      places: ids.map((id) => ({
        host: network.name(id),
        enter: network.enter(id),
        directory: join(disks.get(id)!.path, 'node'),
        environment: disks.get(id)!.environment,
      })),
    });
    if (secured !== undefined) {
      await secured.createUser(cluster.nodes[0]!.address.host, cluster.nodes[0]!.address.kafkaPort);
      // The programs of clients inherit it.
      Object.assign(process.env, secured.environment);
    }
    const admin = adminWith(secured?.admin ?? {});
    this.#world = {
      cluster,
      network,
      disks,
      random: this.#random,
      topic: 'chaos-franz-go',
      partitions: PARTITIONS,
      fullAt: new Map(),
      reassignments: new Reassignments(cluster, admin),
      diskLosses: new DiskLosses(cluster, admin),
      shiftClock: (node, seconds) => {
        disks.get(node)!.shiftClock(seconds);
        const ahead = Math.max(0, ...[...disks.values()].map((disk) => disk.clockShiftSeconds));
        for (const load of this.#loads.values()) load.noteClock(ahead);
      },
    };
    for (const node of cluster.nodes) node.onUnexpectedExit = (exit) => this.#died(node, exit.code ?? exit.signal);
    this.#event('formed', `cluster of ${nodes} nodes formed in ${cluster.formedMs.toFixed(0)} ms`);
    await this.#startLoads(admin);
  }

  async #startLoads(admin: Admin): Promise<void> {
    const { seed, out, rate } = this.#options;
    const { nodes, bootstrap } = this.#world.cluster;
    const replicas = Math.min(REPLICAS, nodes.length);
    const wanted = topics.map((topic) => ({ ...topic, replicationFactor: replicas }));
    for (const result of await admin(nodes, (client) => createTopics(client, wanted), settleMs))
      if (result.errorCode !== 0) throw topicRefusal(result);
    await until(settleMs, 'every node lists the topics', async () => {
      const views = await Promise.all(nodes.map((node) => node.describe()));
      return views.every((view) => topics.every(({ name }) => view?.topics.has(name)));
    });
    const optionsOf = (name: string): LoadOptions => {
      const history = join(out, `history-${name}.txt`);
      return { bootstrap, topic: `chaos-${name}`, partitions: PARTITIONS, seed, rate, history };
    };
    const racks = nodes.map(({ id }) => `rack-${id}`);
    this.#loads.set('franz-go', await Load.franz({ ...optionsOf('franz-go'), racks }));
    this.#loads.set('librdkafka', await Load.librdkafka({ ...optionsOf('librdkafka'), racks: ['rack-2'] }));
    for (const { name, partitions, ...policy } of cleanupTopics) {
      const load = await Load.cleanup({ bootstrap, topic: name, partitions, seed, rate: Math.ceil(rate / 8) }, policy);
      this.#loads.set(name.replace('chaos-', ''), load);
    }
    const load = await Load.transactions({ bootstrap, topic: 'chaos-transactions', partitions: PARTITIONS, replicas });
    this.#loads.set(TRANSACTIONS, load);
    this.#transactions = new TransactionProgress(load);
  }

  async #disturb(): Promise<void> {
    const { minutes, only } = this.#options;
    const random = this.#random;
    const end = performance.now() + minutes * 60_000;
    await pause(2000);
    while (performance.now() < end) {
      const kind = drawFault(random, only);
      const second = random.next() < 0.25 ? drawFault(random, only) : undefined;
      const quietMs = random.between(500, 3000);
      await Promise.all([kind, second].flatMap((name) => (name === undefined ? [] : [this.#inject(name, end)])));
      await pause(quietMs);
      const ended = [...this.#loads].find(([, load]) => !load.running);
      if (ended !== undefined) throw new Error(`the load ${ended[0]} ended: ${ended[1].stat.error}`);
      if (this.#transactions.standsStill) await this.#awaitTransactions();
    }
  }

  async #awaitTransactions(): Promise<void> {
    const servingMs = await this.#transactions
      .resumes(() => this.#allServe(), settleMs)
      .catch(async (error) => {
        await pause(explainMs);
        throw error;
      });
    this.#event('transactions', `transactions go on after ${servingMs.toFixed(0)} ms in which all nodes served`);
  }

  #allServe(): boolean {
    const { nodes } = this.#world.cluster;
    return nodes.every(({ id }) => this.#views.get(id)?.brokers.length === nodes.length);
  }

  async #inject(name: string, end: number): Promise<void> {
    for (const load of this.#loads.values()) load.resetGaps();
    const injected = await faults[name]!.inject(this.#world);
    this.#injected++;
    this.#active.add(injected);
    this.#event(name, injected.what, { lastsMs: injected.lastsMs });
    await pause(Math.min(injected.lastsMs, Math.max(0, end - performance.now())));
    injected.heal();
    this.#active.delete(injected);
    const gaps = Object.fromEntries(
      [...this.#loads].map(([load, { stat }]) => [load, Math.max(stat.longestGapMs, stat.gapMs)]),
    );
    this.#event(`${name}-healed`, `healed: ${injected.what}`, { longestGapMs: gaps });
  }

  /** Ends all faults. The cluster must then become healthy and acknowledge records again. */
  async #recover(): Promise<void> {
    const { cluster, network, disks } = this.#world;
    network.healAll();
    for (const [id, disk] of disks) {
      disk.slow(0);
      this.#world.shiftClock(id, 0);
      disk.free();
    }
    for (const node of cluster.nodes) {
      node.resume();
      if (!node.running) node.launch();
    }
    // Retention takes its time after the last record, so those writes end first.
    for (const load of this.#loads.values()) load.rest();
    const began = performance.now();
    await cluster.formed(settleMs);
    await this.#settled();
    this.#event('whole', `whole again after ${(performance.now() - began).toFixed(0)} ms`);
    await this.#awaitTransactions();
  }

  /**
   * Waits until all moves have ended at their targets, and all replicas are in sync. The last faults may have left a
   * whole node to copy, so the time limit begins again whenever less remains.
   */
  async #settled(): Promise<void> {
    const { cluster, reassignments, diskLosses } = this.#world;
    let least = { count: Number.POSITIVE_INFINITY, sinceMs: performance.now() };
    for (;;) {
      const description = await cluster.describe();
      const behind = [...(description?.topics ?? [])].flatMap(([topic, list]) =>
        list
          .filter(({ leader, inSync, replicas }) => leader < 1 || inSync.length < replicas.length)
          .map(({ partition, leader, inSync }) => `${topic}-${partition} (leader ${leader}, in sync ${inSync.join()})`),
      );
      const moves = await reassignments.unfinished();
      behind.push(...(moves ?? ['the moves cannot be listed']));
      if (!(await diskLosses.isRepaired())) behind.push('the node whose disk was emptied');
      if (description !== undefined && moves !== undefined) {
        if (behind.length === 0) return;
        if (behind.length < least.count) least = { count: behind.length, sinceMs: performance.now() };
      }
      if (performance.now() - least.sinceMs > settleMs)
        throw new Error(`no move or repair has ended for ${settleMs} ms: ${behind.slice(0, 5).join(', ')}`);
      await pause(200);
    }
  }

  async #judge(): Promise<void> {
    const racks = this.#world.cluster.nodes.map(({ id }) => `rack-${id}`);
    // Finish all loads first, because writers would take CPU time from the verification that reads everything.
    const writers = [...this.#loads].filter(([, load]) => !isCleanup(load));
    const ended = await Promise.all(writers.map(async ([name, load]) => [name, load, await load.finish()] as const));
    for (const [name, load, last] of ended) {
      if (name === TRANSACTIONS) {
        if (last.failed > 0) this.#problem(`${last.failed} records are not as their transactions ended: ${last.error}`);
        this.#event('verdict', `${name}: ${last.acked} records committed, ${last.read} copied`, last);
        continue;
      }
      if (last.failed > 0) this.#problem(`${name} gave up ${last.failed} records: ${last.error}`);
      if (last.behind > 0) this.#problem(`${name}: ${last.behind} readers did not get to the end: ${last.error}`);
      if (last.renewed)
        this.#event('renewed', `${name} replaced ${last.renewed} readers that had locked themselves up`);
      const verdict: Verdict = await verify(load.options, racks);
      const wrong = violations(verdict);
      for (const violation of wrong) this.#problem(`${name}: ${violation}`);
      const { acknowledged, present, read } = verdict;
      const counts = `${acknowledged} acknowledged, ${present} there, ${read} read meanwhile`;
      this.#event(
        'verdict',
        `${name}: ${counts}; ${wrong.length === 0 ? 'all as promised' : wrong.join(', ')}`,
        verdict,
      );
      for (const example of verdict.examples.slice(0, 5)) this.#event('example', example);
    }
    for (const [name, load] of this.#loads) {
      if (!isCleanup(load)) continue;
      const last = await load.finish();
      if (last.failed > 0) this.#problem(`${name}: ${last.error}`);
      const result = last.failed === 0 ? 'all as promised' : `${last.failed} checks failed`;
      this.#event('verdict', `${name}: ${last.acked} acknowledged, ${last.read} compared; ${result}`, last);
    }
  }

  #died(node: ClusterNode, how: number | NodeJS.Signals | null): void {
    const fullAt = this.#world.fullAt.get(node.id) ?? Number.NEGATIVE_INFINITY;
    const excused = performance.now() < fullAt + fullGraceMs;
    this.#event('exit', `node ${node.id} ended by itself (${how})${excused ? ', its disk is or was full' : ''}`);
    if (!excused) this.#problem(`node ${node.id} ended by itself (${how}): ${lastLine(node)}`);
    // Restarts the node like a service manager.
    setTimeout(() => {
      if (!node.running) node.launch();
    }, 1000);
  }

  #watch(): { stop: () => void } {
    let stopped = false;
    if (this.#options.live) process.stdout.write('\x1b[2J');
    const look = async (): Promise<void> => {
      for (let turn = 0; !stopped; turn++) {
        const { nodes } = this.#world.cluster;
        const views = await Promise.all(nodes.map(async (node) => [node.id, await node.describe(400)] as const));
        this.#views = new Map(views);
        for (const [id, view] of views) this.#checkView(id, view);
        for (const [name, load] of this.#loads) this.#checkReaders(name, load);
        if (this.#options.live) process.stdout.write(this.#table());
        else if (turn % 30 === 29) console.log(this.#statusLine());
        await pause(this.#options.live ? 500 : 1000);
      }
    };
    void look();
    return {
      stop: () => {
        stopped = true;
      },
    };
  }

  /** Checks that a node that answers lists all topics. */
  #checkView(id: number, view: Description | undefined): void {
    if (view === undefined) return;
    for (const { options } of this.#loads.values()) {
      const partitionsSeen = view.topics.get(options.topic)?.length ?? 0;
      if (partitionsSeen === options.partitions || this.#forgetful.has(id)) continue;
      this.#forgetful.add(id);
      this.#problem(
        `node ${id} answers with ${partitionsSeen} of ${options.partitions} partitions of ${options.topic}`,
      );
    }
  }

  /** Logs readers that make no progress. This is only a problem if they have not read everything at the end. */
  #checkReaders(name: string, load: Load): void {
    const { read, sinceMs } = this.#progress.get(name) ?? { read: -1, sinceMs: 0 };
    const nowMs = performance.now();
    const still = load.stat.read === read;
    if (still && nowMs - sinceMs < standstillMs) return;
    this.#progress.set(name, { read: load.stat.read, sinceMs: nowMs });
    if (!still || !load.running) return;
    this.#event('standstill', `the readers of ${name} have read nothing for ${standstillMs / 1000} s`);
    load.explain();
  }

  #table(): string {
    const { kind, seed, minutes } = this.#options;
    return drawTable({
      title: `chaos on ${kind}, seed ${seed}`,
      elapsedMs: performance.now() - this.#began,
      totalMs: minutes * 60_000,
      nodes: this.#world.cluster.nodes,
      views: this.#views,
      loads: this.#loads,
      faults: [...this.#active].map(({ what }) => what),
      events: this.#events,
    });
  }

  #statusLine(): string {
    const loads = [...this.#loads].map(([name, { stat }]) => `${name} ${stat.acked} acked, ${stat.read} read`);
    return `${this.#time()} ${loads.join('; ')}`;
  }

  #time(): string {
    return `${((performance.now() - this.#began) / 1000).toFixed(1).padStart(7)}`;
  }

  #problem(text: string): void {
    this.#problems.push(text);
    this.#event('problem', `PROBLEM: ${text}`);
  }

  #event(kind: string, text: string, more: object = {}): void {
    const line = `${this.#time()} ${text}`;
    this.#events.push(line);
    const entry = JSON.stringify({
      at: Date.now(),
      elapsedMs: Math.round(performance.now() - this.#began),
      kind,
      text,
      ...more,
    });
    appendFileSync(join(this.#options.out, 'events.jsonl'), `${entry}\n`);
    if (!this.#options.live) console.log(line);
  }
}

function isCleanup({ options }: Load): boolean {
  return cleanupTopics.some(({ name }) => name === options.topic);
}

function lastLine(node: ClusterNode): string {
  return node.logTail(4).trim().split('\n').at(-1) ?? '';
}
