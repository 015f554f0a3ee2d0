import { hash } from 'node:crypto';
import type { Clock, Limits, Logger } from '../../base/index.ts';
import type { LogSnapshot } from '../../log/index.ts';
import type { NodeId, Snapshot } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { ReplicationMetrics } from '../metrics.ts';
import type { MoveThrottle } from '../move-throttle.ts';
import type { CatchUps } from './catch-ups.ts';
import type { SnapshotGroup } from './snapshot-types.ts';

/** Further places for voters only: moves can hold the `snapshotOffersMax` others for hours, and acknowledgements may wait for a voter. */
const VOTER_OFFERS_MAX = 32;
/**
 * A follower that requests nothing for this long has given up, and a snapshot from which nothing is read is released.
 * Milliseconds.
 */
const IDLE_MS_MAX = 10_000;
/**
 * Pause before a group offers another snapshot after a follower has failed, as for lack of room. It doubles with each
 * failure, so that compaction finds time between the offers.
 */
const PAUSE_MS = { first: 500, max: 16_000 };
/** Maximum size of one response. */
const PIECE_BYTES_MAX = 1 << 20;

export const READ_METHOD = 'replication.snapshot-read';
/** Takes `{ id }`, keeps the offer for the caller, and returns the bytes by which the log has grown since the snapshot. */
export const GROWTH_METHOD = 'replication.snapshot-growth';
export const DONE_METHOD = 'replication.snapshot-done';

/** The data of a Snapshot message: what a follower needs to fetch the snapshot. */
export interface SnapshotHandle {
  readonly id: number;
  readonly manifestBytes: number;
}

/** Requests a piece of a segment, or of the manifest if `segment` is -1. */
export interface ReadRequest {
  readonly id: number;
  readonly segment: number;
  readonly position: number;
  readonly length: number;
  /** Of the bytes that the follower has. If the piece has the same, the response is empty. */
  readonly digest?: string;
}

export interface DoneRequest {
  readonly id: number;
  readonly succeeded: boolean;
}

interface Offer {
  readonly group: SnapshotGroup;
  readonly id: number;
  readonly content: LogSnapshot;
  readonly forRaft: Snapshot;
  /** Size of the log when the snapshot was made. */
  readonly logBytes: number;
  /** Followers that fetch it: the time of the last request, and the bytes of segments requested so far. */
  readonly readers: Map<NodeId, { readonly askedMs: number; readonly bytes: number }>;
  usedMs: number;
}

export interface SnapshotOffersOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: ReplicationMetrics;
  readonly moves: Pick<MoveThrottle, 'appliesTo'>;
  readonly catchUps: CatchUps;
  readonly limits: Limits;
}

/** Provides snapshots on leaders: one for each group that needs it, kept while followers fetch it in pieces. */
export class SnapshotOffers {
  readonly #options: SnapshotOffersOptions;
  readonly #offers = new Map<SnapshotGroup, Offer>();
  readonly #making = new Set<SnapshotGroup>();
  readonly #pauses = new WeakMap<SnapshotGroup, { readonly forMs: number; readonly untilMs: number }>();
  #nextId: number;

  constructor(options: SnapshotOffersOptions) {
    this.#options = options;
    // Ids differ from those before a restart: a follower must not continue with a snapshot of the previous process.
    this.#nextId = Math.floor(options.clock.wallMs()) * 1_000;
    const { transport } = options;
    transport.serve(READ_METHOD, async (from, payload) => await this.#read(from, parse<ReadRequest>(payload)));
    transport.serve(GROWTH_METHOD, (from, payload) => {
      const { group, logBytes, readers } = this.#find(parse<{ readonly id: number }>(payload).id);
      const reader = readers.get(from);
      if (reader !== undefined) readers.set(from, { ...reader, askedMs: options.clock.monotonicMs() });
      return Buffer.from(JSON.stringify(Math.max(0, group.log.sizeBytes - logBytes)));
    });
    transport.serve(DONE_METHOD, (from, payload) => {
      const { id, succeeded } = parse<DoneRequest>(payload);
      this.#done(from, id, succeeded);
      return Buffer.alloc(0);
    });
  }

  /** See SnapshotSource.offer. */
  offer(group: SnapshotGroup): Snapshot | undefined {
    const offer = this.#offers.get(group);
    const { log } = group;
    if (offer !== undefined) {
      // The log must still have everything that comes after the snapshot.
      if (offer.content.index >= log.firstIndex - 1 && offer.content.index >= log.membershipIndex) return offer.forRaft;
      this.forget(group);
    }
    const isPaused = this.#options.clock.monotonicMs() < (this.#pauses.get(group)?.untilMs ?? Number.NEGATIVE_INFINITY);
    const places = this.#options.limits.snapshotOffersMax + (isNeededByVoter(group) ? VOTER_OFFERS_MAX : 0);
    // A node that joins waits for the metadata, which must not wait for moves.
    const hasPlace = this.#offers.size + this.#making.size < places || this.#isMetadata(group);
    if (hasPlace && !isPaused && !this.#making.has(group)) void this.#make(group);
    return undefined;
  }

  sent(group: SnapshotGroup, to: NodeId): void {
    const offer = this.#offers.get(group);
    // The offer can expire between the Raft node's request and its message. Raft would wait for a report for good.
    if (offer === undefined) group.reportSnapshot(to, false);
    else offer.readers.set(to, { askedMs: this.#options.clock.monotonicMs(), bytes: 0 });
  }

  /** See SnapshotSource.entriesLeft. */
  entriesLeft(group: SnapshotGroup, peer: NodeId, lagEntries: number): number {
    const offer = this.#offers.get(group);
    const bytes = offer?.readers.get(peer)?.bytes ?? 0;
    if (offer === undefined || bytes === 0) return lagEntries;
    const inSnapshot = lagEntries - (group.log.lastIndex - offer.content.index);
    return lagEntries - Math.max(0, Math.floor((inSnapshot - 1) * Math.min(1, bytes / totalBytes(offer.content))));
  }

  peerGone(peer: NodeId): void {
    for (const offer of this.#offers.values()) {
      if (offer.readers.delete(peer)) offer.group.reportSnapshot(peer, false);
    }
  }

  forget(group: SnapshotGroup): void {
    const offer = this.#offers.get(group);
    if (offer === undefined) return;
    this.#offers.delete(group);
    offer.content.release();
    for (const peer of offer.readers.keys()) group.reportSnapshot(peer, false);
  }

  /** Gives up on followers that request nothing, and releases snapshots from which nothing is read. */
  expire(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [group, offer] of this.#offers) {
      for (const [peer, { askedMs }] of offer.readers) {
        if (nowMs - askedMs <= IDLE_MS_MAX) continue;
        offer.readers.delete(peer);
        // The fetch may wait behind others for hours. One offer after another would stop compaction for that long.
        if (group.log.settings.cleanupCompact) this.#pause(group);
        group.reportSnapshot(peer, false);
      }
      if (offer.readers.size === 0 && nowMs - offer.usedMs > IDLE_MS_MAX) this.forget(group);
    }
  }

  #isMetadata({ log }: SnapshotGroup): boolean {
    return !this.#options.moves.appliesTo(log.id.topic);
  }

  async #make(group: SnapshotGroup): Promise<void> {
    this.#making.add(group);
    const { clock, logger } = this.#options;
    const startedMs = clock.monotonicMs();
    try {
      // A follower takes what it receives for the whole metadata, so that must not end inside the metadata's own snapshot.
      const content = await group.log.exportSnapshot(this.#isMetadata(group));
      if (!this.#making.has(group) || !group.isLeader) {
        content.release();
        return;
      }
      group.metrics.observe('snapshotCreate', clock.monotonicMs() - startedMs);
      const handle: SnapshotHandle = { id: this.#nextId++, manifestBytes: content.manifest.length };
      const { index, term, membership } = content;
      const forRaft = { index, term, membership, data: Buffer.from(JSON.stringify(handle)) };
      group.metrics.noteSnapshot(index, totalBytes(content));
      const usedMs = clock.monotonicMs();
      this.#offers.set(group, {
        group,
        id: handle.id,
        content,
        forRaft,
        logBytes: group.log.sizeBytes,
        readers: new Map(),
        usedMs,
      });
    } catch (error) {
      // The Raft node asks again when it next hears from the follower.
      const { topic, partition } = group.log.id;
      logger.debug(
        { topic, partition, err: error },
        'cannot create a snapshot of a partition now; its follower asks again',
      );
    } finally {
      this.#making.delete(group);
    }
  }

  async #read(from: NodeId, { id, segment, position, length, digest }: ReadRequest): Promise<Buffer> {
    const offer = this.#find(id);
    offer.usedMs = this.#options.clock.monotonicMs();
    const bytes = segment === -1 ? 0 : (offer.readers.get(from)?.bytes ?? 0) + length;
    offer.readers.set(from, { askedMs: offer.usedMs, bytes });
    const { content } = offer;
    const sizeBytes = segment === -1 ? content.manifest.length : content.segments[segment]?.sizeBytes;
    const isWithin = sizeBytes !== undefined && position >= 0 && length > 0 && position + length <= sizeBytes;
    if (!isWithin || length > PIECE_BYTES_MAX) throw new Error(`snapshot ${id} has no such piece`);
    const piece =
      segment === -1
        ? content.manifest.subarray(position, position + length)
        : await content.read(segment, position, length).catch((error: unknown) => this.#withdraw(offer, error));
    if (digest !== undefined && digest === digestOf(piece)) return Buffer.alloc(0);
    this.#options.metrics.snapshotBytesSent += length;
    return piece;
  }

  /**
   * A piece that could not be read stays so, even if its segment is repaired. Followers that fail in turns would keep
   * the offer for good.
   */
  #withdraw(offer: Offer, error: unknown): never {
    if (this.#offers.get(offer.group) === offer) {
      this.#pause(offer.group);
      this.forget(offer.group);
    }
    throw error;
  }

  #pause(group: SnapshotGroup): void {
    const forMs = Math.min(PAUSE_MS.max, 2 * (this.#pauses.get(group)?.forMs ?? 0) || PAUSE_MS.first);
    this.#pauses.set(group, { forMs, untilMs: this.#options.clock.monotonicMs() + forMs });
  }

  #done(from: NodeId, id: number, succeeded: boolean): void {
    const offer = [...this.#offers.values()].find((each) => each.id === id);
    if (offer === undefined || !offer.readers.delete(from)) return;
    const { group, content, readers } = offer;
    if (succeeded) {
      this.#pauses.delete(group);
      this.#options.catchUps.begin(group, from, content.index);
    } else this.#pause(group);
    if (readers.size === 0) this.forget(group);
    group.reportSnapshot(from, succeeded);
  }

  #find(id: number): Offer {
    for (const offer of this.#offers.values()) if (offer.id === id) return offer;
    throw new Error(`snapshot ${id} is not offered any more`);
  }
}

function isNeededByVoter({ members, log }: SnapshotGroup): boolean {
  // An empty voter can need a snapshot although the log has all entries.
  const firstSent = Math.max(2, log.firstIndex);
  return members.some(({ isLearner, recentlyActive, next }) => !isLearner && recentlyActive && next < firstSent);
}

/** Size of a snapshot's segments in bytes. */
export function totalBytes({ segments }: Pick<LogSnapshot, 'segments'>): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

export function digestOf(piece: Buffer): string {
  return hash('sha256', piece, 'base64');
}

function parse<T>(payload: Buffer): T {
  return JSON.parse(payload.toString()) as T;
}
