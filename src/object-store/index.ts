export type { Traffic } from './bucket/messages.ts';
export { checkObjectStore } from './check.ts';
export { configuredObjectStore } from './configured.ts';
export { memoryStore } from './memory-store.ts';
export { ObjectStoreMetrics } from './metrics.ts';
export { type ObjectStoreServices, openObjectStore } from './open.ts';
export { ADDRESS_FORMS, noAddress, type ObjectStoreSettings, s3Place } from './settings.ts';
export {
  type ByteRange,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreFailure,
  type StoredObject,
} from './types.ts';
