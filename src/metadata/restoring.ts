/**
 * The setting `remote.source` of a topic whose batches are being appended. This value rejects producers, and keeps the
 * objects in the store until all batches were read.
 */
export const RESTORING = 'restore';
