import { HttpError } from '../../../base/index.ts';
import {
  addPartitions,
  chosenPartitions,
  deleteRecordsBefore,
  deleteTopics,
  planRecordDeletion,
  type RecordLimit,
  topicRefusal,
} from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, listed, type Preview, sized } from '../preview.ts';
import { type ClusterSnapshot, contentsOf, type TopicSnapshot } from '../snapshot/index.ts';
import { type FoundTopic, linksOfTopics } from './find-topic.ts';
import { Retentions } from './retention.ts';

/** Deletes a topic, or previews what would be deleted with it. */
export async function deleteTopic(services: WebServices, found: FoundTopic, isDryRun: boolean): Promise<Preview> {
  const { topic, snapshot } = found;
  const link = (await linksOfTopics(services, [topic.name])).get(topic.name);
  if (!isDryRun) {
    const [result] = await deleteTopics(services.kafka, [topic.name]);
    if (result!.errorCode !== 0) throw topicRefusal(result!);
  }
  const rate = snapshot.rateOf(topic.name) ?? 0;
  const isRemade = services.config.boolean('auto.create.topics.enable');
  const writers = `It receives ${counted(Math.max(1, Math.round(rate)), 'message')} per second now: its producers will fail${isRemade ? ', or create it again, empty' : ''}.`;
  return {
    effects: [
      `Deletes the topic ${topic.name} with ${contentsText(topic)} in ${counted(topic.partitions.length, 'partition')}, for good.`,
      readersSentence(snapshot, topic.name),
    ],
    warnings: [
      ...(rate > 0 && link === undefined ? [writers] : []),
      ...(link === undefined
        ? []
        : [
            `The link ${link} copies it again, with the records that the source still has, if its patterns match the name.`,
          ]),
      ...(topic.isInternal ? ['This is an internal topic: parts of the server keep their state in it.'] : []),
    ],
    command: chronikCommand(services.node.facts, 'topic', 'delete', topic.name),
    confirm: topic.name,
  };
}

function contentsText(topic: TopicSnapshot): string {
  const { records, sizeBytes } = contentsOf([topic]);
  if (records.value === null) return 'an unknown number of records';
  const inStore = topic.remoteSizeBytes ? ` on disk, ${sized(topic.remoteSizeBytes)} in the object store` : '';
  const size = sizeBytes.isComplete ? ` (${sized(topic.sizeBytes)}${inStore})` : '';
  return `${records.isComplete ? '' : 'at least '}${counted(records.value, 'record')}${size}`;
}

function readersSentence(snapshot: ClusterSnapshot, topic: string): string {
  const readers = snapshot.readersOf(topic).map(({ group }) => group);
  if (snapshot.groupsGap !== undefined && readers.length === 0)
    return `Its readers are unknown: ${snapshot.groupsGap}.`;
  if (readers.length === 0) return 'No group reads it.';
  return `${counted(readers.length, 'group')} ${readers.length === 1 ? 'reads' : 'read'} it: ${listed(readers)}.`;
}

/** Adds partitions to a topic. `count` is the new total. */
export async function growTopic(
  services: WebServices,
  { topic }: FoundTopic,
  count: number,
  isDryRun: boolean,
): Promise<Preview> {
  const before = topic.partitions.length;
  if (count === before) return { effects: [] };
  const result = await addPartitions(services.kafka, topic.name, count, isDryRun);
  if (result.errorCode !== 0) throw topicRefusal(result);
  return {
    effects: [`${topic.name} gets ${counted(count - before, 'more partition')}: ${count} instead of ${before}.`],
    warnings: [
      ...(topic.records + topic.unmeasured > 0
        ? [
            'Producers choose partitions by the key: new records of a key may go to another partition than the old ones.',
          ]
        : []),
      'The number of partitions can never be reduced.',
    ],
    command: chronikCommand(services.node.facts, 'topic', 'alter', topic.name, '--partitions', count),
  };
}

export interface DeleteRecordsBody {
  readonly partitions?: readonly number[];
  readonly beforeOffset?: number;
  readonly beforeTimeMs?: number;
  readonly all?: boolean;
}

export const deleteRecordsBody = {
  type: 'object',
  description: 'one of beforeOffset, beforeTimeMs and all',
  properties: {
    partitions: {
      type: 'array',
      maxItems: 100_000,
      items: { type: 'integer', minimum: 0 },
      description: 'default: all',
    },
    beforeOffset: { type: 'integer', minimum: 0 },
    beforeTimeMs: { type: 'integer', minimum: 0, description: 'milliseconds since 1970' },
    all: { type: 'boolean' },
  },
} as const;

/** Deletes the oldest records of a topic. */
export async function deleteRecords(
  { kafka, node }: WebServices,
  { topic, snapshot }: FoundTopic,
  body: DeleteRecordsBody,
  isDryRun: boolean,
): Promise<Preview> {
  const kept = isDryRun ? (await new Retentions(kafka, () => 0).of([topic.name])).get(topic.name) : undefined;
  if (kept?.cleanupPolicy.includes('delete') === false)
    throw new HttpError(
      409,
      `${topic.name} is only compacted, so it keeps the newest record of each key. Delete a key with a tombstone, or add delete to its cleanup.policy.`,
    );
  const partitions = await chosenPartitions(kafka, topic.name, body.partitions);
  const plan = await planRecordDeletion(kafka, partitions, limitOf(body));
  const effective = plan.filter(({ records }) => records > 0);
  const records = effective.reduce((sum, each) => sum + each.records, 0);
  if (records === 0) return { effects: [] };
  if (!isDryRun) await deleteRecordsBefore(kafka, effective);
  const unread = snapshot
    .readersOf(topic.name)
    .filter((reader) =>
      reader.partitions.some(({ partition, committed }) =>
        effective.some((one) => one.partition === partition && committed !== null && committed < one.after),
      ),
    );
  const { beforeOffset, beforeTimeMs } = body;
  return {
    effects: [
      `Deletes ${counted(records, 'record')} in ${counted(effective.length, 'partition')} of ${topic.name}, for good. ${counted(Math.max(0, topic.records - records), 'record stays', 'records stay')}.`,
      'They stay on disk until all records of their segment are deleted, and then for up to a few minutes.',
    ],
    warnings:
      unread.length === 0
        ? []
        : [
            `${counted(unread.length, 'group has', 'groups have')} not read all of them: ${listed(unread.map(({ group }) => group))}.`,
          ],
    command: chronikCommand(
      node.facts,
      'topic',
      'delete-records',
      topic.name,
      ...(body.partitions === undefined ? [] : ['--partitions', body.partitions.join(',')]),
      ...(beforeOffset === undefined ? [] : ['--before-offset', beforeOffset]),
      ...(beforeTimeMs === undefined ? [] : ['--before-time', new Date(beforeTimeMs).toISOString()]),
      ...(body.all === true ? ['--all'] : []),
    ),
    confirm: topic.name,
  };
}

function limitOf({ beforeOffset, beforeTimeMs, all }: DeleteRecordsBody): RecordLimit {
  const given = [beforeOffset, beforeTimeMs, all === true || undefined].filter((each) => each !== undefined);
  if (given.length !== 1) throw new HttpError(400, 'give one of beforeOffset, beforeTimeMs and all');
  if (beforeOffset !== undefined) return { offset: beforeOffset };
  return beforeTimeMs === undefined ? 'all' : { timestampMs: beforeTimeMs };
}
