import type { S3Client } from '@aws-sdk/client-s3';
import { Limiter } from '../../base/index.ts';
import { makeClient } from './client.ts';
import { explain } from './explain.ts';
import type { S3CallName, S3Input, S3Output, S3Start, Traffic } from './messages.ts';
import { operations, type Sending } from './operations.ts';
import { withRetries } from './retry.ts';
import { TrafficMeter } from './traffic-meter.ts';

/** Requests at the same time, uploads included. Others wait. */
const REQUESTS_MAX = 64;
const BYTES_PER_SECOND_MIN = 64 * 1024;
/** Assumed for an object whose size the request does not tell. */
const UNKNOWN_BYTES = 2 ** 30;
const REGION_DEFAULT = 'us-east-1';

/** Sends requests to one bucket, each until it succeeds or repeating it is of no use. */
export class S3Requests {
  readonly #start: S3Start;
  readonly #meter = new TrafficMeter();
  readonly #limiter = new Limiter(REQUESTS_MAX);
  /** Clients by the time for which their connections may be idle. */
  readonly #clients = new Map<number, S3Client>();
  #region: string;

  constructor(start: S3Start) {
    this.#start = start;
    this.#region = start.region ?? REGION_DEFAULT;
  }

  run<Name extends S3CallName>(name: Name, input: S3Input<Name>, signal: AbortSignal): Promise<S3Output<Name>> {
    const send = operations[name] as (input: S3Input<Name>, sending: Sending) => Promise<S3Output<Name>>;
    const { bucket, checksum, limits } = this.#start;
    const limitMs = limits.requestMs + Math.ceil((sizeOf(input) / BYTES_PER_SECOND_MIN) * 1000);
    const isAssembly = name === 'CopyObject' || name === 'CompleteMultipartUpload';
    return this.#limiter.run(() =>
      withRetries(
        async (ended) => {
          const late = AbortSignal.timeout(limitMs);
          const client = this.#clientFor(isAssembly ? limits.assemblyStallMs : limits.stallMs);
          try {
            return await send(input, { client, bucket, checksum, signal: AbortSignal.any([ended, late]) });
          } catch (error) {
            // A response that the deadline cuts off looks like a broken connection.
            throw late.aborted ? Object.assign(new Error('too slow'), { code: 'ETIMEDOUT' }) : error;
          }
        },
        {
          limits,
          signal,
          explain: (error, attempt) => {
            if (this.#findRegion(error))
              return { ...explain(error, doing(name, input), this.#start, attempt), again: 'at once' };
            return explain(error, doing(name, input), this.#start, attempt);
          },
          onAttempt: (outcome, ms) => this.#meter.note({ name, outcome, seconds: ms / 1000 }),
        },
      ),
    );
  }

  /** Returns the traffic since the last call. */
  takeTraffic(): Traffic {
    return this.#meter.take();
  }

  #clientFor(stallMs: number): S3Client {
    const client = this.#clients.get(stallMs) ?? makeClient(this.#start, this.#region, this.#meter, stallMs);
    this.#clients.set(stallMs, client);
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

/** The bytes that are sent, received, or moved within the store. */
function sizeOf(input: S3Input<S3CallName>): number {
  if ('bytes' in input) return input.bytes.length;
  if ('range' in input) return input.range === undefined ? UNKNOWN_BYTES : input.range.to - input.range.from;
  if ('sizeBytes' in input) return input.sizeBytes;
  return 'to' in input ? UNKNOWN_BYTES : 0;
}

/** Describes the operation, for error messages. */
function doing(name: S3CallName, input: S3Input<S3CallName>): string {
  if (name === 'GetBucketLifecycleConfiguration') return 'read the rules';
  if ('olderThanMs' in input) return 'list the uploads';
  if ('prefix' in input) return input.prefix === '' ? 'list the objects' : `list ${input.prefix}`;
  if ('keys' in input) return `delete ${input.keys.length === 1 ? input.keys[0] : `${input.keys.length} objects`}`;
  if ('from' in input) return `copy ${input.from} to ${input.to}`;
  return `${name === 'GetObject' ? 'read' : 'write'} ${input.key}`;
}
