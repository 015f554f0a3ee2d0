import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, IntervalTask, type Logger } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { indexFolder, vectorsFolder } from '../../web/api/index.ts';
import { listFolder } from '../node/list-folder.ts';

const CHECK_MS = 10_000;
/** Vectors may have cost money, so they outlast a short time without the web process. */
const VECTORS_KEPT_MS = 24 * 60 * 60 * 1_000;

/**
 * Deletes the indexes of a node that runs without the web process. Nothing else would remove deleted records from them.
 */
export function deleteUnusedIndexes(dataDir: string, metadata: Metadata, clock: Clock, logger: Logger): IntervalTask {
  const endMs = clock.monotonicMs() + VECTORS_KEPT_MS;
  const sweep = async (): Promise<void> => {
    await rm(indexFolder(dataDir), { recursive: true, force: true });
    // The name of a folder begins with the id of its topic.
    const kept = clock.monotonicMs() < endMs ? metadata.topics() : [];
    for (const { name } of await listFolder(vectorsFolder(dataDir)))
      if (!kept.some(({ id }) => name.startsWith(id)))
        await rm(join(vectorsFolder(dataDir), name), { recursive: true });
  };
  return new IntervalTask({
    clock,
    intervalMs: () => CHECK_MS,
    run: () =>
      sweep().catch((error: Error) => logger.warn({}, `cannot delete an unused search index: ${error.message}`)),
  });
}
