import { createPartitionsApi } from '../../protocol/generated/create-partitions.ts';
import {
  type CreateTopicsResponseCreatableTopicResult,
  createTopicsApi,
} from '../../protocol/generated/create-topics.ts';
import { deleteTopicsApi } from '../../protocol/generated/delete-topics.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { KafkaError } from '../errors.ts';
import { isRetriable, type KafkaClient } from '../kafka-client.ts';

const { NONE, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
/** Timeout for creating, deleting or growing topics. */
const CHANGE_TIMEOUT_MS = 25_000;
/** The last version of DeleteTopics that names topics instead of their ids. */
const DELETE_VERSION_MAX = 5;

export interface NewTopic {
  readonly name: string;
  /** -1: the broker's default. */
  readonly partitions: number;
  /** -1: the broker's default. */
  readonly replicationFactor: number;
  readonly settings: readonly (readonly [name: string, value: string])[];
}

/** The result of changing one topic. Error code 0 means success. */
export interface TopicResult {
  readonly name: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Creates topics, with a separate result for each. With `validateOnly` the broker only checks the request. */
export function createTopics(
  client: KafkaClient,
  topics: readonly NewTopic[],
  validateOnly = false,
): Promise<readonly CreateTopicsResponseCreatableTopicResult[]> {
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  return changeTopics(client, [...byName.keys()], TOPIC_ALREADY_EXISTS, async (open) => {
    const asked = open.map((name) => {
      const { partitions, replicationFactor, settings } = byName.get(name)!;
      const configs = settings.map(([setting, value]) => ({ name: setting, value }));
      return { name, numPartitions: partitions, replicationFactor, assignments: [], configs };
    });
    const request = { topics: asked, timeoutMs: CHANGE_TIMEOUT_MS, validateOnly };
    return (await (await client.controller()).ask(createTopicsApi, request)).topics;
  });
}

export function deleteTopics(client: KafkaClient, names: readonly string[]): Promise<readonly TopicResult[]> {
  return changeTopics(client, names, UNKNOWN_TOPIC_OR_PARTITION, async (topicNames) => {
    const request = { topicNames, timeoutMs: CHANGE_TIMEOUT_MS };
    const { responses } = await (await client.controller()).ask(deleteTopicsApi, request, DELETE_VERSION_MAX);
    return responses.map((each) => ({ ...each, name: each.name ?? '' }));
  });
}

/** Adds partitions to a topic; `count` is the new total. */
export async function addPartitions(
  client: KafkaClient,
  name: string,
  count: number,
  validateOnly = false,
): Promise<TopicResult> {
  const [result] = await changeTopics(client, [name], undefined, async () => {
    const topics = [{ name, count, assignments: null }];
    const request = { topics, timeoutMs: CHANGE_TIMEOUT_MS, validateOnly };
    return (await (await client.controller()).ask(createPartitionsApi, request)).results;
  });
  return result!;
}

/** Converts a failed result to an error. */
export function topicRefusal({ name, errorCode, errorMessage }: TopicResult): KafkaError {
  return new KafkaError(errorCode, errorMessage, errorMessage?.includes(name) === true ? undefined : name);
}

/**
 * Retries a change for topics with retriable errors. Returns one result for each name, in any order. `doneCode` is the
 * error for a change that was already made: after a lost response, it means success.
 */
async function changeTopics<Result extends TopicResult>(
  client: KafkaClient,
  names: readonly string[],
  doneCode: number | undefined,
  change: (names: readonly string[]) => Promise<readonly Result[]>,
): Promise<Result[]> {
  const results = new Map<string, Result>();
  let wasLost = false;
  const attempt = async (): Promise<void> => {
    const open = [...new Set(names)].filter((name) => {
      const result = results.get(name);
      return result === undefined || isRetriable(result.errorCode);
    });
    const changed = await change(open).catch((error: unknown) => {
      wasLost = true;
      throw error;
    });
    for (const result of changed) {
      const isDone = wasLost && result.errorCode === doneCode;
      results.set(result.name, isDone ? { ...result, errorCode: NONE } : result);
    }
    const passing = [...results.values()].find(({ errorCode }) => isRetriable(errorCode));
    if (passing !== undefined) throw new KafkaError(passing.errorCode, passing.errorMessage);
  };
  await client.retry(attempt).catch((error: unknown) => {
    if (!(error instanceof KafkaError) || results.size === 0) throw error;
  });
  return [...results.values()];
}
