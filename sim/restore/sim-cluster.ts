import type { LogFields, Logger } from '../../src/base/index.ts';
import type { ClusterRecovery } from '../../src/cluster/index.ts';
import { parseServerOptions } from '../../src/config/index.ts';
import { loopId } from '../../src/metadata/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import { type Server, startServer } from '../../src/server/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { simulatedListener } from '../cluster/client-listener.ts';
import { hostOf, simulatedNetwork } from '../cluster/sim-network.ts';
import { reportsDefect } from '../run/log-errors.ts';
import type { Trace } from '../run/trace.ts';
import type { HostEnvironment, SimWorld } from '../world/host.ts';
import type { Machine } from '../world/machine.ts';
import type { Defaults, Shape } from './restore-plan.ts';
import type { SimClient } from './sim-client.ts';
import type { Stalls } from './stalls.ts';

const RAFT_PORT = 9192;

const SETTINGS = {
  'auto.create.topics.enable': false,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'wal.file.bytes': 1 << 20,
  'wal.bytes': 4 << 20,
  'log.retention.check.interval.ms': 250,
  'log.cleaner.backoff.ms': 250,
  'remote.log.storage.system.enable': true,
  'remote.log.manager.task.interval.ms': 250,
  'remote.source.interval.ms': 250,
  // The plan of a topic chooses its interval.
  'log.remote.copy.interval.ms': -1,
  'recovery.copy.interval.ms': 400,
  'raft.heartbeat.interval.ms': 200,
  'raft.election.timeout.ms': 1_000,
};

export interface Surroundings {
  readonly world: SimWorld;
  readonly trace: Trace;
  readonly stalls: Stalls;
  /** Less than users may set. */
  readonly segmentBytes: number;
  readonly onFailure: (error: unknown) => void;
}

export interface Stores {
  own(machine: Machine): ObjectStore;
  /** What the cluster gets for the address of another store. */
  other(machine: Machine): ObjectStore;
}

export interface Side {
  readonly cluster: SimCluster;
  readonly client: SimClient;
}

/** The ids of the nodes, followed by those of their further event loops. */
export function machinesOf(firstId: number, { nodes, loops }: Shape): number[] {
  return Array.from({ length: nodes * loops }, (_, at) => loopId(firstId + (at % nodes), 1 + Math.floor(at / nodes)));
}

/** A cluster with an object store. Its machines have no faults but those that are asked for. */
export class SimCluster {
  readonly nodeIds: readonly number[];
  readonly machineIds: readonly number[];
  private readonly defaults: Defaults;
  private readonly surroundings: Surroundings;
  private readonly stores: Stores;
  private readonly servers = new Map<number, Server>();

  constructor(surroundings: Surroundings, firstId: number, shape: Shape, defaults: Defaults, stores: Stores) {
    this.defaults = defaults;
    this.machineIds = machinesOf(firstId, shape);
    this.nodeIds = this.machineIds.slice(0, shape.nodes);
    this.surroundings = surroundings;
    this.stores = stores;
  }

  get isStarted(): boolean {
    return this.servers.size > 0;
  }

  async start(): Promise<void> {
    await Promise.all(this.nodeIds.map((id) => this.boot(id)));
    await Promise.all(this.machineIds.slice(this.nodeIds.length).map((id) => this.boot(id)));
  }

  /** kill -9 of one node. */
  kill(nodeId: number): void {
    for (const id of this.loopsOf(nodeId)) {
      this.servers.delete(id);
      this.surroundings.world.kill(id);
    }
  }

  async revive(nodeId: number): Promise<void> {
    await Promise.all(this.loopsOf(nodeId).map((id) => this.boot(id)));
  }

  lose(): void {
    for (const id of this.machineIds) this.surroundings.world.crash(id);
  }

  /** Of each event loop; the controller's restores a cluster. */
  get recoveries(): readonly ClusterRecovery[] {
    return this.machineIds.flatMap((id) => this.servers.get(id)?.recovery ?? []);
  }

  /** A replica of the topic on a node that runs. */
  replica(topicId: string): Partition | undefined {
    const all = [...this.servers.values()].flatMap(({ partitions }) => [...partitions.all()]);
    return all.find((each) => each.topicId === topicId);
  }

  private loopsOf(nodeId: number): readonly number[] {
    return this.machineIds.filter((_, at) => this.nodeIds[at % this.nodeIds.length] === nodeId);
  }

  private boot(id: number): Promise<void> {
    return new Promise((resolve) => {
      this.surroundings.world.start(id, async (environment) => {
        this.servers.set(id, await this.serve(environment));
        resolve();
      });
    });
  }

  private serve(environment: HostEnvironment): Promise<Server> {
    const { nodeId: id, clock, random, disk } = environment;
    const { nodeIds } = this;
    const owner = nodeIds[this.machineIds.indexOf(id) % nodeIds.length]!;
    const peers = [...new Set([...nodeIds, id])].map((each) => `${each}@${hostOf(each)}:${KAFKA_PORT}:${RAFT_PORT}`);
    const args = ['--bind-addr', hostOf(id), '--advertised-addr', hostOf(id), '--kafka-port', String(KAFKA_PORT)];
    args.push('--metrics-port', '-1', '--data-dir', '/simulated', '--node-id', String(id));
    if (nodeIds.length === 1 && id === owner) args.push('--bootstrap');
    const command = parseServerOptions(
      [...args, '--set', `cluster.peers=${peers.join(',')}`, 'raft-cluster'],
      {},
      () => '',
    );
    if (command.kind !== 'run') throw new TypeError('these options start a server');
    const replicas = [
      'default.replication.factor',
      'offsets.topic.replication.factor',
      'transaction.state.log.replication.factor',
    ];
    const settings = new Map([
      ...command.options.settings,
      ...Object.entries({ ...SETTINGS, ...this.defaults }).map(([name, value]) => [name, String(value)] as const),
      ['log.segment.bytes', String(this.surroundings.segmentBytes)],
      ...replicas.map((name) => [name, String(nodeIds.length)] as const),
    ]);
    const machine = this.surroundings.world.machine(id);
    this.surroundings.stalls.watch(disk, machine);
    return startServer(
      { ...command.options, settings, ...(id === owner ? {} : { owner }) },
      {
        logger: this.logger(id),
        disk,
        clock,
        random,
        defer: (callback) => void clock.setTimer(0, callback),
        makeListener: simulatedListener(environment),
        network: simulatedNetwork(environment),
        objectStore: this.stores.own(machine),
        openOtherStore: async () => this.stores.other(machine),
        onFatal: this.surroundings.onFailure,
      },
    );
  }

  private logger(id: number): Logger {
    const { world, trace, onFailure } = this.surroundings;
    const log = ({ err, ...fields }: LogFields, message: string): void => {
      trace.event(world.scheduler.nowUs, 'log', id, 0, 0, 0, () => `${message} ${err ?? ''} ${JSON.stringify(fields)}`);
      if (reportsDefect({ err, ...fields })) onFailure(err);
    };
    return { debug: () => {}, info: () => {}, warn: log, error: log, fatal: log };
  }
}
