import { basename } from 'node:path/posix';
import { DEFAULT_LIMITS } from '../../../src/base/index.ts';
import type { PartitionLog } from '../../../src/log/index.ts';
import type { UnifiedLog } from '../../../src/log/unified-log.ts';
import { EntryKind, type Index } from '../../../src/raft/index.ts';
import type { Machine } from '../../world/machine.ts';
import type { DiskWatcher, FileOperation } from '../../world/watched-disk.ts';
import type { SlowWork } from '../plan/faults.ts';
import type { LogLimits } from '../plan/plan.ts';
import type { LogRot } from './log-rot.ts';
import type { AppendListener, DiskCondition } from './replica-disk.ts';

/** Follows the disk operations of one process: reports rare states, and stalls the operation that a fault waits for. */
export class LogWatch {
  /** The end of a checkpoint was appended, and its file was not left yet. */
  isCheckpointUnsynced = false;
  private readonly machine: Machine;
  private readonly condition: DiskCondition;
  private readonly listener: AppendListener;
  private readonly raftOnlyEntriesMax: number;
  private readonly rot: LogRot;
  private log: UnifiedLog | undefined;
  private checkpointSyncs = 0;
  /** Until the first checkpoint of this process. */
  private followsUnsyncedCheckpoint: boolean;
  private hasCommitted = false;

  constructor(
    machine: Machine,
    condition: DiskCondition,
    listener: AppendListener,
    limits: LogLimits,
    rot: LogRot,
    killed?: LogWatch,
  ) {
    this.machine = machine;
    this.condition = condition;
    this.listener = listener;
    this.rot = rot;
    this.raftOnlyEntriesMax = limits.raftOnlyEntriesMax ?? DEFAULT_LIMITS.raftOnlyEntriesMax;
    this.followsUnsyncedCheckpoint = killed?.isCheckpointUnsynced === true;
  }

  get flushedIndex(): Index {
    return this.log?.entryLog.flushedIndex ?? 0;
  }

  /** Called when the log of the group is recovered. */
  follow(log: PartitionLog): void {
    this.log = log as UnifiedLog;
    log.setStartListener(() => {
      if (this.log!.isBeingCompacted) this.listener.reach('retention overtakes compaction');
    });
  }

  readonly before: DiskWatcher = (operation, path, written) => {
    const work = workOf(operation, path);
    const isCommit = work === 'commit' && written!.bytes.some((byte) => byte !== 0);
    if (isCommit) this.rot.noteWrite(path, written!.position, written!.bytes);
    if (this.log !== undefined) {
      if (isCommit) this.beforeCommit(this.log);
      if (work === 'compaction') this.beforeCompacting(this.log, path);
      if (work === 'checkpoint') this.beforeCheckpoint(operation, path);
    }
    const { stall } = this.condition;
    if (stall === undefined || stall.work !== work) return undefined;
    this.condition.stall = undefined;
    return new Promise((resolve) => {
      this.machine.after(stall.forUs, () => {
        this.machine.settleSoon();
        resolve();
      });
    });
  };

  private beforeCheckpoint(operation: FileOperation, path: string): void {
    if (this.followsUnsyncedCheckpoint)
      this.listener.reach('a checkpoint begins after a kill that left the last one unsynced');
    this.followsUnsyncedCheckpoint = false;
    // An appended checkpoint is synced before and after its end record.
    this.isCheckpointUnsynced = operation === 'sync' && path === 'checkpoint' && ++this.checkpointSyncs % 2 === 0;
    if (this.isCheckpointUnsynced) this.listener.reach('a checkpoint is written but not synced');
  }

  private beforeCompacting({ cleanOffset }: PartitionLog, path: string): void {
    if (this.listener.isLeader) return;
    const isNew = Number.parseInt(basename(path), 10) >= cleanOffset;
    this.listener.reach(isNew ? 'a follower compacts new records' : 'a follower compacts records again');
  }

  private beforeCommit({ segments, entryLog, isBeingCompacted }: UnifiedLog): void {
    const { listener, raftOnlyEntriesMax } = this;
    if (this.followsUnsyncedCheckpoint && !this.hasCommitted)
      listener.reach('a node writes after a kill that left its checkpoint unsynced');
    this.hasCommitted = true;
    if (isBeingCompacted && entryLog.isBeingReplaced) listener.reach('a snapshot replaces a log in compaction');
    const { open } = segments;
    if (open === undefined) return;
    let count = open.raftOnlyEntryCount;
    if (open.sizeBytes === 0 && count >= raftOnlyEntriesMax)
      listener.reach('own entries fill a segment without records');
    if (open.directTo <= open.sizeBytes) return;
    for (const { kind } of entryLog.unflushed()) if (kind !== EntryKind.Data) count++;
    if (count >= raftOnlyEntriesMax) listener.reach('own entries fill a segment that is written directly');
  }
}

function workOf(operation: FileOperation, path: string): SlowWork | undefined {
  if (operation === 'read') return path.endsWith('.log') ? 'read' : undefined;
  if (path.endsWith('.cleaned')) return 'compaction';
  if (path.startsWith('checkpoint')) return 'checkpoint';
  if (path.endsWith('.received')) return 'snapshot';
  return operation === 'write' && path.endsWith('.wal') ? 'commit' : undefined;
}
