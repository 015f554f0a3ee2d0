import { HttpError, Thread, workerFile } from '../../../base/index.ts';
import { type SchemaSource, schemaMethods } from '../../../schemas/index.ts';
import { CallWatch } from '../work/call-watch.ts';
import type { ScanMethods, ScanTask, SliceOrder, SliceResult } from '../work/messages.ts';

/** Limit of a worker's heap, unless the process has one. Buffers are limited by the sizes of slices and batches. */
const HEAP_MB_MAX = 512;
const OUT_OF_MEMORY = `the scan needs more memory than a thread may have (a quarter of memory.limit.bytes, at most ${HEAP_MB_MAX} MB): look for less at once`;
const ENDED = 'the thread that looks through the topic has ended: repeat the request';
/** Time limit for matching one record after the scan was cancelled. */
const CANCELLED_CALL_MS_MAX = 1_000;

/** The owner's side of a worker thread, which runs one slice at a time. */
export class ScanWorker {
  readonly #thread: Thread<ScanMethods>;
  readonly #watch = new CallWatch();
  readonly #callMsMax: number;
  #running: { readonly task: ScanTask; readonly partition: number; readonly timeout: AbortController } | undefined;
  #isEnding = false;
  #call: { readonly number: number; readonly sinceMs: number } | undefined;

  /**
   * `callMsMax`: how long a matcher may take for one record. `onEnd` is called when the thread has ended, for whatever
   * reason. It does not start again, because the matchers of its scans are lost.
   */
  constructor(schemas: SchemaSource, callMsMax: number, onEnd: () => void) {
    this.#callMsMax = callMsMax;
    this.#thread = new Thread({
      program: () => ({
        file: workerFile('web/scan/scan'),
        workerData: this.#watch.memory,
        resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
      }),
      methods: schemaMethods(schemas),
      onEnd: (cause: NodeJS.ErrnoException | undefined) => {
        void this.terminate();
        onEnd();
        return cause?.code === 'ERR_WORKER_OUT_OF_MEMORY'
          ? new HttpError(507, OUT_OF_MEMORY)
          : (cause ?? new Error(ENDED));
      },
    });
    this.#thread.start();
  }

  /** Whether the worker cannot take a slice now. */
  get isBusy(): boolean {
    return this.#running !== undefined || this.#isEnding;
  }

  /** Rejects with an HttpError, or when the thread ends. */
  async run(order: SliceOrder): Promise<SliceResult> {
    const timeout = new AbortController();
    this.#running = { task: order.task, partition: order.range.partition, timeout };
    this.#watch.isCancelled = false;
    try {
      return await this.#thread.call('scan', order, timeout.signal).catch(asHttpError);
    } finally {
      this.#running = undefined;
      this.#call = undefined;
    }
  }

  /** Ends the running slice if it belongs to this scan. */
  cancel(taskId: number): void {
    if (this.#running?.task.id === taskId) this.#watch.isCancelled = true;
  }

  /** Forgets the matcher of a scan and resolves with its last summary. Rejects if that fails, or the thread ends. */
  finish(taskId: number): Promise<unknown> {
    return this.#thread.call('finish', taskId).catch(asHttpError);
  }

  /** Terminates the thread if its matcher exceeds the time limit. Call it periodically. */
  check(nowMs: number): void {
    const running = this.#running;
    const { call } = this.#watch;
    if (running === undefined || call === undefined) this.#call = undefined;
    else if (call !== this.#call?.number) this.#call = { number: call, sinceMs: nowMs };
    else if (nowMs - this.#call.sinceMs > (this.#watch.isCancelled ? CANCELLED_CALL_MS_MAX : this.#callMsMax)) {
      const record = `offset ${this.#watch.offset} of ${running.task.topic}-${running.partition}`;
      running.timeout.abort(new HttpError(400, `matching ${record} takes more than ${this.#callMsMax / 1000} s`));
      void this.terminate();
    }
  }

  terminate(): Promise<void> {
    this.#isEnding = true;
    return this.#thread.close(new Error(ENDED));
  }
}

/** The errors of a thread keep their status, but not their class. */
function asHttpError(error: Error & { readonly statusCode?: number }): never {
  throw error.statusCode === undefined ? error : new HttpError(error.statusCode, error.message);
}
