import type { ChildProcess } from 'node:child_process';
import { Worker } from 'node:worker_threads';
import { workerFile } from '../../base/index.ts';
import { WatchRecord } from './watch-record.ts';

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
  #worker: Worker | undefined;
  #count = 0;

  /** Watches `child` until it ends. Changes of the result take effect at once. */
  add(child: ChildProcess, bytesMax: number, rank: number): WatchRecord {
    const record = Object.assign(new WatchRecord(), { bytesMax, rank });
    const { pid } = child;
    if (pid === undefined) return record;
    this.#worker ??= new Worker(workerFile('web/duckdb/watch'));
    const worker = this.#worker;
    worker.unref();
    worker.postMessage({ pid, numbers: record.numbers } satisfies ToWatch);
    this.#count++;
    child.once('exit', () => {
      worker.postMessage({ pid } satisfies ToWatch);
      if (--this.#count > 0) return;
      this.#worker = undefined;
      void worker.terminate();
    });
    return record;
  }
}

/** For `WebHost.shared`: queries and the table writer have one watch. */
export const createMemoryWatch = (): WatchThread => new WatchThread();
