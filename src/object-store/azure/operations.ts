import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { ContainerClient, ContainerListBlobFlatSegmentResponse } from '@azure/storage-blob';
import type { BucketInput, ObjectPage } from '../bucket/messages.ts';
import { readBody } from '../bucket/read-body.ts';
import { isKey } from '../keys.ts';
import { blobName, blobPrefix, keyOfBlob } from './blob-names.ts';
import { AnswerError, BEYOND_END, BROKEN, codeOf, HIERARCHICAL, INCOMPLETE } from './explain.ts';

/** The context of one attempt of a request. */
export interface Sending {
  readonly client: ContainerClient;
  readonly abortSignal: AbortSignal;
}

/** A page takes about 700 bytes of XML for each object, which the client parses at once. */
const OBJECTS_PER_PAGE = 1000;

/** The requests, by Azure's names; each makes a single attempt. */
export const operations = {
  /** Fails for an account that is known to list in another order. */
  async GetAccountInformation(_: object, { client, abortSignal }: Sending): Promise<void> {
    const account = await client.getAccountInfo({ abortSignal }).catch((error: { readonly statusCode?: number }) => {
      // The role Storage Blob Data Contributor may not ask this. Listings are checked too.
      if (error.statusCode !== 403) throw error;
    });
    if (account?.isHierarchicalNamespaceEnabled === true) throw new AnswerError(HIERARCHICAL);
  },

  /** Returns whether the account keeps versions of its objects. */
  async PutBlob({ key, bytes }: BucketInput<'PutObject'>, { client, abortSignal }: Sending): Promise<boolean> {
    const options = { abortSignal, blobHTTPHeaders: { blobContentMD5: md5(bytes) } };
    const { versionId } = await client.getBlockBlobClient(blobName(key)).upload(bufferOf(bytes), bytes.length, options);
    return versionId !== undefined;
  },

  async GetBlob({ key, range }: BucketInput<'GetObject'>, { client, abortSignal }: Sending): Promise<Uint8Array> {
    const count = range && range.to - range.from;
    const options = { abortSignal, maxRetryRequests: 0 };
    const blob = await read(key, (name) => client.getBlobClient(name).download(range?.from, count, options));
    const [stream, length] = [blob.readableStreamBody as Readable, blob.contentLength!];
    // Azurite answers a range that begins at the end with no bytes.
    if (count !== undefined && (length === 0 || length > count)) {
      stream.destroy();
      throw new AnswerError(length === 0 ? BEYOND_END : ['invalid', 'it sends more than the bytes that are asked for']);
    }
    // The client's error for a body that breaks off has no code.
    return readBody(stream, range?.into?.subarray(0, length) ?? Buffer.allocUnsafeSlow(length)).catch(() => {
      throw new AnswerError(BROKEN);
    });
  },

  /** Returns the size. */
  async GetBlobProperties({ key }: { readonly key: string }, { client, abortSignal }: Sending): Promise<number> {
    return known((await read(key, (name) => client.getBlobClient(name).getProperties({ abortSignal }))).contentLength);
  },

  async ListBlobs(
    { prefix, after, from }: BucketInput<'ListObjectsV2'>,
    { client, abortSignal }: Sending,
  ): Promise<ObjectPage> {
    const pages = client
      .listBlobsFlat({
        prefix: blobPrefix(prefix),
        abortSignal,
        ...(after === undefined ? {} : { startFrom: blobName(after) }),
      })
      .byPage({ maxPageSize: OBJECTS_PER_PAGE, ...(from === undefined ? {} : { continuationToken: from }) });
    const { segment, continuationToken, _response }: ContainerListBlobFlatSegmentResponse = (await pages.next()).value;
    // The client returns an empty list for any other document, such as a proxy's page.
    if (!_response.bodyAsText.trimEnd().endsWith('</EnumerationResults>')) throw new AnswerError(INCOMPLETE);
    // Only such accounts tell files from directories. The client drops that element.
    if (_response.bodyAsText.includes('<ResourceType>')) throw new AnswerError(HIERARCHICAL);
    const objects = segment.blobItems.map(({ name, properties }) => ({
      key: keyOfBlob(name),
      sizeBytes: known(properties.contentLength),
      modifiedMs: properties.lastModified.getTime(),
    }));
    const keys = objects.map(({ key }) => key).filter(isKey);
    if (keys.some((key, place) => place > 0 && key < keys[place - 1]!)) throw new AnswerError(HIERARCHICAL);
    // `startFrom` includes its key.
    const wanted = objects.filter(({ key }) => key > (after ?? '') && key.startsWith(prefix));
    return { objects: wanted, next: continuationToken || undefined };
  },

  async DeleteBlob({ key }: { readonly key: string }, { client, abortSignal }: Sending): Promise<void> {
    for (const name of new Set([blobName(key), key])) {
      await client.deleteBlob(name, { abortSignal }).catch((error: unknown) => {
        if (codeOf(error) !== 'BlobNotFound') throw error;
      });
    }
  },

  async PutBlock(
    { key, id, bytes }: BucketInput<'PutObject'> & { readonly id: string },
    { client, abortSignal }: Sending,
  ): Promise<void> {
    const options = { abortSignal, transactionalContentMD5: md5(bytes) };
    await client.getBlockBlobClient(blobName(key)).stageBlock(id, bufferOf(bytes), bytes.length, options);
  },

  /** Can be repeated after a lost response, because it also finds blocks that are committed. */
  async PutBlockList(
    { key, ids }: { readonly key: string; readonly ids: string[] },
    { client, abortSignal }: Sending,
  ): Promise<void> {
    await client.getBlockBlobClient(blobName(key)).commitBlockList(ids, { abortSignal });
  },
};

/** Releases up to 0.7.0 have stored each object under its key. */
function read<Result>(key: string, request: (name: string) => Promise<Result>): Promise<Result> {
  return request(blobName(key)).catch((error: unknown) => {
    if (blobName(key) === key || codeOf(error) !== 'BlobNotFound') throw error;
    return request(key);
  });
}

function known(sizeBytes: number | undefined): number {
  if (sizeBytes === undefined) throw new AnswerError(['invalid', 'it does not tell the size of an object']);
  return sizeBytes;
}

function md5(bytes: Uint8Array): Uint8Array {
  return createHash('md5').update(bytes).digest();
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
