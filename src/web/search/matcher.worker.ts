// Matcher for the scan threads of src/web/scan/. Counts, sorts and aggregates documents there, and reports the results
// as the scan's summary, so the scan itself has no hits.

import { Decoder } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import type { MakeMatcher } from '../scan/index.ts';
import { Collector } from './collect/collector.ts';
import { type Document, toDocument } from './document/document.ts';
import { arePlain, isPlain } from './query/plain-batches.ts';
import { rawFilter } from './query/raw-words.ts';
import { compileTask } from './request/search-request.ts';
import type { SearchTask } from './request/task.ts';

const makeMatcher: MakeMatcher = (parameter, { schemas }) => {
  const task = parameter as SearchTask;
  const { topic } = task;
  const request = compileTask(task);
  const collector = new Collector(request);
  const decoder = new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true });
  const mayMatch = rawFilter(request.clause.prefilter);

  const isRelevant = ({ key, value, headers }: KafkaRecord): boolean => {
    if (mayMatch === undefined || !isPlain(key) || !isPlain(value)) return true;
    const parts = [key, value, ...headers.map((header) => header.value)];
    return (
      mayMatch(parts.filter((part) => part !== null)) || headers.some((header) => header.key.endsWith('_schema_id'))
    );
  };
  const add = (document: Document): false => {
    collector.add(document);
    return false;
  };
  return {
    ...(mayMatch === undefined ? {} : { canSkip: (batches) => !mayMatch([batches]) && arePlain(batches) }),
    match(record, partition) {
      if (collector.skips(record.timestamp) || !isRelevant(record)) return false;
      const document = toDocument(record, topic, partition, decoder);
      return document instanceof Promise ? document.then(add) : add(document);
    },
    summary: () => collector.findings(),
  };
};

export default makeMatcher;
