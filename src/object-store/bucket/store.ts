import { Limiter } from '../../base/index.ts';
import { checkKey, isKey } from '../keys.ts';
import { copyOf, errorOfCaller, exactly, marked, PartMemory, PieceReader } from '../parts.ts';
import { type ByteRange, type ObjectStore, ObjectStoreError, type StoredObject } from '../types.ts';
import type { BucketCaller, BucketCallName, BucketInput, BucketOutput, UploadedPart } from './messages.ts';

/**
 * Size of the parts of a large upload. Amazon's client needs about as much CPU time for a request as for sending 4 MB.
 */
const PART_BYTES = 16 * 1024 * 1024;
/** S3's limit for one upload; larger objects have larger parts. */
const PARTS_MAX = 10_000;
/** Parts in memory, of all uploads together. */
const PARTS_AT_ONCE = 4;
/** Uploads of processes that ended meanwhile. No upload takes this long. */
const ABANDONED_AFTER_MS = 24 * 60 * 60 * 1000;
/**
 * The objects that are uploaded in parts, by their folder. The whole key counts, because other programs have these
 * folders too, such as the S3 sink of Kafka Connect.
 */
const LARGE_OBJECTS = [
  { folder: 'topics/', keys: /^topics\/[\w.-]+\/[\w-]{22}\/\d+\/segments\/\d{20}-\d+-\d+$/ },
  { folder: 'iceberg/', keys: /^iceberg\/[\w.-]+\/[\da-f-]{36}\/data\/\d{10}-[\da-f-]{36}\.parquet$/ },
] as const;
/** S3's limit for one request. */
const KEYS_PER_DELETION = 1000;

/** Objects in a bucket of S3 or of a store that speaks the same protocol, or in a container of Azure. */
export class BucketStore implements ObjectStore {
  readonly description: string;
  readonly #caller: BucketCaller;
  /** Prefix of every key: empty, or ends with `/`. */
  readonly #prefix: string;
  readonly #parts = new Limiter(PARTS_AT_ONCE);
  readonly #memory = new PartMemory(PART_BYTES);
  #closed: ObjectStoreError | undefined;
  #hasCleaned = false;
  #isVersioned = false;

  constructor(caller: BucketCaller, bucketUrl: string, prefix: string) {
    this.#caller = caller;
    this.#prefix = prefix;
    this.description = `${bucketUrl}/${prefix}`.replace(/\/$/, '');
  }

  async put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    const copy = copyOf(body);
    this.#isVersioned = await this.#ask('PutObject', { key: this.#path(key), bytes: copy }, signal, [copy.buffer]);
  }

  async upload(key: string, sizeBytes: number, parts: AsyncIterable<Buffer>, signal?: AbortSignal): Promise<void> {
    const path = this.#path(key);
    const partBytes = Math.max(PART_BYTES, Math.ceil(sizeBytes / PARTS_MAX));
    const pieces = new PieceReader(marked(exactly(parts, key, sizeBytes)));
    try {
      if (sizeBytes <= partBytes) await this.#uploadAtOnce(path, sizeBytes, pieces, signal);
      else await this.#uploadParts(path, sizeBytes, partBytes, pieces, signal);
    } catch (error) {
      const callers = errorOfCaller(error);
      throw callers === undefined ? error : callers.thrown;
    } finally {
      await pieces.close().catch(() => {});
    }
  }

  async get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Buffer> {
    const path = this.#path(key);
    if (range !== undefined && range.to <= range.from) return Buffer.alloc(0);
    const { buffer, byteOffset, length } = await this.#ask('GetObject', { key: path, range }, signal);
    return Buffer.from(range?.into?.buffer ?? buffer, byteOffset, length);
  }

  async *list(prefix: string, after = ''): AsyncIterable<StoredObject> {
    const asked = { prefix: this.#prefix + prefix, after: after === '' ? undefined : this.#prefix + after };
    for (let from: string | undefined; ;) {
      const page = await this.#ask('ListObjectsV2', { ...asked, from });
      for (const object of page.objects) {
        const key = object.key.slice(this.#prefix.length);
        if (isKey(key)) yield { ...object, key };
      }
      if (page.next === undefined) return;
      from = page.next;
    }
  }

  async remove(keys: readonly string[]): Promise<void> {
    const paths = keys.map((key) => this.#path(key));
    for (let first = 0; first < paths.length; first += KEYS_PER_DELETION)
      await this.#ask('DeleteObjects', { keys: paths.slice(first, first + KEYS_PER_DELETION) });
  }

  async copy(from: string, to: string): Promise<void> {
    await this.#ask('CopyObject', { from: this.#path(from), to: this.#path(to) });
  }

  async keepsDeleted(): Promise<boolean> {
    if (!this.#isVersioned) return false;
    // A bucket without lifecycle rules returns an error, and the credentials are not required to allow reading the
    // rules.
    return !(await this.#ask('GetBucketLifecycleConfiguration', { prefix: this.#prefix }).catch(() => false));
  }

  async close(): Promise<void> {
    this.#closed ??= new ObjectStoreError('invalid', `The object store ${this.description} is closed.`);
    await this.#caller.close(this.#closed);
  }

  #uploadAtOnce(key: string, sizeBytes: number, pieces: PieceReader, signal?: AbortSignal): Promise<void> {
    return this.#parts.run(() =>
      this.#memory.use(sizeBytes, async (bytes) => {
        signal?.throwIfAborted();
        await pieces.fill(bytes);
        await pieces.end();
        await this.#ask('PutObject', { key, bytes }, signal);
      }),
    );
  }

  async #uploadParts(
    key: string,
    sizeBytes: number,
    partBytes: number,
    pieces: PieceReader,
    signal?: AbortSignal,
  ): Promise<void> {
    void this.#endAbandonedUploads(key);
    const uploadId = await this.#ask('CreateMultipartUpload', { key }, signal);
    const failing = new AbortController();
    const either = signal === undefined ? failing.signal : AbortSignal.any([signal, failing.signal]);
    const sent: Promise<UploadedPart>[] = [];
    try {
      for (let start = 0; start < sizeBytes; start += partBytes) {
        const reading = Promise.withResolvers<void>();
        const length = Math.min(partBytes, sizeBytes - start);
        const number = sent.length + 1;
        // A part is read when there is room for it, and the next one while this is sent.
        const part = this.#parts.run(() =>
          this.#memory.use(length, async (bytes) => {
            either.throwIfAborted();
            await pieces.fill(bytes);
            if (start + length === sizeBytes) await pieces.end();
            reading.resolve();
            return await this.#ask('UploadPart', { key, uploadId, number, bytes }, either);
          }),
        );
        sent.push(part);
        part.catch((error: unknown) => {
          failing.abort(error);
          reading.reject(error);
        });
        await reading.promise;
      }
      const parts = await Promise.all(sent);
      await this.#ask('CompleteMultipartUpload', { key, uploadId, sizeBytes, parts }, signal);
    } catch (error) {
      failing.abort(error);
      await Promise.allSettled(sent);
      await this.#abandon(key, uploadId);
      throw error;
    }
  }

  /** The parts of an upload that is not completed cost money until they are deleted. */
  async #abandon(key: string, uploadId: string): Promise<void> {
    try {
      await this.#ask('AbortMultipartUpload', { key, uploadId });
    } catch {
      // Another process ends it after a day.
    }
  }

  /** Once for each process. The bucket may have uploads of other programs, which are left alone. */
  async #endAbandonedUploads(besideKey: string): Promise<void> {
    if (this.#hasCleaned) return;
    this.#hasCleaned = true;
    // A process uploads only one kind of object.
    const { folder, keys } =
      LARGE_OBJECTS.find((each) => besideKey.startsWith(this.#prefix + each.folder)) ?? LARGE_OBJECTS[0];
    try {
      const asked = { prefix: this.#prefix + folder, olderThanMs: ABANDONED_AFTER_MS };
      for (const { key, uploadId } of await this.#ask('ListMultipartUploads', asked)) {
        const isOwn = key.startsWith(this.#prefix) && keys.test(key.slice(this.#prefix.length));
        if (isOwn) await this.#abandon(key, uploadId);
      }
    } catch {
      // Some keys lack the permission to list them. docs/object-store.md describes a rule for the bucket.
    }
  }

  #path(key: string): string {
    checkKey(key);
    return this.#prefix + key;
  }

  async #ask<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    signal?: AbortSignal,
    transfer: readonly ArrayBuffer[] = [],
  ): Promise<BucketOutput<Name>> {
    if (this.#closed !== undefined) throw this.#closed;
    return await this.#caller.ask(name, input, transfer, signal);
  }
}
