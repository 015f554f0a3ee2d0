/** Whether the memory belongs to a pool of Node. Loaded at the first use, because that takes 2 ms. */
let isPool: ((memory: ArrayBuffer) => boolean) | undefined;

/**
 * Frees a large buffer that has its ArrayBuffer to itself. V8 would free it only at its next full collection, after up
 * to hundreds of MB more. Other references to the buffer find it empty.
 */
export function freeMemory(buffer: Buffer): void {
  (buffer.buffer as ArrayBuffer).transfer(0);
}

/** Frees a buffer that is no longer needed, unless it shares its memory with other data. */
export function freeOwnMemory(buffer: Buffer): void {
  const { buffer: memory, length } = buffer;
  if (length === 0 || !(memory instanceof ArrayBuffer) || memory.byteLength !== length) return;
  isPool ??= process.getBuiltinModule('node:worker_threads').isMarkedAsUntransferable;
  if (!isPool(memory)) freeMemory(buffer);
}
