const MIB = 1024 * 1024;
const PAGE_BYTES = 64 * 1024;

/** What a filter can count on. */
export const MEMORY_BYTES_MAX = 32 * MIB;
/** The least that the interpreter accepts. Only the pages that it touches take memory. */
const INITIAL_BYTES = 16 * MIB;
/** The interpreter needs 6 MB itself, and its memory grows by a fifth at a time. Beyond this, a filter has taken too much. */
const EXCEEDED_BYTES = 48 * MIB;
/** Leaves room for the next record, which is copied in without a check that its allocation has succeeded. */
const TOTAL_BYTES = 64 * MIB;

/** The only part of WebAssembly that is used here; TypeScript's library for servers does not declare it. */
declare const WebAssembly: {
  Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
};

/**
 * The memory of one filter's interpreter, which cannot grow beyond a limit. The interpreter's own limit does not
 * suffice: in WebAssembly it knows the size of the allocation at hand, but not of those before.
 */
export class FilterMemory {
  readonly wasmMemory = new WebAssembly.Memory({
    initial: INITIAL_BYTES / PAGE_BYTES,
    maximum: TOTAL_BYTES / PAGE_BYTES,
  });

  get isExceeded(): boolean {
    return this.wasmMemory.buffer.byteLength > EXCEEDED_BYTES;
  }

  hasRoomFor(text: string): boolean {
    return !this.isExceeded && Buffer.byteLength(text) < TOTAL_BYTES - EXCEEDED_BYTES;
  }
}
