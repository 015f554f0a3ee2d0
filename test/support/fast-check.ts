import * as fc from 'fast-check';
import { firstSeed } from './seeds.ts';

// Every run tries the same cases, so that a failure comes from a change. `TEST_SEED=7 npm run test:unit` tries others.
fc.configureGlobal({ seed: firstSeed() });

export { fc };
