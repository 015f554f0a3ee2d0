import { setFlagsFromString } from 'node:v8';
import { memoryPlan, ServerConfig, type ServerOptions } from '../../config/index.ts';

/**
 * V8 runs a full garbage collection when the heap has grown by this percentage. By default it does so after 8 MB, which
 * the buffers of a node allocate again and again while their pool fills. See docs/internals/memory.md.
 */
const GROWING_PERCENT = 200;

/** Sets how much garbage this process may keep. A lower maximum of the heap would only end the node earlier. */
export function setHeapGrowth({ mode, owner, settings }: ServerOptions): void {
  const { scale } = memoryPlan(new ServerConfig(settings));
  if (scale < 1) setFlagsFromString(`--heap-growing-percent=${Math.max(25, Math.round(GROWING_PERCENT * scale ** 2))}`);
  else if (mode === 'cluster' && owner === undefined) setFlagsFromString(`--heap-growing-percent=${GROWING_PERCENT}`);
}
