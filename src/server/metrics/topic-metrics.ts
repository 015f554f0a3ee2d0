import { familyHead, labelsText, sampleText } from '../../base/index.ts';
import type { TopicTraffic } from '../../broker/index.ts';
import type { MetricsQuery } from '../../http/index.ts';

/** Above this number of topics in use, only totals are shown unless a scrape asks for more. */
const TOPICS_MAX = 2_000;

const COUNTERS = [
  ['bytesIn', 'chronik_topic_bytes_in_total', 'Bytes of the batches that were accepted from producers.'],
  ['recordsIn', 'chronik_topic_records_in_total', 'Records that were accepted from producers.'],
  ['bytesOut', 'chronik_topic_bytes_out_total', 'Bytes of the batches that were sent to consumers.'],
  ['produceErrors', 'chronik_topic_produce_errors_total', 'Batches for which a producer got an error.'],
  ['fetchErrors', 'chronik_topic_fetch_errors_total', 'Reads of a partition for which a consumer got an error.'],
] as const;

/** The traffic of each topic on this node. */
export function* topicText(traffic: TopicTraffic, { names, topics, partitions }: MetricsQuery): Iterable<string> {
  const hasSeries = topics.size > 0 || partitions === 'all' || traffic.byName.size <= TOPICS_MAX;
  const rows = hasSeries
    ? [...traffic.byName]
        .filter(([topic]) => topics.size === 0 || topics.has(topic))
        .map(([topic, counts]) => ({ labels: labelsText({ topic }), counts }))
    : [{ labels: '', counts: traffic.total() }];
  for (const [field, name, help] of COUNTERS) {
    if (names.size > 0 && !names.has(name)) continue;
    yield familyHead({ name, help: hasSeries ? help : `${help} Sum of all topics.`, type: 'counter' });
    for (const { labels, counts } of rows) yield sampleText(name, labels, counts[field]);
  }
}
