import type { Uuid } from '../../base/index.ts';
import type { GroupOffsets } from '../../coordinator/index.ts';
import { CONSUMER_OFFSETS, type MetadataState } from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { type Finding, finding, type RetentionDefaults } from '../../recovery-points/index.ts';
import { schemasNumber } from '../format/keys.ts';
import { decodeMetadataSnapshot, type MetadataSnapshot } from '../format/metadata-snapshot.ts';
import { decodeOffsetsSnapshot } from '../format/offsets-snapshot.ts';
import { SnapshotError } from '../format/packed-lines.ts';
import { decodeSchemasSnapshot } from '../format/schemas-snapshot.ts';
import { Watermarks } from '../format/watermarks-snapshot.ts';
import { dynamicDefaultsOf } from '../snapshots/retention-defaults.ts';
import { type ListedCluster, type ListedSnapshot, seriesOf } from './cluster-listing.ts';

/** The snapshots of a lost cluster, read and checked. */
export interface ClusterSource {
  readonly clusterId: Uuid;
  /** Undefined if no snapshot can be read: then only the topics in the store are known. */
  readonly metadata: MetadataState | undefined;
  readonly retentionDefaults: RetentionDefaults;
  /** Time of the metadata snapshot, by the store's clock; -1 if there is none. */
  readonly copiedMs: number;
  readonly watermarks: Watermarks;
  readonly groups: readonly GroupOffsets[];
  /** The start offsets of share groups; absent if the store has no snapshot of them. */
  readonly shares?: readonly GroupOffsets[] | undefined;
  /** The keys of the snapshots that were used. */
  readonly keys?: readonly string[];
  /** The batches of the schema registry's topic. */
  readonly schemas: Buffer | undefined;
  /** The series of `schemas`. */
  readonly schemaSeries?: string;
  /** One for each snapshot that cannot be read, or is certainly missing. */
  readonly problems: readonly Finding[];
}

/** Reads the newest usable snapshot of each kind. Rejects with ObjectStoreError. */
export async function readClusterSource(
  store: ObjectStore,
  cluster: ListedCluster,
  schemaTopic: string,
): Promise<ClusterSource> {
  const problems: Finding[] = [];
  const keys: string[] = [];
  const newest = async <Value>(series: string, decode: (body: Buffer) => Value) => {
    const texts: string[] = [];
    const found = await newestUsable(store, cluster.copies.get(series), decode, texts);
    for (const text of texts) problems.push(snapshotDamage(series, text));
    if (found !== undefined) keys.push(found.copy.key);
    return found;
  };
  const metadata = await newest('metadata', decodeMetadataSnapshot);
  // The first round of snapshots has the metadata. A store without any snapshots may just hold backups.
  if (cluster.copies.size > 0 && !cluster.copies.has('metadata'))
    problems.push(
      finding('damage', `The store has copies of the cluster ${cluster.clusterId}, but none of its metadata.`),
    );
  const state = metadata?.value.state;
  const copiedMs = metadata?.copy.modifiedMs ?? -1;
  const groupsIn = async (kind: string): Promise<GroupOffsets[] | undefined> => {
    const found: (readonly GroupOffsets[])[] = [];
    for (const series of cluster.copies.keys())
      if (series.startsWith(kind)) found.push((await newest(series, decodeOffsetsSnapshot))?.value ?? []);
    return found.length === 0 ? undefined : found.flat();
  };
  const ofSchemas = schemaSeries(cluster, state?.topic(schemaTopic)?.id, copiedMs);
  const whole = await newest('watermarks', Watermarks.decode);
  const advances = await newest('advances', Watermarks.decode);
  return {
    clusterId: cluster.clusterId,
    metadata: state,
    retentionDefaults: metadata?.value.retentionDefaults ?? (state === undefined ? {} : dynamicDefaultsOf(state)),
    copiedMs,
    watermarks: (whole?.value ?? new Watermarks()).advance(whole?.copy.key ?? '', advances?.value),
    groups: (await groupsIn('offsets/')) ?? [],
    shares: await groupsIn('shares/'),
    keys,
    schemas: (await newest(ofSchemas, decodeSchemasSnapshot))?.value,
    schemaSeries: ofSchemas,
    problems,
  };
}

export function snapshotDamage(series: string | undefined, text: string): Finding {
  return series === 'watermarks' ? { severity: 'damage', text, kind: 'watermarks missing' } : finding('damage', text);
}

const NO_WATERMARKS =
  'The store has no copy of the high watermarks, so more records may be lost than the report shows.';

/** Notes about snapshots that others imply. They need not be lost: the cluster may have ended before their turn. */
export function missingSnapshotNotes({ copies }: ListedCluster, { metadata, watermarks }: ClusterSource): Finding[] {
  if (metadata === undefined) return [];
  if (!copies.has('watermarks')) return [{ severity: 'note', text: NO_WATERMARKS, kind: 'watermarks missing' }];
  const topic = metadata.topic(CONSUMER_OFFSETS);
  if (topic === undefined) return [];
  const missing = [...topic.partitions.keys()].filter(
    (partition) =>
      (watermarks.get(topic.id, partition)?.highWatermark ?? 0) > 0 &&
      !copies.has(seriesOf({ kind: 'offsets', partition })),
  );
  if (missing.length === 0) return [];
  const text = `The store has no copy of the committed offsets in these partitions of ${CONSUMER_OFFSETS}, although they had records: ${missing.join(', ')}. Their groups are not restored, and start where auto.offset.reset says.`;
  return [finding('note', text)];
}

export function schemaSeriesOf(topicId: Uuid): string {
  return seriesOf({ kind: 'schemas', partition: schemasNumber(topicId) });
}

/**
 * The series of schema snapshots for the topic with this id, or else the most recently written series. A series of
 * another id belongs to a deleted topic if it is older than the metadata snapshot (`copiedMs`), and is then ignored.
 * The series of release 0.2 has no id.
 */
function schemaSeries({ copies }: ListedCluster, topicId: Uuid | undefined, copiedMs: number): string {
  const own = topicId === undefined ? '' : schemaSeriesOf(topicId);
  if (copies.has(own)) return own;
  const all = [...copies].filter(
    ([series, [newest]]) => series === 'schemas' || (series.startsWith('schemas/') && newest!.modifiedMs >= copiedMs),
  );
  return all.sort(([, [a]], [, [b]]) => b!.modifiedMs - a!.modifiedMs)[0]?.[0] ?? '';
}

/** The newest usable metadata snapshot. Unusable ones are reported in `problems`. */
export function readMetadataSnapshot(
  store: ObjectStore,
  { copies }: ListedCluster,
  problems: string[],
): Promise<{ readonly value: MetadataSnapshot; readonly copy: ListedSnapshot } | undefined> {
  return newestUsable(store, copies.get('metadata'), decodeMetadataSnapshot, problems);
}

async function newestUsable<Value>(
  store: ObjectStore,
  copies: readonly ListedSnapshot[] | undefined,
  decode: (body: Buffer) => Value,
  problems: string[],
): Promise<{ readonly value: Value; readonly copy: ListedSnapshot } | undefined> {
  for (const copy of copies ?? []) {
    const value = await read(store, copy, decode, problems);
    if (value !== undefined) return { value, copy };
  }
  return undefined;
}

async function read<Value>(
  store: ObjectStore,
  { key }: ListedSnapshot,
  decode: (body: Buffer) => Value,
  problems: string[],
): Promise<Value | undefined> {
  try {
    return decode(await store.get(key));
  } catch (error) {
    const isGone = error instanceof ObjectStoreError && error.reason === 'missing';
    if (!isGone && !(error instanceof SnapshotError)) throw error;
    problems.push(`The copy ${key} cannot be used: ${error.message}.`);
    return undefined;
  }
}
