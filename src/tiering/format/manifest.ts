import { assert, type Uuid } from '../../base/index.ts';
import type { LeaderEpoch, Offset, TimestampMs } from '../../log/index.ts';
import type { Ledger } from '../../recovery-points/index.ts';
import { readLedger, writeLedger } from './ledger-bytes.ts';
import { type ObjectWriter, parseObjectKey, partitionPrefix, segmentKey, segmentWriter } from './object-keys.ts';
import { PackedKind, PackedReader, PackedWriter } from './packed-bytes.ts';

const VERSION = 1;
/** Least encoded sizes, which limit the memory for a damaged manifest. */
const CONFIG_BYTES_MIN = 2;
const EPOCH_BYTES_MIN = 2;
const SEGMENT_BYTES_MIN = 11;

/** A segment in the store: an object with whole record batches, followed by their index. */
export interface RemoteSegment {
  readonly key: string;
  /** The object has the partition's records in [baseOffset, nextOffset). */
  readonly baseOffset: Offset;
  readonly nextOffset: Offset;
  /** Size of the batches, which is where the index begins. */
  readonly recordsBytes: number;
  readonly indexBytes: number;
  /** Sum of the batches' record counts; a transaction's marker counts as one. */
  readonly recordsCount: number;
  /** Largest timestamp of its records, and the offset of the first batch that has it; -1 if there is none. */
  readonly maxTimestamp: TimestampMs;
  readonly maxTimestampOffset: Offset;
  readonly copiedMs: TimestampMs;
}

/** All that the store has of a partition, as of one point in time. Suffices to restore the partition. */
export interface RemoteManifest {
  readonly version: 1;
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The topic's own settings. */
  readonly configs: Readonly<Record<string, string>>;
  /** Records in [startOffset, endOffset) can be read. The first segment may begin earlier. */
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** Leader epochs of these records with their first offsets, ascending. */
  readonly epochs: readonly (readonly [LeaderEpoch, Offset])[];
  /** Ascending, without overlaps. */
  readonly segments: readonly RemoteSegment[];
  /** Absent in manifests of release 0.2, which ignores it: it follows all other fields. */
  readonly ledger?: Ledger;
  /** The cluster that has uploaded it. Follows the ledger; absent in backups and below feature level 9. */
  readonly clusterId?: Uuid | undefined;
}

/** About 25 bytes for each segment. */
export function encodeManifest(manifest: RemoteManifest): Buffer {
  const { segments } = manifest;
  const writer = new PackedWriter();
  writer.text(manifest.topic);
  writer.text(manifest.topicId);
  writer.uint(manifest.partition);
  writer.uint(manifest.startOffset);
  writer.uint(manifest.endOffset);
  const configs = Object.entries(manifest.configs);
  writer.uint(configs.length);
  for (const [name, value] of configs) {
    writer.text(name);
    writer.text(value);
  }
  writer.uint(manifest.epochs.length);
  let [epoch, epochStart] = [0, 0];
  for (const [next, start] of manifest.epochs) {
    writer.uint(next - epoch);
    writer.uint(start - epochStart);
    [epoch, epochStart] = [next, start];
  }
  // A manifest may name segments in the folder of another partition.
  const prefixes: string[] = [];
  const prefixNumbers = segments.map(({ key, baseOffset }) => {
    const known = prefixes.findLastIndex((prefix) => key.startsWith(prefix));
    if (known !== -1) return known;
    const name = parseObjectKey(key);
    assert(name?.baseOffset === baseOffset, 'the key of a segment says where it begins');
    return prefixes.push(partitionPrefix(name.id)) - 1;
  });
  writer.uint(prefixes.length);
  for (const prefix of prefixes) writer.text(prefix);
  writer.uint(segments.length);
  let [offset, copiedMs] = [0, 0];
  segments.forEach((segment, at) => {
    const number = prefixNumbers[at]!;
    const { term, counter } = segmentWriter(prefixes[number]!, segment.key);
    writer.uint(number);
    writer.uint(term);
    writer.uint(counter);
    writer.uint(segment.baseOffset - offset);
    writer.uint(segment.nextOffset - segment.baseOffset);
    writer.uint(segment.recordsBytes);
    writer.uint(segment.indexBytes);
    writer.uint(segment.recordsCount);
    writer.int(segment.maxTimestamp);
    writer.int(segment.maxTimestampOffset - segment.baseOffset);
    writer.int(segment.copiedMs - copiedMs);
    offset = segment.nextOffset;
    copiedMs = segment.copiedMs;
  });
  if (manifest.ledger !== undefined) writeLedger(writer, manifest.ledger);
  if (manifest.ledger !== undefined && manifest.clusterId !== undefined) writer.text(manifest.clusterId);
  return writer.seal(PackedKind.Manifest, VERSION);
}

/** Throws RemoteFormatError if `bytes`, the object with this `key`, cannot be used. */
export function decodeManifest(bytes: Buffer, key: string): RemoteManifest {
  const reader = new PackedReader(bytes, PackedKind.Manifest, VERSION, `The manifest ${key} in the object store`);
  const topic = reader.text();
  const topicId = reader.text();
  const partition = reader.uint();
  const startOffset = reader.uint();
  const endOffset = reader.uint();
  const configs = Object.fromEntries(list(reader, CONFIG_BYTES_MIN, () => [reader.text(), reader.text()] as const));
  let [epoch, epochStart] = [0, 0];
  const epochs = list(reader, EPOCH_BYTES_MIN, (): readonly [LeaderEpoch, Offset] => {
    epoch += reader.uint();
    epochStart += reader.uint();
    return [epoch, epochStart];
  });
  const prefixes = list(reader, 1, () => reader.text());
  let [offset, copiedMs] = [0, 0];
  const segments = list(reader, SEGMENT_BYTES_MIN, (): RemoteSegment => {
    const prefix = prefixes[reader.uint()];
    if (prefix === undefined) throw reader.damaged('a segment has no folder');
    const writer: ObjectWriter = { term: reader.uint(), counter: reader.uint() };
    const baseOffset = offset + reader.uint();
    offset = baseOffset + reader.uint();
    const recordsBytes = reader.uint();
    const indexBytes = reader.uint();
    const recordsCount = reader.uint();
    const maxTimestamp = reader.int();
    const maxTimestampOffset = baseOffset + reader.int();
    copiedMs += reader.int();
    return {
      key: segmentKey(prefix, baseOffset, writer),
      baseOffset,
      nextOffset: offset,
      recordsBytes,
      indexBytes,
      recordsCount,
      maxTimestamp,
      maxTimestampOffset,
      copiedMs,
    };
  });
  // Offsets may be missing before, between and after segments: compaction has removed their records.
  if (startOffset > endOffset || offset > endOffset) throw reader.damaged('its offsets contradict each other');
  const ledger = reader.isAtEnd ? {} : { ledger: readLedger(reader) };
  const origin = reader.isAtEnd ? {} : { clusterId: reader.text() };
  return {
    version: 1,
    topic,
    topicId,
    partition,
    configs,
    startOffset,
    endOffset,
    epochs,
    segments,
    ...ledger,
    ...origin,
  };
}

function list<Item>(reader: PackedReader, bytesMin: number, read: () => Item): Item[] {
  const length = reader.count(bytesMin);
  const items: Item[] = [];
  for (let at = 0; at < length; at++) items.push(read());
  return items;
}
