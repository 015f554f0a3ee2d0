import type { S3Client } from '@aws-sdk/client-s3';
import type { BucketCallName, BucketInput, BucketOutput, BucketRequests, Traffic } from '../bucket/messages.ts';
import type { Explained } from '../bucket/retry.ts';
import { doing, Sender, sizeOf } from '../bucket/sender.ts';
import { makeClient } from './client.ts';
import { explain } from './explain.ts';
import { operations, type Sending } from './operations.ts';
import type { S3Start } from './start.ts';

const REGION_DEFAULT = 'us-east-1';

/** Sends requests to one bucket with Amazon's client. */
export class S3Requests implements BucketRequests {
  readonly #start: S3Start;
  readonly #sender: Sender;
  /** Clients by the time for which their connections may be idle. */
  readonly #clients = new Map<number, S3Client>();
  #region: string;

  constructor(start: S3Start) {
    this.#start = start;
    this.#sender = new Sender(start.limits);
    this.#region = start.region ?? REGION_DEFAULT;
  }

  run<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    signal: AbortSignal,
  ): Promise<BucketOutput<Name>> {
    const send = operations[name] as (input: BucketInput<Name>, sending: Sending) => Promise<BucketOutput<Name>>;
    const { bucket, checksum, limits } = this.#start;
    const isAssembly = name === 'CopyObject' || name === 'CompleteMultipartUpload';
    const explainError = (error: unknown, attempt: number): Explained => {
      const explained = explain(error, doing(name, input), this.#start, attempt);
      return this.#findRegion(error) ? { ...explained, again: 'at once' } : explained;
    };
    return this.#sender.send({ name, sizeBytes: sizeOf(input), signal, explain: explainError }, (ended) => {
      const client = this.#clientFor(isAssembly ? limits.assemblyStallMs : limits.stallMs);
      return send(input, { client, bucket, checksum, signal: ended });
    });
  }

  takeTraffic(): Traffic {
    return this.#sender.meter.take();
  }

  #clientFor(stallMs: number): S3Client {
    const client = this.#clients.getOrInsertComputed(stallMs, () =>
      makeClient(this.#start, this.#region, this.#sender.meter, stallMs),
    );
    return client;
  }

  /** Uses the region that the store names, unless the user has chosen one. */
  #findRegion(error: unknown): boolean {
    if (this.#start.region !== undefined) return false;
    const { $response, Region } = error as {
      readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
      readonly Region?: string;
    };
    const region = $response?.headers?.['x-amz-bucket-region'] ?? Region;
    if (region === undefined || region === this.#region) return false;
    this.#region = region;
    // Requests of the old clients go on: they end with the same error.
    this.#clients.clear();
    return true;
  }
}
