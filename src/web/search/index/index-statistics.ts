import { compileTask } from '../request/search-request.ts';
import type { SearchTask } from '../request/task.ts';
import type { Statistics } from '../score/statistics.ts';
import type { StatisticsResult } from './messages.ts';
import { type LookUp, type ReaderTools, readParts } from './part-reader.ts';

/** Counts the words that the scores of a search depend on, as far as the store goes. */
export function countInIndexes(lookUp: LookUp, task: SearchTask, tools: ReaderTools): Promise<StatisticsResult> {
  const { wanted } = compileTask(task);
  return readParts(lookUp, tools, async (reader) => {
    const statistics: Statistics = new Map();
    for (const part of reader.parts.filter(({ isExact }) => isExact))
      await reader.read(part, (table, { from, to }) => wanted.countRows(statistics, table, table.rowsIn(from, to)));
    return { statistics, rest: reader.rest };
  });
}
