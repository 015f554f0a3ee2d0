import type { LayerName } from '../sim-layers.ts';

interface SeedBudget {
  /** In every run of `.ci/run`. They must find the critical defects of test/sim/findings. */
  readonly always: number;
  /** In all, with the layer's own check in the suite `simulator`. */
  readonly changed: number;
  /** Further seeds with `--all`, which must reach every rare state. */
  readonly all: number;
}

export const SEED_BUDGETS: Readonly<Record<LayerName, SeedBudget>> = {
  core: { always: 700, changed: 3000, all: 3000 },
  log: { always: 25, changed: 150, all: 150 },
  cluster: { always: 25, changed: 200, all: 400 },
  balanced: { always: 0, changed: 10, all: 10 },
  tiered: { always: 5, changed: 50, all: 100 },
  restore: { always: 5, changed: 100, all: 100 },
  links: { always: 2, changed: 25, all: 25 },
  recovery: { always: 0, changed: 40, all: 40 },
};
