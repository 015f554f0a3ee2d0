import { suite } from '../check.ts';
import { KAFKA, LINKS, PAGES, SECURITY, STORE, src, tests, WEB } from './shared.ts';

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
    reads: [''],
    commands: ['npm test'],
  },
  {
    name: 'long-tests',
    shows: 'the tests of the log, Raft and the cluster that `npm test` leaves out',
    when: 'always',
    reads: ['test/', 'sim/'],
    lane: 'alone',
    commands: [slowTestsOf(`@(${CORE_FOLDERS})`)],
  },
  {
    name: 'long-server-tests',
    shows: 'those of whole servers, commands and links',
    when: [
      ...KAFKA,
      ...SECURITY,
      ...LINKS,
      ...src('server', 'cli', 'admin', 'audit', 'seed', 'diagnosis'),
      ...['server', 'cli', 'client', 'links', 'seed', 'platforms'].map((folder) => `test/${folder}/`),
    ],
    isUrgent: true,
    reads: ['test/', 'sim/', 'deploy/', 'ui/', 'bench/', 'examples/'],
    lane: 'alone',
    commands: [slowTests(`test/!(${OTHER_FOLDERS})/**`, `'test/!(${OTHER_FOLDERS}|package)/**/*.long.ts'`)],
  },
  {
    name: 'long-store-tests',
    shows: 'those of tiering, backups and restores',
    when: [...STORE, ...src('backup'), ...STORE_FOLDERS.split('|').map((folder) => `test/${folder}/`)],
    isUrgent: true,
    reads: ['test/', 'sim/'],
    lane: 'alone',
    commands: [slowTestsOf(`@(${STORE_FOLDERS})`)],
  },
  {
    name: 'long-web-tests',
    shows: 'those of the web process',
    when: [...WEB, 'test/web/', 'test/decoding/'],
    isUrgent: true,
    reads: ['sim/', 'ui/'],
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
    when: 'quick',
    reads: [...PAGES, 'test/package/', 'ui/', 'bench/README.md', 'deploy/alerts.yaml', 'deploy/grafana/'],
    commands: ['bash .ci/checks/package.sh'],
  },
  {
    name: 'structure',
    shows: 'module layers and unused code',
    when: 'quick',
    reads: ['test/', 'sim/', 'ui/', 'bench/', 'examples/'],
    lane: 'background',
    commands: ['npm run --silent check -- layers unused'],
  },
  {
    name: 'manual',
    shows: 'the examples of the manual',
    when: 'always',
    reads: PAGES,
    needs: ['debian'],
    commands: ['node compat/run.ts basics/manual'],
  },
  {
    name: 'workflows',
    shows: 'the workflows in .github/',
    when: ['.github/'],
    needs: ['actionlint'],
    commands: ['bash .ci/checks/workflows.sh'],
  },
]);
