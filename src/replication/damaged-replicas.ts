import type { Clock, Logger } from '../base/index.ts';
import { type BatchSource, type DamageReports, LogError, type OffsetRange } from '../log/index.ts';
import type { NodeId } from '../raft/index.ts';
import { defaultLimits, type GroupId, RpcError, type Transport } from '../transport/index.ts';
import type { DiskPressure } from './group/disk-pressure.ts';
import { LeavingReplicas } from './leaving-replicas.ts';
import type { RaftPartition } from './raft-partition.ts';
import type { ReplicaDirectory } from './replica-directory.ts';

const READ_METHOD = 'replication.read-batches';
const STAYS_METHOD = 'replication.damage-stays';
const PIECE_TIMEOUT_MS = 5_000;
/** Pause between the attempts for one replica. It doubles, since an attempt may copy a segment. */
const PAUSE_MS = { first: 250, max: 16_000 };
/** Each failed attempt renews the notice. It expires by itself, so nothing is left by a lost call or a restart. */
const NOTICE_VALID_MS = 3 * PAUSE_MS.max;
/** A node cannot do without its metadata for longer. Its reader waits a little longer. */
const METADATA_PATIENCE_MS = 5_000;

type ReadRequest = GroupId & OffsetRange;

export interface DamagedReplicasOptions {
  readonly nodeId: NodeId;
  /** Undefined on a standalone node. */
  readonly transport: Transport | undefined;
  readonly directory: Pick<ReplicaDirectory, 'get' | 'find'>;
  readonly reports: DamageReports;
  readonly disks: Pick<DiskPressure, 'hasRoomFor'>;
  readonly metadataTopic: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Runs a callback after a delay, unless the node was closed. */
  readonly after: (delayMs: number, callback: () => void) => void;
}

/** The attempts to repair one replica. */
interface Attempts {
  readonly sinceMs: number;
  nextMs: number;
  pauseMs: number;
  /** Peers that may have the records, but cannot supply the same batches: they are compacted. */
  others: readonly NodeId[];
  /** This node could not write the last repair, as on a full disk. */
  hasFailed?: boolean;
  /** The operator was told how to replace the replica. */
  hasAdvised?: boolean;
  /** See LogDamage. */
  refusedReads: number;
}

/**
 * Repairs damaged records with those of other replicas, one segment at a time. Such damage affects neither votes nor the
 * end of the log, so the replica keeps its place. It is rebuilt only if no peer has the same batches.
 */
export class DamagedReplicas {
  readonly #options: DamagedReplicasOptions;
  readonly #leaving: LeavingReplicas | undefined;
  #attempts = new Map<RaftPartition, Attempts>();
  #isRunning = false;

  constructor(options: DamagedReplicasOptions) {
    this.#options = options;
    const { transport } = options;
    this.#leaving = transport && new LeavingReplicas({ ...options, transport });
  }

  start(): void {
    const { transport, directory, reports, clock, after } = this.#options;
    transport?.serve(READ_METHOD, (_from, payload) => this.#serve(JSON.parse(payload.toString()) as ReadRequest));
    transport?.serve(STAYS_METHOD, (from, payload) => {
      const replica = directory.find(JSON.parse(payload.toString()) as GroupId);
      replica?.noteDamaged(from, clock.monotonicMs() + NOTICE_VALID_MS);
      return Buffer.alloc(0);
    });
    reports.onFound = () => {
      if (!this.#isRunning) after(0, () => void this.#run());
      this.#isRunning = true;
    };
  }

  /** Attends to all damaged replicas, and repeats that while any is left. */
  async #run(): Promise<void> {
    const { directory, reports, clock, after } = this.#options;
    const damaged = reports.list().filter(({ state }) => state === 'unrepaired');
    const before = this.#attempts;
    this.#attempts = new Map();
    this.#isRunning = damaged.length > 0;
    if (!this.#isRunning) return;
    for (const { topic, partition } of damaged) {
      const replica = directory.get(topic, partition);
      if (replica === undefined) continue;
      const sinceMs = clock.monotonicMs();
      const attempts = before.get(replica) ?? { sinceMs, nextMs: sinceMs, pauseMs: 0, others: [], refusedReads: 0 };
      this.#attempts.set(replica, attempts);
      if (clock.monotonicMs() >= attempts.nextMs) await this.#repair(replica, attempts);
      await this.#stepAside(replica, attempts);
    }
    after(PAUSE_MS.first, () => void this.#run());
  }

  async #repair(replica: RaftPartition, attempts: Attempts): Promise<void> {
    const { log, group, membership, target } = replica;
    const { nodeId, disks, clock, logger } = this.#options;
    const { topic, partition } = log.id;
    const { voters, votersOutgoing, learners } = membership;
    const peers = new Set([...voters, ...votersOutgoing, ...learners, ...target].filter((peer) => peer !== nodeId));
    // Who has answered for the last batches asked for.
    const answering = new Set<NodeId>();
    const sources = [...peers].map((peer) => this.#source(peer, group.id, answering));
    attempts.others = [];
    attempts.hasFailed = false;
    try {
      if (!disks.hasRoomFor(topic, log.damage.sizeBytes)) throw new LogError('disk-full', 'the disk has no room');
      let others: readonly NodeId[] | undefined;
      await log.damage.repair(sources, () => {
        others = (others ?? [...answering]).filter((peer) => answering.has(peer));
      });
      attempts.others = others ?? [];
      const last = log.damage.ranges.at(-1);
      if (last !== undefined && replica.isLeader && replica.onUnrepaired !== undefined) {
        await log.closeSegment();
        replica.onUnrepaired?.(last.toOffset);
      }
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      attempts.hasFailed = true;
      logger.warn({ topic, partition }, `the repair of ${topic}-${partition} is tried again later: ${error.message}`);
    }
    if (log.damage.ranges.length > 0) {
      for (const peer of peers) this.#notify(peer, group.id);
      this.#advise(replica, attempts);
    }
    attempts.pauseMs = Math.min(PAUSE_MS.max, 2 * attempts.pauseMs || PAUSE_MS.first);
    attempts.nextMs = clock.monotonicMs() + attempts.pauseMs;
  }

  /** Keeps the peer from returning the leadership to this replica. */
  #notify(peer: NodeId, id: GroupId): void {
    const payload = Buffer.from(JSON.stringify(id));
    this.#options.transport?.call(peer, STAYS_METHOD, payload, { timeoutMs: PIECE_TIMEOUT_MS }).catch(() => {});
  }

  /** One of two voters is not rebuilt: offline, it could not commit its own removal, and a single copy would be left. */
  #advise(replica: RaftPartition, attempts: Attempts): void {
    const { metadataTopic, logger } = this.#options;
    const { topic, partition, replicas, target, holders } = replica;
    const other = attempts.others.find((peer) => replicas.includes(peer) && target.includes(peer));
    // With a third holder, a move or a rebuild is under way.
    const isPair = replicas.length === 2 && target.length === 2 && holders.length <= 2;
    if (!isPair || other === undefined || topic === metadataTopic || attempts.hasAdvised === true) return;
    attempts.hasAdvised = true;
    const reassign = `chronik cluster reassign ${topic}:${partition}`;
    logger.error(
      { topic, partition },
      `${topic}-${partition} stays damaged on this node: node ${other} cannot supply the same batches, and one of two replicas is not rebuilt automatically. ` +
        `If chronik cluster status shows no damage of it on node ${other}, replace this replica with: ${reassign}=${other} && ${reassign}=${target.join(',')}`,
    );
  }

  /** If the damage stays: has the replica rebuilt, or leaves its readers to another leader. */
  async #stepAside(replica: RaftPartition, attempts: Attempts): Promise<void> {
    const { metadataTopic, clock } = this.#options;
    const { damage } = replica.log;
    if (damage.ranges.length === 0) return;
    const isWanted = damage.refusedReads > attempts.refusedReads;
    attempts.refusedReads = damage.refusedReads;
    const isLate = clock.monotonicMs() - attempts.sinceMs >= METADATA_PATIENCE_MS;
    // Deleted events are read only for the snapshot of another node.
    const isNeeded = damage.ranges.some(({ toOffset }) => toOffset > replica.log.logStartOffset);
    if (replica.topic === metadataTopic && isWanted && isLate && isNeeded) damage.giveUp();
    else if (attempts.others.length > 0 && (await this.#leaving!.mayLeave(replica))) damage.giveUp();
    else if (isWanted && replica.isLeader) {
      replica.passLeadership((peer) => attempts.hasFailed === true || attempts.others.includes(peer));
    }
  }

  #source(peer: NodeId, id: GroupId, answering: Set<NodeId>): BatchSource {
    return async ({ fromOffset, toOffset }) => {
      const request: ReadRequest = { ...id, fromOffset, toOffset };
      const payload = Buffer.from(JSON.stringify(request));
      answering.add(peer);
      try {
        return await this.#options.transport?.call(peer, READ_METHOD, payload, { timeoutMs: PIECE_TIMEOUT_MS });
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        // A call that a full queue has refused does not show that the peer is gone.
        if (error.code !== 'refused') answering.delete(peer);
        return undefined;
      }
    };
  }

  /** Returns the first committed batches of a range; nothing if they are deleted here, or too large for an answer. */
  async #serve({ topicId, partition, fromOffset, toOffset }: ReadRequest): Promise<Buffer> {
    const log = this.#options.directory.find({ topicId, partition })?.log;
    if (log === undefined || log.committedOffset < toOffset) throw new Error('this node lacks these records');
    const batches = await log.damage.supply({ fromOffset, toOffset });
    return batches.length <= defaultLimits.callBytesMax ? batches : Buffer.alloc(0);
  }
}
