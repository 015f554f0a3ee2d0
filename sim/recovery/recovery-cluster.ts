import { BufferPool, type LogFields, type Logger } from '../../src/base/index.ts';
import type { RecoveryPlan } from '../../src/cluster/index.ts';
import { parseServerOptions, type ServerOptions } from '../../src/config/index.ts';
import { EntryKind, MessageType } from '../../src/raft/index.ts';
import type { Partition, RaftPartition, ReplicaManager } from '../../src/replication/index.ts';
import { type Server, StartError, startServer } from '../../src/server/index.ts';
import type { LogEndings } from '../../src/server/recover/log-endings.ts';
import { recoverFolders } from '../../src/server/recover/recover-folders.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { simulatedListener } from '../cluster/client-listener.ts';
import { hostOf, simulatedNetwork } from '../cluster/sim-network.ts';
import { reportsDefect } from '../run/log-errors.ts';
import type { Trace } from '../run/trace.ts';
import type { HostEnvironment, SimWorld } from '../world/host.ts';

export const NODES: readonly number[] = [1, 2, 3];
const RAFT_PORT = 9192;
const SETTINGS = new Map([
  ['default.replication.factor', '3'],
  ['balancer.delay.ms', '2000'],
  ['log.retention.ms', '-1'],
  ['offsets.topic.num.partitions', '1'],
  ['transaction.state.log.num.partitions', '1'],
  ['wal.file.bytes', String(1 << 20)],
  ['wal.bytes', String(4 << 20)],
  ['raft.heartbeat.interval.ms', '200'],
  ['raft.election.timeout.ms', '1000'],
]);

/** Where a replica stops following its group. */
export interface Lag {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Three machines without a supervisor, each of which runs a server or a recovery. */
export class RecoveryCluster {
  readonly servers = new Map<number, Server>();
  /** Why a node has ended by itself since its last start. */
  readonly exits = new Map<number, string>();
  private readonly world: SimWorld;
  private readonly trace: Trace;
  private readonly onFailure: (error: unknown) => void;

  constructor(world: SimWorld, trace: Trace, onFailure: (error: unknown) => void) {
    this.world = world;
    this.trace = trace;
    this.onFailure = onFailure;
  }

  start(id: number): void {
    this.exits.delete(id);
    this.world.start(id, async (environment) => {
      const exit = ({ message }: Error): void => {
        this.world.scheduler.after(0, () => {
          this.exits.set(id, message);
          this.kill(id);
        });
      };
      try {
        const server = await startServer(optionsOf(id), {
          ...this.effects(environment),
          disk: environment.disk,
          makeListener: simulatedListener(environment),
          network: simulatedNetwork(environment),
          onFatal: exit,
        });
        this.servers.set(id, server);
      } catch (error) {
        if (!(error instanceof StartError)) throw error;
        exit(error);
      }
    });
  }

  /** Starts a recovery on a stopped machine. `onApproved` is called before it changes anything. */
  recover(id: number, onApproved: (plan: RecoveryPlan, endings: LogEndings) => void, onDone: () => void): void {
    this.world.start(id, async (environment) => {
      await recoverFolders({
        ...this.effects(environment),
        folders: [{ disk: environment.disk, isLoop: false }],
        settings: SETTINGS,
        onFatal: this.onFailure,
        approve: (plan, endings) => {
          onApproved(plan, endings);
          return true;
        },
      });
      onDone();
    });
  }

  kill(id: number): void {
    this.servers.delete(id);
    if (this.world.machine(id).isUp) this.world.kill(id);
  }

  crash(id: number): void {
    this.servers.delete(id);
    if (this.world.machine(id).isUp) this.world.crash(id);
  }

  replica(id: number, topic: string, partition = 0): Partition | undefined {
    return this.servers.get(id)?.partitions.get(topic, partition);
  }

  /**
   * Makes one replica drop all messages of its peers until its node stops: from the moment that its log has reached
   * `offset`, and the last batch that it has received is one that `mayBeLast` accepts.
   */
  deafen(id: number, { topic, partition, offset }: Lag, mayBeLast: (batch: Buffer) => boolean): void {
    const replica = this.replica(id, topic, partition) as RaftPartition;
    const step = replica.group.step.bind(replica.group);
    let mayEnd = false;
    replica.group.step = (message, memory) => {
      if (mayEnd && replica.status.logEndOffset >= offset) return;
      const last = message.type === MessageType.Append ? message.entries.at(-1) : undefined;
      if (last?.kind === EntryKind.Data) mayEnd = mayBeLast(last.data);
      step(message, memory);
    };
  }

  /** Keeps a node from refilling the other of two replicas until it stops, as if both had failed together. */
  withholdRefills(id: number): void {
    (this.servers.get(id)!.partitions as ReplicaManager).mayRemoveLostVoter = () => false;
  }

  leaderOf(topic: string): number | undefined {
    return NODES.find((id) => this.replica(id, topic)?.status.isLeader === true);
  }

  private effects({ nodeId, clock, random }: HostEnvironment) {
    const log = ({ err, ...fields }: LogFields, message: string): void => {
      this.trace.event(
        this.world.scheduler.nowUs,
        'log',
        nodeId,
        0,
        0,
        0,
        () => `${message} ${err ?? ''} ${JSON.stringify(fields)}`,
      );
      if (reportsDefect({ err, ...fields })) this.onFailure(err);
    };
    const logger: Logger = { debug: () => {}, info: log, warn: log, error: log, fatal: log };
    const defer = (callback: () => void): void => void clock.setTimer(0, callback);
    return { clock, random, logger, defer, buffers: new BufferPool() };
  }
}

function optionsOf(id: number): ServerOptions {
  const peers = NODES.map((each) => `${each}@${hostOf(each)}:${KAFKA_PORT}:${RAFT_PORT}`);
  const args = ['--bind-addr', hostOf(id), '--advertised-addr', hostOf(id), '--kafka-port', String(KAFKA_PORT)];
  args.push('--metrics-port', '-1', '--data-dir', '/simulated', '--node-id', String(id));
  args.push('--set', `cluster.peers=${peers.join(',')}`, 'raft-cluster');
  const command = parseServerOptions(args, {}, () => '');
  if (command.kind !== 'run') throw new TypeError('these options start a server');
  return { ...command.options, settings: new Map([...command.options.settings, ...SETTINGS]) };
}
