export { Fields, InputError } from './fields.ts';
export { applyPlan, planSeed, type SeedTarget, type Step } from './plan.ts';
export type { SeedQueries } from './plan-queries.ts';
export type { SeedRegistry } from './plan-schemas.ts';
export { recordJson } from './record-json.ts';
export { encodeRecords } from './records.ts';
export { EMPTY_SEED, type Seed, type SeedSchema, seedOf, topicsOfList, withTopics } from './seed.ts';
export { parseSeed, readSeedFile } from './seed-file.ts';
