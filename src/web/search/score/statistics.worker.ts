// The collector of the statistics that the scores of a search depend on.
import type { MakeCollector } from '../../read/index.ts';
import { type Document, toDocument } from '../document/document.ts';
import { needsOf } from '../document/needs.ts';
import { compileTask } from '../request/search-request.ts';
import type { SearchTask } from '../request/task.ts';
import { threadTables } from '../table/table-cache.ts';
import type { Statistics } from './statistics.ts';

const makeCollector: MakeCollector<SearchTask, Statistics> = (task, { decoder, cacheBytes }) => {
  const { wanted, needed } = compileTask(task);
  const options = { needs: needsOf(needed) };
  const statistics: Statistics = new Map();
  const count = (document: Document): void => wanted.count(statistics, document);
  return {
    async addParts(reader) {
      for (const part of reader.parts.filter(({ isExact }) => isExact))
        await threadTables(cacheBytes).read(reader, part, (table, { from, to }) =>
          wanted.countRows(statistics, table, table.rowsIn(from, to)),
        );
    },
    addRecord(record, partition) {
      const document = toDocument(record, task.topic, partition, decoder, options);
      return document instanceof Promise ? document.then(count) : count(document);
    },
    result: () => statistics,
  };
};

export default makeCollector;
