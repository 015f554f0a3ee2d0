import { randomUUID } from 'node:crypto';
import type { ContainerClient } from '@azure/storage-blob';
import { Limiter } from '../../base/index.ts';
import type { BucketCallName, BucketInput, BucketOutput, BucketRequests, Traffic } from '../bucket/messages.ts';
import { doing, Sender, sizeOf } from '../bucket/sender.ts';
import { makeClient } from './client.ts';
import { explain } from './explain.ts';
import { operations, type Sending } from './operations.ts';
import type { AzureStart } from './start.ts';

/** Deletions leave room for reads and uploads. */
const DELETIONS_AT_ONCE = 16;
const COPIES_AT_ONCE = 4;
const COPY_BLOCK_BYTES = 8 * 1024 * 1024;

type Operations = typeof operations;
type Send = <Name extends keyof Operations>(
  name: Name,
  input: Parameters<Operations[Name]>[0],
) => ReturnType<Operations[Name]>;
type Calls = {
  readonly [Name in BucketCallName]: (input: BucketInput<Name>, send: Send) => Promise<BucketOutput<Name>>;
};

/** Carries out the calls for a bucket with the requests of Azure Blob Storage. */
export class AzureRequests implements BucketRequests {
  readonly #start: AzureStart;
  readonly #sender: Sender;
  readonly #client: ContainerClient;
  readonly #deletions = new Limiter(DELETIONS_AT_ONCE);
  readonly #copies = new Limiter(COPIES_AT_ONCE);
  #isAccountChecked = false;

  readonly #calls: Calls = {
    PutObject: (input, send) => send('PutBlob', input),
    GetObject: (input, send) => send('GetBlob', input),
    ListObjectsV2: (input, send) => send('ListBlobs', input),
    DeleteObjects: ({ keys }, send) => this.#delete(keys, send),
    CopyObject: ({ from, to }, send) => this.#copies.run(() => copy(from, to, send)),
    // Azure knows no uploads, only blocks, and deletes those that are not committed after a week.
    CreateMultipartUpload: async () => randomUUID(),
    async UploadPart({ key, uploadId, number, bytes }, send) {
      const id = blockId(uploadId, number);
      await send('PutBlock', { key, id, bytes });
      return { number, tag: id, crc32: undefined };
    },
    CompleteMultipartUpload: ({ key, parts }, send) => send('PutBlockList', { key, ids: parts.map(({ tag }) => tag) }),
    AbortMultipartUpload: async () => {},
    ListMultipartUploads: async () => [],
    // Only Azure's management API shows the rules.
    GetBucketLifecycleConfiguration: async () => false,
  };

  constructor(start: AzureStart) {
    this.#start = start;
    this.#sender = new Sender(start.limits);
    this.#client = makeClient(start, this.#sender.meter);
  }

  async run<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    signal: AbortSignal,
  ): Promise<BucketOutput<Name>> {
    const explainError = (error: unknown) => explain(error, doing(name, input), this.#start);
    const send = ((request: keyof Operations, fields: BucketInput<BucketCallName>) =>
      this.#sender.send({ name: request, sizeBytes: sizeOf(fields), signal, explain: explainError }, (abortSignal) => {
        const attempt = operations[request] as (fields: object, sending: Sending) => Promise<unknown>;
        return attempt(fields, { client: this.#client, abortSignal });
      })) as Send;
    if (!this.#isAccountChecked) await send('GetAccountInformation', {});
    this.#isAccountChecked = true;
    return this.#calls[name](input, send);
  }

  takeTraffic(): Traffic {
    return this.#sender.meter.take();
  }

  /** A batch would cost the same, and its parts could not be repeated one by one. */
  async #delete(keys: readonly string[], send: Send): Promise<void> {
    const failures: unknown[] = [];
    const remove = async (key: string): Promise<void> => {
      if (failures.length === 0) await send('DeleteBlob', { key }).catch((error: unknown) => failures.push(error));
    };
    await Promise.all(keys.map((key) => this.#deletions.run(() => remove(key))));
    if (failures.length > 0) throw failures[0];
  }
}

/**
 * Reads and writes the bytes. Azure's own copy is visible before it is complete, and keeps the URL of its source, which
 * can have a SAS token.
 */
async function copy(from: string, to: string, send: Send): Promise<void> {
  const sizeBytes = await send('GetBlobProperties', { key: from });
  const uploadId = randomUUID();
  const ids: string[] = [];
  for (let at = 0; at < sizeBytes;) {
    const range = { from: at, to: Math.min(sizeBytes, at + COPY_BLOCK_BYTES) };
    const bytes = await send('GetBlob', { key: from, range });
    const id = blockId(uploadId, ids.length);
    await send('PutBlock', { key: to, id, bytes });
    ids.push(id);
    at += bytes.length;
  }
  await send('PutBlockList', { key: to, ids });
}

/** Two writers of a name never share an id. All ids of an object must have the same length. */
function blockId(uploadId: string, number: number): string {
  return Buffer.from(`${uploadId}-${String(number).padStart(5, '0')}`).toString('base64');
}
