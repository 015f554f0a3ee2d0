import { type Uuid, ZERO_UUID } from '../base/index.ts';
import type { LogId, Offset } from '../log/index.ts';
import { CONSUMER_OFFSETS, SHARE_GROUP_STATE } from '../metadata/index.ts';
import { decodeRecord as decodeGroupRecord } from './group/records/codec.ts';
import { decodeRecord as decodeShareState } from './share-state/codec.ts';
import { eachStoredRecord } from './stored-records.ts';

/** How far groups have come, read from the coordinators' logs while no coordinator runs. */
export class StoredProgress {
  /** By partition, then by group. */
  readonly #positions = new Map<string, Map<string, { readonly offset: Offset; readonly topicId: Uuid }>>();

  /** Applies batches of a coordinator topic. */
  add(topic: string, batches: Buffer): void {
    eachStoredRecord(batches, (key, value, _offset, isTransactional) => {
      if (topic === CONSUMER_OFFSETS) this.#addCommit(key, value, isTransactional);
      else if (topic === SHARE_GROUP_STATE) this.#addShareState(key, value);
    });
  }

  /** The highest offset at which a consumer group or share group may continue; 0 without any. */
  furthestOffset({ topic, topicId, partition }: LogId, atMost: Offset): Offset {
    return [topic, topicId]
      .flatMap((name) => [...(this.#positions.get(`${name}:${partition}`)?.values() ?? [])])
      .filter((position) => position.topicId === topicId || position.topicId === ZERO_UUID)
      .filter(({ offset }) => offset <= atMost)
      .reduce((furthest, { offset }) => Math.max(furthest, offset), 0);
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
}
