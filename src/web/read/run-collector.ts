import { offsetCount, type ScanRange } from '../scan/index.ts';
import { type PartTools, restOf, usableParts } from '../store/index.ts';
import type { Collected, Collector, CollectorContext, MakeCollector } from './collector.ts';
import type { LogReader } from './log-reader.ts';
import { PartReader, StartAgain, StoreIsDown } from './part-reader.ts';
import { SHORT_OFFSETS } from './ranges.ts';
import type { Read } from './read.ts';

/** Maximum number of new starts because a part was merged or deleted meanwhile. */
const STARTS_MAX = 5;
/** What is left of a short rest after this many bytes goes to a scan. */
const SHORT_BYTES = 8 * 2 ** 20;

export interface RunTools extends CollectorContext, Pick<PartTools, 'onInvalid'> {
  /** Replaces SHORT_OFFSETS. */
  readonly shortOffsets?: number;
  readonly log: LogReader;
}

/** Gives a collector the parts of a read and, if it is short, the rest. The store only saves time, so after an error it counts as empty. */
export async function runCollector<Task, Result>(
  make: MakeCollector<Task, Result>,
  task: Task,
  read: Read,
  tools: RunTools,
): Promise<Collected<Result>> {
  const { log, decoder } = tools;
  const damaged = new Set<string>();
  let unresolved: string | undefined;
  const partTools: PartTools = {
    async fingerprintOf(key) {
      unresolved = (await decoder.forTopic(read.topic).whyUnresolved(key)) ?? unresolved;
      return decoder.forTopic(read.topic).fingerprint(key);
    },
    onInvalid(file) {
      damaged.add(file.path);
      tools.onInvalid(file);
    },
  };
  let [usesParts, shortOffsets] = [true, tools.shortOffsets ?? SHORT_OFFSETS];
  let readsObjects = true;
  for (let starts = 1; ; starts++) {
    const damagedBefore = damaged.size;
    const collector = await make(task, tools);
    let stage: 'parts' | 'rest' | 'finish' = 'parts';
    try {
      const usable =
        usesParts && collector.addParts ? await usableParts(read.partitions, read.ranges, partTools, true) : [];
      const parts = usable.filter(
        ({ path, summary: { analyzer } }) => !damaged.has(path) && analyzer === (read.analyzer ?? analyzer),
      );
      using reader = new PartReader(read, parts, partTools.onInvalid, readsObjects ? tools.cacheBytes / 2 : undefined);
      await collector.addParts?.(reader);
      stage = 'rest';
      const unread = reader.rest;
      const isShort = collector.addRecord !== undefined && offsetCount(unread) <= shortOffsets && !reader.isStopped;
      const { scanned, scannedBytes } = await addRecords(collector, isShort ? unread : [], log);
      stage = 'finish';
      const rest = restOf(unread, scanned);
      await collector.finish?.(log, rest);
      const counts = {
        indexedRecords: offsetCount(reader.covered),
        scannedRecords: offsetCount(scanned),
        scannedBytes,
      };
      return { result: collector.result(), rest, unindexed: restOf(rest, reader.parts), ...counts, unresolved };
    } catch (error) {
      const isRefusal = (error as { statusCode?: number }).statusCode !== undefined;
      if (error instanceof StoreIsDown) {
        readsObjects = false;
        continue;
      }
      if (error instanceof StartAgain && (damaged.size > damagedBefore || starts < STARTS_MAX)) continue;
      // A scan names the batches that cannot be read, and waits for leaders.
      if (stage === 'rest') shortOffsets = -1;
      else if (usesParts && !isRefusal && (stage === 'parts' || error instanceof StartAgain)) {
        log.report(`the index of ${read.topic} gives no answer, so the topic is scanned: ${(error as Error).message}`);
        usesParts = false;
      } else throw error;
    }
  }
}

async function addRecords(
  collector: Collector<unknown>,
  ranges: readonly ScanRange[],
  log: LogReader,
): Promise<{ readonly scanned: readonly ScanRange[]; readonly scannedBytes: number }> {
  const scanned: ScanRange[] = [];
  let scannedBytes = 0;
  for (const range of ranges) {
    for await (const records of log.records(range))
      for (const record of records) {
        if (scannedBytes > SHORT_BYTES) return { scanned: [...scanned, { ...range, to: record.offset }], scannedBytes };
        scannedBytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
        const adding = collector.addRecord!(record, range.partition);
        if (adding instanceof Promise) await adding;
      }
    scanned.push(range);
  }
  return { scanned, scannedBytes };
}
