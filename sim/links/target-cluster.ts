import { startServer } from '../../src/server/index.ts';
import { ClusterHistory } from '../client/history.ts';
import { KafkaClient } from '../client/kafka-client.ts';
import type { Administrator } from '../cluster/administrator.ts';
import type { BrokerNode } from '../cluster/broker-node.ts';
import type { ClusterChaos } from '../cluster/cluster-chaos.ts';
import type { ClusterPlan } from '../cluster/cluster-plan.ts';
import { nodeIdsOf, SimCluster } from '../cluster/sim-cluster.ts';
import type { Stage } from '../cluster/stage.ts';
import { SimulatedStore } from '../object-store/simulated-store.ts';
import { Trace } from '../run/trace.ts';
import type { HostEnvironment } from '../world/host.ts';
import { SeededRandom } from '../world/random.ts';
import type { LinkPlan } from './link-plan.ts';

const STORE_STREAM = 42;

/** The cluster that has the link, with faults of its own. Its partitions of the network also cut off nodes of the source. */
export class TargetCluster {
  private readonly plan: ClusterPlan;
  private readonly stage: Stage;
  private readonly nodes: readonly BrokerNode[];
  private readonly administrator: Administrator;
  private readonly chaos: ClusterChaos;

  constructor(linkPlan: LinkPlan, stage: Stage) {
    const { world, trace, fail } = stage;
    const plan: ClusterPlan = { ...linkPlan, ...linkPlan.target, layer: 'cluster' };
    this.plan = plan;
    this.stage = stage;
    const store =
      plan.tiering && new SimulatedStore(world.scheduler, new SeededRandom(plan.seed, STORE_STREAM), new Trace());
    const history = new ClusterHistory(trace, () => world.scheduler.nowUs, {
      minInsyncReplicas: 1,
      nodesUpSince: () => plan.nodes.nodes,
    });
    const clientIds = nodeIdsOf(linkPlan.nodes);
    const checks = { onReplica: () => {}, onFailure: fail };
    const cluster = new SimCluster({ plan, world, history, startServer, store, clientIds, ...checks });
    this.nodes = cluster.nodes;
    this.administrator = cluster.administrator;
    this.chaos = cluster.chaos;
  }

  async boot(): Promise<void> {
    const first = this.nodes.slice(0, this.plan.nodes.nodes);
    for (const nodes of [first, first.flatMap(({ further }) => further)]) {
      for (const node of nodes) node.boot();
      await this.settle();
    }
  }

  /** `environment`: the machine of the administrator. */
  startFaults(environment: HostEnvironment): void {
    const { requestTimeoutMs, retryBackoffMs } = this.plan.load;
    const terms = { isStopping: false, bootstrap: nodeIdsOf(this.plan.nodes), requestTimeoutMs, retryBackoffMs };
    this.administrator.client = new KafkaClient('target admin', environment, terms);
    void this.administrator.watch();
    this.chaos.schedule(this.plan.faults);
  }

  heal(): void {
    this.chaos.heal();
  }

  settle(): Promise<void> {
    const isSettled = ({ isBooted, server, isMoving }: BrokerNode): boolean =>
      !isMoving && (!isBooted || server !== undefined);
    return this.stage.until(() => this.nodes.every(isSettled), this.plan.settleMs, 'all nodes of the target serve');
  }
}
