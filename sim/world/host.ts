import type { Clock, Random } from '../../src/base/index.ts';
import type { Disk } from '../../src/log/index.ts';
import { SimulatedDisk } from './disk.ts';
import { Machine } from './machine.ts';
import { SimNetwork } from './network.ts';
import { SeededRandom } from './random.ts';
import { Scheduler, type TimeUs } from './scheduler.ts';
import { type Accept, type SimStream, SimStreams, type StreamEvents } from './streams.ts';

/**
 * Everything outside itself that a program may use. With these instead of the operating system's, it runs in the
 * simulator.
 */
export interface HostEnvironment {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly random: Random;
  /** Mounted again at each start. */
  readonly disk: Disk;
  listen(port: number, accept: Accept): () => void;
  connect(nodeId: number, port: number, events: StreamEvents): SimStream;
}

/**
 * Called when its machine starts, also after a crash. Everything that the program started is dropped when the machine
 * stops.
 */
export type Program = (environment: HostEnvironment) => void | Promise<void>;

const Stream = { network: 11, disk: 2_000, machine: 1_000 } as const;
/** Duration of disk operations in microseconds: usually close to `usualUs`, sometimes up to `usMax`. */
interface DiskSpeed {
  readonly usualUs: number;
  readonly usMax: number;
}

const DISK_SPEED: DiskSpeed = { usualUs: 100, usMax: 20_000 };

/**
 * Simulated machines for any programs, including whole brokers: virtual time, connections and disks, and faults on all
 * three. The code of all machines runs in this one process, but shares only what it is given.
 */
export class SimWorld {
  readonly scheduler = new Scheduler();
  /**
   * Partitions, delays and losses. They also affect {@link SimWorld.streams}, which never lose bytes but stall and
   * break.
   */
  readonly network: SimNetwork<never>;
  readonly streams: SimStreams;
  private readonly machines = new Map<number, Machine>();
  private readonly disks = new Map<number, SimulatedDisk>();
  private readonly programs = new Map<number, Program>();
  /** Additional delay of each disk operation, in microseconds. */
  private readonly diskDelaysUs = new Map<number, TimeUs>();
  /** Disk operations that wait until their disk works again. */
  private readonly stuck = new Map<number, (() => void)[]>();
  private readonly seed: number;
  private readonly diskSpeed: DiskSpeed;
  private failure: unknown;

  constructor(seed: number, nodeIds: readonly number[], diskSpeed = DISK_SPEED) {
    this.network = new SimNetwork<never>(
      this.scheduler,
      new SeededRandom(seed, Stream.network),
      Math.max(...nodeIds),
      () => {},
    );
    this.streams = new SimStreams(this.scheduler, this.network, this.machines);
    this.seed = seed;
    this.diskSpeed = diskSpeed;
    for (const id of nodeIds) {
      this.machines.set(id, new Machine(this.scheduler, new SeededRandom(seed, Stream.machine + id), id));
      this.replaceDisk(id);
    }
  }

  /** Gives a stopped machine a new, empty disk. */
  replaceDisk(nodeId: number): void {
    const machine = this.machine(nodeId);
    const random = new SeededRandom(this.seed, Stream.disk + nodeId);
    const delay = (): Promise<void> => {
      const ownUs = random.heavyTailed(this.diskSpeed.usualUs, this.diskSpeed.usMax);
      const delayUs = ownUs + (this.diskDelaysUs.get(nodeId) ?? 0);
      return new Promise((resolve) => {
        if (delayUs === Number.POSITIVE_INFINITY) this.stuck.get(nodeId)!.push(resolve);
        else machine.after(delayUs, resolve);
      });
    };
    this.disks.set(nodeId, new SimulatedDisk({ random, delay }));
  }

  /** Gives a stopped machine a disk that it had before. */
  insertDisk(nodeId: number, disk: SimulatedDisk): void {
    this.disks.set(nodeId, disk);
  }

  machine(nodeId: number): Machine {
    return this.machines.get(nodeId)!;
  }

  disk(nodeId: number): SimulatedDisk {
    return this.disks.get(nodeId)!;
  }

  /** Delays each further operation of the machine's disk by `delayUs`; if that is infinite, until the next call. */
  slowDisk(nodeId: number, delayUs: TimeUs): void {
    this.diskDelaysUs.set(nodeId, delayUs);
    for (const resolve of this.stuck.get(nodeId) ?? []) this.machine(nodeId).after(0, resolve);
    this.stuck.set(nodeId, []);
  }

  /** Installs `program` on a machine and starts it. */
  start(nodeId: number, program: Program): void {
    this.programs.set(nodeId, program);
    this.restart(nodeId);
  }

  /** Cuts the power: unsynced data may be lost, connections break, and nothing that was running continues. */
  crash(nodeId: number): void {
    this.machine(nodeId).stop();
    this.streams.forgetAll(nodeId);
    this.disk(nodeId).crash();
  }

  /**
   * Ends the process while its host keeps running: the disk keeps all data that it received, connections are reset and
   * new ones refused.
   */
  kill(nodeId: number): void {
    this.machine(nodeId).stop(true);
    this.streams.resetAll(nodeId);
    this.streams.forgetAll(nodeId);
    this.disk(nodeId).kill();
  }

  /** Starts the machine's program again. */
  restart(nodeId: number): void {
    const machine = this.machine(nodeId);
    const program = this.programs.get(nodeId)!;
    machine.start();
    const environment: HostEnvironment = {
      nodeId,
      clock: machine.clock,
      random: machine.random,
      disk: this.disk(nodeId).mount(),
      listen: (port, accept) => this.streams.listen(nodeId, port, accept),
      connect: (to, port, events) => this.streams.connect(nodeId, to, port, events),
    };
    machine.run(() => {
      Promise.resolve(program(environment)).catch((error: unknown) => {
        this.failure ??= error;
      });
    });
  }

  /** Advances virtual time by `forUs`. Throws the error of a program that failed. */
  async runFor(forUs: TimeUs): Promise<void> {
    await this.scheduler.runUntilSettling(this.scheduler.nowUs + forUs);
    if (this.failure !== undefined) throw this.failure;
  }
}
