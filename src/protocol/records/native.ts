import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

/**
 * Native codecs, which are loaded with the first batch that needs them or soon after the start. Node caches them.
 */
export const native = {
  lz4: () => require('lz4-napi') as typeof import('lz4-napi'),
  snappy: () => require('snappy') as typeof import('snappy'),
};
