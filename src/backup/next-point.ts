import { newUuid, type Random } from '../base/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { nextPointId } from '../recovery-points/index.ts';
import { topicPrefix } from '../tiering/index.ts';
import type { KnownTopic } from './deleted-topics.ts';
import { BackupError, isDamage } from './errors.ts';
import { groupImporter, importGenerations, importPoint, MANIFESTS_AT_ONCE, type SavedGeneration } from './importer.ts';
import { hasAny } from './location.ts';
import { readManifest } from './manifests.ts';
import { type BackupPoint, BackupPoints, type RecordedTopic, topicKey } from './points.ts';
import { inParallel } from './workers.ts';

interface Context {
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly onNote?: (text: string) => void;
  deletedAmong<Topic extends KnownTopic>(known: readonly Topic[]): Promise<Topic[]>;
}

/** Makes the recovery point of a run from the one before it. */
export class NextPoint {
  readonly #store: ObjectStore;
  readonly #points: BackupPoints;
  readonly #context: Context;
  #lastId: string | undefined;
  #last: BackupPoint | undefined;

  constructor(store: ObjectStore, context: Context) {
    this.#store = store;
    this.#points = new BackupPoints(store);
    this.#context = context;
  }

  /** Reads the newest point, and returns its topics. */
  async readLast(): Promise<BackupPoint['topics']> {
    const id = (await this.#points.ids()).at(-1);
    if (id !== undefined && id !== this.#lastId) {
      const point = await this.#points.read(id);
      if (point instanceof BackupError) this.#context.onNote?.(`${point.message} This run continues without it`);
      [this.#lastId, this.#last] = [id, point instanceof BackupError ? undefined : point];
    }
    return this.#last?.topics ?? new Map();
  }

  /** The cluster that has saved here last; '' if none, or one without an id. Call it after `readLast`. */
  async owner(): Promise<string> {
    if (this.#last !== undefined) return this.#last.clusterId;
    const all = await importGenerations(this.#store, null, this.#context.signal);
    return all.toSorted((a, b) => b.copiedMs - a.copiedMs)[0]?.clusterId ?? '';
  }

  /** Gives a backup without a usable point one, before this run changes its notes. */
  async begin(): Promise<void> {
    if (this.#last !== undefined) return;
    const all = await importGenerations(this.#store, null, this.#context.signal);
    const topics = await importPoint(this.#store, all, new Map());
    const newest = topics.toSorted((a, b) => b.note.savedMs - a.note.savedMs)[0]?.note;
    if (newest !== undefined) await this.#write(newest.clusterId, newest.savedMs, topics);
  }

  /** Records the `saved` topics, with the other topics and groups of the newest point. Returns the new point's id. */
  async end(clusterId: string, timeMs: number, saved: readonly RecordedTopic[]): Promise<string> {
    const { onNote } = this.#context;
    // A run for other topics may have ended meanwhile.
    const topics = new Map(await this.readLast());
    if ((this.#last?.clusterId ?? clusterId) !== clusterId)
      onNote?.(`the last backup in ${this.#store.description} was of another cluster, ${this.#last!.clusterId}`);
    const own = new Set(saved.map(({ note }) => topicKey(note)));
    await inParallel(MANIFESTS_AT_ONCE, [...topics.values()], async ({ note }) => {
      if (own.has(topicKey(note)) || (await hasAny(this.#store, topicPrefix(note)))) return;
      topics.delete(topicKey(note));
      onNote?.(`${note.topic} is no longer part of the backup, because ${topicPrefix(note)} has been deleted`);
    });
    const importGroups = groupImporter(this.#store, new Map());
    for (const topic of saved) {
      const last = topics.get(topicKey(topic.note));
      const isKnown = last !== undefined && (last.groupDamage ?? []).length === 0;
      const imported = isKnown ? { groups: [], damage: [] } : await importGroups(topic.note);
      const all = [...(last?.groups ?? []), ...imported.groups, ...topic.groups];
      const groups = new Map(all.map((each) => [each.group, each]));
      topics.set(topicKey(topic.note), {
        ...topic,
        groupDamage: imported.damage,
        groups: [...groups.values()].filter(({ offsets }) => offsets.length > 0),
      });
    }
    const all = await importGenerations(this.#store, null, this.#context.signal);
    // A run may have ended just before its point. An unfinished one does not replace the last complete state.
    for (const topic of await importPoint(this.#store, all, topics)) {
      const lacksGroups = topics.has(topicKey(topic.note)) && (topic.groupDamage ?? []).length > 0;
      if (!lacksGroups && (await this.#hasAllRecords(topic))) topics.set(topicKey(topic.note), topic);
    }
    return this.#write(clusterId, timeMs, [...topics.values()], await this.#deleted(clusterId, topics, all, own));
  }

  /** Also true if a manifest is damaged: the point must not hide that. */
  async #hasAllRecords({ note, manifestKeys }: RecordedTopic): Promise<boolean> {
    try {
      for (const [partition, key] of manifestKeys.entries()) {
        const { endOffset } = await readManifest(this.#store, key, this.#context.signal);
        if (endOffset < (note.ranges?.[partition]?.endOffset ?? 0)) return false;
      }
    } catch (error) {
      if (!isDamage(error)) throw error;
    }
    return true;
  }

  /** See RecoveryPoint. Each run asks again, since a restore of the cluster can bring a topic back. */
  async #deleted(
    clusterId: string,
    recorded: BackupPoint['topics'],
    stored: readonly SavedGeneration[],
    saved: ReadonlySet<string>,
  ): Promise<BackupPoint['deleted']> {
    const known = new Map<string, KnownTopic & { readonly copiedMs: number }>();
    for (const [key, { note }] of recorded) known.set(key, { ...note, copiedMs: note.savedMs });
    for (const each of stored) if (each.hasNote && each.damage === undefined) known.set(topicKey(each), each);
    const unsaved = [...known.values()].filter((each) => !saved.has(topicKey(each)));
    const deleted = await this.#context.deletedAmong(unsaved.filter((each) => each.clusterId === clusterId));
    // Only its own cluster can tell whether a topic is deleted.
    const others = new Set(unsaved.filter((each) => each.clusterId !== clusterId).map(topicKey));
    const kept = Object.entries(this.#last?.deleted ?? {}).filter(([key]) => others.has(key));
    return Object.fromEntries([...kept, ...deleted.map((each) => [topicKey(each), each.copiedMs])]);
  }

  async #write(
    clusterId: string,
    timeMs: number,
    topics: readonly RecordedTopic[],
    deleted?: BackupPoint['deleted'],
  ): Promise<string> {
    const { random } = this.#context;
    const [id, storeId] = [nextPointId(this.#lastId, random), this.#last?.storeId ?? newUuid(random)];
    this.#last = await this.#points.write({ id, storeId, clusterId, timeMs, deleted }, topics, this.#last);
    this.#lastId = id;
    return id;
  }
}
