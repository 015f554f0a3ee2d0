import { registerHooks } from 'node:module';

/**
 * Constants of the product that real use reaches and short runs do not, with the values that plans draw instead. Each must
 * be read where it is used, not in another constant.
 */
export const THRESHOLDS: Readonly<Record<string, readonly number[]>> = {
  'log/options.ts LOG_DEFAULTS.raftOnlyEntriesMax': [2, 3, 6],
  'log/options.ts LOG_DEFAULTS.openFilesMax': [2, 8],
  'log/wal/wal.ts COMMIT_FRAMES_MAX': [2, 8],
  'log/wal/wal.ts OWNERS_PER_TURN': [1, 2],
  'log/tail/memory-tail.ts COMPACT_AFTER': [2, 16],
  'log/compaction/compactor.ts LOGS_A_CHECKPOINT': [1, 2],
  'log/compaction/segment-output.ts WRITE_BYTES': [256, 2_048],
  'log/compaction/segment-pass.ts STEP_UNITS': [1, 10],
  'log/state/aborted-transactions.ts BLOCK_RANGES': [2, 4],
  'log/state/transaction-table.ts STABLE_MAX': [1, 4],
  'log/state/producer-table.ts CHANGES_MIN': [0],
  'log/checkpoint/checkpoint-writer.ts PRODUCERS_A_RECORD': [1, 2],
  'log/checkpoint/checkpoint-writer.ts LOGS_A_TURN': [1, 2],
  'log/checkpoint/checkpoint-writer.ts APPENDED_BYTES_MIN': [0, 4_096],
  'log/checkpoint/log-changes.ts LONG_ITEMS_MIN': [0],
  'log/maintenance/flush-choices.ts FLUSHED_LOGS_MIN': [0, 1],
  'log/segment/entries-file.ts MOVED_BYTES_MIN': [1],
  'log/segment/index-reader.ts PAGE_ROWS': [1, 2],
  'log/segment/index-reader.ts UNINDEXED_BYTES_MAX': [0, 1_024],
  'log/segment/side-files.ts STORE_STEP_BYTES': [256, 4_096],
  'log/segment/segment-reader.ts CURSORS_MAX': [1],
  'log/segment/entry-reader.ts PLACES_MAX': [1],
  'replication/snapshots/snapshot-fetches.ts PIECE_BYTES': [512, 2_048],
  'replication/snapshots/snapshot-fetches.ts FETCHES_AT_ONCE': [1],
  'replication/snapshots/snapshot-offers.ts OFFERS_MAX': [1, 2],
  'replication/group/log-writes.ts COMMIT_HINT_ENTRIES': [1, 5],
  'replication/group/held-messages.ts MESSAGES_MAX': [1],
  'replication/group/node-scheduler.ts LOADS_AT_ONCE': [1],
  'replication/opening-turns.ts FIRST_OPENINGS_PER_TURN': [1],
  'cluster/replicas/replica-reconciler.ts TOPICS_AT_ONCE': [1],
  'cluster/replicas/replica-reconciler.ts REPLICAS_AT_ONCE': [1],
  'metadata/topics.ts LEADERS_PER_EVENT': [1],
  'metadata/metadata-log.ts SNAPSHOT_BATCH_EVENTS': [1, 4],
  'metadata/metadata-log.ts READ_BYTES': [256],
  'coordinator/runtime/record-writer.ts BATCH_RECORDS_MAX': [2],
  'coordinator/runtime/loader.ts READ_BYTES_MAX': [256, 2_048],
  'coordinator/transaction/markers/node-queue.ts MARKERS_PER_REQUEST_MAX': [1],
  'tiering/upload/upload-plan.ts MERGED_MIN': [2, 3],
  'tiering/upload/uploads.ts OBJECTS_MAX': [1, 2],
  'tiering/upload/object-removals.ts BATCH_MAX': [1],
};

/** Lowered while a cluster is created, so that it begins as one of an older release. */
export const FEATURE_LEVEL_MAX = 'server/node/node-link.ts FEATURE_LEVEL.max';

/** Lowered so that a rate limit for moves has an effect on logs that have only kilobytes. */
export const MOVE_SHARE_MIN = 'server/node/node-link.ts MOVE_SHARE_MIN';

/** Lowered so that calls between nodes wait for their turn. */
export const CALLS_MAX = 'transport/limits.ts defaultLimits.callsMax';

/** Raised so that a few active groups space their heartbeats as hundreds do. */
export const MS_PER_GROUP = 'replication/group/heartbeat-pace.ts MS_PER_GROUP';

const SOURCES = new URL('../src/', import.meta.url).href;
/** By threshold: sets it, and returns its former value. Filled by the modules as they load. */
export const exchanges = new Map<string, (value: number) => number>();

/** Makes the thresholds variable. Must be called before the product is loaded, which has no option for them. */
export function exposeThresholds(): void {
  const all = [...Object.keys(THRESHOLDS), FEATURE_LEVEL_MAX, MOVE_SHARE_MIN, CALLS_MAX, MS_PER_GROUP];
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const own = all.filter((threshold) => url === urlOf(threshold));
      if (own.length === 0) return loaded;
      let source = `${loaded.source}\nimport { exchanges } from '${import.meta.url}';`;
      for (const threshold of own) {
        const name = threshold.split(' ')[1]!;
        // Positions stay the same, for stack traces and coverage.
        source = source.replace(`const ${name} =`, `let   ${name} =`);
        source += `\nexchanges.set('${threshold}', (value) => [${name}, (${name} = value)][0]);`;
      }
      return { ...loaded, source };
    },
  });
}

/** Returns the function that restores the former values. */
export async function setThresholds(values: Readonly<Record<string, number>>): Promise<() => void> {
  const former: (() => void)[] = [];
  for (const [threshold, value] of Object.entries(values)) {
    if (!exchanges.has(threshold)) await import(urlOf(threshold));
    const exchange = exchanges.get(threshold);
    if (exchange === undefined) throw new Error(`cannot set ${threshold}: call exposeThresholds before it is loaded`);
    const before = exchange(value);
    former.push(() => exchange(before));
  }
  return () => {
    for (const restore of former) restore();
  };
}

function urlOf(threshold: string): string {
  return SOURCES + threshold.split(' ')[0];
}
