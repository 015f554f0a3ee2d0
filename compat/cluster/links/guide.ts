import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { contains, equal, expect, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import type { ServerProcess } from '../../../test/support/system/server-process.ts';
import { runProgram } from '../../../test/support/system/tools.ts';
import type { Scenario, Stage } from '../scenarios/scenario.ts';
import { LINK, type Pair, type Side } from './pair.ts';
import { addUser, LINK_RIGHTS, MODULES, passwordOf, type Right, startSecured } from './secured.ts';
import { APPLICATION, COUNTS, LINES, PROGRESS, startApplication } from './streams.ts';

const [SCHEMAS, CITIES] = ['_schemas', 'shop.cities'];
const SESSION_PATIENCE_MS = 90_000;
const STREAMS_RIGHTS: readonly Right[] = [
  ['TOPIC', 'shop.', 'ALL'],
  ['GROUP', 'shop.', 'READ'],
  ['TRANSACTIONAL_ID', 'shop.', 'WRITE'],
];
/** What docs/links.md asks for. */
const RETURN_RIGHTS: readonly Right[] = [
  ...LINK_RIGHTS,
  ['TOPIC', 'shop.', 'WRITE'],
  ['TOPIC', SCHEMAS, 'WRITE'],
  ['GROUP', 'shop.', 'READ'],
];

async function chronik({ admin, cluster }: Side, words: readonly string[], input = ''): Promise<string> {
  const login = ['--bootstrap', cluster.bootstrap, '--command-config', admin];
  const { code, output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), [...words, ...login], { input });
  expect(code === 0, `chronik ${words.join(' ')} ended with ${code}:\n${output}`);
  return output;
}

/** The application takes no settings with an equals sign in their value, so its password goes into a JAAS file. */
function startStreams(stage: Stage, side: Side): ServerProcess {
  const jaas = join(stage.directory, 'streams.jaas');
  const module = `${MODULES}.scram.ScramLoginModule required username="shop" password="${passwordOf('shop')}";`;
  writeFileSync(jaas, `KafkaClient { ${module} };\n`);
  const settings = readFileSync(side.application, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('sasl.jaas.config'));
  const replicas = `replication.factor=${side.cluster.nodes.length}`;
  return startApplication(stage, side, [`-Djava.security.auth.login.config=${jaas}`], [...settings, replicas]);
}

/** A schema as Confluent's registry stores it, and a record that is encoded with it. */
async function writeSchema({ source, clients }: Pair): Promise<void> {
  await clients.ask('create', source.admin, SCHEMAS, source.replicas(1), 'cleanup.policy=compact');
  await clients.ask('create', source.admin, CITIES, source.replicas(1));
  const version = { subject: `${CITIES}-value`, version: 1 };
  const key = JSON.stringify({ keytype: 'SCHEMA', ...version, magic: 1 });
  await chronik(source, ['produce', SCHEMAS, '--key', key], JSON.stringify({ ...version, id: 41, schema: '"string"' }));
  await chronik(source, ['produce', CITIES, '--encoding', 'hex'], `000000002908${Buffer.from('Bonn').toString('hex')}`);
}

/** Lets the application count words that are written now, and stops it before the last ones. */
async function countWords(pair: Pair, side: Side, application: ServerProcess): Promise<void> {
  const { clients } = pair;
  await clients.ask('await-counts', side.application, COUNTS, PROGRESS);
  await application.kill();
  await clients.ask('await-copy', side.admin, side.admin, PROGRESS / 50, LINES);
  await clients.ask('stop-writing', side.application);
}

export const guide: Scenario = {
  shows:
    'the guide and its way back, with three brokers, logins, ACLs, schemas and Kafka Streams: the counts are exact',
  chronikOnly: true,
  isExtra: true,
  async run(stage) {
    const { pair, there } = await startSecured(stage, 3, 1, STREAMS_RIGHTS);
    const { source, target, clients } = pair;
    await writeSchema(pair);
    for (const topic of [LINES, COUNTS]) await clients.ask('create', source.admin, topic, source.replicas(2));
    await clients.ask('start-lines', source.application, LINES);
    const first = startStreams(stage, source);
    await clients.ask('await-counts', source.application, COUNTS, 1);

    await pair.checkAndCreate('shop.*');
    await pair.link('resume', LINK, '--topics', `${APPLICATION}-*-repartition`, '--accept-gaps');
    contains(await pair.link('verify', LINK, '--topics', `${LINES},${CITIES}`), [APPLICATION]);
    await countWords(pair, source, first);
    await pair.promote();
    await pair.link('verify', LINK);

    contains(await chronik(target, ['consume', CITIES, '--decode']), ['Bonn']);
    await chronik(target, ['schema', 'register', 'shop.prices-value'], '"long"');
    await clients.ask('start-lines', target.application, LINES);
    await pair.explained(countWords(pair, target, startStreams(stage, target)));

    const login = await addUser(pair, source, there, 'return', RETURN_RIGHTS);
    await awaitEmptyGroup(pair);
    await pair.link('return', LINK, '--from-config', login, '--yes');
    const again = await pair.link('return', LINK, '--from-config', login, '--yes', '--json');
    equal(again.match(/"sent": ?[1-9]/g), null, 'records that a second way back has sent');
    contains(await chronik(source, ['consume', SCHEMAS]), ['shop.prices-value']);
    await pair.link('delete', LINK, '--yes');

    startStreams(stage, source);
    const { words } = await clients.ask('audit-counts', source.application, COUNTS);
    stage.tell(`${words} exact counts`);
  },
};

/** A member that is killed stays until its session ends. */
async function awaitEmptyGroup({ target }: Pair): Promise<void> {
  await until(SESSION_PATIENCE_MS, 'the group is empty', async () =>
    /empty/i.test(await chronik(target, ['group', 'list'])),
  );
}
