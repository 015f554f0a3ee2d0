import { suite } from '../check.ts';
import { tests } from './shared.ts';

// Folders of test/, as alternatives of a pattern.
const CORE_FOLDERS = 'log|raft|replication|transport|metadata|cluster|broker|coordinator';
const STORE_FOLDERS = 'tiering|backup|disaster-recovery';
/** Those that `long-server-tests` leaves to other checks. */
const OTHER_FOLDERS = `${CORE_FOLDERS}|${STORE_FOLDERS}|web|decoding|sim`;

/** The runner has just made the bundle. */
const slowTests = (listed: string, files: string): string =>
  `TEST_BUNDLED_WORKERS=true ${tests(`'--slow=${listed}' ${files}`)}`;
const slowTestsOf = (folders: string): string => slowTests(`test/${folders}/**`, `'test/${folders}/**/*.long.ts'`);

export const basics = suite('basics', 'the unit tests, the structure of the code, the package and the manual', [
  {
    name: 'test',
    shows: 'formatter, linter, types and unit tests',
    when: 'quick',
    lane: 'first',
    commands: ['npm test'],
  },
  {
    name: 'long-tests',
    shows: 'the tests of the log, Raft and the cluster that `npm test` leaves out',
    when: 'always',
    lane: 'alone',
    commands: [slowTestsOf(`@(${CORE_FOLDERS})`)],
  },
  {
    name: 'long-server-tests',
    shows: 'those of whole servers, commands and links',
    lane: 'alone',
    commands: [slowTests(`test/!(${OTHER_FOLDERS})/**`, `'test/!(${OTHER_FOLDERS}|package)/**/*.long.ts'`)],
  },
  {
    name: 'long-store-tests',
    shows: 'those of tiering, backups and restores',
    lane: 'alone',
    commands: [slowTestsOf(`@(${STORE_FOLDERS})`)],
  },
  {
    name: 'long-web-tests',
    shows: 'those of the web process',
    lane: 'alone',
    commands: [
      slowTests(
        'test/@(web|decoding)/**',
        "'test/web/*.long.ts' 'test/web/!(iceberg)/**/*.long.ts' 'test/decoding/**/*.long.ts'",
      ),
    ],
  },
  {
    name: 'package',
    shows: 'the packed npm package, installed and used',
    // Packing makes the bundle again, which other checks run.
    lane: 'first',
    commands: ['bash .ci/checks/package.sh'],
  },
  {
    name: 'structure',
    shows: 'module layers and unused code',
    when: 'quick',
    lane: 'background',
    commands: ['npm run --silent check -- layers unused'],
  },
  {
    name: 'manual',
    shows: 'the examples of the manual',
    when: 'always',
    needs: ['debian'],
    lane: 'background',
    commands: ['node compat/run.ts basics/manual'],
  },
  {
    name: 'workflows',
    shows: 'the workflows in .github/',
    needs: ['actionlint'],
    commands: ['bash .ci/checks/workflows.sh'],
  },
]);
