import { type Clock, type Random, runInSteps } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { nextPointId, PointError, PointFolder, type RecoveryPoint } from '../../copies/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { manifestsByAge, parseObjectKey } from '../../tiering/index.ts';
import type { OwnedStore } from '../copies/owned-store.ts';
import { parseCopyKey, partOf, pointsPrefix, SOURCE_POINT, schemasNumber } from '../format/keys.ts';
import { readSuccession } from '../restore/succession.ts';
import { retainedPoints } from './kept-points.ts';
import { storeIdOf } from './store-id.ts';

/** After this many intervals, every node has written its snapshots of a restored cluster. */
const SOURCE_INTERVALS = 2;

export interface PointKeeperOptions {
  readonly store: OwnedStore;
  readonly metadata: Metadata;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
}

/** The beginning of a round of snapshots. */
export interface Round {
  readonly timeMs: number;
  /** The round's snapshot of the metadata may have these topics, also if they are deleted before the point is written. */
  readonly topicIds: ReadonlySet<string>;
}

/** Writes and deletes the recovery points during one term of the controller. Calls must not overlap. */
export class PointKeeper {
  readonly #options: PointKeeperOptions;
  readonly #folder: PointFolder;
  /** The usable points in the store, oldest first; undefined if the store must be asked. */
  #points: RecoveryPoint[] | undefined;
  /** The newest version of each part that was reported in this term; '': the partition has no manifest. */
  readonly #reported = new Map<string, string>();
  /** When the restore of this cluster was first seen to be complete. */
  #restoredMs: number | undefined;

  constructor(options: PointKeeperOptions) {
    this.#options = options;
    this.#folder = new PointFolder(options.store, pointsPrefix(options.metadata.clusterId));
  }

  async points(): Promise<readonly RecoveryPoint[]> {
    this.#points ??= await this.#read((await this.#folder.list()).ids);
    return this.#points;
  }

  /** Stores the point from which this cluster is being restored. */
  async keepSource(source: Omit<RecoveryPoint, 'id'>): Promise<void> {
    this.#points = undefined;
    const point = await this.#folder.write({ ...source, id: SOURCE_POINT });
    this.#points = [point, ...(await this.points()).filter(({ id }) => id !== SOURCE_POINT)];
  }

  /** Writes a point with the reported `keys`, and with the earlier versions of all other parts. Deletes expired points. */
  async write(keys: readonly string[], { timeMs, topicIds }: Round, signal: AbortSignal): Promise<void> {
    const { store, metadata, config, random, clock } = this.#options;
    const listed = await this.#folder.list();
    // A listing may lag behind this keeper's own writes.
    const ids = [...new Set([...listed.ids, ...(this.#points ?? []).map(({ id }) => id)])].sort();
    const all = await this.#read(ids);
    const own = all.filter(({ id }) => id !== SOURCE_POINT);
    const previous = own.at(-1);
    const parts = new Map(previous?.parts);
    await runInSteps(
      clock,
      this.#update(parts, keys, topicIds),
      () => false,
      (next) => void clock.setTimer(0, next),
    );
    const content = {
      id: nextPointId(ids.at(-1), random),
      storeId: storeIdOf(metadata),
      clusterId: metadata.clusterId,
      timeMs,
      parts,
    };
    const isStored = previous !== undefined && this.#folder.keysOf(previous).every((key) => listed.keys.includes(key));
    // A write that fails may have been stored.
    this.#points = undefined;
    const point = await this.#folder.write(content, isStored ? previous : undefined, signal);
    this.#points = [...all, point];
    if (store.isStarting) return;
    const source = all[0]?.id === SOURCE_POINT && (await this.#needsSource(all[0])) ? [all[0]] : [];
    const kept = [
      ...source,
      ...retainedPoints(
        own,
        timeMs,
        config.number('recovery.point.retention.ms'),
        config.number('recovery.copy.interval.ms'),
      ),
      point,
    ];
    const needed = new Set(kept.flatMap((each) => this.#folder.keysOf(each)));
    const expired = listed.keys.filter((key) => !needed.has(key));
    if (expired.length > 0) await store.remove(expired);
    this.#points = kept;
  }

  *#update(parts: Map<string, string>, keys: readonly string[], topicIds: Round['topicIds']): Iterable<void> {
    for (const key of keys) {
      const [folder, version] = partOf(key);
      const known = this.#reported.get(folder) ?? '';
      // A deposed leader reports an older version. That of an earlier term's point may be of a history that was given up.
      if (version === '' || (version !== known && manifestsByAge(key, folder + known) > 0))
        this.#reported.set(folder, version);
      parts.set(folder, this.#reported.get(folder)!);
      yield;
    }
    for (const [folder, version] of parts) {
      if (version === '' || !this.#exists(folder + version, topicIds)) {
        parts.delete(folder);
        this.#reported.delete(folder);
      }
      yield;
    }
  }

  /** False for the parts of deleted topics. */
  #exists(key: string, topicIds: Round['topicIds']): boolean {
    const { metadata, config } = this.#options;
    const id = parseObjectKey(key)?.id;
    const topic = id && metadata.topicById(id.topicId);
    if (id !== undefined)
      return topic === undefined ? topicIds.has(id.topicId) : id.partition < topic.partitions.length;
    const [copy, schemas] = [parseCopyKey(key), metadata.topic(config.string('kafkastore.topic'))];
    return copy?.kind !== 'schemas' || (schemas !== undefined && copy.partition === schemasNumber(schemas.id));
  }

  async #needsSource({ clusterId }: RecoveryPoint): Promise<boolean> {
    const { store, metadata, clock, config } = this.#options;
    if ((await readSuccession(store, clusterId, metadata.clusterId))?.state === 'begun') return true;
    this.#restoredMs ??= clock.monotonicMs();
    return clock.monotonicMs() - this.#restoredMs < SOURCE_INTERVALS * config.number('recovery.copy.interval.ms');
  }

  async #read(ids: readonly string[]): Promise<RecoveryPoint[]> {
    const points: RecoveryPoint[] = [];
    for (const id of ids) {
      try {
        points.push(this.#points?.find((each) => each.id === id) ?? (await this.#folder.read(id)));
      } catch (error) {
        if (!(error instanceof PointError)) throw error;
      }
    }
    return points;
  }
}
