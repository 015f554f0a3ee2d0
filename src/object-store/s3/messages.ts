import type { ByteRange, ObjectStoreFailure, StoredObject } from '../types.ts';

/** Startup options of the S3 thread. All fields can be sent between threads. */
export interface S3Start {
  readonly bucket: string;
  /** The bucket's region; discovered if it is not given. */
  readonly region: string | undefined;
  /** Undefined: Amazon's own. */
  readonly endpoint: string | undefined;
  /** Whether the bucket is part of the path instead of the host name. */
  readonly pathStyle: boolean;
  /** Undefined: the client looks for them. */
  readonly keys: S3Keys | undefined;
  /** Whether they may come from the metadata service of the machine or container. */
  readonly mayAskInstance: boolean;
  readonly checksum: S3Checksum;
  readonly limits: S3Limits;
}

export interface S3Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** The checksum with which the store verifies the bytes that it receives. */
export type S3Checksum = 'crc32' | 'md5' | 'none';

export interface S3Limits {
  readonly connectMs: number;
  /** How long nothing may arrive or leave, also while waiting for the first byte. */
  readonly stallMs: number;
  /** Requests that take longer are slower than any network worth using: this time, and one second for each 64 KiB. */
  readonly requestMs: number;
  /**
   * Replaces `stallMs` while the store copies an object or joins its parts: not all stores send something meanwhile.
   */
  readonly assemblyStallMs: number;
  readonly attempts: number;
  /** No attempt starts later than this after the first. */
  readonly totalMs: number;
  /** Delay before the second attempt, at most. Doubles with each one; five times as much if the store is busy. */
  readonly backoffMs: number;
  readonly backoffMsMax: number;
}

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

/** The requests, by Amazon's names. Keys include the prefix of the store. */
export interface S3Calls {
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

export type S3CallName = keyof S3Calls;
export type S3Input<Name extends S3CallName> = Parameters<S3Calls[Name]>[0];
export type S3Output<Name extends S3CallName> = ReturnType<S3Calls[Name]>;

/** Sends requests to the store. */
export interface S3Caller {
  /** Throws ObjectStoreError, or the reason of the signal. The buffers in `transfer` are empty afterwards. */
  ask<Name extends S3CallName>(
    name: Name,
    input: S3Input<Name>,
    transfer?: readonly ArrayBuffer[],
    signal?: AbortSignal,
  ): Promise<S3Output<Name>>;
  /** Requests that wait fail with `reason`. */
  close(reason: Error): Promise<void>;
}

export type ToS3Thread =
  | { readonly id: number; readonly name: S3CallName; readonly input: S3Input<S3CallName> }
  | { readonly id: number; readonly name: 'cancel' };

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

export interface FromS3Thread {
  readonly id: number;
  readonly output?: S3Output<S3CallName>;
  readonly failure?: { readonly reason: ObjectStoreFailure; readonly message: string };
  readonly traffic: Traffic;
}
