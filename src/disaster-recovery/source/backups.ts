import { isCompacted, readGroupNotes, type TopicNote, topicNoteKey, usableTopicNote } from '../../backup/index.ts';
import type { Uuid } from '../../base/index.ts';
import type { LogId } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { COMPACTION_DELAYS, generationsByName, ledgerOf, type RetentionDefaults } from '../../recovery-points/index.ts';
import type { RemoteManifest } from '../../tiering/index.ts';

/**
 * Says why a topic of `chronik backup` would be wrong if it were read like a tiered one; undefined if it would be right.
 * `isWhole`: the manifests are those of all partitions. Rejects with ObjectStoreError.
 */
export async function backupProblem(
  store: ObjectStore,
  id: Pick<LogId, 'topic' | 'topicId'>,
  manifests: readonly RemoteManifest[],
  { isWhole = true } = {},
): Promise<string | undefined> {
  const note = await usableTopicNote(store, id);
  if (note === undefined)
    return `${id.topic} is a backup whose ${topicNoteKey(id)} is damaged or missing. Repeat the backup, or delete that object and use "chronik restore ${id.topic} --from ${store.description} --with-deleted".`;
  const reason = reasonOf(isWhole ? note : { ...note, partitions: 0 }, manifests);
  return reason && `${id.topic} is a backup ${reason}. Use "chronik restore ${id.topic} --from ${store.description}".`;
}

/**
 * The ids of the backups whose name a later topic has taken. Manifests cannot tell, since that one may have no segments.
 * Rejects with ObjectStoreError.
 */
export async function replacedBackups(
  store: ObjectStore,
  backups: readonly Pick<LogId, 'topic' | 'topicId'>[],
): Promise<ReadonlySet<Uuid>> {
  const rivals = [...Map.groupBy(backups, ({ topic }) => topic).values()].filter(({ length }) => length > 1).flat();
  const dated = [];
  for (const id of rivals) {
    const note = await usableTopicNote(store, id);
    // One without a usable note may be the newest, so it is chosen, and then refused.
    dated.push({ ...id, copiedMs: note?.savedMs ?? Number.MAX_SAFE_INTEGER, orderMs: note?.orderMs });
  }
  const replaced = [...generationsByName(dated).values()].flatMap((generations) => generations.slice(0, -1));
  return new Set(replaced.map(({ topicId }) => topicId));
}

/** The default compaction delays where each of these backups was taken, by topic id. Rejects with ObjectStoreError. */
export async function savedDelays(
  store: ObjectStore,
  backups: readonly Pick<LogId, 'topic' | 'topicId'>[],
): Promise<ReadonlyMap<Uuid, RetentionDefaults>> {
  const delays = new Map<Uuid, RetentionDefaults>();
  for (const id of backups) {
    const defaults = Object.entries((await usableTopicNote(store, id))?.retentionDefaults ?? {});
    delays.set(id.topicId, Object.fromEntries(defaults.filter(([name]) => COMPACTION_DELAYS.includes(name))));
  }
  return delays;
}

/** Names, for each of these backups, the groups whose offsets were saved with it. Rejects with ObjectStoreError. */
export async function savedGroupProblems(
  store: ObjectStore,
  backups: readonly Pick<LogId, 'topic' | 'topicId'>[],
): Promise<{ topicId: Uuid; text: string }[]> {
  if (backups.length === 0) return [];
  const saved: { of: string; group: string }[] = [];
  const damaged: string[] = [];
  for await (const note of readGroupNotes(store)) {
    if ('damage' in note) {
      damaged.push(note.key);
      continue;
    }
    const { group, topicId, offsets } = note;
    for (const of of new Set(offsets.map(({ topic }) => topicId ?? topic))) saved.push({ of, group });
  }
  // The run may have failed before it wrote their notes.
  for (const id of backups)
    for (const group of (await usableTopicNote(store, id))?.groups ?? []) saved.push({ of: id.topicId, group });
  const savedOf = Map.groupBy(saved, ({ of }) => of);
  const unrestored = backups.flatMap(({ topic, topicId }) => {
    const groups = new Set([topicId, topic].flatMap((of) => savedOf.get(of) ?? []).map(({ group }) => group));
    if (groups.size === 0) return [];
    const text = `Not restored: the offsets of ${[...groups].sort().join(', ')} in the backup of ${topic}. To get them, restore that topic with "chronik restore ${topic} --from ${store.description}" instead.`;
    return [{ topicId, text }];
  });
  if (damaged.length === 0) return unrestored;
  const more = damaged.length > 1 ? ` and ${damaged.length - 1} more` : '';
  const text = `Not restored: the group offsets in ${damaged[0]}${more}, which are damaged. Set the offsets of these groups before their consumers start.`;
  // A damaged note may belong to any of the topics.
  return [...unrestored, ...backups.map(({ topicId }) => ({ topicId, text }))];
}

/** Whether the marker of a transaction may be in a gap of a backup. Stored segments cannot get it back. */
function lacksMarkers(manifest: RemoteManifest): boolean {
  const { segments, configs } = manifest;
  const { broken, knownFrom } = ledgerOf(manifest);
  const isUnknownGap = ({ nextOffset }: RemoteManifest['segments'][number], at: number): boolean =>
    nextOffset <= knownFrom && nextOffset < (segments[at + 1]?.baseOffset ?? 0);
  return broken.length > 0 || (!isCompacted(configs) && segments.some(isUnknownGap));
}

function reasonOf(
  { partitions, configs, ranges }: TopicNote,
  manifests: readonly RemoteManifest[],
): string | undefined {
  const isShort = ({ partition, endOffset }: RemoteManifest): boolean =>
    endOffset < (ranges?.[partition]?.endOffset ?? 0);
  const hasDeleted = ({ partition, startOffset }: RemoteManifest): boolean =>
    startOffset < (ranges?.[partition]?.startOffset ?? 0);
  if (manifests.length < partitions || manifests.some(isShort)) return 'whose last run has not finished';
  if (isCompacted(configs) && manifests.some(hasDeleted)) return 'of a compacted topic, with records that were deleted';
  return manifests.some(lacksMarkers) ? 'with a gap in which transactions may have ended' : undefined;
}
