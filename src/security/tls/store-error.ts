/** A key store or trust store that cannot be used. `message` continues a sentence that names the file. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
}

/** Another password might open the store or its key. */
export class WrongPassword extends StoreError {}
