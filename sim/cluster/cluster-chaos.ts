import type { SimulatedDisk } from '../disk.ts';
import type { SimWorld } from '../host.ts';
import type { Release } from '../network.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import { SeededRandom } from '../random.ts';
import { type Trace, WORLD } from '../trace.ts';
import type { BrokerNode } from './broker-node.ts';
import { type ClusterFault, type ClusterTarget, CONTROLLER, PARTITION_LEADER } from './cluster-plan.ts';

const SEGMENT = /\/\d{20}\.log$/;

/** What fault injection needs from a client that observes the cluster. */
export interface Spectator {
  /** -1: unknown. */
  leaderId(): number;
  controllerId(): number;
  administer(fault: ClusterFault): void;
  /** Requests the removal of a node. */
  remove(node: BrokerNode, returns: boolean): void;
}

const LOOK_US = 100_000;

/** Injects the scheduled faults into machines, network and disks, and reverts all of them at the end. */
export class ClusterChaos {
  private readonly world: SimWorld;
  private readonly nodes: readonly BrokerNode[];
  private readonly clientIds: readonly number[];
  private readonly spectator: Spectator;
  private readonly trace: Trace;
  private readonly store: SimulatedStore | undefined;
  private readonly undo = new Set<() => void>();
  private isHealed = false;

  constructor(
    world: SimWorld,
    nodes: readonly BrokerNode[],
    clientIds: readonly number[],
    spectator: Spectator,
    trace: Trace,
    store: SimulatedStore | undefined,
  ) {
    this.world = world;
    this.nodes = nodes;
    this.clientIds = clientIds;
    this.spectator = spectator;
    this.trace = trace;
    this.store = store;
  }

  schedule(faults: readonly ClusterFault[]): void {
    for (const fault of faults) {
      this.world.scheduler.after(fault.atMs * 1000, () => {
        if (!this.isHealed) this.strike(fault);
      });
    }
  }

  /** Reverts all faults: the network is calm, disks work, and all machines run. */
  heal(): void {
    this.isHealed = true;
    for (const undo of [...this.undo]) undo();
    this.world.network.heal();
    this.store?.heal();
    for (const node of this.nodes) {
      const disk = this.world.disk(node.id);
      const machine = this.world.machine(node.id);
      disk.capacityBytes = Number.POSITIVE_INFINITY;
      disk.failsNextSync = false;
      disk.crashAfter(Number.POSITIVE_INFINITY, () => {});
      machine.slownessUs = 0;
      machine.setClockRate(0);
      machine.resume();
      node.up();
    }
  }

  private strike(fault: ClusterFault): void {
    const { world } = this;
    this.trace.event(world.scheduler.nowUs, 'fault', WORLD, fault.atMs, 0, 0, () => JSON.stringify(fault));
    switch (fault.kind) {
      case 'power-all':
        for (const node of this.nodes) this.down(node, fault.downMs, () => node.power());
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
        if (this.store !== undefined) this.strikeStore(this.store, fault);
        return;
      case 'elect':
      case 'reassign':
      case 'add-partition':
      case 'delete-records':
      case 'recreate':
      case 'transfer':
      case 'rebalance':
        this.spectator.administer(fault);
        return;
      default: {
        const node = this.nodes.find(({ id }) => id === this.idOf(fault.node));
        if (node !== undefined) this.strikeNode(node, fault);
      }
    }
  }

  private strikeNode(
    node: BrokerNode,
    fault: Exclude<Extract<ClusterFault, { node: ClusterTarget }>, { kind: 'join' | 'transfer' | 'store-cut' }>,
  ): void {
    const { world } = this;
    const machine = world.machine(node.id);
    const disk = world.disk(node.id);
    switch (fault.kind) {
      case 'power':
        if (fault.operations === 0 || !node.isUp) this.down(node, fault.downMs, () => node.power());
        else {
          // The power failure happens within a disk operation and ends its call chain. The rest of the machine stops in
          // the next event.
          disk.crashAfter(fault.operations, () => {
            world.scheduler.after(0, () => this.down(node, fault.downMs, () => node.power()));
          });
        }
        break;
      case 'wipe':
        if (this.nodes.some((other) => other !== node && other.isBooted && !other.isUp)) return;
        this.down(node, fault.downMs, () => node.wipe());
        break;
      case 'old-copy': {
        if ([node, ...node.further].some(({ server }) => server === undefined)) return;
        const restores = [node, ...node.further].map(({ id }) => world.disk(id).snapshot());
        world.scheduler.after(fault.ageMs * 1000, () => {
          this.down(node, fault.downMs, () => {
            node.power();
            for (const restore of restores) restore();
          });
        });
        break;
      }
      case 'rot':
        if (fault.isLive === true) {
          rot(disk, fault.segment, fault.position);
          break;
        }
        this.down(node, fault.downMs, () => {
          node.kill('is killed, and a segment rots');
          rot(disk, fault.segment, fault.position);
        });
        break;
      case 'remove':
        if (this.nodes.some((other) => other !== node && other.isBooted && !other.isUp)) return;
        this.spectator.remove(node, fault.returns);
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
        this.slowDisk(node.id, fault.forMs * 1000, fault.forMs);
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
    const { server } = node;
    node.restart(downMs);
    const look = (): void => {
      if (!node.isBooted || (node.server !== undefined && node.server !== server)) this.roll(rest, downMs);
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
    for (const client of this.clientIds) {
      const choice = (client + fault.atMs) % 3;
      if (choice === 0) near.push(client);
      if (choice === 1) far.push(client);
    }
    const releases: Release[] = [];
    for (const from of near.filter((id) => id >= 0)) {
      for (const to of far) {
        if (fault.kind !== 'one-way' || !fault.isInbound) releases.push(this.world.network.shut(from, to));
        if (fault.kind !== 'one-way' || fault.isInbound) releases.push(this.world.network.shut(to, from));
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

  /** -1: there is no such node now. */
  private idOf(target: ClusterTarget): number {
    if (target === PARTITION_LEADER) return this.spectator.leaderId();
    return target === CONTROLLER ? this.spectator.controllerId() : (this.nodes[target - 1]?.id ?? -1);
  }

  private until(forMs: number, undo: () => void): void {
    const once = (): void => {
      if (this.undo.delete(once)) undo();
    };
    this.undo.add(once);
    this.world.scheduler.after(forMs * 1000, once);
  }
}

function rot(disk: SimulatedDisk, segment: number, position: number): void {
  const paths = disk.paths().filter((path) => SEGMENT.test(path) && disk.contents(path).length > 0);
  const path = paths[segment % paths.length];
  if (path !== undefined) disk.rot(path, position % disk.contents(path).length, 1);
}

function releaseAll(releases: readonly Release[]): void {
  for (const release of releases) release();
}
