import { readFileSync, writeFileSync } from 'node:fs';

const CHECK_MS = 20;
/** Freed memory goes back to the system late, so a query within DuckDB's limit can occupy more. */
const FRAGMENTATION = 1.5;
/** Allowance for the runtime and for records in transit to the engine. */
const OVERHEAD_BYTES = 256 * 1024 * 1024;

/** Total memory limit of an engine process. DuckDB's own limit excludes large strings, lists and aggregate states. */
export function processBytesMax(engineBytes: number): number {
  return FRAGMENTATION * engineBytes + OVERHEAD_BYTES;
}

/**
 * Calls `onExcess` while a process uses more memory than this. Works on Linux only. Returns the function that ends the
 * watch.
 */
export function watchMemory(pid: number | undefined, bytesMax: number, onExcess: () => void): () => void {
  const timer = setInterval(() => {
    if (privateBytes(pid) > bytesMax) onExcess();
  }, CHECK_MS);
  return () => clearInterval(timer);
}

/** Whether an idle process has kept so much memory that its next query would have too little. */
export function isBloated(pid: number | undefined): boolean {
  return privateBytes(pid) > OVERHEAD_BYTES;
}

/** Makes Linux kill this process rather than the broker if the machine or container still runs out of memory. */
export function killFirst(pid: number | undefined): void {
  try {
    writeFileSync(`/proc/${pid}/oom_score_adj`, '1000');
  } catch {
    // Not Linux, or the process has ended.
  }
}

function privateBytes(pid: number | undefined): number {
  try {
    return Number(/^RssAnon:\s*(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1] ?? 0) * 1024;
  } catch {
    return 0;
  }
}
