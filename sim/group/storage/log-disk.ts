import { type Logger, silentLogger } from '../../../src/base/index.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type Disk,
  DiskError,
  LogError,
  type LogId,
  type LogManager,
  type LogSettings,
  openLogManager,
  type PartitionLog,
} from '../../../src/log/index.ts';
import type { AppendWork, Index, Term } from '../../../src/raft/index.ts';
import { checkCause } from '../../run/log-errors.ts';
import { check } from '../../run/violation.ts';
import { SimulatedDisk } from '../../world/disk.ts';
import type { Machine } from '../../world/machine.ts';
import type { SeededRandom } from '../../world/random.ts';
import { watchedDisk } from '../../world/watched-disk.ts';
import { explainRecovery } from '../checks/recovery-check.ts';
import type { GroupStart } from '../group-start.ts';
import type { RotPlace, UnsyncedFate } from '../plan/faults.ts';
import type { Plan } from '../plan/plan.ts';
import { copiedEntries } from './copied-entries.ts';
import { EntryLog } from './entry-log.ts';
import { LogRot } from './log-rot.ts';
import { LogStorage } from './log-storage.ts';
import { LogWatch } from './log-watch.ts';
import { NeighbourLogs } from './neighbour-logs.ts';
import type { AppendListener, DiskCondition, ReplicaDisk, ReplicaStorage } from './replica-disk.ts';

const LOG_ID: LogId = { topic: 'simulated', topicId: 'c2ltdWxhdGVkLWxvZw', partition: 0 };
const FILE_DELETE_DELAY_MS = 200;
const HANG_POLL_US = 10_000;
/** A server that cannot start because its disk is full or fails is restarted after this time. */
const RESTART_US = 50_000;
/** A crash within a disk operation happens within this many operations. */
const CRASH_OPERATIONS_MAX = 10;

/** Wrappers that tests put around the log and around its disk. */
export interface LogBugs {
  readonly log?: (log: PartitionLog) => PartitionLog;
  readonly disk?: (disk: Disk) => Disk;
}

/** A machine's disk with the real log on it. It loses, tears and damages data and fails like `SimulatedDisk`. */
export class LogDisk implements ReplicaDisk {
  readonly condition: DiskCondition;
  durable = new EntryLog();
  /** Append works passed to the log and not reported durable, oldest first. */
  unsynced: AppendWork[] = [];
  private readonly plan: Plan;
  private readonly random: SeededRandom;
  private start: Pick<GroupStart, 'entries' | 'hardState'> | undefined;
  private readonly simulated: SimulatedDisk;
  private readonly bugs: LogBugs;
  private machine: Machine | undefined;
  private readonly neighbours = new NeighbourLogs();
  /** The process that has recovered the log. */
  private running: { manager: LogManager; storage: LogStorage; listener: AppendListener } | undefined;
  private watch: LogWatch | undefined;
  /** How the last process has ended. */
  private lastEnd: 'power' | 'kill' | 'orderly' = 'power';
  private readonly flips: LogRot;
  /** That of the last start. */
  private listener: AppendListener | undefined;
  /** The next start deletes the log. */
  private isErased = false;
  /** Whether a write failed since the last start. */
  private hasFailed = false;
  /** The process has reported an error that prevents the checkpoint of an orderly stop. */
  private lacksLastCheckpoint = false;

  constructor(plan: Plan, random: SeededRandom, start: GroupStart | undefined, bugs: LogBugs = {}) {
    this.bugs = bugs;
    this.plan = plan;
    this.random = random;
    this.start = start;
    this.simulated = new SimulatedDisk({ random, delay: () => this.delay() });
    this.flips = new LogRot(this.simulated, random);
    this.condition = conditionOf(this.simulated);
  }

  get flushedIndex(): Index {
    return this.watch?.flushedIndex ?? 0;
  }

  open(machine: Machine, listener: AppendListener, done: (storage: ReplicaStorage | undefined) => void): void {
    this.machine = machine;
    this.listener = listener;
    this.lacksLastCheckpoint = false;
    machine.settleSoon();
    // Leaves the promise chain, so that errors thrown by `done` reach the run and not the log.
    const settle = (action: () => void): void => machine.after(0, action);
    this.recover(machine, listener).then(
      (storage) => settle(() => done(storage)),
      (error: unknown) => settle(() => this.failedToOpen(error, machine, listener, done)),
    );
  }

  crash(fate: UnsyncedFate): void {
    this.running = undefined;
    this.lastEnd = fate === 'all-kept' ? 'kill' : 'power';
    if (fate === 'all-kept') this.simulated.kill();
    else this.simulated.crash();
  }

  close(done: () => void): void {
    const { running, machine } = this;
    this.running = undefined;
    if (running?.storage.close() !== true) {
      done();
      return;
    }
    machine!.settleSoon();
    void running.manager.close().then(() => {
      machine!.after(0, () => {
        const isClean = !this.lacksLastCheckpoint && !this.hasFailed;
        done();
        if (isClean) this.lastEnd = 'orderly';
      });
    });
  }

  addNeighbour(): void {
    if (this.running === undefined) return;
    this.machine!.settleSoon();
    void this.neighbours.create(this.running.manager, this.machine!, this.running.listener);
  }

  crashSoon(onCrash: () => void): boolean {
    this.simulated.crashAfter(this.random.between(1, CRASH_OPERATIONS_MAX), onCrash);
    return true;
  }

  erase(term: Term): void {
    this.isErased = true;
    this.start = { entries: [], hardState: { term, vote: 0, commit: 0 } };
    this.durable = new EntryLog();
    this.unsynced = [];
  }

  rot(place: RotPlace | 'last-write'): boolean {
    if (place === 'last-write') return this.flips.flipLastWrite();
    const hit = this.flips.flip(place);
    if (hit === 'segment') this.listener?.reach('a bit flips in a segment');
    if (hit === 'index') this.listener?.reach('a bit flips in an index');
    return hit !== undefined;
  }

  private async recover(machine: Machine, listener: AppendListener): Promise<ReplicaStorage | undefined> {
    const { limits, group } = this.plan;
    const { compactionMs } = limits;
    const watch = new LogWatch(
      machine,
      this.condition,
      listener,
      limits,
      this.flips,
      this.lastEnd === 'kill' ? this.watch : undefined,
    );
    this.watch = watch;
    const disk = watchedDisk(this.simulated.mount(), watch.before);
    const settings = {
      ...DEFAULT_LOG_SETTINGS,
      segmentBytesMax: limits.segmentBytesMax,
      indexIntervalBytes: limits.indexIntervalBytes,
      retentionMs: -1,
      fileDeleteDelayMs: FILE_DELETE_DELAY_MS,
      cleanupCompact: compactionMs !== undefined,
      minCleanableDirtyRatio: 0.1,
      writeCaching: group.caching && { flushMs: group.caching.flushMs, flushBytes: 20_000, flushRecords: 1_000 },
    };
    // Damage of the last write looks like a torn one, unless an orderly stop has followed it.
    const looksTorn = this.lastEnd !== 'orderly' && this.flips.isInLastWrite();
    let fatal: LogError | undefined;
    const manager = await openLogManager({
      disk: this.bugs.disk?.(disk) ?? disk,
      clock: machine.clock,
      random: machine.random,
      logger: this.logger(),
      onFatal: (error) => {
        fatal = error;
        machine.after(0, () => {
          checkCause(machine.id, error);
          listener.failed();
        });
      },
      defaultSettings: settings,
      yieldsToCommits: true,
      tailBytesMax: limits.tailBytesMax,
      walBytesMax: limits.walSlots * limits.walSlotBytes,
      walSlotBytes: limits.walSlotBytes,
      openFilesMax: limits.openFilesMax,
      raftOnlyEntriesMax: limits.raftOnlyEntriesMax,
      maintenance: () => (compactionMs === undefined ? {} : { cleanerBackoffMs: compactionMs }),
      defer: (callback) => machine.after(0, () => letGo(machine, callback)),
    });
    // Node 1 keeps the format of a cluster that can still go back to release 0.5.
    if (machine.id !== 1) await manager.excludeRelease5();
    if (this.isErased) await manager.delete(LOG_ID);
    this.isErased = false;
    // Compaction and retention wait until the replica has read the log.
    const settingsOf = (id: LogId): LogSettings | undefined => this.running?.storage.settingsOf(id);
    manager.setCurrentSettings(async () => settingsOf);
    const opened = await manager.open(LOG_ID, settings);
    const log = this.bugs.log?.(opened) ?? opened;
    if (log.failure !== undefined) throw log.failure;
    const recovered = await readAll(log);
    const difference =
      explainRecovery(this.durable, this.unsynced, recovered, this.hasFailed) ??
      (await this.neighbours.explainLoss(manager));
    if (difference !== undefined && looksTorn && this.flips.explains(recovered, this.unsynced, this.hasFailed)) {
      listener.excuse('damage of the last write counts as a torn write');
      return undefined;
    }
    check(difference === undefined, 'recovery keeps what was synced', () => `node ${machine.id}: ${difference}`);
    const { isPending } = this.flips;
    this.flips.recovered(recovered);
    if (isPending && !this.flips.isPending) listener.reach('a log is recovered in spite of a flipped bit');
    this.durable = recovered;
    this.unsynced = [];
    this.hasFailed = false;
    await this.found(log);
    if (fatal !== undefined) throw fatal;
    const storage = this.storage(log, manager, settings, machine, listener);
    this.running = { manager, storage, listener };
    watch.follow(opened);
    return storage;
  }

  private logger(): Logger {
    return {
      ...silentLogger,
      error: ({ event }) => {
        this.lacksLastCheckpoint ||= event === 'unclean close';
      },
      fatal: () => {
        this.lacksLastCheckpoint = true;
      },
    };
  }

  /** Writes the initial entries or term at the first start of a replica, again if an earlier attempt did not complete. */
  private async found(log: PartitionLog): Promise<void> {
    const { start } = this;
    if (start === undefined) return;
    const { entries, hardState } = start;
    if (log.lastIndex >= entries.length && log.hardState.term >= hardState.term) return;
    const work = { hardState, mustSync: true, mayWait: false, snapshot: undefined, entries, responses: [] };
    this.unsynced.push(work);
    await new Promise<void>((resolve, reject) => {
      log.setProgressListener({
        onWritten: () => {},
        onDurable: (index) => index >= entries.length && resolve(),
        onFailed: (error) => {
          this.hasFailed = true;
          reject(error);
        },
      });
      log.append(entries, hardState);
    });
    this.noteDurable(work);
    this.unsynced = [];
  }

  private noteDurable(work: AppendWork): void {
    this.durable.store(work);
    this.flips.noteDurable(work);
  }

  private storage(
    log: PartitionLog,
    manager: LogManager,
    settings: LogSettings,
    machine: Machine,
    listener: AppendListener,
  ): LogStorage {
    const onDurable = (work: AppendWork): void => {
      this.noteDurable(work);
      this.unsynced.shift();
    };
    const onHandedOut = (work: AppendWork): void => {
      this.unsynced.push(work);
    };
    const onFailed = (): void => {
      this.hasFailed = true;
    };
    const witness = { onHandedOut, onDurable, onFailed, hasFlippedSegment: () => this.flips.isInSegment() };
    return new LogStorage(log, manager, settings, this.durable.copy(), machine, listener, witness);
  }

  private failedToOpen(
    error: unknown,
    machine: Machine,
    listener: AppendListener,
    done: (storage: ReplicaStorage | undefined) => void,
  ): void {
    if (!(error instanceof LogError || error instanceof DiskError)) throw error;
    checkCause(machine.id, error);
    const isDamaged = error instanceof LogError && error.reason === 'damaged';
    if (isDamaged && this.flips.isPending) {
      listener.excuse('a log with a flipped bit refuses to start');
      done(undefined);
      return;
    }
    check(!isDamaged, 'recovery keeps what was synced', () => {
      return `node ${machine.id} finds damage where nothing was damaged: ${error.message}`;
    });
    this.simulated.kill();
    machine.after(RESTART_US, () => this.open(machine, listener, done));
  }

  private delay(): Promise<void> {
    return new Promise((resolve) => this.wait(this.operationTimeUs(), resolve));
  }

  private wait(delayUs: number, resolve: () => void): void {
    this.machine!.after(delayUs, () => {
      if (this.condition.isHung) {
        this.wait(HANG_POLL_US, resolve);
      } else {
        this.machine!.settleSoon();
        resolve();
      }
    });
  }

  private operationTimeUs(): number {
    const { syncUs, syncUsMax } = this.plan.storage;
    return this.random.heavyTailed(syncUs / 2, syncUsMax / 2) + this.condition.delayUs;
  }
}

function letGo(machine: Machine, callback: () => void): void {
  machine.settleSoon();
  callback();
}

function conditionOf(disk: SimulatedDisk): DiskCondition {
  return {
    delayUs: 0,
    isHung: false,
    get failsNextSync() {
      return disk.failsNextSync;
    },
    set failsNextSync(fails: boolean) {
      disk.failsNextSync = fails;
    },
    set refusesOverwrites(refuses: boolean) {
      disk.refusesWrites = refuses;
    },
    get isFull() {
      return disk.capacityBytes !== Number.POSITIVE_INFINITY;
    },
    set isFull(isFull: boolean) {
      disk.capacityBytes = isFull ? disk.usedBytes : Number.POSITIVE_INFINITY;
    },
  };
}

/** Reads everything in a log. */
async function readAll(log: PartitionLog): Promise<EntryLog> {
  const result = new EntryLog();
  const index = log.firstIndex - 1;
  result.restart({ ...result.snapshot, index, term: log.termAt(index)! });
  result.hardState = log.hardState;
  for (let index = log.firstIndex; index <= log.lastIndex;) {
    const entries = await copiedEntries(log, index, log.lastIndex + 1, Number.POSITIVE_INFINITY);
    result.append(entries);
    index += entries.length;
  }
  return result;
}
