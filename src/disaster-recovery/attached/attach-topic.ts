import { type Clock, newUuid, type Random, type Uuid } from '../../base/index.ts';
import type { LogId, Offset, RemoteHead } from '../../log/index.ts';
import { ApiError, type Metadata, type NewTopic } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { hasLostName, ledgerOf, type TieredTopic, wholeEnd } from '../../recovery-points/index.ts';
import {
  decodeManifest,
  isBackupKey,
  manifestKey,
  RemoteFormatError,
  type RemoteManifest,
} from '../../tiering/index.ts';
import { emptyHead } from '../restore/log-plan.ts';
import { backupProblem } from '../source/backups.ts';
import { findTieredTopics } from '../source/tiered-topic.ts';
import type { AttachedSources } from './attached-sources.ts';
import { formatSourceAddress, parseSourceAddress } from './source-address.ts';
import { findPartitions, findTopicIds, hasObjects, newestManifest } from './source-topic.ts';

/**
 * How far the leader epochs of an attached topic are ahead of its source. Clients that have seen an epoch in a record
 * ignore leaders of lower ones, so the source must never catch up.
 */
const EPOCHS_AHEAD = 1_000_000;
/** Kafka's default for transaction.max.timeout.ms. */
const HOLD_BACK_MS = 900_000;

export interface AttachOptions {
  /** This cluster's store. */
  readonly store: ObjectStore;
  readonly sources: AttachedSources;
  readonly metadata: Metadata;
  readonly clock: Clock;
  readonly random: Random;
}

export interface AttachedTopic extends NewTopic {
  /** Why a topic that is being restored begins without the records of its source. */
  readonly problem?: string;
}

/**
 * Completes a new topic that has `remote.source` with the source's current partitions and records. Writes a manifest
 * for each partition to this cluster's store. Rejects with ApiError.
 */
export async function attachTopic(options: AttachOptions, topic: NewTopic): Promise<AttachedTopic> {
  try {
    return await attach(options, topic);
  } catch (error) {
    if (!(error instanceof ObjectStoreError || error instanceof RemoteFormatError)) throw error;
    throw refuse(`remote.source cannot be read: ${error.message}`);
  }
}

async function attach(options: AttachOptions, topic: NewTopic): Promise<AttachedTopic> {
  const { store, sources, metadata, random } = options;
  const text = topic.configs.get('remote.source') ?? '';
  const hash = text.lastIndexOf('#');
  if (hash <= 0 || hash === text.length - 1) {
    throw refuse(
      `remote.source "${text}" must be the address of a store and a topic, as in s3://bucket/prefix#orders.`,
    );
  }
  const url = text.slice(0, hash);
  const exact = parseSourceAddress(text);
  // A restore brings back a topic whose source was deleted as it was: attached, and empty.
  const isRestored = topic.firstHeads !== undefined && exact !== undefined;
  if (isRestored && !(await hasObjects(await sources.open(url), exact))) return topic;
  const known = isRestored ? [] : await findTieredTopics(await sources.open(url));
  const source = { url, ...(isRestored ? exact : await findSource(await sources.open(url), text, known)) };
  if (metadata.topicById(source.topicId) !== undefined) {
    throw refuse(`${source.topic} in ${url} belongs to this cluster. To copy it, use "chronik topic restore".`);
  }
  const tiered = known.find(({ topicId }) => topicId === source.topicId);
  if (tiered?.isUnfinished === true && !isRestored) {
    throw refuse(
      `${source.topic} in ${url} was still being restored when the metadata of its cluster were last copied, and may lack records. Try again after that restore, or get what there is with "chronik restore".`,
    );
  }
  const surveyed = await tiered?.point?.read();
  const [damage] = surveyed === undefined ? [] : [...surveyed.damage.values(), ...surveyed.fallbacks];
  if (damage !== undefined)
    throw refuse(`${url} is damaged. ${damage} Repair it, or get what there is with "chronik restore".`);
  // The keys of segments name only the source's topic id, by which reads find their store.
  const otherUrl = sources.addressOf(source.topicId) ?? url;
  if (otherUrl !== url)
    throw refuse(`${source.topic} is attached from ${otherUrl} already. Delete that attached topic first.`);
  const id = topic.id ?? newUuid(random);
  const partitions = await findPartitions(await sources.open(url), source);
  const heads = new Map<number, RemoteHead>();
  const written: string[] = [];
  const ofBackup: RemoteManifest[] = [];
  for (const partition of partitions) {
    const found = await newestManifest(await sources.open(url), { ...source, partition });
    if (found === undefined) continue;
    const key = manifestKey({ topic: topic.name, topicId: id, partition }, { term: 0, counter: 0 });
    const manifest = decodeManifest(found.bytes, found.key);
    if (manifest.topicId !== source.topicId) {
      throw refuse(
        `${source.topic} in ${url} is an attached topic itself. Attach it from the store that has its records.`,
      );
    }
    if (isBackupKey(found.key)) ofBackup.push(manifest);
    await store.put(key, found.bytes);
    written.push(key);
    const head = headOf(manifest, key);
    heads.set(partition, { ...head, epochs: raised(head, manifest, topic.firstHeads?.[partition]) });
  }
  if (heads.size === 0 && isRestored) return { ...topic, problem: `${url} has no manifest of ${source.topic}.` };
  if (heads.size === 0) throw refuse(`${url} has no records of ${source.topic} yet.`);
  const isWhole = ofBackup.length === heads.size;
  const problem =
    ofBackup.length === 0 ? undefined : await backupProblem(await sources.open(url), source, ofBackup, { isWhole });
  if (problem !== undefined) {
    await store.remove(written).catch(() => {});
    // A refusal would keep the restore of a whole cluster from ending.
    if (isRestored) return { ...topic, problem };
    throw refuse(problem);
  }
  const count = Math.max(partitions.at(-1)! + 1, tiered?.partitions ?? 0, topic.firstHeads?.length ?? 0);
  const epochOf = (head: RemoteHead | null | undefined): number => head?.epochs.at(-1)?.[0] ?? 0;
  const highestEpoch = [...heads.values()].reduce((highest, head) => Math.max(highest, epochOf(head)), 0);
  const withoutRecords = (partition: number): RemoteHead =>
    emptyHead(0, Math.max(highestEpoch, epochOf(topic.firstHeads?.[partition])));
  return {
    ...topic,
    id,
    numPartitions: count,
    assignments: new Map(),
    configs: new Map([...topic.configs, ['remote.source', formatSourceAddress(source)]]),
    firstHeads: Array.from({ length: count }, (_, partition) => heads.get(partition) ?? withoutRecords(partition)),
  };
}

/**
 * The head of an attached partition for a manifest of its source. `key`: the manifest's key in this cluster's store.
 * `shownTo`: the end offset that is already visible.
 */
export function headOf(manifest: RemoteManifest, key: string, shownTo = 0): RemoteHead {
  const { startOffset, segments } = manifest;
  const endOffset = Math.min(manifest.endOffset, Math.max(startOffset, shownTo, endWithWholeTransactions(manifest)));
  const sizeBytes = segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0);
  const epochs = manifest.epochs.filter(([, offset]) => offset <= endOffset);
  return { startOffset, endOffset, sizeBytes, manifest: key, epochs, beginAt: endOffset };
}

/**
 * Holds records back until the store has the rest of their transaction, but at most for HOLD_BACK_MS, since
 * transactions can overlap indefinitely.
 */
function endWithWholeTransactions(manifest: RemoteManifest): Offset {
  const { endOffset, segments } = manifest;
  const end = wholeEnd(ledgerOf(manifest), endOffset);
  const heldBack = segments.filter(({ nextOffset }) => nextOffset > end);
  const waitedMs = (heldBack.at(-1)?.copiedMs ?? 0) - (heldBack[0]?.copiedMs ?? 0);
  return waitedMs > HOLD_BACK_MS ? endOffset : end;
}

function raised(
  { epochs, endOffset }: RemoteHead,
  source: RemoteManifest,
  earlier: RemoteHead | null | undefined,
): RemoteHead['epochs'] {
  const last = Math.max((source.epochs.at(-1)?.[0] ?? 0) + EPOCHS_AHEAD, earlier?.epochs.at(-1)?.[0] ?? 0);
  return [...epochs, [last, endOffset]];
}

/** Finds the topic that the text after `#` names: with its id, or else the only one that has that name now. */
async function findSource(
  store: ObjectStore,
  text: string,
  known: readonly TieredTopic[],
): Promise<Pick<LogId, 'topic' | 'topicId'>> {
  const exact = parseSourceAddress(text);
  if (exact !== undefined && (await findPartitions(store, exact)).length > 0) return exact;
  const topic = text.slice(text.lastIndexOf('#') + 1);
  const ids: readonly Uuid[] = await findTopicIds(store, topic);
  if (ids.length === 0) throw refuse(`${store.description} has no topic ${topic}.`);
  const current = ids.filter((id) => !hasLostName(known, topic, id));
  const named = ids.map((id) => `${topic}/${id}`).join(', ');
  if (current.length === 0) {
    throw refuse(
      `${store.description} has nothing of the current topic ${topic}, according to its copy of the metadata. For another topic that had this name, name it with its id: ${named}.`,
    );
  }
  if (current.length > 1) {
    throw refuse(
      `${store.description} has several topics ${topic}, of which all but one were deleted. Name one with its id: ${named}.`,
    );
  }
  return { topic, topicId: current[0]! };
}

function refuse(message: string): ApiError {
  return new ApiError(ErrorCode.INVALID_CONFIG, message);
}
