import { formerNames } from '../../../decoding/index.ts';
import type { WebServices } from '../../api/index.ts';
import type { SearchTask } from '../request/task.ts';
import { type KnownFacts, topicTypes } from './topic-types.ts';

/** The part of a task that is the same for all topics of a search. */
export type SharedTask = Omit<SearchTask, 'topic' | 'analyzer'>;

/** Adds what a request means in one topic. The caller has checked that its user may read the topic. */
export async function topicTask(
  { host, schemas }: WebServices,
  task: SharedTask,
  topic: string,
  facts: KnownFacts = {},
): Promise<SearchTask> {
  const [analyzer, names] = await Promise.all([
    facts.stored?.analyzer ?? host.ownNode.ask('analyzer', topic),
    formerNames(schemas, topic),
  ]);
  return { ...task, topic, analyzer, formerNames: names, types: await topicTypes(host, topic, analyzer, facts) };
}
