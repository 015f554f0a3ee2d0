import { suite } from '../check.ts';
import { tests } from './shared.ts';

export const basics = suite('basics', 'the unit tests, the structure of the code, the package and the manual', [
  {
    name: 'test',
    shows: 'formatter, linter, types and unit tests',
    when: 'quick',
    seconds: 220,
    commands: ['npm test'],
  },
  {
    name: 'long-tests',
    shows: 'the tests that `npm test` leaves out',
    when: 'always',
    seconds: 340,
    lane: 'alone',
    // The runner has just made the bundle.
    commands: [
      `TEST_BUNDLED_WORKERS=true ${tests("--slow 'test/!(sim|package|web)/**/*.long.ts' 'test/web/!(iceberg)/**/*.long.ts' test/sim/clusters.long.ts")}`,
    ],
  },
  {
    name: 'package',
    shows: 'the packed npm package, installed and used',
    when: 'quick',
    seconds: 60,
    commands: ['bash .ci/checks/package.sh'],
  },
  {
    name: 'structure',
    shows: 'module layers and unused code',
    when: 'quick',
    seconds: 20,
    lane: 'background',
    commands: ['npm run --silent check -- layers unused'],
  },
  {
    name: 'manual',
    shows: 'the examples of the manual',
    when: 'always',
    seconds: 60,
    needs: ['debian'],
    commands: ['node compat/run.ts basics/manual'],
  },
  {
    name: 'workflows',
    shows: 'the workflows in .github/',
    when: ['.github/'],
    seconds: 5,
    needs: ['actionlint'],
    commands: ['bash .ci/checks/workflows.sh'],
  },
]);
