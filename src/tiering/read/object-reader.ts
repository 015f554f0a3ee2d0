import type { ByteRange, ObjectStore } from '../../object-store/index.ts';
import { RemoteFormatError } from '../format/index.ts';
import type { CacheFiles } from './cache-files.ts';
import type { RemoteReadMetrics } from './metrics.ts';
import type { RequestQueue, Urgency } from './request-queue.ts';

/** The bytes [from, to) of an object. */
export interface ObjectPart {
  readonly objectKey: string;
  readonly from: number;
  readonly to: number;
  /** See ByteRange. */
  readonly into?: Buffer | undefined;
}

/** Returns what the bytes mean, or throws RemoteFormatError if they are damaged. */
export type Decode<Value> = (bytes: Buffer) => Value;

export interface ObjectReaderOptions {
  readonly store: ObjectStore;
  readonly queue: RequestQueue;
  readonly files: CacheFiles | undefined;
  readonly metrics: RemoteReadMetrics;
}

/** Reads objects, from the disk cache or from the store. What is damaged is read once more. */
export class ObjectReader {
  readonly #options: ObjectReaderOptions;

  constructor(options: ObjectReaderOptions) {
    this.#options = options;
  }

  /** Throws ObjectStoreError, and RemoteFormatError if the object is damaged. */
  async read<Value>(
    part: ObjectPart,
    decode: Decode<Value>,
    urgency: Urgency,
  ): Promise<{ readonly bytes: Buffer; readonly value: Value }> {
    const { files } = this.#options;
    const { objectKey, from, to, into } = part;
    const bytes = await files?.read(partKey(part), to - from, into);
    if (bytes !== undefined) {
      try {
        return { bytes, value: decode(bytes) };
      } catch (error) {
        if (!(error instanceof RemoteFormatError)) throw error;
        await files!.forget(partKey(part), to - from);
      }
    }
    return this.#download(objectKey, { from, to, into }, decode, urgency);
  }

  /** As `read`, for an object of unknown size. The disk cache does not have these. */
  async readWhole<Value>(objectKey: string, decode: Decode<Value>, urgency: Urgency): Promise<Value> {
    return (await this.#download(objectKey, undefined, decode, urgency)).value;
  }

  /** Lets the disk cache keep what `read` has returned. See CacheFiles.offer. */
  keep(part: ObjectPart, bytes: Buffer): Promise<void> | undefined {
    return this.#options.files?.offer(partKey(part), bytes);
  }

  async #download<Value>(
    objectKey: string,
    range: ByteRange | undefined,
    decode: Decode<Value>,
    urgency: Urgency,
  ): Promise<{ readonly bytes: Buffer; readonly value: Value }> {
    const { queue, store, metrics } = this.#options;
    const sizeBytes = range === undefined ? 0 : range.to - range.from;
    for (let attempt = 1; ; attempt++) {
      const bytes = await queue.run(() => store.get(objectKey, range), sizeBytes, urgency);
      metrics.requests++;
      metrics.requestedBytes += bytes.length;
      try {
        if (bytes.length < sizeBytes) {
          throw new RemoteFormatError(`${objectKey} in the object store is damaged: it ends before byte ${range!.to}.`);
        }
        return { bytes, value: decode(bytes) };
      } catch (error) {
        if (!(error instanceof RemoteFormatError)) throw error;
        metrics.damaged++;
        if (attempt === 2) throw error;
      }
    }
  }
}

function partKey({ objectKey, from, to }: ObjectPart): string {
  return `${objectKey} ${from} ${to}`;
}
