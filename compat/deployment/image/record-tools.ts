// Runs the real tools against Apache Kafka, and records their standard output and exit codes for the tests of the
// image's stand-ins. Needs `compat/setup.sh java`, and OpenBSD's nc on the PATH.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { Broker } from '../../../test/support/system/broker.ts';
import { cacheRoot, kafkaJars, repositoryRoot } from '../../../test/support/system/paths.ts';

const CLASSES: Readonly<Record<string, string>> = {
  'kafka-topics': 'TopicCommand',
  'kafka-broker-api-versions': 'BrokerApiVersionsCommand',
  'kafka-cluster': 'ClusterTool',
};
/** PORT is that of the broker, and nothing listens at CLOSED. */
const CALLS = [
  ...[
    '--list',
    '--create --topic orders --partitions 2 --replication-factor 1 --config retention.ms=60000',
    '--create --topic orders',
    '--create --topic orders --if-not-exists',
    '-create --topic=shop.prices --partitions=1 stray',
    '--create --topic none --replication 1',
    '--create --topic none --partitions 0',
    '--create --topic none --config no.such=1',
    '--create --topic one --topic two',
    '--list',
    '--list --topic ord.*,shop --exclude-internal',
    '--list --partitions 1',
    '--list --describe',
    '--describe --topic orders',
    '--describe --topic order',
    '--describe --topic order --if-exists',
    '--delete',
    '--delete --topic order',
    '--delete --topic order --if-exists',
    '--delete --topic ord.*',
    '--describe',
  ].map((flags) => `kafka-topics --bootstrap-server 127.0.0.1:PORT ${flags}`),
  'kafka-topics --list',
  'kafka-broker-api-versions --bootstrap-server=PLAINTEXT://127.0.0.1:PORT',
  'kafka-broker-api-versions --bootstrap-server 127.0.0.1:CLOSED',
  'kafka-cluster cluster-id -b 127.0.0.1:PORT',
  'nc -z 127.0.0.1 PORT',
  'nc -vzw2 127.0.0.1 PORT',
  'nc 127.0.0.1 PORT -z -w 2',
  'nc -z 127.0.0.1 CLOSED',
];
/** The optimizing compiler only delays such short programs. */
const QUICK = '-XX:TieredStopAtLevel=1';

const directory = mkdtempSync(join(tmpdir(), 'chronik-tools-'));
const kafka = await Broker.start({ kind: 'kafka', directory, javaOptions: [QUICK] });
try {
  const closed = await freePort();
  const java = [QUICK, '-cp', `${join(cacheRoot, 'java', 'classes')}:${kafkaJars}/*`];
  const recorded = CALLS.map((call) => {
    const [tool = '', ...args] = call.replace('PORT', `${kafka.port}`).replace('CLOSED', `${closed}`).split(' ');
    const { status, stdout, error } =
      tool in CLASSES
        ? spawnSync('java', [...java, `org.apache.kafka.tools.${CLASSES[tool]}`, ...args])
        : spawnSync(tool, args);
    if (error !== undefined) throw error;
    return { call, code: status, stdout: String(stdout).replaceAll(`:${kafka.port}`, ':PORT') };
  });
  writeFileSync(join(repositoryRoot, 'test/data/kafka-tools.json'), `${JSON.stringify(recorded, null, 1)}\n`);
} finally {
  await kafka.kill();
  rmSync(directory, { recursive: true });
}
