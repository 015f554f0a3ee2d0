import { existsSync } from 'node:fs';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, systemErrorCode } from '../../base/index.ts';
import type { ServerOptions } from '../../config/index.ts';
import { ApiError, loopId, loopOf } from '../../metadata/index.ts';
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
 * metadata could not. If the cluster has completed a removal meanwhile, deletes the loop's folders, or renames them
 * if they have no mark. Throws StartError.
 */
export async function settleRemovals(
  server: Server,
  loops: Loops,
  options: ServerOptions,
  cores: number,
  logger: Logger,
): Promise<void> {
  for (const each of loops.processes) {
    const { loop } = each;
    const nodeId = loopId(options.nodeId, loop);
    const mark = markOf(options, loop);
    // Another cluster never had this member, so its answer would prove nothing.
    const isMarked = (await readFile(mark, 'utf8').catch(() => undefined)) === server.clusterId;
    const wasMember = (await clusterIdIn(folderOf(options, loop))) === server.clusterId;
    // Also without a folder: the removal could otherwise end while the event loop joins.
    const isLeaving = server.parts.node.metadata.state.members.get(nodeId)?.draining ?? wasMember;
    if (!isMarked && !isLeaving) continue;
    try {
      await server.admin.cancelRemoval(nodeId);
      await rm(mark, { force: true });
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.code !== ErrorCode.BROKER_ID_NOT_REGISTERED) {
        const message = `Cannot find out whether event loop ${loop} was removed: ${error.message} Start again.`;
        throw Object.assign(new StartError(message), { code: 'EAGAIN' });
      }
      if (!isMarked && !wasMember) continue;
      if (loop > cores) await loops.end(each);
      if (isMarked) await deleteFolders(options, loop);
      else logger.warn({ nodeId }, `event loop ${loop} was removed: you can delete ${await setAside(options, loop)}`);
    }
  }
}

/** For a removal that this folder did not ask for, but an operator or a later folder. Returns the new path. */
async function setAside(options: ServerOptions, loop: number): Promise<string> {
  const folder = folderOf(options, loop);
  const suffix = `.${Date.now()}.removed`;
  // The data folder goes last, so that the next start continues.
  for (const path of [loopWalFolder(options, loop), folder]) {
    if (path !== undefined && existsSync(path)) await rename(path, path + suffix);
  }
  return folder + suffix;
}

/** Undefined if that is unknown; the event loop itself reports a damaged file. */
function clusterIdIn(folder: string): Promise<string | undefined> {
  return readFile(join(folder, 'node.json'), 'utf8')
    .then((text) => (JSON.parse(text) as { readonly clusterId?: string }).clusterId)
    .catch(() => undefined);
}

function folderOf({ dataDir }: ServerOptions, loop: number): string {
  return join(dataDir, LOOPS_FOLDER, String(loop));
}

/** The file that has the cluster's id while an event loop is being removed. */
function markOf({ dataDir }: ServerOptions, loop: number): string {
  return join(dataDir, LOOPS_FOLDER, `${loop}.leaving`);
}

async function deleteFolders(options: ServerOptions, loop: number): Promise<void> {
  // The data folder goes last: the next start looks at the mark only if that exists.
  for (const each of [loopWalFolder(options, loop), folderOf(options, loop), markOf(options, loop)]) {
    if (each !== undefined) await rm(each, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * Removes the event loops above `cores` once their partitions have moved away. Resumes after a restart, and cancels the
 * removal of a loop that is needed again. Also removes those that have no folder any more, as after a new disk.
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
    const running = loops.processes.map((each) => this.#idOf(each));
    const missing = [...server.parts.node.metadata.state.members.values()].filter(
      ({ nodeId, owner }) => owner === options.nodeId && !running.includes(nodeId),
    );
    this.#done = Promise.all([
      ...loops.processes.map((each) =>
        this.#try(each.loop, () => (each.loop <= cores ? this.#keep(each) : this.#remove(each))),
      ),
      ...missing.map(({ nodeId }) => this.#try(loopOf(nodeId, options.nodeId), () => this.#removeMember(nodeId))),
    ]);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#done;
  }

  async #try(loop: number, act: () => Promise<void>): Promise<void> {
    try {
      await act();
    } catch (error) {
      if (!(error instanceof ApiError) && systemErrorCode(error) === undefined) throw error;
      const what = `cannot keep or remove event loop ${loop} as cores asks; the next start tries again`;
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
    await writeFile(markOf(this.#options, loop.loop), this.#server.clusterId, { flush: true });
    await this.#removeMember(nodeId);
    if (this.#closing.signal.aborted) return;
    await this.#loops.end(loop);
    await deleteFolders(this.#options, loop.loop);
    this.#logger.info({ nodeId }, `event loop ${loop.loop} has no partitions any more and has ended`);
  }

  async #removeMember(nodeId: number): Promise<void> {
    const loop = loopOf(nodeId, this.#options.nodeId);
    this.#logger.info({ nodeId }, `event loop ${loop} is more than cores asks for: its partitions move to the others`);
    for await (const { message } of this.#server.admin.removeNode(nodeId, this.#closing.signal))
      this.#logger.debug({ nodeId }, message);
  }
}
