import { addAbortListener } from 'node:events';
import type { WorkerOptions } from 'node:worker_threads';
import { joinedWorkerFile, Thread } from '../../base/index.ts';
import { ObjectStoreError } from '../types.ts';
import type {
  BucketCaller,
  BucketCallName,
  BucketInput,
  BucketMethods,
  BucketOutput,
  Cancellation,
  Traffic,
  TrafficReport,
} from './messages.ts';

/** The thread that talks to the store, so that TLS, HTTP and checksums do not delay the server. */
export class BucketThread implements BucketCaller {
  readonly #thread: Thread<BucketMethods, TrafficReport>;
  #lastId = 0;

  /** `program`: see {@link joinedWorkerFile}. */
  constructor(program: string, options: WorkerOptions, onTraffic: (traffic: Traffic) => void) {
    this.#thread = new Thread<BucketMethods, TrafficReport>({
      program: () => ({ file: joinedWorkerFile(program), ...options }),
      onMessage: onTraffic,
      onEnd: (cause) =>
        new ObjectStoreError(
          'unreachable',
          `The thread for the object store failed: ${cause?.message ?? 'it was ended'}`,
          { cause },
        ),
    });
  }

  async ask<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    transfer?: readonly ArrayBuffer[],
    signal?: AbortSignal,
  ): Promise<BucketOutput<Name>> {
    signal?.throwIfAborted();
    const id = ++this.#lastId;
    using _ =
      signal && addAbortListener(signal, () => this.#thread.tell({ kind: 'cancel', id } satisfies Cancellation));
    const { output, failure } = await this.#thread.call('run', { id, name, input }, signal, transfer);
    if (failure !== undefined) throw new ObjectStoreError(failure.reason, failure.message);
    return output as BucketOutput<Name>;
  }

  close(reason: Error): Promise<void> {
    return this.#thread.close(reason);
  }
}
