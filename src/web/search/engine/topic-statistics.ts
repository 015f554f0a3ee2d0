import { workerFile } from '../../../base/index.ts';
import type { KafkaClient } from '../../../client/index.ts';
import { READABLE_ONLY, resolveRange, type Scanner } from '../../scan/index.ts';
import type { SearchTask } from '../request/task.ts';
import { sampleOf } from '../score/sample.ts';
import { mergeStatistics, type Statistics } from '../score/statistics.ts';

/**
 * Counts the words that the scores of a search depend on. They always come from the log: an index still has records
 * that compaction or retention has deleted, and would give other scores than a scan.
 */
export async function topicStatistics(
  kafka: KafkaClient,
  scanner: Scanner,
  task: SearchTask,
  signal: AbortSignal,
): Promise<Statistics> {
  const { topic } = task;
  const ranges = sampleOf(await resolveRange(kafka, topic, READABLE_ONLY));
  const matcher = { program: workerFile('web/search/statistics'), parameter: task };
  let summaries: readonly unknown[] = [];
  for await (const event of scanner.scan({ topic, ranges, order: 'oldest', matcher, hitsMax: Infinity }, signal))
    summaries = event.summaries ?? [];
  return mergeStatistics(summaries as readonly Statistics[]);
}
