import assert from 'node:assert/strict';
import { setImmediate as tick } from 'node:timers/promises';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LIMITS } from '../../src/base/index.ts';
import { DiskError } from '../../src/log/disk/disk.ts';
import { DEFAULT_LOG_SETTINGS, type Disk, LogError, type LogManager, type LogSettings } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import type { Entry } from '../../src/raft/index.ts';
import { batch, dataEntry, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { ID, openOn } from './opened.ts';
import { overridden } from './overridden.ts';
import { allEntries } from './snapshot-parts.ts';

const FILE_BYTES = 1 << 16;
const WRITE_CACHING = { flushMs: 9, flushBytes: 30_000, flushRecords: 1_000 };
/** A life that takes more turns of the event loop has stalled. */
const TURNS_MAX = 50_000;
const STEPS = [
  'append',
  'grow',
  'beginSegment',
  'straddle',
  'commit',
  'replace',
  'failToReplace',
  'carry',
  'checkpoint',
  'raiseStart',
  'flush',
  'seal',
  'sweep',
  'resize',
] as const;
type Step = (typeof STEPS)[number];

/** An entry with its place in a history. */
interface Link {
  readonly entry: Entry;
  readonly previousTerm: number;
  readonly endOffset: number;
}

/** A log, its leaders, and what it has reported as durable. */
class Partition {
  log!: UnifiedLog;
  readonly #random: SeededRandom;
  /** The entries of all leaders, by index and term. */
  readonly #known = new Map<string, Link>();
  /** The log of the present leader. */
  #history: Link[] = [];
  #term = 1;
  #committed = 0;
  /** The history is in the log up to `#match`, and must survive up to `#durable`. */
  #match = 0;
  #durable = 0;
  #start = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  get lags(): boolean {
    return this.#match < this.#history.length;
  }

  /** Sends the next entry of the leader. A new one has about `bytes`; 0: no records. */
  append(bytes = this.#random.pick([0, 100, 4_500, 4_500, 4_500, 5_000, 5_000, 9_000])): void {
    if (!this.lags) this.#extend(bytes);
    const hardState = { term: this.#term, vote: 1, commit: this.log.commitIndex };
    this.log.append([this.#history[this.#match++]!.entry], this.#random.below(4) === 0 ? hardState : undefined);
  }

  #extend(bytes: number): void {
    const [index, term, last] = [this.#history.length + 1, this.#term, this.#history.at(-1)];
    const [name, baseOffset] = [`${index}/${term}`, last?.endOffset ?? 0];
    const values = [name.padEnd(bytes, name)];
    const entry = bytes === 0 ? noOp(index, term) : dataEntry(index, batch({ term, baseOffset, values }), term);
    const link = { entry, previousTerm: last?.entry.term ?? 0, endOffset: baseOffset + Math.sign(bytes) };
    this.#known.set(name, link);
    this.#history.push(link);
  }

  /** Elects a leader that lacks some of the uncommitted entries. */
  replace(): void {
    const kept = Math.max(this.#committed, this.#match - this.#random.pick([1, 1, 2, 3, 9]));
    this.#term++;
    this.#history.length = kept;
    this.#match = Math.min(this.#match, kept);
    this.#durable = Math.min(this.#durable, kept);
    this.append();
  }

  commit(count: number): void {
    this.log.commitTo(Math.min(this.#match, this.log.commitIndex + count));
    this.#committed = Math.max(this.#committed, this.log.commitIndex);
  }

  async raiseStart(): Promise<void> {
    const { log } = this;
    const offset = Math.min(log.committedOffset, log.entryLog.writtenOffset) - this.#random.pick([0, 0, 0, 1]);
    await log.deleteRecordsBefore(offset);
    this.#start = Math.max(this.#start, offset);
  }

  /** Checks a log that was just opened, and continues with it. */
  async adopt(log: UnifiedLog): Promise<void> {
    this.log = log;
    const found = await this.#check();
    // The next leader may have the entries that came back.
    if (this.#match >= this.#committed && this.#random.below(2) === 0) {
      this.#history = found;
      this.#match = found.length;
      this.#term++;
    }
    this.#durable = this.#match;
    log.setProgressListener({
      onWritten: () => undefined,
      onDurable: (index, term) => {
        if (this.#history[index - 1]?.entry.term === term) this.#durable = Math.max(this.#durable, index);
      },
      onFailed: () => {
        this.#match = Math.min(this.#match, log.lastIndex);
      },
    });
  }

  /** Returns the history that the log has. */
  async #check(): Promise<Link[]> {
    const { log } = this;
    assert.ifError(log.failure);
    const found = this.#history.slice(0, log.firstIndex - 1);
    assert.ok((found.at(-1)?.endOffset ?? 0) <= log.logStartOffset, 'only deleted records are gone');
    for (const { index, term, data } of await allEntries(log)) {
      const link = this.#known.get(`${index}/${term}`)!;
      assert.ok(link.entry.data.equals(data), `entry ${index} has its bytes`);
      assert.equal(link.previousTerm, found.at(-1)?.entry.term ?? 0, `entry ${index} follows the one before`);
      found.push(link);
    }
    this.#match = found.findLastIndex((link, at) => link === this.#history[at]) + 1;
    assert.ok(this.#match >= this.#durable, `all ${this.#durable} durable entries are there, not ${this.#match}`);
    assert.ok(log.commitIndex <= Math.min(this.#match, this.#committed), 'only committed entries count as such');
    assert.ok(log.logStartOffset >= this.#start, 'deleted records stay deleted');
    return found;
  }
}

/**
 * One seed: three logs through many short lives. The first gets most steps. Uncommitted entries of the others hold old
 * WAL files, so that several starts replay the same frames, each from another checkpoint.
 */
export class RestartRun {
  directBytes = 0;
  /** The steps so far, for the report of a failure. */
  readonly trace: string[] = [];
  readonly #random: SeededRandom;
  readonly #disk: SimulatedDisk;
  readonly #partitions: readonly Partition[];
  /** Each seed has its own mix of steps. */
  readonly #steps: readonly Step[];
  readonly #walFiles: number;
  #isWalFull = false;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#random = random;
    this.#disk = new SimulatedDisk({ random, delay: () => (random.below(8) === 0 ? tick() : Promise.resolve()) });
    this.#partitions = [0, 1, 2].map(() => new Partition(random));
    this.#steps = STEPS.flatMap((step) => Array<Step>(random.pick([1, 1, 4])).fill(step));
    this.#walFiles = random.pick([8, 32, 256, 256, 256]);
  }

  async run(lives: number): Promise<void> {
    for (let count = 0; count < lives; count++)
      await this.#runLife(this.#plan(count % 3 === 0), this.#random.below(8) === 0);
    await this.#runLife(['grow', 'seal', 'checkpoint'], false);
    await this.#runLife([], false);
  }

  /** Steps that leave remnants in the WAL, or that flush the entries before these, with random ones in between. */
  #plan(leavesRemnants: boolean): Step[] {
    const random = this.#random;
    const some = (...steps: Step[]): Step[] => steps.filter(() => random.below(5) > 0);
    const remnants = some('raiseStart', 'failToReplace', 'carry', 'checkpoint');
    const steps = leavesRemnants
      ? random.pick<Step[]>([
          ['grow', 'flush', 'straddle', ...remnants],
          ['grow', ...some('flush'), 'straddle', ...remnants],
          ['beginSegment', 'straddle', ...remnants],
          ['beginSegment', 'append'],
        ])
      : some(
          random.pick<Step>(['failToReplace', 'sweep']),
          'commit',
          random.pick<Step>(['flush', 'seal', 'sweep']),
          'checkpoint',
        );
    for (let count = random.pick([0, 0, 1, 2, 6]); count > 0; count--)
      steps.splice(random.below(steps.length + 1), 0, random.pick(this.#steps));
    return steps;
  }

  async #runLife(steps: readonly Step[], endsEarly: boolean): Promise<void> {
    const [random, disk, clock] = [this.#random, this.#disk, new ManualClock()];
    let outcome: { readonly error: unknown } | undefined;
    const end = (error?: unknown): void => {
      outcome ??= { error };
    };
    this.#isWalFull = false;
    if (endsEarly) disk.crashAfter(random.between(1, 200), end);
    this.#live(clock, steps, () => outcome !== undefined, end).then(end, end);
    for (let turn = 0; outcome === undefined && turn < TURNS_MAX; turn++) {
      clock.advance(1);
      await tick();
    }
    const how = random.pick(['kill', 'crash'] as const);
    disk[how]();
    this.trace.push(how);
    assert.ok(outcome, 'all operations end');
    if (outcome.error !== undefined) throw outcome.error;
  }

  async #live(
    clock: ManualClock,
    steps: readonly Step[],
    isOver: () => boolean,
    onFatal: (error: unknown) => void,
  ): Promise<void> {
    const [random, settings] = [this.#random, this.#settings()];
    const manager = await openOn(this.#mount(), {
      clock,
      random: new SeededRandom(1),
      onFatal,
      defaultSettings: settings,
      limits: { ...DEFAULT_LIMITS, walErasureDelayMs: 5, walErasureIntervalMs: 20 },
      walSlotBytes: FILE_BYTES,
      walBytesMax: this.#walFiles * FILE_BYTES,
      tailBytesMax: 1 << 18,
    });
    await manager.excludeRelease5();
    for (const [partition, each] of this.#partitions.entries())
      await each.adopt((await manager.open({ ...ID, partition }, settings)) as UnifiedLog);
    for (const step of steps) {
      if (isOver()) return;
      const partition = this.#partitions[random.below(20) === 0 ? random.between(1, 2) : 0]!;
      const { directSegmentBytes } = manager.metrics;
      this.trace.push(`${step} ${partition.log.id.partition}`);
      const done = this.#step(step, manager, partition, isOver).catch(unlessFull).catch(onFatal);
      // Some steps overlap the next one, or the end of the process.
      await (random.below(16) === 0 ? tick() : done);
      this.directBytes += manager.metrics.directSegmentBytes - directSegmentBytes;
      for (const { log } of this.#partitions) assert.ifError(log.failure);
    }
  }

  async #step(step: Step, manager: LogManager, partition: Partition, isOver: () => boolean): Promise<unknown> {
    const [random, { log }] = [this.#random, partition];
    switch (step) {
      case 'append':
        partition.append();
        return await log.resume();
      case 'grow':
        // Enough for a flush of whole blocks, after which batches are written directly.
        log.updateSettings({ ...log.settings, segmentBytesMax: random.pick([40_000, 1 << 20, 1 << 20]) });
        while (partition.lags) partition.append();
        for (let count = 0; count < 2; count++) partition.append(9_000);
        partition.commit(Number.POSITIVE_INFINITY);
        return await untilFlushed(log, isOver);
      case 'beginSegment':
        // With write caching, batches are written directly to a segment that has no committed batch.
        partition.commit(Number.POSITIVE_INFINITY);
        await log.closeSegment();
        await manager.checkpoint();
        log.updateSettings({ ...log.settings, segmentBytesMax: 1 << 20, writeCaching: WRITE_CACHING });
        for (const bytes of [0, 4_500]) partition.append(bytes);
        partition.commit(1);
        return await untilFlushed(log, isOver);
      case 'straddle':
        return await this.#straddle(partition);
      case 'commit':
        return partition.commit(random.pick([1, 1, 2, Number.POSITIVE_INFINITY]));
      case 'replace':
      case 'failToReplace':
        this.#isWalFull = step === 'failToReplace';
        partition.replace();
        return await log.resume().finally(() => {
          this.#isWalFull = false;
        });
      case 'carry':
        log.entryLog.carryForward();
        return await log.resume();
      case 'checkpoint':
        return await manager.checkpoint();
      case 'raiseStart':
        return await partition.raiseStart();
      case 'flush':
        return await log.closeDueSegments();
      case 'seal':
        return await log.closeSegment();
      case 'sweep':
        return await (random.below(2) === 0 ? manager.cleanUp() : manager.runPeriodicTasks());
      case 'resize':
        return log.updateSettings(this.#settings());
    }
  }

  /** Appends entries before and in a new WAL file, which an uncommitted entry of another log holds. */
  async #straddle(partition: Partition): Promise<void> {
    const random = this.#random;
    const others = this.#partitions.filter((each) => each !== partition);
    for (let count = random.between(1, 2); count > 0; count--) partition.append();
    for (const other of others) other.commit(Number.POSITIVE_INFINITY);
    await Promise.all([
      partition.log.resume(),
      ...others.flatMap((other) => [other.log.closeSegment(), other.raiseStart()]),
    ]);
    random.pick(others).append(FILE_BYTES);
    for (let count = random.between(1, 3); count > 0; count--) {
      partition.append();
      await partition.log.resume();
    }
  }

  #settings(): LogSettings {
    const segmentBytesMax = this.#random.pick([8_000, 8_000, 30_000, 1 << 20]);
    return { ...DEFAULT_LOG_SETTINGS, retentionMs: -1, fileDeleteDelayMs: 0, segmentBytesMax };
  }

  #mount(): Disk {
    const mounted = this.#disk.mount();
    const open: Disk['open'] = async (path, options) => {
      const file = await mounted.open(path, options);
      const write: typeof file.write = (...args) =>
        this.#isWalFull ? Promise.reject(new DiskError('ENOSPC', `cannot write ${path}`)) : file.write(...args);
      return path.startsWith('wal/') ? overridden(file, { write }) : file;
    };
    return overridden(mounted, { open });
  }
}

async function untilFlushed(log: UnifiedLog, isOver: () => boolean): Promise<void> {
  await log.resume();
  while (log.segments.isBeingFlushed && !isOver()) await tick();
}

function unlessFull(error: unknown): void {
  if (error instanceof DiskError && error.code === 'ENOSPC') return;
  if (!(error instanceof LogError && error.reason === 'disk-full')) throw error;
}
