import { readFileSync } from 'node:fs';
import { type Clock, type ContainerMemory, systemClock, type Timer } from '../../base/index.ts';

const MIB = 2 ** 20;
const [CHECK_MS_MIN, CHECK_MS_MAX] = [2, 20];
/** How fast a process can take memory. The closer the container is to its limit, the sooner is the next check. */
const GROWTH_BYTES_PER_MS = 8 * MIB;
/** The part of a container that is kept free: for program code, the kernel, and growth between two checks. */
const [RESERVE_SHARE, RESERVE_BYTES_MAX] = [1 / 8, 256 * MIB];
/** Freed memory goes back to the system late, so a query within DuckDB's limit can occupy more. */
const FRAGMENTATION = 1.5;
/** Allowance for the runtime and for records in transit to the engine. */
const OVERHEAD_BYTES = 256 * MIB;

/** Flags for an engine process in a small container: it keeps less garbage, and collects more often. */
export const SMALL_HEAP = ['--max-semi-space-size=4', '--heap-growing-percent=50'];

/** Total memory limit of an engine process. DuckDB's own limit excludes large strings, lists and aggregate states. */
export function processBytesMax(engineBytes: number): number {
  return FRAGMENTATION * engineBytes + OVERHEAD_BYTES;
}

/** The limit that a process was ended for. */
export interface MemoryExcess {
  readonly of: 'process' | 'container';
  readonly limitMegabytes: number;
}

interface Watched {
  readonly pid: number;
  /** Both may change. When the container is full, the lowest rank ends first, and within it the largest process. */
  readonly limits: { readonly bytesMax: number; readonly rank: number };
  /** Must kill the process. */
  readonly onExcess: (excess: MemoryExcess) => void;
}

export const EndRank = { IdleEngine: 0, Query: 1, TableWriter: 2 } as const;

/**
 * Ends engine processes before the kernel does, which gives no reason, and in Kubernetes kills the whole container.
 * Works on Linux only.
 */
export class MemoryWatch {
  readonly #container: ContainerMemory | undefined;
  readonly #clock: Clock;
  readonly #bytesOf: typeof privateBytes;
  readonly #running = new Set<Watched>();
  /** Killed processes, with the memory that they are about to free. */
  readonly #ending = new Map<Watched, number>();
  #timer: Timer | undefined;

  constructor(container: ContainerMemory | undefined, clock = systemClock, bytesOf = privateBytes) {
    this.#container = container;
    this.#clock = clock;
    this.#bytesOf = bytesOf;
  }

  /** Returns the function to call when the process has ended. */
  add(watched: Watched): () => void {
    this.#running.add(watched);
    this.#checkAfter(CHECK_MS_MIN);
    return () => {
      this.#running.delete(watched);
      this.#ending.delete(watched);
    };
  }

  #checkAfter(delayMs: number): void {
    this.#timer?.cancel();
    if (this.#running.size > 0) this.#timer = this.#clock.setTimer(delayMs, () => this.#check());
  }

  #check(): void {
    for (const each of this.#running)
      if (this.#bytesOf(each.pid) > each.limits.bytesMax) this.#end(each, 'process', each.limits.bytesMax);
    const freeBytes = this.#freeBytes();
    if (freeBytes < 0) {
      const [first] = [...this.#running].sort(
        (a, b) => a.limits.rank - b.limits.rank || this.#bytesOf(b.pid) - this.#bytesOf(a.pid),
      );
      if (first !== undefined) this.#end(first, 'container', this.#container!.limitBytes);
    }
    this.#checkAfter(Math.min(CHECK_MS_MAX, Math.max(CHECK_MS_MIN, Math.floor(freeBytes / GROWTH_BYTES_PER_MS))));
  }

  #freeBytes(): number {
    if (this.#container === undefined) return Infinity;
    const { limitBytes } = this.#container;
    const reserve = Math.min(RESERVE_BYTES_MAX, limitBytes * RESERVE_SHARE);
    const freed = [...this.#ending.values()].reduce((sum, bytes) => sum + bytes, 0);
    // A process may free its memory more slowly than another takes it.
    return limitBytes - reserve - this.#container.usedBytes() + Math.min(freed, reserve / 2);
  }

  #end(watched: Watched, of: MemoryExcess['of'], limitBytes: number): void {
    this.#running.delete(watched);
    this.#ending.set(watched, this.#bytesOf(watched.pid));
    watched.onExcess({ of, limitMegabytes: Math.round(limitBytes / MIB) });
  }
}

/** Whether an idle process has kept so much memory, beside `neededBytes`, that its next query would have too little. */
export function isBloated(pid: number | undefined, neededBytes = 0): boolean {
  return privateBytes(pid) > OVERHEAD_BYTES + neededBytes;
}

function privateBytes(pid: number | undefined): number {
  try {
    return Number(/^RssAnon:\s*(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1] ?? 0) * 1024;
  } catch {
    return 0;
  }
}
