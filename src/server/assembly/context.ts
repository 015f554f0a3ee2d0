import { availableParallelism } from 'node:os';
import type { AnyApiHandler } from '../../api/index.ts';
import {
  BufferPool,
  type Clock,
  DEFAULT_LIMITS,
  type Limits,
  type Logger,
  LogLevels,
  type MetricFamily,
  type Network,
  type Random,
  systemClock,
  systemRandom,
  withTurnBudget,
} from '../../base/index.ts';
import type { MakeClientListener } from '../../broker/index.ts';
import { MajorityClock } from '../../cluster/index.ts';
import { Codecs, CodecThreads } from '../../codecs/index.ts';
import { codecThreadsMax, memoryPlan, ServerConfig, type ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import type { LinkServices } from '../../links/index.ts';
import type { Disk, LogManagerOptions } from '../../log/index.ts';
import type { Controller } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import { type PortPlan, planPorts } from '../ports/port-plan.ts';

/** Lets the test mode and the seed intervene in a node. Other servers have none. */
export interface NodeHooks {
  /** Applies to the requests of clients, not to those of nodes. */
  readonly wrapHandler?: (handler: AnyApiHandler) => AnyApiHandler;
  /** Applies to the changes that clients ask for. */
  readonly wrapController?: (controller: Controller) => Controller;
  /** Expires transactions, offsets and the locks of share groups ahead of the real time, which all else keeps. */
  readonly expiryClock?: Clock & { readonly skippedMs: number };
  /** Applies to the connections between nodes. */
  readonly wrapNetwork?: (network: Network) => Network;
  /** True: the node stops without handing over its partitions. */
  readonly isKilled?: () => boolean;
  /** Called before the node waits for its cluster. `cancel` ends that wait, and the start fails. */
  readonly onJoin?: (cancel: () => void) => void;
  /** Receives the replicas before any is opened; they take part in their groups long before the node serves. */
  readonly onReplicas?: (replicas: ReplicaManager) => void;
}

/** What a node gets from the process, the test mode or the simulator that runs it. */
export interface ServerDependencies {
  readonly logger: Logger;
  /** Stores data in memory instead of in `options.dataDir`. */
  readonly inMemory?: boolean;
  /** Replaces `options.dataDir`. The server does not close it. */
  readonly disk?: Disk;
  /** @internal Replaces `wal.dir`, and the search for the folder that it named before. */
  readonly walFolders?: Required<Pick<LogManagerOptions, 'walDisk' | 'findFolder'>>;
  /** @internal Replaces DEFAULT_LIMITS. */
  readonly limits?: Limits;
  /** See LogManagerOptions. */
  readonly defer?: (callback: () => void) => void;
  /** Accepts connections of Kafka clients instead of the TCP listener. */
  readonly makeListener?: MakeClientListener;
  /** Connects to the other nodes. Default: TCP. */
  readonly network?: Network;
  /** Called right before the port for other nodes is bound, to give up a reservation of it. */
  readonly beforeRaftListens?: () => Promise<void>;
  readonly hooks?: NodeHooks;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Buffers for data from clients and other nodes. */
  readonly buffers?: BufferPool;
  /** Additional metrics for /metrics. */
  readonly metrics?: readonly MetricFamily[];
  /** Replaces the object store of the settings. The server does not close it. */
  readonly objectStore?: ObjectStore;
  /** Opens the stores of other clusters, from which topics are attached or restored. */
  readonly openOtherStore?: (url: string) => Promise<ObjectStore>;
  /** Connects links to the brokers of their sources. Default: TCP. */
  readonly connectToSource?: LinkServices['connect'];
  /**
   * Loads libraries soon after the start instead of at their first use. For a server in its own process, which keeps
   * running when its package is replaced; in another program this would only use memory.
   */
  readonly loadsAhead?: boolean;
  /** The node's other event loops; this one reports their metrics and readiness. */
  readonly further?: {
    readonly notReady: string | undefined;
    metrics(query: MetricsQuery): Promise<readonly string[]>;
  };
  /**
   * Called when the node fails (a failed sync, a broken invariant). It must then end without touching its files again.
   */
  readonly onFatal: (error: Error) => void;
}

/** What all parts of a node share. */
export interface NodeContext {
  readonly options: ServerOptions;
  readonly dependencies: ServerDependencies;
  readonly nodeId: number;
  readonly config: ServerConfig;
  readonly ports: PortPlan;
  readonly clock: Clock;
  readonly time: MajorityClock;
  readonly random: Random;
  /**
   * One pool for all components: a batch arrives from a client or a leader, is held by the log and is sent to
   * followers, so memory that one component frees serves the others.
   */
  readonly buffers: BufferPool;
  readonly codecs: Codecs;
  readonly logLevels: LogLevels;
  readonly loggerOf: (module: string) => Logger;
  /** Stops the components in the reverse order of their start. */
  readonly disposers: AsyncDisposableStack;
  readonly limits: Limits;
}

export function nodeContext(options: ServerOptions, dependencies: ServerDependencies): NodeContext {
  const config = new ServerConfig(options.settings);
  config.loops = options.loops ?? 1;
  const { random = systemRandom, buffers = new BufferPool(memoryPlan(config).poolBytes) } = dependencies;
  const clock = withTurnBudget(dependencies.clock ?? systemClock);
  const logLevels = new LogLevels(dependencies.logger, config.string('log.level'));
  const loggerOf = (module: string): Logger => logLevels.logger(`chronik.${module}`);
  const disposers = new AsyncDisposableStack();
  const threadsMax = codecThreadsMax(config, availableParallelism());
  // Threads work in real time, so a run on a simulated clock could not be repeated with them.
  const threads =
    (dependencies.clock ?? systemClock) === systemClock
      ? new CodecThreads({ threadsMax, buffers, clock, logger: loggerOf('server') })
      : undefined;
  disposers.defer(() => threads?.close());
  return {
    options,
    dependencies,
    nodeId: options.nodeId,
    config,
    ports: planPorts(options, config),
    clock,
    time: new MajorityClock(options.nodeId, clock),
    random,
    buffers,
    codecs: new Codecs(threads),
    logLevels,
    loggerOf,
    disposers,
    limits: dependencies.limits ?? DEFAULT_LIMITS,
  };
}
