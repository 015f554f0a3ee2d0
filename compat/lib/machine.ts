import { expect } from './expect.ts';

/**
 * Time limits of checks are for a machine that does `work` in this time, in milliseconds: one core at 3 to 4 GHz that
 * nobody else uses. On a slower one they grow in proportion.
 */
const REFERENCE_MS = 20;
const ROUNDS = 5;
/** A machine that is even slower than this fails the checks. */
const SLOWNESS_MAX = 5;

const text = JSON.stringify(
  Array.from({ length: 200 }, (_, id) => ({
    id,
    name: `record ${id}`,
    values: [1, 2.5, null, { deep: ['text', true] }],
  })),
);

function work(): void {
  for (let round = 0; round < 100; round++) JSON.stringify(JSON.parse(text));
}

/** Milliseconds that a fixed piece of work takes now. */
export function workMs(): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const began = performance.now();
    work();
    return performance.now() - began;
  }).sort((a, b) => a - b);
  return times[ROUNDS >> 1]!;
}

/** How much slower the machine is now than the reference; at least 1. */
export function slowness(): number {
  return Math.min(SLOWNESS_MAX, Math.max(1, workMs() / REFERENCE_MS));
}

/** Checks that something took less than `limitMs` of a reference machine. */
export function expectWithin(tookMs: number, limitMs: number, what: string): void {
  if (tookMs < limitMs) return;
  const factor = slowness();
  expect(
    tookMs < limitMs * factor,
    `${what}; the limit is ${limitMs} ms, and the machine ${factor.toFixed(1)} times slower`,
  );
}
