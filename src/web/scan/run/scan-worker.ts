import { Worker } from 'node:worker_threads';
import { Channel, HttpError, workerFile } from '../../../base/index.ts';
import { type SchemaSource, schemaMethods } from '../../../schemas/index.ts';
import { CallWatch } from '../work/call-watch.ts';
import type { FromWorker, ScanTask, SliceOrder, SliceResult, ToWorker } from '../work/messages.ts';

/** Limit of a worker's heap, unless the process has one. Buffers are limited by the sizes of slices and batches. */
const HEAP_MB_MAX = 512;
/** Time limit for matching one record after the scan was cancelled. */
const CANCELLED_CALL_MS_MAX = 1_000;

/** The owner's side of a worker thread, which runs one slice at a time. */
export class ScanWorker {
  readonly #worker: Worker;
  readonly #watch = new CallWatch();
  readonly #channel: Channel<object>;
  readonly #callMsMax: number;
  readonly #finishing = new Map<number, PromiseWithResolvers<unknown>>();
  #running:
    | { readonly task: ScanTask; readonly outcome: PromiseWithResolvers<SliceResult>; partition: number }
    | undefined;
  #isEnding = false;
  #endError: Error | undefined;
  #call: { readonly number: number; readonly sinceMs: number } | undefined;

  /**
   * `callMsMax`: how long a matcher may take for one record. `onEnd` is called when the thread has ended, for whatever
   * reason.
   */
  constructor(schemas: SchemaSource, callMsMax: number, onEnd: () => void) {
    this.#channel = new Channel((message) => this.#tell(message), schemaMethods(schemas));
    this.#callMsMax = callMsMax;
    this.#worker = new Worker(workerFile('web/scan/scan'), {
      workerData: this.#watch.memory,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    });
    this.#worker.unref();
    this.#worker.on('message', (message: FromWorker) => this.#receive(message));
    this.#worker.on('error', (error: NodeJS.ErrnoException) =>
      this.#settle(
        error.code === 'ERR_WORKER_OUT_OF_MEMORY'
          ? new HttpError(
              507,
              `the scan needs more memory than a thread may have (a quarter of memory.limit.bytes, at most ${HEAP_MB_MAX} MB): look for less at once`,
            )
          : error,
      ),
    );
    this.#worker.on('exit', () => {
      this.#endError = new Error('the thread that looks through the topic has ended: repeat the request');
      this.#settle(this.#endError);
      for (const { reject } of this.#finishing.values()) reject(this.#endError);
      this.#finishing.clear();
      onEnd();
    });
  }

  /** Whether the worker cannot take a slice now. */
  get isBusy(): boolean {
    return this.#running !== undefined || this.#isEnding;
  }

  /** Rejects with an HttpError, or when the thread ends. */
  run(order: SliceOrder): Promise<SliceResult> {
    const outcome = Promise.withResolvers<SliceResult>();
    this.#running = { task: order.task, partition: order.range.partition, outcome };
    this.#watch.isCancelled = false;
    try {
      this.#tell({ kind: 'slice', order });
    } catch (error) {
      // The matcher's parameter cannot be cloned for the thread.
      this.#settle(error as Error);
    }
    return outcome.promise;
  }

  /** Ends the running slice if it belongs to this scan. */
  cancel(taskId: number): void {
    if (this.#running?.task.id === taskId) this.#watch.isCancelled = true;
  }

  /** Forgets the matcher of a scan and resolves with its last summary. Rejects if that fails, or the thread ends. */
  finish(taskId: number): Promise<unknown> {
    if (this.#endError !== undefined) return Promise.reject(this.#endError);
    const outcome = Promise.withResolvers<unknown>();
    this.#finishing.set(taskId, outcome);
    this.#tell({ kind: 'finish', taskId });
    return outcome.promise;
  }

  /** Terminates the thread if its matcher exceeds the time limit. Call it periodically. */
  check(nowMs: number): void {
    const running = this.#running;
    const { call } = this.#watch;
    if (running === undefined || call === undefined) this.#call = undefined;
    else if (call !== this.#call?.number) this.#call = { number: call, sinceMs: nowMs };
    else if (nowMs - this.#call.sinceMs > (this.#watch.isCancelled ? CANCELLED_CALL_MS_MAX : this.#callMsMax)) {
      const record = `offset ${this.#watch.offset} of ${running.task.topic}-${running.partition}`;
      this.#isEnding = true;
      this.#settle(new HttpError(400, `matching ${record} takes more than ${this.#callMsMax / 1000} s`));
      void this.terminate();
    }
  }

  async terminate(): Promise<void> {
    this.#isEnding = true;
    await this.#worker.terminate();
  }

  #tell(message: ToWorker): void {
    this.#worker.postMessage(message);
  }

  #receive(message: FromWorker): void {
    if (this.#channel.receive(message)) return;
    if (message.kind === 'finished') {
      const { taskId, summary, failure } = message;
      const outcome = this.#finishing.get(taskId);
      this.#finishing.delete(taskId);
      if (failure === undefined) outcome?.resolve(summary);
      else outcome?.reject(new HttpError(failure.status, failure.message));
    } else if (message.kind === 'done') this.#settle(message.result);
    else this.#settle(new HttpError(message.failure.status, message.failure.message));
  }

  #settle(outcome: SliceResult | Error): void {
    const running = this.#running;
    this.#running = undefined;
    this.#call = undefined;
    if (outcome instanceof Error) running?.outcome.reject(outcome);
    else running?.outcome.resolve(outcome);
  }
}
