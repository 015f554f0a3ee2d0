import { type Uuid, ZERO_UUID } from '../base/index.ts';
import type { ActiveProducer, LogId, Offset } from '../log/index.ts';
import { CONSUMER_OFFSETS, SHARE_GROUP_STATE, TRANSACTION_STATE } from '../metadata/index.ts';
import { batchHeader, CodecError, iterateBatches, readRecords } from '../protocol/index.ts';
import { decodeRecord as decodeGroupRecord } from './group/records/codec.ts';
import { decodeRecord as decodeShareState } from './share-state/codec.ts';
import { hasPartition, isEnding, type Transaction, TransactionState } from './transaction/core/model.ts';
import { transactionCodec } from './transaction/record-codec.ts';

const UNCOMPRESSED_BYTES_MAX = 64 << 20;

/** How far groups and transactions have come, read from the coordinators' logs while no coordinator runs. */
export class StoredProgress {
  /** By partition, then by group. */
  readonly #positions = new Map<string, Map<string, { readonly offset: Offset; readonly topicId: Uuid }>>();
  /** Transactions that their coordinator has yet to end, by transactional id. */
  readonly #unfinished = new Map<string, Transaction>();

  /** Applies batches of a coordinator topic. Skips records that cannot be decoded, as the coordinators do. */
  add(topic: string, batches: Buffer): void {
    for (const at of iterateBatches(batches)) {
      if (batchHeader.isControl(batches, at)) continue;
      for (const { key, value } of readRecords(batches, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
        if (key === null) continue;
        try {
          if (topic === CONSUMER_OFFSETS) this.#addCommit(key, value, batchHeader.isTransactional(batches, at));
          else if (topic === SHARE_GROUP_STATE) this.#addShareState(key, value);
          else if (topic === TRANSACTION_STATE) this.#addTransaction(key, value);
        } catch (error) {
          if (!(error instanceof CodecError)) throw error;
        }
      }
    }
  }

  /** The highest offset at which a consumer group or share group may continue; 0 without any. */
  furthestOffset({ topic, topicId, partition }: LogId): Offset {
    return [topic, topicId]
      .flatMap((name) => [...(this.#positions.get(`${name}:${partition}`)?.values() ?? [])])
      .filter((position) => position.topicId === topicId || position.topicId === ZERO_UUID)
      .reduce((furthest, { offset }) => Math.max(furthest, offset), 0);
  }

  /** Whether a coordinator will send the marker for this producer's open transaction in the partition. */
  isCoordinated({ topic, partition }: LogId, { producerId, producerEpoch }: ActiveProducer): boolean {
    return [...this.#unfinished.values()].some((transaction) => {
      if (transaction.producerId !== producerId || !hasPartition(transaction.partitions, topic, partition))
        return false;
      // Ending a transaction can raise the epoch. Any other epoch belongs to another transaction of the producer.
      const step = transaction.producerEpoch - producerEpoch;
      return step === 0 || (step === 1 && isEnding(transaction));
    });
  }

  #addCommit(key: Buffer, value: Buffer | null, isTransactional: boolean): void {
    const record = decodeGroupRecord(key, value);
    if (record?.kind !== 'offset-commit') return;
    // A commit in a transaction may never replace the one before it.
    this.#move(`${record.topic}:${record.partition}`, record.groupId, record.value, !isTransactional);
  }

  #addShareState(key: Buffer, value: Buffer | null): void {
    const record = decodeShareState(key, value);
    if (record === undefined) return;
    const { groupId, topicId, partition } = record.key;
    const state = record.value;
    const offset = state?.stateBatches.reduce(
      (end, { lastOffset }) => Math.max(end, lastOffset + 1),
      state.startOffset,
    );
    const position = offset === undefined ? null : { offset, topicId };
    this.#move(`${topicId}:${partition}`, groupId, position, record.kind === 'snapshot');
  }

  #move(partition: string, group: string, to: { offset: Offset; topicId: Uuid } | null, mayGoBack: boolean): void {
    const groups = this.#positions.get(partition) ?? new Map();
    this.#positions.set(partition, groups);
    if (to === null) groups.delete(group);
    else if (mayGoBack || to.offset > (groups.get(group)?.offset ?? -1)) groups.set(group, to);
  }

  #addTransaction(key: Buffer, value: Buffer | null): void {
    const record = transactionCodec.decode(key, value);
    if (record === undefined) return;
    const transaction = record.value;
    if (transaction !== null && (transaction.state === TransactionState.Ongoing || isEnding(transaction))) {
      this.#unfinished.set(record.transactionalId, transaction);
    } else this.#unfinished.delete(record.transactionalId);
  }
}
