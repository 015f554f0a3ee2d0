import assert from 'node:assert/strict';
import { setImmediate as tick } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { DEFAULT_LOG_SETTINGS, LogError, type LogManager, type LogSettings } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import type { HardState } from '../../src/raft/index.ts';
import { batch, dataEntry } from './batches.ts';
import { Histories } from './histories.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, logId, openOn } from './opened.ts';
import { allEntries, type SentSnapshot, send } from './snapshot-parts.ts';

const FILE_BYTES = 1 << 16;
const SETTINGS: LogSettings = {
  ...DEFAULT_LOG_SETTINGS,
  retentionMs: -1,
  segmentBytesMax: 60_000,
  writeCaching: { flushMs: 9, flushBytes: 30_000, flushRecords: 1_000 },
};
/** A life that takes more turns of the event loop has stalled. */
const TURNS_MAX = 100_000;

export const FOLLOWER_EVENTS = ['replacements', 'failedWrites', 'snapshots', 'deletions', 'abortsChecked'] as const;

/** One run of the follower's process. */
interface Life {
  readonly clock: ManualClock;
  isOver: boolean;
  /** The log has the committed history up to this index, and perhaps a branch behind it. */
  match: number;
}

/**
 * One seed: the log of a follower through several lives. It gets the committed history as entries and as snapshots,
 * and in between the branches of leaders that fail. Meanwhile its disk fills up, and the power fails. Each life first
 * checks what the lives before have reported as durable.
 */
export class FollowerRun {
  readonly statistics = { replacements: 0, failedWrites: 0, snapshots: 0, deletions: 0, abortsChecked: 0 };
  readonly #seed: number;
  readonly #random: SeededRandom;
  readonly #disk: SimulatedDisk;
  readonly #histories: Histories;
  readonly #durable = { index: 0, term: 0, logStart: 0 };
  #term = 10_000;
  #leader: UnifiedLog | undefined;
  /** One at a time, since a life that is over may still be waiting for its snapshot. */
  #exported: Promise<unknown> = Promise.resolve();

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#seed = seed;
    this.#random = random;
    this.#disk = new SimulatedDisk({ random, delay: () => (random.below(3) === 0 ? tick() : Promise.resolve()) });
    this.#histories = new Histories(random, random.pick([20, 300, 3_000]));
  }

  async run(lives: number): Promise<void> {
    for (let count = 0; count < lives; count++) await this.#runLife(this.#random.below(40));
    await this.#runLife(0);
  }

  async #runLife(steps: number): Promise<void> {
    const [random, disk] = [this.#random, this.#disk];
    const life: Life = { clock: new ManualClock(), isOver: false, match: 0 };
    const end = (): void => {
      life.isOver = true;
    };
    let failure: unknown;
    const fail = (error: unknown): void => {
      if (!life.isOver) failure = error;
      end();
    };
    this.#makeRoom();
    if (steps > 0 && random.below(2) === 0) disk.crashAfter(random.between(1, 600), end);
    this.#live(life, steps, fail).then(end, fail);
    for (let turn = 0; !life.isOver && turn < TURNS_MAX; turn++) {
      if (turn % 4 === 0) life.clock.advance(1);
      await tick();
    }
    if (random.below(2) === 0) disk.kill();
    else disk.crash();
    if (failure !== undefined) throw failure;
    assert.ok(life.isOver, 'all operations end');
  }

  async #live(life: Life, steps: number, onFatal: (error: unknown) => void): Promise<void> {
    const [random, seed] = [this.#random, this.#seed];
    const manager = await openOn(this.#disk.mount(), {
      clock: life.clock,
      random: new SeededRandom(1),
      onFatal,
      defaultSettings: SETTINGS,
      directSegmentWrites: () => seed % 5 !== 0,
      limits: { ...DEFAULT_LIMITS, walErasureDelayMs: 5, walErasureIntervalMs: 20 },
      walSlotBytes: FILE_BYTES,
      walBytesMax: (seed % 2 === 0 ? 16 : 4) * FILE_BYTES,
      tailBytesMax: seed % 3 === 0 ? 1 << 22 : 1 << 18,
    });
    if (seed % 4 !== 0) await manager.excludeRelease5();
    const log = (await manager.open(ID, SETTINGS)) as UnifiedLog;
    life.match = await this.#check(log);
    this.#listen(life, log);
    const fillWal = await openFiller(manager);
    for (let step = 0; step < steps && !life.isOver; step++) {
      this.#changeRoom(life);
      const choice = random.below(32);
      if (choice < 8) this.#follow(life, log);
      else if (choice < 13) this.#branch(life, log);
      else if (choice < 19) await this.#commit(life, log);
      else if (choice < 23) fillWal();
      else if (choice < 25) await this.#install(life, log);
      else if (choice < 27) void manager.checkpoint().catch(() => undefined);
      else if (choice < 29) log.entryLog.carryForward();
      else if (choice < 30) void log.closeSegment().catch(() => undefined);
      else void this.#deleteRecords(life, log).catch(() => undefined);
      for (let turns = random.below(12); turns > 0; turns--) await tick();
    }
    if (!life.isOver && random.below(3) === 0) await manager.close();
  }

  #listen(life: Life, log: UnifiedLog): void {
    const durable = this.#durable;
    log.setProgressListener({
      onWritten: () => undefined,
      onDurable: (index, term) => {
        if (life.isOver) return;
        if (this.#histories.isCommitted(index, term)) durable.index = Math.max(durable.index, index);
        durable.term = Math.max(durable.term, log.durableHardState.term);
      },
      onFailed: () => {
        this.statistics.failedWrites++;
        life.match = Math.min(life.match, log.lastIndex);
      },
    });
  }

  #changeRoom({ clock }: Life): void {
    const [random, disk] = [this.#random, this.#disk];
    if (random.below(10) === 0) {
      disk.capacityBytes = disk.usedBytes;
      disk.refusesWrites = random.below(2) === 0;
    } else if (random.below(3) === 0) {
      this.#makeRoom();
      // Checkpoints are tried again after a second.
      if (random.below(2) === 0) clock.advance(1_000);
    }
  }

  #makeRoom(): void {
    this.#disk.capacityBytes = Number.POSITIVE_INFINITY;
    this.#disk.refusesWrites = false;
  }

  #newHardState(log: UnifiedLog): HardState | undefined {
    return this.#random.below(3) === 0 ? { term: ++this.#term, vote: 1, commit: log.commitIndex } : undefined;
  }

  #follow(life: Life, log: UnifiedLog): void {
    const entries = this.#histories.committed(life.match, life.match + this.#random.between(1, 4));
    if (life.match < log.lastIndex) this.statistics.replacements++;
    life.match += entries.length;
    log.append(entries, this.#newHardState(log), { mayWait: this.#random.below(2) === 0 });
  }

  /** The new branch begins at the committed history, or within the branch that the log has. */
  #branch({ match }: Life, log: UnifiedLog): void {
    const index = this.#random.between(match, log.lastIndex);
    log.append(this.#histories.branch(index, log.termAt(index)!), this.#newHardState(log));
  }

  async #commit({ match }: Life, log: UnifiedLog): Promise<void> {
    log.commitTo(this.#random.below(2) === 0 ? match : this.#random.below(match + 1));
    // After a crash, the state can include entries that the log has yet to get again.
    if (log.commitIndex < log.entryLog.state.trackedIndex) return;
    const { endOffset, open, aborted } = this.#histories.at(log.commitIndex);
    const start = log.logStartOffset;
    assert.equal(log.lastStableOffset, Math.max(start, Math.min(endOffset, ...open.values())), 'last stable offset');
    const expected = aborted.filter(({ lastOffset }) => lastOffset >= start).map(({ firstOffset }) => firstOffset);
    const found = await log.abortedTransactions(start, endOffset);
    assert.deepEqual(
      found.map(({ firstOffset }) => firstOffset),
      expected,
      'aborted transactions',
    );
    this.statistics.abortsChecked += expected.length;
  }

  async #deleteRecords(life: Life, log: UnifiedLog): Promise<void> {
    const offset = Math.min(this.#random.below(log.committedOffset + 1), log.entryLog.writtenOffset);
    await log.deleteRecordsBefore(offset);
    if (life.isOver) return;
    this.#durable.logStart = Math.max(this.#durable.logStart, offset);
    this.statistics.deletions++;
    await log.owner.dropDead();
  }

  async #install(life: Life, log: UnifiedLog): Promise<void> {
    const exported = this.#exported.then(() => this.#export(life.match + this.#random.between(1, 4)));
    this.#exported = exported;
    const sent = await exported;
    if (life.isOver) return;
    let isEnded = false;
    const received = log.resume().then(() => receive(log, sent, this.#newHardState(log)));
    const outcome = received.then(undefined, (error: unknown) => error);
    void outcome.then(() => {
      isEnded = true;
    });
    while (!isEnded && !life.isOver) {
      // As a checkpoint does at any time.
      if (this.#random.below(8) === 0) log.entryLog.carryForward();
      await tick();
    }
    const error = await outcome;
    // Busy: retention is looking for the files of an interrupted copy.
    if (life.isOver || (error instanceof LogError && ['disk-full', 'busy'].includes(error.reason))) return;
    assert.ifError(error);
    life.match = sent.index;
    this.#durable.index = sent.index;
    this.statistics.snapshots++;
  }

  /** A snapshot of the committed history up to at least `index`. */
  async #export(index: number): Promise<SentSnapshot> {
    if (this.#leader === undefined) {
      const disk = new SimulatedDisk({ random: new SeededRandom(1) });
      const options = { clock: new ManualClock(), random: new SeededRandom(1), walSlotBytes: FILE_BYTES };
      this.#leader = (await (await openOn(disk.mount(), options)).open(ID, SETTINGS)) as UnifiedLog;
    }
    const leader = this.#leader;
    leader.append(this.#histories.committed(leader.lastIndex, index));
    await leader.resume();
    leader.commitTo(leader.lastIndex);
    await leader.closeSegment();
    return await send(await leader.exportSnapshot());
  }

  /** Checks a log that was just opened, and returns how far it has the committed history. */
  async #check(log: UnifiedLog): Promise<number> {
    const [histories, durable] = [this.#histories, this.#durable];
    assert.ifError(log.failure);
    let match = log.firstIndex - 1;
    assert.ok(histories.at(match).endOffset <= log.logStartOffset, 'only deleted records are gone');
    for (const entry of await allEntries(log)) {
      assert.ok(histories.follows(entry, log.termAt(entry.index - 1)!), `entry ${entry.index} follows the one before`);
      if (histories.isCommitted(entry.index, entry.term)) match = entry.index;
    }
    assert.ok(match >= durable.index, `all ${durable.index} durable entries are there, not ${match}`);
    assert.ok(log.commitIndex <= match, 'no branch counts as committed');
    assert.ok(log.hardState.term >= durable.term, 'the durable hard state is there');
    assert.ok(log.logStartOffset >= durable.logStart, 'deleted records stay deleted');
    return match;
  }
}

/** Returns a function that fills half a WAL file with the records of another log. */
async function openFiller(manager: LogManager): Promise<() => void> {
  const log = await manager.open(logId('filler'), SETTINGS);
  assert.ifError(log.failure);
  log.setProgressListener({ onWritten() {}, onDurable: (index) => log.commitTo(index), onFailed() {} });
  const values = ['x'.repeat(30_000)];
  return () => void log.append([dataEntry(log.lastIndex + 1, batch({ baseOffset: log.logEndOffset, values }))]);
}

async function receive(log: UnifiedLog, sent: SentSnapshot, hardState: HardState | undefined): Promise<void> {
  const install = await log.installSnapshot(sent.manifest);
  try {
    for (const [at, bytes] of sent.segments.entries()) if (bytes.length > 0) await install.write(at, 0, bytes);
    await install.finish(hardState);
  } finally {
    await install.abort();
  }
}
