/** Throws an error with the message `what` unless the condition is true. */
export function expect(condition: boolean, what: string): asserts condition {
  if (!condition) throw new Error(what);
}

/** Throws if two values differ as JSON. */
export function equal(actual: unknown, expected: unknown, what: string): void {
  const [got, wanted] = [JSON.stringify(actual), JSON.stringify(expected)];
  expect(got === wanted, `${what}: expected ${wanted}, got ${got}`);
}

/** Throws if the text does not contain all parts. */
export function contains(text: string, parts: readonly (string | RegExp)[]): void {
  for (const part of parts) {
    const found = typeof part === 'string' ? text.includes(part) : part.test(text);
    expect(found, `no ${part} in:\n${text}`);
  }
}

/** Waits for a condition; throws after the given time. Returns the milliseconds it took. */
export async function until(
  timeoutMs: number,
  what: string,
  condition: () => boolean | Promise<boolean>,
): Promise<number> {
  const began = performance.now();
  while (!(await condition())) {
    expect(performance.now() - began < timeoutMs, `not within ${timeoutMs} ms: ${what}`);
    await pause(50);
  }
  return performance.now() - began;
}

export function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
