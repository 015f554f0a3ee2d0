import { ObjectStoreError } from './types.ts';

/** S3 allows 1024 bytes, of which the store's own prefix takes some. */
const KEY_LENGTH_MAX = 900;

/**
 * Names without characters that any store, file system or signature treats specially, as long as a file system allows:
 * stores such as MinIO keep objects as files.
 */
const KEY = /^(?!.*(?:^|\/)\.\.?(?:\/|$))[\w.=-]{1,255}(?:\/[\w.=-]{1,255})*$/;

export function isKey(key: string): boolean {
  return key.length <= KEY_LENGTH_MAX && KEY.test(key);
}

/** Throws `invalid` for a key that would not be safe in every store. */
export function checkKey(key: string): void {
  if (!isKey(key))
    throw new ObjectStoreError('invalid', `The object store does not accept the key ${JSON.stringify(key)}.`);
}

/** The error about an upload whose pieces are not as long as its caller said. */
export function wrongSize(key: string, sizeBytes: number, given: number): ObjectStoreError {
  return new ObjectStoreError(
    'invalid',
    `The upload of ${key} was given ${given} bytes instead of ${sizeBytes} and is abandoned.`,
  );
}
