import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, IntervalTask, type Logger } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { indexFolder, vectorsFolder } from '../../web/api/index.ts';
import { listFolder } from '../node/list-folder.ts';

const CHECK_MS = 10_000;
/** The web process removes deleted records from its files within this time too. */
const KEPT_MS = 24 * 60 * 60 * 1_000;

/**
 * Deletes the indexes of a node that runs without the web process, since nothing else would remove deleted records from
 * them. Those of existing topics stay for a day if the port was only taken, and so do vectors, which may have cost money.
 */
export function deleteUnusedIndexes(
  dataDir: string,
  isPortOff: boolean,
  { metadata, clock, logger }: { readonly metadata: Metadata; readonly clock: Clock; readonly logger: Logger },
): IntervalTask {
  const endMs = clock.monotonicMs() + KEPT_MS;
  const sweep = async (folder: string, mayStay: boolean): Promise<void> => {
    const kept = mayStay && clock.monotonicMs() < endMs ? metadata.topics() : [];
    // The name of a folder begins with the id of its topic.
    const unused = (await listFolder(folder)).filter(({ name }) => !kept.some(({ id }) => name.startsWith(id)));
    for (const { name } of unused) await rm(join(folder, name), { recursive: true });
    if (unused.length > 0) logger.info({}, `deleted unused indexes in ${folder}, since this node serves no searches`);
  };
  return new IntervalTask({
    clock,
    intervalMs: () => CHECK_MS,
    run: () =>
      sweep(indexFolder(dataDir), !isPortOff)
        .then(() => sweep(vectorsFolder(dataDir), true))
        .catch((error: Error) => logger.warn({}, `cannot delete an unused index: ${error.message}`)),
  });
}
