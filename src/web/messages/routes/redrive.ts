import type { FastifyInstance } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import {
  type DeadLetter,
  deadLetterTopicOf,
  type KafkaClient,
  KafkaError,
  type Redriven,
  redriveDeadLetters,
  redriveSelections,
  skipWarnings,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { disconnectSignal, type RedriveQuery, redriveOptionsOf, redriveQuerySchema } from '../../api/index.ts';
import { topicParams } from './record-query.ts';

/** Sends dead letters back to where they come from. */
export function redriveRoutes(app: FastifyInstance): void {
  app.post<{ Params: { topic: string }; Querystring: RedriveQuery }>(
    '/_api/topics/:topic/redrive',
    {
      config: { access: 'change' },
      schema: {
        tags: ['records'],
        summary: 'Sends dead letters back to the partitions where they come from',
        description:
          'Knows the dead letters of share groups, Spring for Apache Kafka and Kafka Connect by their headers. Leaves out those that an earlier redrive has sent, also if `chronik share-group redrive` did it. Answers 409 while another redrive sends the same letters.',
        params: topicParams,
        querystring: redriveQuerySchema,
        response: {
          200: {
            type: 'object',
            properties: {
              effects: { type: 'array', items: { type: 'string' } },
              warnings: { type: 'array', items: { type: 'string' } },
            },
          },
        },
      },
    },
    async ({ params: { topic }, query, services: { kafka } }, reply) => {
      return describe(await redriveAll(kafka, topic, query, disconnectSignal(reply)));
    },
  );
}

/** Share groups remember their letters by group, as the command does; all others are remembered by topic. */
async function redriveAll(
  kafka: KafkaClient,
  topic: string,
  query: RedriveQuery,
  signal: AbortSignal,
): Promise<Redriven[]> {
  const groups = new Set<string>();
  let hasOthers = false;
  const look = (letter: DeadLetter): boolean => {
    if (letter.source === 'share-group') groups.add(letter.name);
    else hasOthers = true;
    return false;
  };
  const common = { topic, signal };
  await redriveDeadLetters(kafka, { ...common, memory: '', accepts: look, isAgain: true, isDryRun: true });
  if (hasOthers && groups.has(topic))
    throw new HttpError(
      409,
      `${topic} has dead letters of a share group of the same name, and of Spring or Connect. Both would keep their progress in the group ${topic}.redrive, and letters would be skipped. Send those of the share group with chronik share-group redrive ${topic}, and give the others a dead-letter topic of their own`,
    );
  const selections: Parameters<typeof redriveSelections>[2][number][] = [];
  for (const group of groups)
    selections.push({
      memory: `${group}.redrive`,
      accepts: ({ source, name }) => source === 'share-group' && name === group,
      group: (await writesTo(kafka, group, topic)) ? group : undefined,
    });
  if (hasOthers) selections.push({ memory: `${topic}.redrive`, accepts: ({ source }) => source !== 'share-group' });
  return redriveSelections(kafka, { ...common, ...redriveOptionsOf(query) }, selections);
}

/** A letter can name any group. False also if the user may not see the group's settings. */
async function writesTo(kafka: KafkaClient, group: string, topic: string): Promise<boolean> {
  try {
    return group !== '' && (await deadLetterTopicOf(kafka, group)) === topic;
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.GROUP_AUTHORIZATION_FAILED)) return false;
    throw error;
  }
}

function describe(redriven: readonly Redriven[]): { readonly effects: string[]; readonly warnings: string[] } {
  const records = (count: number): string => `${count.toLocaleString('en-US')} record${count === 1 ? '' : 's'}`;
  return {
    effects: redriven.filter(({ sent }) => sent > 0).map(({ origin, sent }) => `${records(sent)} sent to ${origin}`),
    warnings: [
      ...skipWarnings(redriven),
      ...redriven
        .filter(({ lost }) => lost > 0)
        .map(
          ({ origin, lost }) =>
            `${records(lost)} of ${origin} cannot be sent: their partition no longer exists, or the dead letters have no copy and the originals are deleted, or in a topic that has a new id after a restore or a move by a link`,
        ),
    ],
  };
}
