import { AssertionError, BufferPool, DEFAULT_LIMITS, type LogFields, type Logger } from '../../src/base/index.ts';
import { otherFolderText } from '../../src/cluster/data-folder/folder-check.ts';
import { WAS_REMOVED } from '../../src/cluster/members/membership-watch.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { ReplicaManager } from '../../src/replication/index.ts';
import { type Server, StartError, type startServer } from '../../src/server/index.ts';
import { simulatedBrokers } from '../client/simulated-brokers.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import { reportsDefect } from '../run/log-errors.ts';
import type { RareState } from '../run/rare-states.ts';
import type { Trace } from '../run/trace.ts';
import { check, InvariantViolation } from '../run/violation.ts';
import type { HostEnvironment, SimWorld } from '../world/host.ts';
import type { TimeUs } from '../world/scheduler.ts';
import { StrictBufferPool } from '../world/strict-buffers.ts';
import { simulatedListener } from './client-listener.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { stateOfLogLine } from './logged-states.ts';
import { NodeDisk } from './node-disk.ts';
import { nodeOptions } from './node-options.ts';
import { simulatedNetwork } from './sim-network.ts';

/**
 * The supervisor restarts a server this long after it exited or could not start, for example because of a full disk.
 */
const RESTART_MS = 300;
/** A server that does not stop within this time is killed. */
const STOP_MS = 10_000;
/** A removed machine that returns does so after this time. */
const RETURN_MS = 1_000;
const PARTITION_FOLDER = /^[a-z_]+-\d+$/;
/** For the requests of links. */
const SOURCE_TIMEOUT_MS = 3_000;
/** From this share of the disk on, retention runs without waiting for its interval. */
const SHORT_SHARE = 0.8;
const LEVELS = ['debug', 'info', 'warn', 'error', 'fatal'] as const;

/** Starts one server. Tests replace it with mutants. */
export type StartServer = typeof startServer;

/** A machine with one server, and a supervisor that restarts the server when it ends. */
export class BrokerNode {
  readonly id: number;
  /** Undefined while no server runs. */
  server: Server | undefined;
  /** Like `server`, but also while that waits for its cluster. */
  replicas: ReplicaManager | undefined;
  readonly disk: NodeDisk;
  /** Called when it enters a rare state. */
  onState: (state: RareState) => void = () => {};
  /** Whether its process is about to end: it is stopping, or power fails within its next disk operations. */
  isDoomed = false;
  /** What the operator does if the cluster refuses the data folder of the node. */
  onRefusedFolder: (() => void) | undefined;
  isBooted = false;
  /** The node whose further event loop this is. */
  owner: number | undefined;
  /** Further event loops of this node: a fault of its machine is theirs too. */
  further: readonly BrokerNode[] = [];
  /** The highest term in which it was elected leader of any partition. */
  termMax = 0;
  /** Receives the fields of each log line about a move of the balancer. */
  onMove: ((fields: LogFields) => void) | undefined;
  /** When it last dropped what it had cached: its process ended, or a log could not be written. */
  lostMemoryUs = -1;
  /** How many of its starts have recognized the data folder as outdated. */
  oldFoldersFound = 0;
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
    this.disk = new NodeDisk(world.machine(id), (state) => this.onState(state));
  }

  get isUp(): boolean {
    return this.world.machine(this.id).isUp;
  }

  /** Whether all its event loops have started. */
  get isServing(): boolean {
    return this.isUp && this.server !== undefined && this.further.every((loop) => !loop.isUp || loop.isServing);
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

  /** Whether its removal was requested, and it has not returned since. */
  get isLeaving(): boolean {
    return this.removal !== 'none';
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
    this.lostMemoryUs = this.downSinceUs;
    this.isHeldDown = true;
    this.server = undefined;
    this.replicas = undefined;
    this.isDoomed = false;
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
    this.lostMemoryUs = this.downSinceUs;
    this.isHeldDown = true;
    this.server = undefined;
    this.replicas = undefined;
    this.isDoomed = false;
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
    if (server === undefined || !this.isServing) return;
    const end = (why: string): void => {
      if (this.life !== life || !this.isUp) return;
      this.kill(why);
      world.scheduler.after(downMs * 1000, () => this.up());
    };
    this.isDoomed = true;
    this.note('stop', 'is asked to stop');
    world.scheduler.after(STOP_MS * 1000, () => end('is killed: it does not stop'));
    // As in a real node, the further loops stop first: they need the first one to find new leaders.
    const stopped = Promise.all(this.further.filter((loop) => loop.isUp).map((loop) => loop.stopLoop()));
    void stopped
      .then(() => (this.life === life && this.isUp ? server.stop() : undefined))
      .then(() => end('has stopped'));
  }

  private async stopLoop(): Promise<void> {
    const { server, life } = this;
    this.isDoomed = true;
    await server?.stop();
    if (this.life === life) this.kill('has stopped');
  }

  private async run(environment: HostEnvironment): Promise<void> {
    const { life } = this;
    const onUpload = (): void => this.onState('an upload is running');
    const { usedBytes, capacityBytes } = this.world.disk(this.id);
    if (usedBytes > capacityBytes * SHORT_SHARE) this.onState('a node starts on a nearly full disk');
    try {
      const server = await this.start_(nodeOptions(this.plan, this.id, this.owner), {
        logger: this.logger(),
        ...this.disk.mount(environment.disk, this.plan),
        hooks: { onReplicas: (replicas) => this.adopt(replicas, environment) },
        limits: { ...DEFAULT_LIMITS, ...this.plan.limits },
        clock: environment.clock,
        random: environment.random,
        // Half of the nodes reuse buffers as usual; the others expose code that reads a released buffer.
        buffers: this.id % 2 === 0 ? new BufferPool() : new StrictBufferPool(),
        defer: (callback) => void environment.clock.setTimer(0, callback),
        makeListener: simulatedListener(environment),
        network: simulatedNetwork(environment),
        connectToSource: simulatedBrokers(environment, SOURCE_TIMEOUT_MS),
        ...(this.store === undefined ? {} : { objectStore: this.store.connect(this.world.machine(this.id), onUpload) }),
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

  private adopt(replicas: ReplicaManager, { clock, random }: HostEnvironment): void {
    this.replicas = replicas;
    // The last condition for a pace.
    const hasClientWrites = replicas.hasClientWrites.bind(replicas);
    replicas.hasClientWrites = () => {
      const isPaced = hasClientWrites();
      if (isPaced) this.onState('new replicas are opened at a pace');
      return isPaced;
    };
    const { openingMs } = this.plan;
    if (openingMs === undefined || this.life === 1) return;
    const open = replicas.open.bind(replicas);
    replicas.open = async (id, ...rest) => {
      if (this.server === undefined && id.topic !== METADATA_TOPIC) {
        await new Promise<void>((resolve) => clock.setTimer(random.next() * openingMs, resolve));
      }
      return open(id, ...rest);
    };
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
      if (why.includes(otherFolderText(this.id))) this.onRefusedFolder?.();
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

  private logger(): Logger {
    const log = (level: (typeof LEVELS)[number]) => (fields: LogFields, message: string) => {
      this.note(`log-${level}`, message, fields);
      const { event, err, term } = fields;
      const state = stateOfLogLine(fields);
      if (state !== undefined) this.onState(state);
      if (event === 'became leader') this.termMax = Math.max(this.termMax, Number(term));
      if (event === 'write failed') this.lostMemoryUs = this.world.scheduler.nowUs;
      if (event === 'old folder found') this.oldFoldersFound++;
      const isOldCopy = event === 'old folder found' || event === 'acknowledged entries missing';
      if (isOldCopy && !this.plan.faults.some(({ kind }) => kind === 'old-copy' || kind === 'absent-disk')) {
        this.onFailure(new InvariantViolation('no assertion fails', `n${this.id} has lost writes: ${message}`));
      }
      if (event === 'balancer move') this.onMove?.(fields);
      if (reportsDefect(fields)) {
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

/** Whether the node ended because the cluster removed it. */
function isRemoval({ message }: Error): boolean {
  return message.includes(WAS_REMOVED);
}
