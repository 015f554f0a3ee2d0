// Counts words for the scores of a search, in the threads of src/web/scan/, and reports them as the summary of the
// scan.

import { Decoder } from '../../decoding/index.ts';
import type { MakeMatcher } from '../scan/index.ts';
import { type Document, toDocument } from './document/document.ts';
import { needsOf } from './document/needs.ts';
import { compileTask } from './request/search-request.ts';
import type { SearchTask } from './request/task.ts';
import type { Statistics } from './score/statistics.ts';

const makeMatcher: MakeMatcher = (parameter, { schemas }) => {
  const task = parameter as SearchTask;
  const { topic } = task;
  const { wanted, needed } = compileTask(task);
  const options = { needs: needsOf(needed) };
  const decoder = new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true });
  const statistics: Statistics = new Map();
  const count = (document: Document): false => {
    wanted.count(statistics, document);
    return false;
  };
  return {
    match(record, partition) {
      const document = toDocument(record, topic, partition, decoder, options);
      return document instanceof Promise ? document.then(count) : count(document);
    },
    summary: () => statistics,
  };
};

export default makeMatcher;
