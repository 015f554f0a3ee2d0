import {
  EARLIEST,
  existingTopics,
  type KafkaClient,
  LATEST,
  mayRead,
  offsetsAt,
  partitionKey,
  type TopicPartition,
} from '../../../client/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { SearchError } from '../request/search-error.ts';
import { dailyNames } from './daily-names.ts';
import { matchesPattern } from './name-pattern.ts';

export interface TopicChoice {
  /** A name that does not exist is left out instead of refused. */
  readonly ignoresUnavailable?: boolean | undefined;
  /** Fails if no topic matches. */
  readonly needsTopic?: boolean;
  /** Fails if one of the topics cannot be searched. */
  readonly needsAll?: boolean;
  /**
   * Patterns leave out topics that the user may not read, and names of such topics are refused. An index has no ACLs.
   */
  readonly needsRead?: boolean;
}

/**
 * The topics that an expression such as `orders,log-*,-log-old` names. Patterns do not find internal topics. Throws
 * SearchError for a name that does not exist.
 */
export async function chosenTopics(
  kafka: KafkaClient,
  expression: string,
  choice: TopicChoice = {},
): Promise<readonly MetadataResponseTopic[]> {
  const topics = await namedTopics(kafka, expression, choice);
  if (topics.length === 0 && choice.needsTopic === true) throw unknownIndex(expression);
  return topics;
}

/** The names and patterns of an expression. Those that exclude topics begin with `-`. */
export function partsOf(expression: string): readonly string[] {
  const parts = expression
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  return parts.length === 0 ? ['*'] : parts.map((part) => (part === '_all' ? '*' : part));
}

async function namedTopics(
  kafka: KafkaClient,
  expression: string,
  choice: TopicChoice,
): Promise<readonly MetadataResponseTopic[]> {
  const parts = partsOf(expression);
  const daily = Map.groupBy(await dailyNames(kafka, parts), ({ name }) => name);
  const all = parts.flatMap(
    (part) => daily.get(part)?.flatMap(({ topic, hasOwn }) => (hasOwn ? [part, topic] : topic)) ?? part,
  );
  if (all.some((part) => part.includes('*') || part.startsWith('-'))) return matching(kafka, all, choice);
  const names = [...new Set(all)];
  if (choice.ignoresUnavailable === true) {
    const { topics } = await kafka.metadata(names, choice.needsRead);
    return topics.filter((topic) => topic.errorCode === ErrorCode.NONE && isAllowed(topic, choice));
  }
  const topics = await existingTopics(kafka, names, choice.needsRead).catch((error: unknown) => {
    throw notFound(error, names);
  });
  for (const topic of topics) if (!isAllowed(topic, choice)) throw forbidden(topic);
  return topics;
}

function isAllowed(topic: MetadataResponseTopic, { needsRead = false }: TopicChoice): boolean {
  return !needsRead || mayRead(topic);
}

function forbidden({ name }: MetadataResponseTopic): SearchError {
  return new SearchError(
    `this needs Read on the topic ${name} (TOPIC_AUTHORIZATION_FAILED)`,
    'security_exception',
    403,
  );
}

async function matching(
  kafka: KafkaClient,
  parts: readonly string[],
  choice: TopicChoice,
): Promise<readonly MetadataResponseTopic[]> {
  const { ignoresUnavailable = false } = choice;
  const { topics } = await kafka.metadata(null, choice.needsRead);
  const chosen = new Set<MetadataResponseTopic>();
  for (const part of parts) {
    const isExcluded = part.startsWith('-');
    const name = isExcluded ? part.slice(1) : part;
    if (!name.includes('*')) {
      const topic = topics.find((each) => each.name === name);
      if (isExcluded && topic !== undefined) chosen.delete(topic);
      else if (topic !== undefined && isAllowed(topic, choice)) chosen.add(topic);
      else if (!ignoresUnavailable && !isExcluded) throw topic === undefined ? unknownIndex(name) : forbidden(topic);
      continue;
    }
    const pattern = name.split('*');
    for (const topic of topics) {
      if (!matchesPattern(topic.name ?? '', pattern)) continue;
      if (isExcluded) chosen.delete(topic);
      else if (!topic.isInternal && !topic.name!.startsWith('__') && isAllowed(topic, choice)) chosen.add(topic);
    }
  }
  return [...chosen].sort((a, b) => (a.name! < b.name! ? -1 : 1));
}

function unknownIndex(name: string): SearchError {
  return new SearchError(`no such index [${name}]: there is no topic with this name`, 'index_not_found_exception', 404);
}

function notFound(error: unknown, names: readonly string[]): unknown {
  const { code, message } = error as { readonly code?: number; readonly message?: string };
  if (code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && code !== ErrorCode.INVALID_TOPIC_EXCEPTION) return error;
  return unknownIndex(names.find((name) => message?.includes(name) === true) ?? names[0]!);
}

/** The topics of an earlier page. Throws unless the caller may read them, and they are still the same. */
export async function sameTopics(
  kafka: KafkaClient,
  earlier: readonly { readonly topic: string; readonly topicId: string }[],
): Promise<readonly MetadataResponseTopic[]> {
  const ids = new Map(earlier.map(({ topic, topicId }) => [topic, topicId]));
  const topics = ids.size === 0 ? [] : await existingTopics(kafka, [...ids.keys()], true);
  for (const topic of topics) {
    if (!mayRead(topic)) throw forbidden(topic);
    if (topic.topicId === ids.get(topic.name!)) continue;
    const message = `the topic ${topic.name} was deleted and created again: begin a new scroll or point in time`;
    throw new SearchError(message, 'search_context_missing_exception', 404);
  }
  return topics;
}

/** With more topics than this, one request for all offsets is worth it. */
const FEW_TOPICS = 5;

/** Leaves out topics without records: where there are thousands of topics, most searches need few of them. */
export async function withRecords(
  kafka: KafkaClient,
  topics: readonly MetadataResponseTopic[],
): Promise<readonly MetadataResponseTopic[]> {
  if (topics.length <= FEW_TOPICS) return topics;
  const partitionsOf = ({ name, partitions }: MetadataResponseTopic): TopicPartition[] =>
    partitions.map(({ partitionIndex }) => ({ topic: name!, partition: partitionIndex }));
  const all = topics.flatMap(partitionsOf);
  const find = (timestamp: number) => offsetsAt(kafka, all, timestamp, { patienceMs: 0 });
  const [starts, ends] = await Promise.all([find(EARLIEST), find(LATEST)]);
  // A partition without a leader may have records, and is reported by the search.
  const isEmpty = (partition: TopicPartition): boolean => {
    const [start, end] = [starts.get(partitionKey(partition)), ends.get(partitionKey(partition))];
    return typeof start === 'number' && typeof end === 'number' && start >= end;
  };
  return topics.filter((topic) => !partitionsOf(topic).every(isEmpty));
}
