/** `TEST_SEED` sets the first seed of every seeded test, and `TEST_SEEDS` how many it runs. */

export function firstSeed(usual = 1): number {
  return Number(process.env['TEST_SEED'] ?? usual);
}

export function seedCount(usual: number): number {
  return Number(process.env['TEST_SEEDS'] ?? usual);
}
