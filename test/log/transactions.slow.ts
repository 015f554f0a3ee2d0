import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { DEFAULT_LOG_SETTINGS, type LogManager, type LogSettings, type PartitionLog } from '../../src/log/index.ts';
import { batchHeader, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import type { Entry } from '../../src/raft/index.ts';
import { firstSeed, seedCount } from '../support/seeds.ts';
import { batch, dataEntry, marker, noOp } from './batches.ts';
import { ManualClock } from './manual-clock.ts';
import { logId, openOn } from './opened.ts';
import { receive, send } from './snapshot-parts.ts';
import { type ModelEntry, TransactionModel } from './transaction-model.ts';

const SEEDS = seedCount(24);
const FIRST_SEED = firstSeed();
const STEPS = 140;
const TRANSACTIONAL = 0x10;
/** Every other producer uses transaction.version 2, where a marker raises the epoch. */
const PRODUCERS = [1, 2, 3, 4, 5, 6];

/** One log that lives through everything that can happen to a replica, and the model of what it must answer. */
class Run {
  readonly #random: SeededRandom;
  readonly #disk: SimulatedDisk;
  #clock = new ManualClock();
  readonly #isCompacted: boolean;
  readonly #expires: boolean;
  readonly #settings: Partial<LogSettings>;
  readonly #model = new TransactionModel();
  #manager!: LogManager;
  #log!: PartitionLog;
  /** All entries that were ever appended, by index and term: a crash can bring back what was truncated. */
  readonly #ever = new Map<string, ModelEntry>();
  #replica = 0;
  #term = 1;
  #durableIndex = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#disk = new SimulatedDisk({ random: new SeededRandom(seed, 1) });
    this.#isCompacted = seed % 2 === 0;
    this.#expires = seed % 3 === 0;
    this.#settings = {
      cleanupCompact: this.#isCompacted,
      cleanupDelete: !this.#isCompacted,
      segmentBytesMax: 2_000,
      indexIntervalBytes: 300,
      minCleanableDirtyRatio: 0.01,
      deleteRetentionMs: 100_000,
      retentionMs: -1,
      retentionBytes: seed % 4 === 1 ? 8_000 : -1,
    };
  }

  async run(): Promise<void> {
    await this.#open();
    for (let step = 0; step < STEPS; step++) {
      await this.#step(this.#random.below(100));
      // Retention deletes records in the background.
      this.#model.logStart = this.#log.logStartOffset;
      assert.equal(this.#log.lastStableOffset, this.#model.lastStableOffset, `last stable offset after step ${step}`);
      if (step % 5 === 0) await this.#check();
    }
    await this.#check();
    await this.#manager.close();
  }

  async #step(choice: number): Promise<void> {
    if (choice < 55) await this.#write();
    else if (choice < 70) await this.#end();
    else if (choice < 85) this.#commit(this.#model.commitIndex + this.#random.below(this.#toCommit + 1));
    else if (choice < 88) this.#truncate();
    else if (choice < 91) await this.#restart();
    else if (choice < 93) await this.#moveToNewReplica();
    else if (choice < 97) await this.#maintain();
    else if (choice < 98) await this.#deleteRecords();
    else await this.#check();
  }

  get #toCommit(): number {
    return this.#durableIndex - this.#model.commitIndex;
  }

  async #write(): Promise<void> {
    const producerId = this.#random.below(10) === 0 ? -1 : this.#random.pick(PRODUCERS);
    const { epoch, sequence, isOpen } = this.#model.producer(producerId);
    const transactional = producerId !== -1 && (isOpen || this.#random.below(4) > 0);
    const size = this.#random.below(200);
    await this.#append({
      kind: 'records',
      producerId,
      producerEpoch: producerId === -1 ? -1 : epoch,
      baseSequence: producerId === -1 ? -1 : sequence,
      transactional,
      key: `key ${this.#random.below(8)}`,
      value: `${this.#model.entries.length} `.padEnd(size, 'x'),
    });
  }

  /** Ends the transaction of some producer. Sometimes it has none: the marker then changes only its epoch. */
  async #end(): Promise<void> {
    const open = PRODUCERS.filter((each) => this.#model.producer(each).isOpen);
    const producerId = this.#random.pick(open.length > 0 && this.#random.below(8) > 0 ? open : PRODUCERS);
    await this.#append({
      kind: this.#random.below(2) === 0 ? 'commit' : 'abort',
      producerId,
      producerEpoch: this.#model.producer(producerId).epoch + (producerId % 2),
      baseSequence: -1,
      transactional: true,
      key: '',
      value: '',
    });
  }

  async #append(entry: Omit<ModelEntry, 'term' | 'offset'>): Promise<void> {
    // Memory is limited, and only committed entries can leave it.
    for (let room = this.#manager.waitForRoom(); room !== undefined; room = this.#manager.waitForRoom()) {
      await this.#settle();
      this.#commit(this.#durableIndex);
      await room;
    }
    this.#appendNow(entry);
    if (this.#random.below(3) > 0) await this.#settle();
  }

  #appendNow(fields: Omit<ModelEntry, 'term' | 'offset'>, term = this.#term): void {
    const { entries, nextOffset: offset } = this.#model;
    const entry: ModelEntry = { ...fields, term, offset };
    const index = entries.length + 1;
    const hardState = term > this.#term ? { term, vote: 1, commit: 0 } : undefined;
    const data = entryOf(entry, index);
    this.#term = term;
    entries.push(entry);
    this.#ever.set(`${index} ${term}`, entry);
    this.#log.append([data], hardState);
  }

  #commit(index: number): void {
    this.#model.commitIndex = Math.max(index, this.#model.commitIndex);
    this.#log.commitTo(this.#model.commitIndex);
  }

  /** A new leader replaces entries that are not committed. */
  #truncate(): void {
    const { entries, commitIndex } = this.#model;
    entries.length = commitIndex + this.#random.below(entries.length - commitIndex + 1);
    this.#durableIndex = Math.min(this.#durableIndex, entries.length);
    const none = { producerId: -1, producerEpoch: -1, baseSequence: -1, transactional: false, key: '', value: '' };
    this.#appendNow({ kind: 'no-op', ...none }, this.#term + 1);
  }

  async #restart(): Promise<void> {
    const how = this.#random.below(3);
    if (how === 0) await this.#manager.close();
    else if (how === 1) this.#disk.kill();
    else this.#disk.crash();
    // The timers of the ended process must not run.
    this.#clock = new ManualClock(this.#clock.nowMs);
    await this.#open();
  }

  /** Replaces the log by that of a new replica, which gets a snapshot, and the entries after it. */
  async #moveToNewReplica(): Promise<void> {
    await this.#settle();
    this.#commit(this.#durableIndex);
    if (this.#model.commitIndex === 0) return;
    const snapshot = await send(await this.#log.exportSnapshot());
    const old = this.#log;
    this.#replica++;
    await this.#attach();
    await receive(this.#log, snapshot, { term: this.#term, vote: 1, commit: snapshot.index });
    for (let index = snapshot.index + 1; index <= this.#model.entries.length; index++) {
      const entry = this.#model.entries[index - 1]!;
      this.#log.append([entryOf(entry, index)]);
    }
    await this.#settle();
    this.#log.commitTo(this.#model.commitIndex);
    await this.#manager.delete(old.id);
  }

  /** Retention, compaction and expiry of idle producers. */
  async #maintain(): Promise<void> {
    this.#clock.advance(this.#random.below(120_000));
    await this.#manager.runPeriodicTasks();
  }

  async #deleteRecords(): Promise<void> {
    const { logStart, highWatermark } = this.#model;
    const offset = logStart + this.#random.below(highWatermark - logStart + 1);
    await this.#log.deleteRecordsBefore(offset);
  }

  async #open(): Promise<void> {
    this.#manager = await openOn(this.#disk.mount(), {
      clock: this.#clock,
      tailBytesMax: 20_000,
      walBytesMax: 4 << 16,
      walSlotBytes: 1 << 16,
      producersPerLogMax: 3,
      // Producers without an open transaction are always due.
      ...(this.#expires ? { maintenance: () => ({ producerExpirationMs: 1_000, producerCheckMs: 10_000 }) } : {}),
    });
    await this.#manager.excludeRelease5();
    await this.#attach();
    const { entries, commitIndex } = this.#model;
    const { lastIndex } = this.#log;
    assert.ok(lastIndex >= this.#durableIndex, `${lastIndex} of ${this.#durableIndex} durable entries are there`);
    entries.length = commitIndex;
    for (let index = commitIndex + 1; index <= lastIndex; index++) {
      entries.push(this.#ever.get(`${index} ${this.#log.termAt(index)}`)!);
    }
    this.#durableIndex = lastIndex;
    this.#term = Math.max(1, this.#log.hardState.term, this.#log.lastTerm);
    this.#log.commitTo(commitIndex);
  }

  async #attach(): Promise<void> {
    this.#log = await this.#manager.open(logId(`replica${this.#replica}`), {
      ...DEFAULT_LOG_SETTINGS,
      ...this.#settings,
    });
    const log = this.#log;
    log.setProgressListener({
      onWritten: () => undefined,
      onDurable: (index, term) => {
        if (log === this.#log && this.#model.entries[index - 1]?.term === term) this.#durableIndex = index;
      },
      onFailed: (error) => assert.fail(error),
    });
  }

  /** Waits until everything is on disk. */
  async #settle(): Promise<void> {
    while (this.#log.durableIndex < this.#log.lastIndex) await new Promise((resolve) => setImmediate(resolve));
  }

  async #check(): Promise<void> {
    const [log, model] = [this.#log, this.#model];
    assert.equal(log.highWatermark, model.highWatermark);
    const open = model.transactions.filter(({ endIndex }) => endIndex === undefined);
    assert.deepEqual(
      log.producers
        .list()
        .filter(({ currentTxnStartOffset }) => currentTxnStartOffset !== -1)
        .map(({ producerId, producerEpoch, currentTxnStartOffset: at }) => [producerId, producerEpoch, at])
        .sort(),
      open.map(({ producerId, producerEpoch, firstOffset }) => [producerId, producerEpoch, firstOffset]).sort(),
      'open transactions',
    );
    const from = model.logStart + this.#random.below(model.lastStableOffset - model.logStart + 1);
    const read = await this.#readCommitted(from);
    const visible = model.visibleFrom(from);
    const expected = this.#isCompacted ? withoutCompacted(visible, read) : visible;
    assert.deepEqual(read, expected.map(describe), `read_committed from ${from}`);
  }

  /** Reads like a consumer of Kafka: skips the batches of aborted producers until their markers. */
  async #readCommitted(from: number): Promise<string[]> {
    const log = this.#log;
    const endOffset = log.lastStableOffset;
    const found: string[] = [];
    for (let next = from; next < endOffset;) {
      const bytesMax = 1 + this.#random.below(3_000);
      const read = await log.read({ offset: next, endOffset, bytesMax, atLeastOneBatch: true });
      const aborted = [...(await log.abortedTransactions(next, read.nextOffset))];
      if (!this.#isCompacted) {
        const names = aborted.map(({ producerId, firstOffset }) => `${producerId}@${firstOffset}`);
        assert.deepEqual(new Set(names), this.#model.abortedIn(next, read.nextOffset), `aborted from ${next}`);
        assert.equal(new Set(names).size, names.length);
      }
      aborted.sort((left, right) => left.firstOffset - right.firstOffset);
      const skipped = new Set<number>();
      for (const buffer of read.buffers) {
        for (const at of iterateBatches(buffer)) {
          const producerId = batchHeader.producerId(buffer, at);
          while (aborted.length > 0 && aborted[0]!.firstOffset <= batchHeader.lastOffset(buffer, at)) {
            skipped.add(aborted.shift()!.producerId);
          }
          if (batchHeader.isControl(buffer, at)) skipped.delete(producerId);
          else if (!batchHeader.isTransactional(buffer, at) || !skipped.has(producerId)) {
            for (const { offset, key, value } of readRecords(buffer, at, { uncompressedBytesMax: 1 << 20 }))
              if (offset >= from) found.push(`${offset} ${key} ${value}`);
          }
        }
      }
      read.release();
      if (read.nextOffset === next) break;
      next = read.nextOffset;
    }
    return found;
  }
}

function entryOf(entry: ModelEntry, index: number): Entry {
  const { term, offset: baseOffset, kind, key, value, transactional } = entry;
  if (kind === 'no-op') return noOp(index, term);
  const options = { ...entry, baseOffset, timestamps: [1_000] };
  const data =
    kind === 'records'
      ? batch({ ...options, keys: [key], values: [value], attributes: transactional ? TRANSACTIONAL : 0 })
      : marker(options, kind === 'commit');
  return dataEntry(index, data, term);
}

function describe({ offset, key, value }: ModelEntry): string {
  return `${offset} ${key} ${value}`;
}

/** Leaves out the records that compaction may have removed, because there is a later one with the same key. */
function withoutCompacted(visible: readonly ModelEntry[], read: readonly string[]): readonly ModelEntry[] {
  const found = new Set(read);
  const last = new Map(visible.map((entry) => [entry.key, entry]));
  return visible.filter((entry) => last.get(entry.key) === entry || found.has(describe(entry)));
}

test('readers of any replica see exactly the committed transactions, whatever happens to its log', async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    try {
      await new Run(seed).run();
    } catch (error) {
      throw new Error(`TEST_SEED=${seed} TEST_SEEDS=1 repeats it`, { cause: error });
    }
  }
});
