import { setFlagsFromString } from 'node:v8';
import { memoryPlan, ServerConfig, type ServerOptions } from '../../config/index.ts';

/**
 * V8 runs a full garbage collection when the heap has grown by this percentage. By default it does so after 8 MB, which
 * the buffers of a node allocate again and again while their pool fills. See docs/internals/memory.md.
 */
const GROWING_PERCENT = 200;

/**
 * Between two bursts, no request or entry may be alive. V8 then forgets their hidden classes after two collections, and
 * with them the optimized code, which the next burst would have to compile again.
 */
const RETAINING_COLLECTIONS = 1000;

/** Sets how much garbage this process may keep. A lower maximum of the heap would only end the node earlier. */
export function setHeapGrowth({ owner, settings }: ServerOptions): void {
  const { scale } = memoryPlan(new ServerConfig(settings));
  setFlagsFromString(`--retain-maps-for-n-gc=${RETAINING_COLLECTIONS}`);
  if (scale < 1 || owner === undefined)
    setFlagsFromString(`--heap-growing-percent=${Math.max(25, Math.round(GROWING_PERCENT * scale ** 2))}`);
}
