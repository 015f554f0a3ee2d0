import { EARLIEST, type KafkaClient, KafkaError, offsetsAt, partitionKey, RawPartition } from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import { newestManifest, type StoredManifest } from './manifests.ts';
import { type TopicNote, writeTopicNote } from './notes.ts';
import { type BackedUpPartition, type BackupContext, backUpPartition } from './partition-backup.ts';
import type { PartitionSource } from './source-reader.ts';

type RaiseStart = (source: PartitionSource) => Promise<void>;

/** Returns what stores a new log start in the note of its topic. A restore must not bring back what lies before it. */
export function startRaiser(store: ObjectStore, byName: Map<string, TopicNote>): RaiseStart {
  let writing = Promise.resolve();
  return ({ topic, partition, startOffset, endOffset }) => {
    const before = byName.get(topic)!;
    const ranges = before.ranges!.map((range, at) => (at === partition ? { ...range, startOffset, endOffset } : range));
    const note = { ...before, ranges };
    byName.set(topic, note);
    writing = writing.then(() => writeTopicNote(store, note));
    return writing;
  };
}

/** Retention may delete records while their partition is being saved or waits for its turn. Continues behind them. */
export async function copyRemaining(
  client: KafkaClient,
  source: PartitionSource,
  found: StoredManifest | undefined,
  context: BackupContext & { readonly raiseStart: RaiseStart },
): Promise<BackedUpPartition> {
  try {
    return await backUpPartition(source, found, new RawPartition(client, source, source.topicId), context);
  } catch (error) {
    if (!(error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE))) throw error;
    const starts = await offsetsAt(client, [source], EARLIEST, { patienceMs: 15_000 });
    const startOffset = starts.get(partitionKey(source));
    if (typeof startOffset !== 'number' || startOffset <= source.startOffset) throw error;
    const rest = { ...source, startOffset, endOffset: Math.max(startOffset, source.endOffset) };
    await context.raiseStart(rest);
    const kept = await newestManifest(context.store, source, context.signal);
    const copied = await copyRemaining(client, rest, kept, context);
    // The first attempt has stored the gap after the last backup, so the second does not meet it.
    const savedTo = found?.manifest.endOffset ?? source.startOffset;
    const hasPassedGap = savedTo < source.startOffset && (kept?.manifest.endOffset ?? 0) >= source.startOffset;
    return hasPassedGap ? { ...copied, missing: [[savedTo, source.startOffset - 1], ...copied.missing] } : copied;
  }
}
