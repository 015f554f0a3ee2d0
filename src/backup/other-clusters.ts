// Keeps a backup from hiding the topics that an unrelated cluster has saved under the same names.
import { type KafkaClient, KafkaError, RawPartition } from '../client/index.ts';
import { generationsByName } from '../recovery-points/index.ts';
import { BackupError, isDamage } from './errors.ts';
import { importTopic, type SavedGeneration } from './importer.ts';
import { type TopicNote, usableTopicNote } from './notes.ts';
import { checkTarget, type RestoreContext, type TargetState } from './partition-restore.ts';
import { targetsOf } from './targets.ts';

/**
 * Returns the errors of the topics that would replace another cluster's as the current one of their name. A cluster
 * that was restored from this backup may do that, and has the saved records as proof.
 */
export async function foreignNames(
  client: KafkaClient,
  topics: readonly (readonly [note: TopicNote, others: readonly SavedGeneration[]])[],
  context: RestoreContext,
): Promise<Map<string, BackupError>> {
  const found = [];
  for (const [note, others] of topics) {
    const current = await currentOfOtherCluster(note, others, context);
    if (current === undefined) continue;
    found.push({ note, clusterId: current.clusterId, state: await compareWith(client, note, current, context) });
  }
  // Retention may have deleted the restored records of some topics.
  const proven = new Set(found.filter(({ state }) => state === 'same').map(({ clusterId }) => clusterId));
  const refused = found.filter(
    ({ state, clusterId }) => state === 'other' || (state === 'unproven' && !proven.has(clusterId)),
  );
  return new Map(
    refused.map(({ note, clusterId }) => [
      note.topic,
      new BackupError(
        `${context.store.description} has ${note.topic} of the cluster ${clusterId}, and a restore would take the topic of this cluster (${note.clusterId}) instead. Use another folder, or add --new-cluster once if this cluster has replaced that one, or if that one is only a restored copy`,
      ),
    ]),
  );
}

/** The newest saved topic of a name, if it is another cluster's. */
async function currentOfOtherCluster(
  note: TopicNote,
  others: readonly SavedGeneration[],
  { store }: RestoreContext,
): Promise<SavedGeneration | undefined> {
  // Old brokers tell no id.
  const isOther = ({ clusterId }: SavedGeneration): boolean => Boolean(clusterId) && clusterId !== note.clusterId;
  if (!others.some(isOther)) return undefined;
  const own = await usableTopicNote(store, note);
  const ofOwn = own === undefined ? [] : [{ ...own, copiedMs: own.savedMs, clusterId: note.clusterId, hasNote: true }];
  const current = [...generationsByName<SavedGeneration>([...others, ...ofOwn]).values()].flat().at(-1)!;
  return isOther(current) ? current : undefined;
}

/** Whether a topic continues the records of a saved one. 'empty': that has none. */
async function compareWith(
  client: KafkaClient,
  note: TopicNote,
  saved: SavedGeneration,
  context: RestoreContext,
): Promise<TargetState | 'other'> {
  try {
    const { manifests, unreadable } = await importTopic(context.store, saved, context.signal);
    if (manifests.length > note.partitions || unreadable.size > 0) return 'other';
    const targets = await targetsOf(client, note.topic, manifests.length);
    if (targets.some(({ partition, endOffset }) => endOffset < manifests[partition]!.endOffset)) return 'other';
    let state: TargetState = 'empty';
    for (const target of targets.filter(({ partition }) => manifests[partition]!.segments.length > 0)) {
      const log = new RawPartition(client, target, note.topicId);
      // Throws for other records. A partition that matches does not vouch for the others.
      if ((await checkTarget(manifests[target.partition]!, log, target, context)) === 'same') state = 'same';
      else if (state === 'empty') state = 'unproven';
    }
    return state;
  } catch (error) {
    if (error instanceof BackupError || error instanceof KafkaError || isDamage(error)) return 'other';
    throw error;
  }
}
