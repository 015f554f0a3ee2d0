import type { ByteRange, ObjectStoreFailure, StoredObject } from '../types.ts';

export interface UploadedPart {
  readonly number: number;
  readonly tag: string;
  readonly crc32: string | undefined;
}

export interface ObjectPage {
  readonly objects: readonly StoredObject[];
  /** Start of the next page; undefined after the last page. */
  readonly next: string | undefined;
}

/** What a store's thread does, by the names of Amazon's requests. Keys include the prefix of the store. */
export interface BucketCalls {
  /** Returns whether the bucket keeps versions of its objects. */
  PutObject(input: { readonly key: string; readonly bytes: Uint8Array }): boolean;
  GetObject(input: { readonly key: string; readonly range: ByteRange | undefined }): Uint8Array;
  ListObjectsV2(input: {
    readonly prefix: string;
    readonly after: string | undefined;
    readonly from: string | undefined;
  }): ObjectPage;
  /** Deletes at most 1000 objects. */
  DeleteObjects(input: { readonly keys: readonly string[] }): void;
  CopyObject(input: { readonly from: string; readonly to: string }): void;
  /** Returns the id of the upload. */
  CreateMultipartUpload(input: { readonly key: string }): string;
  UploadPart(input: Upload & { readonly number: number; readonly bytes: Uint8Array }): UploadedPart;
  CompleteMultipartUpload(
    input: Upload & { readonly sizeBytes: number; readonly parts: readonly UploadedPart[] },
  ): void;
  AbortMultipartUpload(input: Upload): void;
  /** Lists at most 1000 uploads that began more than `olderThanMs` ago. */
  ListMultipartUploads(input: { readonly prefix: string; readonly olderThanMs: number }): readonly Upload[];
  /** Returns whether a rule of the bucket removes the earlier versions of the objects below `prefix`. */
  GetBucketLifecycleConfiguration(input: { readonly prefix: string }): boolean;
}

interface Upload {
  readonly key: string;
  readonly uploadId: string;
}

export type BucketCallName = keyof BucketCalls;
export type BucketInput<Name extends BucketCallName> = Parameters<BucketCalls[Name]>[0];
export type BucketOutput<Name extends BucketCallName> = ReturnType<BucketCalls[Name]>;

/** Sends requests to the store. */
export interface BucketCaller {
  /** Throws ObjectStoreError, or the reason of the signal. The buffers in `transfer` are empty afterwards. */
  ask<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    transfer?: readonly ArrayBuffer[],
    signal?: AbortSignal,
  ): Promise<BucketOutput<Name>>;
  /** Requests that wait fail with `reason`. */
  close(reason: Error): Promise<void>;
}

/** The client of a store, within its thread. */
export interface BucketRequests {
  /** Throws ObjectStoreError, or the reason of the signal. */
  run<Name extends BucketCallName>(
    name: Name,
    input: BucketInput<Name>,
    signal: AbortSignal,
  ): Promise<BucketOutput<Name>>;
  /** Returns the traffic since the last call. */
  takeTraffic(): Traffic;
}

export interface BucketMethods {
  run(call: {
    readonly id: number;
    readonly name: BucketCallName;
    readonly input: BucketInput<BucketCallName>;
  }): Promise<BucketReply>;
}

export interface BucketReply {
  readonly output?: BucketOutput<BucketCallName>;
  readonly failure?: { readonly reason: ObjectStoreFailure; readonly message: string };
}

export interface Cancellation {
  readonly kind: 'cancel';
  readonly id: number;
}

export type Outcome = ObjectStoreFailure | 'ok' | 'cancelled';

/** One request as it was sent; a call may need several. */
export interface Attempt {
  readonly name: string;
  readonly outcome: Outcome;
  readonly seconds: number;
}

/** Traffic since the last report. */
export interface Traffic {
  readonly attempts: readonly Attempt[];
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

export type TrafficReport = Traffic & { readonly kind: 'traffic' };
