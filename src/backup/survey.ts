import { type Finding, generationsByName } from '../copies/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { BackupError, isDamage } from './errors.ts';
import {
  emptyManifest,
  type FindTiered,
  groupImporter,
  importGenerations,
  importTopic,
  MANIFESTS_AT_ONCE,
  type SavedGeneration,
  type SavedGroups,
  type SavedTopic,
} from './importer.ts';
import { isClusterStore } from './location.ts';
import { readManifest } from './manifests.ts';
import type { TopicNote } from './notes.ts';
import { type BackupPoint, BackupPoints, type RecordedTopic, topicKey } from './points.ts';
import { inParallel } from './workers.ts';

export interface SurveyOptions {
  /** Names of topics; null: all. */
  readonly topics: readonly string[] | null;
  /** The id of a recovery point. Default: the newest, with the topics that were saved since without a point. */
  readonly point?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** What a restore or a check reads. */
export interface Survey {
  /** The id of the recovery point, if it has all the selected topics as they are read. */
  readonly point: string | null;
  /** The topics by name, oldest first. */
  readonly generations: ReadonlyMap<string, readonly SavedGeneration[]>;
  readonly findings: readonly Finding[];
  topic(generation: SavedGeneration, findTiered?: FindTiered): Promise<SavedTopic>;
  groups(note: TopicNote): Promise<SavedGroups>;
  /** Damage in the notes of a recorded topic. Only readers that know no points need these. */
  noteDamage(note: TopicNote): Promise<readonly string[]>;
}

/** Chooses what to read in a store. Throws BackupError if the point that was asked for is unusable. */
export async function survey(store: ObjectStore, { topics, point: asked, signal }: SurveyOptions): Promise<Survey> {
  const findings: Finding[] = [];
  const point = await choosePoint(store, asked, findings);
  const recorded = new Map(point?.topics);
  const imported = asked === undefined ? await importGenerations(store, topics, signal) : [];
  // A run writes the note of a topic first. A later one is of a run that has not ended, or of an earlier release.
  const later = imported.filter((each) => {
    const note = recorded.get(topicKey(each))?.note;
    return note === undefined || (each.hasNote && each.copiedMs > note.savedMs);
  });
  for (const each of later) recorded.delete(topicKey(each));
  const unrecorded = later.find(({ topic }) => topics?.includes(topic) ?? true);
  if (point !== undefined && unrecorded !== undefined) {
    const text = `the last backup of ${unrecorded.topic} has left no recovery point, so such topics are read as they are now. For the last point alone, add --point ${point.id}`;
    findings.push({ severity: 'note', text });
  }
  const ofPoint = Array.from(recorded.values(), ({ note: { topic, topicId, savedMs, orderMs } }) => {
    return { topic, topicId, copiedMs: savedMs, orderMs, hasNote: true };
  });
  const generations = generationsByName<SavedGeneration>([...ofPoint, ...later]);
  const importGroups = groupImporter(store, generations);
  const damagedNotes = new Map(imported.map((each) => [topicKey(each), each.damage]));
  return {
    point: unrecorded === undefined ? (point?.id ?? null) : null,
    generations,
    findings,
    topic(generation, findTiered) {
      const topic = recorded.get(topicKey(generation));
      return topic === undefined ? importTopic(store, generation, signal, findTiered) : readTopic(store, topic, signal);
    },
    async groups(note) {
      const { groups, groupDamage = [] } = recorded.get(topicKey(note)) ?? {};
      return groups === undefined ? importGroups(note) : { groups, damage: groupDamage };
    },
    async noteDamage(note) {
      if (asked !== undefined || !recorded.has(topicKey(note))) return [];
      return [damagedNotes.get(topicKey(note)) ?? [], (await importGroups(note)).damage].flat();
    },
  };
}

async function choosePoint(
  store: ObjectStore,
  asked: string | undefined,
  findings: Finding[],
): Promise<BackupPoint | undefined> {
  const points = new BackupPoints(store);
  const id = asked ?? (await points.ids()).at(-1);
  // A cluster that was restored within the backup continues its topics without these points.
  if (id === undefined || (asked === undefined && (await isClusterStore(store)))) return undefined;
  const point = await points.read(id);
  if (!(point instanceof BackupError)) return point;
  const advice = '"chronik backup points" lists the points for --point';
  if (asked !== undefined) throw new BackupError(`${point.message} ${advice}`);
  findings.push({
    severity: 'damage',
    text: `${point.message} The topics are read without it, so a lost one goes unnoticed. ${advice}`,
  });
  return undefined;
}

async function readTopic(
  store: ObjectStore,
  { note, manifestKeys }: RecordedTopic,
  signal?: AbortSignal,
): Promise<SavedTopic> {
  const manifests: RemoteManifest[] = [];
  const unreadable = new Map<number, string>();
  await inParallel(MANIFESTS_AT_ONCE, manifestKeys.entries(), async ([partition, key]) => {
    manifests[partition] = await readManifest(store, key, signal).catch((error: unknown) => {
      if (!isDamage(error)) throw error;
      unreadable.set(partition, error.message);
      return emptyManifest(note, partition);
    });
  });
  return { note, manifests, unreadable, missing: [], isUnfinished: false, policyNotes: [], damage: undefined };
}
