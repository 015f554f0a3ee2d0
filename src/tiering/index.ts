export * from './format/index.ts';
export { missedEpoch } from './read/chunk-check.ts';
export * from './read/index.ts';
export { hasObject } from './read/store-presence.ts';
export * from './upload/index.ts';
