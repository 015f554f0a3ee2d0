import {
  type BackgroundScheduler,
  type Clock,
  type Lane,
  Limiter,
  type Limits,
  type Logger,
} from '../../base/index.ts';
import { LogError, type SnapshotInstall } from '../../log/index.ts';
import type { Index, NodeId, SnapshotMessage } from '../../raft/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import type { DiskPressure } from '../group/disk-pressure.ts';
import type { ReplicationMetrics } from '../metrics.ts';
import type { MoveThrottle, ReplicaCopy } from '../move-throttle.ts';
import {
  DONE_METHOD,
  type DoneRequest,
  digestOf,
  GROWTH_METHOD,
  READ_METHOD,
  type ReadRequest,
  type SnapshotHandle,
  totalBytes,
} from './snapshot-offers.ts';
import type { SnapshotGroup } from './snapshot-types.ts';

/** For this long, a snapshot that did not fit is not fetched again. */
const NO_ROOM_PAUSE_MS = 3_000;
const GROWTH_ASKED_EVERY_MS = 250;
/** The leader gives up on a silent follower, and the sync of one large segment can take longer than it waits. */
const KEEP_ALIVE_MS = 3_000;
const PIECE_TIMEOUT_MS = 5_000;
const PIECE_ATTEMPTS = 3;

interface Fetch {
  readonly leader: NodeId;
  readonly id: number;
  /** Undefined unless the limit for moves applies. */
  readonly move: ReplicaCopy | undefined;
  /** Bytes that producers have added since the snapshot, when the leader was last asked, and those fetched in exchange. */
  readonly growth: { bytes: number; askedMs: number; usedBytes: number };
  reusedBytes: number;
  /** Room on the disk that the fetch still needs, once it has begun to write. */
  neededBytes: number;
  isCancelled: boolean;
}

type TakePiece = (position: number, bytes: Buffer) => Promise<void>;

export interface SnapshotFetchesOptions {
  readonly transport: Transport;
  readonly disks: Pick<DiskPressure, 'hasRoomFor'>;
  /** See DiskWatch. */
  readonly isDiskHung: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: ReplicationMetrics;
  /** Rate limit for all snapshot fetches together. */
  readonly bytesPerSecondMax: () => number;
  readonly background: BackgroundScheduler;
  readonly moves: MoveThrottle;
  readonly after: (delayMs: number, callback: () => void) => void;
  readonly limits: Limits;
}

/**
 * Fetches snapshots on followers: in pieces, outside the Raft traffic, for a few groups at a time, and at a limited
 * rate. The log stays in use until the snapshot is complete. If a fetch fails, a leader offers a snapshot again, and
 * sends only what the follower has not kept.
 */
export class SnapshotFetches {
  readonly #options: SnapshotFetchesOptions;
  readonly #fetches = new Map<SnapshotGroup, Fetch>();
  /** Apart, since moves hold their places for long, and acknowledgements may wait for a voter. */
  readonly #running: Readonly<Record<'throttled' | 'moves' | 'others', Limiter>>;
  readonly #lane: Lane;
  /** The index of the snapshot for which a group had no room. It may get that far by entries instead. */
  readonly #refused = new WeakMap<SnapshotGroup, Index>();

  constructor(options: SnapshotFetchesOptions) {
    this.#options = options;
    const places = (): Limiter => new Limiter(options.limits.snapshotFetchesAtOnce);
    this.#running = { throttled: places(), moves: places(), others: places() };
    this.#lane = options.background.lane('catch-up', options);
  }

  /** See SnapshotSource.fetch. */
  fetch(group: SnapshotGroup, message: SnapshotMessage): void {
    const { id, manifestBytes } = JSON.parse(message.snapshot.data.toString()) as SnapshotHandle;
    const present = this.#fetches.get(group);
    if (present !== undefined && present.id === id && present.leader === message.from) return;
    if (present !== undefined) present.isCancelled = true;
    const isVoter = message.snapshot.membership.voters.includes(message.to);
    const { moves } = this.#options;
    const isMove = !isVoter && moves.appliesTo(group.log.id.topic);
    const move = isMove ? { ...group.log.id, leader: message.from, follower: message.to } : undefined;
    const growth = { bytes: 0, askedMs: Number.NEGATIVE_INFINITY, usedBytes: 0 };
    const fetch: Fetch = { leader: message.from, id, move, growth, reusedBytes: 0, neededBytes: 0, isCancelled: false };
    this.#fetches.set(group, fetch);
    const kind = move === undefined ? 'others' : moves.isThrottled(move) ? 'throttled' : 'moves';
    void this.#running[kind].run(() => this.#run(group, message, fetch, manifestBytes));
  }

  /** See SnapshotSource.lacksRoom. */
  lacksRoom(group: SnapshotGroup): boolean {
    return group.log.commitIndex < (this.#refused.get(group) ?? 0);
  }

  forget(group: SnapshotGroup): void {
    const fetch = this.#fetches.get(group);
    if (fetch !== undefined) fetch.isCancelled = true;
    this.#fetches.delete(group);
  }

  async #run(group: SnapshotGroup, message: SnapshotMessage, fetch: Fetch, manifestBytes: number): Promise<void> {
    const { topic, partition } = group.log.id;
    const { logger, disks, after } = this.#options;
    const { index } = message.snapshot;
    let install: SnapshotInstall | undefined;
    let succeeded = false;
    let lacksRoom = false;
    const needRoom = (bytes: number): void => {
      lacksRoom = !disks.hasRoomFor(topic, bytes);
      if (lacksRoom) throw new Error(`the disk has no room for ${bytes} more bytes`);
    };
    try {
      if (fetch.isCancelled) return;
      logger.info({ topic, partition, index, leader: fetch.leader }, 'fetching a snapshot of a partition');
      this.#keepAlive(group, fetch);
      const manifest: Buffer[] = [];
      await this.#pieces(fetch, -1, 0, manifestBytes, async (_position, bytes) => {
        manifest.push(bytes);
      });
      if (fetch.isCancelled) return;
      install = await group.log.installSnapshot(Buffer.concat(manifest));
      const received = install;
      const isMove = fetch.move !== undefined;
      let leftBytes = totalBytes(received);
      const neededBytes = Math.max(0, leftBytes - received.keptBytes);
      needRoom(neededBytes + (isMove ? this.#neededBy('all') : 0));
      this.#refused.delete(group);
      // Each snapshot of a voter frees its old log, so they may fit one after the other.
      if (!disks.hasRoomFor(topic, neededBytes + this.#neededBy('voters')))
        throw new Error('other snapshots need the room on the disk first');
      fetch.neededBytes = neededBytes;
      for (const [at, { sizeBytes }] of received.segments.entries()) {
        const write: TakePiece = (position, bytes) => {
          const votersBytes = isMove ? this.#neededBy('voters') : 0;
          needRoom(votersBytes === 0 ? bytes.length : votersBytes + fetch.neededBytes);
          leftBytes -= bytes.length;
          fetch.neededBytes = Math.min(neededBytes, leftBytes);
          return received.write(at, position, bytes);
        };
        const from = await this.#reuse(fetch, at, sizeBytes, received.kept(at), write);
        await this.#pieces(fetch, at, from, sizeBytes, write);
      }
      if (fetch.isCancelled) return;
      const { reusedBytes } = fetch;
      if (reusedBytes > 0)
        logger.info(
          { event: 'snapshot continued', topic, partition, index, reusedBytes },
          'an interrupted snapshot was continued',
        );
      group.metrics.noteSnapshot(received.index, totalBytes(received));
      group.install(message, {
        index: received.index,
        finish: (hardState) => received.finish(hardState),
        abort: () => void received.suspend().catch(() => {}),
      });
      // From here on, the group owns it.
      install = undefined;
      succeeded = true;
    } catch (error) {
      // A quota does not show in the free space.
      lacksRoom ||= error instanceof LogError && error.reason === 'disk-full';
      if (!fetch.isCancelled) {
        const reason = error instanceof Error ? error.message : String(error);
        logger.warn(
          { event: 'snapshot fetch failed', topic, partition, index, leader: fetch.leader },
          `a snapshot could not be fetched: ${reason}`,
        );
      }
    } finally {
      fetch.neededBytes = 0;
      const end = (): void => {
        if (this.#fetches.get(group) === fetch) this.#fetches.delete(group);
      };
      if (lacksRoom) this.#refused.set(group, index);
      if (lacksRoom) after(NO_ROOM_PAUSE_MS, end);
      else end();
      await (lacksRoom ? install?.abort() : install?.suspend())?.catch(() => {});
      // The old events of the metadata do not expire: they are this node's state until the snapshot replaces them.
      if (lacksRoom && install !== undefined && this.#options.moves.appliesTo(topic))
        await deleteExpired(group, install).catch(() => {});
      await this.#tell(fetch, succeeded);
    }
  }

  /** The room that running fetches still need. Moves give way to voters. */
  #neededBy(which: 'voters' | 'all'): number {
    const running = [...this.#fetches.values()].filter(({ move }) => which === 'all' || move === undefined);
    return running.reduce((sum, { neededBytes }) => sum + neededBytes, 0);
  }

  /**
   * Fills a segment with bytes of an interrupted copy, for as long as the leader confirms that it has the same. Returns
   * the position reached.
   */
  async #reuse(
    fetch: Fetch,
    segment: number,
    sizeBytes: number,
    kept: AsyncIterable<Buffer>,
    take: TakePiece,
  ): Promise<number> {
    let position = 0;
    for await (const batches of kept) {
      for (let at = 0; at < batches.length; at += this.#options.limits.snapshotPieceBytes) {
        const own = batches.subarray(at, at + Math.min(this.#options.limits.snapshotPieceBytes, sizeBytes - position));
        const { length } = own;
        if (length === 0) return position;
        const request = { id: fetch.id, segment, position, length, digest: digestOf(own) };
        const other = await this.#call(fetch, request);
        await take(position, other.length === 0 ? own : other);
        position += length;
        if (other.length > 0) {
          await this.#waitForTurn(fetch, request);
          return position;
        }
        fetch.reusedBytes += length;
        this.#options.metrics.snapshotBytesReused += length;
      }
    }
    return position;
  }

  /** Fetches [from, sizeBytes) of a segment or manifest. The next piece is requested while the last one is written. */
  async #pieces(fetch: Fetch, segment: number, from: number, sizeBytes: number, take: TakePiece): Promise<void> {
    const ask = (position: number): Promise<Buffer> => {
      const throttled =
        fetch.move === undefined
          ? this.#options.limits.snapshotPieceBytes
          : this.#options.moves.pieceBytesMax(fetch.move);
      const length = Math.min(this.#options.limits.snapshotPieceBytes, throttled, sizeBytes - position);
      const asked = this.#read(fetch, { id: fetch.id, segment, position, length });
      // The error is handled when the piece is awaited.
      asked.catch(() => {});
      return asked;
    };
    let next = from < sizeBytes ? ask(from) : undefined;
    for (let position = from; position < sizeBytes;) {
      const bytes: Buffer = await next!;
      if (fetch.isCancelled) return;
      const end = position + bytes.length;
      if (end < sizeBytes) next = ask(end);
      await take(position, bytes);
      position = end;
    }
  }

  async #read(fetch: Fetch, request: ReadRequest): Promise<Buffer> {
    await this.#waitForTurn(fetch, request);
    return await this.#call(fetch, request);
  }

  async #waitForTurn(fetch: Fetch, request: ReadRequest): Promise<void> {
    const { moves } = this.#options;
    if (fetch.move === undefined) await this.#lane.take(request.length);
    else {
      const counted = request.length - (request.segment === -1 ? 0 : await this.#takeGrowth(fetch, request.length));
      if (counted > 0) await moves.fetch(fetch.move, counted);
    }
  }

  async #call(fetch: Fetch, request: ReadRequest): Promise<Buffer> {
    const { transport, metrics } = this.#options;
    for (let attempt = 1; ; attempt++) {
      if (fetch.isCancelled) throw new Error('given up');
      try {
        const payload = Buffer.from(JSON.stringify(request));
        const bytes = await transport.call(fetch.leader, READ_METHOD, payload, { timeoutMs: PIECE_TIMEOUT_MS });
        if (bytes.length === 0 && request.digest !== undefined) return bytes;
        if (bytes.length !== request.length) throw new Error(`a piece of ${bytes.length} bytes, not ${request.length}`);
        metrics.snapshotBytesReceived += bytes.length;
        return bytes;
      } catch (error) {
        const isPassing = error instanceof RpcError && (error.code === 'timeout' || error.code === 'unreachable');
        if (!isPassing || attempt === PIECE_ATTEMPTS) throw error;
      }
    }
  }

  /**
   * Returns how many of `bytes` the limit for moves does not count, because producers have added as many. The leader
   * keeps its segments during the copy, so a copy that is slower than the producers would fill its disk.
   */
  async #takeGrowth(fetch: Fetch, bytes: number): Promise<number> {
    const { growth } = fetch;
    const isDue = this.#options.clock.monotonicMs() - growth.askedMs >= GROWTH_ASKED_EVERY_MS;
    if (isDue && growth.bytes - growth.usedBytes < bytes) await this.#askGrowth(fetch);
    const taken = Math.min(bytes, growth.bytes - growth.usedBytes);
    growth.usedBytes += taken;
    return taken;
  }

  async #askGrowth({ leader, id, growth }: Fetch): Promise<void> {
    const { transport, clock } = this.#options;
    growth.askedMs = clock.monotonicMs();
    const payload = Buffer.from(JSON.stringify({ id }));
    const answer = await transport.call(leader, GROWTH_METHOD, payload, { timeoutMs: PIECE_TIMEOUT_MS }).catch(() => 0);
    growth.bytes = Math.max(growth.bytes, Number(answer.toString()) || 0);
  }

  #keepAlive(group: SnapshotGroup, fetch: Fetch): void {
    this.#options.after(KEEP_ALIVE_MS, () => {
      if (this.#fetches.get(group) !== fetch) return;
      // A fetch to a hung disk is not kept alive: the leader would keep expired segments for it in vain.
      if (!this.#options.isDiskHung()) void this.#askGrowth(fetch);
      this.#keepAlive(group, fetch);
    });
  }

  async #tell(fetch: Fetch, succeeded: boolean): Promise<void> {
    const request: DoneRequest = { id: fetch.id, succeeded };
    const payload = Buffer.from(JSON.stringify(request));
    try {
      await this.#options.transport.call(fetch.leader, DONE_METHOD, payload, { timeoutMs: PIECE_TIMEOUT_MS });
    } catch {
      // The leader notices by itself that nothing more is requested.
    }
  }
}

/** Makes room for a snapshot: a follower that has fallen behind learns the log start from nothing else. */
async function deleteExpired({ log }: SnapshotGroup, { committedStart }: SnapshotInstall): Promise<void> {
  const offset = Math.min(committedStart, log.committedOffset);
  if (offset > log.logStartOffset) await log.deleteRecordsBefore(offset);
}
