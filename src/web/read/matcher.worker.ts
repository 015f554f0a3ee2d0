// Runs a collector in a thread of a scan. The scan has no hits, and the collector's result is its summary.
import { Decoder } from '../../decoding/index.ts';
import type { MakeMatcher } from '../scan/index.ts';
import type { MakeCollector } from './collector.ts';
import type { CollectorCall } from './messages.ts';

const makeMatcher: MakeMatcher = async (parameter, { schemas }) => {
  const { program, task } = parameter as CollectorCall;
  const make: MakeCollector<unknown, unknown> = (await import(program)).default;
  const decoder = new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true });
  const collector = await make(task, { decoder, cacheBytes: 0 });
  return {
    ...(collector.canSkip && { canSkip: (batches) => collector.canSkip!(batches) }),
    match(record, partition) {
      const adding = collector.addRecord!(record, partition);
      return adding instanceof Promise && adding.then(() => false);
    },
    summary: () => collector.result(),
  };
};

export default makeMatcher;
