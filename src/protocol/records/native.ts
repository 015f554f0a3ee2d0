import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

let lz4: typeof import('lz4-napi') | undefined;
let snappy: typeof import('snappy') | undefined;

/**
 * Native codecs, which are loaded with the first batch that needs them or soon after the start.
 */
export const native = {
  lz4: () => (lz4 ??= require('lz4-napi') as typeof import('lz4-napi')),
  snappy: () => (snappy ??= require('snappy') as typeof import('snappy')),
};
