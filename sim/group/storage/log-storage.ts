import {
  DamagedRecordsError,
  DiskError,
  LogError,
  type LogId,
  type LogManager,
  type LogRead,
  type LogSettings,
  type PartitionLog,
} from '../../../src/log/index.ts';
import type {
  AppendWork,
  Entry,
  EntryLoad,
  HardState,
  Index,
  MembershipConfig,
  Snapshot,
  Storage,
} from '../../../src/raft/index.ts';
import { checkCause } from '../../run/log-errors.ts';
import { check } from '../../run/violation.ts';
import type { Machine } from '../../world/machine.ts';
import { copiedEntries } from './copied-entries.ts';
import type { EntryLog } from './entry-log.ts';
import type { AppendListener, CommittedBatches, ReplicaStorage } from './replica-disk.ts';

/** Snapshots are transferred in pieces of this size. */
const PIECE_BYTES = 5_000;
/** Assumed size of an entry when retention is set in bytes. */
const RETAINED_ENTRY_BYTES = 1_000;
/** If fewer entries than this should remain, retention removes everything committed. */
const FEW_ENTRIES = 10;
/**
 * Start of a snapshot's data: the state as the checker knows it, and the manifest's length. The manifest and the
 * segments follow.
 */
const STATE_BYTES = 4;
const SNAPSHOT_HEAD_BYTES = 8;

/** Observes each append work when it is passed to the log and when it is durable. */
export interface WorkWitness {
  onHandedOut(work: AppendWork): void;
  onDurable(work: AppendWork): void;
  onFailed(): void;
  hasFlippedSegment(): boolean;
}

/** An append work that is not durable yet, and the number of its append once the log has it. */
interface Pending {
  readonly work: AppendWork;
  append: number | undefined;
}

/** The core's storage over one real log. It does the work of the replication layer, for a single group. */
export class LogStorage implements ReplicaStorage {
  readonly forCore: Storage;
  readonly handedOut: EntryLog;
  readonly startSnapshot: Snapshot;
  readonly startsApplied = true;
  readonly startChanges: readonly Entry[];
  private readonly log: PartitionLog;
  private readonly manager: LogManager;
  private readonly settings: LogSettings;
  private readonly machine: Machine;
  private readonly listener: AppendListener;
  private readonly witness: WorkWitness;
  private readonly pending: Pending[] = [];
  /** A snapshot is being installed; later works wait. */
  private isInstalling = false;
  /** Retention is in progress; nothing more is committed meanwhile. */
  private isCutting = false;
  private committedIndex: Index = 0;
  /** A write failed. The pending works were dropped, although later ones may still be written. */
  private hasFailed = false;
  /** The newest snapshot exported for other nodes. */
  private offered: Snapshot | undefined;
  private isExporting = false;
  /** Replaces the settings of retention during a cut. */
  private limit: Partial<LogSettings> = {};
  private isClosed = false;
  private awaitedMembershipIndex: Index = 0;
  private durableMembershipIndex: Index = 0;

  constructor(
    log: PartitionLog,
    manager: LogManager,
    settings: LogSettings,
    handedOut: EntryLog,
    machine: Machine,
    listener: AppendListener,
    witness: WorkWitness,
  ) {
    this.log = log;
    this.manager = manager;
    this.settings = settings;
    this.handedOut = handedOut;
    this.machine = machine;
    this.listener = listener;
    this.witness = witness;
    const index = log.hardState.commit;
    this.startSnapshot = { index, term: log.termAt(index)!, membership: log.membership, data: listener.stateAt(index) };
    this.startChanges = log.confChangesAfter(log.membershipIndex).filter((change) => change.index <= index);
    this.forCore = coreStorage(log, this.startSnapshot.membership, () => this.newestSnapshot());
    log.commitTo(this.startSnapshot.index);
    log.setProgressListener({
      onWritten: () => {},
      onDurable: () => {
        const { durableAppend } = log;
        this.machine.after(0, () => this.progressed(durableAppend));
      },
      onFailed: (error) => this.failed(error),
    });
  }

  get nextOffset(): number {
    return this.log.logEndOffset;
  }

  get hasRoom(): boolean {
    // The core learns of a failure a moment later. Until then, it must not assign indexes to entries that the log does
    // not take.
    return !this.hasFailed && this.manager.waitForRoom() === undefined;
  }

  append(work: AppendWork): void {
    if (!this.listener.reached('before-write')) return;
    this.handedOut.store(work);
    this.witness.onHandedOut(work);
    const pending: Pending = { work, append: undefined };
    this.pending.push(pending);
    if (!this.isInstalling) this.give(pending);
  }

  committed(index: Index): void {
    this.committedIndex = Math.max(this.committedIndex, index);
    // During an installation or retention, the log differs from what the core assumes, so the index may mean other
    // entries.
    const waits = this.isInstalling || this.isCutting;
    // Compaction can come at any time, and must not take entries that the simulated state machine has yet to read.
    const end = this.settings.cleanupCompact ? this.listener.applied : this.committedIndex;
    if (!waits) this.log.commitTo(Math.min(end, this.log.lastIndex));
  }

  configured(index: Index, membership: MembershipConfig): void {
    if (this.hasFailed) return;
    this.machine.settleSoon();
    // Allowed during retention too, because everything up to here is applied.
    this.log.commitTo(index);
    this.log.setMembership(index, membership);
  }

  /** The log does not report that, so this waits for a later write. */
  get isMembershipDurable(): boolean {
    const index = this.listener.configuredIndex;
    if (index > this.awaitedMembershipIndex && !this.hasFailed && !this.isInstalling) {
      this.awaitedMembershipIndex = index;
      this.machine.settleSoon();
      const note = (): void => {
        this.durableMembershipIndex = index;
      };
      this.log.resume().then(note, () => {
        this.awaitedMembershipIndex = 0;
      });
    }
    return this.durableMembershipIndex >= index;
  }

  /**
   * Applies retention: removes everything committed, or all but about the newest `keepEntries`, as far as it is in full
   * segments.
   */
  compact(snapshot: Snapshot, keepEntries: number): void {
    // Entries that are not applied yet must stay, because the simulated state machine reads them.
    const isBehind = snapshot.index < this.log.commitIndex || this.isCutting || this.isInstalling;
    if (this.hasFailed || isBehind || keepEntries > snapshot.index) return;
    this.retain(
      keepEntries < FEW_ENTRIES ? { retentionMs: 0 } : { retentionBytes: keepEntries * RETAINED_ENTRY_BYTES },
    );
  }

  expireOldest(): void {
    const { closed, sizeBytes } = this.log.extentFrom(0);
    if (closed.length === 0 || this.hasFailed || this.isCutting || !this.settings.cleanupCompact) return;
    this.retain({ retentionBytes: sizeBytes - closed[0]!.sizeBytes });
  }

  private retain(limit: Partial<LogSettings>): void {
    this.isCutting = true;
    this.machine.settleSoon();
    this.limit = limit;
    void this.manager.runPeriodicTasks().then(() => {
      this.limit = {};
      this.log.updateSettings(this.settings);
      this.machine.after(0, () => this.cut());
    });
  }

  /** See LogManager.setCurrentSettings. */
  settingsOf({ topicId }: LogId): LogSettings | undefined {
    return topicId === this.log.id.topicId ? { ...this.settings, ...this.limit } : undefined;
  }

  load(load: EntryLoad, done: (entries: readonly Entry[] | undefined) => void): void {
    const settle = (entries: readonly Entry[] | undefined): void => this.machine.after(0, () => done(entries));
    this.machine.settleSoon();
    Promise.resolve()
      .then(() => copiedEntries(this.log, load.from, load.to, load.bytesMax))
      .then(settle, () => settle(undefined));
  }

  verifyReads(committed: CommittedBatches, fromOffset: number, bytesMax: number, toEnd: boolean): void {
    const { highWatermark, logStartOffset, logEndOffset } = this.log;
    const explain = (): string => {
      return `node ${this.machine.id} has log start ${logStartOffset}, high watermark ${highWatermark}, log end ${logEndOffset}`;
    };
    const isOrdered = logStartOffset <= highWatermark && highWatermark <= logEndOffset;
    check(isOrdered && highWatermark <= committed.nextOffset, 'follower reads up to the commit', explain);
    const offset = Math.min(toEnd ? Math.max(fromOffset, logStartOffset) : fromOffset, highWatermark);
    const verify = (read: LogRead): void => {
      const bytes = Buffer.concat(read.buffers);
      const { nextOffset } = read;
      read.release();
      this.machine.after(0, () => {
        committed.compare(this.machine.id, bytes, offset, nextOffset, highWatermark);
        const goesOn = toEnd && nextOffset < highWatermark && !this.hasFailed && !this.isClosed;
        if (goesOn) this.verifyReads(committed, nextOffset, bytesMax, true);
      });
    };
    const request = { offset, endOffset: highWatermark, bytesMax, atLeastOneBatch: true };
    // Retention may have removed the records.
    const refused = (error: unknown): void => {
      const isExcused = offset < this.log.logStartOffset || this.excusesRead(error);
      this.machine.after(0, () => {
        check(isExcused, 'follower reads up to the commit', () => `${explain()}, but cannot read ${offset}: ${error}`);
      });
    };
    this.machine.settleSoon();
    Promise.resolve()
      .then(() => this.log.read(request))
      .then(verify, refused);
  }

  /** Other checks cover that the log fails only with its disk. */
  private excusesRead(error: unknown): boolean {
    if (this.hasFailed || this.isClosed) return this.listener.excuse('a read fails with its log');
    const isFlip = error instanceof DamagedRecordsError && this.witness.hasFlippedSegment();
    return isFlip && this.listener.excuse('a read meets a flipped bit in a segment');
  }

  /** Called before an orderly stop. Returns false if a snapshot is being installed, which the stop would await. */
  close(): boolean {
    this.isClosed = true;
    return !this.isInstalling;
  }

  private cut(): void {
    if (this.isClosed) return;
    this.isCutting = false;
    this.machine.settleSoon();
    this.committed(this.committedIndex);
  }

  private give(pending: Pending): void {
    const { work } = pending;
    this.machine.settleSoon();
    if (work.snapshot === undefined) {
      if (!work.mayWait) this.log.flushCached();
      pending.append = this.log.append(work.entries, work.hardState, { mayWait: work.mayWait });
      if (pending.append <= this.log.durableAppend)
        this.machine.after(0, () => this.progressed(this.log.durableAppend));
      return;
    }
    this.isInstalling = true;
    this.install(work.snapshot, work.hardState).then(
      () => this.machine.after(0, () => this.installed(pending)),
      (error: unknown) => this.machine.after(0, () => this.notInstalled(error)),
    );
  }

  private async install(snapshot: Snapshot, hardState: HardState | undefined): Promise<void> {
    const { manifest, segments } = unpackSnapshot(snapshot.data);
    const install = await this.log.installSnapshot(manifest);
    try {
      let at = 0;
      for (const [segment, { sizeBytes }] of install.segments.entries()) {
        for (let position = 0; position < sizeBytes; position += PIECE_BYTES) {
          const end = Math.min(position + PIECE_BYTES, sizeBytes);
          await install.write(segment, position, segments.subarray(at + position, at + end));
        }
        at += sizeBytes;
      }
      await install.finish(hardState);
    } catch (error) {
      await install.abort();
      throw error;
    }
  }

  private installed(pending: Pending): void {
    if (this.hasFailed) return;
    this.isInstalling = false;
    pending.append = this.log.append(pending.work.entries);
    this.committed(this.committedIndex);
    for (const next of this.pending) {
      if (next.append !== undefined) continue;
      this.give(next);
      if (this.isInstalling) break;
    }
    this.machine.settleSoon();
    this.progressed(this.log.durableAppend);
  }

  /** Handled like any failed write: the core restarts from what the disk has. */
  private notInstalled(error: unknown): void {
    if (!(error instanceof LogError || error instanceof DiskError)) throw error;
    this.failed(error);
  }

  private failed(error: Error): void {
    this.hasFailed = true;
    this.witness.onFailed();
    this.machine.after(0, () => {
      checkCause(this.machine.id, error);
      this.listener.failed();
    });
  }

  /** Reports the works of all appends up to this number as durable. */
  private progressed(durableAppend: number): void {
    if (this.hasFailed) return;
    const works: AppendWork[] = [];
    for (let next = this.pending[0]; next !== undefined; next = this.pending[0]) {
      if (next.append === undefined || next.append > durableAppend) break;
      works.push(next.work);
      this.pending.shift();
    }
    for (const work of works) this.witness.onDurable(work);
    if (works.length === 0 || !this.listener.reached('after-sync')) return;
    const isAhead = works.some(({ entries }) => (entries.at(-1)?.index ?? 0) > this.committedIndex);
    if (isAhead && !this.listener.isLeader) this.listener.reach('a follower stores entries that are not committed');
    for (const work of works) this.listener.durable(work);
  }

  private newestSnapshot(): Snapshot | undefined {
    const { offered, log } = this;
    if (offered !== undefined && offered.index >= Math.max(log.firstIndex - 1, log.membershipIndex)) return offered;
    if (!this.isExporting && !this.hasFailed) {
      this.isExporting = true;
      this.machine.settleSoon();
      this.export().then(
        (snapshot) => {
          this.offered = snapshot;
          this.isExporting = false;
        },
        () => {
          this.isExporting = false;
        },
      );
    }
    return undefined;
  }

  private async export(): Promise<Snapshot> {
    const snapshot = await this.log.exportSnapshot();
    const { index, term, membership } = snapshot;
    try {
      const pieces: Buffer[] = [];
      for (const [segment, { sizeBytes }] of snapshot.segments.entries()) {
        for (let position = 0; position < sizeBytes; position += PIECE_BYTES) {
          pieces.push(await snapshot.read(segment, position, Math.min(PIECE_BYTES, sizeBytes - position)));
        }
      }
      const data = packSnapshot(this.listener.stateAt(index), snapshot.manifest, pieces);
      return { index, term, membership, data };
    } finally {
      snapshot.release();
    }
  }
}

function packSnapshot(state: Buffer, manifest: Buffer, pieces: readonly Buffer[]): Buffer {
  const head = Buffer.alloc(SNAPSHOT_HEAD_BYTES);
  state.copy(head);
  head.writeUInt32BE(manifest.length, STATE_BYTES);
  return Buffer.concat([head, manifest, ...pieces]);
}

function unpackSnapshot(data: Buffer): { readonly manifest: Buffer; readonly segments: Buffer } {
  const end = SNAPSHOT_HEAD_BYTES + data.readUInt32BE(STATE_BYTES);
  return { manifest: data.subarray(SNAPSHOT_HEAD_BYTES, end), segments: data.subarray(end) };
}

function coreStorage(
  log: PartitionLog,
  membership: MembershipConfig,
  newestSnapshot: () => Snapshot | undefined,
): Storage {
  const { hardState } = log;
  return {
    initialState: () => ({ hardState, membership }),
    get firstIndex() {
      return log.firstIndex;
    },
    get lastIndex() {
      return log.lastIndex;
    },
    term: (index) => log.termAt(index),
    // Entries that are not in memory are requested by the core with a load.
    entries: (from, to, bytesMax) => {
      const entries = log.entriesInMemory(from, to, bytesMax);
      // Never released, since a message may be in transit for any length of time.
      if (entries !== undefined) log.hold(entries);
      return entries;
    },
    confChangeHistory: () => log.confChangeHistory(),
    snapshot: newestSnapshot,
  };
}
