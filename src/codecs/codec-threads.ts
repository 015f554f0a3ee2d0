import { existsSync } from 'node:fs';
import type { Worker } from 'node:worker_threads';
import { type BufferPool, type Clock, type Logger, type Timer, version, workerFile } from '../base/index.ts';
import { freeAddressBytes } from './free-addresses.ts';
import { type Answer, asBuffer, type Job, type JobName, type JobResult, type JobTerms, runJob } from './jobs.ts';

/** Jobs are sent ahead up to these limits, so that a thread need not wait for the event loop between short ones. */
const SENT_BYTES_MAX = 256 << 10;
const SENT_JOBS_MAX = 8;
/** A thread ends after one to two such periods without work. */
const IDLE_MS = 30_000;
/** After a thread has failed, no other starts for this long. */
const RESTART_MS = 60_000;
/** Jobs keep nothing on the heap, and V8's defaults would reserve addresses that `ulimit -v` may not allow. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 3, codeRangeSizeMb: 16 };
/** V8 ends the whole process if it finds no addresses for a thread. */
const FREE_ADDRESS_BYTES_MIN = 2 ** 30;

export interface CodecThreadsOptions {
  readonly threadsMax: number;
  readonly buffers: BufferPool;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Pending extends Job {
  readonly owner: object;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

interface Thread {
  readonly worker: Worker;
  /** In the order of the answers. */
  readonly sent: Pending[];
  sentBytes: number;
  wasUsed: boolean;
  idleCheck?: Timer;
}

/**
 * Runs codec work on threads that exist only while there is some. If none can run, as after the package was replaced,
 * the event loop does the work, one job in a turn. The callers limit the queue: a waiting job holds no memory of its own.
 */
export class CodecThreads {
  readonly #options: CodecThreadsOptions;
  readonly #release = version();
  readonly #threads = new Set<Thread>();
  /** Jobs by their owner, in the order of the owners' turns. */
  readonly #waiting = new Map<object, Pending[]>();
  #restartMs = Number.NEGATIVE_INFINITY;
  #ownTurn: Timer | undefined;
  #isClosed = false;

  constructor(options: CodecThreadsOptions) {
    this.#options = options;
  }

  /**
   * Owners, such as connections, take turns; jobs may finish in any order. `bytes` must not change before the promise
   * settles. Rejects after `close`.
   */
  run<Name extends JobName>(owner: object, name: Name, bytes: Buffer, terms: JobTerms<Name>): Promise<JobResult<Name>> {
    return new Promise((resolve, reject) => {
      this.#enqueue({ owner, name, bytes, terms, resolve, reject });
      this.#dispatch();
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#ownTurn?.cancel();
    const ended = [...this.#threads].map((thread) => this.#end(thread));
    this.#dispatch();
    await Promise.all(ended);
  }

  #enqueue(job: Pending): void {
    const jobs = this.#waiting.get(job.owner);
    if (jobs === undefined) this.#waiting.set(job.owner, [job]);
    else jobs.push(job);
  }

  #next(): Pending {
    const [owner, jobs] = this.#waiting.entries().next().value!;
    this.#waiting.delete(owner);
    if (jobs.length > 1) this.#waiting.set(owner, jobs);
    return jobs.shift()!;
  }

  #dispatch(): void {
    while (this.#isClosed && this.#waiting.size > 0) this.#next().reject(new Error('the node is stopping'));
    while (this.#waiting.size > 0) {
      const thread = this.#leastBusy();
      if (thread === undefined) this.#ownTurn ??= this.#options.clock.setTimer(0, () => this.#runHere());
      if (thread === undefined || thread.sentBytes >= SENT_BYTES_MAX || thread.sent.length >= SENT_JOBS_MAX) return;
      this.#send(thread, this.#next());
    }
  }

  #leastBusy(): Thread | undefined {
    const { threadsMax, clock } = this.#options;
    let best: Thread | undefined;
    for (const thread of this.#threads) if (best === undefined || thread.sentBytes < best.sentBytes) best = thread;
    if (best?.sent.length === 0 || this.#threads.size >= threadsMax || clock.monotonicMs() < this.#restartMs)
      return best;
    try {
      return this.#start();
    } catch (error) {
      this.#noteFailure(error);
      return best;
    }
  }

  /** The input travels in a buffer of the pool, which comes back with the answer. */
  #send(thread: Thread, job: Pending): void {
    const { name, terms } = job;
    const bytes = this.#options.buffers.acquire(job.bytes.length).subarray(0, job.bytes.length);
    bytes.set(job.bytes);
    if (thread.sent.push(job) === 1) thread.worker.ref();
    thread.sentBytes += bytes.length;
    thread.wasUsed = true;
    thread.worker.postMessage({ name, bytes, terms } satisfies Job, [bytes.buffer as ArrayBuffer]);
  }

  #receive(thread: Thread, { result, memory }: Answer): void {
    const job = thread.sent.shift();
    // The thread was ended meanwhile.
    if (job === undefined) return;
    if (thread.sent.length === 0) thread.worker.unref();
    thread.sentBytes -= job.bytes.length;
    this.#options.buffers.release(Buffer.from(memory));
    job.resolve('bytes' in result ? { ...result, bytes: asBuffer(result.bytes) } : result);
    this.#dispatch();
  }

  #runHere(): void {
    this.#ownTurn = undefined;
    if (this.#waiting.size === 0) return;
    const job = this.#next();
    try {
      job.resolve(runJob(job));
    } catch (error) {
      job.reject(error);
    }
    this.#dispatch();
  }

  #start(): Thread {
    const program = workerFile('codecs/codec');
    if (!existsSync(program) || version() !== this.#release)
      throw new Error('the files of Chronik were removed or replaced');
    if (freeAddressBytes() < FREE_ADDRESS_BYTES_MIN)
      throw new Error('the limit of address space is too low: raise or remove it (ulimit -v, LimitAS= of systemd)');
    // Loaded here, because many servers never need it.
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const worker = new Worker(program, {
      // The flags of a program that embeds the server may not suit a thread.
      execArgv: ['--disable-warning=ExperimentalWarning'],
      resourceLimits: RESOURCE_LIMITS,
    });
    const thread: Thread = { worker, sent: [], sentBytes: 0, wasUsed: false };
    let failure: unknown;
    worker.on('message', (answer: Answer) => this.#receive(thread, answer));
    worker.on('error', (error) => {
      failure = error;
    });
    worker.once('exit', () => {
      if (!this.#threads.has(thread)) return;
      this.#noteFailure(failure);
      void this.#end(thread);
      this.#dispatch();
    });
    this.#threads.add(thread);
    this.#endWhenIdle(thread);
    return thread;
  }

  #endWhenIdle(thread: Thread): void {
    thread.wasUsed = thread.sent.length > 0;
    thread.idleCheck = this.#options.clock.setTimer(IDLE_MS, () => {
      if (thread.wasUsed) this.#endWhenIdle(thread);
      else void this.#end(thread);
    });
  }

  /** The unfinished jobs of the thread wait again. */
  #end(thread: Thread): Promise<unknown> {
    this.#threads.delete(thread);
    thread.idleCheck?.cancel();
    for (const job of thread.sent.splice(0)) this.#enqueue(job);
    return thread.worker.terminate();
  }

  #noteFailure(err: unknown): void {
    const { clock, logger } = this.#options;
    this.#restartMs = clock.monotonicMs() + RESTART_MS;
    logger.warn(
      { err },
      'a thread for compression has failed, so large batches may delay other requests; if this repeats, restart the node',
    );
  }
}
