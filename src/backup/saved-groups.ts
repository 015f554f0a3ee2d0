import {
  allGroups,
  BrokerUnavailableError,
  type CommittedOffset,
  committedOffsets,
  type KafkaClient,
  KafkaError,
  shareProgress,
} from '../client/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import type { MetadataResponseTopic } from '../protocol/index.ts';
import { type Finding, finding } from '../recovery-points/index.ts';
import { type GroupNote, topicsOfGroup } from './notes.ts';
import { inParallel } from './workers.ts';

const GROUPS_AT_ONCE = 16;

export type NewGroupNote = GroupNote & { readonly topic: string; readonly topicId: string };

/**
 * Returns the notes of each group; `names` null: of all groups that the user may describe. One that cannot be saved
 * keeps its earlier offsets, and stops nothing else.
 */
export async function readGroups(
  client: KafkaClient,
  store: ObjectStore,
  names: readonly string[] | null,
  topics: readonly MetadataResponseTopic[],
  savedMs: number,
): Promise<{ readonly committed: NewGroupNote[][]; readonly unsaved: readonly Finding[] }> {
  const { groups, silent } =
    names === null ? await allGroups(client) : { groups: names.map((group) => ({ group, type: '' })), silent: [] };
  const unsaved = silent.map((place) =>
    finding('failure', `the groups of ${place} cannot be listed, and are not saved`),
  );
  const advice = names === null ? '' : '; if the group is retired, remove it from --groups';
  const leaveOut = (reason: string) =>
    unsaved.push(finding('failure', `${reason}. The run has gone on without it${advice}`));
  const committed: NewGroupNote[][] = groups.map(() => []);
  await inParallel(GROUPS_AT_ONCE, groups.entries(), async ([at, { group, type }]) => {
    const isShare = type === 'share';
    const all = await (isShare ? startOffsets : committedOffsets)(client, group).catch((error: unknown) => {
      if (!(error instanceof KafkaError || error instanceof BrokerUnavailableError)) throw error;
      leaveOut(`group ${group} cannot be read: ${error.message}`);
    });
    if (all === undefined) return;
    const byTopic = Map.groupBy(all, ({ topic }) => topic);
    if (names !== null && !topics.some(({ name }) => byTopic.has(name!)))
      return void leaveOut(`group ${group} has no committed offsets of these topics`);
    // An empty note replaces offsets that were deleted since the last backup.
    const saved = await topicsOfGroup(store, group);
    committed[at] = topics
      .filter(({ name, topicId }) => byTopic.has(name!) || saved.has(topicId))
      .map(({ name, topicId }) => {
        return {
          group,
          topic: name!,
          topicId,
          savedMs,
          offsets: byTopic.get(name!) ?? [],
          ...(isShare && { isShare }),
        };
      });
  });
  return { committed, unsaved };
}

async function startOffsets(client: KafkaClient, group: string): Promise<readonly CommittedOffset[]> {
  const progress = await shareProgress(client, group);
  return progress.flatMap(({ topic, partition, start }) =>
    start === null ? [] : { topic, partition, committed: start },
  );
}
