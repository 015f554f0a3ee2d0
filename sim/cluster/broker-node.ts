import { AssertionError, BufferPool, type LogFields, type Logger } from '../../src/base/index.ts';
import { parseServerOptions, type ServerOptions } from '../../src/config/index.ts';
import { type Server, StartError, type startServer } from '../../src/server/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { DELIVERIES_MAX, LOCK_MS } from '../client/share-history.ts';
import { simulatedBrokers } from '../client/simulated-brokers.ts';
import type { HostEnvironment, SimWorld } from '../host.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import type { TimeUs } from '../scheduler.ts';
import { StrictBufferPool } from '../strict-buffers.ts';
import type { Trace } from '../trace.ts';
import { check, InvariantViolation } from '../violation.ts';
import { simulatedListener } from './client-listener.ts';
import { type ClusterPlan, idOfNode } from './cluster-plan.ts';
import { hostOf, simulatedNetwork } from './sim-network.ts';

const RAFT_PORT = 9192;
/**
 * The supervisor restarts a server this long after it exited or could not start, for example because of a full disk.
 */
const RESTART_MS = 300;
/** A server that does not stop within this time is killed. */
const STOP_MS = 10_000;
/** A removed machine that returns does so after this time. */
const RETURN_MS = 1_000;
const PARTITION_FOLDER = /^[a-z_]+-\d+$/;
/** Interval at which metadata and offsets are copied to the object store. */
const COPY_MS = 200;
/** For the requests of links. */
const SOURCE_TIMEOUT_MS = 3_000;
const LEVELS = ['debug', 'info', 'warn', 'error', 'fatal'] as const;

/** Starts one server. Tests replace it with mutants. */
export type StartServer = typeof startServer;

/** A machine with one server, and a supervisor that restarts the server when it ends. */
export class BrokerNode {
  readonly id: number;
  /** Undefined while no server runs. */
  server: Server | undefined;
  isBooted = false;
  /** The node whose further event loop this is. */
  owner: number | undefined;
  /** Further event loops of this node: a fault of its machine is theirs too. */
  further: readonly BrokerNode[] = [];
  /** The highest term in which it was elected leader of any partition. */
  termMax = 0;
  /** Receives the fields of each log line about a move of the balancer. */
  onMove: ((fields: LogFields) => void) | undefined;
  private downSinceUs = 0;
  private readonly world: SimWorld;
  private readonly plan: ClusterPlan;
  private readonly trace: Trace;
  private readonly start_: StartServer;
  private readonly store: SimulatedStore | undefined;
  private readonly onFailure: (error: unknown) => void;
  /** Stopped on purpose, so the supervisor does not restart it. */
  private isHeldDown = false;
  private removal: 'none' | 'asked' | 'agreed' | 'done' = 'none';
  /** Whether it returns with an empty disk after its removal. */
  private returns = false;

  constructor(
    world: SimWorld,
    id: number,
    plan: ClusterPlan,
    trace: Trace,
    startServer_: StartServer,
    store: SimulatedStore | undefined,
    onFailure: (error: unknown) => void,
  ) {
    this.world = world;
    this.id = id;
    this.plan = plan;
    this.trace = trace;
    this.start_ = startServer_;
    this.store = store;
    this.onFailure = onFailure;
  }

  get isUp(): boolean {
    return this.world.machine(this.id).isUp;
  }

  /** Whether it was running at any time since then. */
  hasRunSince(sinceUs: TimeUs): boolean {
    return this.isUp || this.downSinceUs > sinceUs;
  }

  get life(): number {
    return this.world.machine(this.id).incarnation;
  }

  /** Whether its removal is in progress, or it was removed and has not returned yet. */
  get isMoving(): boolean {
    return this.removal === 'agreed' || (this.removal === 'done' && this.returns);
  }

  /** Whether the cluster has removed it for good. */
  get isRemoved(): boolean {
    return this.removal === 'done' && !this.returns;
  }

  /** Called when its removal is requested. `returns`: it then starts again with an empty disk. */
  askedToLeave(returns: boolean): void {
    for (const loop of this.further) loop.askedToLeave(returns);
    this.removal = 'asked';
    this.returns = returns;
  }

  agreedToLeave(): void {
    for (const loop of this.further) loop.agreedToLeave();
    if (this.removal === 'asked') this.removal = 'agreed';
  }

  /** Names of the partition folders on its disk, without those of internal topics. */
  logFolders(): readonly string[] {
    const folders = this.world
      .disk(this.id)
      .paths()
      .map((path) => path.split('/')[0]!);
    return [...new Set(folders)].filter((folder) => PARTITION_FOLDER.test(folder) && !folder.startsWith('__'));
  }

  /** Starts the machine for the first time; has no effect after that. */
  boot(): void {
    if (this.isBooted) return;
    this.isBooted = true;
    this.note('start', 'starts');
    this.world.start(this.id, (environment) => this.run(environment));
  }

  /** Cuts the power. */
  power(): void {
    for (const loop of this.further) loop.power();
    if (!this.isUp) return;
    this.note('power', 'loses power');
    this.downSinceUs = this.world.scheduler.nowUs;
    this.isHeldDown = true;
    this.server = undefined;
    this.world.crash(this.id);
  }

  /** Cuts the power and replaces the disk by an empty one. */
  wipe(): void {
    this.power();
    for (const { id } of [this, ...this.further]) this.world.replaceDisk(id);
  }

  /** Ends the process, because it is killed or exits. */
  kill(why: string): void {
    for (const loop of this.further) loop.kill('its node has ended');
    if (!this.isUp) return;
    this.note('kill', why);
    this.downSinceUs = this.world.scheduler.nowUs;
    this.isHeldDown = true;
    this.server = undefined;
    this.world.kill(this.id);
  }

  /** Starts the machine and its supervisor again. */
  up(): void {
    for (const loop of this.further) loop.up();
    this.isHeldDown = false;
    if (this.isUp || !this.isBooted) return;
    this.note('start', 'starts again');
    this.world.restart(this.id);
  }

  /** Stops the server in order, then starts it again after `downMs`. */
  restart(downMs: number): void {
    const { server, world, life } = this;
    if (server === undefined || !this.isUp) return;
    const end = (why: string): void => {
      if (this.life !== life || !this.isUp) return;
      this.kill(why);
      world.scheduler.after(downMs * 1000, () => this.up());
    };
    this.note('stop', 'is asked to stop');
    world.scheduler.after(STOP_MS * 1000, () => end('is killed: it does not stop'));
    void server.stop().then(() => end('has stopped'));
  }

  private async run(environment: HostEnvironment): Promise<void> {
    const { life } = this;
    try {
      const server = await this.start_(this.options(), {
        logger: this.logger(),
        disk: environment.disk,
        clock: environment.clock,
        random: environment.random,
        // Half of the nodes reuse buffers as usual; the others expose code that reads a released buffer.
        buffers: this.id % 2 === 0 ? new BufferPool() : new StrictBufferPool(),
        defer: (callback) => void environment.clock.setTimer(0, callback),
        makeListener: simulatedListener(environment),
        network: simulatedNetwork(environment),
        connectToSource: simulatedBrokers(environment, SOURCE_TIMEOUT_MS),
        ...(this.store === undefined ? {} : { objectStore: this.store.connect(this.world.machine(this.id)) }),
        onFatal: (error) => this.fatal(error),
      });
      this.server = server;
      if (this.removal === 'done') this.removal = 'none';
      this.note('ready', 'serves');
    } catch (error) {
      if (this.life !== life) return;
      if (error instanceof StartError) this.exit(`cannot start: ${error.message}`, isRemoval(error));
      else throw error;
    }
  }

  private fatal(error: Error): void {
    if (error instanceof AssertionError) this.onFailure(error);
    this.exit(`gives up: ${error.message}`, isRemoval(error));
  }

  /** Ends the process in a separate event, because a process that exits does not return to its callers. */
  private exit(why: string, isRemoved: boolean): void {
    const { world, life } = this;
    world.scheduler.after(0, () => {
      if (this.life !== life || !this.isUp) return;
      this.kill(why);
      if (isRemoved) {
        this.leave();
        return;
      }
      this.isHeldDown = false;
      world.scheduler.after(RESTART_MS * 1000, () => {
        if (!this.isHeldDown) this.up();
      });
    });
  }

  private leave(): void {
    const { world } = this;
    check(this.removal !== 'none', 'removed nodes stay away', () => `n${this.id} was removed, which nobody asked for`);
    for (const loop of this.further) if (loop.removal === 'agreed') loop.leave();
    this.removal = 'done';
    this.isBooted = false;
    if (!this.returns) return;
    world.scheduler.after(RETURN_MS * 1000, () => {
      world.replaceDisk(this.id);
      this.isBooted = true;
      this.up();
    });
  }

  private options(): ServerOptions {
    const { nodes } = this.plan;
    const own = hostOf(this.id);
    const args = ['--bind-addr', own, '--advertised-addr', own, '--kafka-port', String(KAFKA_PORT)];
    args.push('--metrics-port', '-1', '--data-dir', '/simulated');
    args.push('--node-id', String(this.id));
    if (nodes.nodes === 1 && (nodes.loops ?? 1) === 1) args.push('standalone');
    else {
      const ids = Array.from({ length: nodes.nodes }, (_, at) => idOfNode(nodes, at + 1));
      // A node that joins later knows itself too.
      if (!ids.includes(this.id)) ids.push(this.id);
      const peers = ids.map((id) => `${id}@${hostOf(id)}:${KAFKA_PORT}:${RAFT_PORT}`);
      if (nodes.nodes === 1 && this.id === ids[0]) args.push('--bootstrap');
      args.push('--set', `cluster.peers=${peers.join(',')}`, 'raft-cluster');
    }
    const command = parseServerOptions(args, {}, () => '');
    if (command.kind !== 'run') throw new TypeError('these options start a server');
    const settings = new Map([...command.options.settings, ...Object.entries(this.settings())]);
    return { ...command.options, settings, ...(this.owner === undefined ? {} : { owner: this.owner }) };
  }

  /** The limits are lower than users', so that files, memory and timeouts reach them within a run. */
  private settings(): Record<string, string> {
    const { nodes, tiering } = this.plan;
    const settings: Record<string, string | number | boolean> = {
      'auto.create.topics.enable': false,
      'balancer.enable': nodes.balancer === undefined ? false : 'auto',
      'default.replication.factor': nodes.replicationFactor,
      'min.insync.replicas': nodes.minInsyncReplicas,
      'offsets.topic.num.partitions': nodes.offsetsPartitions,
      'offsets.topic.replication.factor': Math.min(3, nodes.nodes),
      'transaction.state.log.num.partitions': nodes.offsetsPartitions,
      'transaction.state.log.replication.factor': Math.min(3, nodes.nodes),
      'transaction.state.log.min.isr': 1,
      'transaction.state.log.segment.bytes': nodes.segmentBytes,
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': 200,
      'group.min.session.timeout.ms': 0,
      'group.consumer.min.session.timeout.ms': 1,
      'group.consumer.session.timeout.ms': this.plan.load.sessionTimeoutMs,
      'group.consumer.min.heartbeat.interval.ms': 1,
      'group.consumer.heartbeat.interval.ms': Math.ceil(this.plan.load.sessionTimeoutMs / 4),
      'group.share.delivery.count.limit': DELIVERIES_MAX,
      'group.share.record.lock.duration.ms': LOCK_MS,
      'group.share.min.record.lock.duration.ms': LOCK_MS,
      'share.coordinator.state.topic.num.partitions': nodes.offsetsPartitions,
      'share.coordinator.state.topic.replication.factor': Math.min(3, nodes.nodes),
      'share.coordinator.snapshot.update.records.per.snapshot': 20,
      'wal.file.bytes': nodes.walSlotBytes,
      'wal.bytes': nodes.walSlotBytes * nodes.walSlots,
      'memory.tail.bytes': nodes.tailBytes,
      'metadata.snapshot.min.events': nodes.metadataSnapshotEvents,
      'log.segment.bytes': tiering?.segmentBytes ?? nodes.segmentBytes,
      'log.retention.ms': -1,
      'log.scrub.interval.ms': this.plan.seed % 2 === 0 ? 2_000 : 86_400_000,
      'log.cleaner.backoff.ms': nodes.cleanerBackoffMs,
      'offsets.topic.segment.bytes': nodes.segmentBytes,
      'log.message.timestamp.after.max.ms': Number.MAX_SAFE_INTEGER,
    };
    if (tiering !== undefined) {
      settings['remote.log.storage.system.enable'] = true;
      settings['remote.log.manager.task.interval.ms'] = tiering.taskMs;
      settings['remote.log.manager.orphan.search.interval.ms'] = tiering.searchMs;
      settings['recovery.copy.interval.ms'] = COPY_MS;
      settings['log.retention.check.interval.ms'] = tiering.taskMs;
    }
    if (nodes.balancer !== undefined) {
      settings['balancer.delay.ms'] = nodes.balancer.delayMs;
      settings['balancer.node.away.ms'] = nodes.balancer.awayMs;
    }
    if (nodes.racks > 0) settings['broker.rack'] = rackOf(this.owner ?? this.id, nodes.racks);
    if (nodes.nodes > 1) {
      settings['raft.heartbeat.interval.ms'] = nodes.heartbeatMs;
      settings['raft.election.timeout.ms'] = nodes.electionMs;
    }
    return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]));
  }

  private logger(): Logger {
    const log = (level: (typeof LEVELS)[number]) => (fields: LogFields, message: string) => {
      this.note(`log-${level}`, message, fields);
      const { err, term } = fields;
      if (message === 'became leader of a partition') this.termMax = Math.max(this.termMax, Number(term));
      const isOldCopy = message.includes('old copy');
      if (isOldCopy && !this.plan.faults.some(({ kind }) => kind === 'old-copy')) {
        this.onFailure(new InvariantViolation('no assertion fails', `n${this.id} has lost writes: ${message}`));
      }
      if (message === 'the balancer moves a partition') this.onMove?.(fields);
      // A broken invariant or an unexpected error, even if the server caught it.
      if (err instanceof AssertionError || message.includes('failed inside the broker')) {
        const details = err instanceof Error ? err.stack : String(err);
        this.onFailure(new InvariantViolation('no assertion fails', `n${this.id}: ${message}: ${details}`));
      }
    };
    return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error'), fatal: log('fatal') };
  }

  private note(kind: string, what: string, fields: LogFields = {}): void {
    this.trace.event(this.world.scheduler.nowUs, kind, this.id, 0, 0, 0, () => {
      const { err, ...rest } = fields;
      const error = err instanceof Error ? ` (${err.message})` : '';
      return `${what}${error}${Object.keys(rest).length > 0 ? ` ${JSON.stringify(rest)}` : ''}`;
    });
  }
}

/** The rack of a node, and of clients near it. */
export function rackOf(id: number, racks: number): string {
  return `rack ${id % racks}`;
}

/** Whether the node ended because the cluster removed it. */
function isRemoval({ message }: Error): boolean {
  return message.includes('it was removed');
}
