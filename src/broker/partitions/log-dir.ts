import { resolve } from 'node:path';

const IN_MEMORY = 'memory';

/**
 * Path of this node's only log directory for clients: absolute, as in Kafka. `dataDir` is '' when everything is in
 * memory.
 */
export function logDirOf({ dataDir }: { readonly dataDir: string }): string {
  return dataDir === '' ? IN_MEMORY : resolve(dataDir);
}
