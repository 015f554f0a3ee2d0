import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, systemErrorCode } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import { ApiError, loopId } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Server } from '../server.ts';
import { StartError } from '../start-error.ts';
import { LOOPS_FOLDER, loopWalFolder } from './loop-options.ts';
import type { LoopProcess } from './loop-process.ts';

/** The additional event loops of a node. */
interface Loops {
  readonly processes: readonly LoopProcess[];
  /** Shuts one event loop down gracefully. */
  end(loop: LoopProcess): Promise<void>;
}

/**
 * Cancels the removals that a stop has interrupted, before the event loops start: one that has left the group of the
 * metadata could not. If the cluster has completed a removal meanwhile, deletes the loop's folders. Throws StartError.
 */
export async function settleRemovals(
  server: Server,
  loops: Loops,
  options: ServerOptions,
  cores: number,
): Promise<void> {
  for (const each of loops.processes) {
    const { loop } = each;
    const mark = markOf(options, loop);
    // Another cluster never had this member, so its answer would prove nothing.
    if ((await readFile(mark, 'utf8').catch(() => undefined)) !== server.clusterId) continue;
    try {
      await server.admin.cancelRemoval(loopId(options.nodeId, loop));
      await rm(mark);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.code !== ErrorCode.BROKER_ID_NOT_REGISTERED) {
        const message = `Cannot find out whether event loop ${loop} was removed: ${error.message} Start again.`;
        throw Object.assign(new StartError(message), { code: 'EAGAIN' });
      }
      if (loop > cores) await loops.end(each);
      await deleteFolders(options, loop);
    }
  }
}

/** The file that has the cluster's id while an event loop is being removed. */
function markOf({ dataDir }: ServerOptions, loop: number): string {
  return join(dataDir, LOOPS_FOLDER, `${loop}.leaving`);
}

async function deleteFolders(options: ServerOptions, loop: number): Promise<void> {
  const folder = join(options.dataDir, LOOPS_FOLDER, String(loop));
  // The data folder goes last: the next start looks at the mark only if that exists.
  for (const each of [loopWalFolder(options, loop), folder, markOf(options, loop)]) {
    if (each !== undefined) await rm(each, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * Removes the event loops above `cores` once their partitions have moved away. Resumes after a restart, and cancels the
 * removal of a loop that is needed again.
 */
export class LoopRemovals {
  readonly #server: Server;
  readonly #loops: Loops;
  readonly #options: ServerOptions;
  readonly #logger: Logger;
  readonly #closing = new AbortController();
  readonly #done: Promise<unknown>;

  constructor(server: Server, loops: Loops, options: ServerOptions, cores: number, logger: Logger) {
    this.#server = server;
    this.#loops = loops;
    this.#options = options;
    this.#logger = logger;
    this.#done = Promise.all(
      loops.processes.map((each) =>
        this.#try(each, () => (each.loop <= cores ? this.#keep(each) : this.#remove(each))),
      ),
    );
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#done;
  }

  async #try(loop: LoopProcess, act: () => Promise<void>): Promise<void> {
    try {
      await act();
    } catch (error) {
      if (!(error instanceof ApiError) && systemErrorCode(error) === undefined) throw error;
      const what = `cannot keep or remove event loop ${loop.loop} as cores asks; the next start tries again`;
      if (!this.#closing.signal.aborted) this.#logger.warn({}, `${what}: ${(error as Error).message}`);
    }
  }

  #idOf({ loop }: LoopProcess): number {
    return loopId(this.#options.nodeId, loop);
  }

  #keep(loop: LoopProcess): Promise<void> {
    return this.#server.admin.cancelRemoval(this.#idOf(loop));
  }

  async #remove(loop: LoopProcess): Promise<void> {
    const nodeId = this.#idOf(loop);
    const { signal } = this.#closing;
    this.#logger.info(
      { nodeId },
      `event loop ${loop.loop} is more than cores asks for: its partitions move to the others`,
    );
    await writeFile(markOf(this.#options, loop.loop), this.#server.clusterId, { flush: true });
    for await (const { message } of this.#server.admin.removeNode(nodeId, signal))
      this.#logger.debug({ nodeId }, message);
    if (signal.aborted) return;
    await this.#loops.end(loop);
    await deleteFolders(this.#options, loop.loop);
    this.#logger.info({ nodeId }, `event loop ${loop.loop} has no partitions any more and has ended`);
  }
}
