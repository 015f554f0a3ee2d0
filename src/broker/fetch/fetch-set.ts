import { PartitionFetch } from './partition-fetch.ts';
import type { FetchSession, SessionPartition } from './session.ts';

/** The partitions that one request reads. */
export interface FetchSet {
  /** Grows while the fetch waits, when other partitions of its session advance. */
  readonly fetches: readonly PartitionFetch[];
  /** There are no partitions, and so no reason to wait. */
  readonly empty: boolean;
  /** A replica that does not lead serves some of the partitions. */
  readonly fromFollower: boolean;
  /**
   * Calls `onAdvance` for each partition that must be read (again), and `onEnd` if waiting has become pointless.
   * Returns a function that stops watching.
   */
  watch(onAdvance: (fetch: PartitionFetch) => void, onEnd: () => void): () => void;
  /** Watches partitions again that have advanced and were read. */
  watchAgain(fetches: readonly PartitionFetch[]): void;
  /** Call this when the response reports all partitions that were read. */
  settle(): void;
  /** To be called when the response is dropped: all partitions that were read are due again. */
  abandon(): void;
}

/** The partitions named by a request without a session. Each is watched for as long as the fetch waits. */
export class NamedPartitions implements FetchSet {
  readonly fetches: readonly PartitionFetch[];
  readonly #readCommitted: boolean;

  constructor(fetches: readonly PartitionFetch[], readCommitted: boolean) {
    this.fetches = fetches;
    this.#readCommitted = readCommitted;
  }

  get empty(): boolean {
    return this.fetches.length === 0;
  }

  get fromFollower(): boolean {
    return this.fetches.some((fetch) => fetch.fromFollower);
  }

  watch(onAdvance: (fetch: PartitionFetch) => void): () => void {
    const ends: (() => void)[] = [];
    for (const fetch of this.fetches) {
      if (fetch.partition === undefined) continue;
      ends.push(fetch.partition.onAdvance(() => onAdvance(fetch), this.#readCommitted));
      if (fetch.outdated) onAdvance(fetch);
    }
    return () => {
      for (const end of ends) end();
    };
  }

  /** Not needed: the listeners stay for the whole wait. */
  watchAgain(): void {}
  settle(): void {}
  abandon(): void {}
}

/** The due partitions of a session, and those that become due while the fetch waits. */
export class DuePartitions implements FetchSet {
  readonly empty = false;
  readonly #session: FetchSession;
  readonly #fetches = new Map<SessionPartition, PartitionFetch>();
  readonly #list: PartitionFetch[] = [];

  constructor(session: FetchSession, due: readonly SessionPartition[]) {
    this.#session = session;
    for (const partition of due) this.#fetchOf(partition);
  }

  get fetches(): readonly PartitionFetch[] {
    return this.#list;
  }

  get fromFollower(): boolean {
    return this.#session.followed.size > 0 || this.#list.some((fetch) => fetch.fromFollower);
  }

  watch(onAdvance: (fetch: PartitionFetch) => void, onEnd: () => void): () => void {
    const end = this.#session.wait({
      onAdvance: (partition) => onAdvance(this.#fetchOf(partition)),
      onSuperseded: () => {
        this.abandon();
        onEnd();
      },
    });
    for (const [partition, fetch] of this.#fetches) this.#listen(partition, fetch);
    return end;
  }

  watchAgain(fetches: readonly PartitionFetch[]): void {
    for (const fetch of fetches) this.#listen(fetch.session!, fetch);
  }

  abandon(): void {
    for (const partition of this.#fetches.keys()) this.#session.makeDue(partition);
  }

  /** Listens for the next advance of a partition. If it has already advanced, it is due at once. */
  #listen(partition: SessionPartition, fetch: PartitionFetch): void {
    if (fetch.partition === undefined) return;
    this.#session.arm(partition, fetch.partition);
    if (fetch.outdated) this.#session.makeDue(partition);
  }

  /** Listens for the partitions without news. The others are due again; those that returned records come last. */
  settle(): void {
    const served: SessionPartition[] = [];
    for (const [partition, fetch] of this.#fetches) {
      if (fetch.fromFollower) this.#session.followed.add(partition);
      else this.#session.followed.delete(partition);
      if (fetch.quiet) this.#listen(partition, fetch);
      else if (fetch.sizeBytes > 0) served.push(partition);
      else this.#session.makeDue(partition);
    }
    for (const partition of served) this.#session.makeDue(partition);
  }

  #fetchOf(partition: SessionPartition): PartitionFetch {
    let fetch = this.#fetches.get(partition);
    if (fetch === undefined) {
      fetch = new PartitionFetch(partition.topic, partition.topicId, partition.request, partition);
      this.#fetches.set(partition, fetch);
      this.#list.push(fetch);
    }
    return fetch;
  }
}
