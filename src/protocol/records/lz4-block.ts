import { LZ4_BLOCK_CODE } from './lz4-block-code.ts';
import { loadWasm, type WasmProgram } from './wasm.ts';

interface Decoder {
  readonly decode: (at: number, end: number, limit: number, matchAtMax: number) => number;
}

/** The memory has the output, a gap, the input, and another gap. Only the pages that are used take memory. */
const BLOCK_BYTES_MAX = 1 << 20;
/**
 * As in lz4-block.wat. Large buffers begin 16 bytes into a page, and on AMD's processors, a copy to there from the start
 * of a page takes ten times as long as any other.
 */
const OUTPUT_AT = 2048;
const INPUT_AT = BLOCK_BYTES_MAX + 4096;

/** One for each thread; null where it cannot run. */
let decoder: WasmProgram<Decoder> | null | undefined;

/**
 * Decodes an independent LZ4 block with WebAssembly, in less than half the time that JavaScript takes. The result is
 * valid until the next call. Undefined if the content exceeds `room` or 1 MiB, if a match begins behind `matchAtMax`, or
 * if the block breaks any other rule: the decoder in JavaScript then tells which.
 */
export function decodeRegularBlock(block: Buffer, room: number, matchAtMax: number): Buffer | undefined {
  if (decoder === undefined) decoder = loadWasm<Decoder>(LZ4_BLOCK_CODE);
  if (decoder === null || block.length > BLOCK_BYTES_MAX || room <= 0) return undefined;
  decoder.memory.set(block, INPUT_AT);
  const size = decoder.decode(INPUT_AT, INPUT_AT + block.length, Math.min(room, BLOCK_BYTES_MAX), matchAtMax);
  return size === -1 ? undefined : decoder.memory.subarray(OUTPUT_AT, OUTPUT_AT + size);
}
