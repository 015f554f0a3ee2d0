import type { LogId } from '../../log/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { topicPrefix } from '../format/index.ts';
import type { UploadServices } from './types.ts';

type Topic = Pick<LogId, 'topic' | 'topicId'>;

/** The deleted topics of which the store may still have objects, as the metadata says. */
export interface DeletedTopicsSource {
  /** None on nodes that are not the controller. */
  list(): Iterable<Topic>;
  /** Makes the cluster forget the topic. Rejects if this node is no longer the controller. */
  forget(topicId: string): Promise<void>;
}

/** A node that was cut off or paused can finish an upload after the topic was deleted. It gives up within this time. */
const LATE_UPLOADS_MS = 3_600_000;
const BATCH_MAX = 1_000;

/** Deletes the objects of deleted topics: once no recovery point needs them, at each search for orphans, and when no late upload can follow. */
export class DeletedTopics {
  readonly #source: DeletedTopicsSource;
  readonly #services: UploadServices;
  /** When the objects of a topic were deleted for the first and for the last time. */
  readonly #emptied = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();
  #isRunning = false;
  #isClosed = false;

  constructor(source: DeletedTopicsSource, services: UploadServices) {
    this.#source = source;
    this.#services = services;
  }

  close(): void {
    this.#isClosed = true;
  }

  async run(): Promise<void> {
    const { health, metrics, logger } = this.#services;
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (const topic of this.#source.list()) {
        if (this.#isClosed) return;
        await this.#clean(topic);
      }
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) {
        // Another node is the controller now, and continues.
        logger.debug({ err: error }, 'the objects of deleted topics are left to another node');
        return;
      }
      metrics.deletionErrors++;
      health.failed(error);
    } finally {
      this.#isRunning = false;
    }
  }

  async #clean(topic: Topic): Promise<void> {
    const { clock, logger, settings, points } = this.#services;
    const { topicId } = topic;
    const nowMs = clock.monotonicMs();
    const emptied = this.#emptied.get(topicId);
    const firstMs = emptied?.firstMs ?? nowMs;
    const isFinal = nowMs - firstMs >= LATE_UPLOADS_MS;
    if (emptied !== undefined && !isFinal && nowMs - emptied.lastMs < settings().orphanSearchMs) return;
    if (emptied === undefined && (await points.release([{ key: topicPrefix(topic) }])).length === 0) return;
    const count = await this.#deleteObjects(topic);
    this.#emptied.set(topicId, { firstMs, lastMs: nowMs });
    if (emptied === undefined) {
      logger.info(
        { topic: topic.topic },
        `deleted ${count} objects of the deleted topic ${topic.topic} from the object store`,
      );
    }
    if (!isFinal || this.#isClosed) return;
    await this.#source.forget(topicId);
    this.#emptied.delete(topicId);
  }

  async #deleteObjects(topic: Topic): Promise<number> {
    const { store, health, metrics } = this.#services;
    let count = 0;
    let keys: string[] = [];
    const remove = async (): Promise<void> => {
      await store.remove(keys);
      metrics.deletions += keys.length;
      count += keys.length;
      keys = [];
    };
    for await (const { key } of store.list(topicPrefix(topic))) {
      keys.push(key);
      if (keys.length >= BATCH_MAX) await remove();
      if (this.#isClosed) return count;
    }
    if (keys.length > 0) await remove();
    health.succeeded();
    return count;
  }
}
