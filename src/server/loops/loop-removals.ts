import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import { ApiError, loopId } from '../../metadata/index.ts';
import type { Server } from '../server.ts';
import { LOOPS_FOLDER, loopWalFolder } from './loop-options.ts';
import type { LoopProcess } from './loop-process.ts';

/** The additional event loops of a node. */
interface Loops {
  readonly processes: readonly LoopProcess[];
  /** Shuts one event loop down gracefully. */
  end(loop: LoopProcess): Promise<void>;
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
      if (!(error instanceof ApiError)) throw error;
      const what = `the cluster could not be told whether event loop ${loop.loop} stays; the next start tries again`;
      if (!this.#closing.signal.aborted) this.#logger.warn({}, `${what}: ${error.message}`);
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
    for await (const { message } of this.#server.admin.removeNode(nodeId, signal))
      this.#logger.debug({ nodeId }, message);
    if (signal.aborted) return;
    await this.#loops.end(loop);
    const folder = join(this.#options.dataDir, LOOPS_FOLDER, String(loop.loop));
    // The data folder goes first: without its write-ahead log, it would keep the node from starting.
    for (const each of [folder, loopWalFolder(this.#options, loop.loop)]) {
      if (each !== undefined) await rm(each, { recursive: true, force: true, maxRetries: 3 });
    }
    this.#logger.info({ nodeId }, `event loop ${loop.loop} has no partitions any more and has ended`);
  }
}
