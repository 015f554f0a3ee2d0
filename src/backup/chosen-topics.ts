import { listed as listedNames } from '../base/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { chooseGeneration, type Generation, hasLostName, type TopicOutlook } from '../recovery-points/index.ts';
import type { RemoteManifest } from '../tiering/index.ts';
import { BackupError, isDamage, withoutManifest, withoutNote } from './errors.ts';
import { isAttached, type SavedGeneration, type SavedGroup, type SavedTopic } from './importer.ts';
import { unnamedSegments } from './manifests.ts';
import type { TopicNote } from './notes.ts';
import { isCompacted } from './saved-settings.ts';
import type { Survey } from './survey.ts';
import { manifestFrom } from './trim.ts';
import { withUncompacted } from './uncompacted.ts';

const NAMED_MAX = 20;
const ATTACHED =
  'it is attached, so its records are in the store of its source. Attach it again, or restore it from there';

/** A saved topic that is to be restored. */
export interface ChosenTopic extends SavedTopic {
  /** Saved groups, with the offsets of this topic only. */
  readonly groups: readonly SavedGroup[];
  /** See Survey. */
  readonly ranges: TopicOutlook['ranges'];
  /** Why offsets that may belong to this topic cannot be read. */
  readonly groupDamage: readonly string[];
  /** Notices to show the user if the topic is restored. */
  readonly notes: readonly string[];
  /** Reads the manifests as the store has them now. */
  readAgain(): Promise<SavedTopic>;
}

export interface Choice {
  /** See RestoreOptions. */
  readonly topics: readonly string[] | null;
  readonly generation?: string | undefined;
  readonly groups: boolean;
  readonly withoutDeleted?: boolean | undefined;
  /** See RestoreOptions. */
  readonly lastPointWith?: ((topicId: string) => Promise<string | undefined>) | undefined;
  /** Whether records are to be restored into this very topic. */
  readonly isTarget: (generation: Generation) => Promise<boolean>;
  readonly onNote: (text: string) => void;
  /** Called for a topic that cannot be read. */
  readonly onFailure: (topic: string, error: unknown) => void;
}

/** Finds the selected topics. Throws BackupError if the store lacks one of them. */
export async function chooseTopics(
  store: ObjectStore,
  survey: Survey,
  choice: Choice,
): Promise<readonly ChosenTopic[]> {
  const found = survey.generations;
  if (found.size === 0) throw new BackupError(`there is no backup in ${store.description}`);
  const names = new Set(choice.topics ?? presentNames(store, survey, choice));
  const missing = [...names].filter((name) => !found.has(name));
  if (missing.length > 0) {
    const present = [...found.keys()].sort().slice(0, NAMED_MAX).join(', ');
    throw new BackupError(`${store.description} has no topic ${missing.join(', ')}; it has ${present}`);
  }
  const chosen: ChosenTopic[] = [];
  for (const name of names) {
    const all = found.get(name)!;
    const asked = choice.generation === undefined ? undefined : askedGeneration(store, all, choice.generation);
    try {
      const generation = asked ?? (await currentGeneration(store, all, survey, choice));
      const unlisted = await whyUnlisted(survey, generation, choice);
      if (unlisted !== undefined && asked === undefined) {
        if (!unlisted.isDeleted || choice.topics !== null) throw new BackupError(unlisted.text);
        choice.onNote(`${unlisted.text}, and name the topic`);
        continue;
      }
      const saved = await withLostManifests(store, await survey.topic(generation));
      if (survey.tieredError !== undefined && saved.note.savedMs === 0) throw survey.tieredError;
      if (isAttached(saved)) {
        if (choice.topics !== null) throw new BackupError(ATTACHED);
        choice.onNote(`${name} is not restored: ${ATTACHED}`);
        continue;
      }
      if (saved.damage !== undefined && choice.withoutDeleted !== false) throw withoutNote(saved.damage);
      // With the ranges, a restore brings what there is, and then reports the partitions that lack records.
      if (saved.missing.length > 0 && saved.note.savedMs !== 0 && saved.note.ranges === undefined)
        throw new BackupError(withoutManifest(store, name, saved.missing[0]!));
      // The tombstones for deleted values of a compacted topic may never have been saved.
      const isTable = isCompacted(saved.note.configs) && saved.note.ranges !== undefined;
      const topic = await withWantedRecords(store, saved, choice.withoutDeleted, isTable);
      const notes = notesOf(saved, choice.withoutDeleted, isTable);
      if (choice.withoutDeleted === undefined && (await hasUncompacted(store, saved)))
        notes.push(
          `the backup also has records of ${name} from before it was compacted. They are left out; "--with-deleted --config cleanup.policy=delete" restores them`,
        );
      const { groups = [], damage = [], notes: ofGroups = [] } = choice.groups ? await survey.groups(saved.note) : {};
      notes.push(...ofGroups);
      if (unlisted !== undefined) notes.push(`${name} may lack its newest records: ${unlisted.text}`);
      const groupDamage = unlisted !== undefined && choice.groups ? [...damage, `the metadata lack ${name}`] : damage;
      const readAgain = async () =>
        withWantedRecords(store, await survey.topic(generation), choice.withoutDeleted, isTable);
      chosen.push({ ...topic, groups, groupDamage, ranges: await survey.ranges(saved.note), notes, readAgain });
    } catch (error) {
      choice.onFailure(name, error);
    }
  }
  return chosen;
}

function isListed({ tiered }: Survey, { topicId }: Generation): boolean {
  return tiered.some((each) => each.topicId === topicId);
}

/** Set for the objects of a topic that the metadata of their cluster lack. They tell neither its groups nor its end. */
async function whyUnlisted(survey: Survey, generation: SavedGeneration, { lastPointWith }: Choice) {
  const { topic, topicId, hasNote } = generation;
  if (!survey.isOfCluster || hasNote || isListed(survey, generation)) return undefined;
  const point = await lastPointWith?.(topicId);
  if (point !== undefined && survey.tieredError === undefined) {
    const text = `${topic} has been deleted. To restore it with its groups from the last recovery point that has it, add --point ${point}`;
    return { isDeleted: true, text };
  }
  const text = `no recovery point has ${topic}, so its groups and its end are not known: it was deleted, was created later, or is left of a failed "topic restore". The options --generation ${topicId} --no-groups restore the records that the store has`;
  return survey.tiered.length === 0 ? undefined : { isDeleted: false, text };
}

/** The topics that existed at the time of the point, and have records in the store. Names the others. */
function presentNames(store: ObjectStore, { generations, tiered }: Survey, { onNote }: Choice): string[] {
  const all = [...generations.keys()].sort();
  const isDeleted = (name: string): boolean => generations.get(name)!.at(-1)!.isDeleted === true;
  const deleted = all.filter(isDeleted);
  if (deleted.length > 0) {
    const text = `these topics of ${store.description} had been deleted, and are restored only if you name them: ${listedNames(deleted, NAMED_MAX)}`;
    if (deleted.length === all.length) throw new BackupError(text);
    onNote(text);
  }
  const unstored = tiered.filter(({ topic, hasName }) => hasName && !generations.has(topic) && !topic.startsWith('__'));
  if (unstored.length > 0) {
    const names = listedNames([...new Set(unstored.map(({ topic }) => topic))], NAMED_MAX);
    onNote(`the cluster has uploaded no records of these topics, so they are not restored: ${names}`);
  }
  return all.filter((name) => !isDeleted(name));
}

/** Counts a missing manifest as unreadable if its partition has had records: an empty one must not stand for it. */
async function withLostManifests(store: ObjectStore, saved: SavedTopic): Promise<SavedTopic> {
  const { topic, savedMs, ranges } = saved.note;
  const unreadable = new Map(saved.unreadable);
  for (const partition of saved.missing) {
    const problem = savedMs === 0 && !saved.isExact ? await unnamedSegments(store, saved.manifests[partition]!) : null;
    if (problem !== null) unreadable.set(partition, problem);
    else if ((ranges?.[partition]?.endOffset ?? 0) > 0)
      unreadable.set(partition, withoutManifest(store, topic, partition));
  }
  return { ...saved, unreadable, missing: saved.missing.filter((partition) => !unreadable.has(partition)) };
}

function askedGeneration(store: ObjectStore, all: readonly SavedGeneration[], asked: string): SavedGeneration {
  const chosen = chooseGeneration(all, asked);
  if (chosen?.topicId !== asked) refuseUnknownOrder(all);
  if (chosen !== undefined) return chosen;
  throw new BackupError(
    `${store.description} has no generation ${asked} of ${all[0]!.topic}; it has ${listed(all).join(', ')}`,
  );
}

/** Throws BackupError if damage hides the order of these generations. */
function refuseUnknownOrder(all: readonly SavedGeneration[]): void {
  const { topic, damage } = all.at(-1) ?? {};
  if (damage === undefined || all.length === 1) return;
  const intact = all.filter((each) => each.damage === undefined).slice(-NAMED_MAX);
  const ids = intact.map((each) => `${each.topicId} (${savedText(each)})`).join(', ');
  const advice = ids === '' ? '' : `. Add --generation with one of these ids: ${ids}`;
  throw new BackupError(`${damage}, so the order of the topics that had the name ${topic} is not known${advice}`);
}

async function currentGeneration(
  store: ObjectStore,
  all: readonly SavedGeneration[],
  survey: Survey,
  { isTarget, onNote }: Choice,
): Promise<SavedGeneration> {
  const { topic } = all[0]!;
  const isBackup = all.every(({ hasNote }) => hasNote);
  if (!isBackup && survey.tieredError !== undefined) throw survey.tieredError;
  const tiered = isBackup ? [] : survey.tiered;
  const current = all.filter(({ hasNote, topicId }) => hasNote || !hasLostName(tiered, topic, topicId));
  refuseUnknownOrder(current);
  // A cluster that tiers into this store uploads what an interrupted restore has given it.
  const newest = current.at(-1);
  const isCopy =
    current.length > 1 && !isBackup && isListed(survey, newest!) && !newest!.hasNote && (await isTarget(newest!));
  const chosen = isCopy ? current.at(-2) : newest;
  const others = listed(all).filter((_, at) => all[at] !== chosen);
  const advice = `add --generation with one of: ${others.slice(-NAMED_MAX).join(', ')}`;
  if (chosen === undefined) {
    throw new BackupError(
      `${store.description} has nothing of the current topic ${topic}, according to its copy of the metadata. For another topic that had this name, ${advice}`,
    );
  }
  if (chosen !== all.at(-1)) {
    onNote(`several topics have had the name ${topic}; ${chosen.topicId} is restored. For another one, ${advice}`);
  } else if (all.length > 1) {
    onNote(
      `${topic} was deleted and created again, or saved by another cluster too; the newest topic of this name is restored. For an earlier one, ${advice}`,
    );
  }
  return chosen;
}

function listed(all: readonly SavedGeneration[]): string[] {
  return all.map((each, at) => `${at + 1} (${each.topicId}, ${savedText(each)})`);
}

function savedText({ copiedMs, damage }: SavedGeneration): string {
  return damage === undefined ? `saved ${new Date(copiedMs).toISOString()}` : 'damaged';
}

async function hasUncompacted(store: ObjectStore, { note, manifests }: SavedTopic): Promise<boolean> {
  try {
    for (const manifest of note.savedMs === 0 ? [] : manifests)
      if ((await withUncompacted(store, manifest)) !== manifest) return true;
    return false;
  } catch (error) {
    // This restore does not need the damaged manifest.
    if (isDamage(error)) return true;
    throw error;
  }
}

async function withWantedRecords(
  store: ObjectStore,
  saved: SavedTopic,
  isLeftOut: boolean | undefined,
  isTable: boolean,
): Promise<SavedTopic> {
  if (isLeftOut !== false) return (isLeftOut ?? isTable) ? withoutDeleted(saved) : saved;
  const manifests: RemoteManifest[] = [];
  for (const manifest of saved.manifests) manifests.push(await withUncompacted(store, manifest));
  return { ...saved, manifests };
}

function withoutDeleted(saved: SavedTopic): SavedTopic {
  const { topic, ranges, savedMs } = saved.note;
  // The bucket of a cluster has no deleted records.
  if (savedMs === 0) return saved;
  if (ranges === undefined) {
    throw new BackupError(
      `release 0.2 has saved ${topic}, and did not record what the topic had deleted: back it up again, or restore it without --without-deleted`,
    );
  }
  const manifests = saved.manifests.map((each) => manifestFrom(each, ranges[each.partition]!.startOffset));
  return { ...saved, manifests };
}

/** Number of offsets at the end of a partition that the last backup should have saved but did not. */
export function uncopiedOffsets({ ranges }: TopicNote, { partition, endOffset }: RemoteManifest): number {
  return Math.max(0, (ranges?.[partition]?.endOffset ?? 0) - endOffset);
}

function notesOf(saved: SavedTopic, isLeftOut: boolean | undefined, isTable: boolean): string[] {
  const { manifests, missing } = saved;
  const { topic, ranges } = saved.note;
  const notes = missing.map((partition) => `${topic}-${partition} is empty: none of its records had been copied`);
  notes.push(...saved.policyNotes, ...(saved.fallbacks ?? []));
  if (saved.damage !== undefined) notes.push(`${saved.damage}, so ${topic} may lack partitions and its newest records`);
  const deleted = manifests.reduce(
    (sum, { partition, startOffset, endOffset }) =>
      sum + Math.max(0, Math.min(endOffset, ranges?.[partition]?.startOffset ?? 0) - startOffset),
    0,
  );
  if (deleted === 0 || isLeftOut === true) return notes;
  const fate =
    isLeftOut === undefined && isTable
      ? 'Their records are left out, since the topic is compacted and they may have keys that were deleted later; --with-deleted restores them'
      : 'Their records are restored too; --without-deleted leaves them out';
  return [...notes, `${topic} had deleted ${deleted} of the saved offsets when it was last saved. ${fate}`];
}
