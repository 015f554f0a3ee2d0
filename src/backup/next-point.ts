import { newUuid, type Random } from '../base/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { nextPointId } from '../recovery-points/index.ts';
import { topicPrefix } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import { groupImporter, importPoint, MANIFESTS_AT_ONCE } from './importer.ts';
import { hasAny } from './location.ts';
import { type BackupPoint, BackupPoints, type RecordedTopic, topicKey } from './points.ts';
import { inParallel } from './workers.ts';

interface Context {
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly onNote?: (text: string) => void;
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

  /** Gives a backup without a usable point one, before this run changes its notes. */
  async begin(): Promise<void> {
    const topics = this.#last === undefined ? await importPoint(this.#store, new Map(), this.#context.signal) : [];
    const newest = topics.toSorted((a, b) => b.note.savedMs - a.note.savedMs)[0]?.note;
    if (newest !== undefined) await this.#write(newest.clusterId, newest.savedMs, topics);
  }

  /** Records the `saved` topics, with the other topics and groups of the newest point. Returns the new point's id. */
  async end(clusterId: string, timeMs: number, saved: readonly RecordedTopic[]): Promise<string> {
    const { onNote } = this.#context;
    // A run for other topics may have ended meanwhile.
    const topics = new Map(await this.readLast());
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
    // No run completes the interrupted backup of a topic that has been deleted since.
    for (const topic of await importPoint(this.#store, topics, this.#context.signal))
      topics.set(topicKey(topic.note), topic);
    return this.#write(clusterId, timeMs, [...topics.values()]);
  }

  async #write(clusterId: string, timeMs: number, topics: readonly RecordedTopic[]): Promise<string> {
    const { random } = this.#context;
    const [id, storeId] = [nextPointId(this.#lastId, random), this.#last?.storeId ?? newUuid(random)];
    this.#last = await this.#points.write({ id, storeId, clusterId, timeMs }, topics, this.#last);
    this.#lastId = id;
    return id;
  }
}
