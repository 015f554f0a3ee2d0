import type { Check, Suite } from '../check.ts';
import { basics } from './basics.ts';
import { benchmarks } from './benchmarks.ts';
import { cluster } from './cluster.ts';
import { deployment } from './deployment.ts';
import { protocol } from './protocol.ts';
import { releases } from './releases.ts';
import { simulator } from './simulator.ts';
import { storage } from './storage.ts';
import { web } from './web.ts';

/** In order of priority: of two checks that have never passed, the earlier one gets the time. */
export const SUITES: readonly Suite[] = [
  basics,
  storage,
  cluster,
  releases,
  protocol,
  simulator,
  web,
  deployment,
  benchmarks,
];

export const CHECKS: readonly Check[] = SUITES.flatMap(({ checks }) => checks);
