import { readFile } from 'node:fs/promises';
import { freeMemory } from '../../base/index.ts';
import { addressOf } from './buffer-address.ts';
import { DiskError } from './disk.ts';

/** The only part of WebAssembly that is used here; TypeScript's library for servers does not declare it. */
declare const WebAssembly: {
  readonly Memory: new (descriptor: { readonly initial: number }) => { readonly buffer: ArrayBuffer };
};

const WASM_PAGE_BYTES = 65_536;
const ALIGNMENT_BYTES = 4096;
const HUGE_PAGE_BYTES = 2 << 20;
/**
 * Enough for a log with default settings. The unused part takes addresses but no memory. From 64 MiB on, V8 would run
 * garbage collections because of it.
 */
const REGION_BYTES = 48 << 20;
/** With less address space, Node crashes soon after the start. */
const ADDRESSES_MIN = 2 ** 31;

/**
 * Page-aligned memory, which direct writes need. JavaScript cannot ask for it, so all buffers are cut from one region.
 *
 * Where the system tells the address of a buffer, the region comes from `malloc`, which can back it with huge pages;
 * see docs/internals/memory.md. Elsewhere it is a WebAssembly.Memory, which reserves 8 GB of addresses, whatever its
 * size.
 */
export class AlignedMemory {
  readonly #addressOf: typeof addressOf;
  readonly #onFallback: () => void;
  #left: Buffer = Buffer.alloc(0);

  /** `onFallback` is called for each region that is a WebAssembly.Memory. */
  constructor(findAddress = addressOf, onFallback = (): void => {}) {
    this.#addressOf = findAddress;
    this.#onFallback = onFallback;
  }

  /** Allocates memory, which is never freed. Errors: DiskError if the process may not reserve enough addresses. */
  take(sizeBytes: number): Buffer {
    if (sizeBytes > this.#left.length) this.#left = this.#newRegion(Math.max(REGION_BYTES, sizeBytes));
    const taken = this.#left.subarray(0, sizeBytes);
    this.#left = this.#left.subarray(Math.ceil(sizeBytes / ALIGNMENT_BYTES) * ALIGNMENT_BYTES);
    return taken;
  }

  #newRegion(sizeBytes: number): Buffer {
    const memory = Buffer.allocUnsafeSlow(sizeBytes + HUGE_PAGE_BYTES);
    const address = this.#addressOf(memory);
    if (address !== undefined) return memory.subarray(HUGE_PAGE_BYTES - Number(address % BigInt(HUGE_PAGE_BYTES)));
    freeMemory(memory);
    this.#onFallback();
    return Buffer.from(reserve(sizeBytes));
  }
}

function reserve(sizeBytes: number): ArrayBuffer {
  try {
    return new WebAssembly.Memory({ initial: Math.ceil(sizeBytes / WASM_PAGE_BYTES) }).buffer;
  } catch (error) {
    throw new DiskError(
      'EIO',
      'the limit of address space is too low for the buffers of the log: raise or remove it (ulimit -v, LimitAS= of systemd); 32 GB is enough',
      { cause: error },
    );
  }
}

/**
 * Returns a warning for the operator if the limit of address space (`ulimit -v`) is too low for a server. Linux only.
 */
export async function addressSpaceWarning(limitsPath = '/proc/self/limits'): Promise<string | undefined> {
  const limits = await readFile(limitsPath, 'utf8').catch(() => '');
  const limit = Number(/^Max address space +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
  if (limit >= ADDRESSES_MIN) return undefined;
  return `the limit of address space is ${limit >> 20} MB, with which the server may crash at any time: raise it to 2 GB or more (ulimit -v, LimitAS= of systemd)`;
}
