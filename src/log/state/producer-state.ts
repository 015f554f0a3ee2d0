import type { Index } from '../../raft/index.ts';
import type { ActiveProducer } from '../record-log.ts';
import type { Offset, ProducerId, TimestampMs } from '../types.ts';

/** Batches remembered for each producer, which allows clients five requests in flight (KIP-98). */
export const BATCHES_KEPT = 5;
const SEQUENCE_MAX = 2_147_483_647;

export interface ProducerBatch {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly timestampMs: TimestampMs;
  readonly index: Index;
}

/** A producer id in JSON: a string of digits if a number cannot hold it exactly. Release 0.1 rounded these. */
export type StoredProducerId = number | string;

/** State of one producer in a log, as stored in manifests of snapshots and in checkpoints of version 1. */
export interface ProducerState {
  readonly producerId: StoredProducerId;
  readonly producerEpoch: number;
  /** Oldest first, at most five, all of the present epoch. */
  readonly batches: readonly ProducerBatch[];
  readonly lastTimestampMs: TimestampMs;
  readonly coordinatorEpoch: number;
  /** -1 when no transaction is open. */
  readonly txnStartOffset: Offset;
}

/**
 * A producer's state in memory: an array of numbers, which takes a third of the space of objects and gives the garbage
 * collector nothing to follow. Immutable: an append creates a new one, so undoing it means keeping the old one. First
 * the fields of `Field`, then those of `BatchField` for each batch.
 */
export type ProducerFacts = readonly number[];

/** Producer states by producer id, in the order of the last append. */
export type ProducerFactsById = ReadonlyMap<ProducerId, ProducerFacts>;

export const Field = { Epoch: 0, CoordinatorEpoch: 1, TxnStartOffset: 2, LastTimestampMs: 3 } as const;
export const FIELDS = 4;
export const BatchField = { FirstSequence: 0, BaseOffset: 1, LastOffsetDelta: 2, TimestampMs: 3, Index: 4 } as const;
export const BATCH_FIELDS = 5;

/** Returns the sequence `by` after `sequence`; after 2^31 - 1 comes 0. */
export function incrementSequence(sequence: number, by: number): number {
  return sequence > SEQUENCE_MAX - by ? by - (SEQUENCE_MAX - sequence) - 1 : sequence + by;
}

/** Last sequence of the batch whose fields begin at `at`; -1 for a batch of a coordinator, which has no sequence. */
export function lastSequenceAt(facts: ProducerFacts, at: number): number {
  const firstSequence = facts[at + BatchField.FirstSequence]!;
  return firstSequence === -1 ? -1 : incrementSequence(firstSequence, facts[at + BatchField.LastOffsetDelta]!);
}

/** Last sequence of the producer in its current epoch; -1 if there is none. */
export function lastSequenceOf(facts: ProducerFacts): number {
  return facts.length === FIELDS ? -1 : lastSequenceAt(facts, facts.length - BATCH_FIELDS);
}

/**
 * The timestamp of the last batch, as in Kafka. For a transactional producer it is the time of the append instead,
 * because a transaction with old records would look as if it hung.
 */
function reportedTimestampMs(facts: ProducerFacts): TimestampMs {
  const isTransactional = facts[Field.TxnStartOffset] !== -1 || facts[Field.CoordinatorEpoch] !== -1;
  if (isTransactional || facts.length === FIELDS) return facts[Field.LastTimestampMs]!;
  return facts[facts.length - BATCH_FIELDS + BatchField.TimestampMs]!;
}

export function toActiveProducer(producerId: ProducerId, facts: ProducerFacts): ActiveProducer {
  return {
    producerId,
    producerEpoch: facts[Field.Epoch]!,
    lastSequence: lastSequenceOf(facts),
    lastTimestampMs: reportedTimestampMs(facts),
    coordinatorEpoch: facts[Field.CoordinatorEpoch]!,
    currentTxnStartOffset: facts[Field.TxnStartOffset]!,
  };
}

export function toStoredId(id: ProducerId): StoredProducerId {
  return typeof id === 'bigint' ? String(id) : id;
}

export function fromStoredId(id: StoredProducerId): ProducerId {
  return typeof id === 'string' ? BigInt(id) : id;
}

export function toProducerStates(producers: ProducerFactsById): ProducerState[] {
  return [...producers].map(([producerId, facts]) => {
    const batches: ProducerBatch[] = [];
    for (let at = FIELDS; at < facts.length; at += BATCH_FIELDS) {
      const baseOffset = facts[at + BatchField.BaseOffset]!;
      batches.push({
        firstSequence: facts[at + BatchField.FirstSequence]!,
        lastSequence: lastSequenceAt(facts, at),
        baseOffset,
        lastOffset: baseOffset + facts[at + BatchField.LastOffsetDelta]!,
        timestampMs: facts[at + BatchField.TimestampMs]!,
        index: facts[at + BatchField.Index]!,
      });
    }
    return {
      producerId: toStoredId(producerId),
      producerEpoch: facts[Field.Epoch]!,
      batches,
      lastTimestampMs: facts[Field.LastTimestampMs]!,
      coordinatorEpoch: facts[Field.CoordinatorEpoch]!,
      txnStartOffset: facts[Field.TxnStartOffset]!,
    };
  });
}

/** Adds those of `states` that `keeps` accepts to `producers`, and returns it. */
export function addProducerStates(
  producers: Map<ProducerId, ProducerFacts>,
  states: readonly ProducerState[],
  keeps: (facts: ProducerFacts) => boolean = () => true,
): ProducerFactsById {
  for (const state of states) {
    const { producerEpoch, coordinatorEpoch, txnStartOffset, lastTimestampMs, batches } = state;
    const facts = [
      ...[producerEpoch, coordinatorEpoch, txnStartOffset, lastTimestampMs],
      ...batches.flatMap(({ firstSequence, baseOffset, lastOffset, timestampMs, index }) => [
        firstSequence,
        baseOffset,
        lastOffset - baseOffset,
        timestampMs,
        index,
      ]),
    ].slice();
    if (!keeps(facts)) continue;
    const producerId = fromStoredId(state.producerId);
    // A rounded id could belong to several producers.
    if (typeof producerId === 'bigint' || Number.isSafeInteger(producerId)) producers.set(producerId, facts);
  }
  return producers;
}
