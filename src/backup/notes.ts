import { createHash } from 'node:crypto';
import { crc32c } from '@node-rs/crc32';
import { ZERO_UUID } from '../base/index.ts';
import type { CommittedOffset } from '../client/index.ts';
import { type ObjectStore, ObjectStoreError, type StoredObject } from '../object-store/index.ts';
import type { RetentionDefaults } from '../recovery-points/index.ts';
import { topicPrefix } from '../tiering/index.ts';
import { BackupError } from './errors.ts';
import { objectsBelow } from './location.ts';

const VERSION = 1;
const GROUPS = 'groups/';
/** Excludes what file managers leave in a folder, such as `.DS_Store` and `._NAME.json`. */
const GROUP_KEY = /^groups\/[^./][^/]*\.json$/;

/** Saved metadata of a topic. */
export interface TopicNote {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The topic's own settings, and its cleanup policy wherever that is set. */
  readonly configs: Readonly<Record<string, string>>;
  /** The server's defaults, where the topic had no setting of its own. Absent in notes of releases up to 0.4.0. */
  readonly retentionDefaults?: RetentionDefaults;
  readonly clusterId: string;
  /** Start time of the topic's newest backup. */
  readonly savedMs: number;
  /** See Generation. Only present if a clock has given an earlier topic of this name a later time. */
  readonly orderMs?: number | undefined;
  /** Offset ranges by partition at `savedMs`. Absent in notes of release 0.2. */
  readonly ranges?: readonly SavedRange[];
  /** The groups whose notes the run writes at its end. Absent if there are none, and in notes of releases up to 0.4.0. */
  readonly groups?: readonly string[];
}

export interface SavedRange {
  readonly startOffset: number;
  /** The last stable offset, where the backup ends unless it was interrupted. */
  readonly endOffset: number;
  readonly highWatermark: number;
}

/** The committed offsets of a group in one topic. */
export interface GroupNote {
  readonly group: string;
  /** Absent in notes of release 0.2, which have the offsets of all topics of one run. */
  readonly topicId?: string;
  readonly savedMs: number;
  readonly offsets: readonly CommittedOffset[];
  /** The offsets are the start offsets of a share group. */
  readonly isShare?: boolean;
}

export function topicNoteKey(id: Pick<TopicNote, 'topic' | 'topicId'>): string {
  return `${topicPrefix(id)}topic.json`;
}

export function writeTopicNote(store: ObjectStore, note: TopicNote): Promise<void> {
  return write(store, topicNoteKey(note), note);
}

/** Returns undefined for a tiered topic of a cluster, which has no note. */
export function readTopicNote(
  store: ObjectStore,
  id: { readonly topic: string; readonly topicId: string },
): Promise<TopicNote | undefined> {
  return read<TopicNote>(store, topicNoteKey(id));
}

/** Undefined also if the note is damaged. */
export function usableTopicNote(
  store: ObjectStore,
  id: Pick<TopicNote, 'topic' | 'topicId'>,
): Promise<TopicNote | undefined> {
  return readTopicNote(store, id).catch((error: unknown) => {
    if (!(error instanceof BackupError)) throw error;
    return undefined;
  });
}

export function writeGroupNote(store: ObjectStore, note: GroupNote & { readonly topicId: string }): Promise<void> {
  return write(store, groupNoteKey(note.group, note.topicId), note);
}

/** Names each group that the last run of a topic has not saved, or whose note is lost. Leaves out damaged notes. */
export async function unsavedGroups(store: ObjectStore, note: TopicNote): Promise<string[]> {
  const problems: string[] = [];
  for (const group of note.groups ?? []) {
    const key = groupNoteKey(group, note.topicId);
    const saved = await read<GroupNote>(store, key).catch((error: unknown) => {
      if (!(error instanceof BackupError)) throw error;
      return note;
    });
    if (saved !== undefined && saved.savedMs >= note.savedMs) continue;
    const state = saved === undefined ? 'missing' : 'from an earlier run';
    problems.push(
      `the last backup of ${note.topic} lacks the offsets of group ${group}: ${store.description}/${key} is ${state}`,
    );
  }
  return problems;
}

function groupNoteKey(group: string, topicId: string): string {
  return `${groupPrefix(group)}${topicId}.json`;
}

/** The ids of the topics for which a group has a note. */
export async function topicsOfGroup(store: ObjectStore, group: string): Promise<ReadonlySet<string>> {
  const prefix = groupPrefix(group);
  const ids = new Set<string>();
  for await (const { key } of store.list(prefix)) ids.add(key.slice(prefix.length, -'.json'.length));
  return ids;
}

/** Has a hash of the name, which can have any characters and length. */
function groupPrefix(group: string): string {
  return `${GROUPS}${createHash('sha256').update(group).digest('hex').slice(0, 32)}-`;
}

function topicIdIn(groupKey: string): string | undefined {
  return /\/[0-9a-f]{32}-([\w-]{22})\.json$/.exec(groupKey)?.[1];
}

/** The notes of groups by topic id, where that stands for one topic. */
export async function groupNotesOf(store: ObjectStore): Promise<ReadonlyMap<string | undefined, StoredObject[]>> {
  const notes = Map.groupBy(await objectsBelow(store, GROUPS), ({ key }) => topicIdIn(key));
  notes.delete(ZERO_UUID);
  return notes;
}

export interface DamagedGroupNote {
  /** Undefined if the key does not tell, as in release 0.2: the note may concern any topic. */
  readonly topicId: string | undefined;
  readonly damage: string;
}

export async function* readGroupNotes(
  store: ObjectStore,
): AsyncGenerator<GroupNote | (DamagedGroupNote & { readonly key: string })> {
  for await (const { key } of store.list(GROUPS)) {
    if (!GROUP_KEY.test(key)) continue;
    const note = await read<GroupNote>(store, key).catch((error: unknown) => {
      if (!(error instanceof BackupError)) throw error;
      return { key, topicId: topicIdIn(key), damage: error.message };
    });
    if (note !== undefined) yield note;
  }
}

async function write(store: ObjectStore, key: string, note: object): Promise<void> {
  const content = { version: VERSION, ...note };
  const crc = crc32c(JSON.stringify(content));
  await store.put(key, Buffer.from(`${JSON.stringify({ ...content, crc32c: crc }, undefined, 2)}\n`));
}

async function read<Note>(store: ObjectStore, key: string): Promise<Note | undefined> {
  const bytes = await store.get(key).catch((error: unknown) => {
    if (error instanceof ObjectStoreError && error.reason === 'missing') return undefined;
    throw error;
  });
  if (bytes === undefined) return undefined;
  const { crc32c: crc, ...content } = parse(bytes);
  const name = `${store.description}/${key}`;
  if (crc !== crc32c(JSON.stringify(content))) throw new BackupError(`${name} is damaged: its checksum is wrong`);
  if (Number(content['version']) > VERSION)
    throw new BackupError(`${name} was written by a later release of Chronik: use that release or a later one`);
  return content as Note;
}

/** Returns an empty object for invalid JSON, which then fails the checksum test. */
function parse(bytes: Buffer): Record<string, unknown> {
  try {
    return Object(JSON.parse(bytes.toString()));
  } catch {
    return {};
  }
}
