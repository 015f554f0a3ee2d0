import type { NodeId } from '../../src/raft/index.ts';
import type { RareState } from '../run/rare-states.ts';
import { type Trace, WORLD } from '../run/trace.ts';
import type { Release, SimNetwork } from '../world/network.ts';
import type { Scheduler } from '../world/scheduler.ts';
import type { Administrator } from './administrator.ts';
import type { Delivery } from './delivery.ts';
import type { Load } from './load.ts';
import type { Placement } from './placement.ts';
import { describeFault, type Fault, LEADER, type RotPlace, SUBJECT, type Target } from './plan/faults.ts';
import type { Replica, ReplicaWorld } from './replica.ts';
import { endsProcess, mayLoseDisk } from './tolerance.ts';

/** Injects the scheduled faults into replicas, network and disks, and reverts all of them at the end. */
export class Chaos {
  private readonly scheduler: Scheduler;
  private readonly trace: Trace;
  private readonly network: Pick<SimNetwork<unknown>, 'shut' | 'slowDown' | 'heal' | 'linkQuality'>;
  private readonly replicas: readonly Replica[];
  private readonly administrator: Administrator;
  private readonly load: Load;
  private readonly placement: Placement | undefined;
  private readonly delivery: Delivery;
  private readonly caches: boolean;
  private readonly waiting = new Map<RareState, Fault[]>();
  /** The node that has triggered the fault that is being applied. */
  private subject: Replica | undefined;
  /** The absent nodes, and what brings each back. */
  private readonly absent = new Map<NodeId, () => void>();
  private readonly undo = new Set<() => void>();
  private readonly rotten = new Set<Replica>();
  private isHealed = false;

  constructor(
    { scheduler, trace, plan }: ReplicaWorld,
    network: Pick<SimNetwork<unknown>, 'shut' | 'slowDown' | 'heal' | 'linkQuality'>,
    replicas: readonly Replica[],
    administrator: Administrator,
    load: Load,
    placement: Placement | undefined,
    delivery: Delivery,
  ) {
    this.scheduler = scheduler;
    this.trace = trace;
    this.network = network;
    this.replicas = replicas;
    this.administrator = administrator;
    this.load = load;
    this.placement = placement;
    this.delivery = delivery;
    this.caches = plan.group.caching !== undefined;
  }

  schedule(faults: readonly Fault[]): void {
    for (const fault of faults) {
      this.scheduler.after(fault.atMs * 1000, () => {
        if (fault.when === undefined) this.inject(fault, undefined);
        else this.waiting.set(fault.when, [...(this.waiting.get(fault.when) ?? []), fault]);
      });
    }
  }

  /** Starts the faults that wait for `state`, after the step in which `replica` has reached it. */
  trigger(state: RareState, replica: Replica): void {
    // The replica must then catch up and serve its records like any other.
    if (state === 'a log is recovered in spite of a flipped bit') this.rotten.delete(replica);
    for (const fault of this.waiting.get(state) ?? []) {
      this.scheduler.after((fault.afterMs ?? 0) * 1000, () => this.inject(fault, replica));
    }
    this.waiting.delete(state);
  }

  /** The replica that considers itself leader in the highest term. */
  leader(): Replica | undefined {
    let found: Replica | undefined;
    for (const replica of this.replicas) {
      if (replica.isLeader && (found === undefined || replica.node.term > found.node.term)) found = replica;
    }
    return found;
  }

  /** Reverts all faults: links, disks and clocks work, and stopped nodes start. Damaged disks stay damaged. */
  heal(): void {
    this.isHealed = true;
    this.endAbsences();
    for (const undo of this.undo) undo();
    this.undo.clear();
    this.network.heal();
    for (const replica of this.replicas) {
      replica.cancelPlannedCrash();
      replica.disk.condition.failsNextSync = false;
      replica.disk.condition.stall = undefined;
      if (!replica.isOutOfService) replica.start();
    }
    this.restartFailed();
  }

  /**
   * Restarts replicas whose storage failed. Also needed some time after healing, because a log that met a full disk
   * refuses writes until it checks the disk again.
   */
  restartFailed(): void {
    for (const replica of this.replicas) if (replica.isOutOfService) replica.crash('prefix-kept', 0);
  }

  brokenNodes(): NodeId[] {
    return this.replicas.filter((replica) => this.rotten.has(replica) || replica.isDamaged).map(({ id }) => id);
  }

  private inject(fault: Fault, subject: Replica | undefined): void {
    if (this.isHealed || (this.caches && endsProcess(fault) && this.hasLostDisk())) return;
    this.trace.event(this.scheduler.nowUs, 'fault', WORLD, fault.atMs, 0, 0, () => describeFault(fault));
    this.subject = subject;
    this.apply(fault);
  }

  private apply(fault: Fault): void {
    switch (fault.kind) {
      case 'crash':
        this.on(fault.node, (replica) => replica.crashAt(fault.point, fault.unsynced, fault.downMs));
        break;
      case 'crash-all':
        for (const replica of this.replicas) replica.crash(fault.unsynced, fault.downMs);
        break;
      case 'restart-all':
        for (const [position, replica] of this.replicas.entries()) {
          replica.crash(fault.unsynced, -1);
          this.until(fault.downMs[position] ?? 0, () => replica.start());
        }
        break;
      case 'stop':
        this.on(fault.node, (replica) => this.stop(replica, fault.downMs, fault.damagesLastWrite));
        break;
      case 'stall':
        this.on(fault.node, ({ disk }) => {
          disk.condition.stall = { work: fault.work, forUs: fault.forMs * 1000 };
        });
        break;
      case 'new-log':
        this.on(fault.node, ({ disk, machine }) => machine.run(() => disk.addNeighbour?.()));
        break;
      case 'expire':
        this.on(fault.node, (replica) => replica.expireOldest());
        break;
      case 'upload':
        this.leader()?.upload();
        break;
      case 'absence':
        this.on(fault.node, (replica) => this.beginAbsence(replica, fault.isFrozen));
        break;
      case 'return':
        this.cut([...this.absent.keys(), ...this.ids(fault.with)], fault.forMs);
        this.endAbsences();
        break;
      case 'move':
        this.placement?.move(this.ids(fault.to));
        break;
      case 'echo':
        this.on(fault.node, (replica) => this.delivery.echo(replica));
        break;
      case 'wipe':
        this.on(fault.node, (replica) => this.wipe(replica, fault.downMs));
        break;
      case 'pause':
        this.on(fault.node, ({ machine }) => {
          machine.pause();
          this.until(fault.forMs, () => machine.resume());
        });
        break;
      case 'slow-node':
        this.on(fault.node, ({ machine }) => {
          machine.slownessUs = fault.delayMs * 1000;
          this.until(fault.forMs, () => {
            machine.slownessUs = 0;
          });
        });
        break;
      case 'partition':
        this.cut(this.ids(fault.side), fault.forMs);
        break;
      case 'one-way':
        this.cut(this.ids(fault.from), fault.forMs, fault.isInbound ? 'inbound' : 'outbound');
        break;
      case 'bridge':
        this.cut(this.ids(fault.side), fault.forMs, 'both', this.replicaOf(fault.bridge)?.id);
        break;
      case 'cut-link':
        this.on(fault.node, ({ id }) => this.cutFromLeader(id, fault.isInbound, fault.forMs));
        break;
      case 'flap':
        this.on(fault.node, ({ id }) => this.flap(id, fault.periodMs, this.scheduler.nowUs + fault.forMs * 1000));
        break;
      case 'slow-link':
        this.on(fault.node, ({ id }) => {
          const releases = this.others([id]).flatMap((other) => [
            this.network.slowDown(id, other, fault.bytesPerMs),
            this.network.slowDown(other, id, fault.bytesPerMs),
          ]);
          this.until(fault.forMs, () => releaseAll(releases));
        });
        break;
      case 'bad-links': {
        const before = this.network.linkQuality;
        this.network.linkQuality = fault.linkQuality;
        this.until(fault.forMs, () => {
          this.network.linkQuality = before;
        });
        break;
      }
      case 'clock-rate':
        this.on(fault.node, ({ machine }) => {
          machine.setClockRate(fault.partsPerMillion);
          this.until(fault.forMs, () => machine.setClockRate(0));
        });
        break;
      case 'wall-jump':
        this.on(fault.node, ({ machine }) => machine.jumpWallClock(fault.byMs));
        break;
      case 'slow-disk':
      case 'hang-disk':
      case 'full-disk':
      case 'sync-error':
      case 'bit-rot':
        this.on(fault.node, (replica) => this.spoilDisk(fault, replica));
        break;
      case 'transfer':
        this.transfer(fault.to, fault.deafMs);
        break;
      case 'membership': {
        const leader = this.leader();
        if (leader === undefined) break;
        this.administrator.request(fault.change, leader, this.brokenNodes());
        // A crash may have been due at the first request.
        if (fault.next !== undefined && this.leader() === leader) {
          this.administrator.request(fault.next, leader, this.brokenNodes());
        }
        break;
      }
      case 'compact':
        this.on(fault.node, (replica) => replica.compact(fault.keepEntries));
        break;
      case 'burst':
        this.load.burst(fault.writes);
        break;
    }
  }

  private spoilDisk(
    fault: Extract<Fault, { kind: 'slow-disk' | 'hang-disk' | 'full-disk' | 'sync-error' | 'bit-rot' }>,
    replica: Replica,
  ): void {
    const { condition } = replica.disk;
    switch (fault.kind) {
      case 'slow-disk':
        condition.delayUs = fault.delayMs * 1000;
        this.until(fault.forMs, () => {
          condition.delayUs = 0;
        });
        break;
      case 'hang-disk':
        condition.isHung = true;
        this.until(fault.forMs, () => {
          condition.isHung = false;
        });
        break;
      case 'full-disk':
        replica.expectFailure();
        condition.isFull = true;
        condition.refusesOverwrites = fault.refusesOverwrites === true;
        this.until(fault.forMs, () => {
          condition.isFull = false;
          condition.refusesOverwrites = false;
          if (replica.isOutOfService) replica.crash('prefix-kept', 0);
        });
        break;
      case 'sync-error':
        condition.failsNextSync = true;
        this.until(fault.downMs, () => {
          condition.failsNextSync = false;
          if (replica.isOutOfService) replica.crash('prefix-kept', 0);
        });
        break;
      case 'bit-rot':
        this.rot(fault.place, replica);
        break;
    }
  }

  private hasLostDisk(): boolean {
    return this.brokenNodes().length > 0 || (this.placement?.lost.length ?? 0) > 0;
  }

  private mayLoseDisk(replica: Replica): boolean {
    const leader = this.leader();
    return leader !== undefined && !this.hasLostDisk() && mayLoseDisk(replica, leader, this.replicas, this.caches);
  }

  private wipe(replica: Replica, downMs: number): void {
    if (this.placement?.canDoWithout(replica.id) !== true || !replica.hasLog || !this.mayLoseDisk(replica)) return;
    replica.crash('all-lost', downMs);
    this.placement.wipe(replica);
  }

  private stop(replica: Replica, downMs: number, damagesLastWrite: boolean): void {
    const isDamaged = damagesLastWrite && replica.isRunning && this.mayLoseDisk(replica);
    if (isDamaged) this.rotten.add(replica);
    replica.stop(downMs, () => {
      if (!isDamaged) return;
      if (replica.disk.rot('last-write')) this.trace.reach('the last write before an orderly stop is damaged');
      else this.rotten.delete(replica);
    });
  }

  private rot(place: RotPlace, replica: Replica): void {
    if (!this.mayLoseDisk(replica) || !replica.disk.rot(place)) return;
    this.rotten.add(replica);
    replica.crash('prefix-kept', 10);
  }

  private transfer(to: Target, deafMs: number): void {
    const leader = this.leader();
    if (leader === undefined) return;
    const others = leader.node.membership.voters.filter((id) => id !== leader.id);
    const chosen = this.replicaOf(to)?.id;
    const target = chosen === leader.id ? others[0] : chosen;
    if (target === undefined) return;
    leader.transferTo(target);
    if (deafMs === 0) return;
    const releases = this.others([leader.id]).map((other) => this.network.shut(other, leader.id));
    this.until(deafMs, () => releaseAll(releases));
  }

  private beginAbsence(replica: Replica, isFrozen: boolean): void {
    const { id, machine } = replica;
    if (this.absent.has(id)) return;
    const releases = this.isolate(id);
    if (isFrozen) machine.pause();
    else replica.crash('prefix-kept', -1);
    replica.isKeptDown = true;
    this.absent.set(id, () => {
      releaseAll(releases);
      replica.isKeptDown = false;
      machine.resume();
      replica.start();
    });
  }

  private endAbsences(): void {
    for (const end of this.absent.values()) end();
    this.absent.clear();
  }

  private isolate(id: NodeId): Release[] {
    return this.others([id]).flatMap((other) => [this.network.shut(id, other), this.network.shut(other, id)]);
  }

  private cut(
    side: readonly NodeId[],
    forMs: number,
    ways: 'inbound' | 'outbound' | 'both' = 'both',
    bridge?: NodeId,
  ): void {
    const rest = this.others(side);
    const releases: Release[] = [];
    for (const near of side) {
      for (const far of rest) {
        if (near === bridge || far === bridge) continue;
        if (ways !== 'inbound') releases.push(this.network.shut(near, far));
        if (ways !== 'outbound') releases.push(this.network.shut(far, near));
      }
    }
    this.until(forMs, () => releaseAll(releases));
  }

  private cutFromLeader(node: NodeId, isInbound: boolean, forMs: number): void {
    const leader = this.leader();
    if (leader === undefined || leader.id === node) return;
    const releases = [this.network.shut(leader.id, node)];
    if (!isInbound) releases.push(this.network.shut(node, leader.id));
    this.until(forMs, () => releaseAll(releases));
  }

  private flap(id: NodeId, periodMs: number, untilUs: number): void {
    if (this.isHealed || this.scheduler.nowUs >= untilUs) return;
    const releases = this.isolate(id);
    this.until(periodMs, () => {
      releaseAll(releases);
      this.scheduler.after(periodMs * 1000, () => this.flap(id, periodMs, untilUs));
    });
  }

  private on(target: Target, act: (replica: Replica) => void): void {
    const replica = this.replicaOf(target);
    if (replica !== undefined) act(replica);
  }

  private replicaOf(target: Target): Replica | undefined {
    if (target === SUBJECT) return this.subject;
    return target === LEADER ? this.leader() : this.replicas[target - 1];
  }

  private ids(targets: readonly Target[]): NodeId[] {
    return targets.flatMap((target) => this.replicaOf(target)?.id ?? []);
  }

  private others(ids: readonly NodeId[]): NodeId[] {
    return this.replicas.map(({ id }) => id).filter((id) => !ids.includes(id));
  }

  private until(forMs: number, undo: () => void): void {
    const once = (): void => {
      if (this.undo.delete(once)) undo();
    };
    this.undo.add(once);
    this.scheduler.after(forMs * 1000, once);
  }
}

function releaseAll(releases: readonly Release[]): void {
  for (const release of releases) release();
}
