import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { OpenIdProvider } from '../../test/support/sign-on/openid-provider.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags } from '../support/flags.ts';
import { createCertificates } from './access/certificates.ts';
import { differences } from './access/differences.ts';
import { generalSetups } from './access/general-setups.ts';
import { hostSetups } from './access/host-setups.ts';
import { KeyMaker } from './access/key-maker.ts';
import { nameSetups } from './access/name-setups.ts';
import { type Outcomes, outcomesOf } from './access/outcomes.ts';
import { passwordSetups, SCRAM_USERS } from './access/password-setups.ts';
import type { SetupGroup } from './access/setup.ts';
import { algorithmSetups, storeSetups } from './access/store-setups.ts';
import { tokenSetups } from './access/token-setups.ts';

const file = join(import.meta.dirname, 'access', 'kafka.json');
const { values } = readFlags(
  {
    '--only GROUP': ['only certificates, logins, general settings or ACLs', ''],
    '--record VERSION':
      'start Apache Kafka instead (COMPAT_KAFKA_JARS), which has this version, and write its outcomes',
    '--all': 'print every outcome, not only differences without a reason',
  },
  { notes: "Apache Kafka's outcomes are in compat/protocol/access/kafka.json." },
);

process.exitCode = await main();

async function main(): Promise<number> {
  await using resources = new AsyncDisposableStack();
  const directory = temporaryDirectory('access');
  resources.defer(directory.remove);
  const outcomes: Outcomes = {};
  for (const group of await createGroups(new KeyMaker(directory.path), resources)) {
    if (!group.name.includes(values.only)) continue;
    const kind = values.record === undefined ? 'chronik' : 'kafka';
    Object.assign(outcomes, await outcomesOf(kind, group, join(directory.path, group.name.replaceAll(' ', '-'))));
    if (values.record !== undefined) record(values.record, outcomes);
  }
  return values.record === undefined ? compare(outcomes) : 0;
}

function recorded(): { readonly version: string; readonly outcomes: Outcomes } {
  return JSON.parse(readFileSync(file, 'utf8'));
}

function record(version: string, outcomes: Outcomes): void {
  const before = values.only === '' ? {} : recorded().outcomes;
  writeFileSync(file, `${JSON.stringify({ version, outcomes: { ...before, ...outcomes } }, null, 2)}\n`);
  console.log(`${file}: ${Object.keys(outcomes).length} setups with Apache Kafka ${version}`);
}

async function createGroups(keys: KeyMaker, resources: AsyncDisposableStack): Promise<readonly SetupGroup[]> {
  const certificates = createCertificates(keys);
  const { root } = certificates;
  const { key, cert } = keys.certificate('/CN=provider', { issuer: root });
  const open = resources.use(await OpenIdProvider.start());
  const secured = resources.use(await OpenIdProvider.start({ tls: { key, cert, ca: root.cert } }));
  const keysUrl = pathToFileURL(keys.file(await (await fetch(`${open.issuer}/jwks`)).text())).href;
  const providers = { open, secured, authorityFile: root.certFile, keysUrl };
  const encrypted = [
    ...storeSetups(keys, certificates),
    ...algorithmSetups(certificates),
    ...nameSetups(keys, certificates),
  ];
  return [
    { name: 'certificates', settings: {}, setups: encrypted },
    { name: 'logins', settings: {}, users: SCRAM_USERS, setups: [...passwordSetups(), ...tokenSetups(providers)] },
    generalSetups(keys, certificates, providers),
    hostSetups(certificates),
  ];
}

function compare(outcomes: Outcomes): number {
  const kafka = recorded();
  const isWhole = values.only === '';
  const setups = Object.keys({ ...(isWhole ? kafka.outcomes : {}), ...outcomes });
  const unseen = new Set(isWhole ? differences : []);
  let [same, explained, wrong] = [0, 0, 0];
  for (const setup of setups) {
    for (const client of Object.keys({ ...kafka.outcomes[setup], ...outcomes[setup] })) {
      const [ours, theirs] = [outcomes, kafka.outcomes].map((each) => each[setup]?.[client] ?? 'not tried');
      const line = `${setup}: ${client}: ${ours}`;
      const difference = ours === theirs ? undefined : differences.find((each) => each.outcomes.test(line));
      if (ours === theirs) same++;
      else if (difference === undefined) wrong++;
      else explained++;
      if (difference !== undefined) unseen.delete(difference);
      if (values.all || (ours !== theirs && difference === undefined))
        console.log(ours === theirs ? line : `${line}; Kafka: ${theirs}`);
    }
  }
  const page = readFileSync(join(repositoryRoot, 'docs', 'differences.md'), 'utf8');
  const undocumented = differences.filter(({ row }) => !page.includes(`| ${row}`));
  for (const { row } of unseen) console.log(`this difference is listed, but does not occur: ${row}`);
  for (const { row } of undocumented) console.log(`this difference is missing in docs/differences.md: ${row}`);
  console.log(
    `${setups.length} setups: ${same} outcomes are those of Apache Kafka ${kafka.version}, ${explained} differ for a reason`,
  );
  console.log(`${wrong} differ without one`);
  return wrong + unseen.size + undocumented.length === 0 ? 0 : 1;
}
