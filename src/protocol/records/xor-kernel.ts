/** The only part of WebAssembly that is used here; TypeScript's library for servers does not declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => { readonly exports: { readonly xor: XorKernel['xor']; readonly memory: { readonly buffer: ArrayBuffer } } };
};

/** Bytes that one pass of the loop handles. */
export const XOR_STEP_BYTES = 64;
const VECTOR_BYTES = 16;
const PAGE_BYTES = 65_536;

/** XOR with vector instructions, which JavaScript reaches only through WebAssembly. */
export interface XorKernel {
  readonly memory: Buffer;
  /**
   * For `i` from 0 on, in order: `memory[target + i] ^= memory[source + offset + i]` with each of the offsets. Ends at the first
   * multiple of XOR_STEP_BYTES that reaches `end`. A source may be a target from 16 or more bytes before.
   */
  readonly xor: (target: number, end: number, source: number) => void;
}

// Numbers from the WebAssembly specification, chapter 5.
const PREAMBLE = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const Section = { Type: 1, Function: 3, Memory: 5, Export: 7, Code: 10 } as const;
const Kind = { Function: 0, Memory: 2 } as const;
const FUNCTION_TYPE = 0x60;
const I32 = 0x7f;
const LOOP = [0x03, 0x40];
const END = [0x0b];
const REPEAT_IF = [0x0d, 0];
const I32_BELOW = [0x49];
const I32_ADD = [0x6a];
const V128_XOR = [0xfd, 0x51];
const get = (local: number): number[] => [0x20, local];
const set = (local: number): number[] => [0x21, local];
const v128Load = (offset: number): number[] => [0xfd, 0x00, 0, ...leb128(offset)];
const v128Store = (offset: number): number[] => [0xfd, 0x0b, 0, ...leb128(offset)];
/** In two bytes, so that no value below 8,192 is taken for a negative one. */
const i32Const = (value: number): number[] => [0x41, (value & 127) | 128, value >> 7];

/** Throws if this process has no WebAssembly, no vector instructions, or too little address space. */
export function xorKernel(offsets: readonly number[], memoryBytes: number): XorKernel {
  const [target, end, source] = [0, 1, 2];
  const vector = (at: number): number[][] => [
    get(target),
    get(target),
    v128Load(at),
    ...offsets.flatMap((offset) => [get(source), v128Load(at + offset), V128_XOR]),
    v128Store(at),
  ];
  const advance = (local: number): number[][] => [get(local), i32Const(XOR_STEP_BYTES), I32_ADD, set(local)];
  const vectors = Array.from({ length: XOR_STEP_BYTES / VECTOR_BYTES }, (_, at) => vector(at * VECTOR_BYTES)).flat();
  const repeat = [get(target), get(end), I32_BELOW, REPEAT_IF];
  const body = [list([]), LOOP, ...vectors, ...advance(target), ...advance(source), ...repeat, END, END].flat();
  const bytes = [
    PREAMBLE,
    section(Section.Type, [[FUNCTION_TYPE, ...list([[I32], [I32], [I32]]), ...list([])]]),
    section(Section.Function, [[0]]),
    section(Section.Memory, [[0, ...leb128(Math.ceil(memoryBytes / PAGE_BYTES))]]),
    section(Section.Export, [exported('xor', Kind.Function), exported('memory', Kind.Memory)]),
    section(Section.Code, [sized(body)]),
  ].flat();
  const { xor, memory } = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(bytes))).exports;
  return { xor, memory: Buffer.from(memory.buffer) };
}

function section(id: number, items: readonly number[][]): number[] {
  return [id, ...sized(list(items))];
}

function exported(name: string, kind: number): number[] {
  return [...sized([...Buffer.from(name)]), kind, 0];
}

function list(items: readonly number[][]): number[] {
  return [...leb128(items.length), ...items.flat()];
}

function sized(bytes: readonly number[]): number[] {
  return [...leb128(bytes.length), ...bytes];
}

function leb128(value: number): number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...leb128(value >> 7)];
}
