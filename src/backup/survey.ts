import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { type Finding, generationsByName, type TieredTopic, type TopicOutlook } from '../recovery-points/index.ts';
import { type RemoteManifest, topicPrefix } from '../tiering/index.ts';
import { BackupError, isDamage } from './errors.ts';
import {
  emptyManifest,
  type FindTiered,
  groupImporter,
  importGenerations,
  importTopic,
  MANIFESTS_AT_ONCE,
  type SavedGeneration,
  type SavedGroup,
  type SavedGroups,
  type SavedTopic,
} from './importer.ts';
import { hasAny, isClusterStore } from './location.ts';
import { readManifest } from './manifests.ts';
import type { TopicNote } from './notes.ts';
import { type BackupPoint, BackupPoints, formerTopics, type RecordedTopic, topicKey, topicOfKey } from './points.ts';
import { inParallel } from './workers.ts';

export interface SurveyOptions {
  /** Names of topics; null: all. */
  readonly topics: readonly string[] | null;
  /** The id of a recovery point. Default: the newest, with the topics that were saved since without a point. */
  readonly point?: string | undefined;
  /** See RestoreOptions. A topic id also chooses the unfinished last run of a deleted topic. */
  readonly generation?: string | undefined;
  /** Reads the same point in the store of a cluster. */
  readonly findTiered?: FindTiered | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** What a restore or a check reads. */
export interface Survey {
  /** The id of the recovery point, if it has all the selected topics as they are read. */
  readonly point: string | null;
  /** The topics by name, oldest first. */
  readonly generations: ReadonlyMap<string, readonly SavedGeneration[]>;
  readonly findings: readonly Finding[];
  /** The store is read as that of a cluster, whose recovery points are not those of a backup. */
  readonly isOfCluster: boolean;
  /** The topics that the clusters in the store know. */
  readonly tiered: readonly TieredTopic[];
  /** Why `tiered` could not be read. The topics of a cluster then lack their settings, and maybe partitions. */
  readonly tieredError: ObjectStoreError | undefined;
  topic(generation: SavedGeneration): Promise<SavedTopic>;
  groups(note: TopicNote): Promise<SavedGroups<SavedGroup>>;
  /** How far the partitions of a topic had got, as far as that is known. */
  ranges(note: TopicNote): Promise<TopicOutlook['ranges']>;
  /** Damage in the notes of a recorded topic. Only readers that know no points need these. */
  noteDamage(note: TopicNote): Promise<readonly string[]>;
}

/** Chooses what to read in a store. Throws BackupError if the point that was asked for is unusable. */
export async function survey(store: ObjectStore, options: SurveyOptions): Promise<Survey> {
  const { topics, point: asked, signal } = options;
  const findings: Finding[] = [];
  const ids = await new BackupPoints(store).ids();
  // A cluster that was restored within a backup continues its topics without the backup's points.
  const isOfCluster = !ids.includes(asked ?? '') && (await isClusterStore(store));
  const point = isOfCluster ? undefined : await readPoint(store, asked, ids, findings);
  const { tiered, tieredError } = await readTiered(isOfCluster ? options : {}, findings);
  const tieredById = new Map(tiered.map((each) => [each.topicId, each]));
  const recorded = new Map(point?.topics);
  // The points that a prune has kept still name the topics that it has erased.
  await inParallel(MANIFESTS_AT_ONCE, point === undefined ? [] : formerTopics(point), async (key) => {
    if (!(await hasAny(store, topicPrefix(topicOfKey(key))))) recorded.delete(key);
  });
  const imported = asked === undefined ? await importGenerations(store, topics, signal) : [];
  const { later, unrecorded } = laterThan(point, imported, options, findings);
  for (const each of later) recorded.delete(topicKey(each));
  if (point !== undefined && unrecorded !== undefined) {
    const text = `the last backup of ${unrecorded.topic} has left no recovery point, so such topics are read as they are now. For the last point alone, add --point ${point.id}`;
    findings.push({ severity: 'note', text });
  }
  const ofPoint = Array.from(recorded.values(), ({ note: { topic, topicId, savedMs, orderMs } }) => {
    const isDeleted = point?.deleted?.[topicKey({ topic, topicId })] !== undefined;
    return { topic, topicId, copiedMs: savedMs, orderMs, hasNote: true, isDeleted };
  });
  const listed = new Set(later.map(({ topicId }) => topicId));
  const unlisted = tiered
    .filter((each) => each.point?.mustExist === true && !listed.has(each.topicId))
    .map(({ topic, topicId }) => ({ topic, topicId, copiedMs: 0, hasNote: false }));
  const generations = generationsByName<SavedGeneration>([...ofPoint, ...later, ...unlisted]);
  const importGroups = groupImporter(store, generations);
  const damagedNotes = new Map(imported.map((each) => [topicKey(each), each.damage]));
  const outlookOf = ({ topicId, savedMs }: TopicNote) =>
    savedMs === 0 ? tieredById.get(topicId)?.outlook() : undefined;
  return {
    point: unrecorded === undefined ? (point?.id ?? asked ?? null) : null,
    generations,
    findings,
    isOfCluster,
    tiered,
    tieredError,
    topic(generation) {
      const [topic, ofCluster] = [recorded.get(topicKey(generation)), tieredById.get(generation.topicId)];
      if (topic !== undefined) return readTopic(store, topic, signal);
      if (ofCluster?.point !== undefined && !generation.hasNote) return readTieredTopic(ofCluster);
      return importTopic(store, generation, signal, ofCluster);
    },
    async ranges(note) {
      const ofBackup = note.ranges?.map(({ startOffset, highWatermark }) => ({
        startOffset,
        lastKnownEnd: highWatermark,
      }));
      return ofBackup ?? (await outlookOf(note))?.ranges ?? [];
    },
    async groups(note) {
      const outlook = await outlookOf(note);
      if (outlook !== undefined) {
        const textsOf = (isNote: boolean): string[] =>
          outlook.findings.flatMap(({ severity, kind, text }) =>
            (severity === 'note' || kind === 'watermarks missing') === isNote ? text.replace(/\.$/, '') : [],
          );
        return { groups: outlook.groups, damage: textsOf(false), notes: textsOf(true) };
      }
      const { groups, groupDamage = [] } = recorded.get(topicKey(note)) ?? {};
      return groups === undefined ? importGroups(note) : { groups, damage: groupDamage };
    },
    async noteDamage(note) {
      if (asked !== undefined || !recorded.has(topicKey(note))) return [];
      return [damagedNotes.get(topicKey(note)) ?? [], (await importGroups(note)).damage].flat();
    },
  };
}

/** The topics that are read as the store has them now, and the first selected one that no point will record. */
function laterThan(
  point: BackupPoint | undefined,
  imported: readonly SavedGeneration[],
  { topics, generation }: SurveyOptions,
  findings: Finding[],
): { readonly later: readonly SavedGeneration[]; readonly unrecorded: SavedGeneration | undefined } {
  const later: SavedGeneration[] = [];
  for (const each of imported) {
    const note = point?.topics.get(topicKey(each))?.note;
    // A run writes the note of a topic first. A later one is of a run that has not ended, or of an earlier release.
    if (note !== undefined && !(each.hasNote && each.copiedMs > note.savedMs)) continue;
    const isDeleted = each.copiedMs <= (point?.deleted?.[topicKey(each)] ?? -1);
    if (!isDeleted || note === undefined || generation === each.topicId) later.push({ ...each, isDeleted });
    else if (topics?.includes(each.topic) === true) {
      const text = `the last backup of the deleted topic ${each.topic} did not finish, so the one before it counts. For what that run has saved too, restore it with --generation ${each.topicId}`;
      findings.push({ severity: 'note', text });
    }
  }
  const recordedNames = new Set(Array.from(point?.topics.values() ?? [], ({ note }) => note.topic));
  const isRead = ({ topic, isDeleted }: SavedGeneration): boolean =>
    isDeleted === true
      ? topics?.includes(topic) === true && (generation !== undefined || !recordedNames.has(topic))
      : (topics?.includes(topic) ?? true);
  return { later, unrecorded: later.find(isRead) };
}

async function readTiered({ findTiered, point }: Partial<SurveyOptions>, findings: Finding[]) {
  try {
    return { tiered: (await findTiered?.(findings)) ?? [], tieredError: undefined };
  } catch (error) {
    if (point !== undefined || !(error instanceof ObjectStoreError)) throw error;
    return { tiered: [], tieredError: error };
  }
}

async function readTieredTopic(tiered: TieredTopic<RemoteManifest>): Promise<SavedTopic> {
  const { point, hasName: _, isUnfinished, ...described } = tiered;
  const { manifests, damage, fallbacks } = await point!.read();
  // Partitions may have been added after the snapshot of the metadata.
  const partitions = [...manifests.keys(), ...damage.keys()].reduce(
    (most, at) => Math.max(most, at + 1),
    tiered.partitions,
  );
  const all = [...Array(partitions).keys()];
  return {
    note: { ...described, partitions, replicationFactor: -1, clusterId: '', savedMs: 0 },
    manifests: all.map((at) => manifests.get(at) ?? emptyManifest(tiered, at)),
    fallbacks,
    isExact: point!.isExact,
    missing: all.filter((at) => !manifests.has(at) && !damage.has(at)),
    unreadable: new Map([...damage].filter(([at]) => !manifests.has(at))),
    doubts: [...damage].flatMap(([at, text]) => (manifests.has(at) ? [text] : [])),
    isUnfinished,
    policyNotes: [],
    damage: undefined,
  };
}

async function readPoint(
  store: ObjectStore,
  asked: string | undefined,
  ids: readonly string[],
  findings: Finding[],
): Promise<BackupPoint | undefined> {
  const id = asked ?? ids.at(-1);
  if (id === undefined) return undefined;
  const point = await new BackupPoints(store).read(id);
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
