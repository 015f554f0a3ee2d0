import { expect } from './expect.ts';

/**
 * Time limits of checks are for a machine that does `work` in this time, in milliseconds: one core at 3 to 4 GHz that
 * nobody else uses. On a slower one they grow in proportion.
 */
const REFERENCE_MS = 20;
const ROUNDS = 5;
/** A slow machine widens a limit by this factor at most. */
const SLOWNESS_MAX = 3;
/** The same for the limits that the manual promises. */
const PROMISED_SLOWNESS_MAX = 2;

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

/** Checks that something took less than `limitMs` of a reference machine. Prints a pass that needed a wider limit. */
export function expectWithin(tookMs: number, limitMs: number, what: string, factorMax = SLOWNESS_MAX): void {
  if (tookMs < limitMs) return;
  const factor = Math.min(factorMax, slowness());
  const text = `${what}; the limit is ${limitMs} ms, times ${factor.toFixed(1)} on this machine (at most ${factorMax})`;
  expect(tookMs < limitMs * factor, text);
  process.stderr.write(`WIDENED: ${text}\n`);
}

export function expectWithinPromise(tookMs: number, limitMs: number, what: string): void {
  expectWithin(tookMs, limitMs, what, PROMISED_SLOWNESS_MAX);
}
