import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePort } from '../free-port.ts';
import type { BrokerKind } from './broker.ts';
import {
  type ClusterForm,
  chronikCommand,
  type KafkaRuntime,
  kafkaCommand,
  type NodeAddress,
  standaloneCommand,
} from './cluster-commands.ts';
import { type Description, describe } from './describe.ts';
import { type ServerCommand, ServerProcess } from './server-process.ts';

/** The broker ids of further event loops begin here. */
const LOOP_IDS = 1_000_000;

/** Where a node runs, if not directly on this host. */
export interface NodePlace {
  /** The address for clients and other nodes. */
  readonly host: string;
  /** The Kafka port; default: 9092. */
  readonly port?: number;
  /** Program and parameters that run a command in the node's environment, such as a network namespace. */
  readonly enter?: readonly string[];
  /** Folder for the node's data, on a separate disk. */
  readonly directory?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

export interface ClusterOptions {
  readonly kind: BrokerKind;
  /** Folder for logs, and for data unless a place names another one. */
  readonly directory: string;
  /** Default: three. */
  readonly nodes?: number;
  /** Additional nodes, which are not started with the others and not in their configuration. */
  readonly joiners?: number;
  readonly form?: ClusterForm;
  /** One for each node. Default: 127.0.0.1 with free ports. */
  readonly places?: readonly NodePlace[];
  /** Settings for every node, by Kafka's names. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly kafka?: KafkaRuntime;
  readonly startTimeoutMs?: number;
  /** How nodes are asked for the cluster. Default: without encryption and login. */
  readonly describe?: typeof describe;
}

/** A node whose configuration does not match the cluster's. */
export interface OddOptions {
  readonly id: number;
  /** Ids of the members in its configuration; default: all. */
  readonly told?: readonly number[];
  /** The member whose folder it uses; default: a separate one. */
  readonly dataOf?: ClusterNode;
  /** Whether it uses the ports of the member with its id; default: other ports. */
  readonly inPlace?: boolean;
  readonly raftPort?: number;
}

/** What can differ at a node's next start. */
interface Changes {
  readonly program: string | undefined;
  readonly raftPort: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** One node of a cluster under test: a process with an address. */
export class ClusterNode extends ServerProcess {
  readonly address: NodeAddress;
  /** Used instead of the chronik-server under test, from the next start on. */
  program: string | undefined;
  /** The port on which it listens for other nodes, from the next start on. The others are not informed. */
  raftPort: number;
  /** Added to the settings of the cluster, from the next start on. */
  settings: Readonly<Record<string, string>> = {};
  /** See ClusterOptions. */
  ask = describe;
  readonly #command: (alone: boolean, changes: Changes) => ServerCommand;

  constructor(address: NodeAddress, logFile: string, command: (alone: boolean, changes: Changes) => ServerCommand) {
    super(logFile);
    this.address = address;
    this.raftPort = address.raftPort;
    this.#command = command;
  }

  get id(): number {
    return this.address.id;
  }

  get bootstrap(): string {
    return `${this.address.host}:${this.address.kafkaPort}`;
  }

  /** Starts the process without waiting for it. */
  launch(environment: ServerCommand['environment'] = {}): void {
    const command = this.#command(false, this);
    this.spawn({ ...command, environment: { ...command.environment, ...environment } });
  }

  /** Creates what a start needs. */
  prepare(): void {
    this.#command(false, this);
  }

  /** Starts it as a standalone server on the same data. */
  launchAlone(): void {
    this.spawn(this.#command(true, this));
  }

  describe(timeoutMs?: number): Promise<Description | undefined> {
    return this.ask(this.address.host, this.address.kafkaPort, timeoutMs);
  }
}

/** Several nodes as processes, either under test or as the reference. */
export class Cluster {
  readonly kind: BrokerKind;
  readonly #nodes: ClusterNode[];
  readonly #joiners: ClusterNode[];
  readonly #odd: ClusterNode[] = [];
  /**
   * Milliseconds from the start of the last process until every node knew all others, at the latest start of the
   * cluster.
   */
  formedMs = 0;
  readonly #startTimeoutMs: number;

  private constructor(kind: BrokerKind, nodes: ClusterNode[], joiners: ClusterNode[], startTimeoutMs: number) {
    this.kind = kind;
    this.#nodes = nodes;
    this.#joiners = joiners;
    this.#startTimeoutMs = startTimeoutMs;
  }

  /** Determines ports, folders and commands of the nodes without starting them. */
  static async plan(options: ClusterOptions): Promise<Cluster> {
    const { kind, directory, form = 'environment', settings = {} } = options;
    const founders = options.places?.length ?? options.nodes ?? 3;
    const count = founders + (options.joiners ?? 0);
    const places: readonly NodePlace[] = options.places ?? Array.from({ length: count }, () => ({ host: '127.0.0.1' }));
    const ports = await Promise.all(
      places.map(({ port = 9092 }) => (options.places === undefined ? freePort(2) : port)),
    );
    const members = places.map(({ host }, position): NodeAddress => {
      const kafkaPort = ports[position]!;
      return { id: position + 1, host, kafkaPort, raftPort: kafkaPort + 1 };
    });
    mkdirSync(directory, { recursive: true });
    const nodes = members.map((member, position) => {
      const place = places[position]!;
      const facts = {
        ...member,
        directory: place.directory ?? join(directory, `node-${member.id}`),
        settings: { 'broker.rack': `rack-${member.id}`, ...settings },
      };
      mkdirSync(facts.directory, { recursive: true });
      const told = members.slice(0, Math.max(founders, member.id));
      return new ClusterNode(member, join(directory, `node-${member.id}.log`), (alone, changes) => {
        const { program, raftPort } = changes;
        const node = { ...facts, program, raftPort, settings: { ...facts.settings, ...changes.settings } };
        const named = told.map((each) => (each.id === node.id ? node : each));
        const chronik = alone ? standaloneCommand(node) : chronikCommand(form, node, named);
        return enter(place, kind === 'kafka' ? kafkaCommand(node, told, options.kafka) : chronik);
      });
    });
    if (options.describe !== undefined) for (const node of nodes) node.ask = options.describe;
    return new Cluster(kind, nodes.slice(0, founders), nodes.slice(founders), options.startTimeoutMs ?? 60_000);
  }

  /** Starts all nodes and waits until each knows all others. */
  static async start(options: ClusterOptions): Promise<Cluster> {
    const cluster = await Cluster.plan(options);
    await cluster.launch();
    return cluster;
  }

  /** The members that should be running. */
  get nodes(): readonly ClusterNode[] {
    return this.#nodes;
  }

  /** Starts the next additional node, which becomes a member. */
  join(): ClusterNode {
    const node = this.#joiners.shift();
    if (node === undefined) throw new Error('no further node is laid out');
    node.launch();
    this.#nodes.push(node);
    return node;
  }

  /** Removes the node from the members. */
  leave(node: ClusterNode): void {
    this.#nodes.splice(this.#nodes.indexOf(node), 1);
    this.#joiners.push(node);
  }

  /** Prepares a Chronik node with a wrong configuration, without starting it. */
  async odd({ id, told, dataOf, inPlace, raftPort }: OddOptions): Promise<ClusterNode> {
    const members = this.#nodes.map(({ address }) => address);
    const free = await freePort(2);
    const ports = inPlace ? this.node(id).address : { kafkaPort: free, raftPort: raftPort ?? free + 1 };
    const address = { ...ports, id, host: '127.0.0.1' };
    const beside = dirname(this.node(id).logFile);
    const directory = dataOf === undefined ? join(beside, 'odd') : join(dirname(dataOf.logFile), `node-${dataOf.id}`);
    mkdirSync(directory, { recursive: true });
    const peers = members.filter((member) => told === undefined || told.includes(member.id));
    const node = new ClusterNode(address, join(beside, 'odd.log'), () =>
      chronikCommand('flags', { ...address, directory, settings: {} }, peers),
    );
    this.#odd.push(node);
    return node;
  }

  get bootstrap(): string {
    return this.nodes.map(({ bootstrap }) => bootstrap).join(',');
  }

  /** The node with this id, or the one that has this event loop. */
  node(id: number): ClusterNode {
    const node = this.nodes.find((candidate) => candidate.id === id % LOOP_IDS);
    if (node === undefined) throw new Error(`no node ${id}`);
    return node;
  }

  /** Creates what a start needs, such as configuration files and formatted folders. */
  prepare(): void {
    for (const node of this.#nodes) node.prepare();
  }

  /** Starts the nodes that are not running and waits until the cluster has formed. */
  async launch(): Promise<void> {
    for (const node of this.nodes) if (!node.running) node.launch();
    const began = performance.now();
    try {
      await this.formed(this.#startTimeoutMs);
    } catch (error) {
      await this.killAll();
      throw new Error(`${this.kind}: ${(error as Error).message}; the logs:\n${this.logTails()}`);
    }
    this.formedMs = performance.now() - began;
  }

  /** Waits until every node knows all nodes and a controller. */
  async formed(timeoutMs: number, intervalMs = 10): Promise<void> {
    const size = this.nodes.length;
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const answers = await Promise.all(this.nodes.map((node) => node.describe(500)));
      const isReady = (answer: Description | undefined) =>
        answer?.brokers.filter(({ id }) => id < LOOP_IDS).length === size && answer.controller > 0;
      if (answers.every(isReady)) return;
      const ended = this.nodes.find((node) => !node.running);
      if (ended !== undefined) throw new Error(`node ${ended.id} ended`);
      if (performance.now() > deadline) {
        const waiting = this.nodes.flatMap((node, position) =>
          isReady(answers[position]) ? [] : [`node ${node.id} ${view(answers[position])}`],
        );
        throw new Error(`not all nodes know all others after ${timeoutMs} ms: ${waiting.join('; ')}`);
      }
      await new Promise((resolve) => setTimeout(resolve, intervalMs));
    }
  }

  /** Returns the first answer of a node, asking `preferred` first. */
  async describe(preferred?: ClusterNode): Promise<Description | undefined> {
    const usable = this.nodes.filter((node) => node.running && !node.paused && node !== preferred);
    for (const node of preferred === undefined ? usable : [preferred, ...usable]) {
      const description = await node.describe();
      if (description !== undefined) return description;
    }
    return undefined;
  }

  /** Returns the node that leads a partition; throws if there is none within `timeoutMs`. */
  async leader(topic: string, partition: number, timeoutMs = 20_000): Promise<ClusterNode> {
    const deadline = performance.now() + timeoutMs;
    while (performance.now() < deadline) {
      const description = await this.describe();
      const leader = description?.topics.get(topic)?.[partition]?.leader ?? -1;
      if (leader > 0) return this.node(leader);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    throw new Error(`${topic}-${partition} has no leader after ${timeoutMs} ms`);
  }

  /** Returns the current controller. */
  async controller(): Promise<ClusterNode> {
    const description = await this.describe();
    return this.node(description?.controller ?? this.nodes[0]!.id);
  }

  /** Sends SIGTERM to all nodes at once. Returns their exit codes, in order. */
  stopAll(): Promise<number[]> {
    return Promise.all(this.nodes.map((node) => node.stop()));
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#nodes, ...this.#joiners, ...this.#odd].map((node) => node.kill()));
  }

  logTails(lines = 15): string {
    return this.nodes.map((node) => `--- node ${node.id}\n${node.logTail(lines)}`).join('\n');
  }
}

function view(answer: Description | undefined): string {
  if (answer === undefined) return 'does not answer within 500 ms';
  return `knows the brokers ${answer.brokers.map(({ id }) => id).join(', ') || 'none'} and the controller ${answer.controller}`;
}

function enter(place: NodePlace, command: ServerCommand): ServerCommand {
  const environment = { ...command.environment, ...place.environment };
  const [program, ...parameters] = place.enter ?? [];
  if (program === undefined) return { ...command, environment };
  return { program, parameters: [...parameters, command.program, ...command.parameters], environment };
}
