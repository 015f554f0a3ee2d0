import { type Clock, FairSteps, type Limits, type Timer } from '../../base/index.ts';
import { EntryKind } from '../../raft/index.ts';
import { BlockWriter } from '../disk/block-writer.ts';
import { type Disk, isNoRoom } from '../disk/disk.ts';
import type { LogMetrics } from '../metrics.ts';
import { LogError } from '../types.ts';
import { CommitOwners } from './commit-owners.ts';
import { CommitPace } from './commit-pace.ts';
import { COMMIT_BYTES_MAX, frameBytes, PendingFrames } from './pending-frames.ts';
import {
  alignCommit,
  COMMIT_ALIGNMENT_BYTES,
  COMMIT_HEADER_BYTES,
  deletesRecords,
  encodeCommitHead,
  FRAME_BYTES,
  type Frame,
  FrameType,
} from './wal-format.ts';
import type { WalItem, WalOwner } from './wal-item.ts';
import type { WalSlot, WalSlots } from './wal-slots.ts';

/**
 * Longest wait for the next requests of producers that just got a response, and the share of their bytes to wait for.
 */
const GATHER_MS_MAX = 3;
const GATHER_SHARE = 0.9;

/** Reserved at the end of each WAL file, at most, for frames that free space: a full disk may have no next file. */
const RESERVED_BYTES_MAX = 64 << 10;
const RESERVED_SHARE = 1 / 16;
const PADDINGS = Array.from({ length: COMMIT_ALIGNMENT_BYTES }, (_, length) => Buffer.alloc(length));
/** Causes a commit, and nothing else: a replay skips the frames of logs that it does not know. */
const EMPTY_FRAME: Frame = {
  ...{ type: FrameType.HardState, kind: EntryKind.NoOp, flags: 0, logNumber: 0xffff_ffff },
  ...{ payload: undefined, payloadCrc: 0, index: 0, term: 0, extra: 0 },
};

/**
 * Called before each commit with what it will contain. Returns the frames to write: the items themselves, or references
 * to data that is on disk elsewhere by then. `scratch` is aligned memory that it may use until it has resolved. Errors:
 * DiskError, which fails the commit.
 */
export type BeforeCommit = (items: readonly WalItem[], scratch: Buffer) => readonly Frame[] | Promise<readonly Frame[]>;

export interface WalOptions {
  readonly disk: Disk;
  readonly slots: WalSlots;
  readonly clock: Clock;
  readonly metrics: LogMetrics;
  readonly salt: Buffer;
  /** Generation of the next WAL file, and sequence number of its first commit. */
  readonly nextGeneration: number;
  readonly nextSequence: number;
  /** Runs a callback after the events that are already pending, so that appends of one turn share a commit. */
  readonly defer: (callback: () => void) => void;
  /** Called when no WAL file is free: resolves when one may be; rejects with the reason if none can be freed. */
  readonly makeRoom: () => Promise<void>;
  /** What the next commit has to wait for, if anything. Never rejects. */
  readonly overdueCheckpoint?: () => Promise<void> | undefined;
  /** Returns an error if no entries can be accepted at present. */
  readonly refusal: () => LogError | undefined;
  /** Called when a commit could begin; may push frames for it. */
  readonly fillCommit: () => void;
  readonly beforeCommit: BeforeCommit | undefined;
  /** Whether commits are so expensive that each one waits for the producers that the last one has acknowledged. */
  readonly shouldGather: () => boolean;
  /** Called when a commit has failed for lack of space. */
  readonly onDiskFull: (error: LogError) => void;
  /** Called after each commit, with its bytes and time, both including direct writes. */
  readonly onCommitted?: ((bytes: number, tookMs: number) => void) | undefined;
  /** Called when a frame that deletes or replaces records is durable. */
  readonly onDeletion: () => void;
  /** Called after each switch to another WAL file. */
  readonly onRotated: () => void;
  /** Called after a failed write or sync that must stop the node. */
  readonly onFatal: (error: LogError) => void;
  readonly limits: Limits;
}

/** The part of the write-ahead log that logs use. */
export interface FrameQueue {
  /** Generation of the WAL file that is being written. The owners of all frames in older files have been notified. */
  readonly generation: number;
  /** Sequence number of the next commit. */
  readonly nextSequence: number;
  /** Bytes that are queued or being written. */
  readonly queuedBytes: number;
  /** Sequence number of the commit that frames wait for, unless only the event loop delays them. */
  readonly awaitedSequence: number | undefined;
  /** Whether a further frame would have to wait for the commit after the next. */
  readonly isCommitFull: boolean;
  /** Queues a frame; its owner is notified later, never from within this call. */
  push(item: WalItem): void;
  /** Resolves when everything pushed so far is durable or has failed. */
  drained(): Promise<void>;
}

function commitBytes(frames: readonly Frame[]): number {
  let bytes = COMMIT_HEADER_BYTES;
  for (const frame of frames) bytes += frameBytes(frame);
  return bytes;
}

function freesSpace({ type }: WalItem): boolean {
  return type === FrameType.LogStart || type === FrameType.Delete;
}

/** The write-ahead log of a node. Frames that arrive during a write go out together in the next one. */
export class WriteAheadLog implements FrameQueue {
  readonly #options: WalOptions;
  readonly #writer: BlockWriter;
  readonly #pace: CommitPace;
  readonly #head: Buffer;
  readonly #owners = new CommitOwners();
  readonly #pending = new PendingFrames();
  #writingBytes = 0;
  #running = false;
  /** Set while a commit is delayed, see `CommitPace` and `shouldGather`. */
  #delay: Timer | undefined;
  /** The pending bytes that end a delay for `shouldGather`; 0 if `CommitPace` decides. */
  #awaitedBytes = 0;
  #slot: WalSlot | undefined;
  #position = 0;
  #generation: number;
  #sequence: number;
  #failure: LogError | undefined;
  #idle: (() => void)[] = [];
  #mayLeaveFile = false;
  /** Set while the owners of a commit are notified in turns. */
  #notifying: Promise<void> | undefined;

  constructor(options: WalOptions) {
    this.#options = options;
    this.#writer = new BlockWriter(options.disk, COMMIT_BYTES_MAX + (1 << 20));
    this.#head = Buffer.alloc(COMMIT_HEADER_BYTES + options.limits.walCommitFramesMax * FRAME_BYTES);
    this.#generation = options.nextGeneration - 1;
    this.#sequence = options.nextSequence;
    this.#pace = new CommitPace(options.clock);
  }

  get generation(): number {
    return this.#generation;
  }

  get nextSequence(): number {
    return this.#sequence;
  }

  get queuedBytes(): number {
    return this.#pending.bytes + this.#writingBytes;
  }

  get awaitedSequence(): number | undefined {
    return this.queuedBytes > 0 && this.#notifying === undefined ? this.#sequence : undefined;
  }

  get isCommitFull(): boolean {
    return this.#pending.bytes >= COMMIT_BYTES_MAX;
  }

  // The queue is bounded by `TailBudget`, which makes producers wait.
  push(item: WalItem): void {
    this.#pending.push(item);
    if (!this.#running || (this.#delay !== undefined && this.#hasEnough)) this.#start();
  }

  get #hasEnough(): boolean {
    if (this.#awaitedBytes > 0) return this.#pending.bytes >= this.#awaitedBytes;
    return this.#pace.isEnough(this.#pending.count, this.#pending.bytes);
  }

  /** How long the next commit waits for more frames. */
  #delayMs(): number {
    if (this.#hasEnough || this.#idle.length > 0) return 0;
    return this.#awaitedBytes > 0 ? GATHER_MS_MAX : this.#pace.delayMs();
  }

  async drained(): Promise<void> {
    if (this.#delay !== undefined) this.#start();
    if (this.#running) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }

  /**
   * Goes on in another file if the present one is stale, unless none is to be had at once. Resolves when everything
   * pushed so far is durable. Errors: LogError.
   */
  leaveStaleFile(): Promise<void> {
    this.#mayLeaveFile = this.#slot?.content === 'stale';
    return new Promise((resolve, reject) => {
      const onItemsFailed: WalOwner['onItemsFailed'] = (_, error) => reject(error);
      this.push({
        ...EMPTY_FRAME,
        generation: 0,
        owner: { onItemDurable() {}, onCommitDurable: resolve, onItemsFailed },
      });
    });
  }

  #start(): void {
    this.#delay?.cancel();
    this.#delay = undefined;
    this.#running = true;
    this.#options.defer(() => void this.#run());
  }

  async #run(): Promise<void> {
    let next = this.#beginCommit();
    while (next !== undefined) {
      const { items, written } = next;
      const error = await written;
      this.#writingBytes = 0;
      this.#awaitedBytes = error === undefined ? this.#bytesToGather(items) : 0;
      // Start the next write before notifying the owners, so that the disk is never idle while there is work.
      next = error === undefined && this.#delayMs() === 0 ? this.#beginCommit() : undefined;
      if (error !== undefined) this.#notifyFailed(items, error);
      else {
        this.#notifying = this.#notify(items);
        if (this.#notifying !== undefined) await this.#notifying;
        this.#notifying = undefined;
      }
      const delayMs = next === undefined ? this.#delayMs() : 0;
      if (delayMs > 0) {
        this.#delay = this.#options.clock.setTimer(delayMs, () => this.#start());
        return;
      }
      next ??= this.#beginCommit();
    }
    this.#running = false;
    for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Undefined if nothing is pending. */
  #beginCommit(): { readonly items: WalItem[]; readonly written: Promise<LogError | undefined> } | undefined {
    this.#options.fillCommit();
    if (this.#pending.count === 0) return undefined;
    const { queuedBytes } = this;
    const items = this.#pending.takeCommit(this.#options.limits.walCommitFramesMax);
    this.#writingBytes = queuedBytes - this.#pending.bytes;
    return { items, written: this.#write(items) };
  }

  /** Pending bytes that the commit after `items` waits for; 0 if it does not wait. */
  #bytesToGather(items: readonly WalItem[]): number {
    if (!this.#options.shouldGather()) return 0;
    const answeredBytes = items.reduce((sum, item) => sum + frameBytes(item), 0);
    const bytes = Math.min(COMMIT_BYTES_MAX, this.#pending.bytes + GATHER_SHARE * answeredBytes);
    return bytes > this.#pending.bytes ? bytes : 0;
  }

  /**
   * Notifies the owners of records in one step if its time allows, so that a commit wakes each fetch once and its
   * responses leave together. Returns a promise if others follow in later turns. The next commit is written meanwhile.
   */
  #notify(items: readonly WalItem[]): Promise<void> | undefined {
    const owners = this.#owners;
    owners.begin(items);
    const { clock, defer, limits } = this.#options;
    let others = owners.notify(limits.walOwnersPerTurn);
    if (owners.isDone) return undefined;
    const steps = new FairSteps(clock, defer);
    // The work of owners without records continues in promises, whose time shows only in the next turn.
    while (!owners.isDone && others < limits.walOwnersPerTurn && !steps.isOver)
      others += owners.notify(limits.walOwnersPerTurn);
    return owners.isDone ? undefined : this.#notifyInTurns(owners, steps);
  }

  async #notifyInTurns(owners: CommitOwners, steps: FairSteps): Promise<void> {
    await steps.next(this);
    while (!owners.isDone) {
      if (steps.isOver) await steps.next(this);
      owners.notify(this.#options.limits.walOwnersPerTurn);
    }
  }

  /** Never rejects: resolves with the error. */
  async #write(items: readonly WalItem[]): Promise<LogError | undefined> {
    const { metrics, clock, refusal, beforeCommit, overdueCheckpoint } = this.#options;
    const checkpoint = overdueCheckpoint?.();
    if (checkpoint !== undefined) await checkpoint;
    // Frames that free space (deleted records, deleted logs) are written even while entries are refused.
    const refused = this.#failure ?? (items.some((item) => item.type === FrameType.Entry) ? refusal() : undefined);
    if (refused !== undefined) return refused;
    try {
      const beganMs = clock.monotonicMs();
      this.#pace.note(items, beganMs);
      const prepared = beforeCommit === undefined ? items : beforeCommit(items, this.#writer.scratch);
      const frames = prepared instanceof Promise ? await prepared : prepared;
      const bytes = commitBytes(frames);
      const aligned = alignCommit(bytes);
      const isFull = this.#freeBytes(false) < aligned && this.#freeBytes(items.some(freesSpace)) < aligned;
      if (isFull || this.#mayLeaveFile) await this.#rotate(aligned, isFull);
      const slot = this.#slot!;
      const { salt, slots } = this.#options;
      const headBytes = encodeCommitHead(this.#head, frames, slot.generation, this.#sequence, salt, slots.syncsWrites);
      const startedMs = clock.monotonicMs();
      await this.#writer.write(slot.file, this.#position, this.#partsOf(frames, headBytes, aligned - bytes));
      if (!slots.syncsWrites && items.some(({ owner }) => owner.isReplacing)) await slots.sync();
      metrics.walSyncCount++;
      metrics.walSyncSeconds.observe((clock.monotonicMs() - startedMs) / 1000);
      metrics.walBytes += aligned;
      this.#position += aligned;
      slots.noteUsed(slot, this.#position);
      this.#sequence++;
      this.#options.onCommitted?.(this.#writingBytes, clock.monotonicMs() - beganMs);
      this.#noteWritten(items, slot.generation);
      return undefined;
    } catch (error) {
      return await this.#toLogError(error);
    }
  }

  /** The bytes of a commit. The writer reads them at once, unless they exceed its staging area. */
  #partsOf(frames: readonly Frame[], headBytes: number, paddingBytes: number): readonly Buffer[] {
    const parts = new Array<Buffer>(frames.length + 2);
    parts[0] = this.#head.subarray(0, headBytes);
    for (let at = 0; at < frames.length; at++) parts[at + 1] = frames[at]!.payload ?? PADDINGS[0]!;
    parts[frames.length + 1] = PADDINGS[paddingBytes]!;
    return parts;
  }

  #noteWritten(items: readonly WalItem[], generation: number): void {
    let hasDeletion = false;
    for (const item of items) {
      item.generation = generation;
      hasDeletion ||= deletesRecords(item.type);
    }
    if (hasDeletion) this.#options.onDeletion();
  }

  /** Bytes left in the current WAL file; `isUrgent` includes the reserved ones. */
  #freeBytes(isUrgent: boolean): number {
    if (this.#slot === undefined) return 0;
    const { sizeBytes } = this.#slot;
    const reservedBytes = isUrgent ? 0 : Math.min(RESERVED_BYTES_MAX, sizeBytes * RESERVED_SHARE);
    return sizeBytes - this.#position - reservedBytes;
  }

  async #rotate(sizeBytes: number, isNeeded: boolean): Promise<void> {
    const { slots, makeRoom, onRotated } = this.#options;
    this.#mayLeaveFile = false;
    let slot = await slots.take(sizeBytes, this.#generation + 1, this.#sequence, false).catch((error: unknown) => {
      // A quota does not show in the free space.
      if (isNoRoom(error)) return undefined;
      throw error;
    });
    if (slot === undefined) {
      if (!isNeeded) return;
      await makeRoom();
      // All files may be held by entries that wait for a majority, which may in turn wait for this commit:
      // exceed the limit.
      slot = await slots.take(sizeBytes, this.#generation + 1, this.#sequence, true);
    }
    // A checkpoint would free the last file, although it lacks the frames of owners that have not been notified.
    if (this.#notifying !== undefined) await this.#notifying;
    this.#slot = slot;
    this.#generation++;
    this.#position = 0;
    this.#writer.startAtBlock();
    slots.prepare();
    onRotated();
  }

  async #toLogError(error: unknown): Promise<LogError> {
    if (isNoRoom(error)) {
      // The next commit overwrites the failed one.
      if (this.#slot !== undefined) await this.#writer.startAt(this.#slot.file, this.#position);
      return new LogError('disk-full', `no space left for the write-ahead log: ${error.message}`, { cause: error });
    }
    if (error instanceof LogError && error.reason === 'disk-full') return error;
    const where = this.#slot === undefined ? '' : ` (${this.#slot.path} at ${this.#position})`;
    const message = error instanceof Error ? error.message : String(error);
    this.#failure = new LogError('io-error', `the write-ahead log cannot be written${where}: ${message}`, {
      cause: error,
    });
    this.#options.onFatal(this.#failure);
    return this.#failure;
  }

  /** Fails the queued frames too: without the failed ones, they would leave a gap. */
  #notifyFailed(items: readonly WalItem[], error: LogError): void {
    if (error.reason === 'disk-full') this.#options.onDiskFull(error);
    const failed = [...items, ...this.#pending.takeAll()];
    for (const [owner, owned] of Map.groupBy(failed, (item) => item.owner)) owner.onItemsFailed(owned, error);
  }
}
