import type { KafkaClient } from '../../../client/index.ts';
import { resolveRange, type ScanRange } from '../../scan/index.ts';
import { isObject, Options } from '../request/json-object.ts';
import { SearchError } from '../request/search-error.ts';
import { durationMs } from '../time/calendar.ts';
import { idOfState, type PointInTime, readPointInTime } from './paging-ids.ts';
import { chosenTopics, type TopicChoice, withRecords } from './topics.ts';

/** The response of `_pit`. The id holds the end offsets, so the server keeps nothing. Throws SearchError, KafkaError. */
export async function openPointInTime(kafka: KafkaClient, expression: string, choice: TopicChoice): Promise<object> {
  const chosen = await chosenTopics(kafka, expression, { ...choice, needsRead: true });
  const ranges: PointInTime['ranges'][number][] = [];
  for (const { name } of await withRecords(kafka, chosen))
    for (const range of await resolveRange(kafka, name!, { passesOpen: true })) ranges.push({ topic: name!, ...range });
  const topics = chosen.map(({ name, topicId }) => ({ topic: name!, topicId }));
  const partitions = chosen.reduce((sum, topic) => sum + topic.partitions.length, 0);
  return {
    id: idOfState({ topics, ranges }),
    _shards: { total: partitions, successful: partitions, skipped: 0, failed: 0 },
  };
}

/** Takes the option `pit` out of a search. Throws SearchError. */
export function splitPointInTime(
  given: unknown,
  expression: string,
): { readonly body: unknown; readonly pit?: PointInTime & { readonly id: string } } {
  if (!isObject(given) || given['pit'] === undefined) return { body: given };
  if (expression !== '')
    throw new SearchError('[pit] names the topics itself: send the search to /_search', 'illegal_argument_exception');
  const { pit, ...body } = given;
  const options = new Options(pit, 'pit');
  const id = options.string('id') ?? '';
  // The id never expires, so the lifetime is only validated.
  durationMs(options.string('keep_alive') ?? '1m');
  options.end();
  return { body, pit: { ...readPointInTime(id), id } };
}

/** Leaves out the offsets that the point in time lacks, if there is one. */
export function rangesAt(
  pit: Pick<PointInTime, 'ranges'> | undefined,
  topic: string,
  ranges: readonly ScanRange[],
): readonly ScanRange[] {
  if (pit === undefined) return ranges;
  const then = new Map(pit.ranges.filter((range) => range.topic === topic).map((range) => [range.partition, range]));
  return ranges
    .map((range) => {
      const { from = 0, to = 0, held } = then.get(range.partition) ?? {};
      return { ...range, from: Math.max(range.from, from), to: Math.min(range.to, to), held };
    })
    .filter(({ from, to }) => from < to);
}
