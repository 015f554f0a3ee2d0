export * from './copy/index.ts';
export * from './format/index.ts';
export { epochAt } from './read/chunk-check.ts';
export * from './read/index.ts';
