import type { ChildProcess } from 'node:child_process';
import { type Logger, Thread, workerFile } from '../../base/index.ts';
import { WatchRecord } from './watch-record.ts';

/** The watch keeps next to nothing on its heap. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 3, codeRangeSizeMb: 16 };

/** Without `numbers`, the process has ended. */
export interface ToWatch {
  readonly pid: number;
  readonly numbers?: Float64Array;
}

/**
 * Runs a MemoryWatch while there are processes to watch. It has a thread of its own, because the main thread can take
 * more than the reserve in one turn, as for the response to a large search.
 */
export class WatchThread {
  readonly #logger: Logger;
  readonly #program: URL;
  readonly #children = new Set<ChildProcess>();
  #thread: Thread<object> | undefined;

  constructor(logger: Logger, program = workerFile('web/duckdb/watch')) {
    this.#logger = logger;
    this.#program = program;
  }

  /** Watches `child` until it ends. Changes of the result take effect at once. */
  add(child: ChildProcess, bytesMax: number, rank: number): WatchRecord {
    const record = Object.assign(new WatchRecord(), { bytesMax, rank });
    const { pid } = child;
    if (pid === undefined || process.platform !== 'linux') return record;
    this.#children.add(child);
    child.once('exit', () => {
      this.#children.delete(child);
      if (this.#children.size === 0) this.#stop();
      else this.#thread?.tell({ pid } satisfies ToWatch);
    });
    try {
      this.#thread ??= this.#start();
      this.#thread.tell({ pid, numbers: record.numbers } satisfies ToWatch);
    } catch (error) {
      this.#fail(error);
    }
    return record;
  }

  #start(): Thread<object> {
    return new Thread({
      program: () => ({ file: this.#program, resourceLimits: RESOURCE_LIMITS }),
      onEnd: (cause) => {
        if (cause !== undefined) this.#fail(cause);
        return new Error('the memory watch has ended');
      },
    });
  }

  /** A process that starts while the thread ends gets a new one. */
  #stop(): void {
    void this.#thread?.close();
    this.#thread = undefined;
  }

  /** A process that nobody watches could fill the container. Its successor gets a new thread. */
  #fail(error: unknown): void {
    this.#logger.error(
      { err: error },
      'the memory watch has failed, so running queries and the table writer are ended',
    );
    this.#stop();
    for (const child of this.#children) child.kill('SIGKILL');
  }
}

/** For `WebHost.shared`: queries and the table writer have one watch. */
export const createMemoryWatch = ({ logger }: { readonly logger: Logger }): WatchThread => new WatchThread(logger);
