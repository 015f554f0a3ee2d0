import type { Limits } from '../../base/index.ts';
import { batchHeader, ControlType, readControlRecord } from '../../protocol/index.ts';
import type { Index } from '../../raft/index.ts';
import type { ActiveProducer, ProducerStates, SequenceCheck } from '../record-log.ts';
import type { Offset, ProducerId, TimestampMs } from '../types.ts';
import type { LimitedProducers, ProducerLimit } from './producer-limit.ts';
import {
  BATCH_FIELDS,
  BATCHES_KEPT,
  BatchField,
  FIELDS,
  Field,
  incrementSequence,
  lastSequenceAt,
  lastSequenceOf,
  type ProducerFacts,
  type ProducerFactsById,
  toActiveProducer,
} from './producer-state.ts';

const NO_PRODUCER = -1;

export type TableLimit = Pick<ProducerLimit, 'perLogMax' | 'nowMs' | 'changed'>;

interface Undo {
  readonly index: Index;
  readonly producerId: ProducerId;
  readonly before: ProducerFacts | undefined;
  next: Undo | undefined;
}

/** The end of a transaction, from its control batch. */
export interface TransactionEnd {
  readonly producerId: ProducerId;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly aborted: boolean;
}

/** Changes of a log's producers for a checkpoint. */
export interface ProducerChanges {
  /** True: `producers` is complete, and all others are forgotten. */
  readonly isAll: boolean;
  /** The state of each; undefined for one that is forgotten. */
  readonly producers: readonly (readonly [ProducerId, ProducerFacts | undefined])[];
}

/** Producers checked for expiry before other work gets its turn, if it is due. */
const PRODUCERS_A_PIECE = 256;

// Shared by the thousands of logs that have no producers, or no changes. Nothing is ever added to them.
const NO_PRODUCERS = new Map<ProducerId, ProducerFacts>();
const NO_CHANGES = new Set<ProducerId>();

/** States with one to five batches. A copy has its final length and takes large numbers, so it is allocated only once. */
const BLANK_FACTS = Array.from({ length: BATCHES_KEPT }, (_, at) =>
  Array.from({ length: FIELDS + (at + 1) * BATCH_FIELDS }, () => Number.MAX_SAFE_INTEGER),
);

const SEQUENCE_OK: SequenceCheck = { kind: 'ok' };
const SEQUENCE_OK_IN_TRANSACTION: SequenceCheck = { kind: 'ok', inTransaction: true };

/**
 * The idempotent and transactional producers of one log, derived from its batches (Kafka's ProducerStateManager;
 * KIP-98). Updated in the same step as each append; uncommitted changes can be undone.
 *
 * At its limits, the table forgets the producer that has been idle longest, unless it has an open transaction. To its
 * client that is the same as expiry: the next batch is accepted whatever its sequence, and a late retry of a stored one
 * would be stored again.
 */
export class ProducerTable implements ProducerStates, LimitedProducers {
  readonly #limit: TableLimit;
  readonly #limits: Limits;
  /** Producers in the order of their last append. */
  #producers = NO_PRODUCERS;
  /** The ends of the list that undoes the appends above the commit index. */
  #oldestUndo: Undo | undefined;
  #newestUndo: Undo | undefined;
  /** Producers whose committed state differs from the last checkpoint; undefined: the next one takes all. */
  #changed: Set<ProducerId> | undefined;

  constructor(limit: TableLimit, limits: Limits) {
    this.#limits = limits;
    this.#limit = limit;
  }

  checkSequence(
    producerId: ProducerId,
    producerEpoch: number,
    baseSequence: number,
    lastSequence: number,
  ): SequenceCheck {
    const facts = this.#producers.get(producerId);
    if (facts === undefined) return SEQUENCE_OK;
    const knownEpoch = facts[Field.Epoch]!;
    if (producerEpoch === knownEpoch) {
      for (let at = FIELDS; at < facts.length; at += BATCH_FIELDS) {
        if (facts[at + BatchField.FirstSequence] !== baseSequence || lastSequenceAt(facts, at) !== lastSequence)
          continue;
        return {
          kind: 'duplicate',
          baseOffset: facts[at + BatchField.BaseOffset]!,
          appendTimeMs: facts[at + BatchField.TimestampMs]!,
          lastIndex: facts[at + BatchField.Index]!,
        };
      }
    }
    if (producerEpoch < knownEpoch) {
      const message = `Producer ${producerId} has epoch ${producerEpoch}, but epoch ${knownEpoch} was seen already`;
      return { kind: 'invalid-producer-epoch', message };
    }
    // A marker may be all that is known of the epoch.
    const startsOver = producerEpoch > knownEpoch || facts.length === FIELDS;
    const expected = startsOver ? 0 : incrementSequence(lastSequenceOf(facts), 1);
    if (baseSequence === expected) return isOpen(facts) ? SEQUENCE_OK_IN_TRANSACTION : SEQUENCE_OK;
    const message = `Producer ${producerId} sent sequence ${baseSequence} where ${expected} was due`;
    return { kind: 'out-of-order-sequence', message };
  }

  find(producerId: ProducerId): ActiveProducer | undefined {
    const facts = this.#producers.get(producerId);
    return facts === undefined ? undefined : toActiveProducer(producerId, facts);
  }

  list(): readonly ActiveProducer[] {
    return Array.from(this.#producers, ([producerId, facts]) => toActiveProducer(producerId, facts));
  }

  get size(): number {
    return this.#producers.size;
  }

  hasOpenTransaction(producerId: ProducerId): boolean {
    const facts = this.#producers.get(producerId);
    return facts !== undefined && isOpen(facts);
  }

  /** Applies an appended batch. Returns the transaction that it ended, if it is an end marker. */
  append(index: Index, batch: Buffer, nowMs = this.#limit.nowMs()): TransactionEnd | undefined {
    const producerId = batchHeader.exactProducerId(batch, 0);
    if (producerId === NO_PRODUCER) return undefined;
    const before = this.#producers.get(producerId);
    this.#addUndo({ index, producerId, before, next: undefined });
    if (batchHeader.isControl(batch, 0)) return this.#appendMarker(producerId, before, batch, nowMs);
    const producerEpoch = batchHeader.producerEpoch(batch, 0);
    const baseOffset = batchHeader.baseOffset(batch, 0);
    const timestampMs = batchHeader.maxTimestamp(batch, 0);
    const openedAt = before?.[Field.TxnStartOffset] ?? -1;
    const txnStartOffset = batchHeader.isTransactional(batch, 0) && openedAt === -1 ? baseOffset : openedAt;
    const kept = before !== undefined && before[Field.Epoch] === producerEpoch ? before.length : FIELDS;
    // If five batches are stored already, the oldest is dropped.
    const skipped = kept === FIELDS + BATCHES_KEPT * BATCH_FIELDS ? BATCH_FIELDS : 0;
    const facts = BLANK_FACTS[(kept - skipped - FIELDS) / BATCH_FIELDS]!.slice();
    facts[Field.Epoch] = producerEpoch;
    facts[Field.CoordinatorEpoch] = before?.[Field.CoordinatorEpoch] ?? -1;
    facts[Field.TxnStartOffset] = txnStartOffset;
    facts[Field.LastTimestampMs] = Math.max(timestampMs, nowMs);
    for (let at = FIELDS + skipped; at < kept; at++) facts[at - skipped] = before![at]!;
    const added = facts.length - BATCH_FIELDS;
    facts[added + BatchField.FirstSequence] = batchHeader.baseSequence(batch, 0);
    facts[added + BatchField.BaseOffset] = baseOffset;
    facts[added + BatchField.LastOffsetDelta] = batchHeader.lastOffset(batch, 0) - baseOffset;
    facts[added + BatchField.TimestampMs] = timestampMs;
    facts[added + BatchField.Index] = index;
    this.#setNewest(producerId, facts);
    return undefined;
  }

  /** Appends at or below `index` can no longer be undone. */
  commitTo(index: Index): void {
    let undo = this.#oldestUndo;
    for (; undo !== undefined && undo.index <= index; undo = undo.next) this.#noteChanged(undo.producerId);
    this.#oldestUndo = undo;
    if (undo === undefined) this.#newestUndo = undefined;
  }

  /** Undoes the appends from `index` on. */
  truncateFrom(index: Index): void {
    const all = [...this.#undos()];
    while (all.length > 0 && all.at(-1)!.index >= index) {
      const { producerId, before } = all.pop()!;
      if (before === undefined) this.#forget(producerId);
      else this.#set(producerId, before);
    }
    this.#oldestUndo = all[0];
    this.#newestUndo = all.at(-1);
    if (this.#newestUndo !== undefined) this.#newestUndo.next = undefined;
  }

  #addUndo(undo: Undo): void {
    if (this.#newestUndo === undefined) this.#oldestUndo = undo;
    else this.#newestUndo.next = undo;
    this.#newestUndo = undo;
  }

  *#undos(): Generator<Undo> {
    for (let undo = this.#oldestUndo; undo !== undefined; undo = undo.next) yield undo;
  }

  /** All producers as they were at the commit index. */
  committed(): ProducerFactsById {
    if (this.#oldestUndo === undefined) return new Map(this.#producers);
    const producers = new Map(this.#producers);
    for (const [producerId, before] of this.#beforeUndo()) {
      if (before === undefined) producers.delete(producerId);
      else producers.set(producerId, before);
    }
    return producers;
  }

  /**
   * Returns the producers whose state at the commit index has changed since the last call, or all of them. Takes time
   * for each, but copies nothing: states are immutable, so the caller can process them later.
   */
  takeChanges(all: boolean): ProducerChanges {
    const changed = all ? undefined : this.#changed;
    this.#changed = NO_CHANGES;
    const isEmpty =
      changed === undefined ? this.#producers.size === 0 && this.#oldestUndo === undefined : changed.size === 0;
    if (isEmpty) return { isAll: changed === undefined, producers: [] };
    const before = this.#beforeUndo();
    const producers: (readonly [ProducerId, ProducerFacts | undefined])[] = [];
    // A producer may be forgotten after the marker of its transaction, while that is not committed.
    const forgotten = changed === undefined ? [...before.keys()].filter((id) => !this.#producers.has(id)) : [];
    for (const producerId of changed ?? [...this.#producers.keys(), ...forgotten]) {
      const facts = before.has(producerId) ? before.get(producerId) : this.#producers.get(producerId);
      if (facts !== undefined || changed !== undefined) producers.push([producerId, facts]);
    }
    return { isAll: changed === undefined, producers };
  }

  /** Replaces all producers. This cannot be undone by a truncation. */
  load(producers: ProducerFactsById): void {
    this.clear();
    if (producers.size > this.#limit.perLogMax) {
      for (const [producerId, facts] of producers) this.#setNewest(producerId, facts);
      return;
    }
    if (producers.size > 0) this.#producers = new Map(producers);
    this.#limit.changed(this, producers.size);
  }

  clear(): void {
    this.#limit.changed(this, -this.#producers.size);
    // `expire` may be going through them.
    if (this.#producers.size > 0) this.#producers.clear();
    this.#changed = undefined;
    this.#oldestUndo = undefined;
    this.#newestUndo = undefined;
  }

  /**
   * Forgets producers without an open transaction whose last write was before `beforeMs` (producer.id.expiration.ms).
   * Yields between pieces of the work.
   */
  *expire(beforeMs: TimestampMs): Generator<void> {
    // Producers that write meanwhile move to the end of the map.
    let left = this.#producers.size;
    for (const [producerId, facts] of this.#producers) {
      if (isExpired(facts, beforeMs)) this.#drop(producerId);
      if (--left <= 0) return;
      if (left % PRODUCERS_A_PIECE === 0) yield;
    }
  }

  idleSinceMs(): TimestampMs | undefined {
    return this.#idlest()?.[1][Field.LastTimestampMs];
  }

  dropIdlest(): void {
    this.#drop(this.#idlest()![0]);
  }

  /** Moves producers with an open transaction behind the others, so that the next call does not meet them again. */
  #idlest(): readonly [ProducerId, ProducerFacts] | undefined {
    let count = this.#producers.size;
    for (const entry of this.#producers) {
      if (!isOpen(entry[1])) return entry;
      if (count-- === 0) return undefined;
      this.#producers.delete(entry[0]);
      this.#producers.set(...entry);
    }
    return undefined;
  }

  #drop(producerId: ProducerId): void {
    this.#noteChanged(producerId);
    this.#forget(producerId);
  }

  /** If most producers have changed, or no checkpoint is ever written, taking all of them costs less. */
  #noteChanged(producerId: ProducerId): void {
    if (this.#changed === undefined) return;
    if (this.#changed === NO_CHANGES) this.#changed = new Set();
    this.#changed.add(producerId);
    if (this.#changed.size > this.#producers.size + this.#limits.producerChangesMin) this.#changed = undefined;
  }

  #forget(producerId: ProducerId): void {
    if (this.#producers.delete(producerId)) this.#limit.changed(this, -1);
  }

  #set(producerId: ProducerId, facts: ProducerFacts): void {
    const { size } = this.#producers;
    if (this.#producers === NO_PRODUCERS) this.#producers = new Map();
    this.#producers.set(producerId, facts);
    if (this.#producers.size > size) this.#limit.changed(this, 1);
  }

  #setNewest(producerId: ProducerId, facts: ProducerFacts): void {
    // A sole producer is the newest already, and a map that becomes empty allocates a new table.
    const isKnown =
      (this.#producers.size === 1 && this.#producers.has(producerId)) || this.#producers.delete(producerId);
    if (!isKnown && this.#producers.size >= this.#limit.perLogMax && this.#idlest() !== undefined) this.dropIdlest();
    if (this.#producers === NO_PRODUCERS) this.#producers = new Map();
    this.#producers.set(producerId, facts);
    if (!isKnown) this.#limit.changed(this, 1);
  }

  /** For each producer with appends that can be undone: its state before the first of them. */
  #beforeUndo(): ReadonlyMap<ProducerId, ProducerFacts | undefined> {
    const first = new Map<ProducerId, ProducerFacts | undefined>();
    for (const { producerId, before } of this.#undos()) if (!first.has(producerId)) first.set(producerId, before);
    return first;
  }

  #appendMarker(
    producerId: ProducerId,
    before: ProducerFacts | undefined,
    batch: Buffer,
    nowMs: TimestampMs,
  ): TransactionEnd | undefined {
    const marker = readControlRecord(batch, 0);
    if (marker.type !== ControlType.Commit && marker.type !== ControlType.Abort) return undefined;
    const producerEpoch = batchHeader.producerEpoch(batch, 0);
    const batches = before !== undefined && before[Field.Epoch] === producerEpoch ? before.slice(FIELDS) : [];
    const timestampMs = Math.max(batchHeader.maxTimestamp(batch, 0), nowMs);
    this.#setNewest(producerId, [producerEpoch, marker.coordinatorEpoch, -1, timestampMs, ...batches]);
    if (before === undefined || !isOpen(before)) return undefined;
    const lastOffset = batchHeader.lastOffset(batch, 0);
    const aborted = marker.type === ControlType.Abort;
    return { producerId, firstOffset: before[Field.TxnStartOffset]!, lastOffset, aborted };
  }
}

function isOpen(facts: ProducerFacts): boolean {
  return facts[Field.TxnStartOffset] !== -1;
}

/** Whether a producer without an open transaction wrote last before `beforeMs`. */
export function isExpired(facts: ProducerFacts, beforeMs: TimestampMs): boolean {
  return !isOpen(facts) && facts[Field.LastTimestampMs]! < beforeMs;
}
