import { Worker } from 'node:worker_threads';
import { joinedWorkerFile } from '../../base/index.ts';
import { ObjectStoreError } from '../types.ts';
import type {
  FromS3Thread,
  S3Caller,
  S3CallName,
  S3Input,
  S3Output,
  S3Start,
  ToS3Thread,
  Traffic,
} from './messages.ts';

/** The variables by which an orchestrator names a metadata service. */
const METADATA_VARIABLES = [
  'AWS_CONTAINER_CREDENTIALS_FULL_URI',
  'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
];

/** The client would send a line break at their end. */
const KEY_VARIABLES = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'];

interface Waiting {
  readonly resolve: (output: S3Output<S3CallName>) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The thread that talks to the store, so that TLS, HTTP and checksums do not delay the server. Starts at the first
 * request, and again if it has ended by an error.
 */
export class S3Thread implements S3Caller {
  readonly #start: S3Start;
  readonly #onTraffic: (traffic: Traffic) => void;
  readonly #waiting = new Map<number, Waiting>();
  #worker: Worker | undefined;
  #lastId = 0;

  constructor(start: S3Start, onTraffic: (traffic: Traffic) => void) {
    this.#start = start;
    this.#onTraffic = onTraffic;
  }

  ask<Name extends S3CallName>(
    name: Name,
    input: S3Input<Name>,
    transfer: readonly ArrayBuffer[] = [],
    signal?: AbortSignal,
  ): Promise<S3Output<Name>> {
    signal?.throwIfAborted();
    const id = ++this.#lastId;
    const { promise, resolve, reject } = Promise.withResolvers<S3Output<Name>>();
    const onAbort = (): void => {
      this.#tell({ id, name: 'cancel' });
      this.#settle(id)?.reject(signal?.reason);
    };
    signal?.addEventListener('abort', onAbort, { once: true });
    this.#waiting.set(id, {
      resolve: (output) => {
        signal?.removeEventListener('abort', onAbort);
        resolve(output as S3Output<Name>);
      },
      reject: (error) => {
        signal?.removeEventListener('abort', onAbort);
        reject(error);
      },
    });
    this.#worker ??= this.#open();
    this.#worker.ref();
    this.#tell({ id, name, input }, transfer);
    return promise;
  }

  async close(reason: Error): Promise<void> {
    this.#rejectAll(reason);
    await this.#worker?.terminate();
  }

  #open(): Worker {
    const worker = new Worker(joinedWorkerFile('object-store/s3'), {
      workerData: this.#start,
      env: this.#environment(),
    });
    worker.on('message', (message: FromS3Thread) => this.#receive(message));
    const onEnd = (cause?: Error): void => {
      if (this.#worker !== worker) return;
      this.#worker = undefined;
      const why = cause?.message ?? 'it was ended';
      this.#rejectAll(new ObjectStoreError('unreachable', `The thread for the object store failed: ${why}`, { cause }));
    };
    worker.on('error', onEnd);
    worker.on('exit', () => onEnd());
    return worker;
  }

  /** Without permission the client must not ask the machine for keys, whatever its surroundings say. */
  #environment(): NodeJS.ProcessEnv {
    const environment = { ...process.env };
    for (const name of KEY_VARIABLES) if (environment[name]) environment[name] = environment[name].trim();
    if (this.#start.mayAskInstance) return environment;
    environment['AWS_EC2_METADATA_DISABLED'] = 'true';
    for (const name of METADATA_VARIABLES) delete environment[name];
    return environment;
  }

  #tell(message: ToS3Thread, transfer: readonly ArrayBuffer[] = []): void {
    this.#worker?.postMessage(message, transfer);
  }

  #receive({ id, output, failure, traffic }: FromS3Thread): void {
    this.#onTraffic(traffic);
    const waiting = this.#settle(id);
    if (failure === undefined) waiting?.resolve(output);
    else waiting?.reject(new ObjectStoreError(failure.reason, failure.message));
  }

  #settle(id: number): Waiting | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    // An idle thread does not keep the process alive.
    if (this.#waiting.size === 0) this.#worker?.unref();
    return waiting;
  }

  #rejectAll(error: Error): void {
    for (const id of [...this.#waiting.keys()]) this.#settle(id)?.reject(error);
  }
}
