import type { ClusterRecovery, RestoreReport } from '../../src/cluster/index.ts';
import { ApiError } from '../../src/metadata/index.ts';
import { check } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';
import type { BrokerNode } from './broker-node.ts';

/** Time until another node is asked to restore the cluster, if one refuses because it is not the controller. */
const RETRY_US = 200_000;
const REQUEST: Parameters<ClusterRecovery['restoreCluster']>[0] = { from: '', clusterId: '', dryRun: false };

/** The loss of all disks, and the restore of the cluster from its object store. */
export class Disaster {
  /** Undefined until the cluster is restored. */
  report: RestoreReport | undefined;
  /** Why it was refused last. */
  refusal = '';
  private readonly world: SimWorld;
  private readonly nodes: readonly BrokerNode[];
  private readonly onFailure: (error: unknown) => void;

  constructor(world: SimWorld, nodes: readonly BrokerNode[], onFailure: (error: unknown) => void) {
    this.world = world;
    this.nodes = nodes.filter(({ isBooted }) => isBooted);
    this.onFailure = onFailure;
  }

  /** Whether all nodes serve, as a cluster without any topic. */
  get isOver(): boolean {
    return this.nodes.every(({ server }) => server !== undefined);
  }

  strike(): void {
    for (const node of this.nodes) node.wipe();
    for (const node of this.nodes) node.up();
  }

  /** Asks one node after the other, as the command does that looks for the controller. */
  restore(at = 0): void {
    const node = this.nodes[at % this.nodes.length]!;
    this.world.machine(node.id).run(() => {
      this.ask(node).catch((error: unknown) => {
        if (!(error instanceof ApiError)) {
          this.onFailure(error);
          return;
        }
        this.refusal = error.message;
        this.world.scheduler.after(RETRY_US, () => this.restore(at + 1));
      });
    });
  }

  private async ask({ server }: BrokerNode): Promise<void> {
    const { signal } = new AbortController();
    for await (const { report } of server!.recovery!.restoreCluster(REQUEST, signal)) this.report = report;
    const damaged = this.report?.partitions.find(({ problem }) => problem !== '');
    check(damaged === undefined, 'a lost cluster is restored', () => JSON.stringify(damaged));
  }
}
