import type { LayerName } from '../sim-layers.ts';

/** Seeds of each simulator layer: in every run of `.ci/run`, and in one with `--all`. */
export const SEED_BUDGETS: Readonly<Record<LayerName, { readonly always: number; readonly all: number }>> = {
  core: { always: 1000, all: 3000 },
  log: { always: 30, all: 150 },
  cluster: { always: 60, all: 400 },
  balanced: { always: 0, all: 10 },
  tiered: { always: 10, all: 100 },
  restore: { always: 10, all: 100 },
  links: { always: 3, all: 25 },
  recovery: { always: 0, all: 40 },
};
