import type { LayerName } from '../../sim-layers.ts';
import { V8_FLAGS } from '../../v8-flags.ts';
import { suite } from '../check.ts';
import { SEED_BUDGETS } from '../seed-budgets.ts';
import { tests } from './shared.ts';

/** Runs the seeds of a simulator layer from the `from`-th to before the `to`-th. */
function seeds(layer: LayerName, from: number, to: number): string {
  return `node ${V8_FLAGS.join(' ')} tools/sim.ts --layer ${layer} --seeds $((SEED + ${from}))..$((SEED + ${to - 1}))`;
}

const LAYERS = Object.keys(SEED_BUDGETS) as LayerName[];
const firstSeeds = (layer: LayerName): string => seeds(layer, 0, SEED_BUDGETS[layer].always);
const furtherSeeds = (layer: LayerName): string =>
  seeds(layer, SEED_BUDGETS[layer].always, SEED_BUDGETS[layer].changed);
const allSeeds = (layer: LayerName): string =>
  `${seeds(layer, SEED_BUDGETS[layer].changed, SEED_BUDGETS[layer].changed + SEED_BUDGETS[layer].all)} --require-states`;
const withCoverage = (command: string): string => `NODE_V8_COVERAGE=$COVERAGE ${command}`;

export const simulator = suite('simulator', 'whole clusters on virtual time, and the model', [
  {
    name: 'seeds',
    shows: 'the first seeds of most layers',
    when: 'quick',
    lane: 'background',
    commands: LAYERS.filter((layer) => SEED_BUDGETS[layer].always > 0).map(firstSeeds),
  },
  {
    name: 'model',
    shows: 'every schedule of the Spin model',
    needs: ['debian'],
    commands: ['npm run --silent model'],
  },
  {
    name: 'raft',
    shows: 'more seeds of Raft and the log',
    lane: 'background',
    commands: [
      furtherSeeds('core'),
      furtherSeeds('log'),
      `TEST_SEED=$SEED TEST_SEEDS=10 ${tests('test/replication/faults.slow.ts')}`,
      `TEST_SEED=$SEED TEST_SEEDS=100 CHRONIK_LOG_KILLS=20 ${tests('test/log/crash.slow.ts test/log/kill.slow.ts')}`,
    ],
  },
  {
    name: 'cluster',
    shows: 'more seeds of clusters, and saved plans',
    lane: 'background',
    commands: [
      tests('test/sim/cluster-plans.long.ts'),
      furtherSeeds('cluster'),
      furtherSeeds('balanced'),
      furtherSeeds('recovery'),
    ],
  },
  {
    name: 'tests',
    shows: "the simulator's own tests that `npm test` leaves out",
    lane: 'background',
    commands: [tests("'--slow=test/sim/**' test/sim/clusters.long.ts")],
  },
  {
    name: 'store',
    shows: 'more seeds of tiering and restores',
    lane: 'background',
    commands: [furtherSeeds('tiered'), furtherSeeds('restore'), tests('test/sim/store-procedures.long.ts')],
  },
  {
    name: 'mutants',
    shows: 'deliberate bugs are found',
    lane: 'background',
    commands: [tests("test/sim/mutants.long.ts 'test/sim/!(link)-mutants.long.ts'")],
  },
  {
    name: 'findings',
    shows: 'former defects are found again',
    lane: 'background',
    commands: [tests('test/sim/findings.long.ts')],
  },
  {
    name: 'links',
    shows: 'more seeds and deliberate bugs of links',
    lane: 'background',
    commands: [tests('test/sim/link-mutants.long.ts'), furtherSeeds('links')],
  },
  {
    name: 'reach',
    shows: 'every rare state is reached; line coverage',
    when: 'all',
    lane: 'background',
    commands: [
      'COVERAGE=$(mktemp -d)',
      // Coverage makes the core layer about nine times as slow, so it is measured on a sample.
      allSeeds('core'),
      withCoverage(seeds('core', 0, 200)),
      ...LAYERS.filter((layer) => layer !== 'core').map((layer) => withCoverage(allSeeds(layer))),
      'node tools/sim-coverage.ts $COVERAGE',
      'rm -r $COVERAGE',
    ],
  },
]);
