import { loopId, METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';
import type { ClusterHistory } from '../client/history.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import type { RareState } from '../run/rare-states.ts';
import { InvariantViolation } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';
import { Administrator } from './administrator.ts';
import { BrokerNode, type StartServer } from './broker-node.ts';
import { ClusterChaos } from './cluster-chaos.ts';
import { type ClusterPlan, idOfNode, type NodesPlan } from './cluster-plan.ts';
import { CostCheck } from './cost-check.ts';
import { FaultTolerance } from './fault-tolerance.ts';
import { nameOf, ReplicaWatch } from './replica-watch.ts';

const LOOK_US = 50_000;
/** By then, leaders know that a node is down. */
const NOTICED_US = 2_500_000;

export interface SimClusterOptions {
  readonly plan: ClusterPlan;
  readonly world: SimWorld;
  readonly history: ClusterHistory;
  readonly startServer: StartServer;
  readonly store: SimulatedStore | undefined;
  /** Machines that partitions of the network may cut off too. */
  readonly clientIds: readonly number[];
  /** Further checks of each replica. */
  readonly onReplica: (replica: RaftPartition, node: BrokerNode) => void;
  readonly onFailure: (error: unknown) => void;
}

/** The nodes of a cluster with their operator and their faults. Its replicas are checked all the time. */
export class SimCluster {
  /** Nodes and spares, then their further event loops. */
  readonly nodes: readonly BrokerNode[];
  readonly watch: ReplicaWatch;
  readonly tolerance: FaultTolerance;
  readonly administrator: Administrator;
  readonly chaos: ClusterChaos;
  private readonly costs: CostCheck;
  private readonly options: SimClusterOptions;

  constructor(options: SimClusterOptions) {
    const { plan, world, history, startServer, store, clientIds, onReplica, onFailure } = options;
    const { trace } = history;
    this.options = options;
    const nodes = machinesOf(plan.nodes).map(
      (id) => new BrokerNode(world, id, plan, trace, startServer, store, onFailure),
    );
    const count = plan.nodes.nodes + plan.nodes.spares;
    for (const [at, node] of nodes.slice(0, count).entries()) {
      node.further = nodes.filter((_, other) => other !== at && other % count === at);
      for (const loop of node.further) {
        loop.owner = node.id;
        // A machine's clock depends on its id, which would put a further event loop decades ahead of its node.
        const machine = world.machine(loop.id);
        machine.jumpWallClock(world.machine(node.id).clock.wallMs() - machine.clock.wallMs());
      }
    }
    for (const node of nodes) node.onState = (state) => this.enter(state, node.owner ?? node.id);
    this.nodes = nodes;
    this.costs = new CostCheck(nodes, plan.nodes.tailBytes, plan.nodes.walSlots * plan.nodes.walSlotBytes);
    this.watch = new ReplicaWatch(nodes, {
      onReplica: (replica, node) => {
        this.watchDamage(replica, node);
        onReplica(replica, node);
      },
      onMembership: (group, before) => this.tolerance.checkVoters(group, before),
    });
    this.tolerance = new FaultTolerance(plan, world, nodes, this.watch, history.trace);
    const { tolerance, watch } = this;
    const administrator = new Administrator(history, plan, world, nodes);
    this.administrator = administrator;
    this.chaos = new ClusterChaos({ plan, world, nodes, clientIds, administrator, tolerance, watch, trace, store });
    this.look();
  }

  enter(state: RareState, nodeId: number): void {
    this.options.history.trace.reach(state);
    this.chaos.trigger(state, nodeId);
  }

  /** Damaged records must not take a replica offline while its group needs it. */
  private watchDamage(replica: RaftPartition, node: BrokerNode): void {
    const { log } = replica;
    if (Object.hasOwn(log, 'damage')) return;
    const { damage } = log;
    Object.defineProperty(log, 'damage', { value: damage });
    const giveUp = damage.giveUp.bind(damage);
    damage.giveUp = () => {
      const { voters } = replica.membership;
      const sinceUs = this.options.world.scheduler.nowUs - NOTICED_US;
      const others = this.nodes.filter(
        (each) => each !== node && voters.includes(each.id) && each.hasRunSince(sinceUs),
      );
      const isNeededMetadata = replica.topic === METADATA_TOPIC && damage.refusedReads > 0;
      if (!isNeededMetadata && 2 * others.length <= voters.length) {
        const message = `n${node.id} gives up ${nameOf(replica)}, though only ${others.length} other voters of ${voters} run`;
        this.options.onFailure(new InvariantViolation('progress with a healthy majority', message));
      }
      giveUp();
    };
  }

  private look(): void {
    const { world, history, onFailure } = this.options;
    try {
      history.retention?.advance();
      this.watch.look();
      this.tolerance.look();
      this.costs.look();
    } catch (error) {
      onFailure(error);
    }
    world.scheduler.after(LOOK_US, () => this.look());
  }
}

/** The nodes, without spares and further event loops. */
export function nodeIdsOf(nodes: NodesPlan): number[] {
  return Array.from({ length: nodes.nodes }, (_, at) => idOfNode(nodes, at + 1));
}

/** Nodes and spares, then their further event loops. */
export function machinesOf(nodes: NodesPlan): number[] {
  const first = Array.from({ length: nodes.nodes + nodes.spares }, (_, at) => idOfNode(nodes, at + 1));
  return Array.from({ length: nodes.loops ?? 1 }, (_, at) => first.map((id) => loopId(id, at + 1))).flat();
}
