import type { Partition } from '../../src/replication/index.ts';
import { decodeManifest, partitionPrefix, type RemoteManifest, TOPICS_PREFIX } from '../../src/tiering/index.ts';
import type { Bucket, BucketWatcher } from '../object-store/bucket.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import { check } from '../run/violation.ts';

/** What the check needs of a node. */
export interface CheckedNode {
  readonly id: number;
  readonly isUp: boolean;
  /** Also during a start: leaders commit heads before their node serves. */
  readonly replicas: { all(): Iterable<CheckedReplica> } | undefined;
}

type CheckedReplica = Pick<Partition, 'topic' | 'topicId' | 'partition' | 'status' | 'settings'>;

/** What a committed head says, with the objects that it needs. */
interface KnownHead {
  readonly manifestKey: string;
  readonly manifest: RemoteManifest;
  readonly keys: ReadonlySet<string>;
}

/**
 * Compares the objects in the store with what the logs of the partitions say of them, at each change:
 * - What the newest committed head names is there, complete.
 * - A key never gets other bytes, since a late request could bring back the former ones.
 */
export class StoreCheck implements BucketWatcher {
  private readonly store: SimulatedStore;
  private readonly nodes: readonly CheckedNode[];
  /** The newest committed heads, by partition. */
  private readonly heads = new Map<string, KnownHead>();
  /** Ids of topics that may be deleted. */
  private readonly doomed: ReadonlySet<string>;
  private readonly onFailure: (error: unknown) => void;

  constructor(
    store: SimulatedStore,
    nodes: readonly CheckedNode[],
    doomed: ReadonlySet<string>,
    onFailure: (error: unknown) => void,
  ) {
    this.store = store;
    this.nodes = nodes;
    this.doomed = doomed;
    this.onFailure = onFailure;
    store.bucket.watcher = this;
  }

  /** Learns which heads are committed. Must be called before objects are removed for a head that only one node knows. */
  look(): void {
    this.guard(() => {
      for (const { replica, nodeId } of this.replicas()) this.note(replica, nodeId);
    });
  }

  /** A request for a removal leaves its node, which may be the only one that knows the newest head, and may die. */
  removing(): void {
    this.look();
  }

  stored(key: string, body: Buffer, before: Buffer | undefined): void {
    this.guard(() => {
      check(
        !key.startsWith(TOPICS_PREFIX) || before === undefined || before.equals(body),
        'objects never change',
        () => {
          return `${key} is written again, with other bytes`;
        },
      );
    });
  }

  removed(key: string): void {
    this.guard(() => {
      for (const { manifestKey, manifest, keys } of this.heads.values()) {
        check(!keys.has(key) || this.doomed.has(manifest.topicId), 'a committed head finds its objects', () => {
          return `${key} is removed, which ${manifestKey} needs`;
        });
      }
    });
  }

  get bucket(): Bucket {
    return this.store.bucket;
  }

  /** All objects that committed heads name. */
  get expectedKeys(): ReadonlySet<string> {
    return new Set([...this.alive()].flatMap(({ keys }) => [...keys]));
  }

  manifest(replica: CheckedReplica): RemoteManifest | undefined {
    return this.heads.get(partitionPrefix(replica))?.manifest;
  }

  manifests(): readonly RemoteManifest[] {
    return this.alive().map(({ manifest }) => manifest);
  }

  private alive(): KnownHead[] {
    return [...this.heads.values()].filter(({ manifest }) => !this.doomed.has(manifest.topicId));
  }

  *replicas(): Iterable<{ readonly replica: CheckedReplica; readonly nodeId: number }> {
    for (const { replicas, id, isUp } of this.nodes) {
      if (replicas === undefined || !isUp) continue;
      for (const replica of replicas.all()) yield { replica, nodeId: id };
    }
  }

  private note(replica: CheckedReplica, nodeId: number): void {
    const { remoteHead: head } = replica.status;
    if (head === undefined || this.doomed.has(replica.topicId)) return;
    const prefix = partitionPrefix(replica);
    // A partition whose records have all expired is restored without a manifest.
    if (head.manifest === '' && head.startOffset >= (this.heads.get(prefix)?.manifest.endOffset ?? 0))
      this.heads.delete(prefix);
    // Manifests of one partition sort by age.
    if (head.manifest <= (this.heads.get(prefix)?.manifestKey ?? '')) return;
    const body = this.store.bucket.get(head.manifest);
    const describe = (): string => `the head on n${nodeId} names ${head.manifest}`;
    check(body !== undefined, 'a committed head finds its objects', () => `${describe()}, which is missing`);
    const manifest = decodeManifest(body, head.manifest);
    check(
      manifest.startOffset <= head.startOffset && manifest.endOffset === head.endOffset,
      'a committed head finds its objects',
      () => `${describe()}, which has ${manifest.startOffset}..${manifest.endOffset}, not ${JSON.stringify(head)}`,
    );
    for (const { key, recordsBytes, indexBytes } of manifest.segments) {
      check(
        this.store.bucket.get(key)?.length === recordsBytes + indexBytes,
        'a committed head finds its objects',
        () => {
          return `${describe()}, of which ${key} is missing or incomplete`;
        },
      );
    }
    const keys = new Set([head.manifest, ...manifest.segments.map(({ key }) => key)]);
    this.heads.set(prefix, { manifestKey: head.manifest, manifest, keys });
  }

  /** A violation fails the run, and not the request that showed it. */
  private guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.onFailure(error);
    }
  }
}
