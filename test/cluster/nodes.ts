import assert from 'node:assert/strict';
import { SimWorld } from '../../sim/index.ts';
import type { SimulatedDisk } from '../../sim/world/disk.ts';
import { BufferPool, type Clock, DEFAULT_LIMITS, type Logger, silentLogger } from '../../src/base/index.ts';
import { Cluster, type ClusterNode, diskNodeStateStore, MajorityClock, NodeState } from '../../src/cluster/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { type LogManager, openLogManager } from '../../src/log/index.ts';
import { DEFAULT_MAINTENANCE, LOG_DEFAULTS } from '../../src/log/options.ts';
import { METADATA_TOPIC, SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { type Partition, ReplicaManager } from '../../src/replication/index.ts';
import { type RecoverOptions, recoverFolders } from '../../src/server/recover/recover-folders.ts';
import { FakeNetwork, type FakeTransport } from './fake-network.ts';

const SETTINGS: Readonly<Record<string, string>> = {
  'raft.heartbeat.interval.ms': '20',
  'raft.election.timeout.ms': '120',
  'broker.session.timeout.ms': '500',
  'num.partitions': '3',
  'wal.bytes': String(1 << 20),
  'wal.file.bytes': String(1 << 16),
};

/** Nodes have ids from 0 to this one. */
const NODES_MAX = 6;
const DISK_SPEED = { usualUs: 100, usMax: 5_000 };
/** How far the time advances before it is checked whether the nodes still exist. */
const SLICE_US = 10_000;
/** Virtual time that nodes may exist. After that, the test that still waits fails. */
const LIFETIME_MS_MAX = 600_000;
/** Virtual time that a condition may take to become true. */
const WAIT_MS_MAX = 60_000;

export interface NodeOptions {
  readonly members?: readonly number[];
  /** Without a transport, like a server that was never in a cluster. */
  readonly alone?: boolean;
  readonly foundAlone?: boolean;
  /** The Raft port that the node registers, if it is not the one that the others are configured with. */
  readonly raftPort?: number;
  readonly rack?: string | null;
  /** The node whose further event loop this is. */
  readonly owner?: number;
  /** The feature levels of its release. */
  readonly featureLevel?: { readonly min: number; readonly max: number };
  readonly settings?: Readonly<Record<string, string>>;
}

/** A node with real logs, replicas and metadata. Clock, disk and network are simulated. */
export class TestNode {
  readonly nodeId: number;
  /** The messages that it logged. */
  readonly lines: readonly string[];
  /** The errors that made it stop. */
  readonly fatal: readonly Error[];
  readonly cluster: Cluster;
  readonly replicas: ReplicaManager;
  readonly state: NodeState;
  readonly transport: FakeTransport | undefined;
  readonly logs: LogManager;
  #running: ClusterNode | undefined;
  #stopped = false;

  constructor(parts: {
    nodeId: number;
    cluster: Cluster;
    replicas: ReplicaManager;
    state: NodeState;
    transport: FakeTransport | undefined;
    logs: LogManager;
    lines: readonly string[];
    fatal: readonly Error[];
  }) {
    this.nodeId = parts.nodeId;
    this.cluster = parts.cluster;
    this.replicas = parts.replicas;
    this.state = parts.state;
    this.transport = parts.transport;
    this.logs = parts.logs;
    this.lines = parts.lines;
    this.fatal = parts.fatal;
  }

  get running(): ClusterNode {
    if (this.#running === undefined) throw new Error(`node ${this.nodeId} is not in its cluster`);
    return this.#running;
  }
  /** 0 until it has started. */
  get featureLevel(): number {
    return this.#running?.metadata.featureLevel ?? 0;
  }
  get metadata(): ClusterNode['metadata'] {
    return this.running.metadata;
  }
  get controller(): ClusterNode['controller'] {
    return this.running.controller;
  }

  /** Resolves when the node serves clients. */
  async start(): Promise<this> {
    this.#running = await this.cluster.start();
    await this.cluster.serve({ host: `host${this.nodeId}`, port: 9000 + this.nodeId });
    return this;
  }

  partition(topic: string, partition: number): Partition | undefined {
    return this.replicas.get(topic, partition);
  }

  /** Stops like a killed process: tells no other node and transfers no leadership. */
  async kill(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    await this.transport?.stop();
    this.cluster.close();
    this.replicas.close();
    await this.logs.close();
  }

  async stop(): Promise<void> {
    await this.cluster.prepareToStop();
    await this.replicas.transferAllLeaderships(1_000);
    await this.kill();
  }
}

/**
 * Nodes on the same network. Virtual time advances while a test awaits something, so that a test of seconds takes
 * milliseconds and has the same course each time. Tests must not await real I/O meanwhile.
 */
export class TestNodes {
  readonly network: FakeNetwork;
  readonly nodes = new Map<number, TestNode>();
  /** How far the wall clocks of nodes are ahead. */
  readonly aheadMs = new Map<number, number>();
  readonly #world: SimWorld;
  readonly #clock: Clock;
  /** Whose disk a node uses, if not its own. */
  readonly #lent = new Map<number, number>();
  /** Ends when the nodes are closed. */
  #time: Promise<void> | undefined;
  #isClosed = false;

  /** Another seed gives other delays, timeouts and ids. */
  constructor(seed = 1) {
    const ids = [...Array.from({ length: NODES_MAX }, (_, at) => at + 1), 0];
    this.#world = new SimWorld(seed, ids, DISK_SPEED);
    for (const id of ids) this.#world.machine(id).start();
    this.#clock = this.#world.machine(1).clock;
    this.network = new FakeNetwork(this.#clock);
  }

  /** Virtual milliseconds since an arbitrary start. */
  get nowMs(): number {
    return this.#clock.monotonicMs();
  }

  sleep(ms: number): Promise<void> {
    this.#time ??= this.#advance();
    return new Promise((resolve) => this.#clock.setTimer(ms, resolve));
  }

  /** Waits until `isTrue` returns true. Fails with `what`, or with the last error of `isTrue`, if that takes too long. */
  async until(isTrue: () => boolean, what: string): Promise<void> {
    const deadlineMs = this.nowMs + WAIT_MS_MAX;
    for (;;) {
      try {
        if (isTrue()) return;
      } catch (error) {
        if (this.nowMs > deadlineMs) throw error;
      }
      if (this.nowMs > deadlineMs) throw new Error(`waited ${WAIT_MS_MAX} ms until ${what}`);
      await this.sleep(5);
    }
  }

  /** Creates a cluster of these nodes. */
  async found(ids: readonly number[], options: NodeOptions = {}): Promise<readonly TestNode[]> {
    const nodes = await Promise.all(ids.map((id) => this.open(id, { members: ids, ...options })));
    await Promise.all(nodes.map((node) => node.start()));
    return nodes;
  }

  /** Opens a node on its disk without starting it. */
  async open(nodeId: number, options: NodeOptions = {}): Promise<TestNode> {
    this.#time ??= this.#advance();
    const { members = [nodeId], alone = false, foundAlone = alone, rack = null } = options;
    const { featureLevel = { min: 1, max: SAFETY_LEVEL } } = options;
    const given = { ...SETTINGS, ...options.settings };
    const config = new ServerConfig(new Map(Object.entries(given)));
    const clock: Clock = { ...this.#clock, wallMs: () => this.#clock.wallMs() + (this.aheadMs.get(nodeId) ?? 0) };
    const time = new MajorityClock(nodeId, clock);
    const { random } = this.#world.machine(nodeId);
    const defer = (callback: () => void): void => void clock.setTimer(0, callback);
    const lines: string[] = [];
    const fatal: Error[] = [];
    const logger: Logger = {
      ...silentLogger,
      info: (_fields, message) => lines.push(message),
      warn: (_fields, message) => lines.push(message),
      error: (fields, message) => lines.push(`${message} ${String(fields['err'] ?? '')}`),
    };
    const disk = this.#disk(nodeId).mount();
    const onFatal = (error: Error): void => void fatal.push(error);
    let features = { featureLevel: 0 };
    const logs = await openLogManager({
      commitsLogStart: () => features.featureLevel >= SAFETY_LEVEL,
      disk,
      clock,
      random,
      logger,
      onFatal,
      defer,
      defaultSettings: config.topicSettings(new Map()),
      tailBytesMax: Number(given['memory.tail.bytes'] ?? LOG_DEFAULTS.tailBytesMax),
      maintenance: () => ({
        retentionCheckMs: Number(given['log.retention.check.interval.ms'] ?? DEFAULT_MAINTENANCE.retentionCheckMs),
      }),
      walBytesMax: config.number('wal.bytes'),
      reserveBytes: () => config.number('disk.reserve.bytes'),
      walSlotBytes: config.number('wal.file.bytes'),
    });
    const release = '9.9.9';
    const store = diskNodeStateStore(disk);
    let state: NodeState;
    try {
      state = await NodeState.open({ store, nodeId, members, release, featureLevel, random });
    } catch (error) {
      await logs.close();
      throw error;
    }
    const transport = alone
      ? undefined
      : this.network.connect(nodeId, {
          identity: () => state.identity,
          admit: (peer, known) => state.admit(peer, known),
        });
    const replicas = new ReplicaManager({
      logs,
      nodeId,
      clock,
      random,
      logger,
      defer,
      ...(transport === undefined ? {} : { transport }),
      isInternal: (topic) => topic === METADATA_TOPIC,
      metadataTopic: METADATA_TOPIC,
      settings: () => ({
        heartbeatIntervalMs: config.number('raft.heartbeat.interval.ms'),
        electionTimeoutMs: config.number('raft.election.timeout.ms'),
        preferredLeaderDelayMs: 300,
        moveBytesPerSecondMax: config.number('replica.move.max.bytes.per.second'),
      }),
    });
    const { raftPort = nodeId } = options;
    const portOf = (id: number): number => (id === nodeId ? raftPort : id);
    const peers = new Map(alone ? [] : members.map((id) => [id, { host: `raft${id}`, port: portOf(id) }] as const));
    const cluster = new Cluster({
      limits: DEFAULT_LIMITS,
      time,
      node: state,
      transport,
      peers,
      mayCreateAlone: foundAlone,
      replicas,
      logs,
      config,
      rack,
      ...(options.owner === undefined ? {} : { owner: options.owner }),
      clock,
      random,
      logger,
      onMetadata: (metadata) => {
        features = metadata;
      },
      onFatal,
    });
    const node = new TestNode({ nodeId, cluster, replicas, state, transport, logs, lines, fatal });
    this.nodes.set(nodeId, node);
    return node;
  }

  /** Restarts a node with its data. */
  async restart(nodeId: number, options: NodeOptions): Promise<TestNode> {
    await this.nodes.get(nodeId)?.kill();
    return (await this.open(nodeId, options)).start();
  }

  /** Makes these stopped nodes the whole cluster, if `approve` returns true. */
  recover(ids: readonly number[], approve: RecoverOptions['approve']): Promise<void> {
    const clock = this.#clock;
    return recoverFolders({
      folders: ids.map((id) => ({ disk: this.#disk(id).mount(), isLoop: false })),
      settings: new Map(Object.entries(SETTINGS)),
      approve,
      clock,
      random: this.#world.machine(1).random,
      logger: silentLogger,
      buffers: new BufferPool(),
      defer: (callback) => void clock.setTimer(0, callback),
      onFatal: (error) => {
        throw error;
      },
    });
  }

  /** Stops a node and gives it an empty disk. */
  async wipe(nodeId: number): Promise<void> {
    await this.nodes.get(nodeId)?.kill();
    this.#world.replaceDisk(nodeId);
  }

  /** The node's disk finishes nothing until the returned function is called. */
  hangDisk(nodeId: number): () => void {
    this.#world.slowDisk(nodeId, Number.POSITIVE_INFINITY);
    return () => this.#world.slowDisk(nodeId, 0);
  }

  /** Makes node `to` use the data folder of node `from`. */
  lendFolder(from: number, to: number): void {
    this.#lent.set(to, from);
  }

  leaveFree(nodeId: number, bytes: number): void {
    this.#disk(nodeId).capacityBytes = this.#disk(nodeId).usedBytes + bytes;
  }

  /** Fills a disk so that all writes fail. Returns a function that frees it. */
  refuseWrites(nodeId: number): () => void {
    this.leaveFree(nodeId, 0);
    this.#disk(nodeId).refusesWrites = true;
    return () => {
      this.leaveFree(nodeId, Number.POSITIVE_INFINITY);
      this.#disk(nodeId).refusesWrites = false;
    };
  }

  /** Copies a disk. Returns a function that puts the copy back. */
  snapshot(nodeId: number): () => void {
    return this.#disk(nodeId).snapshot();
  }

  removeFile(nodeId: number, path: string): void {
    this.#disk(nodeId).removeFile(path);
  }

  /** Deletes everything on the disk of a stopped node except its identity. */
  loseLogs(nodeId: number): void {
    const disk = this.#disk(nodeId);
    for (const path of disk.paths()) if (path !== 'node.json' && path !== 'format') disk.removeFile(path);
  }

  /**
   * Flips a bit in a file of a stopped node: in the middle, or after the match of `before`. Returns a function that
   * repairs the file.
   */
  rot(nodeId: number, path: string, before?: RegExp): () => void {
    const disk = this.#disk(nodeId);
    const bytes = disk.contents(path);
    const found = before?.exec(bytes.toString('latin1'));
    if (found === null) throw new Error(`${path} does not hold ${before}`);
    const position = found === undefined ? bytes.length >> 1 : found.index + found[0].length;
    const flip = (): void => disk.rot(path, position, 1);
    flip();
    return flip;
  }

  /** Creates a topic with one partition, and waits for its preferred leader. Returns the topic's id. */
  async createTopic(name: string, replicas: readonly number[], configs: Record<string, string> = {}): Promise<string> {
    const placement = { numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, replicas]]) };
    const topic = { name, ...placement, configs: new Map(Object.entries(configs)) };
    const { id } = await this.controller().controller.createTopic(topic, { validateOnly: false });
    await this.until(() => this.leader(name)?.status.leaderId === replicas[0], `node ${replicas[0]} leads ${name}`);
    return id;
  }

  /** The replica that leads partition 0 of the topic. */
  leader(topic: string): Partition | undefined {
    const replicas = [...this.nodes.values()].map((node) => node.partition(topic, 0));
    return replicas.find((replica) => replica?.status.isLeader === true);
  }

  /** Writes records to partition 0, each in a batch of its own. Fails unless all are acknowledged. */
  async write(topic: string, count: number, sizeBytes: number, timestamp = this.#clock.wallMs()): Promise<void> {
    for (let at = 0; at < count; at++) {
      await this.until(() => this.leader(topic) !== undefined, `${topic} has a leader`);
      const batch = buildBatch([{ key: null, value: Buffer.alloc(sizeBytes), timestamp }]);
      const options = { acks: -1, origin: 'client', timeoutMs: 2_000, apiVersion: 9 } as const;
      assert.equal((await this.leader(topic)!.append(batch, options)).errorCode, ErrorCode.NONE);
    }
  }

  /** Whether the node has logged such a line since its last start. */
  said(nodeId: number, pattern: RegExp): boolean {
    return this.nodes.get(nodeId)!.lines.some((line) => pattern.test(line));
  }

  /** Returns the node that leads `__meta`. */
  controller(): TestNode {
    for (const node of this.nodes.values()) {
      const partition = node.replicas.get(METADATA_TOPIC, 0);
      if (partition?.status.isLeader === true) return node;
    }
    throw new Error('there is no controller');
  }

  async close(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()));
    this.#isClosed = true;
    await this.#time;
  }

  async #advance(): Promise<void> {
    const endMs = this.nowMs + LIFETIME_MS_MAX;
    while (!this.#isClosed) {
      if (this.nowMs > endMs) throw new Error(`the test still waits after ${LIFETIME_MS_MAX} virtual milliseconds`);
      await this.#world.runFor(SLICE_US);
    }
  }

  #disk(nodeId: number): SimulatedDisk {
    return this.#world.disk(this.#lent.get(nodeId) ?? nodeId);
  }
}
