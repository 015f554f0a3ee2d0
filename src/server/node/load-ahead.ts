import type { Clock, Logger } from '../../base/index.ts';
import { ApiKey, Compression, compress, loadApi } from '../../protocol/index.ts';

/** Loading starts after the first requests, and leaves time for other work between two libraries. */
const FIRST_DELAY_MS = 1_000;
const NEXT_DELAY_MS = 100;

const CODECS = [Compression.Gzip, Compression.Snappy, Compression.Lz4, Compression.Zstd];

/**
 * Loads libraries soon after the start instead of at their first use, one by one. The installed files still match the
 * running server then: `npm ci` or an upgrade may replace them before the restart. Returns a function that stops the
 * loading.
 */
export function loadAhead(loads: readonly (() => Promise<void>)[], clock: Clock, logger: Logger): () => void {
  const steps: (() => unknown)[] = [
    ...CODECS.map((codec) => () => compress(codec, Buffer.alloc(1))),
    ...loads,
    // The bundle contains these already.
    async () => {
      for (const key of Object.values(ApiKey)) await loadApi(key);
    },
  ];
  let isEnded = false;
  const next = async (): Promise<void> => {
    try {
      await steps.shift()?.();
    } catch (error) {
      logger.warn({ err: error }, 'a library cannot be loaded; requests that need it fail until it can be');
    }
    if (isEnded) return;
    if (steps.length > 0) timer = clock.setTimer(NEXT_DELAY_MS, () => void next());
    else logger.debug({}, 'all libraries are loaded: the files of the package are not needed before the next start');
  };
  let timer = clock.setTimer(FIRST_DELAY_MS, () => void next());
  return () => {
    isEnded = true;
    timer.cancel();
  };
}
