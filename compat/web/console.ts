// A real browser uses every page of the console on a live cluster of three nodes.
import { mkdirSync } from 'node:fs';
import { Cluster } from '../../test/support/system/cluster.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { startBrowser } from './console/browser.ts';
import type { Check } from './console/check.ts';
import { access } from './console/checks/access.ts';
import { acls } from './console/checks/acls.ts';
import { audit } from './console/checks/audit.ts';
import { beginner } from './console/checks/beginner.ts';
import { connect } from './console/checks/connect.ts';
import { current } from './console/checks/current.ts';
import { deadLetters } from './console/checks/dead-letters.ts';
import { details } from './console/checks/details.ts';
import { failover } from './console/checks/failover.ts';
import { fewRights } from './console/checks/few-rights.ts';
import { findable } from './console/checks/findable.ts';
import { firstView } from './console/checks/first-view.ts';
import { harm } from './console/checks/harm.ts';
import { hitTable } from './console/checks/hit-table.ts';
import { iceberg } from './console/checks/iceberg.ts';
import { imports } from './console/checks/imports.ts';
import { keys } from './console/checks/keys.ts';
import { lagHistory } from './console/checks/lag-history.ts';
import { links } from './console/checks/links.ts';
import { meaning } from './console/checks/meaning.ts';
import { messages } from './console/checks/messages.ts';
import { offsets } from './console/checks/offsets.ts';
import { otherSites } from './console/checks/other-sites.ts';
import { pages } from './console/checks/pages.ts';
import { places } from './console/checks/places.ts';
import { queries } from './console/checks/queries.ts';
import { roles } from './console/checks/roles.ts';
import { savedQueries } from './console/checks/saved-queries.ts';
import { schemas } from './console/checks/schemas.ts';
import { search } from './console/checks/search.ts';
import { signOnCheck } from './console/checks/sign-on.ts';
import { size } from './console/checks/size.ts';
import { sqlFiles } from './console/checks/sql-files.ts';
import { steps } from './console/checks/steps.ts';
import { tail } from './console/checks/tail.ts';
import { tiering } from './console/checks/tiering.ts';
import { units } from './console/checks/units.ts';
import { createExampleData } from './console/example-data.ts';

/** The console listens so far above the Kafka port. */
const CONSOLE_DISTANCE = 2_000;
/** The checks of a group do not disturb each other, and spend much of their time waiting. */
const TOGETHER = [
  ['roles', 'links', 'tiering', 'iceberg'],
  ['queries', 'messages'],
];
const checks: Readonly<Record<string, Check>> = {
  access,
  acls,
  'few-rights': fewRights,
  roles,
  links,
  connect,
  beginner,
  'dead-letters': deadLetters,
  size,
  'first-view': firstView,
  search,
  queries,
  'other-sites': otherSites,
  'hit-table': hitTable,
  meaning,
  keys,
  'saved-queries': savedQueries,
  messages,
  schemas,
  offsets,
  tail,
  tiering,
  iceberg,
  units,
  harm,
  imports,
  steps,
  places,
  'sql-files': sqlFiles,
  current,
  findable,
  details,
  audit,
  pages,
  'sign-on': signOnCheck,
  'lag-history': lagHistory,
  failover,
};

// kafkajs sets a negative timeout at every connection (tulios/kafkajs#1751). Other warnings are printed with their origin.
process.removeAllListeners('warning').on('warning', ({ name, stack = name }) => {
  if (name !== 'TimeoutNegativeWarning' || !stack.includes('/kafkajs/')) process.stderr.write(`${stack}\n`);
});

const { values } = readFlags({
  '--only NAME,NAME': ['only these checks', Object.keys(checks).join(',')],
  '--pictures FOLDER': 'save pictures of the pages there',
});
const { pictures } = values;
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

const folder = temporaryDirectory('console');
const settings = { 'group.initial.rebalance.delay.ms': '0' };
const cluster = await Cluster.start({ kind: 'chronik', directory: folder.path, settings });
const browser = await startBrowser();
let [passed, failed] = [0, 0];
try {
  const { kafkaPort } = cluster.nodes[0]!.address;
  const endMember = await createExampleData(kafkaPort, 3);
  const url = `http://localhost:${kafkaPort + CONSOLE_DISTANCE}`;
  const run = async (name: string): Promise<void> => {
    const check = checks[name];
    if (check === undefined) throw new Error(`there is no check ${name}; there are ${Object.keys(checks).join(', ')}`);
    const startMs = performance.now();
    const error = await check.run({ browser, cluster, url, pictures }).then(
      () => undefined,
      (reason: Error) => reason,
    );
    const took = `${((performance.now() - startMs) / 1_000).toFixed(1)} s`;
    process.stdout.write(`${error === undefined ? 'passed' : 'FAILED'} ${name}: ${check.name} (${took})\n`);
    if (error === undefined) {
      passed++;
      return;
    }
    failed++;
    process.stdout.write(`${error.message.slice(0, 4_000)}\n`);
  };
  const names = values.only.split(',');
  for (const group of TOGETHER) await Promise.all(names.filter((name) => group.includes(name)).map(run));
  for (const name of names) if (!TOGETHER.flat().includes(name)) await run(name);
  await endMember();
} finally {
  await browser.close();
  await cluster.killAll();
  folder.remove();
}
printTotals(passed, failed);
process.exit();
