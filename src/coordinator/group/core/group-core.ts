import type { TransactionalProducer, TransactionEnd } from '../../runtime/index.ts';
import type { ClassicGroupSnapshot, GroupRecord } from '../records/model.ts';
import { ClassicGroup } from './classic/group.ts';
import type { ConsumerGroup } from './consumer/group.ts';
import { applyConsumerRecord } from './consumer/replay.ts';
import { CONSUMER_PROTOCOL_TYPE } from './embedded-protocol.ts';
import type { Environment } from './environment.ts';
import { ErrorCode } from './error-code.ts';
import type { Group } from './group.ts';
import { type OffsetOfGroup, PendingOffsets } from './offsets/pending.ts';
import { OffsetStore } from './offsets/store.ts';
import type { ShareGroup } from './share/group.ts';
import { applyShareRecord } from './share/replay.ts';
import type { StreamsGroup } from './streams/group.ts';
import { applyStreamsRecord } from './streams/replay.ts';

/**
 * The groups and offsets of one partition of `__consumer_offsets`. Records change this state only through
 * {@link apply}, both when they are written and when they are loaded. Classic groups are an exception: their rebalances
 * happen in memory, and the log has the result of the last completed one.
 */
export class GroupCore {
  readonly env: Environment;
  readonly groups = new Map<string, Group>();
  readonly offsets = new OffsetStore();
  readonly pendingOffsets = new PendingOffsets();

  constructor(env: Environment) {
    this.env = env;
  }

  /** The group if it is a classic one. */
  classicGroup(groupId: string): ClassicGroup | undefined {
    const group = this.groups.get(groupId);
    return group?.kind === 'classic' ? group : undefined;
  }

  /**
   * Returns the classic group, or creates an empty one if there is no group or only an empty consumer or streams group.
   * Returns undefined if such a group has members, or if it is a share group.
   */
  classicGroupOrCreate(groupId: string): ClassicGroup | undefined {
    const existing = this.groups.get(groupId);
    if (existing?.kind === 'classic') return existing;
    if (existing?.kind === 'share') return undefined;
    if (existing?.isDeletable === false) return undefined;
    const group = new ClassicGroup(groupId, this.env.wallMs());
    if (existing === undefined) this.groups.set(groupId, group);
    else {
      // The join may never complete. Without a stored protocol type, retention would then count from each commit.
      const value = { ...group.snapshot(this.env.wallMs()), protocolType: CONSUMER_PROTOCOL_TYPE };
      this.persist([...existing.tombstones(), { kind: 'group-metadata', groupId, value }], () => {});
    }
    return this.classicGroup(groupId);
  }

  consumerGroup(groupId: string): ConsumerGroup | undefined {
    const group = this.groups.get(groupId);
    return group?.kind === 'consumer' ? group : undefined;
  }

  shareGroup(groupId: string): ShareGroup | undefined {
    const group = this.groups.get(groupId);
    return group?.kind === 'share' ? group : undefined;
  }

  streamsGroup(groupId: string): StreamsGroup | undefined {
    const group = this.groups.get(groupId);
    return group?.kind === 'streams' ? group : undefined;
  }

  /** Applies the records and writes them to the log; see {@link Environment.persist} for `done`. */
  persist(records: readonly GroupRecord[], done: (errorCode: number) => void): void {
    for (const record of records) this.apply(record);
    this.env.persist(records, done, true);
  }

  /** Writes offsets that take effect when the producer's transaction is committed. */
  persistInTransaction(
    producer: TransactionalProducer,
    offsets: readonly OffsetOfGroup[],
    done: (errorCode: number) => void,
  ): void {
    const settle = this.pendingOffsets.add(producer.producerId, offsets);
    const records = offsets.map((offset): GroupRecord => ({ kind: 'offset-commit', ...offset }));
    this.env.persistInTransaction(producer, records, (errorCode) => {
      for (const { groupId } of settle(errorCode === ErrorCode.NONE)) this.#ensureGroup(groupId);
      done(errorCode);
    });
  }

  /** Writes the marker that ends a transaction, and stores its offsets if it was committed. */
  endTransaction(end: TransactionEnd, done: (errorCode: number) => void): void {
    this.env.persistTransactionEnd(end, (errorCode) => {
      if (errorCode === ErrorCode.NONE) this.applyTransactionEnd(end);
      done(errorCode);
    });
  }

  /** Writes the state that a classic group will have after a restart, without changing the group in memory. */
  persistClassicGroup(group: ClassicGroup, value: ClassicGroupSnapshot, done: (errorCode: number) => void): void {
    this.env.persist([{ kind: 'group-metadata', groupId: group.groupId, value }], done);
  }

  /** Applies one record of the log to the state. */
  apply(record: GroupRecord): void {
    switch (record.kind) {
      case 'offset-commit':
        if (record.value === null) {
          this.offsets.delete(record.groupId, record.topic, record.partition);
          this.pendingOffsets.delete(record.groupId, record.topic, record.partition);
        } else {
          this.pendingOffsets.outdate(record.groupId, record.topic, record.partition);
          this.#store({ ...record, value: record.value });
        }
        return;
      case 'group-metadata':
        if (record.value === null) this.#removeClassicGroup(record.groupId);
        else this.groups.set(record.groupId, ClassicGroup.fromSnapshot(record.groupId, record.value));
        return;
      case 'share-group-metadata':
      case 'share-member':
      case 'share-target-metadata':
      case 'share-target-member':
      case 'share-assignment':
      case 'share-states':
        applyShareRecord(this.groups, record);
        return;
      case 'streams-group':
      case 'streams-topology':
      case 'streams-member':
      case 'streams-target-metadata':
      case 'streams-target-member':
      case 'streams-assignment':
        applyStreamsRecord(this.groups, record);
        return;
      default:
        applyConsumerRecord(this.groups, record);
    }
  }

  /** Applies a record of a transaction while loading. Only offsets are written in transactions. */
  applyInTransaction(record: GroupRecord, { producerId }: TransactionalProducer): void {
    if (record.kind !== 'offset-commit' || record.value === null) {
      this.apply(record);
      return;
    }
    const { groupId, topic, partition, value } = record;
    this.pendingOffsets.add(producerId, [{ groupId, topic, partition, value }])(true);
    this.#ensureGroup(groupId);
  }

  /** Applies the marker that ends a transaction. */
  applyTransactionEnd({ producerId, committed }: TransactionEnd): void {
    for (const offset of this.pendingOffsets.end(producerId, committed)) this.#store(offset);
  }

  #store({ groupId, topic, partition, value }: OffsetOfGroup): void {
    this.offsets.set(groupId, topic, partition, value);
    this.#ensureGroup(groupId);
  }

  /** Offsets without a group record are from a consumer that assigns its partitions itself. */
  #ensureGroup(groupId: string): void {
    if (!this.groups.has(groupId)) this.classicGroupOrCreate(groupId);
  }

  #removeClassicGroup(groupId: string): void {
    const group = this.classicGroup(groupId);
    if (group === undefined) return;
    group.transitionTo('Dead', this.env.wallMs());
    this.groups.delete(groupId);
  }
}
