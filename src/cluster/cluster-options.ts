import type { Clock, Limits, Logger, Random } from '../base/index.ts';
import type { ServerConfig } from '../config/index.ts';
import type { LogManager } from '../log/index.ts';
import type { Metadata } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Transport } from '../transport/index.ts';
import type { NodeState } from './data-folder/node-state.ts';
import type { MajorityClock } from './replicas/majority-clock.ts';
import type { ReplicaOpener } from './replicas/replica-opener.ts';

export interface ClusterOptions {
  readonly node: NodeState;
  /** Already started. Undefined on a standalone node. */
  readonly transport: Transport | undefined;
  /** Raft addresses of all configured members, including this node. Empty without a transport. */
  readonly peers: ReadonlyMap<NodeId, { readonly host: string; readonly port: number }>;
  /** Whether a cluster of one node may be created: with --bootstrap, or on a standalone node. */
  readonly mayCreateAlone: boolean;
  readonly replicas: ReplicaOpener;
  readonly logs: LogManager;
  readonly config: ServerConfig;
  readonly rack: string | null;
  /** The node to which this additional event loop belongs; undefined for a node's first event loop. */
  readonly owner?: NodeId | undefined;
  readonly clock: Clock;
  readonly time: MajorityClock;
  /** Runs a callback in the next turn of the event loop. Default: setImmediate. */
  readonly defer?: ((callback: () => void) => void) | undefined;
  readonly random: Random;
  readonly logger: Logger;
  /** Called before replicas are opened, because their retention depends on the feature level. */
  readonly onMetadata: (metadata: Metadata) => void;
  /** Called when the node cannot remain a member of the cluster and must stop. */
  readonly onFatal: (error: Error) => void;
  readonly limits: Limits;
}
