export * from './copy/index.ts';
export * from './format/index.ts';
export { missedEpoch } from './read/chunk-check.ts';
export * from './read/index.ts';
export { hasObject } from './read/store-presence.ts';
