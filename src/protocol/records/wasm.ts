import { readFileSync } from 'node:fs';

/** The part of WebAssembly that is used here; TypeScript's library for servers does not declare it. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (
    module: object,
  ) => { readonly exports: { readonly memory: { readonly buffer: ArrayBuffer } } };
};

export type WasmProgram<Functions> = Functions & { readonly memory: Buffer };

/** Starts a program whose memory has a fixed size. Null where it cannot run, so the caller needs another way. */
export function loadWasm<Functions>(base64: string): WasmProgram<Functions> | null {
  // A memory of any size reserves 8 GB of addresses, which a process with a limit needs for other things.
  if (hasAddressLimit()) return null;
  try {
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(base64, 'base64')));
    return { ...(exports as Functions), memory: Buffer.from(exports.memory.buffer) };
  } catch {
    // As with --jitless, or on a processor without SIMD.
    return null;
  }
}

function hasAddressLimit(): boolean {
  try {
    return /^Max address space +\d/m.test(readFileSync('/proc/self/limits', 'latin1'));
  } catch {
    return false;
  }
}
