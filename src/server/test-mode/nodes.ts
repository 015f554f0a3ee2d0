import { type AnyApiHandler, NodeRequestError, type NodeRequests } from '../../api/index.ts';
import { formatAddress, HttpError, type Logger, systemClock } from '../../base/index.ts';
import { type KafkaClient, nodeClient } from '../../client/index.ts';
import { type Disk, memoryDisk } from '../../log/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { NodeHooks } from '../assembly/context.ts';
import { type ChronikOptions, serverOptions } from '../options.ts';
import { type ResolveOptions, securedOptions } from '../process/secured-options.ts';
import { type Server, startServer } from '../server.ts';
import { StartError, withOptionNames } from '../start-error.ts';
import { NetworkGate } from './network-gate.ts';
import { HOST, PortPool } from './port-pool.ts';

/** Clients of the test mode retry after this time, so that a reset does not spend its time in pauses. */
const RETRY_MS = 3;
/** For clients, for the console, and for Raft or, on a standalone server, for metrics. */
const PORTS_PER_NODE = 3;

export interface NodesOptions {
  /** Undefined: one standalone server. */
  readonly count: number | undefined;
  readonly firstId: number;
  /** For the clients of each node of a cluster; 0 or none: a free port. */
  readonly ports: readonly number[];
  /** Other ports and the storage apply to the first node. */
  readonly options: ChronikOptions;
  /** Below `options.settings`, which are read again at each start of a node. */
  readonly baseSettings: ChronikOptions['settings'];
  readonly logger: Logger;
  readonly onFatal: (error: Error) => void;
  readonly wrapHandler: (handler: AnyApiHandler, nodeId: number, metadata: () => MetadataView) => AnyApiHandler;
  readonly hooks: Pick<NodeHooks, 'wrapController' | 'expiryClock'>;
  /** Called before a node closes the connections of its clients. */
  readonly onStop: (nodeId: number) => void;
}

/** A node from one start to its stop. */
interface Run {
  readonly gate: NetworkGate;
  started: Promise<unknown>;
  server: Server | undefined;
  isKilled: boolean;
  cancelJoin?: () => void;
}

interface Node {
  readonly id: number;
  readonly args: readonly string[];
  /** Undefined if the data is in a folder. */
  readonly disk: Disk | undefined;
  options: ChronikOptions;
  run: Run | undefined;
}

export type NodeState = 'running' | 'isolated' | 'starting' | 'stopped';

/** The nodes of the test mode. All run in this process, and keep their data in memory across a restart. */
export class TestNodes {
  /** The protocol of the listener that `brokers` names. */
  securityProtocol = '';
  readonly #options: NodesOptions;
  readonly #nodes: readonly Node[];
  readonly #pool: PortPool;

  /** Chooses the ports. Starts nothing. */
  static async create(nodesOptions: NodesOptions): Promise<TestNodes> {
    const { count = 1, ports, options } = nodesOptions;
    const named = [...ports, options.port, options.consolePort, options.metricsPort];
    return new TestNodes(nodesOptions, await PortPool.open(PORTS_PER_NODE * count, named));
  }

  private constructor(nodesOptions: NodesOptions, pool: PortPool) {
    this.#options = nodesOptions;
    this.#pool = pool;
    const { count, firstId, ports, options } = nodesOptions;
    const ids = Array.from({ length: count ?? 1 }, (_, index) => firstId + index);
    const chosen = (port = 0): number => (port === 0 ? pool.take() : port);
    const clientPorts = Array.from({ length: count ?? 0 }, (_, index) => chosen(ports[index]));
    const peers = clientPorts.map((port, index) => `${ids[index]}@${HOST}:${port}:${pool.take()}`).join(',');
    // A single node has no peer to found the cluster with.
    const member = ['--cluster-peers', peers, ...(count === 1 ? ['--bootstrap'] : []), 'raft-cluster'];
    const standalone = [...(firstId === 1 ? [] : ['--node-id', String(firstId)]), 'standalone'];
    this.#nodes = ids.map((id, index) => ({
      id,
      args: count === undefined ? standalone : ['--node-id', String(id), ...member],
      disk: typeof options.storage === 'object' ? undefined : memoryDisk(true),
      options: {
        ...options,
        ...(count !== undefined && { host: HOST, port: clientPorts[index]! }),
        ...(options.metricsPort === 0 && { metricsPort: pool.take() }),
        consolePort: chosen(index === 0 ? options.consolePort : 0),
      },
      run: undefined,
    }));
  }

  get ids(): readonly number[] {
    return this.#nodes.map(({ id }) => id);
  }

  /** The servers that run and reach each other. */
  get servers(): readonly Server[] {
    return this.#nodes.flatMap(({ run }) => (run?.server === undefined || run.gate.isCut ? [] : [run.server]));
  }

  /** Any of `servers`. Throws HttpError. */
  get server(): Server {
    const [server] = this.servers;
    if (server === undefined) throw new HttpError(409, 'all nodes are stopped or isolated: start one first');
    return server;
  }

  /** The addresses of the nodes that run. */
  get brokers(): string[] {
    return this.servers.map(({ advertised: { host, port } }) => formatAddress(host, port));
  }

  /** Throws HttpError if there is no such node. */
  state(id: number): NodeState {
    const { run } = this.#node(id);
    if (run?.server === undefined) return run === undefined ? 'stopped' : 'starting';
    return run.gate.isCut ? 'isolated' : 'running';
  }

  /** A client that needs no login and meets no faults. */
  client(): KafkaClient {
    const { nodeId, parts } = this.server;
    const requests: NodeRequests = {
      send: (to, ...rest) => {
        const server = this.servers.find((each) => each.nodeId === to);
        if (server !== undefined) return server.parts.nodeRequests.send(to, ...rest);
        return Promise.reject(new NodeRequestError('it is stopped or isolated', true));
      },
    };
    const setTimer = (_: number, callback: () => void) => {
      const timer = setTimeout(callback, RETRY_MS);
      return { cancel: () => clearTimeout(timer) };
    };
    return nodeClient({ nodeId, requests, clock: { ...systemClock, setTimer }, metadata: parts.node.metadata });
  }

  /** Resolves when the nodes serve clients, or at once if they have to wait for a majority. Throws StartError. */
  async start(...ids: readonly number[]): Promise<void> {
    for (const node of ids.map((id) => this.#node(id))) node.run ??= this.#run(node);
    const runs = this.#nodes.flatMap(({ run }) => (run === undefined || run.gate.isCut ? [] : [run]));
    if (runs.length > this.#nodes.length / 2) await Promise.all(runs.map(({ started }) => started));
  }

  /** Stops a node in order: it hands over its partitions first. */
  async stop(id: number): Promise<void> {
    const node = this.#node(id);
    if (this.state(id) !== 'running') return this.kill(id);
    const { server } = node.run!;
    node.run = undefined;
    this.#options.onStop(id);
    await server!.stop();
  }

  /** For clients and other nodes this is a crash: all connections break, and nothing is handed over. */
  async kill(id: number): Promise<void> {
    const node = this.#node(id);
    const { run } = node;
    if (run === undefined) return;
    node.run = undefined;
    run.isKilled = true;
    this.#options.onStop(id);
    if (run.server === undefined) {
      // The start must release its ports and its disk. Until then, its listener keeps the process alive.
      run.gate.cut();
      run.cancelJoin?.();
      await run.started.catch(() => {});
      return;
    }
    run.gate.close();
    run.server.parts.broker.close();
    await run.server.stop();
  }

  isolate(id: number): void {
    const state = this.state(id);
    if (this.#nodes.length === 1)
      throw new HttpError(409, 'a single node has no peers to be isolated from: start three, or add a fault');
    this.#require(id, state !== 'stopped' && state !== 'starting');
    this.#node(id).run!.gate.cut();
  }

  async reconnect(id: number): Promise<void> {
    this.#require(id, this.state(id) !== 'stopped');
    this.#node(id).run!.gate.heal();
    await this.start();
  }

  async close(): Promise<void> {
    this.#pool.close();
    await Promise.all(this.#nodes.map(({ id }) => (this.#nodes.length === 1 ? this.stop(id) : this.kill(id))));
  }

  #require(id: number, isRunning: boolean): void {
    if (!isRunning) throw new HttpError(409, `node ${id} is ${this.state(id)}: start it first`);
  }

  #node(id: number): Node {
    const node = this.#nodes[id - this.#options.firstId];
    if (node === undefined)
      throw new HttpError(404, `there is no node ${id}: ids are from ${this.ids[0]} to ${this.ids.at(-1)}`);
    return node;
  }

  #run(node: Node): Run {
    const run: Run = { gate: new NetworkGate(), started: Promise.resolve(), server: undefined, isKilled: false };
    run.started = this.#start(node, run).catch((error: unknown) => {
      throw withOptionNames(error, 'the option port (--port)');
    });
    run.started.catch(() => {
      if (node.run === run) node.run = undefined;
    });
    return run;
  }

  async #start(node: Node, run: Run): Promise<void> {
    const { baseSettings, logger, onFatal, wrapHandler, hooks } = this.#options;
    const settings = { ...baseSettings, ...node.options.settings };
    const resolve: ResolveOptions = (defaults) => serverOptions({ ...node.options, settings }, node.args, defaults);
    // The port of a standalone server can also come from the setting `listeners`.
    if (resolve().kafka.port === 0) node.options = { ...node.options, port: this.#pool.take() };
    const options = await securedOptions(resolve(), resolve);
    this.securityProtocol = options.listeners[0]!.protocol;
    if (node === this.#nodes[0]) for (const warning of options.warnings) logger.warn({}, warning);
    const metadata = (): MetadataView => (run.server ?? this.server).parts.node.metadata;
    const server = await startServer(options, {
      logger,
      ...(node.disk !== undefined && { disk: node.disk }),
      hooks: {
        ...hooks,
        wrapHandler: (handler) => wrapHandler(handler, node.id, metadata),
        wrapNetwork: (network) => run.gate.wrap(network),
        isKilled: () => run.isKilled,
        onJoin: (cancel) => {
          if (run.isKilled) throw new StartError(`node ${node.id} was stopped during its start`);
          run.cancelJoin = cancel;
        },
      },
      onFatal: (error) => {
        if (!run.isKilled) onFatal(error);
      },
    });
    if (run.isKilled) return server.stop();
    run.server = server;
  }
}
