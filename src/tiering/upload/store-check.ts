import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { findsManifest } from '../read/store-presence.ts';
import type { PointServices } from './point-services.ts';
import type { UploadedPartition } from './types.ts';

/** Several partitions and topics are looked for, since somebody may have deleted the objects of one. */
const PARTITIONS_PER_TOPIC_MAX = 3;
const PARTITIONS_MAX = 30;

/**
 * Checks that the store is the one that has this node's older partitions, or else the cluster's store id.
 * With a wrong address, or without its disk,
 * new partitions would fill another store, and lose their records when the right one is back.
 */
export class StoreCheck {
  readonly #store: ObjectStore;
  readonly #partitions: () => Iterable<UploadedPartition>;
  readonly #hasTopic: (topicId: string) => boolean;
  readonly #points: PointServices;
  #isConfirmed = false;

  constructor(
    store: ObjectStore,
    partitions: () => Iterable<UploadedPartition>,
    hasTopic: (topicId: string) => boolean,
    points: PointServices,
  ) {
    this.#points = points;
    this.#store = store;
    this.#partitions = partitions;
    this.#hasTopic = hasTopic;
  }

  /** Call this before a partition's first upload. Throws ObjectStoreError. */
  async confirm(signal: AbortSignal): Promise<void> {
    if (!this.#isConfirmed) await this.confirmAgain(signal);
  }

  /** Like `confirm`, but does not rely on an earlier answer. */
  async confirmAgain(signal: AbortSignal): Promise<void> {
    this.#isConfirmed = false;
    const missing: { readonly topic: string; readonly partition: number }[] = [];
    for (const { topic, topicId, partition, settings, remoteHead } of this.#partitions()) {
      if (settings.remoteSource !== '' || remoteHead === undefined || remoteHead.manifest === '') continue;
      if (missing.filter((each) => each.topic === topic).length === PARTITIONS_PER_TOPIC_MAX) continue;
      if (await findsManifest(this.#store, remoteHead.manifest, signal)) {
        await this.#points.confirmStore(true, signal);
        this.#isConfirmed = true;
        return;
      }
      // The topic may have been deleted meanwhile, with its objects.
      if (this.#hasTopic(topicId)) missing.push({ topic, partition });
      if (missing.length === PARTITIONS_MAX) break;
    }
    if (missing.length > 0) {
      const names = missing.slice(0, PARTITIONS_PER_TOPIC_MAX).map(({ topic, partition }) => `${topic}-${partition}`);
      const message = `The store has nothing of ${names.join(', ')}. Is its disk mounted, and is object.store.url right?`;
      throw new ObjectStoreError('missing', message);
    }
    await this.#points.confirmStore(false, signal);
    this.#isConfirmed = true;
  }
}
