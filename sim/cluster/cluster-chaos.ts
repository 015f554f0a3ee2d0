import { EVENTS, EXPIRING } from '../client/topic-names.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import type { RareState } from '../run/rare-states.ts';
import { type Trace, WORLD } from '../run/trace.ts';
import type { SimWorld } from '../world/host.ts';
import type { Release } from '../world/network.ts';
import { SeededRandom } from '../world/random.ts';
import type { Administrator } from './administrator.ts';
import type { BrokerNode } from './broker-node.ts';
import {
  type ClusterFault,
  type ClusterFaultKind,
  type ClusterPlan,
  type ClusterTarget,
  CONTROLLER,
  EXPIRING_LEADER,
  FOR_GOOD_MS,
  idOfNode,
  PARTITION_LEADER,
  TRIGGERING,
} from './cluster-plan.ts';
import { DataFaults } from './data-faults.ts';
import type { FaultTolerance } from './fault-tolerance.ts';
import type { ReplicaWatch } from './replica-watch.ts';

export interface ClusterChaosOptions {
  readonly plan: ClusterPlan;
  readonly world: SimWorld;
  readonly nodes: readonly BrokerNode[];
  readonly clientIds: readonly number[];
  readonly administrator: Administrator;
  readonly tolerance: FaultTolerance;
  readonly watch: ReplicaWatch;
  readonly trace: Trace;
  readonly store: SimulatedStore | undefined;
}

type NodeFault = Exclude<Extract<ClusterFault, { node: ClusterTarget }>, { kind: 'join' | 'transfer' | 'store-cut' }>;

/** Faults after which a node may lack what it had cached. */
const MEMORY_LOSSES: readonly ClusterFaultKind[] = [
  'power',
  'kill',
  'restart',
  'sync-error',
  'full-disk',
  'low-disk',
  'rot',
  'missing-files',
];
const LOOK_US = 100_000;

/** Injects the scheduled faults into machines, network and disks, and reverts all of them at the end. */
export class ClusterChaos {
  private readonly options: ClusterChaosOptions;
  private readonly world: SimWorld;
  private readonly nodes: readonly BrokerNode[];
  private readonly dataFaults: DataFaults;
  private readonly undo = new Set<() => void>();
  /** Faults that wait for a state. */
  private readonly armed = new Set<ClusterFault>();
  private triggeringId = -1;
  private isHealed = false;

  constructor(options: ClusterChaosOptions) {
    this.options = options;
    this.world = options.world;
    this.nodes = options.nodes;
    this.dataFaults = new DataFaults({
      ...options,
      admits: (isTolerable) => this.admits(isTolerable),
      down: (node, downMs, fall) => this.down(node, downMs, fall),
      until: (forMs, undo) => this.until(forMs, undo),
    });
  }

  schedule(faults: readonly ClusterFault[]): void {
    for (const fault of faults) {
      this.world.scheduler.after(fault.atMs * 1000, () => {
        if (fault.when !== undefined) this.armed.add(fault);
        else if (!this.isHealed) this.strike(fault);
      });
    }
  }

  /** Starts the faults that wait for the state. */
  trigger(state: RareState, nodeId: number): void {
    for (const fault of this.armed) {
      if (fault.when!.state !== state) continue;
      this.armed.delete(fault);
      this.world.scheduler.after(fault.when!.afterMs * 1000, () => {
        this.triggeringId = nodeId;
        if (!this.isHealed) this.strike(fault);
      });
    }
  }

  /** Heals all faults but this one, which begins now if it has ended. Returns its node. */
  healExcept(outage: Extract<ClusterFault, { node: ClusterTarget }>): BrokerNode | undefined {
    this.heal();
    this.isHealed = false;
    this.strike(outage);
    this.isHealed = true;
    return this.nodeOf(outage.node);
  }

  /** Reverts all faults: the network is calm, disks work, and all machines run. */
  heal(): void {
    this.isHealed = true;
    for (const undo of [...this.undo]) undo();
    this.world.network.heal();
    this.options.store?.heal();
    for (const node of this.nodes) {
      const disk = this.world.disk(node.id);
      const machine = this.world.machine(node.id);
      disk.capacityBytes = Number.POSITIVE_INFINITY;
      disk.failsNextSync = false;
      disk.crashAfter(Number.POSITIVE_INFINITY, () => {});
      machine.slownessUs = 0;
      node.isDoomed = false;
      machine.setClockRate(0);
      machine.resume();
      node.up();
    }
  }

  private strike(fault: ClusterFault): void {
    const { world } = this;
    const { plan, tolerance, store } = this.options;
    this.options.trace.event(world.scheduler.nowUs, 'fault', WORLD, fault.atMs, 0, 0, () => JSON.stringify(fault));
    switch (fault.kind) {
      case 'power-all':
      case 'restart-all':
        for (const [at, node] of this.nodes.filter(({ owner }) => owner === undefined).entries()) {
          const { atMs } = fault;
          const [kind, downMs] =
            fault.kind === 'power-all' ? (['power', fault.downMs] as const) : [fault.how, fault.downMs[at] ?? 0];
          this.strikeNode(node, { atMs, kind, node: at + 1, downMs, operations: 0 });
        }
        return;
      case 'starve':
        for (const node of this.nodes) this.starve(node.id, fault);
        return;
      case 'join':
        this.nodes[fault.node - 1]?.boot();
        return;
      case 'partition':
      case 'one-way':
        this.cut(fault);
        return;
      case 'cut-link':
        this.shutBoth(this.idOf(fault.node), this.idOf(fault.peer), fault.forMs);
        return;
      case 'bad-links':
        world.network.linkQuality = fault.linkQuality;
        return;
      case 'rolling-restart':
        this.roll(this.nodes, fault.downMs);
        return;
      case 'bad-store':
      case 'store-outage':
      case 'store-cut':
        if (store !== undefined) this.strikeStore(store, fault);
        return;
      case 'reassign': {
        const target = fault.replicas.map((number) => idOfNode(plan.nodes, number));
        const isTolerable = tolerance.admitsReassignment(`${fault.topic ?? EVENTS}-${fault.partition}`, target);
        if (this.admits(isTolerable)) this.options.administrator.administer(fault);
        return;
      }
      case 'add-partition':
      case 'recreate':
      case 'rebalance':
        if (this.admits(tolerance.admitsPlacement())) this.options.administrator.administer(fault);
        return;
      case 'elect':
      case 'retention':
      case 'delete-records':
      case 'transfer':
        this.options.administrator.administer(fault);
        return;
      default: {
        const node = this.nodeOf(fault.node);
        if (node !== undefined) this.strikeNode(node, fault);
      }
    }
  }

  private strikeNode(node: BrokerNode, fault: NodeFault): void {
    const { world } = this;
    const { tolerance } = this.options;
    const machine = world.machine(node.id);
    const disk = world.disk(node.id);
    if (MEMORY_LOSSES.includes(fault.kind) && !this.admits(tolerance.admitsMemoryLoss(node))) return;
    switch (fault.kind) {
      case 'power':
        if (fault.operations === 0 || !node.isUp) this.down(node, fault.downMs, () => node.power());
        else {
          // The power failure happens within a disk operation and ends its call chain. The rest of the machine stops in
          // the next event.
          node.isDoomed = true;
          disk.crashAfter(fault.operations, () => {
            world.scheduler.after(0, () => this.down(node, fault.downMs, () => node.power()));
          });
        }
        break;
      case 'wipe':
      case 'old-copy':
      case 'absent-disk':
      case 'rot':
      case 'missing-files':
        this.dataFaults.strike(node, fault);
        break;
      case 'lost-side-files':
        this.dataFaults.loseSideFiles(node, fault);
        break;
      case 'slow-reads':
        node.disk.readDelayMs = fault.delayMs;
        this.until(fault.forMs, () => {
          node.disk.readDelayMs = 0;
        });
        break;
      case 'slow-links': {
        const peers = this.nodes.filter((peer) => peer !== node);
        const releases = peers.map(({ id }) => world.network.slowDown(node.id, id, fault.bytesPerMs));
        node.onState('a node is limited by its network');
        this.until(fault.forMs, () => releaseAll(releases));
        break;
      }
      case 'hang-data-disk':
        node.disk.isDataHung = true;
        this.until(fault.forMs, () => {
          node.disk.isDataHung = false;
        });
        break;
      case 'remove':
        if (this.nodes.some((other) => other !== node && other.isBooted && !other.isUp)) return;
        if (this.admits(tolerance.admitsRemoval(node))) this.options.administrator.remove(node, fault.returns);
        break;
      case 'kill':
        this.down(node, fault.downMs, () => node.kill('is killed'));
        break;
      case 'restart':
        node.restart(fault.downMs);
        break;
      case 'pause':
        machine.pause();
        this.until(fault.forMs, () => machine.resume());
        break;
      case 'slow-node':
        machine.slownessUs = fault.delayMs * 1000;
        this.until(fault.forMs, () => {
          machine.slownessUs = 0;
        });
        break;
      case 'flap':
        this.flap(node.id, fault.periodMs, world.scheduler.nowUs + fault.forMs * 1000);
        break;
      case 'slow-disk':
        this.slowDisk(node.id, fault.delayMs * 1000, fault.forMs);
        break;
      case 'hang-disk':
        this.slowDisk(
          node.id,
          fault.forMs === FOR_GOOD_MS ? Number.POSITIVE_INFINITY : fault.forMs * 1000,
          fault.forMs,
        );
        break;
      case 'low-disk':
      case 'full-disk':
        disk.capacityBytes = Math.floor(
          (disk.usedBytes * 1000) / (1000 - (fault.kind === 'low-disk' ? fault.freePermille : 0)),
        );
        this.until(fault.forMs, () => {
          disk.capacityBytes = Number.POSITIVE_INFINITY;
        });
        break;
      case 'sync-error':
        disk.failsNextSync = true;
        break;
      case 'clock-rate':
        machine.setClockRate(fault.partsPerMillion);
        this.until(fault.forMs, () => machine.setClockRate(0));
        break;
      case 'wall-jump':
        machine.jumpWallClock(fault.byMs);
        break;
    }
  }

  private admits(isTolerable: boolean): boolean {
    if (isTolerable) return true;
    const { trace } = this.options;
    trace.reach('a fault is left out because Raft cannot tolerate it');
    trace.event(this.world.scheduler.nowUs, 'fault', WORLD, 0, 0, 0, () => 'is left out: Raft cannot tolerate it now');
    return false;
  }

  private strikeStore(
    store: SimulatedStore,
    fault: Extract<ClusterFault, { kind: 'bad-store' | 'store-outage' | 'store-cut' }>,
  ): void {
    if (fault.kind === 'bad-store') {
      const { quality } = store;
      store.quality = fault.quality;
      this.until(fault.forMs, () => {
        store.quality = quality;
      });
    } else if (fault.kind === 'store-outage') {
      store.outage = fault.outage;
      this.until(fault.forMs, () => {
        store.outage = undefined;
      });
    } else {
      const nodeId = this.idOf(fault.node);
      store.cutOff.add(nodeId);
      this.until(fault.forMs, () => store.cutOff.delete(nodeId));
    }
  }

  private starve(id: number, { atMs, runMs, stallMs, diskMs, forMs }: Extract<ClusterFault, { kind: 'starve' }>): void {
    const { world } = this;
    const random = new SeededRandom(atMs + forMs, id);
    const machine = world.machine(id);
    let isOver = false;
    const stall = (): void => {
      if (isOver) return;
      machine.pause();
      world.scheduler.after(random.between(1, stallMs) * 1000, () => {
        machine.resume();
        world.scheduler.after(random.between(1, runMs) * 1000, stall);
      });
    };
    this.slowDisk(id, diskMs * 1000, forMs);
    this.until(forMs, () => {
      isOver = true;
    });
    stall();
  }

  /** Restarts the nodes one after the other, each once the previous one serves again. */
  private roll([node, ...rest]: readonly BrokerNode[], downMs: number): void {
    if (node === undefined || this.isHealed) return;
    const stopping = node.isServing ? node.server : undefined;
    node.restart(downMs);
    const look = (): void => {
      if (!node.isBooted || (node.isServing && node.server !== stopping)) this.roll(rest, downMs);
      else if (!this.isHealed) this.world.scheduler.after(LOOK_US, look);
    };
    this.world.scheduler.after(LOOK_US, look);
  }

  private down(node: BrokerNode, downMs: number, fall: () => void): void {
    if (this.isHealed) return;
    fall();
    this.until(downMs, () => node.up());
  }

  private slowDisk(nodeId: number, delayUs: number, forMs: number): void {
    this.world.slowDisk(nodeId, delayUs);
    this.until(forMs, () => this.world.slowDisk(nodeId, 0));
  }

  /**
   * Cuts the connections between two sides. Each side keeps a third of the clients; the others still reach all nodes.
   */
  private cut(fault: Extract<ClusterFault, { kind: 'partition' | 'one-way' }>): void {
    const near = (fault.kind === 'one-way' ? fault.from : fault.side).map((node) => this.idOf(node));
    const far = this.nodes.map(({ id }) => id).filter((id) => !near.includes(id));
    for (const client of this.options.clientIds) {
      const choice = (client + fault.atMs) % 3;
      if (choice === 0) near.push(client);
      if (choice === 1) far.push(client);
    }
    const { network } = this.world;
    const bytesMax = fault.kind === 'one-way' ? fault.bytesMax : undefined;
    const shut = (from: number, to: number): Release =>
      bytesMax === undefined ? network.shut(from, to) : network.dropLarge(from, to, bytesMax);
    const releases: Release[] = [];
    for (const from of near.filter((id) => id >= 0)) {
      for (const to of far) {
        if (fault.kind !== 'one-way' || !fault.isInbound) releases.push(shut(from, to));
        if (fault.kind !== 'one-way' || fault.isInbound) releases.push(shut(to, from));
      }
    }
    this.until(fault.forMs, () => releaseAll(releases));
  }

  private shutBoth(node: number, peer: number, forMs: number): void {
    if (node < 0 || node === peer) return;
    const releases = [this.world.network.shut(node, peer), this.world.network.shut(peer, node)];
    this.until(forMs, () => releaseAll(releases));
  }

  private flap(id: number, periodMs: number, untilUs: number): void {
    const { world } = this;
    if (this.isHealed || world.scheduler.nowUs >= untilUs) return;
    const others = this.nodes.filter((node) => node.id !== id);
    const releases = others.flatMap((other) => [world.network.shut(id, other.id), world.network.shut(other.id, id)]);
    this.until(periodMs, () => {
      releaseAll(releases);
      world.scheduler.after(periodMs * 1000, () => this.flap(id, periodMs, untilUs));
    });
  }

  private nodeOf(target: ClusterTarget): BrokerNode | undefined {
    const nodeId = this.idOf(target);
    return this.nodes.find(({ id }) => id === nodeId);
  }

  /** -1: there is no such node now. */
  private idOf(target: ClusterTarget): number {
    if (target === TRIGGERING) return this.triggeringId;
    if (target === EXPIRING_LEADER) {
      return this.nodes.find(({ replicas }) => replicas?.get(EXPIRING, 0)?.isLeader)?.id ?? -1;
    }
    if (target === PARTITION_LEADER) return this.options.administrator.leaderId();
    return target === CONTROLLER ? this.options.administrator.controllerId() : (this.nodes[target - 1]?.id ?? -1);
  }

  private until(forMs: number, undo: () => void): void {
    const once = (): void => {
      if (this.undo.delete(once)) undo();
    };
    this.undo.add(once);
    this.world.scheduler.after(forMs * 1000, once);
  }
}

function releaseAll(releases: readonly Release[]): void {
  for (const release of releases) release();
}
